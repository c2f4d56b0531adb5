// Compares the numbers that a server reports about a stream with what the model knows of it.
#include <algorithm>
#include <iterator>
#include <set>

#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "harness/conformance/oracles/model/jetstream/stream.h"

namespace atrest::oracle {
namespace {

uint64_t CountAbove(const std::vector<uint64_t>& ascending, uint64_t sequence) {
  return static_cast<uint64_t>(ascending.end() - std::ranges::upper_bound(ascending, sequence));
}

void CheckUnchanged(const verdict::StreamCounters& seen, const verdict::StreamCounters& before,
                    const NumberCheck& check) {
  const std::string kept = ", which no client has changed,";
  check.Equal(Bound::kByteCount, "the size in bytes" + kept, seen.bytes, before.bytes);
  check.Equal(Bound::kLastSequence, "the last sequence" + kept, seen.last, before.last);
  check.Require(
      seen.messages == 0 || seen.first != before.first || seen.first_time == before.first_time,
      Bound::kFirstTime, "the first time has changed");
}

}  // namespace

void JetstreamStream::NoteChange(const StepClock& now) {
  changed_ms_ = now.allowed_ms;
  counters_.reset();
}

// A mirror or a source may write at any time, if only to skip a sequence.
bool JetstreamStream::IsAtRest() const {
  return IsComplete() && links_.empty() && log_.at_least().count == log_.at_most().count;
}

std::vector<uint64_t> JetstreamStream::Matching(const std::vector<std::string>& filters) const {
  std::vector<uint64_t> sequences;
  for (const uint64_t sequence : log_.live()) {
    if (MatchesAny(filters, log_.Find(sequence)->subject)) sequences.push_back(sequence);
  }
  return sequences;
}

// Where a reading shows which messages are missing or back, it gets the findings of a read.
std::vector<Objection> JetstreamStream::JudgeSequences(
    const verdict::StreamReading& reading) const {
  const verdict::StreamCounters& seen = reading.counters;
  const std::set<uint64_t> deleted(reading.deleted.begin(), reading.deleted.end());
  const bool is_exact =
      reading.is_whole ||
      (reading.has_deleted && seen.first + seen.messages + deleted.size() == seen.last + 1);
  const auto may_hold = [&](uint64_t sequence) {
    if (reading.is_whole)
      return std::ranges::binary_search(reading.messages, sequence, {},
                                        &verdict::ListedMessage::sequence);
    return seen.messages != 0 && sequence >= seen.first && sequence <= seen.last &&
           !(is_exact && deleted.contains(sequence));
  };
  std::vector<uint64_t> lost;
  std::vector<verdict::Delivery> back;
  for (const auto& [sequence, message] : log_.all()) {
    if (message.presence == Presence::kPresent && !may_hold(sequence)) lost.push_back(sequence);
    if (message.presence == Presence::kGone && is_exact && may_hold(sequence))
      back.push_back({sequence, "", ""});
  }
  std::vector<Objection> found = {AboutLoss(lost, verdict::Effect::kMessagesLost), JudgeGone(back)};
  std::erase_if(found, [](const Objection& objection) { return !objection; });
  if (found.empty() && seen.last < last_ && !may_reuse_sequences_) {
    found.push_back(AboutStream(
        name_, "has gone back",
        " from the last sequence " + std::to_string(last_) + " to " + std::to_string(seen.last)));
    found.back().impacts = ImpactsOf(verdict::Effect::kSequenceReused);
  }
  return found;
}

void JetstreamStream::JudgeCounters(const verdict::StreamReading& reading,
                                    const NumberCheck& check) const {
  const verdict::StreamCounters& seen = reading.counters;
  const bool is_closed = IsComplete() && links_.empty();
  check.Within(Bound::kMessageCount, "the number of messages", seen.messages, log_.at_least().count,
               is_closed ? log_.at_most().count : UINT64_MAX);
  if (is_closed && is_last_exact_)
    check.Equal(Bound::kLastSequence, "the last sequence", seen.last, last_);
  if (!IsAtRest()) return;
  std::set<std::string_view> subjects;
  for (const uint64_t sequence : log_.live()) subjects.insert(log_.Find(sequence)->subject);
  check.Equal(Bound::kSubjectCounts, "the number of subjects", seen.subjects, subjects.size());
  if (!subjects.empty())
    check.Equal(Bound::kFirstSequence, "the first sequence", seen.first, *log_.live().begin());
  if (counters_ && !may_reuse_sequences_) CheckUnchanged(seen, *counters_, check);
}

std::vector<Objection> JetstreamStream::JudgeState(verdict::StreamReading reading) {
  std::vector<Objection> found = JudgeSequences(reading);
  if (!found.empty()) return found;
  // After a change of its filter, a consumer may be beyond the position that it reports.
  for (verdict::ConsumerReading& seen : reading.consumers) {
    const auto known = consumers_.find(seen.name);
    seen.may_skip = seen.may_skip || known == consumers_.end() || known->second.was_reconfigured();
  }
  if (reading.is_whole || IsAtRest()) found = ContradictionsIn(reading, name_);
  const NumberCheck check(found, name_);
  JudgeCounters(reading, check);
  uint64_t known_consumers = 0;
  for (const verdict::ConsumerReading& seen : reading.consumers) {
    const auto known = consumers_.find(seen.name);
    if (known == consumers_.end()) continue;
    known->second.JudgeCounters(seen, log_, ReplicasOf(seen.name) > 1, {found, name_, seen.name});
    if (ReplicasOf(seen.name) == config_.replicas) ++known_consumers;
  }
  check.Within(Bound::kConsumerCount, "the number of consumers", reading.consumer_count,
               known_consumers, UINT64_MAX);
  for (Objection& objection : found) {
    if (reading.counters.messages == 0) objection.impacts.front().bounds.insert(Bound::kEmpty);
  }
  counters_ = IsAtRest() ? std::optional(reading.counters) : std::nullopt;
  return found;
}

std::vector<Objection> JetstreamStream::JudgeProbes(verdict::StreamReading reading) const {
  const bool may_displace =
      HasArrivals() && !IsComplete() &&
      config_.max_messages + config_.max_bytes + config_.max_messages_per_subject != 0;
  std::erase_if(reading.probes, [&](const verdict::WriteProbe& probe) {
    if (probe.has_arrived || !probe.error.empty()) return false;
    return may_displace || (probe.origin.empty() ? is_copied() && probe.consumer.empty()
                                                 : is_opaque_ || is_copied());
  });
  return FailedProbesIn(reading, name_);
}

// A server tells consumers of changes in the background, so a delivery's count of pending messages
// is exact only if the stream has not changed since the store made that count.
std::vector<Objection> JetstreamStream::JudgeNumbers(const scenario::Fetch& fetch,
                                                     const verdict::Read& seen) const {
  std::vector<Objection> found;
  const auto known = consumers_.find(fetch.consumer);
  if (known == consumers_.end()) return found;
  const JetstreamConsumer& consumer = known->second;
  const NumberCheck check(found, name_, fetch.consumer);
  consumer.JudgeMetadata(seen.deliveries, check);
  if (!IsAtRest() || HasArrivals() || changed_ms_ >= consumer.counted_ms() ||
      config_.replicas > 1 || consumer.was_reconfigured() ||
      consumer.config().deliver == scenario::MakeConsumer::Deliver::kLastPerSubject)
    return found;
  const std::vector<uint64_t> matching = Matching(consumer.config().filters);
  for (const verdict::Delivery& delivery : seen.deliveries) {
    if (!delivery.numbers || delivery.redelivered) continue;
    check.Equal(Bound::kPendingCount,
                "the number of messages after " + std::to_string(delivery.sequence),
                delivery.numbers->pending, CountAbove(matching, delivery.sequence));
  }
  return found;
}

std::vector<Objection> JetstreamStream::JudgeNumbers(const scenario::LookUp& step,
                                                     const verdict::Read& seen) const {
  std::vector<Objection> found;
  if (!seen.batch_end) return found;
  const NumberCheck check(found, name_);
  const bool is_next = step.find == scenario::LookUp::Find::kNext;
  uint64_t previous = 0;
  uint64_t left = seen.deliveries.size() + seen.batch_end->pending;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    const verdict::DeliveryNumbers numbers = delivery.numbers.value_or(verdict::DeliveryNumbers());
    check.Equal(Bound::kLastSequence, "the previous sequence in a direct batch", numbers.previous,
                previous);
    const size_t earlier = found.size();
    if (IsAtRest())
      check.Equal(Bound::kPendingCount, "the number of pending messages in a direct batch",
                  numbers.pending, left - 1);
    if (found.size() > earlier && numbers.pending == left)
      found.back().check = server_.CheckOfFix({12, 15}, {12, 15});
    previous = delivery.sequence;
    --left;
  }
  check.Equal(Bound::kLastSequence, "the last sequence of a direct batch", seen.batch_end->previous,
              previous);
  if (!IsComplete() || !links_.empty()) return found;
  std::vector<uint64_t> rest = is_next ? Matching(step.filters) : std::vector<uint64_t>();
  const uint64_t most = CountAbove(rest, previous);
  // A message may leave between the count and the batch, and is then still counted.
  const size_t unsure = std::erase_if(rest, [&](uint64_t one) { return !log_.IsPresent(one); });
  check.Within(Bound::kPendingCount, "the number of messages after a direct batch",
               seen.batch_end->pending, CountAbove(rest, previous), most + unsure);
  return found;
}

}  // namespace atrest::oracle
