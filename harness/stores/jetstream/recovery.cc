#include "harness/stores/jetstream/recovery.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>

#include "harness/nats/json_members.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/evictions.h"
#include "harness/stores/jetstream/message_fates.h"

namespace atrest::stores::jetstream {
namespace {

int HighestIndexVersion(const Release& release) {
  return release >= release::kIndexVersion4   ? 4
         : release >= release::kIndexVersion3 ? 3
         : release >= release::kMessageTtl    ? 2
                                              : 1;
}

// Whether the totals of an index are the sums of its blocks, as a server checks.
bool IsConsistent(const StreamIndex& index) {
  uint64_t messages = 0;
  uint64_t bytes = 0;
  uint64_t first = 0;
  uint64_t last = 0;
  for (const BlockIndex& block : index.blocks) {
    const uint64_t span = SequenceRange{block.first.sequence, block.last.sequence}.size();
    const uint64_t own = span - std::min(span, block.deleted.size());
    if (own == 0 && &block != &index.blocks.back()) continue;
    messages += own;
    bytes += block.bytes;
    if (first == 0) first = block.first.sequence;
    last = std::max(last, block.last.sequence);
  }
  return messages == index.messages && bytes == index.bytes && last == index.last.sequence &&
         (first <= 1 || first == index.first.sequence);
}

IndexUse UseOfIndex(const StreamFiles& files, const StreamScan& scan,
                    const StartConditions& start) {
  if (!files.has_index_file || start.release < release::kHasStreamIndex) return IndexUse::kAbsent;
  if (!files.is_index_intact || files.is_index_clear || start.converts) return IndexUse::kRejected;
  const StreamIndex& index = *files.index;
  if (index.version > HighestIndexVersion(start.release) || index.has_invalid_subject)
    return IndexUse::kRejected;
  if (scan.blocks.empty() || index.blocks.empty()) return IndexUse::kStale;
  const BlockScan& last = scan.blocks.back();
  if (last.number != index.last_block || index.blocks.back().number != index.last_block ||
      last.last_hash != index.last_hash) {
    return IndexUse::kStale;
  }
  const bool lacks_block = std::ranges::any_of(index.blocks, [&](const BlockIndex& block) {
    return block.bytes > 0 &&
           !std::ranges::binary_search(scan.blocks, block.number, {}, &BlockScan::number);
  });
  if (lacks_block && start.release >= release::kChecksAllBlocks) return IndexUse::kStale;
  return IsConsistent(index) ? IndexUse::kAccepted : IndexUse::kRejected;
}

// Whether a consumer can pass a message of a queue that stays in it. A start can make a consumer
// forget that it gave up on one, but 2.9 leaves such a message pending.
bool MaySkipMessages(const StreamFiles& files) {
  return std::ranges::any_of(files.consumers, [&](const ConsumerFiles& consumer) {
    const nats::ConsumerSettings settings(consumer.meta.json);
    return settings.deliver_policy() != nats::DeliverPolicy::kAll ||
           (settings.max_deliveries() > 0 && files.block_indexes.empty());
  });
}

// 2.9 writes the table of subjects of a block when it stops, but its index only from time to time.
// Returns the blocks whose table agrees with the index, so that the index lacks no removal.
std::set<uint64_t> SettledBlocks(const StreamFiles& files) {
  std::set<uint64_t> settled;
  for (const auto& [number, index] : files.block_indexes) {
    const auto table = files.side_files.find("msgs/" + std::to_string(number) + ".fss");
    if (table == files.side_files.end()) continue;
    uint64_t messages = 0;
    for (const SideEntry& entry : table->second) messages += entry.messages;
    if (messages == index.messages) settled.insert(number);
  }
  return settled;
}

// 2.9 records deletions only in the indexes of its blocks, which a later release removes before it
// writes its own. Of all releases, only 2.9 stores `mirror_direct` without `compression`.
bool HasLostIndexesInUpgrade(const StreamFiles& files) {
  if (files.has_index_file || !files.block_indexes.empty()) return false;
  const nlohmann::json configuration = nats::JsonOf(files.meta.json);
  return configuration.contains("mirror_direct") && !configuration.contains("compression");
}

// Follows the steps of a server's start, in their order.
class Recoverer {
 public:
  Recoverer(const StreamFiles& files, const StreamScan& scan, const StartConditions& start)
      : files_(files),
        scan_(scan),
        rules_(scan.rules),
        start_(start),
        release_(start.release),
        index_(UseOfIndex(files, scan, start)),
        fates_(scan) {}

