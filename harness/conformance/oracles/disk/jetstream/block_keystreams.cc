#include "harness/conformance/oracles/disk/jetstream/block_keystreams.h"

#include <algorithm>

#include "harness/stores/source.h"
#include "reference/base/assign.h"

namespace atrest::disktruth {

Status BlockKeystreams::Look(stores::Tree& tree,
                             std::span<const stores::jetstream::StreamFolder> folders,
                             const JetstreamKeyFiles& key_files, Findings& findings) {
  for (const stores::jetstream::StreamFolder& folder : folders) {
    for (const uint64_t number : folder.blocks) {
      const std::string name = "msgs/" + std::to_string(number);
      const JetstreamKeyFile* const key = key_files.Find(folder.path + name + ".key");
      for (const char* kind : {".blk", ".idx"}) {
        const stores::TreeEntry* const entry = folder.Find(name + kind);
        if (key != nullptr && entry != nullptr)
          ATREST_TRY(LookAtFile(tree, *entry, *key, findings));
      }
    }
  }
  return {};
}

Status BlockKeystreams::LookAtFile(stores::Tree& tree, const stores::TreeEntry& entry,
                                   const JetstreamKeyFile& key, Findings& findings) {
  // A server begins a new block at 8 MiB, and takes no message above 64 MiB.
  constexpr uint64_t kBlockMax = uint64_t{128} << 20;
  uint64_t& stamp = stamps_[entry.path];
  if (entry.stamp != 0 && entry.stamp == stamp) return {};
  stamp = entry.stamp;
  // An index is encrypted with the seed and the nonce of its block, but begins elsewhere.
  const bool is_index = entry.path.ends_with(".idx");
  const auto keystream = key.Keystream();
  // A running server may replace the file meanwhile, so it is read at once.
  stores::TreeEntry part = entry;
  part.size = std::min(entry.size, kBlockMax);
  ATREST_ASSIGN(const auto bytes, tree.Read(part, 0));
  stores::MemorySource file(bytes);
  const auto differs =
      keystreams_.See(is_index ? stores::Sha256({keystream, AsBytes("index")}) : keystream, file);
  if (differs) {
    findings.push_back({Check::kNonces, "H-js-keystream", verdict::Level::kShould, entry.path,
                        *differs, "nothing encrypted twice with one key and nonce",
                        "other contents than before under the same", ""});
  }
  return {};
}

}  // namespace atrest::disktruth
