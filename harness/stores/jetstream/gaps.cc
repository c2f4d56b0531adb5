#include "harness/stores/jetstream/gaps.h"

#include <algorithm>
#include <cstdint>

#include "harness/stores/jetstream/cluster_nodes.h"

namespace atrest::stores::jetstream {
namespace {

class GapFinder {
 public:
  GapFinder(const StreamFiles& files, const StreamScan& scan)
      : files_(files),
        scan_(scan),
        rules_(scan.rules),
        index_(files.is_index_intact ? &*files.index : nullptr),
        acknowledgements_(files.consumers),
        is_replicated_(IsReplicated(files.meta.json)),
        removes_anywhere_(RemovesAnywhere()) {}

  std::vector<SequenceRange> Run() const {
    std::vector<SequenceRange> gaps;
    const BlockScan* before = nullptr;
    bool is_beside_damage = false;  // The damage explains the gap.
    for (const BlockScan& block : scan_.blocks) {
      is_beside_damage = is_beside_damage || block.damage;
      if (block.damage || block.messages.empty()) continue;
      const Gap gap = before != nullptr ? Between(*before, block) : Before(block);
      const bool is_explained =
          is_beside_damage || IsExplained(gap) || (before == nullptr && HasFirstMoved(gap));
      if (!is_explained) gaps.push_back(gap.range);
      before = &block;
      is_beside_damage = false;
    }
    return gaps;
  }

 private:
  struct Gap {
    SequenceRange range;
    uint64_t absent_blocks = 0;
    const BlockScan& after;
  };

  static Gap Between(const BlockScan& before, const BlockScan& after) {
    return {{before.last.sequence + 1, after.messages.first() - 1},
            after.number - before.number - 1,
            after};
  }

  Gap Before(const BlockScan& first) const {
    const uint64_t indexed = index_ == nullptr ? 0 : index_->first.sequence;
    const uint64_t from = std::max({uint64_t{1}, rules_.first_sequence, indexed});
    return {{from, first.messages.first() - 1}, std::max<uint64_t>(first.number, 1) - 1, first};
  }

  // Whether the stream has used a feature that can empty any block without leaving a tombstone.
  bool RemovesAnywhere() const {
    const auto has_expired = [](const BlockScan& block) {
      return std::ranges::any_of(block.marks, [](MessageMarks it) { return it.is_past_its_ttl; });
    };
    const auto had_ttl = [](const BlockIndex& block) { return block.with_ttl > 0; };
    return std::ranges::any_of(scan_.blocks, &BlockScan::has_rollup) ||
           (rules_.allows_ttl &&
            (scan_.now_ns == kTimeUnknown || std::ranges::any_of(scan_.blocks, has_expired) ||
             (index_ != nullptr && std::ranges::any_of(index_->blocks, had_ttl))));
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
    // The last message to be deleted from a block gets no tombstone.
    const uint64_t unrecorded = HasSuspectKey(gap) ? 0 : gap.absent_blocks;
    if (listed + later.size() - removed.Within(later).size() <= unrecorded) return true;
    // Each message that is published displaces at most one of its subject.
    if (rules_.max_messages_per_subject > 0 &&
        listed <= unrecorded + (scan_.last.sequence - indexed_to)) {
      return true;
    }
    return rules_.retention != Retention::kLimits && IsConsumed(gap);
  }

  // A server removes the key file of every block that it has made since its start.
  bool HasSuspectKey(const Gap& gap) const {
    if (index_ == nullptr) return false;
    const auto key = files_.retired_keys.lower_bound(
        std::max(gap.after.number - gap.absent_blocks, index_->last_block + 1));
    return key != files_.retired_keys.end() && key->first < gap.after.number;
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
    return bytes + 2 * largest > rules_.max_bytes;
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
  const bool removes_anywhere_;
};

}  // namespace

std::vector<SequenceRange> UnexplainedGaps(const StreamFiles& files, const StreamScan& scan) {
  return GapFinder(files, scan).Run();
}

}  // namespace atrest::stores::jetstream
