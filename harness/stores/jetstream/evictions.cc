#include "harness/stores/jetstream/evictions.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace atrest::stores::jetstream {
namespace {

// The limits that evict an old message instead of rejecting the new one. A limit of 0 is no limit.
struct EvictingLimits {
  uint64_t messages = 0;
  uint64_t bytes = 0;
  uint64_t per_subject = 0;

  bool has_totals() const { return messages > 0 || bytes > 0; }
  friend bool operator==(const EvictingLimits&, const EvictingLimits&) = default;
};

EvictingLimits EvictingLimitsOf(const StreamRules& rules) {
  return {rules.discards_new ? 0 : rules.max_messages, rules.discards_new ? 0 : rules.max_bytes,
          rules.discards_new_per_subject ? 0 : rules.max_messages_per_subject};
}

bool Exceeds(uint64_t amount, uint64_t limit) { return limit > 0 && amount > limit; }

// An index that exceeds LIMITS was written under higher ones. Returns the least that they were.
EvictingLimits LimitsOfIndex(const StreamFiles& files, const EvictingLimits& limits) {
  if (!files.is_index_intact) return limits;
  const StreamIndex& index = *files.index;
  const auto raised = [](uint64_t limit, uint64_t amount) {
    return Exceeds(amount, limit) ? amount : limit;
  };
  return {raised(limits.messages, index.messages), raised(limits.bytes, index.bytes),
          raised(limits.per_subject, index.most_per_subject)};
}

// If the limits seem older than every message, their time cannot show when they were lowered. An
// archive may have rounded it down.
bool HasMessageBeforeLimits(const StreamScan& scan) {
  return std::ranges::any_of(scan.blocks, [](const BlockScan& block) {
    return !block.marks.empty() && !block.marks.front().is_newer_than_limits;
  });
}

// The indexes already show what the messages up to this sequence have evicted.
uint64_t EndOfIndexes(const StreamFiles& files) {
  uint64_t end = files.is_index_intact ? files.index->last.sequence : 0;
  for (const auto& [number, index] : files.block_indexes) end = std::max(end, index.last.sequence);
  return end;
}

// Evicts a message only if the newer ones that the stream certainly held left no room for it.
class Replay {
 public:
  Replay(const StreamFiles& files, const StreamScan& scan, const EvictingLimits& limits)
      : files_(files),
        scan_(scan),
        earlier_limits_(LimitsOfIndex(files, limits)),
        limits_(HasMessageBeforeLimits(scan) ? limits : earlier_limits_),
        indexed_up_to_(EndOfIndexes(files)),
        uncertain_up_to_(EndOfLostTombstones(files, scan)),
        were_limits_higher_(earlier_limits_ != limits) {}

  Evictions Run() {
    ChooseSubjects();
    for (const BlockScan& block : scan_.blocks) Collect(block);
    uint64_t position = 0;
    for (const BlockScan& block : scan_.blocks) {
      for (const Deletion& deletion : block.deletions) {
        StoreUpTo(std::max(position, deletion.after));
        Delete(deletion.sequence);
      }
      position = std::max(position, block.last.sequence);
    }
    StoreUpTo(position);
    return Sort();
  }

 private:
  static constexpr uint32_t kNone = UINT32_MAX;

  enum class State : uint8_t {
    kComing,
    kHeld,
    kUncertain,  // It may have been removed without a trace, so it does not count against a limit.
    kEvicted,    // By a limit of the whole stream.
    kReplaced,   // By the limit per subject.
    kRolledUp,
    kDeleted,
  };
  // Messages and subjects refer to each other by their positions.
  struct Message {
    uint64_t sequence = 0;
    uint32_t size = 0;
    uint32_t subject = kNone;
    uint32_t next_of_subject = kNone;
    MessageMarks marks = {};
    State state = State::kComing;
  };
  struct Subject {
    uint32_t oldest = kNone;
    uint32_t newest = kNone;
    uint32_t held = 0;
    uint64_t oldest_spared = UINT64_MAX;  // As oldest_spared_, for the limit per subject.
  };

  static bool IsEvicted(const Message& message) {
    return message.state == State::kEvicted || message.state == State::kReplaced;
  }

  // REQUIRES: MESSAGE is evicted.
  uint64_t& OldestSpared(const Message& message) {
    return message.state == State::kEvicted ? oldest_spared_
                                            : subjects_[message.subject].oldest_spared;
  }

