#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>
#include <string_view>

#include "harness/stores/file_tree.h"
#include "harness/stores/volume_files.h"
#include "reference/base/assign.h"

namespace atrest::stores {
namespace {

constexpr size_t kDepthMax = 64;

Status Failure(const std::string& what, const std::string& path) {
  return {Code::kIo, what + " " + path + ": " + std::strerror(errno)};
}

// Changes with the inode, the size and both times that the file system keeps of a change.
uint64_t StampOf(const struct stat& file) {
  const auto mix = [](uint64_t into, uint64_t value) {
    return (into ^ value) * 0x9E3779B97F4A7C15 ^ (into >> 29);
  };
  uint64_t stamp = 1;
  stamp = mix(stamp, file.st_dev);
  stamp = mix(stamp, file.st_ino);
  stamp = mix(stamp, static_cast<uint64_t>(file.st_size));
  for (const auto& time : {file.st_mtim, file.st_ctim}) {
    stamp = mix(stamp, static_cast<uint64_t>(time.tv_sec));
    stamp = mix(stamp, static_cast<uint64_t>(time.tv_nsec));
  }
  return stamp | 1;
}

struct CloseDirectory {
  void operator()(DIR* directory) const { closedir(directory); }
};

using OpenDirectory = std::unique_ptr<DIR, CloseDirectory>;

// Returns the next entry other than "." and "..", or null at the end.
const dirent* NextEntry(DIR* directory) {
  for (;;) {
    errno = 0;
    const dirent* entry = readdir(directory);
    if (entry == nullptr) return nullptr;
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") return entry;
  }
}

// Names in DIRECTORY; none if it does not exist.
Result<std::vector<std::string>> NamesIn(const std::string& directory) {
  const OpenDirectory open(opendir(directory.c_str()));
  std::vector<std::string> names;
  if (!open) {
    if (errno == ENOENT) return names;
    return Failure("list", directory);
  }
  while (const dirent* entry = NextEntry(open.get())) names.emplace_back(entry->d_name);
  return names;
}

class TreeWalk {
 public:
  TreeWalk(const std::string& directory, bool follow_links, std::vector<TreeEntry>& entries)
      : directory_(directory), follow_links_(follow_links), entries_(entries) {}

  // FOLDER is empty or ends with a slash.
  Status ListBelow(const std::string& folder, size_t depth) {
    if (depth > kDepthMax) return {Code::kUnsupported, directory_ + folder + " is too deep"};
    const std::string full = directory_ + "/" + folder;
    const OpenDirectory open(opendir(full.c_str()));
    if (!open) return errno == ENOENT ? Status() : Failure("list", full);
    while (const dirent* entry = NextEntry(open.get())) {
      const std::string path = folder + entry->d_name;
      struct stat file = {};
      if (entry->d_type == DT_DIR) {
        file.st_mode = S_IFDIR;
      } else if (fstatat(dirfd(open.get()), entry->d_name, &file, AT_SYMLINK_NOFOLLOW) != 0) {
        if (errno == ENOENT) continue;  // removed since it was listed
        return Failure("stat", path);
      }
      if (S_ISLNK(file.st_mode) && follow_links_) Follow(path, file);
      if (S_ISDIR(file.st_mode)) {
        if ((IsLostAndFound(path) || IsBesideJetStream(path)) && !MayList(path)) {
          entries_.push_back({path, TreeEntry::Kind::kUnlisted, 0, 0});
          continue;
        }
        if (folder.empty()) entries_.push_back({path, TreeEntry::Kind::kDirectory, 0, 0});
        ATREST_TRY(ListBelow(path + "/", depth + 1));
        continue;
      }
      const bool regular = S_ISREG(file.st_mode);
      entries_.push_back({path, regular ? TreeEntry::Kind::kStored : TreeEntry::Kind::kOther,
                          static_cast<uint64_t>(file.st_size), StampOf(file), 0,
                          FileTimeNs(file.st_mtim.tv_sec, file.st_mtim.tv_nsec)});
    }
    return errno == 0 || errno == ENOENT ? Status() : Failure("list", full);
  }

 private:
  bool MayList(const std::string& path) const {
    return eaccess((directory_ + "/" + path).c_str(), R_OK | X_OK) == 0 || errno == ENOENT;
  }

