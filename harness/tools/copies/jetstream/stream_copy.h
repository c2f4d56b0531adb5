// The streams and Raft groups of one store, each with what the analysis has found about it. rescue
// and reseal write their output from these, and examine the output in the same way.
// Errors: a Status if the store cannot be read at all.
// Ownership: the store is borrowed. Threads: those of the store's workers.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/meta_group.h"
#include "harness/stores/jetstream/source_notes.h"
#include "harness/stores/jetstream/stream_files.h"
#include "harness/stores/jetstream/stream_folders.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/analysis/jetstream/stream_contents.h"
#include "harness/tools/common/out_folder.h"

namespace atrest::rescue {

using analysis::jetstream::StreamContents;

// How another store lacks a stream or a consumer. The later value prevails.
enum class Absence : uint8_t {
  kNone,       // No store lacks it, or only older ones and those of other servers do.
  kUnordered,  // The times do not show which of the two stores is older.
  kLater,
};

// One stream or Raft group as one store has it.
struct StreamCopy {
  const stores::StoreToRead* store = nullptr;
  std::string store_name = {};  // As the user gave it.
  stores::jetstream::StreamFolder folder = {};
  // Without the subjects of the index and the entries of the side files, which can be large.
  stores::jetstream::StreamFiles files = {};
  std::vector<std::string> repaired = {};  // A clause for each file that was repaired.
  StreamContents contents = {};            // Empty for a Raft group.
  analysis::Findings findings = {};
  const stores::jetstream::BackupNote* backup = nullptr;  // Set if the copy is a backup.
  // What the other stores lack of it (older_copies.h).
  Absence absence = Absence::kNone;
  std::map<std::string, Absence> absent_consumers = {};
  std::set<const StreamCopy*> on_other_servers = {};  // These share only its name.
  uint64_t offset = 0;  // CopyCursor adds this to each sequence, as `contents` has done.
  // These concern a stream on a cluster node.
  std::shared_ptr<StreamCopy> leftover = {};  // See SplitOffEarlierStream.
  bool is_of_node = false;
  std::optional<StreamContents> replayed = {};  // The contents once its Raft log is applied.
  std::optional<stores::jetstream::StreamAssignment> assignment = {};
  std::shared_ptr<const stores::jetstream::MetaGroup> metadata = {};  // That of its node.
  // The Raft groups of its consumers, by the name of the consumer.
  std::map<std::string, std::shared_ptr<const stores::jetstream::RaftFolder>> consumer_groups = {};

  // Those of the stream, its blocks and its consumers.
  std::vector<const stores::jetstream::KeyFile*> KeyFiles() const;
  bool is_sealed() const { return files.meta.key || !files.block_keys.empty(); }
  uint64_t SizeOnDisk() const;
  // Whether the analysis has found that messages are missing from the files.
  bool LacksMessages() const;
  // Whether the folder is all that an interrupted creation or deletion of a stream has left.
  bool IsLeftover() const;
};

stores::jetstream::Sequences HeldByAny(const std::vector<StreamCopy*>& copies);
stores::jetstream::Sequences RecordedByAny(const std::vector<StreamCopy*>& copies);

// Makes the copy of one stream from what the analysis of STORE shows its observer.
StreamCopy CopyOf(const stores::StoreToRead& store, const stores::jetstream::StreamFolder& folder,
                  const stores::jetstream::StreamFiles& files,
                  const stores::jetstream::StreamScan& scan,
                  const std::optional<analysis::Releases>& releases);

// The metadata of each cluster node.
using NodeMetadata = std::vector<std::shared_ptr<const stores::jetstream::MetaGroup>>;

struct ExaminedStore {
  analysis::Analysis analysis = {};
  std::vector<StreamCopy> copies = {};  // Ordered by path.
  NodeMetadata metadata = {};
};

// It sets `observe` in REQUEST.
Result<ExaminedStore> ExamineStore(const stores::StoreToRead& store, const std::string& name,
                                   analysis::jetstream::Request request);

// Returns the meta.inf for an assignment of the cluster's metadata, or "" if it has no
// configuration. NAME is that of a consumer, and empty for a stream.
std::string MetafileOf(const stores::jetstream::Assignment& assigned, const std::string& name);

// Returns one sentence, without its full stop, for each reason in FINDINGS why a cluster could
// delete data of the node.
std::vector<std::string> MetadataProblems(const analysis::Findings& findings);

struct FilesBeside {
  std::vector<std::string> copied = {};
  std::vector<std::string> left_out = {};
};
// Deals with the files of STORE that are neither a part of JetStream nor its leftovers. Those of an
// account resolver, which a server needs and which hold no messages, are copied if OUT is set.
Result<FilesBeside> CopyFilesBeside(const stores::StoreToRead& store, OutFolder* out);

// Calls WORK for streams of these SIZES, with progress. Small streams run side by side. A large one
// runs alone, and WORK gets all workers for it. Returns the first failure.
Status ForEachStream(const stores::Workers& workers, const std::vector<uint64_t>& sizes,
                     const std::function<Status(size_t, const stores::Workers&)>& work);

// The held messages of a copy, in ascending order.
class CopyCursor {
 public:
  // WORKERS decrypt the next blocks. Both are borrowed.
  CopyCursor(const StreamCopy& copy, const stores::Workers& workers);

  // Returns false at the end.
  bool Next();
  // The same for every intact message record, whether or not it is held. Do not mix the two.
  bool NextRecord();
  // From now on, WATCH gets the sequence of each tombstone that the cursor passes.
  void WatchTombstones(std::function<void(uint64_t)> watch) { watch_ = std::move(watch); }
  // Whether the record follows one with a higher or equal sequence.
  bool is_repeat() const { return is_repeat_ && !is_from_history_; }
  // Valid until the next call.
  const stores::FoundMessage& message() const {
    return is_from_history_ ? history_->message() : *message_;
  }
  // Whether every held message was delivered. It was not if the store has changed meanwhile.
  bool is_complete() const { return delivered_ == copy_.contents.held.size(); }

 private:
  bool NextBlock();
  bool NextOwn();
  bool NextLogged();
  void AdvanceHistory();

  const StreamCopy& copy_;
  const stores::Workers& workers_;
  const std::vector<uint64_t> blocks_;
  size_t next_block_ = 0;
  uint64_t bytes_read_ = 0;
  // The blocks from next_block_ on. A block that no key decrypts is null.
  std::vector<std::unique_ptr<stores::jetstream::BlockFile>> ahead_;
  std::unique_ptr<stores::jetstream::BlockFile> file_;
  std::unique_ptr<stores::jetstream::BlockWalk> walk_;
  std::optional<stores::FoundMessage> message_;
  std::optional<stores::jetstream::LogCursor> logged_;
  std::optional<stores::jetstream::LogCursor> history_;  // It stands at its next message.
  std::function<void(uint64_t)> watch_;
  uint64_t last_ = 0;
  uint64_t delivered_ = 0;
  bool is_repeat_ = false;
  bool is_from_history_ = false;
};

}  // namespace atrest::rescue
