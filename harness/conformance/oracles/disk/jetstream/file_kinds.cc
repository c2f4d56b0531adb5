#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"

#include <algorithm>
#include <charconv>
#include <span>
#include <utility>
#include <vector>

namespace atrest::disktruth {
namespace {

using PathParts = std::vector<std::string>;
using Group = StoreFile::Group;

constexpr char kMetaRaftGroup[] = "_meta_";

struct NamedKind {
  std::string_view name;
  FileKind kind;
};
constexpr NamedKind kMetaFiles[] = {{"meta.key", FileKind::kKey},
                                    {"meta.inf", FileKind::kConfiguration},
                                    {"meta.sum", FileKind::kChecksum}};
constexpr NamedKind kMessageFiles[] = {{"index.db", FileKind::kIndex},
                                       {"thw.db", FileKind::kExpiries},
                                       {"sched.db", FileKind::kNameList},
                                       {"sources.db", FileKind::kNameList}};
constexpr NamedKind kBlockSuffixes[] = {{".key", FileKind::kKey},
                                        {".blk", FileKind::kBlock},
                                        {".new", FileKind::kBlock},
                                        {".idx", FileKind::kBlockIndex},
                                        {".fss", FileKind::kNameList}};
constexpr NamedKind kRaftFiles[] = {{"peers.idx", FileKind::kRaftState},
                                    {"tav.idx", FileKind::kRaftState},
                                    {"commit.idx", FileKind::kRaftState}};

FileKind KindIn(std::span<const NamedKind> table, std::string_view name) {
  const auto row = std::ranges::find(table, name, &NamedKind::name);
  return row == table.end() ? FileKind::kUnknown : row->kind;
}

PathParts SplitPath(std::string_view path) {
  PathParts parts;
  for (size_t begin = 0; begin <= path.size();) {
    const size_t end = std::min(path.find('/', begin), path.size());
    parts.emplace_back(path.substr(begin, end - begin));
    begin = end + 1;
  }
  return parts;
}

std::string JoinPath(std::span<const std::string> parts) {
  std::string path;
  for (const std::string& part : parts) path += (&part == parts.data() ? "" : "/") + part;
  return path;
}

std::string WithoutNumbers(std::string_view name) {
  std::string shown;
  for (const char letter : name) {
    const bool is_digit = letter >= '0' && letter <= '9';
    if (!is_digit || !shown.ends_with('*')) shown += is_digit ? '*' : letter;
  }
  return shown;
}

// A server renames the directory NAME to .NAME before it deletes it.
std::string TakeDirectoryName(const std::string& directory, StoreFile& file) {
  if (!directory.starts_with('.')) return directory;
  file.is_discarded = true;
  return directory.substr(1);
}

void ClassifyMessageFile(const std::string& name, StoreFile& file) {
  uint64_t number = 0;
  const auto parsed = std::from_chars(name.data(), name.data() + name.size(), number);
  if (parsed.ec != std::errc()) {
    file.kind = KindIn(kMessageFiles, name);
    return;
  }
  file.block = number;
  file.kind = KindIn(kBlockSuffixes, parsed.ptr);
  file.is_temporary = file.is_temporary || name.ends_with(".new");
}

// PARTS is the path within the directory of a stream, a batch or a Raft group.
void ClassifyWithinGroup(std::span<std::string> parts, StoreFile& file) {
  constexpr std::string_view kTemporary = ".tmp";
  std::string name = parts.back();
  file.is_temporary = name.ends_with(kTemporary);
  if (file.is_temporary) name.resize(name.size() - kTemporary.size());
  const std::string& directory = parts.front();
  if (parts.size() == 1) {
    file.kind = name == "sources.db" ? FileKind::kNameList : KindIn(kMetaFiles, name);
    if (file.kind == FileKind::kUnknown && file.group == Group::kRaft) {
      file.kind = KindIn(kRaftFiles, name);
    }
  } else if (parts.size() == 3 && directory == "obs") {
    file.consumer = TakeDirectoryName(parts[1], file);
    parts[1] = "*";  // Ephemeral consumers have random names.
    file.kind = name == "o.dat" ? FileKind::kConsumerState : KindIn(kMetaFiles, name);
  } else if (parts.size() == 2 && directory == "snapshots") {
    if (file.group == Group::kRaft && name.starts_with("snap")) file.kind = FileKind::kRaftSnapshot;
  } else if (parts.size() == 2 &&
             (directory == "msgs" || directory == "__msgs__" || directory == "__new_msgs__")) {
    file.is_discarded = file.is_discarded || directory == "__msgs__";
    file.is_temporary = file.is_temporary || directory == "__new_msgs__";
    ClassifyMessageFile(name, file);
  }
}

// PARTS begins with the account. Random names in it are replaced with "*".
void ClassifyWithinStore(std::span<std::string> parts, StoreFile& file) {
  if (parts.front() == ".snap-staging" || (parts.size() > 3 && parts[1] == "__snapshots__")) {
    file.kind = FileKind::kRestoreStaging;
    if (parts.size() > 3) parts[2] = WithoutNumbers(parts[2]);
    return;
  }
  if (parts.size() < 4 || (parts[1] != "streams" && parts[1] != "_js_")) return;
  file.name = TakeDirectoryName(parts[2], file);
  file.account = parts[0];
  file.group = Group::kStream;
  if (parts[1] == "_js_") {
    file.group = Group::kRaft;
    file.account = file.name;
    const size_t dash = parts[2].rfind('-');
    if (dash != std::string::npos) parts[2].replace(dash + 1, std::string::npos, "*");
  } else if (parts.size() > 5 && parts[3] == "batches") {
    file.group = Group::kBatch;
    file.name = TakeDirectoryName(parts[4], file);
    parts[4] = "*";
    parts = parts.subspan(2);
  }
  ClassifyWithinGroup(parts.subspan(3), file);
}

const char* NounOf(const StoreFile& file) {
  switch (file.kind) {
    case FileKind::kKey:
      return file.block ? "the key file of a block" : "the key file";
    case FileKind::kConfiguration:
      return "the configuration";
    case FileKind::kChecksum:
      return "the checksum file";
    case FileKind::kBlock:
      return "a block";
    case FileKind::kIndex:
      return "the index";
    case FileKind::kBlockIndex:
      return "a block index";
    case FileKind::kConsumerState:
      return "the state";
    case FileKind::kExpiries:
      return "the list of expiry times";
    case FileKind::kNameList:
      return "a list of subjects or sources";
    case FileKind::kRaftState:
      return "a state file";
    case FileKind::kRaftSnapshot:
      return "a snapshot";
    case FileKind::kWriteProbe:
      return "a write probe";
    case FileKind::kRestoreStaging:
      return "a backup that is being restored";
    case FileKind::kUnknown:
      break;
  }
  return "a file of unknown kind";
}

}  // namespace

std::string StoreFile::Context() const {
  if (block) return name + ":" + std::to_string(*block);
  return consumer.empty() ? name : name + "." + consumer;
}

std::string StoreFile::Owner() const { return node + "/" + account + "/" + Context(); }

std::string StoreFile::Description() const {
  std::string text = NounOf(*this);
  if (group == Group::kNone || kind == FileKind::kUnknown) return text;
  if (is_temporary) text = "a temporary copy of " + text;
  if (!consumer.empty()) return text + " of a consumer";
  if (group == Group::kBatch) return text + " of an atomic batch";
  return text + (group == Group::kRaft ? " of a Raft group" : " of a stream");
}

bool StoreFile::IsPermanent() const {
  return (group == Group::kStream || group == Group::kRaft) && kind != FileKind::kUnknown &&
         !is_temporary && !is_discarded;
}

bool StoreFile::IsBlockInPlace(bool is_of_cluster) const {
  return kind == FileKind::kBlock && !is_temporary && node.empty() != is_of_cluster &&
         !node.contains('/');
}

bool StoreFile::HoldsNames() const {
  return kind == FileKind::kNameList || (kind == FileKind::kRaftSnapshot && name == kMetaRaftGroup);
}

StoreFile ClassifyFile(std::string_view path) {
  StoreFile file;
  PathParts all = SplitPath(path);
  std::span<std::string> parts = all;
  const auto top = static_cast<size_t>(std::ranges::find(all, "jetstream") - all.begin());
  if (top + 1 < all.size()) {
    file.node = JoinPath(parts.first(top));
    parts = parts.subspan(top);
    ClassifyWithinStore(parts.subspan(1), file);
  }
  if (all.back().starts_with("_test_")) file.kind = FileKind::kWriteProbe;
  all.back() = WithoutNumbers(all.back());
  file.shown = JoinPath(parts);
  return file;
}

Finding FindingAbout(const StoreFile& file, Check check, const std::string& requirement,
                     const std::string& expected, const std::string& seen) {
  const auto level =
      requirement.starts_with("J-") ? verdict::Level::kMust : verdict::Level::kShould;
  return {check,      requirement, level,
          file.shown, 0,           expected,
          seen,       "",          verdict::Check::kJetstreamFiles};
}

}  // namespace atrest::disktruth
