#include "harness/conformance/oracles/crash/symptoms.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/oracles/model/jetstream/definitions.h"
#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "harness/scenario/history_facts.h"

namespace atrest::crash {
namespace {

using verdict::Effect;
using SymptomKind = Symptom::Kind;

// Bounds for what a server counts against a limit on bytes, beyond the bytes of the message.
constexpr uint64_t kMessageOverheadMax = 128;
constexpr uint64_t kNewMessageBytesMax = 256;

std::vector<uint64_t> DigestsOf(const std::map<uint64_t, uint64_t>& messages) {
  std::vector<uint64_t> digests;
  digests.reserve(messages.size());
  for (const auto& [sequence, digest] : messages) digests.push_back(digest);
  return digests;
}

// The messages of SERVED that may have had to make room for a new one on SUBJECT.
std::set<uint64_t> Displaced(const Served& served, const OwedStream& limits,
                             const std::string& subject) {
  uint64_t bytes = kNewMessageBytesMax;
  std::vector<uint64_t> on_subject;
  for (const auto& [sequence, message] : served.messages) {
    bytes += message.bytes + kMessageOverheadMax;
    if (message.subject == subject) on_subject.push_back(sequence);
  }
  std::set<uint64_t> displaced;
  if (limits.max_per_subject != 0 && on_subject.size() >= limits.max_per_subject)
    displaced.insert(on_subject.front());
  if (limits.max_messages != 0 && served.messages.size() >= limits.max_messages)
    displaced.insert(served.messages.begin()->first);
  uint64_t freed = 0;
  for (const auto& [sequence, message] : served.messages) {
    if (limits.max_bytes == 0 || bytes <= limits.max_bytes || freed >= kNewMessageBytesMax) break;
    displaced.insert(sequence);
    freed += message.bytes;
  }
  return displaced;
}

bool HasWrongPayload(const Served& served, const OwedStream& owed, const OwedStream& candidate) {
  return std::ranges::any_of(served.messages, [&](const auto& entry) {
    const uint64_t digest = entry.second.digest;
    if (digest == PayloadDigest(kNewPayload)) return false;
    if (const auto due = owed.messages.find(entry.first); due != owed.messages.end())
      return due->second != digest;
    const auto known = candidate.published.find(entry.first);
    return candidate.is_closed &&
           (known == candidate.published.end() || !known->second.contains(digest));
  });
}

class StreamJudge {
 public:
  StreamJudge(const Recovery& recovery, const std::string& key, const OwedStream& owed,
              const OwedStream& candidate, const scenario::Scenario& workload)
      : recovery_(recovery), key_(key), owed_(owed), candidate_(candidate), workload_(workload) {}

  std::optional<Symptom> Judge() const {
    const Served& first = recovery_.first.at(key_);
    if (auto symptom = JudgeRead(first, {}, "")) return symptom;
    const auto added = recovery_.added.find(key_);
    const bool is_added = added != recovery_.added.end();
    const auto displaced =
        is_added ? Displaced(first, candidate_, added->second.subject) : std::set<uint64_t>();
    const Served& second = recovery_.second.at(key_);
    if (auto symptom = JudgeRead(second, displaced, " at the second start")) {
      symptom->impact.facts.insert("second_start");
      return symptom;
    }
    for (const std::string& subject : owed_.subjects) {
      const auto is_on = [&](const auto& entry) { return entry.second.subject == subject; };
      if (std::ranges::none_of(first.messages, is_on))
        return Found(SymptomKind::kKeyLost, "a key has neither its old nor its new value",
                     {.effect = Effect::kMessagesLost, .bounds = {verdict::Bound::kReplaced}});
    }
    return is_added ? JudgeNewMessage(added->second, second) : std::nullopt;
  }

 private:
  Symptom Found(SymptomKind kind, std::string text, verdict::Impact impact = {},
                std::vector<uint64_t> lost = {}) const {
    return {kind, std::move(text), key_, "", std::move(lost), std::move(impact)};
  }

  std::optional<Symptom> JudgeRead(const Served& served, const std::set<uint64_t>& displaced,
                                   const std::string& when) const {
    runner::Holding lacking = runner::Lacking({true, owed_.messages}, served);
    const auto impact = [&] { return runner::ImpactOf(lacking, served, workload_, key_); };
    if (!served.error.empty())
      return Found(SymptomKind::kStreamAbsent, "the stream is absent" + when, impact(),
                   DigestsOf(owed_.messages));
    if (HasWrongPayload(served, owed_, candidate_))
      return Found(SymptomKind::kWrongPayload, "a message is not as it was published" + when,
                   {Effect::kMessagesAltered});
    for (const uint64_t sequence : displaced) lacking.messages.erase(sequence);
    if (lacking.empty()) return std::nullopt;
    return Found(SymptomKind::kMessagesLost, "messages are missing" + when, impact(),
                 DigestsOf(lacking.messages));
  }

