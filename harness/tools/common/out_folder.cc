#include "harness/tools/common/out_folder.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <span>
#include <vector>
#include <cstring>

#include "reference/base/assign.h"
#include "harness/stores/volume_files.h"

namespace atrest::rescue {
namespace {

constexpr int kNamesMax = 100;
constexpr size_t kSyncedSinglyMax = 64;
constexpr uint64_t kPiece = 1 << 20;

std::string FolderOf(const std::string& path) { return path.substr(0, path.rfind('/')); }

std::string UnfinishedIn(const std::string& volume) {
  return volume + "/" + stores::kUnfinishedInVolume;
}

// Delays the signals with which a user ends a command.
class DelayedSignals {
 public:
  DelayedSignals() {
    sigset_t ending;
    sigemptyset(&ending);
    for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) sigaddset(&ending, signal);
    pthread_sigmask(SIG_BLOCK, &ending, &before_);
  }
  ~DelayedSignals() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }
  DelayedSignals(const DelayedSignals&) = delete;
  DelayedSignals& operator=(const DelayedSignals&) = delete;

 private:
  sigset_t before_ = {};
};

// Returns the paths to move from the temporary folder into VOLUME, in their order.
Result<std::vector<std::string>> EntriesToMove(env::FileSystem& files, const std::string& volume) {
  ATREST_ASSIGN(const auto entries, files.List(UnfinishedIn(volume)));
  std::vector<std::string> paths;
  for (const env::DirectoryEntry& entry : entries) {
    const bool is_taken = files.Exists(volume + "/" + entry.name);
    if (!is_taken) paths.push_back(entry.name);
    if (!is_taken || entry.name != stores::kLostAndFound) continue;
    // NATS Streaming takes lost+found for a channel, and creates subs.dat even if nobody uses it.
    ATREST_ASSIGN(const auto inside, files.List(UnfinishedIn(volume) + "/" + entry.name));
    if (inside.size() == 1 && inside.front().name == "subs.dat") continue;
    for (const env::DirectoryEntry& file : inside) paths.push_back(entry.name + "/" + file.name);
  }
  std::stable_partition(paths.begin(), paths.end(), [](const std::string& path) {
    return path != "jetstream" && path != "server.dat" && path != "raft.log";
  });
  return paths;
}

}  // namespace

Status CheckIsEmptyVolume(env::FileSystem& files, const std::string& directory) {
  ATREST_TRY(stores::CheckHasNoUnfinishedOutput(files, directory));
  ATREST_TRY(files.List(directory).status());
  if (stores::IsEmptyVolume(files, directory)) return {};
  return {Code::kInvalid, directory + " is not empty; specify a new or empty directory"};
}

Status MoveIntoVolume(env::FileSystem& files, const std::string& volume) {
  const std::string from = UnfinishedIn(volume) + "/";
  const std::string to = volume + "/";
  ATREST_ASSIGN(const auto present, files.List(volume));
  for (const env::DirectoryEntry& entry : present) {
    if (entry.name != stores::kLostAndFound && entry.name != stores::kUnfinishedInVolume)
      return {Code::kIo, to + entry.name + " was created while the output was being written"};
  }
  ATREST_ASSIGN(const std::vector<std::string> paths, EntriesToMove(files, volume));
  const DelayedSignals delayed;
  for (size_t i = 0; i < paths.size(); ++i) {
    Status moved = i + 1 == paths.size() ? files.SyncDirectory(volume) : Status();
    if (moved.ok() && files.Exists(to + paths[i])) moved = {Code::kIo, to + paths[i] + " exists"};
    if (moved.ok()) moved = files.Rename(from + paths[i], to + paths[i]);
    if (moved.ok()) continue;
    for (const std::string& path : std::span(paths).first(i))
      static_cast<void>(files.Rename(to + path, from + path).ok());
    return moved;
  }
  ATREST_TRY(files.SyncDirectory(volume));
  ATREST_TRY(files.RemoveAll(UnfinishedIn(volume)));
  return files.SyncDirectory(volume);
}

Status SyncFileSystemOf(const std::string& directory) {
  const int opened = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const int error = opened >= 0 && ::syncfs(opened) == 0 ? 0 : errno;
  if (opened >= 0) ::close(opened);
  return error == 0 ? Status()
                    : Status(Code::kIo, "sync " + directory + ": " + std::strerror(error));
}

