#include "harness/conformance/tasks/bench/load/client_common.h"

#include "reference/base/appender.h"

namespace atrest::load {

void AppendPublish(Bytes& to, std::string_view subject, std::string_view reply, ByteView payload) {
  Appender output(to);
  output.Put("PUB ");
  output.Put(subject);
  output.Put(" ");
  output.Put(reply);
  if (!reply.empty()) output.Put(" ");
  output.PutDecimal(payload.size());
  output.Put("\r\n");
  output.Put(payload);
  output.Put("\r\n");
}

}  // namespace atrest::load