  std::optional<Symptom> JudgeNewMessage(const NewMessage& added, const Served& second) const {
    if (added.subject != owed_.open_subject) return std::nullopt;
    if (!added.error.empty())
      return Found(SymptomKind::kNewMessageRefused, "a new message is refused");
    const auto found = std::ranges::find_if(second.messages, [](const auto& entry) {
      return entry.second.digest == PayloadDigest(kNewPayload);
    });
    const bool is_served = found != second.messages.end();
    const uint64_t sequence = is_served ? found->first : added.sequence;
    if (sequence != 0 && sequence <= owed_.last_sequence) {
      verdict::Impact impact{.effect = Effect::kSequenceReused, .sequences = {sequence}};
      if (owed_.messages.empty()) impact.bounds.insert(verdict::Bound::kEmpty);
      return Found(SymptomKind::kSequenceReused, "a new message gets a sequence that was used",
                   impact);
    }
    if (is_served || candidate_.may_drop_new) return std::nullopt;
    return Found(SymptomKind::kNewMessageLost, "a message that is published afterwards is lost",
                 {.effect = Effect::kMessagesLost,
                  .sequences = {sequence},
                  .bounds = {verdict::Bound::kOneMessage, verdict::Bound::kOneBlock,
                             verdict::Bound::kNewest},
                  .first_step = SIZE_MAX,
                  .facts = {"second_start"}});
  }

