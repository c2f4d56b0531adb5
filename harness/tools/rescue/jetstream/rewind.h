// Sets a consumer back, so that it delivers messages again. A stream that has fallen back gives new
// messages sequences that its consumers have passed, and no file tells them from old ones.
// Errors: kInvalid for a malformed request, kUnsupported for one that does not fit the store.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"
#include "reference/base/status.h"

namespace atrest::rescue {

struct Rewind {
  std::string stream;  // [ACCOUNT/]STREAM
  std::string consumer;
  uint64_t sequence = 1;  // The first that is delivered again.
};

// TEXT is "[ACCOUNT/]STREAM/CONSUMER=SEQUENCE".
Result<Rewind> ParseRewind(const std::string& text);

// Changes the consumer in all COPIES of its stream. It never moves a consumer forward.
Status ApplyRewind(const Rewind& rewind, const std::vector<StreamCopy*>& copies,
                   bool is_single_server);

}  // namespace atrest::rescue
