#include "harness/conformance/oracles/stan/channel_ledger.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/scenario/sql.h"
#include "harness/stores/content_digest.h"

namespace atrest::judge {
namespace {

using verdict::Bound;
using verdict::Effect;
using MaybeBound = std::optional<Bound>;

bool BeginsLikeCiphertext(std::string_view payload) {
  return !payload.empty() && (payload[0] == 1 || payload[0] == 2);
}

bool NeedsOtherKey(const LedgerEntry& entry, const std::string& key) {
  return !entry.key.empty() && entry.key != key;
}

// The bound that says why 0.25.6 fails to decrypt an intact message; empty if it does not.
MaybeBound DecryptionObstacle(const LedgerEntry& entry, const std::string& key) {
  if (key.empty()) return std::nullopt;
  if (entry.is_explicit_empty) return Bound::kExplicitEmpty;
  return entry.looks_encrypted ? Bound::kLooksEncrypted : MaybeBound();
}

}  // namespace

// One read. Its impacts group the messages that have the same effect and the same bound.
class ChannelLedger::Comparison {
 public:
  Comparison(const ChannelLedger& ledger, const std::string& key, bool knows_envelope)
      : ledger_(ledger),
        entries_(ledger.entries_),
        key_(key),
        knows_envelope_(knows_envelope),
        is_delivered_(entries_.size()) {
    for (size_t i = 0; i < entries_.size(); ++i) {
      if (!entries_[i].has_sequence) unplaced_.emplace(entries_[i].digest, i);
      if (!entries_[i].is_acked) ++unacked_;
    }
  }

  void Deliver(const verdict::Delivery& delivery) {
    const uint64_t sequence = delivery.sequence;
    const bool is_tampered = ledger_.has_forged_end_ || ledger_.tampered_.contains(sequence);
    const uint64_t digest = disktruth::ContentDigest(AsBytes(delivery.payload));
    if (!sequences_.insert(sequence).second) {
      if (delivery.redelivered) return;
      // A subscription that begins at a displaced message is sent back to it again and again.
      if (!is_tampered && delivered_unplaced_.contains({sequence, digest})) {
        const auto tampered = ledger_.tampered_.empty() ? MaybeBound() : Bound::kTampered;
        return Note(Effect::kSequenceReused, unacked_ > 0 ? Bound::kDisplaced : tampered,
                    {.sequence = sequence});
      }
      if (is_tampered) ++tampered_repeats_;
      const auto displaced =
          !is_tampered && ++repeats_ <= unacked_ ? Bound::kDisplaced : MaybeBound();
      Note(Effect::kSequenceReused, is_tampered ? Bound::kTampered : displaced,
           {.sequence = sequence});
    }
    const std::optional<size_t> placed = PlaceOf(sequence);
    if (placed && entries_[*placed].digest == digest) return Accept(*placed);
    if (const auto unplaced = TakeUnplaced(digest)) {
      delivered_unplaced_.emplace(sequence, digest);
      return Accept(*unplaced);
    }
    if (const auto renumbered = is_tampered ? std::nullopt : Renumbered(sequence, digest)) {
      Note(Effect::kSequenceReused, Bound::kEmpty, {.sequence = sequence});
      return Accept(*renumbered);
    }
    // A forged sequence does not show how far the subscription has come.
    if (placed) is_delivered_[*placed] = true;
    if (placed && !is_tampered) Accept(*placed);
    if (is_tampered && sequence > forged_) {
      const auto original = std::ranges::find(entries_, digest, &LedgerEntry::digest);
      if (original != entries_.end()) forged_from_ = std::min(forged_from_, original->sequence);
      forged_ = sequence;
    }
    // Without encryption, a server delivers the ciphertext, and nothing is lost.
    const bool may_be_encrypted = !placed || is_tampered || !entries_[*placed].key.empty();
    const bool has_own_envelope = !knows_envelope_ && placed && !entries_[*placed].key.empty();
    if (key_.empty() && may_be_encrypted &&
        (has_own_envelope || BeginsLikeCiphertext(delivery.payload)))
      return;
    const LedgerEntry entry = placed ? entries_[*placed] : LedgerEntry{.sequence = sequence};
    const auto oversized = entry.is_oversized ? Bound::kOversized : MaybeBound();
    Note(Effect::kMessagesAltered, is_tampered ? Bound::kTampered : oversized, entry);
  }

