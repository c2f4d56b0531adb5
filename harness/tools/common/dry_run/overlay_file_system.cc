#include "harness/tools/common/dry_run/overlay_file_system.h"

#include <algorithm>
#include <cerrno>
#include <deque>
#include <utility>

#include "reference/base/assign.h"
#include "reference/env/os_error.h"

namespace atrest::forecast {

using env::SystemError;

// The first `kept` bytes are those of the file below, the others are in `tail`.
struct OverlayFileSystem::Node {
  bool is_directory = false;
  bool is_regular = true;
  std::string origin = {};  // the path below; "" of what was made here
  bool is_measured = false;
  uint64_t kept = 0;
  Bytes tail = {};
  std::weak_ptr<env::File> below = {};

  uint64_t size() const { return kept + tail.size(); }
};

// A server keeps the files of every channel open. Only the most recent ones stay open below, so
// that the number of channels is not bounded by this process's limit on file descriptors.
class OverlayFileSystem::OpenFiles {
 public:
  explicit OpenFiles(env::FileSystem& below) : below_(below) {}

  // Returns the file of HANDLE, and opens PATH again if that has been closed.
  Result<std::shared_ptr<env::File>> Get(std::weak_ptr<env::File>& handle,
                                         const std::string& path) {
    if (auto file = handle.lock()) return file;
    ATREST_ASSIGN(auto opened, below_.Open(path, Mode::kRead));
    if (recent_.size() == kOpenMax) recent_.pop_front();
    handle = recent_.emplace_back(std::move(opened));
    return recent_.back();
  }

 private:
  static constexpr size_t kOpenMax = 8;

  env::FileSystem& below_;
  std::deque<std::shared_ptr<env::File>> recent_;
};

namespace {

using OpenFiles = OverlayFileSystem::OpenFiles;
using Node = OverlayFileSystem::Node;

// PATH without what makes no difference, as the store joins its paths: "a//b/./../c" is "a/c".
std::string Clean(const std::string& path) {
  std::vector<std::string> names;
  for (size_t at = 0; at < path.size();) {
    const size_t end = std::min(path.find('/', at), path.size());
    const std::string name = path.substr(at, end - at);
    at = end + 1;
    if (name.empty() || name == ".") continue;
    if (name != ".." || (names.empty() ? !path.starts_with('/') : names.back() == "..")) {
      names.push_back(name);
    } else if (!names.empty()) {
      names.pop_back();
    }
  }
  std::string clean = path.starts_with('/') ? "/" : "";
  for (const std::string& name : names) {
    clean += clean.empty() || clean == "/" ? name : "/" + name;
  }
  return clean.empty() ? "." : clean;
}

class OverlayFile : public env::File {
 public:
  OverlayFile(std::shared_ptr<Node> node, std::shared_ptr<OpenFiles> open_files, std::string path,
              bool writable)
      : node_(std::move(node)),
        open_files_(std::move(open_files)),
        path_(std::move(path)),
        writable_(writable) {}

  Result<size_t> ReadAt(uint64_t offset, std::span<uint8_t> into) const override {
    size_t done = 0;
    if (offset < node_->kept) {
      const size_t part = std::min<uint64_t>(into.size(), node_->kept - offset);
      const auto read = ReadBelow(offset, into.first(part));
      if (!read.ok() || read.value() < part) return read;
      done = part;
    }
    const uint64_t at = offset + done - std::min(offset + done, node_->kept);
    if (at >= node_->tail.size()) return done;
    const size_t part = std::min<uint64_t>(into.size() - done, node_->tail.size() - at);
    std::copy_n(node_->tail.begin() + static_cast<ptrdiff_t>(at), part,
                into.begin() + static_cast<ptrdiff_t>(done));
    return done + part;
  }

  Status WriteAt(uint64_t offset, ByteView bytes) override {
    ATREST_TRY(CheckWritable("write"));
    ATREST_TRY(TakeFrom(offset));
    const size_t at = offset - node_->kept;
    if (node_->tail.size() < at + bytes.size()) node_->tail.resize(at + bytes.size());
    std::ranges::copy(bytes, node_->tail.begin() + static_cast<ptrdiff_t>(at));
    return Status();
  }

