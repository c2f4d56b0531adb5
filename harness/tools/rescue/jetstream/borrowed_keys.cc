#include "harness/tools/rescue/jetstream/borrowed_keys.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"

namespace atrest::rescue {
namespace {

namespace js = stores::jetstream;

bool DecryptsBlock(const js::KeyFile* key, const StreamCopy& copy, uint64_t number) {
  if (key == nullptr || !key->opened) return false;
  js::BlockFile file(copy.store->tree, copy.folder.BlockEntry(number), &key->opened->seed);
  js::BlockWalk walk(file.records(), copy.folder.stream, number);
  std::optional<stores::FoundMessage> message;
  std::optional<stores::Unread> unread;
  while (walk.Next(message, unread) && file.status().ok()) {
    if (message && message->is_right) return true;
  }
  return false;
}

bool DecryptsMetafile(const js::Metafile& lent, const StreamCopy& copy, const std::string& folder) {
  constexpr uint64_t kMetafileBytesMax = 16 << 20;
  const stores::TreeEntry* entry = copy.folder.Find(folder + "meta.inf");
  if (!lent.key || !lent.key->opened || entry == nullptr || entry->size > kMetafileBytesMax)
    return false;
  const auto bytes = copy.store->tree.Read(*entry, 0);
  return bytes.ok() && OpenWithNonce(lent.key->opened->seed, bytes.value());
}

// The paths are relative to the folder of the stream.
std::vector<std::string> FittingKeyFiles(const StreamCopy& copy, const StreamCopy& lender) {
  std::vector<std::string> paths;
  for (const uint64_t number : copy.folder.blocks) {
    const js::KeyFile* own = copy.files.KeyOfBlock(number);
    const bool is_unread =
        (own != nullptr && !own->opened) ||
        std::ranges::contains(copy.contents.damage, copy.folder.BlockEntry(number).path,
                              &stores::Unread::file);
    if (!is_unread || DecryptsBlock(own, copy, number)) continue;
    const auto retired = lender.files.retired_keys.find(number);
    const js::KeyFile* lent = retired != lender.files.retired_keys.end()
                                  ? &retired->second
                                  : lender.files.KeyOfBlock(number);
    if (DecryptsBlock(lent, copy, number))
      paths.push_back("msgs/" + std::to_string(number) + ".key");
  }
  if (copy.files.meta.json.empty() && DecryptsMetafile(lender.files.meta, copy, ""))
    paths.emplace_back("meta.key");
  for (const js::ConsumerFiles& own : copy.files.consumers) {
    if (!own.meta.json.empty()) continue;
    const auto lent = std::ranges::find(lender.files.consumers, own.name, &js::ConsumerFiles::name);
    const std::string folder = "obs/" + own.name + "/";
    if (lent != lender.files.consumers.end() && DecryptsMetafile(lent->meta, copy, folder))
      paths.push_back(folder + "meta.key");
  }
  return paths;
}

}  // namespace

std::vector<std::string> BorrowKeyFiles(const StreamCopy& copy, const StreamCopy& lender,
                                        RepairedTree& tree, std::vector<stores::TreeEntry>& files) {
  std::vector<std::string> clauses;
  for (const std::string& within : FittingKeyFiles(copy, lender)) {
    const std::string path = copy.folder.PathOf(within);
    const stores::TreeEntry* lent = lender.folder.Find(within);
    if (lent == nullptr || tree.IsRepaired(path)) continue;
    auto bytes = lender.store->tree.Read(*lent, 0);
    if (!bytes.ok()) continue;
    std::erase_if(files, [&](const stores::TreeEntry& it) { return it.path == path; });
    files.push_back({path, stores::TreeEntry::Kind::kStored, bytes.value().size()});
    tree.Repair(path, std::move(bytes).value());
    clauses.push_back("took the key file " + within + " from " + lender.store_name);
  }
  if (!clauses.empty()) std::ranges::sort(files, {}, &stores::TreeEntry::path);
  return clauses;
}

}  // namespace atrest::rescue
