// Makes an archive of a volume look like a directory. Once data.tar.gz is mounted, the path
// data.tar.gz/nats/jetstream means that directory in it, for SourceFileSystem and OpenTree.
// The mounts belong to the process, as those of the operating system do, and last until it ends.
// Directories on the disk are read through the process's live::View, if it has one.
// Errors: as tar.h; kInvalid if it is not clear which store of an archive is meant.
// Threads: mount with one thread, before any other reads.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/stores/file_tree.h"
#include "reference/env/posix_env.h"

namespace atrest::stores::archive {

inline constexpr char kBackupDescription[] = "backup.json";
inline constexpr char kBackupArchive[] = "stream.tar.s2";
// Recent releases of `nats` use this name for the format of nats-server 2.15.
inline constexpr char kBackupMessageArchive[] = "stream.arc.s2";

inline bool IsBackupArchiveName(const std::string& name) {
  return name == kBackupArchive || name == kBackupMessageArchive;
}

enum class Wanted {
  kStore,
  kRaftDirectory,
  kNodes,  // A store, or the directory above the stores and Raft logs of NATS Streaming nodes.
};

// Returns the directory that a user means by PATH. If PATH is an archive, or leads into one, the
// archive is mounted, and the store in it is found at any depth. A file of a stream backup stands
// for its folder. Any other PATH is returned as it is.
Result<std::string> MountSource(const std::string& path, Wanted wanted = Wanted::kStore);

// Returns the archive that PATH leads into, or PATH if there is none.
std::string ArchiveOrPath(const std::string& path);
// Returns a sentence, without its full stop, for each reason why DIRECTORY may lack something that
// was archived. There is none for a directory of the disk.
std::vector<std::string> ArchiveProblems(const std::string& directory);
// Returns Volume::replaced_bytes of the archive that PATH leads into, or 0 if there is none.
uint64_t ReplacedBytes(const std::string& path);

// The files below DIRECTORY. OPTIONS apply if it is on the disk.
std::unique_ptr<Tree> OpenTree(const std::string& directory, PosixTree::Options options = {});

// The disk, together with the mounted archives, which can only be read.
class SourceFileSystem : public env::PosixFileSystem {
 public:
  Result<std::unique_ptr<env::File>> Open(const std::string& path, Mode mode) override;
  // Leaves out a lost+found that is empty or cannot be listed, so that it is taken for no channel.
  Result<std::vector<env::DirectoryEntry>> List(const std::string& directory) override;
  bool Exists(const std::string& path) override;

 private:
  Result<std::vector<env::DirectoryEntry>> ListAll(const std::string& directory);
};

}  // namespace atrest::stores::archive