  Evictions Sort() {
    const bool is_queue = scan_.rules.retention != Retention::kLimits;
    Evictions evictions;
    for (const Message& message : messages_) {
      if (message.state == State::kRolledUp) evictions.rolled_up.Add(message.sequence);
      if (!IsEvicted(message) || message.sequence > OldestSpared(message)) continue;
      const bool had_limit =
          !were_limits_higher_ && (message.marks.is_newer_than_limits ||
                                   (scan_.rules.is_bucket && message.state == State::kReplaced));
      if (had_limit && !is_queue) {
        evictions.likely.Add(message.sequence);
      } else if (had_limit || !is_queue) {
        evictions.possible.Add(message.sequence);
      }
    }
    return evictions;
  }

  // A stream can have millions of subjects, so only those that can make a difference are followed.
  void ChooseSubjects() {
    for (const BlockScan& block : scan_.blocks) {
      if (block.subject_hashes.empty()) continue;
      size_t position = 0;
      block.messages.ForEach([&](uint64_t sequence) {
        const bool is_new = sequence > indexed_up_to_;
        const bool may_make_room =
            scan_.tombstones.Contains(sequence) || (is_new && limits_.has_totals());
        if ((limits_.per_subject > 0 && may_make_room) ||
            (is_new && block.marks[position].rolls_up_subject)) {
          hashes_.push_back(block.subject_hashes[position]);
        }
        ++position;
      });
    }
    std::ranges::sort(hashes_);
    hashes_.erase(std::unique(hashes_.begin(), hashes_.end()), hashes_.end());
    subjects_.resize(hashes_.size());
    needs_all_ =
        limits_.has_totals() || std::ranges::any_of(scan_.blocks, &BlockScan::has_rollup_of_all);
  }

  uint32_t SubjectOf(const BlockScan& block, size_t position) const {
    if (block.subject_hashes.empty()) return kNone;
    const auto found = std::ranges::lower_bound(hashes_, block.subject_hashes[position]);
    const bool is_chosen = found != hashes_.end() && *found == block.subject_hashes[position];
    return is_chosen ? static_cast<uint32_t>(found - hashes_.begin()) : kNone;
  }

  void Collect(const BlockScan& block) {
    const auto add = [&](const Message& message) {
      const bool is_in_order = messages_.empty() || messages_.back().sequence < message.sequence;
      const bool was_removed =
          message.sequence <= indexed_up_to_ && files_.IsRemoved(block.number, message.sequence);
      if (is_in_order && !was_removed && messages_.size() < kNone) messages_.push_back(message);
    };
    // An erased message counted until its tombstone. Since its subject is lost, it is left out if
    // it may have taken the place of another message.
    auto erased = block.erased_records.begin();
    const auto add_erased_before = [&](uint64_t sequence) {
      for (; erased != block.erased_records.end() && erased->sequence < sequence; ++erased) {
        if (limits_.per_subject == 0 && scan_.tombstones.Contains(erased->sequence))
          add({erased->sequence, erased->size});
      }
    };
    size_t position = 0;
    block.messages.ForEach([&](uint64_t sequence) {
      add_erased_before(sequence);
      const uint32_t subject = SubjectOf(block, position);
      const uint32_t size = block.sizes.empty() ? 0 : block.sizes[position];
      if (needs_all_ || subject != kNone)
        add({sequence, size, subject, kNone, block.marks[position]});
      ++position;
    });
    add_erased_before(UINT64_MAX);
  }

  static bool IsPresent(const Message& message) {
    return message.state == State::kHeld || message.state == State::kUncertain;
  }

  void Change(Message& message, State state) {
    const auto count = [&](auto& total, auto amount) {
      if (message.state == State::kHeld) total -= amount;
      if (state == State::kHeld) total += amount;
    };
    count(held_, 1U);
    count(bytes_, message.size);
    if (message.subject != kNone) count(subjects_[message.subject].held, 1U);
    message.state = state;
  }

  void StoreUpTo(uint64_t sequence) {
    for (; next_ < messages_.size() && messages_[next_].sequence <= sequence; ++next_) {
      Message& message = messages_[next_];
      if (message.state != State::kComing) continue;
      Change(message, State::kHeld);
      if (message.subject != kNone) Link(subjects_[message.subject]);
      if (message.sequence > indexed_up_to_) Evict(message);
      if (message.state == State::kHeld && !IsCertain(message)) Change(message, State::kUncertain);
    }
  }

  void Link(Subject& subject) {
    (subject.newest == kNone ? subject.oldest : messages_[subject.newest].next_of_subject) = next_;
    subject.newest = next_;
  }

  // Without times to live, the oldest messages expire first, which makes no room for older ones.
  bool IsCertain(const Message& message) const {
    const bool has_expired =
        message.marks.is_past_its_ttl || (message.marks.is_too_old && scan_.rules.allows_ttl);
    return scan_.tombstones.Contains(message.sequence) ||
           (message.sequence > uncertain_up_to_ && !has_expired);
  }

