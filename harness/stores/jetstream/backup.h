// One folder of `nats stream backup`, shown as the files of the stream that a restore would make.
// Nothing is unpacked to the disk. Messages of the newer archive format are put into blocks.
// Errors: a Status if nothing can be read, or an entry points outside the stream. If the archive is
// damaged further on, the stream ends with a block whose reading fails with the reason.
// Threads: once it is opened, a Backup may be shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/stores/jetstream/backup_archive.h"

namespace atrest::stores::jetstream {

inline constexpr char kBackupDescription[] = "backup.json";
inline constexpr char kBackupArchive[] = "stream.tar.s2";

class Backup {
 public:
  struct File {
    enum class Kind { kMade, kArchived, kMessages, kUnreadable };
    Kind kind = Kind::kMade;
    uint64_t size = 0;
    Bytes made = {};                     // The contents; of kMessages, those behind the messages.
    BackupArchive::Position begin = {};  // Of the contents, or of the first message's entry.
    uint64_t block = 0;
    uint64_t messages = 0;
  };

  // TREE is borrowed. DESCRIPTION and ARCHIVE are two of its files.
  static Result<Backup> Open(Tree& tree, const TreeEntry& description, const TreeEntry& archive);

  const std::string& stream() const { return stream_; }
  // By their paths in the stream's folder.
  const std::map<std::string, File>& files() const { return files_; }
  Result<Bytes> Read(const File& file) const;

 private:
  Backup(Tree& tree, TreeEntry archive) : tree_(&tree), archive_(std::move(archive)) {}

  Status ListFiles(BackupArchive& archive);
  Status ListMessages(BackupArchive& archive, uint64_t last_sequence);
  Status AddConsumer(const std::string& name, ByteView json);
  void AddMetafile(const std::string& folder, const std::string& name, const std::string& json);
  File& AddBlock(File block);
  void EndBlock(File& block, const ArchiveEntry& last, uint64_t next_sequence) const;

  Tree* tree_;
  TreeEntry archive_;
  std::string stream_;
  std::map<std::string, File> files_;
  uint64_t last_block_ = 0;
  Status damage_;
};

}  // namespace atrest::stores::jetstream
