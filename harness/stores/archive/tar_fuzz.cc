// Any bytes as a .tar, .tar.gz or .tar.zst: they are refused, or give files that lie inside the
// archive and can be read.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "harness/stores/archive/compressed_file.h"
#include "harness/stores/archive/store_search.h"
#include "reference/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace archive = atrest::stores::archive;
  archive::Settings().expanded_max = 16 << 20;
  atrest::stores::MemoryTree tree;
  tree.Put("volume", atrest::Bytes(data, data + size));
  const atrest::stores::TreeEntry file = tree.List().value().front();
  const bool is_gzip = size > 0 && data[0] == 0x1F;
  const bool is_zstd = size > 0 && data[0] == 0x28;
  const auto open = is_gzip   ? archive::OpenGzip
                    : is_zstd ? archive::OpenZstd
                              : archive::OpenUncompressed;
  const auto volume = archive::Volume::Open(open(tree, file), size);
  if (!volume.ok()) return 0;
  for (const auto& [path, entry] : volume.value().entries()) {
    ATREST_CHECK(archive::NormalPath(path) == path);
    ATREST_CHECK(volume.value().Read(entry, 0, entry.size).value().size() <= entry.size);
  }
  for (const std::string& store : archive::FindStores(volume.value(), archive::Wanted::kStore))
    ATREST_CHECK(volume.value().Find(store) != nullptr);
  return 0;
}