  Recovery Run() {
    Load();
    FindFinished();
    ApplyLimitsAndAge();
    if (PurgesAtFirstSequence())
      fates_.RemoveIf(Removal::kFirstSequence, [](auto&) { return true; });
    if (release_ >= release::kMessageTtl)
      fates_.RemoveIf(Removal::kPastTtl,
                      [](const HeldMessage& it) { return it.marks().is_past_its_ttl; });
    if (rules_.retention == Retention::kInterest || ChecksWorkQueue()) RemoveAcknowledged();
    if (DeletesDeadLetters())
      fates_.RemoveIf(Removal::kDeadLetter,
                      [](const HeldMessage& it) { return it.marks().is_dead_letter(); });
    return Collect();
  }

 private:
  // The index of 2.9 that a server takes for BLOCK, or null.
  const BlockIndex* OwnIndexOf(const BlockScan& block) const {
    const auto own = files_.block_indexes.find(block.number);
    const bool is_read = index_ != IndexUse::kAccepted && !start_.converts;
    return is_read && own != files_.block_indexes.end() ? &own->second : nullptr;
  }

  bool IsRebuilt(const BlockScan& block) const {
    const BlockIndex* own = OwnIndexOf(block);
    if (own == nullptr) return index_ != IndexUse::kAccepted;
    return !own->is_consistent || own->last_hash != block.last_hash;
  }

  // The highest sequence that the server reads of BLOCK.
  uint64_t ReadUpTo(const BlockScan& block) const {
    if (!block.damage) return UINT64_MAX;
    if (IsRebuilt(block)) return block.damage->sequence_before;
    return block.damage->sequence_before_garbage.value_or(UINT64_MAX);
  }

  // Release 2.9 opens the blocks in the order of their names, so 10 comes before 9. At a damaged
  // block, it takes the end of the previous one for the highest sequence so far.
  uint64_t EndAfterDamage() const {
    if (release_ >= release::kHasStreamIndex || scan_.damage.empty()) return UINT64_MAX;
    std::map<std::string, const BlockScan*> by_name;
    for (const BlockScan& block : scan_.blocks)
      by_name[std::to_string(block.number) + ".blk"] = &block;
    uint64_t end = 0;
    uint64_t previous = 0;
    for (const auto& [name, block] : by_name) {
      if (block->damage && IsRebuilt(*block)) end = previous;
      previous = std::min(block->last.sequence, ReadUpTo(*block));
      end = std::max(end, previous);
    }
    return end;
  }

  Sequences TombstonesRead() const {
    if (release_ < release::kHasStreamIndex || index_ == IndexUse::kAccepted) return {};
    std::vector<Sequences> cut;
    cut.reserve(scan_.blocks.size());
    std::vector<const Sequences*> all;
    for (const BlockScan& block : scan_.blocks) {
      if (block.damage) cut.push_back(block.tombstones.Without(block.damage->tombstones_behind));
      all.push_back(block.damage ? &cut.back() : &block.tombstones);
    }
    return Sequences::UnionOf(all);
  }

