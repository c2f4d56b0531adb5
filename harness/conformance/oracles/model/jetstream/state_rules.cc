#include "harness/conformance/oracles/model/jetstream/state_rules.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/conformance/oracles/model/jetstream/subjects.h"

namespace atrest::oracle {
namespace {

using verdict::ListedMessage;
using verdict::StreamReading;

uint64_t CountFrom(const StreamReading& reading, uint64_t from,
                   const std::vector<std::string>& filters) {
  return static_cast<uint64_t>(std::ranges::count_if(reading.messages, [&](const auto& message) {
    return message.sequence >= from && MatchesAny(filters, message.subject);
  }));
}

void CheckCounters(const StreamReading& reading, const NumberCheck& check) {
  const verdict::StreamCounters& seen = reading.counters;
  if (seen.messages == 0) {
    check.Equal(Bound::kByteCount, "the size without messages", seen.bytes, 0);
    // A stream that was never written has the first sequence 0.
    if (seen.last != 0)
      check.Equal(Bound::kFirstSequence, "the first sequence without messages", seen.first,
                  seen.last + 1);
    return;
  }
  if (seen.first == 0)
    return check.Within(Bound::kFirstSequence, "the first sequence", 0, 1, seen.last);
  const uint64_t span = seen.last < seen.first ? 0 : seen.last + 1 - seen.first;
  check.Within(Bound::kMessageCount, "the number of messages", seen.messages, 0, span);
  if (seen.messages > span) return;
  check.Equal(Bound::kDeletedCount, "the number of deleted messages", seen.deleted,
              span - seen.messages);
  if (!reading.has_deleted) return;
  check.Equal(Bound::kDeletedList, "the length of the list of deleted messages",
              reading.deleted.size(), seen.deleted);
}

void CheckMessages(const StreamReading& reading, const NumberCheck& check) {
  const verdict::StreamCounters& seen = reading.counters;
  const std::set<uint64_t> deleted(reading.deleted.begin(), reading.deleted.end());
  uint64_t bytes = 0;
  std::map<std::string, uint64_t> subjects;
  for (const ListedMessage& message : reading.messages) {
    bytes += message.bytes;
    ++subjects[message.subject];
    if (deleted.contains(message.sequence))
      check.Require(false, Bound::kDeletedList, "a message that it serves is listed as deleted");
  }
  check.Equal(Bound::kSubjectCounts, "the number of subjects", seen.subjects, subjects.size());
  if (reading.has_all_subjects)
    check.Equal(Bound::kSubjectCounts, "the number of listed subjects", reading.subjects.size(),
                subjects.size());
  for (const auto& [subject, count] : reading.subjects)
    check.Equal(Bound::kSubjectCounts, "the number of messages on " + subject, count,
                subjects[subject]);
  if (reading.messages.empty()) return;
  const ListedMessage& first = reading.messages.front();
  const ListedMessage& last = reading.messages.back();
  if (bytes != 0) check.Equal(Bound::kByteCount, "the size in bytes", seen.bytes, bytes);
  check.Equal(Bound::kFirstSequence, "the first sequence", seen.first, first.sequence);
  check.Within(Bound::kLastSequence, "the last sequence", seen.last, last.sequence, UINT64_MAX);
  check.Require(seen.first != first.sequence || seen.first_time == first.time, Bound::kFirstTime,
                "the first time is not that of the first message");
  check.Require(seen.last != last.sequence || seen.last_time == last.time, Bound::kLastTime,
                "the last time is not that of the last message");
}

void CheckCounts(const StreamReading& reading, const NumberCheck& check) {
  for (const verdict::PendingCount& count : reading.counts) {
    std::string what = count.is_direct ? "a direct batch's" : "a new consumer's";
    what += " number of messages from sequence " + std::to_string(count.from);
    for (const std::string& filter : count.filters) what += ", on " + filter;
    check.Equal(Bound::kPendingCount, what, count.count,
                CountFrom(reading, count.from, count.filters));
  }
}

}  // namespace

void NumberCheck::Within(Bound bound, const std::string& what, uint64_t seen, uint64_t least,
                         uint64_t most) const {
  if (seen >= least && seen <= most) return;
  const char* const side = least == most ? "" : seen < least ? "at least " : "at most ";
  Require(false, bound,
          what + " is " + std::to_string(seen) + ", and must be " + side +
              std::to_string(seen < least ? least : most));
}

void NumberCheck::Require(bool holds, Bound bound, const std::string& otherwise) const {
  if (holds) return;
  const std::string owner =
      consumer_.empty() ? "the stream " : "the consumer " + consumer_ + " of ";
  const verdict::Impact impact{verdict::Effect::kWrongNumber, stream_, consumer_, {}, {bound}};
  const auto is_same = [&](const Objection& other) { return other.impacts.front() == impact; };
  if (std::ranges::any_of(found_, is_same)) return;
  found_.push_back({.text = owner + stream_ + " reports a wrong number: " + otherwise,
                    .symptom = NameOf(bound),
                    .impacts = {impact}});
}

bool MatchesAny(const std::vector<std::string>& filters, const std::string& subject) {
  return filters.empty() || std::ranges::any_of(filters, [&](const std::string& filter) {
           return IsSubjectOf(filter, subject);
         });
}

std::vector<Objection> ContradictionsIn(const StreamReading& reading, const std::string& name) {
  std::vector<Objection> found;
  const NumberCheck check(found, name);
  if (reading.is_whole)
    check.Equal(Bound::kMessageCount, "the number of messages", reading.counters.messages,
                reading.messages.size());
  if (!found.empty()) return found;  // The other numbers follow from this one.
  CheckCounters(reading, check);
  if (!reading.is_whole) return found;
  CheckMessages(reading, check);
  CheckCounts(reading, check);
  for (const verdict::ConsumerReading& consumer : reading.consumers) {
    const NumberCheck of_consumer(found, name, consumer.name);
    // A server may move the floor over removed messages before it moves the position.
    const uint64_t removed = std::max<uint64_t>(reading.counters.first, 1) - 1;
    of_consumer.Within(Bound::kAckFloor, "the acknowledgement floor", consumer.ack_floor, 0,
                       std::max(consumer.delivered, removed));
    if (consumer.may_skip) continue;
    of_consumer.Equal(Bound::kPendingCount, "the number of pending messages", consumer.pending,
                      CountFrom(reading, consumer.delivered + 1, consumer.filters));
  }
  return found;
}

// Only the first difference counts, because the others usually follow from it.
std::vector<Objection> DisagreementsIn(const StreamReading& reading, const std::string& name) {
  const auto number =
      std::ranges::find_if_not(reading.replicas, &verdict::ReplicaNumber::is_agreed);
  if (number == reading.replicas.end()) return {};
  std::string text = "has settled replicas that disagree on " + number->bound + ":";
  for (const auto& [node, value] : number->by_node)
    text += (text.ends_with(':') ? " " : ", ") + std::to_string(value) + " on node " + node;
  Objection objection = number->consumer.empty() ? AboutStream(name, "", text)
                                                 : AboutConsumer(number->consumer, name, "", text);
  objection.symptom = "replicas disagree";
  objection.impacts = {{verdict::Effect::kWrongNumber, name, number->consumer}};
  if (const auto bound = verdict::BoundNamed(number->bound)) objection.impacts[0].bounds = {*bound};
  return {objection};
}

bool IsAboutMissingOrigin(const std::string& line) {
  const auto has = [&](const char* text) { return line.contains(text); };
  return (has("mirror consumer") || has("source consumer")) && has("stream not found");
}

verdict::Impact ImpactOfUndelivered(const verdict::StreamReading& stream,
                                    const verdict::ConsumerReading& consumer, uint64_t sequence) {
  verdict::Impact impact{.effect = verdict::Effect::kMessagesUndelivered,
                         .consumer = consumer.name,
                         .sequences = {sequence},
                         .first_step = SIZE_MAX};
  if (sequence <= consumer.delivered) impact.bounds.insert(Bound::kBehindConsumer);
  if (consumer.ack_floor == 0) impact.bounds.insert(Bound::kNoAckFloor);
  if (stream.counters.messages == 0 || stream.counters.first >= sequence)
    impact.bounds.insert(Bound::kOldest);
  return impact;
}

std::vector<Objection> FailedProbesIn(const StreamReading& reading, const std::string& name) {
  std::vector<Objection> found;
  const auto add = [&](Objection objection, const char* symptom, verdict::Impact impact = {}) {
    objection.symptom = symptom;
    objection.impacts = {std::move(impact)};
    found.push_back(std::move(objection));
  };
  if (!reading.overdue.empty()) {
    add(AboutStream(name, "",
                    "keeps message " + std::to_string(reading.overdue.front()) +
                        ", whose timer has run out"),
        "has stopped a timer",
        {verdict::Effect::kMessagesBack, name, "", reading.overdue, {Bound::kOverdue}});
  }
  const uint64_t highest = reading.messages.empty() ? 0 : reading.messages.back().sequence;
  for (const verdict::WriteProbe& probe : reading.probes) {
    const auto consumer =
        std::ranges::find(reading.consumers, probe.consumer, &verdict::ConsumerReading::name);
    if (!probe.error.empty()) {
      add(AboutStream(name, "", "refuses a new message: " + probe.error), "refuses a new message");
      found.back().evidence = probe.error;
    } else if (probe.origin.empty() && probe.sequence <= highest) {
      add(AboutStream(name, "", "gives a new message a sequence that is not above its others"),
          "reuses a sequence", {verdict::Effect::kSequenceReused, name, "", {probe.sequence}});
    } else if (probe.has_arrived) {
      continue;
    } else if (consumer != reading.consumers.end()) {
      add(AboutConsumer(probe.consumer, name, "", "does not deliver a new message"),
          "does not deliver a new message",
          ImpactOfUndelivered(reading, *consumer, probe.sequence));
    } else if (probe.origin.empty()) {
      add(AboutStream(name, "", "does not serve a new message"), "does not serve a new message");
    } else {
      verdict::Impact impact{.effect = verdict::Effect::kMessagesUndelivered,
                             .sequences = {probe.sequence},
                             .first_step = SIZE_MAX};
      if (probe.is_behind_copy) impact.bounds.insert(Bound::kBehindCopy);
      add(AboutStream(name, "", "does not copy a new message from " + probe.origin),
          "does not copy", impact);
    }
  }
  return found;
}

}  // namespace atrest::oracle
