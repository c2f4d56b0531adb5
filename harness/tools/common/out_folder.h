// The folder that a rescue writes: a temporary one beside it, which gets its name when all is there
// and on the disk. If the folder exists, it may be a mount point, so the temporary one lies inside
// it, and its entries are moved up at the end. What is not finished is removed again.
// Errors: kInvalid where the folder cannot be the one that is wanted, kIo from the disk.
// Ownership: FILES is borrowed. Threads: several may Put and Copy, where FILES allows it.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "harness/stores/file_tree.h"
#include "harness/tools/common/file_sink.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::rescue {

// Syncs the whole file system that holds DIRECTORY, which is far quicker than a call for each of
// thousands of files.
Status SyncFileSystemOf(const std::string& directory);

// Fails unless the existing DIRECTORY is empty apart from lost+found.
Status CheckIsEmptyVolume(env::FileSystem& files, const std::string& directory);
// Moves the entries of stores::kUnfinishedInVolume up into VOLUME. The entry by which a server
// finds its store comes last, and the temporary folder marks the volume until then.
Status MoveIntoVolume(env::FileSystem& files, const std::string& volume);

class OutFolder : public FileSink {
 public:
  static constexpr char kUnfinished[] = ".unfinished";
  using SyncAll = Status (*)(const std::string& directory);

  // DIRECTORY must not exist, or be an empty volume. If there are many files, Finish calls
  // SYNC_ALL, where it is given, instead of their being synced one by one.
  static Result<std::unique_ptr<OutFolder>> Make(env::FileSystem& files,
                                                 const std::string& directory,
                                                 SyncAll sync_all = nullptr);
  ~OutFolder() override;
  OutFolder(const OutFolder&) = delete;
  OutFolder& operator=(const OutFolder&) = delete;

  const std::string& directory() const { return directory_; }
  // Where it is until Finish.
  const std::string& path() const { return path_; }
  // PATH: from the folder, with '/'; the folders above it are made.
  Status Put(const std::string& path, ByteView bytes) override;
  Status Copy(stores::Tree& from, const stores::TreeEntry& entry, const std::string& path);
  // For a file that is written in pieces. The caller syncs it.
  Result<std::unique_ptr<env::File>> Create(const std::string& path);
  Status Finish();

 private:
  OutFolder(env::FileSystem& files, std::string directory, std::string path, SyncAll sync_all)
      : files_(files),
        directory_(std::move(directory)),
        path_(std::move(path)),
        sync_all_(sync_all) {}

  bool IsSyncDeferred() const;
  Status SyncOrDefer(env::File& file);

  env::FileSystem& files_;
  const std::string directory_;
  const std::string path_;
  const SyncAll sync_all_;
  std::atomic<size_t> written_ = 0;  // Files that Put and Copy have written.
  std::mutex mutex_;                 // of folders_
  std::set<std::string> folders_;
  bool is_finished_ = false;
};

}  // namespace atrest::rescue