  // A server takes these steps in this order after it has stored NEWEST.
  void Evict(const Message& newest) {
    const auto uncounted = [](const Message& it) { return it.state == State::kHeld ? 0U : 1U; };
    const auto always = [](const Message&) { return true; };
    const EvictingLimits& limits = newest.marks.is_newer_than_limits ? limits_ : earlier_limits_;
    if (newest.subject != kNone) {
      Subject& subject = subjects_[newest.subject];
      RemoveOldestOf(subject, State::kReplaced, [&](const Message& it) {
        return Exceeds(subject.held + uncounted(it), limits.per_subject);
      });
    }
    RemoveOldest(State::kEvicted, [&](const Message& it) {
      return Exceeds(held_ + uncounted(it), limits.messages) ||
             Exceeds(bytes_ + uint64_t{it.size} * uncounted(it), limits.bytes);
    });
    if (newest.marks.rolls_up_subject)
      RemoveOldestOf(subjects_[newest.subject], State::kRolledUp, always);
    if (newest.marks.rolls_up_all) RemoveOldest(State::kRolledUp, always);
  }

  // These two remove the oldest message for as long as it passes TEST, but never the newest one.
  template <typename Test>
  void RemoveOldest(State state, Test test) {
    for (; oldest_ < next_; ++oldest_) {
      if (!TryToRemove(messages_[oldest_], state, test)) return;
    }
  }
  template <typename Test>
  void RemoveOldestOf(Subject& subject, State state, Test test) {
    for (; subject.oldest != next_; subject.oldest = messages_[subject.oldest].next_of_subject) {
      if (!TryToRemove(messages_[subject.oldest], state, test)) return;
    }
  }

  // Returns whether MESSAGE is gone.
  template <typename Test>
  bool TryToRemove(Message& message, State state, Test test) {
    if (IsPresent(message) && test(message)) Change(message, state);
    return !IsPresent(message);
  }

  // A server deletes only what it still has, so no limit can have evicted that message.
  void Delete(uint64_t sequence) {
    const auto found = std::ranges::lower_bound(messages_, sequence, {}, &Message::sequence);
    if (found == messages_.end() || found->sequence != sequence) return;
    if (IsEvicted(*found)) {
      were_limits_higher_ = true;
      OldestSpared(*found) = std::min(OldestSpared(*found), sequence);
    }
    Change(*found, State::kDeleted);
  }

  const StreamFiles& files_;
  const StreamScan& scan_;
  const EvictingLimits earlier_limits_;  // For the messages that may be older than limits_.
  const EvictingLimits limits_;
  const uint64_t indexed_up_to_;
  const uint64_t uncertain_up_to_;
  bool were_limits_higher_;
  // The limits of the whole stream have spared this message, and hence the newer ones.
  uint64_t oldest_spared_ = UINT64_MAX;
  bool needs_all_ = false;  // Otherwise only the messages of the chosen subjects are followed.
  std::vector<uint64_t> hashes_;   // Of the chosen subjects, in ascending order.
  std::vector<Subject> subjects_;  // In the same order.
  std::vector<Message> messages_;
  uint32_t oldest_ = 0;  // No earlier message is present.
  uint32_t next_ = 0;    // The message that is being stored, or is stored next.
  uint64_t held_ = 0;
  uint64_t bytes_ = 0;
};

}  // namespace

uint64_t EndOfLostTombstones(const StreamFiles& files, const StreamScan& scan) {
  const uint64_t indexed_block = files.is_index_intact ? files.index->last_block : 0;
  uint64_t end = 0;
  uint64_t last = 0;
  uint64_t expected = 0;
  for (const BlockScan& block : scan.blocks) {
    if (block.number != expected && block.number > indexed_block) end = last;
    last = std::max(last, block.last.sequence);
    if (block.damage && block.number >= indexed_block) end = last;
    expected = block.number + 1;
  }
  return end;
}

bool CanEvict(const StreamRules& rules) {
  const EvictingLimits limits = EvictingLimitsOf(rules);
  return limits.has_totals() || limits.per_subject > 0 || rules.allows_rollup;
}

Evictions FindEvictions(const StreamFiles& files, const StreamScan& scan) {
  const bool has_rollup = std::ranges::any_of(scan.blocks, &BlockScan::has_rollup);
  const bool has_made_room = has_rollup || !scan.tombstones.empty();
  if (!CanEvict(scan.rules) || !has_made_room || scan.last.sequence <= EndOfIndexes(files))
    return {};
  Evictions evictions = Replay(files, scan, EvictingLimitsOf(scan.rules)).Run();
  if (has_rollup) evictions.rolled_up = Replay(files, scan, {}).Run().rolled_up;
  evictions.likely = evictions.likely.With(evictions.rolled_up);
  evictions.possible = evictions.possible.Without(evictions.rolled_up);
  return evictions;
}

}  // namespace atrest::stores::jetstream
