#include "harness/stores/jetstream/index_check.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <string_view>
#include <utility>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/gaps.h"

namespace atrest::stores::jetstream {
namespace {

using Cause = MissingMessages::Cause;

// Empty for an entry that lists more messages than a block can hold.
Sequences ListedIn(const BlockIndex& block) {
  constexpr uint64_t kMessagesPerBlockMax = 1 << 22;
  const uint64_t span = SequenceRange{block.first.sequence, block.last.sequence}.size();
  Sequences listed;
  if (block.first.sequence == 0 || span > kMessagesPerBlockMax + block.deleted.size())
    return listed;
  for (uint64_t i = 0; i < span; ++i) {
    if (!block.deleted.Contains(block.first.sequence + i)) listed.Add(block.first.sequence + i);
  }
  return listed;
}

class IndexCheck {
 public:
  IndexCheck(const StreamFolder& folder, const StreamFiles& files, StreamScan& scan)
      : folder_(folder),
        files_(files),
        index_(files.is_index_intact ? &*files.index : nullptr),
        scan_(scan),
        highest_(scan.last.sequence) {}

  void Run() {
    ReadEntries();
    scan_.has_grown = HasGrown();
    for (const auto& [number, entry] : entries_) Compare(entry);
    FindIndexesWithoutBlock();
    FindSubjectFilesWithoutBlock();
    std::ranges::sort(scan_.missing, {}, &MissingMessages::block);
    // 2.9 leaves no record of a block whose messages were all deleted.
    if (folder_.is_raft || !folder_.indexed_blocks.empty() || files_.meta.json.empty()) return;
    if (index_ != nullptr && !scan_.has_grown) return;
    // A replica is cut back when its leader changes.
    if (!IsReplicated(files_.meta.json)) FindKeyOfLostLastBlock();
    scan_.unexplained_gaps = UnexplainedGaps(files_, scan_);
  }

 private:
  struct Entry {
    const BlockIndex* index = nullptr;
    bool is_own = false;  // From N.idx, which a server removes together with its block.
    Sequences listed = {};
  };

  void ReadEntries() {
    if (index_ != nullptr) {
      for (const BlockIndex& block : index_->blocks) entries_[block.number] = {&block};
      if (index_->last.sequence > scan_.last.sequence) scan_.last = index_->last;
    }
    for (const auto& [number, block] : files_.block_indexes) {
      entries_.try_emplace(number, Entry{&block, true});
      if (block.last.sequence > scan_.last.sequence) scan_.last = block.last;
    }
    std::vector<const Sequences*> all;
    for (auto& [number, entry] : entries_) {
      entry.listed = ListedIn(*entry.index);
      all.push_back(&entry.listed);
    }
    scan_.indexed = Sequences::UnionOf(all);
  }

  bool HasGrown() const {
    if (index_ == nullptr) return false;
    const auto is_listed = [&](const Sequences& removed) {
      return removed.Without(scan_.indexed) != removed;
    };
    return highest_ > index_->last.sequence || is_listed(scan_.tombstones) ||
           std::ranges::any_of(scan_.blocks, [&](const BlockScan& block) {
             return is_listed(block.erased) ||
                    (block.number > index_->last_block && block.file_bytes > 0);
           });
  }

  const BlockScan* FindBlock(uint64_t number) const {
    const auto found = std::ranges::lower_bound(scan_.blocks, number, {}, &BlockScan::number);
    return found != scan_.blocks.end() && found->number == number ? &*found : nullptr;
  }

  void Compare(const Entry& entry) {
    const uint64_t number = entry.index->number;
    const BlockScan* block = FindBlock(number);
    Sequences absent = entry.listed.Without(scan_.tombstones);
    if (block != nullptr) absent = absent.Without(block->messages).Without(block->erased);
    if (absent.empty() || (block != nullptr && block->is_locked)) return;
    const Cause cause = block == nullptr         ? Cause::kNoFile
                        : block->file_bytes == 0 ? Cause::kEmptyFile
                        : block->damage          ? Cause::kDamage
                                                 : Cause::kShortFile;
    if (cause == Cause::kShortFile) {
      // Only a server that rewrites a block can take intact records from before its last one.
      if (!entry.is_own && absent.first() < block->messages.first())
        scan_.rewritten_blocks.push_back(number);
      absent = absent.Within({block->last.sequence + 1, UINT64_MAX});
      // A Raft log is cut back when its leader changes.
      if (folder_.is_raft) return;
    }
    // A stream never forgets its last sequence, so the messages above it cannot have been removed.
    const bool is_silent = cause == Cause::kNoFile || cause == Cause::kShortFile;
    if (is_silent && !entry.is_own && MayBeRemoved(*entry.index, absent))
      absent = absent.Within({LastKnown() + 1, UINT64_MAX});
    if (!absent.empty()) scan_.missing.push_back({number, cause, std::move(absent)});
  }

