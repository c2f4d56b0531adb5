#include "harness/tools/rescue/jetstream/unplaced_bytes.h"

#include <algorithm>
#include <optional>
#include <set>

#include "harness/stores/tree_source.h"
#include "harness/tools/copies/jetstream/accounting.h"

namespace atrest::rescue {
namespace {

using stores::Unread;
using stores::jetstream::KeyFile;

Status SaveAsStored(stores::Tree& tree, const stores::TreeEntry& file, const std::string& store,
                    const std::string& stream, const std::string& why, LostAndFound& lost) {
  stores::TreeSource source(tree, file);
  return lost.Save(store, {stream, file.path, 0, file.size, why}, source, false);
}

Status SaveOfBlock(const StreamCopy& copy, uint64_t number, const std::string& stream,
                   LostAndFound& lost) {
  stores::Tree& tree = copy.store->tree;
  const stores::TreeEntry& entry = copy.folder.BlockEntry(number);
  const KeyFile* key = copy.files.KeyOfBlock(number);
  if (key != nullptr && !key->opened) {
    const std::string why = "none of the given keys decrypts it";
    if (const auto* file = copy.folder.Find("msgs/" + std::to_string(number) + ".key"))
      ATREST_TRY(SaveAsStored(tree, *file, copy.store_name, stream, why, lost));
    return SaveAsStored(tree, entry, copy.store_name, stream, why, lost);
  }
  stores::jetstream::BlockFile file(tree, copy.folder, copy.files, number);
  if (!file.trouble().why.empty())
    ATREST_TRY(SaveAsStored(tree, entry, copy.store_name, stream, file.trouble().why, lost));
  stores::jetstream::BlockWalk walk(file.records(), copy.folder.stream, number);
  std::optional<stores::FoundMessage> message;
  std::optional<Unread> unread;
  Unread stretch{stream, entry.path, 0, 0, ""};  // Neighbouring damage is saved as one file.
  for (bool has_more = true; has_more;) {
    const uint64_t begin = walk.at();
    has_more = walk.Next(message, unread) && file.status().ok();
    if (has_more && (unread || !message->is_right)) {
      if (stretch.bytes == 0) {
        stretch.offset = begin;
        stretch.why = unread ? unread->why : "the checksum of a record is wrong";
      }
      stretch.bytes = walk.at() - stretch.offset;
    } else if (stretch.bytes > 0) {
      ATREST_TRY(lost.Save(copy.store_name, stretch, file.records(), key != nullptr));
      stretch.bytes = 0;
    }
  }
  return {};
}

}  // namespace

Status SaveSetAsideMessages(const JoinedStream& joined, const WrittenStream& written,
                            const std::string& stream, LostAndFound& lost) {
  const auto save = [&](const StreamCopy& copy, stores::FoundMessage message,
                        stores::jetstream::Doubt doubt) {
    message.stream = stream;
    message.file = copy.folder.path;
    message.why_not_served = Explain(doubt);
    return lost.SaveMessage(copy.store_name, message, copy.is_sealed());
  };
  ATREST_TRY(ForEachSetAside(joined.copies, written.differing, save));
  for (const StreamCopy* copy : joined.unused) ATREST_TRY(ForEachSetAside({copy}, {}, save));
  return {};
}

Status SaveUnplacedBytes(const StreamCopy& copy, const std::string& stream, LostAndFound& lost) {
  std::set<std::string> damaged;
  for (const Unread& unread : copy.contents.damage) damaged.insert(unread.file);
  for (const uint64_t number : copy.folder.blocks) {
    const KeyFile* key = copy.files.KeyOfBlock(number);
    if (damaged.contains(copy.folder.BlockEntry(number).path) || (key != nullptr && !key->opened))
      ATREST_TRY(SaveOfBlock(copy, number, stream, lost));
  }
  // A server makes the indexes and the other files in msgs again, so they are of no use to anyone.
  for (const auto& [path, entry] : copy.folder.files) {
    const auto damage = std::ranges::find(copy.files.damage, entry.path, &Unread::file);
    if (path.starts_with("msgs/") || damage == copy.files.damage.end()) continue;
    ATREST_TRY(SaveAsStored(copy.store->tree, entry, copy.store_name, stream, damage->why, lost));
  }
  return {};
}

Status SaveUnknownFiles(const stores::StoreToRead& store, const std::string& name,
                        LostAndFound& lost) {
  const stores::jetstream::StoreLayout layout = stores::jetstream::LayoutOf(store);
  for (const stores::jetstream::OtherFile& file : layout.unknown) {
    if (!file.folder || file.entry.kind != stores::TreeEntry::Kind::kStored) continue;
    const auto& folder =
        *std::ranges::find(layout.folders, *file.folder, &stores::jetstream::StreamFolder::path);
    ATREST_TRY(SaveAsStored(store.tree, file.entry, name,
                            stores::jetstream::QualifiedName(folder.account, folder.stream),
                            "atrest does not know this file", lost));
  }
  return {};
}

}  // namespace atrest::rescue
