// One stream as one of the given stores has it: what of its messages can be read, what is known to
// be deleted, and what is damaged.
// Ownership: the store is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/stream_files.h"
#include "harness/stores/jetstream/stream_folders.h"

namespace atrest::rescue {

// Of messages in their order, to compare what was read with what was written.
class ContentSum {
 public:
  void Add(const stores::FoundMessage& message);
  uint64_t count() const { return count_; }
  friend bool operator==(const ContentSum&, const ContentSum&) = default;

 private:
  uint64_t count_ = 0;
  stores::Digest32 sum_{};
};

struct StreamCopy {
  const stores::StoreToRead* store = nullptr;
  std::string store_name;  // as it was given
  stores::jetstream::StreamFolder folder;
  stores::jetstream::StreamFiles files;
  std::vector<std::string> repaired;  // files of it that had one wrong bit

  // What Look finds.
  ContentSum live;
  std::vector<stores::Unread> unread;
  std::vector<uint64_t> wrong;    // sequences of messages whose checksum is not right
  std::vector<uint64_t> deleted;  // as records say, in ascending order
  uint64_t lacking = 0;           // messages that an index has, and no block
  uint64_t dropped = 0;           // the same of blocks before the first one that is there
  stores::jetstream::Place last;  // the highest sequence, and its time

  bool is_sealed() const { return files.meta.key || !files.block_keys.empty(); }
  // All its messages, key files and indexes are as a server left them.
  bool IsWhole() const;
  // Whether the copy knows that this message was deleted.
  bool IsDeleted(uint64_t sequence) const;
};

// Reads all messages of COPY, whose store, folder and files are set.
Status Look(StreamCopy& copy);

// The messages of a copy that are right and not deleted, one after the other with rising
// sequences.
class CopyCursor {
 public:
  explicit CopyCursor(const StreamCopy& copy) : copy_(copy), block_(copy.folder.blocks.begin()) {}

  // False at the end.
  bool Next();
  // Valid until the next call.
  const stores::FoundMessage& message() const { return *message_; }
  // Messages that came behind later ones and were passed over.
  uint64_t passed_over() const { return passed_over_; }

 private:
  bool NextBlock();

  const StreamCopy& copy_;
  std::set<uint64_t>::const_iterator block_;
  std::unique_ptr<stores::jetstream::BlockFile> file_;
  std::unique_ptr<stores::jetstream::BlockWalk> walk_;
  std::optional<stores::FoundMessage> message_;
  uint64_t last_ = 0;
  uint64_t passed_over_ = 0;
};

}  // namespace atrest::rescue
