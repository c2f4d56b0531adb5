#include "harness/stores/jetstream/stream_scan.h"

#include <algorithm>
#include <bit>
#include <functional>
#include <iterator>
#include <utility>

#include "harness/nats/headers.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/evictions.h"
#include "harness/stores/jetstream/index_check.h"
#include "harness/stores/jetstream/log_scan.h"
#include "reference/base/utf8.h"

namespace atrest::stores::jetstream {
namespace {

constexpr size_t kDamagePerBlockMax = 100;

void Raise(Place& place, const Place& other) {
  if (other.sequence > place.sequence) place = other;
}

// What the scans of all blocks of a stream share.
struct ScanContext {
  const StoreToRead& store;
  const StreamFolder& folder;
  const StreamFiles& files;
  const StreamRules& rules;
  int64_t now_ns = 0;
  int64_t configured_ns = 0;  // When meta.inf was last written, or 0 if that is unknown.
  std::optional<Acknowledgements> acknowledgements = {};
  uint64_t last_subject_start =
      0;  // Only the blocks before this one can precede a subject's start.
};

// With one message for each subject, the removal of the newest one leaves none to be hidden.
uint64_t LastSubjectStart(const StreamFiles& files, const StreamRules& rules) {
  if (!files.is_index_intact || files.index->subject_starts.empty() ||
      rules.max_messages_per_subject == 1) {
    return 0;
  }
  return std::ranges::max(files.index->subject_starts, {}, &SubjectStart::block).block;
}

bool BeginsAfter(const StreamIndex& index, std::string_view subject, uint64_t block) {
  const uint64_t hash = HashOfSubject(subject);
  const auto start =
      std::ranges::lower_bound(index.subject_starts, hash, {}, &SubjectStart::subject_hash);
  return start != index.subject_starts.end() && start->subject_hash == hash && start->block > block;
}

MessageMarks MarksOf(const ScanContext& context, const FoundMessage& message) {
  const StreamRules& rules = context.rules;
  const int64_t now_ns = context.now_ns;
  const int64_t ttl = rules.allows_ttl ? TimeToLive(message.header) : 0;
  MessageMarks marks;
  marks.is_too_old = rules.max_age_ns > 0 && message.timestamp_ns <= now_ns - rules.max_age_ns;
  marks.is_past_its_ttl = ttl > 0 && SecondsAfter(message.timestamp_ns, ttl) <= now_ns;
  marks.lives_forever = ttl == kLivesForever;
  marks.is_newer_than_limits =
      context.configured_ns != 0 && context.configured_ns <= message.timestamp_ns;
  if (rules.allows_rollup && !message.header.empty()) {
    const std::string rollup = ToLower(nats::HeaderValue(message.header, "Nats-Rollup"));
    marks.rolls_up_subject = rollup == "sub";
    marks.rolls_up_all = rollup == "all";
  }
  if (context.acknowledgements) {
    const Acknowledged state = context.acknowledgements->Of(message.sequence, message.subject);
    marks.is_acknowledged = state != Acknowledged::kNo;
    marks.is_below_ack_floor = marks.is_acknowledged ? state == Acknowledged::kBelowFloor
                                                     : context.acknowledgements->IsDeadLetter(
                                                           message.sequence, message.subject);
  }
  return marks;
}

void AddMessage(const ScanContext& context, const FoundMessage& message, uint64_t size,
                BlockScan& block) {
  const StreamRules& rules = context.rules;
  block.messages.Add(message.sequence);
  if (size > kLoadableRecordBytesMax) block.oversized.Add(message.sequence);
  if (rules.is_in_cluster) block.digest += QuickDigest(message);
  const MessageMarks marks = MarksOf(context, message);
  block.marks.push_back(marks);
  if (rules.max_bytes > 0) block.sizes.push_back(static_cast<uint32_t>(size));
  if (rules.max_messages_per_subject > 0 || rules.allows_rollup)
    block.subject_hashes.push_back(HashOfSubject(message.subject));
  block.has_rollup = block.has_rollup || marks.rolls_up_subject || marks.rolls_up_all;
  block.has_rollup_of_all = block.has_rollup_of_all || marks.rolls_up_all;
}

class BlockScanner {
 public:
  BlockScanner(const ScanContext& context, BlockScan& block, std::vector<Unread>& damage)
      : context_(context),
        entry_(context.folder.BlockEntry(block.number)),
        block_(block),
        damage_(damage) {}

