#include "harness/stores/jetstream/stream_folders.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/named_hash.h"

namespace atrest::stores::jetstream {
namespace {

constexpr std::string_view kMessages = "msgs";
constexpr std::string_view kConsumers = "obs";
constexpr std::string_view kSnapshots = "snapshots";
constexpr std::string_view kStreams = "streams";
constexpr std::string_view kRaftGroups = "_js_";

using Parts = std::vector<std::string_view>;

Parts Split(std::string_view path) {
  Parts parts;
  while (!path.empty()) {
    const std::string_view part = path.substr(0, path.find('/'));
    if (!part.empty()) parts.push_back(part);
    path.remove_prefix(std::min(path.size(), part.size() + 1));
  }
  return parts;
}

std::string Small(std::string_view text) {
  std::string small(text);
  for (char& letter : small) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  return small;
}

// The number of "N.SUFFIX".
std::optional<uint64_t> NumberOf(std::string_view name, std::string_view suffix) {
  uint64_t number = 0;
  if (!name.ends_with(suffix)) return std::nullopt;
  const char* const end = name.data() + name.size() - suffix.size();
  const auto parsed = std::from_chars(name.data(), end, number);
  // "01.blk" is no server's.
  const bool is_number = parsed.ec == std::errc() && parsed.ptr == end &&
                         name.size() == std::to_string(number).size() + suffix.size();
  return is_number ? std::optional(number) : std::nullopt;
}

bool IsOneOf(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

// How many of PARTS, a file's path in small letters, name the stream's folder; nullopt if it
// belongs to none.
std::optional<size_t> FolderParts(const Parts& parts) {
  const std::string_view name = parts.back();
  const size_t above = parts.size() - 1;
  const bool is_meta = IsOneOf(name, {"meta.inf", "meta.sum", "meta.key"});
  const auto is_in = [&](std::string_view folder, size_t levels) {
    return above >= levels && parts[above - levels] == folder;
  };
  if (is_in(kConsumers, 2) && (is_meta || name == "o.dat")) return above - 2;
  if (is_in(kMessages, 1)) {
    const bool is_block = NumberOf(name, ".blk") || NumberOf(name, ".key") ||
                          NumberOf(name, ".idx") || NumberOf(name, ".fss");
    if (is_block || IsOneOf(name, {"index.db", "thw.db", "sched.db"})) return above - 1;
  }
  if (is_in(kSnapshots, 1) && name.starts_with("snap.")) return above - 1;
  const bool is_of_top =
      is_meta || IsOneOf(name, {"sources.db", "peers.idx", "tav.idx", "commit.idx"});
  return is_of_top ? std::optional(above) : std::nullopt;
}

std::string Joined(const Parts& parts, size_t count) {
  std::string path;
  for (size_t i = 0; i < count; ++i) path += std::string(parts[i]) + "/";
  return path;
}

// What a metafile in clear says; "" for any other.
std::string NameInside(Tree& tree, const StreamFolder& folder) {
  constexpr uint64_t kMetafileMax = 16 << 20;
  const TreeEntry* meta = folder.Find("meta.inf");
  if (meta == nullptr || meta->size > kMetafileMax || folder.Find("meta.key") != nullptr) return "";
  const auto bytes = tree.Read(*meta, 0);
  if (!bytes.ok()) return "";
  const auto json = ParseJsonMessage(AsText(bytes.value()));
  if (!json.ok() || !json.value().is_object()) return "";
  const auto name = json.value().find("name");
  return name != json.value().end() && name->is_string() ? name->get<std::string>() : "";
}

// The names that the folders of FOLDER give, those above the top included.
void NameIt(const StoreToRead& store, StreamFolder& folder) {
  const Parts within = Split(folder.path);
  const std::string full = store.place + "/" + folder.path;
  const Parts all = Split(full);
  const size_t count = all.size();
  const std::string above = count >= 2 ? Small(all[count - 2]) : "";
  const bool is_known = IsOneOf(above, {kStreams, kRaftGroups});
  if (count > 0) folder.name = all.back();
  folder.is_raft = is_known && above == kRaftGroups;
  if (is_known && count >= 3) folder.account = all[count - 3];
  const std::string inside = NameInside(store.tree, folder);
  folder.stream = inside.empty() ? OriginalName(store.tree, folder, "", "", folder.name) : inside;
  // As people call it by what they named, whatever lies above.
  const bool has_account = within.size() > 2 && is_known;
  const std::string& called = inside.empty() ? folder.name : inside;
  folder.called = has_account ? folder.account + "/" + called : called;
  folder.shown = folder.called;
}

// A folder with the stores of several nodes has a stream several times: then each is called by its
// folder.
void TellApart(std::vector<StreamFolder>& folders) {
  std::map<std::string, size_t> counts;
  for (const StreamFolder& folder : folders) ++counts[folder.shown];
  for (StreamFolder& folder : folders) {
    const bool is_shared = counts[folder.shown] > 1 && !folder.path.empty();
    if (is_shared) folder.shown = folder.path.substr(0, folder.path.size() - 1);
  }
}

using FolderMap = std::map<std::string, StreamFolder>;

// Adds ENTRY to the folder that PATH names. Returns false if PATH is no file of a stream.
bool AddFile(const TreeEntry& entry, const std::string& path, FolderMap& found) {
  const Parts parts = Split(path);
  const std::string small_path = Small(path);
  const Parts small = Split(small_path);
  const auto above = parts.empty() ? std::nullopt : FolderParts(small);
  if (!above || entry.kind != TreeEntry::Kind::kStored) return false;
  // Stream templates, which existed up to 2.11, have metafiles too.
  if (*above >= 2 && small[*above - 2] == "templates") return false;
  const std::string top = Joined(parts, *above);
  StreamFolder& folder = found[top];
  folder.path = top;
  std::string within = small_path.substr(top.size());
  if (parts.size() == *above + 3) {
    const std::string consumer(parts[*above + 1]);
    within.replace(small[*above].size() + 1, consumer.size(), consumer);
    folder.consumers.insert(consumer);
  }
  folder.files[within] = entry;
  if (const auto number = NumberOf(small.back(), ".blk")) folder.blocks.insert(*number);
  if (const auto number = NumberOf(small.back(), ".idx")) folder.indexed_blocks.insert(*number);
  return true;
}

void FindOwners(const FolderMap& found, std::vector<OtherFile>& files) {
  for (OtherFile& file : files) {
    const Parts parts = Split(file.entry.path);
    for (size_t count = parts.size(); count-- > 0 && !file.folder;) {
      if (found.contains(Joined(parts, count))) file.folder = Joined(parts, count);
    }
  }
}

}  // namespace

std::string OriginalName(Tree& tree, const StreamFolder& folder, const std::string& within,
                         const std::string& prefix, const std::string& name) {
  constexpr uint64_t kMetafileMax = 16 << 20;
  // No name has a point or a blank in it, but copies do: "ORDERS.bak", "ORDERS (copy)".
  const std::string bare = name.substr(0, name.find_first_of(". "));
  const TreeEntry* meta = folder.Find(within + "meta.inf");
  const TreeEntry* sum = folder.Find(within + "meta.sum");
  if (meta == nullptr || sum == nullptr || std::max(meta->size, sum->size) > kMetafileMax)
    return bare;
  const auto file = tree.Read(*meta, 0);
  const auto digits = tree.Read(*sum, 0);
  if (!file.ok() || !digits.ok()) return bare;
  const size_t prefix_end = bare.find('_') + 1;  // of a bucket: "KV_settings"
  const std::string bucket = bare.substr(0, prefix_end) + Small(bare.substr(prefix_end));
  for (const std::string& one : {bare, name, Small(bare), Small(name), bucket}) {
    if (IsSumOf(file.value(), digits.value(), prefix + one)) return one;
  }
  return bare;
}

StoreLayout LayoutOf(const StoreToRead& store) {
  StoreLayout layout;
  FolderMap found;
  const LeftoverFinder finder(store.files, store.place);
  for (const TreeEntry& entry : store.files) {
    if (entry.kind != TreeEntry::Kind::kStored && entry.kind != TreeEntry::Kind::kOther) continue;
    if (const auto leftover = finder.KindOf(entry.path)) {
      layout.leftovers.push_back({entry, leftover});
    } else if (!AddFile(entry, LeftoverFinder::PathAfterPurge(entry.path), found)) {
      layout.unknown.push_back({entry, std::nullopt});
    }
  }
  FindOwners(found, layout.leftovers);
  FindOwners(found, layout.unknown);
  for (auto& [path, folder] : found) {
    folder.has_interrupted_purge = finder.IsPurging(path);
    layout.folders.push_back(std::move(folder));
  }
  store.workers.ForEach(layout.folders.size(), [&](size_t i) { NameIt(store, layout.folders[i]); });
  TellApart(layout.folders);
  return layout;
}

std::vector<StreamFolder> FoldersOf(const StoreToRead& store) { return LayoutOf(store).folders; }

bool IsStore(const std::vector<TreeEntry>& files) {
  return std::ranges::any_of(files, [](const TreeEntry& entry) {
    const std::string path = Small(entry.path);
    const Parts parts = Split(path);
    const auto above = parts.empty() ? std::nullopt : FolderParts(parts);
    // A metafile alone may be anybody's.
    return above && (parts.size() > *above + 1 ||
                     (*above >= 2 && IsOneOf(parts[*above - 2], {kStreams, kRaftGroups})));
  });
}

}  // namespace atrest::stores::jetstream