Result<std::unique_ptr<OutFolder>> OutFolder::Make(env::FileSystem& files,
                                                   const std::string& directory, SyncAll sync_all) {
  std::string wanted = directory;
  while (wanted.size() > 1 && wanted.ends_with('/')) wanted.pop_back();
  if (wanted.empty() || wanted == "." || wanted == "/" || wanted.ends_with("/.") ||
      wanted.ends_with("..")) {
    return Status(Code::kInvalid, "cannot use " + directory +
                                      " as the output directory; specify a new directory by name");
  }
  if (files.Exists(wanted)) {
    ATREST_TRY(CheckIsEmptyVolume(files, wanted));
    const std::string inside = UnfinishedIn(wanted);
    ATREST_TRY(files.MakeDirectories(inside));
    return std::unique_ptr<OutFolder>(new OutFolder(files, wanted, inside, sync_all));
  }
  std::string path;
  for (int i = 1; i <= kNamesMax && path.empty(); ++i) {
    const std::string tried = wanted + kUnfinished + (i == 1 ? "" : "-" + std::to_string(i));
    if (!files.Exists(tried)) path = tried;
  }
  if (path.empty()) {
    return Status(Code::kInvalid, "earlier runs left too many directories named " + wanted +
                                      ".unfinished*; remove them first");
  }
  ATREST_TRY(files.MakeDirectories(path));
  return std::unique_ptr<OutFolder>(new OutFolder(files, wanted, path, sync_all));
}

OutFolder::~OutFolder() {
  if (!is_finished_) static_cast<void>(files_.RemoveAll(path_).ok());
}

Result<std::unique_ptr<env::File>> OutFolder::Create(const std::string& path) {
  const std::string full = path_ + "/" + path;
  std::string folder = FolderOf(full);
  std::unique_lock lock(mutex_);
  if (!folders_.contains(folder)) ATREST_TRY(files_.MakeDirectories(folder));
  for (; folder.size() > path_.size(); folder = FolderOf(folder)) folders_.insert(folder);
  folders_.insert(path_);
  lock.unlock();
  // Messages may be in clear.
  return files_.Open(full, env::FileSystem::Mode::kCreatePrivate);
}

Status OutFolder::Put(const std::string& path, ByteView bytes) {
  const auto file = Create(path);
  ATREST_TRY(file.status());
  ATREST_TRY(file.value()->Append(bytes));
  return SyncOrDefer(*file.value());
}

Status OutFolder::Copy(stores::Tree& from, const stores::TreeEntry& entry,
                       const std::string& path) {
  const auto file = Create(path);
  ATREST_TRY(file.status());
  for (uint64_t at = 0; at < entry.size;) {
    stores::TreeEntry part = entry;
    part.size = std::min(entry.size, at + kPiece);
    const auto piece = from.Read(part, at);
    ATREST_TRY(piece.status());
    if (piece.value().size() != part.size - at) {
      return Status(Code::kIo,
                    entry.path + " shrank while it was being read; is a server using the store?");
    }
    ATREST_TRY(file.value()->Append(piece.value()));
    at = part.size;
  }
  return SyncOrDefer(*file.value());
}

bool OutFolder::IsSyncDeferred() const {
  return sync_all_ != nullptr && written_ > kSyncedSinglyMax;
}

Status OutFolder::SyncOrDefer(env::File& file) {
  ++written_;
  return IsSyncDeferred() ? Status() : file.Sync();
}

Status OutFolder::Finish() {
  if (IsSyncDeferred()) {
    ATREST_TRY(sync_all_(path_));
  } else {
    for (const std::string& folder : folders_) ATREST_TRY(files_.SyncDirectory(folder));
  }
  if (path_ == UnfinishedIn(directory_)) {
    ATREST_TRY(MoveIntoVolume(files_, directory_));
    is_finished_ = true;
    return {};
  }
  // A folder is never replaced.
  if (files_.Exists(directory_)) ATREST_TRY(files_.Remove(directory_));
  ATREST_TRY(files_.Rename(path_, directory_));
  is_finished_ = true;
  const size_t slash = directory_.rfind('/');
  return files_.SyncDirectory(slash == std::string::npos ? "."
                              : slash == 0               ? "/"
                                                         : directory_.substr(0, slash));
}

}  // namespace atrest::rescue
