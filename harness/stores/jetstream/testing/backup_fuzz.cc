// Any bytes as the archive of a stream backup: NATSARC1 or tar. Unless the input is an S2 stream
// already, it is put into one, so that the checksums of S2 do not stop every mutation.
#include <cstddef>
#include <cstdint>

#include "harness/stores/jetstream/backup.h"
#include "harness/stores/jetstream/s2.h"
#include "harness/stores/jetstream/testing/plain_s2.h"
#include "reference/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace jetstream = atrest::stores::jetstream;
  atrest::stores::archive::Settings().expanded_max = 16 << 20;
  const atrest::ByteView input(data, size);
  atrest::stores::MemoryTree tree;
  tree.Put("archive", jetstream::BeginsS2Stream(input) ? atrest::Bytes(data, data + size)
                                                       : jetstream::PlainS2(input, 200));
  const atrest::stores::TreeEntry archive = tree.List().value().front();
  const auto backup = jetstream::Backup::Open(tree, nullptr, &archive, "ORDERS");
  if (!backup.ok()) return 0;
  for (const auto& [path, file] : backup.value().files()) {
    ATREST_CHECK(atrest::stores::archive::NormalPath(path) == path);
    const auto bytes = backup.value().Read(file, 0, file.size);
    if (file.kind == jetstream::Backup::File::Kind::kMessages)
      ATREST_CHECK(bytes.value().size() == file.size);
  }
  return 0;
}