  void Load() {
    const Sequences tombstones = TombstonesRead();
    fates_.RemoveIf(Removal::kDeleted, [&](const HeldMessage& it) {
      if (index_ == IndexUse::kAccepted) return !scan_.indexed.Contains(it.sequence);
      if (tombstones.Contains(it.sequence)) return true;
      const BlockIndex* own = OwnIndexOf(it.block);
      if (own == nullptr) return false;
      // Of an index whose counts do not add up, a server keeps only the first sequence.
      return own->is_consistent ? own->IsRemoved(it.sequence) : it.sequence < own->first.sequence;
    });
    const uint64_t end = EndAfterDamage();
    const auto is_cut = [&](const HeldMessage& it) {
      return it.sequence > std::min(end, ReadUpTo(it.block));
    };
    fates_.RemoveIf(Removal::kDeleted,
                    [&](const HeldMessage& it) { return is_cut(it) && IsProvenRemoved(it); });
    fates_.RemoveIf(Removal::kBehindDamage, is_cut);
  }

  // A kill loses the record of an acknowledged message's removal if the server has dropped the
  // block with its tombstone, or if 2.9 has not yet written the index. A replica learns of the
  // removal again from the Raft log of the consumer.
  void FindFinished() {
    const bool is_index_current = files_.is_index_intact && !scan_.has_grown;
    if (rules_.retention == Retention::kLimits || rules_.is_replica || is_index_current) return;
    const bool may_skip = MaySkipMessages(files_);
    const std::set<uint64_t> settled = SettledBlocks(files_);
    const uint64_t end_of_lost = EndOfLostTombstones(files_, scan_);
    fates_.ForEach([&](const HeldMessage& it, std::optional<Removal> removal) {
      if (removal || !it.marks().is_acknowledged || WasRemoved(it)) return;
      const auto own = files_.block_indexes.find(it.block.number);
      const bool is_record_lost = own != files_.block_indexes.end()
                                      ? own->second.last_hash != it.block.last_hash
                                      : it.sequence <= end_of_lost;
      if (!is_record_lost && settled.contains(it.block.number)) return;
      if (is_record_lost && !may_skip) {
        finished_.Add(it.sequence);
      } else if (is_record_lost || !may_skip) {
        possibly_finished_.Add(it.sequence);
      }
    });
  }

  bool WasRemoved(const HeldMessage& it) const {
    return IsProvenRemoved(it) || scan_.evictions.likely.Contains(it.sequence) ||
           finished_.Contains(it.sequence);
  }

  bool IsProvenRemoved(const HeldMessage& it) const {
    if (scan_.tombstones.Contains(it.sequence) || scan_.evictions.rolled_up.Contains(it.sequence))
      return true;
    const bool has_index = files_.is_index_intact || !files_.block_indexes.empty();
    return has_index && !scan_.indexed.Contains(it.sequence) &&
           files_.IsRemoved(it.block.number, it.sequence);
  }

  // Returns what the limits left while the server ran, if that can be more than they leave at its
  // start. Removed messages did not count then, and the limit per subject applied first.
  std::optional<MessageFates> FatesBeforeStart(bool has_totals, bool has_per_subject) const {
    if (index_ == IndexUse::kAccepted || (!has_totals && !has_per_subject)) return std::nullopt;
    MessageFates before = fates_;
    before.RemoveIf(Removal::kDeleted, [&](const HeldMessage& it) {
      return WasRemoved(it) || scan_.evictions.possible.Contains(it.sequence) ||
             possibly_finished_.Contains(it.sequence);
    });
    if (before.served() == fates_.served() && has_totals != has_per_subject) return std::nullopt;
    if (has_per_subject) ApplyLimitPerSubject(before, Removal::kOverLimit);
    if (has_totals) ApplyTotalLimits(before, Removal::kOverLimit);
    return before;
  }

