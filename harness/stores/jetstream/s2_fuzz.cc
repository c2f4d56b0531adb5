// Any bytes as an S2 stream. The reader of files must agree with that of blocks in memory on every
// stream in which neither finds damage.
#include <cstddef>
#include <cstdint>

#include "harness/stores/jetstream/s2.h"
#include "harness/stores/jetstream/s2_file.h"
#include "reference/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace jetstream = atrest::stores::jetstream;
  constexpr uint64_t kExpandedMax = 16 << 20;
  atrest::stores::archive::Settings().expanded_max = kExpandedMax;
  const jetstream::S2Stream whole = jetstream::ReadS2Stream({data, size}, kExpandedMax);
  ATREST_CHECK(whole.bytes.size() <= kExpandedMax);
  atrest::stores::MemoryTree tree;
  tree.Put("stream", atrest::Bytes(data, data + size));
  const auto file = jetstream::OpenS2File(tree, tree.List().value().front());
  const auto bytes = file->Read(0, 2 * kExpandedMax);
  if (bytes.ok() && file->flaws().empty() && whole.why.empty())
    ATREST_CHECK(bytes.value() == whole.bytes);
  return 0;
}