  void Scan() {
    block_.file_bytes = entry_.size;
    block_.last_hash.assign(kLastHashBytes, 0);
    const KeyFile* key = context_.files.KeyOfBlock(block_.number);
    if (key != nullptr && !key->opened) {
      block_.is_locked = entry_.size > 0;
      if (block_.is_locked) Note(0, entry_.size, WhyLocked(*key, !context_.store.keys.empty()));
      if (block_.is_locked) damage_.back().is_locked = key->cipher.has_value();
      return;
    }
    BlockFile file(context_.store.tree, context_.folder, context_.files, block_.number);
    block_.is_compressed = file.is_compressed();
    const S2Stream& trouble = file.trouble();
    if (!trouble.why.empty()) NoteGarbage(trouble.at, entry_.size - trouble.at, trouble.why);
    Walk(file);
    block_.form = file.form();
    block_.last_hash = file.LastHash();
    block_.is_undecipherable = key != nullptr && block_.intact_records == 0 &&
                               !block_.is_compressed && file.status().ok() &&
                               entry_.size >= kRecordBytesMin && !BeginsLikeRecord(file.records());
    if (block_.is_undecipherable) {
      damage_.assign(1, {context_.folder.shown, entry_.path, 0, entry_.size,
                         "the block does not decrypt with its key file"});
    }
    block_.tombstones = Sequences::Of(std::move(tombstones_));
    block_.erased = Sequences::Of(std::move(erased_));
    block_.repeated = Sequences::Of(std::move(repeated_));
    if (block_.damage)
      block_.damage->tombstones_behind = Sequences::Of(std::move(late_tombstones_));
    block_.marks.shrink_to_fit();
    block_.sizes.shrink_to_fit();
    block_.subject_hashes.shrink_to_fit();
  }

 private:
  void Walk(BlockFile& file) {
    BlockWalk walk(file.records(), context_.folder.stream, block_.number);
    std::optional<FoundMessage> message;
    std::optional<Unread> unread;
    for (uint64_t at = 0; walk.Next(message, unread); at = walk.at()) {
      if (!file.status().ok()) {
        NoteGarbage(at, entry_.size - std::min(at, entry_.size),
                    "the file cannot be read: " + file.status().message());
        damage_.back().is_read_error = damage_.back().offset == at;
        return;
      }
      if (unread) {
        NoteGarbage(at, unread->bytes, unread->why);
        const bool is_last = block_.number == *context_.folder.blocks.rbegin();
        if (is_last && !block_.is_compressed && walk.at() == entry_.size)
          damage_.back().is_tail = damage_.back().offset == at;
      } else if (message->is_right) {
        Add(*message, walk.at() - at);
        if (file.form() == BlockForm::kRegular) block_.last_regular = block_.last.sequence;
      } else {
        Note(at, walk.at() - at, "the record's checksum is wrong");
      }
    }
  }

  void Note(uint64_t offset, uint64_t bytes, const std::string& why) {
    if (!block_.damage) block_.damage = BlockDamage{offset, block_.last.sequence};
    if (damage_.size() < kDamagePerBlockMax)
      damage_.push_back({context_.folder.shown, entry_.path, offset, bytes, why});
  }

  void NoteGarbage(uint64_t offset, uint64_t bytes, const std::string& why) {
    Note(offset, bytes, why);
    auto& before = block_.damage->sequence_before_garbage;
    if (!before) before = block_.last.sequence;
  }

  void Add(const FoundMessage& message, uint64_t size) {
    const Place place{message.sequence, message.timestamp_ns};
    ++block_.intact_records;
    Raise(block_.highest, place);
    if (message.kind == FoundKind::kTombstone) {
      tombstones_.push_back(message.sequence);
      if (CanEvict(context_.rules))
        block_.deletions.push_back({message.sequence, block_.last.sequence});
      if (block_.damage) late_tombstones_.push_back(message.sequence);
    } else if (message.kind == FoundKind::kErased) {
      erased_.push_back(message.sequence);
      // A record without contents only stands for a sequence that was skipped.
      if (CanEvict(context_.rules) || size > kRecordBytesMin)
        block_.erased_records.push_back({message.sequence, static_cast<uint32_t>(size)});
      Raise(block_.last, place);
    } else if (message.sequence <= block_.last.sequence) {
      const bool is_copy = block_.messages.Contains(place.sequence) &&
                           place.timestamp_ns <= block_.last.timestamp_ns;
      ++(is_copy ? block_.duplicates : block_.out_of_order);
      repeated_.push_back(message.sequence);
    } else {
      block_.last = place;
      AddMessage(context_, message, size, block_);
      if (block_.number < context_.last_subject_start &&
          BeginsAfter(*context_.files.index, message.subject, block_.number)) {
        block_.before_subject_start.Add(message.sequence);
      }
    }
  }

