// Measures harm to a stream, so that it can be held against the bounds of a known defect.
#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "harness/conformance/oracles/model/jetstream/stream.h"
#include "harness/scenario/history_facts.h"

namespace atrest::oracle {
namespace {

verdict::Bounds BoundsOfRemoval(Removal removal) {
  switch (removal) {
    case Removal::kDeleted:
    case Removal::kErased:
    case Removal::kAcknowledged:
      return {Bound::kDeleted};
    case Removal::kPurged:
    case Removal::kRollup:
      return {Bound::kPurged};
    case Removal::kMessageLimit:
    case Removal::kByteLimit:
      return {Bound::kOverLimit};
    case Removal::kSubjectLimit:
      return {Bound::kOverLimit, Bound::kOverSubjectLimit};
    default:
      return {};
  }
}

// Whether a total limit removes the message if it counts all later ones, of which some were removed
// for `reason`. A server that rebuilds its index applies the total limits first.
bool IsCrowdedOut(const MessageLog& log, uint64_t sequence, Bound reason) {
  uint64_t count = 0;
  uint64_t bytes = 0;
  bool has_removed = false;
  for (auto at = log.all().lower_bound(sequence); at != log.all().end(); ++at) {
    ++count;
    bytes += at->second.MaxSize();
    has_removed = has_removed || BoundsOfRemoval(at->second.removal).contains(reason);
  }
  const MessageLog::Limits& limits = log.limits();
  return has_removed && ((limits.messages != 0 && count > limits.messages) ||
                         (limits.bytes != 0 && bytes > limits.bytes));
}

// Whether the limit per subject removes all the messages if it also counts later, deleted ones.
bool AreCrowdedInSubject(const MessageLog& log, const std::vector<uint64_t>& sequences) {
  const uint64_t limit = log.limits().per_subject;
  if (limit == 0) return false;
  std::map<std::string_view, uint64_t> counts;
  return std::all_of(log.all().rbegin(), log.all().rend(), [&](const auto& numbered) {
    const StreamMessage& message = numbered.second;
    uint64_t& count = counts[message.subject];
    if (std::ranges::binary_search(sequences, numbered.first)) return ++count > limit;
    if (log.IsPresent(numbered.first) || BoundsOfRemoval(message.removal).contains(Bound::kDeleted))
      ++count;
    return true;
  });
}

// Whether those of the `former` limits that have been raised since would remove all the messages.
// Removed messages count, because a replica may have applied the limits before their removal.
bool AreOverFormerLimits(const MessageLog& log, const MessageLog::Limits& former,
                         const std::vector<uint64_t>& sequences, int64_t now_ms) {
  using Limits = MessageLog::Limits;
  const auto exceeds = [&](auto amount, auto limit) {
    const auto current = log.limits().*limit;
    return former.*limit != 0 && (current == 0 || current > former.*limit) &&
           amount > former.*limit;
  };
  uint64_t count = 0;
  uint64_t bytes = 0;
  std::map<std::string_view, uint64_t> by_subject;
  return std::all_of(log.all().rbegin(), log.all().rend(), [&](const auto& numbered) {
    const StreamMessage& message = numbered.second;
    ++count;
    bytes += message.MaxSize();
    return exceeds(++by_subject[message.subject], &Limits::per_subject) ||
           exceeds(count, &Limits::messages) || exceeds(bytes, &Limits::bytes) ||
           exceeds(now_ms + StepClock::kStallMs - message.stored.allowed_ms, &Limits::age_ms) ||
           !std::ranges::binary_search(sequences, numbered.first);
  });
}

// Whether the messages lie in one run of removed ones, which may have had a block to itself.
bool MayHaveEmptiedBlock(const MessageLog& log, const std::vector<uint64_t>& sequences) {
  constexpr uint64_t kFullBlockMin = 24'000;  // Tombstones may take up the rest of the smallest.
  uint64_t bytes = 0;
  for (const auto& [sequence, message] : log.all()) {
    bytes += message.MaxSize();  // The message after the run may be what has closed the block.
    if (message.presence == Presence::kGone) continue;
    if (sequence >= sequences.front()) return sequence > sequences.back() && bytes >= kFullBlockMin;
    bytes = 0;
  }
  return bytes >= kFullBlockMin;
}

}  // namespace

std::vector<verdict::Impact> JetstreamStream::ImpactsOf(verdict::Effect effect,
                                                        std::vector<uint64_t> sequences) const {
  if (sequences.empty()) {
    verdict::Impact impact{effect, name_};
    if (log_.at_least().count == 0) impact.bounds.insert(Bound::kEmpty);
    return {impact};
  }
  std::ranges::sort(sequences);
  if (std::ranges::any_of(sequences, [&](uint64_t one) { return log_.Find(one) == nullptr; }))
    return {{effect, name_, "", sequences}};
  std::vector<verdict::Impact> impacts;
  for (const uint64_t sequence : sequences) {
    const verdict::Bounds bounds = effect == verdict::Effect::kMessagesBack
                                       ? BoundsOfRemoval(log_.Find(sequence)->removal)
                                       : verdict::Bounds();
    auto alike = std::ranges::find(impacts, bounds, &verdict::Impact::bounds);
    if (alike == impacts.end()) alike = impacts.insert(alike, {effect, name_, "", {}, bounds});
    alike->sequences.push_back(sequence);
  }
  for (verdict::Impact& impact : impacts) {
    MeasureMessages(impact);
    MeasureCauses(impact);
  }
  return impacts;
}

void JetstreamStream::MeasureMessages(verdict::Impact& impact) const {
  MessageLog::Sequences others;
  for (const uint64_t sequence : log_.live()) {
    if (log_.IsPresent(sequence)) others.insert(sequence);
  }
  uint64_t bytes = 0;
  for (const uint64_t sequence : impact.sequences) {
    bytes += log_.Find(sequence)->MinSize();
    others.erase(sequence);
  }
  verdict::MeasurePosition(others, bytes, scenario::BlockBytesMax(config_), impact);
  if (impact.sequences.back() < last_) impact.bounds.insert(Bound::kNotNewest);
  impact.first_step = log_.Find(impact.sequences.front())->stored.step;
  impact.last_step = log_.Find(impact.sequences.back())->stored.step;
}

void JetstreamStream::MeasureCauses(verdict::Impact& impact) const {
  std::set<std::string_view> thinned_subjects;
  int64_t last_removal_ms = 0;
  for (const auto& [sequence, message] : log_.all()) {
    if (message.removal == Removal::kUnknown) continue;
    last_removal_ms = std::max(last_removal_ms, message.changed_ms);
    if (!BoundsOfRemoval(message.removal).contains(Bound::kOverLimit))
      thinned_subjects.insert(message.subject);
  }
  verdict::Bounds bounds = {Bound::kCopies, Bound::kSubjectOfRemoval, Bound::kRemovedEarlier,
                            Bound::kDeadLetters};
  for (const uint64_t sequence : impact.sequences) {
    const StreamMessage& message = *log_.Find(sequence);
    const auto has_given_up = [&](const auto& named) { return named.second.HasGivenUp(sequence); };
    if (message.link == StreamMessage::kNoLink) bounds.erase(Bound::kCopies);
    if (!thinned_subjects.contains(message.subject)) bounds.erase(Bound::kSubjectOfRemoval);
    if (message.presence != Presence::kGone || message.changed_ms >= last_removal_ms)
      bounds.erase(Bound::kRemovedEarlier);
    if (std::ranges::none_of(consumers_, has_given_up)) bounds.erase(Bound::kDeadLetters);
  }
  const auto is_open = [&](uint64_t sequence) {
    return std::ranges::any_of(
        consumers_, [&](const auto& named) { return named.second.AwaitsAckOf(sequence); });
  };
  const auto removes_them = [&](const MessageLog::Limits& former) {
    return AreOverFormerLimits(log_, former, impact.sequences, now_.allowed_ms);
  };
  if (impact.effect == verdict::Effect::kMessagesLost) {
    if (std::ranges::all_of(impact.sequences, is_open)) bounds.insert(Bound::kUnacknowledged);
    if (IsCrowdedOut(log_, impact.sequences.back(), Bound::kDeleted))
      bounds.insert(Bound::kCrowdedByDeleted);
    if (AreCrowdedInSubject(log_, impact.sequences)) bounds.insert(Bound::kCrowdedInSubject);
    if (std::ranges::any_of(former_limits_, removes_them)) bounds.insert(Bound::kOverFormerLimit);
  }
  if (MayHaveEmptiedBlock(log_, impact.sequences)) bounds.insert(Bound::kEmptiedBlock);
  if (IsCrowdedOut(log_, impact.sequences.back(), Bound::kOverSubjectLimit))
    bounds.insert(Bound::kCrowdedOut);
  const auto later = log_.all().upper_bound(impact.sequences.back());
  if (std::any_of(later, log_.all().end(), [&](const auto& it) { return IsCopied(it.first); }))
    bounds.insert(Bound::kBeforeCopied);
  impact.bounds.merge(bounds);
}

verdict::Impact JetstreamStream::ImpactOfWrong(const std::vector<verdict::Delivery>& deliveries,
                                               std::vector<uint64_t> wrong) const {
  std::ranges::sort(wrong);
  verdict::Impact impact{verdict::Effect::kMessagesRepeated, name_, "", wrong, {Bound::kOnce}};
  std::map<std::string_view, size_t> known;
  std::map<std::string_view, size_t> delivered;
  for (const auto& [sequence, message] : log_.all()) ++known[message.payload];
  for (const verdict::Delivery& delivery : deliveries) ++delivered[delivery.payload];
  for (const verdict::Delivery& delivery : deliveries) {
    if (!std::ranges::binary_search(wrong, delivery.sequence)) continue;
    // A repetition moves the later messages up. Only a copy may then still be on its way.
    const StreamMessage* due = log_.Find(delivery.sequence);
    const bool has_replaced =
        due != nullptr && due->link == StreamMessage::kNoLink && !delivered.contains(due->payload);
    if (known[delivery.payload] == 0 || has_replaced)
      impact.effect = verdict::Effect::kMessagesAltered;
    if (delivered[delivery.payload] > 2 * known[delivery.payload]) impact.bounds.clear();
  }
  return impact;
}

}  // namespace atrest::oracle