  // Returns the messages that a limit may have spared, because the record of a deletion is lost.
  // Under the history of a bucket or a limit of one, no deletion saves an older message.
  Sequences UncertainEvictions() const {
    const uint64_t per_subject = rules_.max_messages_per_subject;
    const bool is_keyed = per_subject == 1 || (per_subject > 0 && rules_.is_bucket);
    const bool may_have_dropped_tombstones = !is_keyed && scan_.damage.empty() &&
                                             scan_.missing.empty() &&
                                             rules_.retention == Retention::kLimits &&
                                             !rules_.is_replica && files_.block_indexes.empty();
    uint64_t end = may_have_dropped_tombstones ? EndOfLostTombstones(files_, scan_) : 0;
    if (HasLostIndexesInUpgrade(files_)) end = UINT64_MAX;
    // A stream that refuses new messages exceeds a total limit if a kill has undone removals.
    const bool is_about_totals = end != UINT64_MAX && rules_.discards_new &&
                                 (rules_.max_messages > 0 || rules_.max_bytes > 0) &&
                                 release_ < release::kHasStreamIndex;
    if (is_about_totals) end = UINT64_MAX;
    if (end == 0) return {};
    MessageFates loaded = fates_;
    if (per_subject > 0)
      ApplyLimitPerSubject(loaded, Removal::kOverLimit, is_keyed || is_about_totals ? 0 : end);
    Sequences uncertain;
    loaded.ForEach([&](const HeldMessage& it, std::optional<Removal> removal) {
      if (!removal && it.sequence < end && !IsProvenRemoved(it)) uncertain.Add(it.sequence);
    });
    return is_about_totals ? uncertain.Without(finished_) : uncertain;
  }

  void ApplyLimitsAndAge() {
    const bool is_indexed = index_ == IndexUse::kAccepted ||
                            std::ranges::none_of(scan_.blocks, [&](const BlockScan& block) {
                              return IsRebuilt(block);
                            });
    const Removal removal = is_indexed ? Removal::kLoweredLimit : Removal::kOverLimit;
    const bool has_totals = (rules_.max_messages > 0 || rules_.max_bytes > 0) &&
                            (!rules_.discards_new || release_ < release::kHasStreamIndex);
    const bool has_per_subject = rules_.max_messages_per_subject > 0;
    if (!is_indexed && (has_totals || has_per_subject)) uncertain_ = UncertainEvictions();
    const auto before = FatesBeforeStart(has_totals, has_per_subject);
    if (has_totals) ApplyTotalLimits(fates_, removal);
    // Both of these remove the oldest messages, so their order changes only the reason.
    if (has_per_subject && rules_.discards_new_per_subject) {
      ApplyLimitPerSubject(fates_, Removal::kOverFullSubject);
      fates_.RelabelIf(Removal::kOverFullSubject, removal,
                       [&](const HeldMessage& it) { return IsProvenRemoved(it); });
    } else if (has_per_subject) {
      ApplyLimitPerSubject(fates_, removal);
    }
    if (before) fates_.Relabel(removal, Removal::kDisplaced, *before);
    if (scan_.log.tail.group != nullptr && start_.log != LogUse::kNone) ReplayLog();
    if (rules_.max_age_ns > 0) RemoveTooOld();
  }

  uint64_t LastOfLog() const {
    if (start_.log == LogUse::kNone) return 0;
    const LogTail& tail = scan_.log.tail;
    if (tail.group == nullptr) return 0;
    const uint64_t last = start_.log == LogUse::kAll ? tail.last.sequence : tail.committed_last;
    return last > tail.stored_last.sequence ? last : 0;
  }

  // The limits apply after each message, so they alternate with the removals.
  void ReplayLog() {
    const LogScan& log = scan_.log;
    const auto apply_limits = [&] {
      if (log.block.messages.empty()) return;
      if (rules_.max_messages_per_subject > 0) ApplyLimitPerSubject(fates_, Removal::kOverLimit);
      if (!rules_.discards_new) ApplyTotalLimits(fates_, Removal::kOverLimit);
    };
    for (const auto& stage : log.stages) {
      fates_.AdmitLogged(std::min(stage.first, LastOfLog()));
      // Where the order within a stage is not known, a limit must not remove too much.
      if (log.stage_width == 1) apply_limits();
      fates_.RemoveIf(Removal::kDeleted, [&](const HeldMessage& it) {
        // Before 2.10, a node that starts takes nothing from its own snapshot.
        if (release_ < release::kHasStreamIndex && log.removed_by_snapshot.Contains(it.sequence))
          return false;
        return stage.second.Contains(it.sequence) &&
               (start_.log == LogUse::kAll || !log.removed_if_committed.Contains(it.sequence));
      });
    }
    fates_.AdmitLogged(LastOfLog());
    apply_limits();
    if (log.initially_purged.empty() || !RepeatsInitialPurge()) return;
    fates_.RemoveIf(Removal::kReplayedPurge, [&](const HeldMessage& it) {
      return log.initially_purged.Contains(it.sequence);
    });
  }