  // The highest sequence that the blocks show, or may show once they are decrypted.
  uint64_t LastKnown() const {
    const bool is_hidden = !scan_.blocks.empty() && scan_.blocks.back().is_locked &&
                           scan_.blocks.back().number >= index_->last_block;
    return is_hidden ? UINT64_MAX - 1 : highest_;
  }

  // Limits write no tombstone, and neither does the removal of a block's last message.
  bool MayBeRemoved(const BlockIndex& block, const Sequences& absent) {
    const StreamRules& rules = scan_.rules;
    if (scan_.has_grown) return true;
    if (rules.max_age_ns > 0 && block.last.timestamp_ns <= scan_.now_ns - rules.max_age_ns)
      return true;
    const auto exceeds = [](uint64_t value, uint64_t limit) { return limit > 0 && value > limit; };
    if (exceeds(index_->most_per_subject, rules.max_messages_per_subject)) return true;
    const bool is_leading = !scan_.blocks.empty() && block.number < scan_.blocks.front().number;
    const bool may_be_old = rules.max_age_ns > 0 && scan_.now_ns == kTimeUnknown;
    if (is_leading &&
        (folder_.is_raft || may_be_old || exceeds(index_->messages, rules.max_messages) ||
         exceeds(index_->bytes, rules.max_bytes))) {
      return true;
    }
    if (absent.size() != 1) return false;
    if (block.with_ttl > 0 || block.scheduled > 0) return true;
    if (rules.retention == Retention::kLimits) return false;
    if (!acknowledgements_) acknowledgements_.emplace(files_.consumers);
    return acknowledgements_->MayBeAcknowledged(absent.first());
  }

  void FindIndexesWithoutBlock() {
    for (const uint64_t number : folder_.indexed_blocks) {
      if (!folder_.blocks.contains(number) && !entries_.contains(number))
        scan_.missing.push_back({number, Cause::kNoFile});
    }
  }

  // 2.9 removes N.fss together with its block. Later releases, which have index.db, may not.
  void FindSubjectFilesWithoutBlock() {
    if (files_.has_index_file) return;
    constexpr std::string_view kFolder = "msgs/";
    for (const auto& [path, entry] : folder_.files) {
      if (!path.ends_with(".fss")) continue;
      uint64_t number = 0;
      std::from_chars(path.data() + kFolder.size(), path.data() + path.size(), number);
      if (!folder_.blocks.contains(number) && !folder_.indexed_blocks.contains(number))
        scan_.missing.push_back({number, Cause::kNoFile});
    }
  }

  // A server that finds all messages expired at its start numbers its blocks from 1 again.
  bool MayHaveRenumbered() const {
    return scan_.rules.max_age_ns > 0 && !scan_.blocks.front().messages.Contains(1);
  }

  // A server makes a block before its key file, and a later block before it removes the last one.
  void FindKeyOfLostLastBlock() {
    if (files_.retired_keys.empty() || scan_.blocks.empty()) return;
    const BlockScan& last = scan_.blocks.back();
    uint64_t number = files_.retired_keys.rbegin()->first;
    if (MayHaveRenumbered()) {
      // Older keys can have any number, so only that of the successor of a full block counts.
      constexpr uint64_t kFullBytesMin = 16'000;  // Half of the smallest block size.
      number = last.number + 1;
      const bool may_be_full = last.is_compressed || last.file_bytes >= kFullBytesMin;
      if (!may_be_full || !files_.retired_keys.contains(number)) return;
    }
    const bool is_reported = !scan_.missing.empty() && scan_.missing.back().block >= number;
    if (number > last.number && !is_reported) scan_.missing.push_back({number, Cause::kNoFile});
  }

  const StreamFolder& folder_;
  const StreamFiles& files_;
  const StreamIndex* const index_;
  StreamScan& scan_;
  const uint64_t highest_;  // In the blocks.
  std::map<uint64_t, Entry> entries_;
  std::optional<Acknowledgements> acknowledgements_;
};

}  // namespace

void CompareWithIndexes(const StreamFolder& folder, const StreamFiles& files, StreamScan& scan) {
  IndexCheck(folder, files, scan).Run();
}

}  // namespace atrest::stores::jetstream
