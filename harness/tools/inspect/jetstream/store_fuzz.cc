// A file of a stranger in a store: the first byte of the input says which, the rest is what is in
// it. All of the store is read or refused with a reason.
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <sstream>

#include "harness/stores/jetstream/streams.h"
#include "harness/tools/inspect/jetstream/survey_json.h"
#include "reference/base/check.h"

namespace atrest::stores::jetstream {
namespace {

constexpr const char* kPaths[] = {
    "$G/streams/S/msgs/1.blk",        "$G/streams/S/msgs/index.db", "$G/streams/S/msgs/1.idx",
    "$G/streams/S/msgs/1.fss",        "$G/streams/S/msgs/thw.db",   "$G/streams/S/msgs/sched.db",
    "$G/streams/S/sources.db",        "$G/streams/S/meta.inf",      "$G/streams/S/obs/C/o.dat",
    "$SYS/_js_/G/snapshots/snap.1.1", "$SYS/_js_/G/peers.idx",      "$SYS/_js_/G/tav.idx",
    "$SYS/_js_/G/msgs/1.blk",         "$G/streams/S/msgs/1.key",
};

class Checker : public MessageVisitor {
 public:
  Status See(const FoundMessage& message) override {
    ATREST_CHECK(!message.file.empty());
    return Status();
  }
  Status See(const Unread& unread) override {
    ATREST_CHECK(!unread.why.empty());
    return Status();
  }
};

void ReadStrange(size_t which, ByteView bytes) {
  MemoryTree tree;
  tree.Put("$G/streams/S/msgs/1.blk", {});
  tree.Put(kPaths[which % std::size(kPaths)], Bytes(bytes.begin(), bytes.end()));
  const StoreToRead store{tree, tree.List().value(), "", {{"key", Secret(AsBytes("k")), true}}};
  Checker checker;
  ATREST_CHECK(ReadStore(store, checker).ok());
  std::ostringstream out;
  ATREST_CHECK(PrintSurvey(store, out).ok());
}

}  // namespace
}  // namespace atrest::stores::jetstream

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  atrest::stores::jetstream::ReadStrange(data[0], atrest::ByteView(data + 1, size - 1));
  return 0;
}
