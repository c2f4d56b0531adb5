// Actions that create, change and remove consumers, fetch from them and reply to what was fetched.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/thresholds.h"

namespace atrest::generate::history {
namespace {

using scenario::AckFetched;
using scenario::MakeConsumer;
using Retention = scenario::MakeStream::Retention;

constexpr size_t kConsumersMax = 3;
constexpr uint64_t kFetchMax = 30;
constexpr uint64_t kFetchEverything = 10'000;

void ChooseStart(Draft& draft, const StreamState& stream, MakeConsumer& made) {
  using Deliver = MakeConsumer::Deliver;
  if (!stream.messages.empty() && draft.Chance(40)) {
    made.start_sequence = draft.AnyIn(stream.messages).first;
  } else {
    made.deliver = draft.OneOf({Deliver::kLast, Deliver::kNew, Deliver::kLastPerSubject});
  }
  // The server requires a filter for this policy.
  if (made.deliver == Deliver::kLastPerSubject && made.filters.empty())
    made.filters = {stream.Filter(1)};
}

MakeConsumer AnyConsumer(Draft& draft, const StreamState& stream, const std::string& name) {
  MakeConsumer made{stream.config.stream, name, kAckWaitSeconds};
  if (stream.is_tracked && draft.Chance(30)) {
    const uint64_t number = draft.Between(1, draft.subjects - 1);
    made.filters = {stream.Filter(number)};
    if (draft.IsAtLeast(10) && draft.Chance(50)) made.filters.push_back(stream.Filter(number + 1));
  }
  if (stream.config.retention == Retention::kLimits) {
    if (stream.is_tracked && draft.Chance(30)) ChooseStart(draft, stream, made);
    if (draft.Chance(25)) made.ack_policy = MakeConsumer::AckPolicy::kAll;
    if (draft.IsAtLeast(10) && draft.Chance(10)) made.ack_policy = MakeConsumer::AckPolicy::kNone;
    made.memory = draft.Uses(Feature::kMemory, 20);
    made.ephemeral = !draft.options.cluster && draft.Chance(10);
    if (draft.options.cluster && draft.Chance(20)) made.replicas = 1;
  }
  if (made.ack_policy == MakeConsumer::AckPolicy::kExplicit) {
    if (draft.Uses(Feature::kRedeliveries, 30)) made.max_deliver = draft.Between(2, 5);
    if (draft.Chance(15)) made.max_ack_pending = draft.Between(10, 100);
  }
  if (draft.Chance(25)) made.description = draft.Text("consumer description");
  if (draft.IsAtLeast(10) && draft.Chance(20)) made.metadata["team"] = draft.Text("consumer team");
  if (draft.Uses(Feature::kRareOptions, 50) && stream.config.retention == Retention::kLimits)
    made.options = draft.SomeOf(scenario::NeutralOptionsFor(made));
  return made;
}

// The last sequence that a new consumer skips.
uint64_t SkippedBy(const StreamState& stream, const MakeConsumer& made) {
  if (made.start_sequence != 0) return made.start_sequence - 1;
  return made.deliver == MakeConsumer::Deliver::kAll ? 0 : stream.last;
}

void FetchSome(Draft& draft, StreamState& stream, ConsumerState& consumer) {
  const MakeConsumer& config = consumer.config;
  const bool is_uncertain = consumer.is_uncertain || stream.is_approximate;
  const bool takes_all = is_uncertain || (draft.options.extremes && draft.Chance(30));
  const uint64_t max = takes_all ? kFetchEverything : draft.Between(1, kFetchMax);
  draft.AddFor(stream, scenario::Fetch{config.stream, config.consumer, max});
  if (consumer.is_paused) return;
  uint64_t left = max;
  for (; left > 0 && !consumer.rejected.empty(); --left) {
    const uint64_t sequence = consumer.rejected.extract(consumer.rejected.begin()).value();
    ++consumer.pending[sequence];
    consumer.fetched.insert(sequence);
  }
  const uint64_t limit =
      config.max_ack_pending != 0 ? config.max_ack_pending : kDefaultMaxAckPending;
  // Deliveries that were not predicted may use up the limit on pending messages.
  const bool is_known = !is_uncertain || stream.messages.size() < limit / 2;
  for (auto at = stream.messages.upper_bound(consumer.delivered);
       at != stream.messages.end() && left > 0 && (!is_known || consumer.pending.size() < limit);
       ++at) {
    if (!stream.Matches(consumer, at->first)) continue;
    --left;
    consumer.delivered = at->first;
    if (config.ack_policy == MakeConsumer::AckPolicy::kNone) continue;
    consumer.pending[at->first] = 1;
    if (is_known) consumer.fetched.insert(at->first);
  }
  if (is_known) consumer.is_uncertain = false;
}

void Settle(StreamState& stream, ConsumerState& consumer, uint64_t sequence) {
  if (consumer.config.ack_policy == MakeConsumer::AckPolicy::kAll) {
    std::erase_if(consumer.pending, [&](const auto& other) { return other.first < sequence; });
    std::erase_if(consumer.fetched, [&](uint64_t other) { return other < sequence; });
  }
  consumer.pending.erase(sequence);
  consumer.fetched.erase(sequence);
  if (stream.config.retention == Retention::kWorkQueue) stream.Remove(sequence);
}

// Replies to about `percent` of the fetched messages. The others stay pending.
void ReplyToSome(Draft& draft, StreamState& stream, ConsumerState& consumer,
                 AckFetched::Reply reply, uint64_t percent) {
  // A server may still be at work on a long series when the next step asks about the consumer.
  const size_t most = draft.is_shared() ? 5 : 100;
  const MakeConsumer& config = consumer.config;
  AckFetched acked{config.stream, config.consumer, {}, reply};
  for (const uint64_t sequence : consumer.fetched) {
    const bool is_last =
        config.max_deliver != 0 && consumer.pending[sequence] >= config.max_deliver;
    if (acked.sequences.size() < most && !(reply == AckFetched::Reply::kNak && is_last) &&
        draft.Chance(percent))
      acked.sequences.push_back(sequence);
  }
  if (acked.sequences.empty()) return;
  for (const uint64_t sequence : acked.sequences) {
    if (reply == AckFetched::Reply::kNak) {
      consumer.fetched.erase(sequence);
      consumer.rejected.insert(sequence);
    } else if (reply != AckFetched::Reply::kProgress) {
      Settle(stream, consumer, sequence);
    }
  }
  stream.ApplyInterest();
  draft.AddFor(stream, std::move(acked));
}

void RemoveConsumer(Draft& draft, StreamState& stream, const std::string& name) {
  draft.AddFor(stream, scenario::RemoveConsumer{stream.config.stream, name});
  stream.consumers.erase(name);
  stream.ApplyInterest();
}

}  // namespace

void CreateConsumer(Draft& draft, StreamState& stream) {
  // The consumers of a work queue must not overlap.
  const size_t most = stream.config.retention == Retention::kWorkQueue ? 1 : kConsumersMax;
  if (stream.consumers.size() >= most || stream.expires_soon()) return;
  const std::string name = draft.OneOf({"billing", "shipping", "auditing"});
  if (stream.consumers.contains(name)) return;
  ConsumerState& consumer = stream.consumers[name];
  consumer.config = AnyConsumer(draft, stream, name);
  consumer.delivered = SkippedBy(stream, consumer.config);
  consumer.is_uncertain = consumer.config.deliver != MakeConsumer::Deliver::kAll;
  draft.AddFor(stream, consumer.config);
}

void Consume(Draft& draft, StreamState& stream) {
  if (stream.consumers.empty()) CreateConsumer(draft, stream);
  if (stream.consumers.empty()) return;
  ConsumerState& consumer = draft.AnyIn(stream.consumers).second;
  FetchSome(draft, stream, consumer);
  if (consumer.config.ack_policy == MakeConsumer::AckPolicy::kExplicit) {
    if (draft.Uses(Feature::kRedeliveries, 50)) {
      ReplyToSome(draft, stream, consumer, AckFetched::Reply::kNak, 40);
      if (draft.Chance(60)) FetchSome(draft, stream, consumer);
    }
    if (draft.Chance(15)) {
      const auto reply = draft.OneOf({AckFetched::Reply::kTerm, AckFetched::Reply::kProgress});
      ReplyToSome(draft, stream, consumer, reply, 30);
    }
  }
  const uint64_t percent = draft.OneOf<uint64_t>({0, 60, 100, 100});
  ReplyToSome(draft, stream, consumer, AckFetched::Reply::kAck, percent);
}

void ChangeConsumer(Draft& draft, StreamState& stream) {
  if (stream.consumers.empty()) return;
  ConsumerState& consumer = draft.AnyIn(stream.consumers).second;
  if (draft.Chance(40)) return RemoveConsumer(draft, stream, std::string(consumer.config.consumer));
  if (consumer.is_paused || consumer.config.ephemeral) return;
  consumer.config.description = draft.Text("consumer description");
  draft.AddFor(stream, consumer.config);
}

void PauseOrResume(Draft& draft, StreamState& stream) {
  if (stream.consumers.empty()) return;
  auto& [name, consumer] = draft.AnyIn(stream.consumers);
  draft.AddFor(stream, scenario::PauseConsumer{stream.config.stream, name, consumer.is_paused});
  consumer.is_paused = !consumer.is_paused;
}

void ResetConsumer(Draft& draft, StreamState& stream) {
  if (stream.consumers.empty()) CreateConsumer(draft, stream);
  if (stream.consumers.empty() || stream.messages.empty() ||
      stream.config.retention != Retention::kLimits)
    return;
  ConsumerState& consumer = draft.AnyIn(stream.consumers).second;
  const MakeConsumer& config = consumer.config;
  if (config.deliver != MakeConsumer::Deliver::kAll || config.start_sequence != 0 ||
      config.options.contains("deliver_policy"))
    return;
  const uint64_t sequence = draft.AnyIn(stream.messages).first;
  draft.AddFor(stream, scenario::ResetConsumer{config.stream, config.consumer, sequence});
  consumer.delivered = sequence - 1;
  consumer.pending.clear();
  consumer.fetched.clear();
  consumer.rejected.clear();
  FetchSome(draft, stream, consumer);
}

void RemoveConsumers(Draft& draft, StreamState& stream) {
  while (!stream.consumers.empty())
    RemoveConsumer(draft, stream, std::string(stream.consumers.begin()->first));
}

}  // namespace atrest::generate::history