  bool IsBesideJetStream(const std::string& path) const {
    return path != "jetstream" && !path.starts_with("jetstream/") &&
           IsJetStreamStoreDir(directory_);
  }

  // Replaces FILE with the target of the link at PATH, if the link is to be followed.
  void Follow(const std::string& path, struct stat& file) const {
    namespace fs = std::filesystem;
    if (IsBesideJetStream(path)) return;
    const std::string link = directory_ + "/" + path;
    std::error_code error;
    const fs::path target = fs::canonical(link, error);
    if (error) return;
    // A link to a directory that contains one on the way here would be walked for ever.
    for (fs::path above = fs::path(path); !above.empty();) {
      above = above.parent_path();
      const fs::path passed = fs::canonical(directory_ / above, error);
      if (std::ranges::mismatch(target, passed).in1 == target.end()) return;
    }
    struct stat followed;
    if (stat(link.c_str(), &followed) == 0) file = followed;
  }

  const std::string& directory_;
  const bool follow_links_;
  std::vector<TreeEntry>& entries_;
};

}  // namespace

int64_t FileTimeNs(int64_t seconds, int64_t nanoseconds) {
  constexpr int64_t kNsPerSecond = 1'000'000'000;
  const bool fits = seconds > 0 && seconds < INT64_MAX / kNsPerSecond;
  return fits ? seconds * kNsPerSecond + std::clamp<int64_t>(nanoseconds, 0, kNsPerSecond - 1) : 0;
}

bool IsJetStreamStoreDir(const std::string& directory) {
  struct stat file;
  if (lstat((directory + "/jetstream").c_str(), &file) != 0) return false;
  // A NATS Streaming store may have a channel of that name.
  return lstat((directory + "/server.dat").c_str(), &file) != 0;
}

Result<std::vector<TreeEntry>> PosixTree::List() {
  std::vector<TreeEntry> entries;
  ATREST_TRY(TreeWalk(directory_, options_.follow_links, entries).ListBelow("", 0));
  struct stat file;
  for (const std::string& log : options_.logs) {
    if (stat(log.c_str(), &file) == 0) {
      entries.push_back(
          {log, TreeEntry::Kind::kLog, static_cast<uint64_t>(file.st_size), StampOf(file)});
    }
  }
  open_.clear();
  if (options_.process) {
    const std::string folder = "/proc/" + std::to_string(*options_.process) + "/fd/";
    // A process that has ended has none, and one of somebody else's is not for us to look into.
    const auto names = NamesIn(folder);
    if (names.ok()) AddOpen(folder, names.value(), entries);
  }
  std::ranges::sort(entries, {}, &TreeEntry::path);
  return entries;
}

void PosixTree::AddOpen(const std::string& folder, const std::vector<std::string>& names,
                        std::vector<TreeEntry>& entries) {
  struct stat file;
  for (const std::string& name : names) {
    const std::string path = folder + name;
    if (stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode) || file.st_nlink > 0) continue;
    char target[4096];
    const ssize_t size = readlink(path.c_str(), target, sizeof(target));
    const std::string shown =
        std::string(target, size > 0 ? static_cast<size_t>(size) : 0) + ", open as " + name;
    open_[shown] = path;
    entries.push_back(
        {shown, TreeEntry::Kind::kOpen, static_cast<uint64_t>(file.st_size), StampOf(file)});
  }
}

std::string PosixTree::PathOf(const TreeEntry& entry) const {
  if (entry.kind == TreeEntry::Kind::kOpen) return open_.at(entry.path);
  return entry.kind == TreeEntry::Kind::kLog ? entry.path : directory_ + "/" + entry.path;
}

Result<Bytes> PosixTree::Read(const TreeEntry& entry, uint64_t from) {
  const std::string path = PathOf(entry);
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) {
    if (errno == ENOENT) return Bytes();
    return Failure("open", path);
  }
  Bytes bytes(entry.size > from ? entry.size - from : 0);
  size_t have = 0;
  while (have < bytes.size()) {
    const ssize_t got =
        pread(file, bytes.data() + have, bytes.size() - have, static_cast<off_t>(from + have));
    if (got < 0) {
      const Status failure = Failure("read", path);
      close(file);
      return failure;
    }
    if (got == 0) break;
    have += static_cast<size_t>(got);
  }
  close(file);
  bytes.resize(have);
  return bytes;
}

}  // namespace atrest::stores
