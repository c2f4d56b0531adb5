#include "harness/conformance/oracles/peer/state_facts.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/conformance/oracles/model/jetstream/state_rules.h"

namespace atrest::compare {
namespace {

Facts FactsOfReading(const verdict::StreamReading& reading) {
  Facts facts;
  std::string owner = reading.stream;
  const auto add = [&](const std::string& field, auto number) {
    facts.push_back({owner + "/" + field, std::to_string(number)});
  };
  const verdict::StreamCounters& counters = reading.counters;
  uint64_t bytes = 0;
  for (const verdict::ListedMessage& message : reading.messages) bytes += message.bytes;
  add("messages", counters.messages);
  add("bytes beyond those of the messages",
      bytes == 0 ? 0 : static_cast<int64_t>(counters.bytes - bytes));
  add("first sequence", std::max<uint64_t>(counters.first, 1));
  add("last sequence", counters.last);
  add("deleted messages", counters.messages == 0 ? 0 : counters.deleted);
  add("subjects", counters.subjects);
  for (const auto& [subject, count] : reading.subjects) add("messages on " + subject, count);
  for (const verdict::ConsumerReading& consumer : reading.consumers) {
    owner = reading.stream + "/" + consumer.name;
    const auto count_above = [&](uint64_t sequence) {
      return std::ranges::count_if(reading.messages, [&](const verdict::ListedMessage& message) {
        return message.sequence > sequence && oracle::MatchesAny(consumer.filters, message.subject);
      });
    };
    add("deliveries", consumer.consumer_sequence);
    if (consumer.may_skip) continue;
    add("pending messages", consumer.pending);
    add("messages after the last delivery", count_above(consumer.delivered));
    // A server drops the deliveries of removed messages at a time of its choice.
    if (counters.messages != counters.last) continue;
    add("unacknowledged messages", consumer.unacknowledged);
    add("redelivered messages", consumer.redelivered);
    if (consumer.unacknowledged == 0 && consumer.consumer_sequence != 0)
      add("messages above the acknowledgement floor", count_above(consumer.ack_floor));
  }
  return facts;
}

std::string FieldOfCount(const std::string& stream, const verdict::PendingCount& count) {
  return stream + "/messages from sequence " + std::to_string(count.from);
}

// For a wildcard, release 2.9 does not even agree with itself (js-113).
bool IsErratic(const verdict::PendingCount& count) {
  return !count.is_direct && count.filters.size() == 1 && count.filters.front().ends_with('*');
}

// Releases differ in the ways of counting that they offer.
std::optional<Mismatch> CountMismatch(const verdict::StreamReading& left,
                                      const verdict::StreamReading& right) {
  for (const verdict::PendingCount& one : left.counts) {
    if (IsErratic(one)) continue;
    for (const verdict::PendingCount& other : right.counts) {
      if (one.filters != other.filters || one.from != other.from ||
          one.is_direct != other.is_direct || one.count == other.count)
        continue;
      return Mismatch{FieldOfCount(left.stream, one), std::to_string(one.count),
                      std::to_string(other.count)};
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<Mismatch> StateMismatch(const verdict::ServerState& left,
                                      const verdict::ServerState& right) {
  for (const verdict::StreamReading& one : left.streams) {
    const auto other =
        std::ranges::find(right.streams, one.stream, &verdict::StreamReading::stream);
    if (other == right.streams.end() || !one.is_whole || !other->is_whole) continue;
    if (auto mismatch = FirstMismatch(FactsOfReading(one), FactsOfReading(*other))) return mismatch;
    if (auto mismatch = CountMismatch(one, *other)) return mismatch;
  }
  return std::nullopt;
}

Facts StateFacts(const verdict::ServerState& state) {
  Facts facts;
  for (const verdict::StreamReading& one : state.streams) {
    if (!one.is_whole) {
      facts.push_back({one.stream + "/", ""});
      continue;
    }
    for (Fact& fact : FactsOfReading(one)) facts.push_back(std::move(fact));
    for (const verdict::PendingCount& count : one.counts) {
      if (!IsErratic(count))
        facts.push_back({FieldOfCount(one.stream, count), std::to_string(count.count)});
    }
  }
  return facts;
}

}  // namespace atrest::compare
