#include "harness/stores/jetstream/gaps.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/overwrites.h"

namespace atrest::stores::jetstream {
namespace {

// A sign that one healthy stream in so many shows by chance is taken as a reason for doubt.
constexpr uint64_t kChance = 100;
// In fewer messages than these, it is no surprise that none is overwritten.
constexpr uint64_t kTellingMessages = 20;
// The sizes at which a server begins a new block. The stream's limits decide which one applies.
constexpr uint64_t kBlockSizes[] = {32'000, 2 << 20, 4 << 20, 8 << 20};

// Returns the smallest size that fits the blocks. A single large message can exceed any size.
uint64_t BlockSizeOf(const StreamScan& scan) {
  uint64_t largest = 0;
  for (const BlockScan& block : scan.blocks) {
    if (block.intact_records > 1) largest = std::max(largest, block.file_bytes);
  }
  const uint64_t* size = std::ranges::lower_bound(kBlockSizes, largest);
  return size == std::end(kBlockSizes) ? UINT64_MAX : *size;
}

class GapFinder {
 public:
  GapFinder(const StreamFiles& files, const StreamScan& scan)
      : files_(files),
        scan_(scan),
        rules_(scan.rules),
        index_(files.is_index_intact ? &*files.index : nullptr),
        acknowledgements_(files.consumers),
        is_replicated_(IsReplicated(files.meta.json)),
        block_size_(BlockSizeOf(scan)),
        unrecorded_up_to_(EndOfLostTombstones()),
        removes_anywhere_(RemovesAnywhere()) {
    if (rules_.max_messages_per_subject > 0 && !scan.blocks.empty() &&
        scan.blocks.back().number > 1)
      overwrites_.emplace(index_, scan);
  }

  std::vector<SequenceRange> Run() const {
    std::vector<SequenceRange> gaps;
    const BlockScan* before = nullptr;
    bool is_beside_damage = false;  // The damage explains the gap.
    bool is_leading = true;         // The blocks so far hold only removed messages.
    bool has_empty_block = false;   // Since the last block with messages.
    for (const BlockScan& block : scan_.blocks) {
      is_beside_damage = is_beside_damage || block.damage;
      has_empty_block = has_empty_block || IsEmptiedBlock(block);
      if (block.damage || block.messages.empty()) continue;
      const Gap gap = before != nullptr ? Between(*before, block) : Before(block);
      const bool is_explained =
          is_beside_damage ||
          (has_empty_block ? IsRecorded(gap.range)
                           : IsExplained(gap) || (is_leading && HasFirstMoved(gap)));
      if (!is_explained) gaps.push_back(gap.range);
      before = &block;
      is_leading = is_leading && HoldsOnlyRemoved(block);
      is_beside_damage = has_empty_block = false;
    }
    if (IsLastBlockFull() || (has_empty_block && !is_beside_damage))
      gaps.push_back({scan_.last.sequence + 1, scan_.last.sequence + 1});
    return gaps;
  }

 private:
  struct Gap {
    SequenceRange range;
    uint64_t absent_blocks = 0;
    const BlockScan& after;
    const BlockScan* before = nullptr;
  };

  static Gap Between(const BlockScan& before, const BlockScan& after) {
    return {{before.last.sequence + 1, after.messages.first() - 1},
            after.number - before.number - 1,
            after,
            &before};
  }

  Gap Before(const BlockScan& first) const {
    const uint64_t indexed = index_ == nullptr ? 0 : index_->first.sequence;
    const uint64_t from = std::max({uint64_t{1}, rules_.first_sequence, indexed});
    return {{from, first.messages.first() - 1}, std::max<uint64_t>(first.number, 1) - 1, first};
  }

  // A server begins a block only if the last one has no room, and deletes one whose messages are
  // all removed. A power loss instead leaves the file without its contents. The loss of a block
  // that an index lists as closed shows in that index.
  bool IsEmptiedBlock(const BlockScan& block) const {
    return block.file_bytes == 0 && &block != &scan_.blocks.back() &&
           (index_ == nullptr || block.number >= index_->last_block);
  }

  // Whether a tombstone or the index accounts for every sequence in RANGE.
  bool IsRecorded(SequenceRange range) const {
    if (!scan_.indexed.Within(range).Without(scan_.tombstones).empty()) return false;
    if (index_ != nullptr) range.first = std::max(range.first, index_->last.sequence + 1);
    return range.size() == 0 || scan_.tombstones.Within(range).size() == range.size();
  }

  // A server keeps such a block for as long as it needs the tombstones in it.
  bool HoldsOnlyRemoved(const BlockScan& block) const {
    if (block.tombstones.empty()) return false;
    bool is_removed = true;
    block.messages.ForEach([&](uint64_t sequence) {
      is_removed = is_removed && (scan_.tombstones.Contains(sequence) ||
                                  files_.IsRemoved(block.number, sequence));
    });
    return is_removed;
  }

  // Whether the stream has used a feature that can empty any block without leaving a tombstone.
  bool RemovesAnywhere() const {
    const auto has_expired = [](const BlockScan& block) {
      return std::ranges::any_of(block.marks, [](MessageMarks it) { return it.is_past_its_ttl; });
    };
    const auto had_ttl = [](const BlockIndex& block) { return block.with_ttl > 0; };
    // With a limit per subject, a rollup of one subject counts as an overwrite.
    const auto rolls_up = rules_.max_messages_per_subject > 0 ? &BlockScan::has_rollup_of_all
                                                              : &BlockScan::has_rollup;
    return std::ranges::any_of(scan_.blocks, rolls_up) ||
           (rules_.allows_ttl &&
            (scan_.now_ns == kTimeUnknown || std::ranges::any_of(scan_.blocks, has_expired) ||
             (index_ != nullptr && std::ranges::any_of(index_->blocks, had_ttl))));
  }

  // When deletions empty the last block, a server removes it with the tombstones in it, and begins
  // the next block with one for the last sequence. Returns the latest such sequence that the index
  // does not know to be removed, or 0. Other retention policies empty the last block all the time.
  uint64_t EndOfLostTombstones() const {
    if (rules_.retention != Retention::kLimits) return 0;
    uint64_t end = 0;
    for (size_t i = 1; i < scan_.blocks.size(); ++i) {
      const BlockScan& block = scan_.blocks[i];
      if (scan_.blocks[i - 1].number + 1 == block.number) continue;
      const uint64_t last =
          block.messages.empty() ? block.tombstones.last() : block.messages.first() - 1;
      const bool is_news =
          index_ == nullptr || last > index_->last.sequence || scan_.indexed.Contains(last);
      if (is_news && last > scan_.blocks[i - 1].last.sequence && block.tombstones.Contains(last))
        end = last;
    }
    return end;
  }

  bool IsExplained(const Gap& gap) const {
    const SequenceRange& range = gap.range;
    if (range.size() == 0 || removes_anywhere_) return true;
    // These streams skip sequences, or have blocks that the server compacts.
    const bool is_sparse = rules_.is_mirror || rules_.max_messages_per_subject > 0 ||
                           rules_.retention != Retention::kLimits || rules_.allows_ttl;
    if (is_sparse && (gap.absent_blocks == 0 || is_replicated_)) return true;
    const uint64_t indexed_to = index_ == nullptr ? 0 : index_->last.sequence;
    const SequenceRange later{std::max(range.first, indexed_to + 1), range.last};
    const Sequences tombstones = scan_.tombstones.Within(range);
    const Sequences erased = gap.after.erased.Within(range);
    const Sequences removed = Sequences::UnionOf({&tombstones, &erased});
    const uint64_t listed = scan_.indexed.Within(range).Without(removed).size();
    const uint64_t unlisted = later.size() - removed.Within(later).size();
    // The last message to be deleted from a block gets no tombstone, but the others do.
    const uint64_t recorded = range.size() - listed - unlisted;
    const uint64_t unrecorded =
        index_ != nullptr && HasSuspectKey(gap) ? 0 : std::min(gap.absent_blocks, recorded);
    if (listed + unlisted <= unrecorded || range.last <= unrecorded_up_to_) return true;
    if (IsWithinRemovals(gap, removed.size())) return true;
    if (rules_.retention != Retention::kLimits && IsConsumed(gap)) return true;
    if (!overwrites_) return false;
    // Each message that is published displaces at most one of its subject.
    const bool has_rollup = std::ranges::any_of(scan_.blocks, &BlockScan::has_rollup);
    if (!has_rollup && listed > unrecorded + (scan_.last.sequence - indexed_to)) return false;
    const SequenceRange blocks{gap.after.number - gap.absent_blocks, gap.after.number - 1};
    if (overwrites_->ShrunkenSubjects(blocks) > removed.size() + unrecorded) return false;
    const bool is_checked = unlisted == 0 && index_->subject_count <= index_->subjects.size();
    return is_checked || LooksOverwritten(gap);
  }

  // A server drops the tombstones that it wrote into a block together with that block, and a purge
  // by subject writes none for a block that it empties. Such removals seldom end exactly at the
  // boundaries of the block. RECORDED is the number of tombstones for the gap.
  bool IsWithinRemovals(const Gap& gap, uint64_t recorded) const {
    if (gap.before == nullptr || gap.absent_blocks == 0 || HasSuspectKey(gap)) return false;
    // A single tombstone beside a lost block is too likely a coincidence.
    const auto has_two_from = [&](uint64_t sequence) {
      return scan_.tombstones.Contains(sequence) && scan_.tombstones.Contains(sequence + 1);
    };
    const bool begins_before = has_two_from(gap.range.first - 2);
    const bool ends_after = has_two_from(gap.range.last + 1);
    if (recorded == 0) return begins_before || ends_after;
    // Once the block before is compacted, its removed end is part of the gap.
    const SequenceRange front{gap.range.first, gap.range.first + recorded - 1};
    if (recorded > 1 && scan_.tombstones.Within(front).size() == recorded &&
        IsCompacted(*gap.before)) {
      return true;
    }
    return begins_before && ends_after && 2 * recorded > gap.range.size();
  }

  // The overwrites that empty a block hardly ever end exactly at its boundaries, so they also
  // remove the messages beside it. No single sign is certain, so it takes two to raise a doubt.
  bool LooksOverwritten(const Gap& gap) const {
    const uint64_t per_block = gap.range.size() / gap.absent_blocks;
    const auto edge =
        static_cast<size_t>(std::min<uint64_t>(1 + per_block / kChance, Overwrites::kEdgeMax));
    const bool is_isolated =
        !IsCompacted(gap.after) && !overwrites_->BeginsRemoved(gap.after, edge) &&
        (gap.before == nullptr ||
         (!IsCompacted(*gap.before) && !overwrites_->EndsRemoved(*gap.before, edge)));
    const uint64_t beside =
        gap.after.messages.size() + (gap.before == nullptr ? 0 : gap.before->messages.size());
    const bool is_large = beside >= kTellingMessages || per_block >= kChance;
    return HasSuspectKey(gap) ? !is_isolated && !is_large : !is_isolated || !is_large;
  }

  // A server rewrites a closed block without its removed messages once these take half of it.
  bool IsCompacted(const BlockScan& block) const {
    const Sequences& held = block.messages;
    return held.size() < SequenceRange{held.first(), held.last()}.size() ||
           (&block != &scan_.blocks.back() &&
            (block.is_compressed || 2 * block.file_bytes <= block_size_));
  }

  // A server removes the key file of every block that it has made since its start. It leaves one of
  // a block that no index lists only if it was killed twice in a row.
  bool HasSuspectKey(const Gap& gap) const {
    const uint64_t indexed = index_ == nullptr ? 0 : index_->last_block;
    const auto key = files_.retired_keys.lower_bound(
        std::max(gap.after.number - gap.absent_blocks, indexed + 1));
    return key != files_.retired_keys.end() && key->first < gap.after.number;
  }

  // Whether the last block has no room for another of its many messages. A server is seldom killed
  // at just that moment, but every block that it has closed looks so.
  bool IsLastBlockFull() const {
    if (scan_.blocks.empty() || is_replicated_) return false;
    const BlockScan& last = scan_.blocks.back();
    const bool is_reported = !scan_.missing.empty() && scan_.missing.back().block >= last.number;
    if (is_reported || last.damage || last.is_compressed || last.messages.size() < kChance)
      return false;
    return last.file_bytes + last.file_bytes / last.intact_records > block_size_;
  }

  // After a kill, the tombstones can be ahead of the files of the consumers.
  bool IsConsumed(const Gap& gap) const {
    return acknowledgements_.MayBeAcknowledged(gap.range.last) ||
           scan_.tombstones.last() + 1 >= gap.range.last ||
           (rules_.retention == Retention::kInterest && files_.consumers.empty());
  }

  // Whether a purge or a limit has removed the last message of the gap before the first block.
  bool HasFirstMoved(const Gap& gap) const {
    // A replica that catches up begins at the first message of its leader.
    if (gap.absent_blocks == 0 || is_replicated_) return true;
    const uint64_t last = gap.range.last;
    if (!scan_.tombstones.Within({last - 1, last + 1}).empty()) return true;
    if (rules_.max_messages > 0 && scan_.last.sequence - last >= rules_.max_messages) return true;
    return (rules_.max_bytes > 0 && IsFull()) || (rules_.max_age_ns > 0 && HasExpired(gap));
  }

  // The size of the message that no longer fitted is unknown, so it is estimated from the others.
  bool IsFull() const {
    uint64_t bytes = 0;
    uint64_t largest = 0;
    for (const BlockScan& block : scan_.blocks) {
      if (block.damage) return true;
      for (const uint64_t size : block.sizes) {
        bytes += size;
        largest = std::max(largest, size);
      }
    }
    // Deletions may have emptied later blocks since.
    const uint64_t span = scan_.blocks.back().number - scan_.blocks.front().number + 1;
    const uint64_t room = rules_.max_bytes - std::min(rules_.max_bytes, bytes + 2 * largest);
    return bytes + 2 * largest > rules_.max_bytes ||
           span - scan_.blocks.size() > room / block_size_;
  }

  bool HasExpired(const Gap& gap) const {
    if (scan_.now_ns == kTimeUnknown || gap.after.marks.front().is_too_old) return true;
    return index_ != nullptr && std::ranges::any_of(index_->blocks, [&](const BlockIndex& block) {
             return block.last.sequence >= gap.range.last &&
                    block.last.timestamp_ns <= scan_.now_ns - rules_.max_age_ns;
           });
  }

  const StreamFiles& files_;
  const StreamScan& scan_;
  const StreamRules& rules_;
  const StreamIndex* const index_;
  const Acknowledgements acknowledgements_;
  const bool is_replicated_;
  const uint64_t block_size_;
  const uint64_t unrecorded_up_to_;
  const bool removes_anywhere_;
  std::optional<Overwrites> overwrites_;  // Set if a limit per subject may have emptied a block.
};

}  // namespace

std::vector<SequenceRange> UnexplainedGaps(const StreamFiles& files, const StreamScan& scan) {
  return GapFinder(files, scan).Run();
}

}  // namespace atrest::stores::jetstream