  Status Append(ByteView bytes) override {
    ATREST_TRY(CheckWritable("write"));
    atrest::Append(node_->tail, bytes);
    return Status();
  }

  Status Truncate(uint64_t size) override {
    ATREST_TRY(CheckWritable("truncate"));
    node_->kept = std::min(node_->kept, size);
    node_->tail.resize(size - node_->kept);
    return Status();
  }

  Status Sync() override { return Status(); }
  Result<bool> TryLock() override { return true; }
  Result<uint64_t> Size() const override { return node_->size(); }

 private:
  Result<size_t> ReadBelow(uint64_t offset, std::span<uint8_t> into) const {
    ATREST_ASSIGN(const auto file, open_files_->Get(node_->below, node_->origin));
    return file->ReadAt(offset, into);
  }

  Status CheckWritable(const char* operation) const {
    return writable_ ? Status() : SystemError(operation, path_, EBADF);
  }

  // Brings what lies from OFFSET on into memory, so that it can be changed.
  Status TakeFrom(uint64_t offset) {
    if (offset >= node_->kept) return Status();
    Bytes taken(node_->kept - offset);
    ATREST_TRY(ReadBelow(offset, taken).status());
    atrest::Append(taken, node_->tail);
    node_->tail = std::move(taken);
    node_->kept = offset;
    return Status();
  }