  // The purge of an empty stream ends before sequence 1, which these releases take for no end.
  bool RepeatsInitialPurge() const {
    return (release_ >= release::kPurgesUpToSequence &&
            release_ < release::kBoundsInitialPurge12) ||
           (release_ >= release::kIndexVersion4 && release_ < release::kBoundsInitialPurge14);
  }

  void RemoveTooOld() {
    const bool keeps_forever =
        rules_.has_delete_markers && release_ >= release::kKeepsFirstSequence11;
    bool is_leading = true;
    fates_.Update([&](const HeldMessage& it) -> std::optional<Removal> {
      is_leading = is_leading && it.marks().is_too_old;
      if (!is_leading || (it.marks().lives_forever && keeps_forever)) return std::nullopt;
      return it.marks().lives_forever ? Removal::kTooOldForever : Removal::kTooOld;
    });
  }

  bool PurgesAtFirstSequence() const {
    if (rules_.first_sequence == 0 || release_ < release::kHasStreamIndex) return false;
    const bool is_strict =
        release_ >= release::kKeepsFirstSequence11 ||
        (release_ >= release::kKeepsFirstSequence10 && release_ < release::kMessageTtl);
    const uint64_t first = fates_.FirstServed();
    return is_strict ? first < rules_.first_sequence : first <= rules_.first_sequence;
  }

  // Only a cluster removes the jobs that the consumers of a work queue are done with.
  bool ChecksWorkQueue() const {
    return rules_.retention == Retention::kWorkQueue && start_.log != LogUse::kNone &&
           (rules_.is_replica ||
            (rules_.is_in_cluster && release_ >= release::kChecksQueuesInCluster));
  }

  // A starting consumer of the earlier releases forgets the dead letters below its ack floor. The
  // later ones remember them, but in a cluster they cut an interest stream off at the lowest floor.
  bool DeletesDeadLetters() const {
    const bool forgets =
        release_ < release::kKeepsDeadLetters12 ||
        (release_ >= release::kIndexVersion4 && release_ < release::kKeepsDeadLetters14);
    if (rules_.retention == Retention::kInterest)
      return release_ >= release::kChecksEachInterest && (forgets || rules_.is_in_cluster);
    return forgets && ChecksWorkQueue() && release_ >= release::kChecksQueuesInCluster;
  }

  void RemoveAcknowledged() {
    if (rules_.retention == Retention::kWorkQueue && rules_.is_replica) {
      return fates_.RemoveIf(Removal::kAcknowledged,
                             [](const HeldMessage& it) { return it.marks().is_acknowledged; });
    }
    if (release_ >= release::kPurgesUpToAckFloor && release_ < release::kChecksEachInterest)
      PurgeUpToAckFloor();
    // A cluster repeats the acknowledgements in the Raft logs of the consumers.
    const bool replays_acks = scan_.log.tail.group != nullptr && start_.log != LogUse::kNone;
    if (release_ < release::kChecksEachInterest && !replays_acks) return;
    const bool counts_single_acks =
        replays_acks || release_ >= release::kSingleAcks12 ||
        (release_ >= release::kSingleAcks11 && release_ < release::kIndexVersion3);
    fates_.RemoveIf(Removal::kAcknowledged, [&](const HeldMessage& it) {
      return it.marks().is_acknowledged && (counts_single_acks || it.marks().is_below_ack_floor);
    });
  }

