// One folder of `nats stream backup`, shown as the files of the stream that a restore would make.
// stream.tar.s2 or stream.arc.s2 is an S2 stream around a tar archive of those files or, from
// nats-server 2.15 on, around a message archive (message_archive.h), whose messages are put into
// blocks. Nothing is unpacked to the disk. Where messages are lost, the stream has a damaged block
// in their place.
// Errors: a Status of the disk; kInvalid if an entry points outside the stream, or the archive
// expands beyond the limit. Damage is data, and is described in note().
// Threads: once it is opened, a Backup may be shared.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "harness/stores/archive/tar.h"
#include "harness/stores/jetstream/message_archive.h"
#include "harness/stores/jetstream/source_notes.h"

namespace atrest::stores::jetstream {

class Backup {
 public:
  struct File {
    enum class Kind { kMade, kArchived, kMessages, kLost };
    Kind kind = Kind::kMade;
    uint64_t size = 0;
    Bytes made = {};  // The contents; of kMessages, those after the messages.
    archive::TarEntry entry = {};
    MessageRun run = {};
    uint64_t block = 0;
  };

  // TREE is borrowed. DESCRIPTION and ARCHIVE are two of its files, either of which may be null.
  // NAME is that of the stream unless the backup tells it.
  static Result<Backup> Open(Tree& tree, const TreeEntry* description, const TreeEntry* archive,
                             const std::string& name);

  const std::string& stream() const { return stream_; }
  const BackupNote& note() const { return note_; }
  // By their paths in the stream's folder.
  const std::map<std::string, File>& files() const { return files_; }
  // Returns SIZE bytes from OFFSET on, or fewer at the end of the file.
  Result<Bytes> Read(const File& file, uint64_t offset, uint64_t size) const;

 private:
  Backup() = default;

  Status ReadDescription(Tree& tree, const TreeEntry* description);
  Status ReadArchive(const TreeEntry& file);
  Status AddArchivedFiles(const archive::TarListing& listing);
  Status ChooseConfiguration();
  Status CountEncryptedBlocks();
  Status RecoverBlocks(const archive::TarListing& listing);
  Status RecoverBlock(uint64_t begin, const archive::TarListing& listing);
  Status MarkRemoved();
  Status AddMessages(const MessageArchive& listing);
  Status AddConsumer(const MessageArchive::Document& consumer);
  void AddMetafile(const std::string& folder, const std::string& name, const std::string& json);
  void AddBlock(uint64_t number, File block);
  void MarkDeletedUpTo(uint64_t sequence, int64_t timestamp_ns);

  std::unique_ptr<archive::Expansion> contents_;
  archive::PieceCache blocks_;  // Those that are made of messages.
  std::string stream_;
  std::string configuration_;  // From the description.
  std::map<std::string, File> files_;
  uint64_t last_block_ = 0;
  BackupNote note_;
};

}  // namespace atrest::stores::jetstream