  // Accounts for the messages that `read` asked for and did not get.
  void FindMissing(const scenario::Read& read, bool is_cut) {
    MaybeBound blocked;  // The bound of the messages after one that ends the subscription.
    size_t displacing = 0;
    for (size_t i = 0; i < (is_cut ? end_ : entries_.size()); ++i) {
      const LedgerEntry& entry = entries_[i];
      if (!entry.is_acked) ++displacing;
      if (is_delivered_[i] || !IsAskedFor(read, entry)) continue;
      const MaybeBound obstacle = DecryptionObstacle(entry, key_);
      const bool is_locked = NeedsOtherKey(entry, key_);
      if (entry.is_owed && !is_locked) NoteMissing(entry, blocked, displacing);
      if (i < end_ || !entry.is_listed || blocked) continue;
      if (entry.is_tampered || obstacle) blocked = Bound::kAfterUnreadable;
      if (is_locked) blocked = Bound::kAfterOtherKey;
    }
  }

  std::vector<verdict::Impact> TakeImpacts() {
    std::vector<verdict::Impact> impacts;
    for (auto& [kind, impact] : impacts_) {
      std::ranges::sort(impact.sequences);
      impacts.push_back(std::move(impact));
    }
    return impacts;
  }

 private:
  std::optional<size_t> PlaceOf(uint64_t sequence) const {
    const auto found = std::ranges::lower_bound(entries_, sequence, {}, &LedgerEntry::sequence);
    if (found == entries_.end() || found->sequence != sequence || !found->has_sequence)
      return std::nullopt;
    return static_cast<size_t>(found - entries_.begin());
  }

  // Of several messages with one payload, those that must be there come first.
  std::optional<size_t> TakeUnplaced(uint64_t digest) {
    const auto [first, last] = unplaced_.equal_range(digest);
    if (first == last) return std::nullopt;
    const auto owed =
        std::find_if(first, last, [&](const auto& one) { return entries_[one.second].is_owed; });
    return unplaced_.extract(owed == last ? first : owed).mapped();
  }

  // The message, if the sequences have begun again after all earlier messages had been removed.
  std::optional<size_t> Renumbered(uint64_t sequence, uint64_t digest) const {
    const auto owed = std::ranges::find_if(entries_, &LedgerEntry::is_owed);
    const auto removed = static_cast<size_t>(owed - entries_.begin());
    if (removed == 0 || sequence == 0 || sequence > entries_.size() - removed) return std::nullopt;
    const size_t at = removed + sequence - 1;
    return entries_[at].digest == digest ? std::optional(at) : std::nullopt;
  }

  void Accept(size_t at) {
    is_delivered_[at] = true;
    end_ = std::max(end_, at + 1);
    if (entries_[at].is_over_limit) Note(Effect::kMessagesBack, Bound::kOverLimit, entries_[at]);
  }

  bool IsAskedFor(const scenario::Read& read, const LedgerEntry& entry) const {
    using scenario::From;
    if (read.from == From::kLast) return ledger_.knows_next_sequence_ && &entry == &entries_.back();
    if (read.from == From::kSequence) return entry.has_sequence && entry.sequence >= read.sequence;
    return read.from == From::kFirst;
  }

  // Each unacknowledged message can take the place of one later message. So can each record that
  // tampering has cut from the index, if its sequence was then delivered twice.
  void NoteMissing(const LedgerEntry& entry, MaybeBound blocked, size_t& displacing) {
    const MaybeBound obstacle = DecryptionObstacle(entry, key_);
    if (entry.is_tampered) return Note(Effect::kMessagesLost, Bound::kTampered, entry);
    if (blocked || obstacle)
      return Note(Effect::kMessagesUndelivered, obstacle ? obstacle : blocked, entry);
    if (entry.has_sequence && entry.sequence > forged_from_ && entry.sequence < forged_)
      return Note(Effect::kMessagesUndelivered, Bound::kBelowForged, entry);
    if (displacing == 0 && tampered_repeats_ > 0 && !entry.has_sequence) {
      --tampered_repeats_;
      return Note(Effect::kMessagesLost, Bound::kTampered, entry);
    }
    Note(Effect::kMessagesLost, displacing > 0 ? Bound::kDisplaced : MaybeBound(), entry);
    if (displacing > 0) --displacing;
  }

  void Note(Effect effect, MaybeBound bound, const LedgerEntry& entry) {
    const verdict::Impact first{.effect = effect, .first_step = entry.step, .last_step = 0};
    verdict::Impact& impact =
        impacts_.try_emplace({effect, bound ? NameOf(*bound) : ""}, first).first->second;
    if (bound) impact.bounds.insert(*bound);
    impact.sequences.push_back(entry.sequence);
    impact.first_step = std::min(impact.first_step, entry.step);
    impact.last_step = std::max(impact.last_step, entry.step);
  }