  const std::shared_ptr<Node> node_;
  const std::shared_ptr<OpenFiles> open_files_;
  const std::string path_;
  const bool writable_;
};

}  // namespace

Result<std::unique_ptr<OverlayFileSystem>> OverlayFileSystem::Make(env::FileSystem& below,
                                                                   const std::string& root) {
  std::unique_ptr<OverlayFileSystem> made(new OverlayFileSystem(below));
  made->root_ = Clean(root);
  made->nodes_[made->root_] = std::make_shared<Node>(Node{.is_directory = true, .origin = root});
  std::vector<std::string> pending = {root};  // as they are called below
  while (!pending.empty()) {
    const std::string directory = std::exchange(pending.back(), {});
    pending.pop_back();
    ATREST_ASSIGN(const auto entries, below.List(directory));
    for (const env::DirectoryEntry& entry : entries) {
      const std::string origin = directory + "/" + entry.name;
      made->nodes_[Clean(origin)] = std::make_shared<Node>(Node{
          .is_directory = entry.is_directory, .is_regular = entry.is_regular, .origin = origin});
      if (entry.is_directory) pending.push_back(origin);
    }
  }
  return made;
}

bool OverlayFileSystem::HasParent(const std::string& path) const {
  if (path == root_) return false;
  const size_t slash = path.rfind('/');
  const std::string parent =
      slash == std::string::npos ? "." : path.substr(0, std::max<size_t>(slash, 1));
  const auto found = nodes_.find(parent);
  return found != nodes_.end() && found->second->is_directory;
}

std::pair<OverlayFileSystem::Nodes::iterator, OverlayFileSystem::Nodes::iterator>
OverlayFileSystem::Below(const std::string& directory) {
  // '0' follows '/'. The working directory's names have no prefix.
  if (directory == ".") return {nodes_.begin(), nodes_.end()};
  const std::string prefix = directory == "/" ? "" : directory;
  return {nodes_.lower_bound(prefix + "/"), nodes_.lower_bound(prefix + "0")};
}

Result<std::unique_ptr<env::File>> OverlayFileSystem::Open(const std::string& path, Mode mode) {
  const std::string clean = Clean(path);
  const bool creates = mode != Mode::kRead && mode != Mode::kReadWrite;
  auto found = nodes_.find(clean);
  if (found == nodes_.end()) {
    if (!creates || !HasParent(clean)) return SystemError("open", path, ENOENT);
    found = nodes_.emplace(clean, std::make_shared<Node>(Node{.is_measured = true})).first;
  } else if (mode == Mode::kCreateExclusive) {
    return SystemError("open", path, EEXIST);
  }
  Node& node = *found->second;
  if (node.is_directory) return SystemError("open", path, EISDIR);
  if (open_files_ == nullptr) open_files_ = std::make_shared<OpenFiles>(below_);
  if (!node.is_measured) {
    ATREST_ASSIGN(const auto below, open_files_->Get(node.below, node.origin));
    ATREST_ASSIGN(const auto size, below->Size());
    node.kept = size;
    node.is_measured = true;
  }
  return std::unique_ptr<env::File>(
      std::make_unique<OverlayFile>(found->second, open_files_, path, mode != Mode::kRead));
}

Result<std::unique_ptr<env::File>> OverlayFileSystem::CreateTemporary(const std::string& directory,
                                                                      const std::string& prefix,
                                                                      std::string* path) {
  do {
    *path = directory + "/" + prefix + std::to_string(++temporaries_);
  } while (Exists(*path));
  return Open(*path, Mode::kCreateExclusive);
}

Result<std::vector<env::DirectoryEntry>> OverlayFileSystem::List(const std::string& directory) {
  const std::string clean = Clean(directory);
  const auto found = nodes_.find(clean);
  if (found == nodes_.end()) return SystemError("open", directory, ENOENT);
  if (!found->second->is_directory) return SystemError("open", directory, ENOTDIR);
  const size_t prefix = clean == "." ? 0 : clean == "/" ? 1 : clean.size() + 1;
  std::vector<env::DirectoryEntry> entries;
  const auto [begin, end] = Below(clean);
  for (auto it = begin; it != end; ++it) {
    const auto& [path, node] = *it;
    if (path == clean || path.find('/', prefix) != std::string::npos) continue;
    entries.push_back({.name = path.substr(prefix),
                       .is_directory = node->is_directory,
                       .is_regular = !node->is_directory && node->is_regular});
  }
  std::ranges::sort(entries, {}, &env::DirectoryEntry::name);
  return entries;
}

bool OverlayFileSystem::Exists(const std::string& path) { return nodes_.contains(Clean(path)); }

Status OverlayFileSystem::MakeDirectories(const std::string& directory) {
  const std::string clean = Clean(directory);
  const auto found = nodes_.find(clean);
  if (found != nodes_.end()) {
    return found->second->is_directory ? Status() : SystemError("mkdir", directory, ENOTDIR);
  }
  if (!clean.starts_with(root_ == "." ? "" : root_ + "/")) {
    return SystemError("mkdir", directory, EACCES);
  }
  if (!HasParent(clean)) ATREST_TRY(MakeDirectories(clean.substr(0, clean.rfind('/'))));
  nodes_[clean] = std::make_shared<Node>(Node{.is_directory = true});
  return Status();
}

Status OverlayFileSystem::Remove(const std::string& path) {
  const std::string clean = Clean(path);
  const auto found = nodes_.find(clean);
  if (found == nodes_.end()) return SystemError("remove", path, ENOENT);
  if (clean == root_) return SystemError("remove", path, EBUSY);
  const auto [begin, end] = Below(clean);
  if (begin != end) return SystemError("remove", path, ENOTEMPTY);
  nodes_.erase(found);
  return Status();
}

Status OverlayFileSystem::RemoveAll(const std::string& path) {
  const std::string clean = Clean(path);
  if (clean == root_) return SystemError("unlinkat", path, EBUSY);
  const auto [begin, end] = Below(clean);
  nodes_.erase(begin, end);
  nodes_.erase(clean);
  return Status();
}

Status OverlayFileSystem::SyncDirectory(const std::string& directory) {
  return Exists(directory) ? Status() : SystemError("open", directory, ENOENT);
}

Status OverlayFileSystem::Rename(const std::string& from, const std::string& to) {
  const std::string source = Clean(from);
  const std::string target = Clean(to);
  const auto found = nodes_.find(source);
  const auto fail = [&](int error) { return SystemError("rename", from + " " + to, error); };
  if (found == nodes_.end() || !HasParent(target)) return fail(ENOENT);
  const auto replaced = nodes_.find(target);
  if (replaced != nodes_.end() && replaced->second->is_directory) return fail(EEXIST);
  // Stores rename files alone.
  if (found->second->is_directory) return fail(EXDEV);
  if (source == target) return Status();
  nodes_[target] = found->second;
  nodes_.erase(source);
  return Status();
}

}  // namespace atrest::forecast