  // The server looks for the lowest ack floor, but visits the consumers in a random order, and
  // begins anew after one whose floor is zero. It can then arrive at the floor of any other one.
  void PurgeUpToAckFloor() {
    std::vector<uint64_t> floors;
    floors.reserve(files_.consumers.size());
    for (const ConsumerFiles& consumer : files_.consumers)
      floors.push_back(consumer.state ? consumer.state->acknowledged.stream : 0);
    if (floors.empty()) return;
    const uint64_t lowest = std::ranges::min(floors);
    const uint64_t floor = lowest == 0 ? std::ranges::max(floors) : lowest;
    if (floor <= fates_.FirstServed()) return;
    fates_.Update([&](const HeldMessage& it) -> std::optional<Removal> {
      if (it.sequence > floor) return std::nullopt;
      const bool is_needed = it.sequence > lowest && !it.marks().is_acknowledged;
      return is_needed ? Removal::kIgnoredConsumer : Removal::kAcknowledged;
    });
  }

  uint64_t LastSequence() const {
    uint64_t last = rules_.first_sequence > 0 ? rules_.first_sequence - 1 : 0;
    for (const BlockScan& block : scan_.blocks) {
      last = std::max(last, std::min(block.highest.sequence, ReadUpTo(block)));
      const BlockIndex* own = OwnIndexOf(block);
      if (own != nullptr && (!IsRebuilt(block) || block.messages.empty()))
        last = std::max(last, own->last.sequence);
    }
    const bool lacks_file = std::ranges::any_of(scan_.missing, [](const MissingMessages& it) {
      return it.cause != MissingMessages::Cause::kShortFile &&
             it.cause != MissingMessages::Cause::kEmptyFile;
    });
    const bool keeps_last =
        index_ == IndexUse::kStale && (lacks_file || release_ >= release::kKeepsIndexedEnd);
    if (index_ == IndexUse::kAccepted || keeps_last)
      last = std::max(last, files_.index->last.sequence);
    return last;
  }

  // Whether 2.9 has stopped cleanly, but has left a block index that it rejects itself.
  bool HasOnlyMiscounted() const {
    return release_ < release::kHasStreamIndex && !files_.has_index_file &&
           std::ranges::all_of(
               scan_.blocks,
               [&](const BlockScan& block) {
                 const auto own = files_.block_indexes.find(block.number);
                 return own != files_.block_indexes.end() &&
                        own->second.last_hash == block.last_hash;
               });
  }

  std::optional<Doubt> DoubtAboutServed(const HeldMessage& it) const {
    if (IsProvenRemoved(it)) return Doubt::kRemoved;
    if (scan_.evictions.likely.Contains(it.sequence)) return Doubt::kLikelyEvicted;
    if (finished_.Contains(it.sequence)) return Doubt::kAcknowledged;
    if (scan_.evictions.possible.Contains(it.sequence)) return Doubt::kPossiblyEvicted;
    if (possibly_finished_.Contains(it.sequence)) return Doubt::kPossiblyAcknowledged;
    return std::nullopt;
  }

  Recovery Collect() {
    const Evictions& evictions = scan_.evictions;
    Recovery recovery{index_};
    Doubts doubts;
    fates_.ForEach([&](const HeldMessage& it, std::optional<Removal> removal) {
      if (removal == Removal::kOverLimit && uncertain_.Contains(it.sequence))
        doubts[Doubt::kLikelyEvicted].Add(it.sequence);
      // A message that was gone already cannot expire or be lost.
      if (removal && !WasGoneBefore(*removal) && evictions.likely.Contains(it.sequence)) {
        if (IsLoss(*removal) && !IsProvenRemoved(it))
          doubts[Doubt::kLikelyEvicted].Add(it.sequence);
        removal = Removal::kOverLimit;
      }
      (removal ? recovery.removed[*removal] : recovery.served).Add(it.sequence);
      if (removal || index_ == IndexUse::kAccepted || &it.block == &scan_.log.block) return;
      if (WasRemoved(it)) recovery.returned.Add(it.sequence);
      if (const auto doubt = DoubtAboutServed(it)) doubts[*doubt].Add(it.sequence);
    });
    // A server that has encrypted the blocks but not the index has not used that index since.
    if ((files_.is_index_clear || HasOnlyMiscounted()) && !start_.converts &&
        scan_.damage.empty() && recovery.Count(Removal::kDisplaced) == 0) {
      recovery.returned_earlier = recovery.returned.Without(evictions.likely).Without(finished_);
      recovery.returned = recovery.returned.Without(recovery.returned_earlier);
    }
    recovery.doubts = DoubtsAbout(AllIn(doubts).Without(recovery.returned_earlier), doubts);
    recovery.last_before_log = LastSequence();
    const uint64_t last = recovery.last_sequence = std::max(recovery.last_before_log, LastOfLog());
    recovery.first_sequence =
        recovery.served.empty() ? (last == 0 ? 0 : last + 1) : recovery.served.first();
    return recovery;
  }