  const Recovery& recovery_;
  const std::string& key_;
  const OwedStream& owed_;
  const OwedStream& candidate_;
  const scenario::Scenario& workload_;
};

void JudgeConsumers(const Recovery& recovery, const std::string& key, const OwedStream& owed,
                    std::vector<Symptom>& symptoms) {
  const auto fetched = recovery.fetched.find(key);
  if (fetched == recovery.fetched.end()) return;
  for (const auto& consumer : owed.consumers) {
    const Served& served = fetched->second.at(consumer.first);
    const auto is_repeated = [&](const auto& entry) {
      return consumer.second.contains(entry.first) &&
             entry.second.digest != PayloadDigest(kNewPayload);
    };
    if (!served.error.empty()) {
      symptoms.push_back({SymptomKind::kConsumerAbsent,
                          "a consumer is absent",
                          key,
                          consumer.first,
                          {},
                          {Effect::kConsumerLost}});
    } else if (std::ranges::any_of(served.messages, is_repeated)) {
      symptoms.push_back({SymptomKind::kConsumerRewound,
                          "a consumer delivers acknowledged messages again",
                          key,
                          consumer.first,
                          {},
                          {Effect::kConsumerRewound}});
    }
  }
}

// Whatever the crash has cost, a consumer that is still there must deliver the new message.
void JudgeDelivery(const Recovery& recovery, const std::string& key,
                   std::vector<Symptom>& symptoms) {
  const auto added = recovery.added.find(key);
  const auto fetched = recovery.fetched.find(key);
  if (added == recovery.added.end() || fetched == recovery.fetched.end()) return;
  const uint64_t sequence = added->second.sequence;
  if (!recovery.second.at(key).messages.contains(sequence)) return;
  // A consumer stops at a message that cannot be read, which is a symptom of its own.
  const verdict::StreamReading& reading = recovery.readings.at(key).back();
  if (reading.is_whole && reading.counters.messages > reading.messages.size()) return;
  for (const verdict::ConsumerReading& consumer : reading.consumers) {
    const auto served = fetched->second.find(consumer.name);
    if (served == fetched->second.end() || !served->second.error.empty() ||
        served->second.messages.contains(sequence) ||
        served->second.digests.size() >= kBacklogMax || consumer.holds_back ||
        sequence < consumer.start_sequence ||
        !oracle::MatchesAny(consumer.filters, added->second.subject))
      continue;
    symptoms.push_back({SymptomKind::kNewMessageUndelivered,
                        "a consumer does not deliver a new message",
                        key,
                        consumer.name,
                        {},
                        oracle::ImpactOfUndelivered(reading, consumer, sequence)});
  }
}

void JudgeBackground(const Recovery& recovery, const std::string& key,
                     std::vector<Symptom>& symptoms) {
  const auto reading = recovery.background.find(key);
  if (reading == recovery.background.end()) return;
  for (const oracle::Objection& failure : oracle::FailedProbesIn(reading->second, key)) {
    symptoms.push_back({.kind = SymptomKind::kBackgroundStopped,
                        .text = std::string("a stream ") + failure.symptom,
                        .stream = key,
                        .impact = failure.impacts.front()});
  }
}

// Only the first wrong number counts, and none of a stream that has another symptom.
void JudgeNumbers(const Recovery& recovery, const std::string& key,
                  std::vector<Symptom>& symptoms) {
  for (const verdict::StreamReading& reading : recovery.readings.at(key)) {
    if (!reading.is_whole || std::ranges::contains(symptoms, key, &Symptom::stream)) continue;
    const std::vector<oracle::Objection> found = oracle::ContradictionsIn(reading, key);
    if (found.empty()) continue;
    const verdict::Impact& impact = found.front().impacts.front();
    symptoms.push_back({SymptomKind::kWrongNumber,
                        std::string("the server reports a wrong ") + found.front().symptom,
                        key,
                        impact.consumer,
                        {},
                        impact});
  }
}

// A crash may undo an update, so any settings that the run has confirmed are right.
void JudgeSettings(const Recovery& recovery, const std::string& key, const OwedStream& owed,
                   const OwedStream& candidate, std::vector<Symptom>& symptoms) {
  for (const verdict::StreamReading& reading : recovery.readings.at(key)) {
    for (const auto& [owner, seen] : reading.settings) {
      const auto allowed = candidate.settings.find(owner);
      if (allowed == candidate.settings.end() || !(owner.empty() || owed.consumers.contains(owner)))
        continue;
      std::optional<oracle::SettingChange> change;
      for (const verdict::ReportedSettings& settings : allowed->second) {
        change = oracle::ChangeBetween(owner, settings, seen);
        if (!change) break;
      }
      if (!change) continue;
      const std::string who = owner.empty() ? "a stream " : "a consumer ";
      return symptoms.push_back({SymptomKind::kSettingChanged,
                                 who + verdict::kChangedSetting + change->name, key, owner});
    }
  }
}

}  // namespace

std::vector<Symptom> SymptomsOf(const Recovery& recovery, const Owed& owed, const Owed& candidates,
                                const scenario::Scenario& workload) {
  std::vector<Symptom> symptoms;
  if (!recovery.failure.empty()) {
    Symptom& symptom = symptoms.emplace_back();
    symptom.text = (recovery.starts > 1 ? "at the second start, " : "") + recovery.failure;
    for (const auto& [key, stream] : owed) {
      const std::vector<uint64_t> digests = DigestsOf(stream.messages);
      symptom.lost.insert(symptom.lost.end(), digests.begin(), digests.end());
    }
    return symptoms;
  }
  for (const auto& [key, candidate] : candidates) {
    const auto stream = owed.find(key);
    if (stream != owed.end()) {
      if (auto symptom = StreamJudge(recovery, key, stream->second, candidate, workload).Judge())
        symptoms.push_back(*std::move(symptom));
      JudgeConsumers(recovery, key, stream->second, symptoms);
    } else if (HasWrongPayload(recovery.first.at(key), {}, candidate)) {
      symptoms.push_back({SymptomKind::kWrongPayload,
                          "a message is not as it was published",
                          key,
                          "",
                          {},
                          {Effect::kMessagesAltered}});
    }
    if (!recovery.readings.contains(key)) continue;
    if (!candidate.may_drop_new) JudgeDelivery(recovery, key, symptoms);
    JudgeBackground(recovery, key, symptoms);
    JudgeNumbers(recovery, key, symptoms);
    if (stream != owed.end()) JudgeSettings(recovery, key, stream->second, candidate, symptoms);
  }
  for (Symptom& symptom : symptoms) {
    const OwedStream& stream = candidates.at(symptom.stream);
    symptom.impact.stream = scenario::QualifiedStream(stream.account, stream.name);
    symptom.impact.consumer = symptom.consumer;
  }
  std::ranges::stable_sort(symptoms, {}, &Symptom::kind);
  return symptoms;
}

const char* RequirementOf(const Symptom& symptom, bool rests_on_acks) {
  switch (symptom.kind) {
    case SymptomKind::kWrongPayload:
      return kRightPayload;
    case SymptomKind::kStreamAbsent:
    case SymptomKind::kMessagesLost:
    case SymptomKind::kKeyLost:
      return rests_on_acks ? kAckedSurvives : kSafeSurvives;
    case SymptomKind::kNewMessageLost:
      return kAckedSurvives;
    default:
      return kRecovers;
  }
}

}  // namespace atrest::crash