  const ChannelLedger& ledger_;
  const std::vector<LedgerEntry>& entries_;
  const std::string& key_;
  const bool knows_envelope_;
  std::vector<bool> is_delivered_;
  std::multimap<uint64_t, size_t> unplaced_;  // The entries without a sequence, by their digests.
  std::set<uint64_t> sequences_;              // Of the deliveries so far.
  size_t end_ = 0;                            // No entry from this one on was delivered.
  size_t unacked_ = 0;
  size_t repeats_ = 0;
  size_t tampered_repeats_ = 0;
  std::set<std::pair<uint64_t, uint64_t>> delivered_unplaced_;  // Sequences with their digests.
  // A message was delivered under the second sequence instead of the first.
  uint64_t forged_from_ = UINT64_MAX;
  uint64_t forged_ = 0;
  std::map<std::pair<Effect, std::string>, verdict::Impact> impacts_;
};

void ChannelLedger::Add(LedgerEntry entry, std::string_view payload) {
  constexpr size_t kRecordOverheadMax = 1100;  // Mostly the longest name that a table holds.
  if (entry.sequence == 0) entry.sequence = entries_.empty() ? 1 : entries_.back().sequence + 1;
  if (payload.empty()) entry.key.clear();
  knows_next_sequence_ = knows_next_sequence_ && entry.is_acked;
  entry.has_sequence = knows_next_sequence_;
  entry.is_tampered = has_forged_end_;
  entry.digest = disktruth::ContentDigest(AsBytes(payload));
  entry.looks_encrypted = entry.key.empty() && BeginsLikeCiphertext(payload);
  entry.is_oversized = payload.size() + kRecordOverheadMax > scenario::kMysqlBlobBytes;
  entries_.push_back(std::move(entry));
}

void ChannelLedger::KeepNewest(uint64_t count) {
  for (size_t i = 0; entries_.size() - i > count; ++i) {
    entries_[i].is_owed = false;
    if (knows_next_sequence_) entries_[i].is_over_limit = true;
  }
}

void ChannelLedger::OweNothing(bool may_be_deleted) {
  for (LedgerEntry& entry : entries_) entry.is_owed = false;
  if (may_be_deleted) knows_next_sequence_ = false;
}

void ChannelLedger::NoteTampering(const StoredChannel& before, const StoredChannel& after) {
  if (before.subscriptions != after.subscriptions) has_tampered_subscriptions_ = true;
  const std::set<uint64_t> changed = ChangedSequences(before, after);
  if (changed.empty()) return;
  tampered_.insert(changed.begin(), changed.end());
  if (before.last != after.last) {
    knows_next_sequence_ = false;
    // A server rebuilds the index around a forged last sequence. It finds an entry by its position,
    // which then no longer follows from the sequence.
    if (changed.contains(before.last) && changed.contains(after.last)) has_forged_end_ = true;
  }
  for (LedgerEntry& entry : entries_) {
    if (entry.has_sequence && !changed.contains(entry.sequence) && !has_forged_end_) continue;
    entry.is_tampered = true;
    entry.is_listed = !entry.has_sequence || after.listed.contains(entry.sequence);
  }
}

std::vector<verdict::Impact> ChannelLedger::Compare(const scenario::Read& read,
                                                    const verdict::Read& seen,
                                                    const std::string& key,
                                                    bool knows_envelope) const {
  Comparison comparison(*this, key, knows_envelope);
  for (const verdict::Delivery& delivery : seen.deliveries) comparison.Deliver(delivery);
  comparison.FindMissing(read, seen.deliveries.size() >= read.max);
  return comparison.TakeImpacts();
}

std::set<std::string> ChannelLedger::Keys() const {
  std::set<std::string> keys;
  for (const LedgerEntry& entry : entries_) {
    if (entry.is_owed && (!entry.key.empty() || entry.looks_encrypted)) keys.insert(entry.key);
  }
  return keys;
}

std::vector<scenario::Read> ChannelLedger::ReadsUnder(const std::string& key,
                                                      const std::string& channel) const {
  std::vector<scenario::Read> reads;
  bool continues = false;
  for (const LedgerEntry& entry : entries_) {
    const bool is_readable =
        !entry.is_tampered && !NeedsOtherKey(entry, key) && !DecryptionObstacle(entry, key);
    if (is_readable && !entry.has_sequence) {
      reads.push_back({channel});
      break;
    }
    if (is_readable && !continues)
      reads.push_back({channel, scenario::From::kSequence, entry.sequence, /*max=*/0});
    if (is_readable) ++reads.back().max;
    continues = is_readable;
  }
  return reads;
}

}  // namespace atrest::judge