  const StreamFiles& files_;
  const StreamScan& scan_;
  const StreamRules& rules_;
  const StartConditions start_;
  const Release release_;
  const IndexUse index_;
  MessageFates fates_;
  // The messages that consumers have acknowledged, although no file records their removal.
  Sequences finished_;
  Sequences possibly_finished_;
  Sequences uncertain_;  // See UncertainEvictions.
};

}  // namespace

std::vector<Release> ReleasesToTry(const Release& first, const Release& last) {
  std::vector<Release> releases = {first};
  for (const Release& change : release::kRecoveryChanges) {
    if (first < change && change <= last) releases.push_back(change);
  }
  return releases;
}

bool WasGoneBefore(Removal removal) { return removal <= Removal::kOverLimit; }
bool IsLoss(Removal removal) { return removal >= Removal::kDisplaced; }

const char* Explain(Removal removal) {
  switch (removal) {
    case Removal::kDeleted:
      return "a server has deleted it";
    case Removal::kOverLimit:
    case Removal::kLoweredLimit:
      return "a server removes it at its start, because the stream is over a limit";
    case Removal::kTooOld:
      return "a server removes it at its start, because it is older than max_age";
    case Removal::kPastTtl:
      return "a server removes it at its start, because its Nats-TTL has expired";
    case Removal::kAcknowledged:
      return "a server removes it at its start, because all consumers have acknowledged it";
    case Removal::kDisplaced:
      return "a server loses it at its start, because it counts overwritten or deleted messages "
             "against a limit such as max_msgs or max_bytes";
    case Removal::kOverFullSubject:
      return "a server deletes it at its start, because its subject is over max_msgs_per_subject, "
             "although the stream should discard only new messages";
    case Removal::kTooOldForever:
      return "a server removes it at its start by max_age, although its Nats-TTL is never";
    case Removal::kBehindDamage:
      return "a server does not read it, because it follows damage in the stream";
    case Removal::kFirstSequence:
      return "a server purges the stream at its start, because it does not begin above first_seq";
    case Removal::kReplayedPurge:
      return "a server deletes it at its start, because it repeats a purge from the Raft log that "
             "was made while the stream was still empty";
    case Removal::kIgnoredConsumer:
      return "a server can delete it at any start, because it may overlook a consumer that has "
             "acknowledged nothing";
    case Removal::kDeadLetter:
      return "a server deletes it at its start, because it has reached max_deliver and its "
             "consumer has acknowledged a later message";
  }
  return "";
}

uint64_t Recovery::Count(Removal removal) const {
  const auto found = removed.find(removal);
  return found == removed.end() ? 0 : found->second.size();
}

std::optional<Removal> Recovery::RemovalOf(uint64_t sequence) const {
  for (const auto& [removal, sequences] : removed) {
    if (sequences.Contains(sequence)) return removal;
  }
  return std::nullopt;
}

Sequences Recovery::Held() const {
  std::vector<const Sequences*> held = {&served};
  for (const auto& [removal, sequences] : removed) {
    if (!WasGoneBefore(removal)) held.push_back(&sequences);
  }
  return Sequences::UnionOf(held);
}

Recovery Recover(const StreamFiles& files, const StreamScan& scan, const StartConditions& start) {
  return Recoverer(files, scan, start).Run();
}

}  // namespace atrest::stores::jetstream