  const ScanContext& context_;
  const TreeEntry& entry_;
  BlockScan& block_;
  std::vector<Unread>& damage_;
  std::vector<uint64_t> tombstones_;
  std::vector<uint64_t> late_tombstones_;
  std::vector<uint64_t> erased_;
  std::vector<uint64_t> repeated_;
};

// Leaves out the messages of BLOCK up to the sequence END, which an earlier block has passed.
void DropOverlap(BlockScan& block, uint64_t end, const Sequences& earlier, bool is_newer) {
  const Sequences overlap = block.messages.Within({0, end});
  const uint64_t count = overlap.size();
  const uint64_t others = is_newer ? count : overlap.Without(earlier).size();
  block.out_of_order += others;
  block.duplicates += count - others;
  block.messages = block.messages.Without(overlap);
  block.repeated = block.repeated.With(overlap);
  const auto drop = [&](auto& values) {
    if (values.empty()) return;
    values.erase(values.begin(), values.begin() + static_cast<std::ptrdiff_t>(count));
  };
  drop(block.marks);
  drop(block.sizes);
  drop(block.subject_hashes);
}

void JoinBlocks(StreamScan& scan) {
  std::vector<const Sequences*> tombstones;
  const BlockScan* ahead = nullptr;  // The block with the highest message so far.
  for (BlockScan& block : scan.blocks) {
    tombstones.push_back(&block.tombstones);
    Raise(scan.last, block.highest);
    if (block.messages.empty()) continue;
    if (ahead != nullptr && block.messages.first() <= ahead->messages.last()) {
      // A block that only repeats the last record of the one before it goes on with newer ones.
      const bool is_newer = block.messages.first() < ahead->messages.last() &&
                            block.last.timestamp_ns > ahead->last.timestamp_ns;
      DropOverlap(block, ahead->messages.last(), ahead->messages, is_newer);
    }
    if (!block.messages.empty()) ahead = &block;
  }
  scan.tombstones = Sequences::UnionOf(tombstones);
}

}  // namespace

uint64_t QuickDigest(const FoundMessage& message) {
  constexpr uint64_t kOddFactor = 0x9e3779b97f4a7c15;
  uint64_t digest = message.sequence;
  for (const std::string_view part :
       {std::string_view(message.subject), AsText(message.header), AsText(message.payload)})
    digest = std::rotl(digest * kOddFactor, 31) ^ std::hash<std::string_view>()(part);
  return digest;
}

uint64_t StreamScan::OutOfOrderCount() const {
  uint64_t count = 0;
  for (const BlockScan& block : blocks) count += block.out_of_order;
  return count;
}

Sequences StreamScan::Repeated() const {
  std::vector<const Sequences*> repeated;
  repeated.reserve(blocks.size());
  for (const BlockScan& block : blocks) repeated.push_back(&block.repeated);
  return Sequences::UnionOf(repeated);
}

Sequences StreamScan::Misindexed() const {
  std::vector<const Sequences*> early;
  early.reserve(blocks.size());
  for (const BlockScan& block : blocks) early.push_back(&block.before_subject_start);
  return Sequences::UnionOf(early).SharedWith(indexed);
}

StreamScan ScanStream(const StoreToRead& store, const StreamFolder& folder,
                      const StreamFiles& files, int64_t now_ns, const ClusterNodes* nodes) {
  StreamScan scan{RulesOf(files.meta.json), now_ns};
  ScanContext context{store, folder, files, scan.rules, now_ns};
  if (const TreeEntry* meta = folder.Find("meta.inf")) context.configured_ns = meta->modified_ns;
  context.last_subject_start = LastSubjectStart(files, scan.rules);
  scan.rules.is_in_cluster = nodes != nullptr && nodes->NodeOf(folder) != nullptr;
  scan.rules.is_replica = scan.rules.is_in_cluster && IsReplicated(files.meta.json);
  if (scan.rules.retention != Retention::kLimits) context.acknowledgements.emplace(files.consumers);
  std::vector<uint64_t> sizes;
  for (const uint64_t number : folder.blocks) {
    scan.blocks.push_back({number});
    sizes.push_back(folder.BlockEntry(number).size);
  }
  std::vector<std::vector<Unread>> damage(sizes.size());
  (void)store.workers.ForEachFile(sizes, [&](size_t i) {
    BlockScanner(context, scan.blocks[i], damage[i]).Scan();
    return Status();
  });
  for (std::vector<Unread>& places : damage)
    std::ranges::move(places, std::back_inserter(scan.damage));
  JoinBlocks(scan);
  CompareWithIndexes(folder, files, scan);
  scan.evictions = FindEvictions(files, scan);
  const auto add_logged = [&](const FoundMessage& message, BlockScan& block) {
    const uint64_t header = message.header.empty() ? 0 : 4 + message.header.size();
    AddMessage(context, message,
               kRecordBytesMin + message.subject.size() + header + message.payload.size(), block);
  };
  if (nodes != nullptr) ScanLog(store, folder, files, *nodes, add_logged, scan);
  return scan;
}

Unread AsUnread(const StreamFolder& folder, const MissingMessages& missing) {
  using Cause = MissingMessages::Cause;
  const std::string file = "msgs/" + std::to_string(missing.block) + ".blk";
  Unread unread{folder.shown, folder.PathOf(file), 0, 0,
                "the file is missing, so its messages are lost"};
  if (missing.cause == Cause::kNoFile) return unread;
  if (missing.cause == Cause::kEmptyFile) {
    unread.why = "the file is empty, but the index lists messages in it";
    return unread;
  }
  const Sequences& lost = missing.sequences;
  unread.offset = folder.BlockEntry(missing.block).size;
  unread.why = "the file lacks " + std::to_string(lost.size()) +
               " of the messages that the index lists in it, from sequence " +
               std::to_string(lost.first()) + " to " + std::to_string(lost.last());
  return unread;
}

}  // namespace atrest::stores::jetstream
