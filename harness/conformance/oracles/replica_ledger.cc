#include "harness/conformance/oracles/replica_ledger.h"

#include <algorithm>

#include "harness/conformance/oracles/model/jetstream/subjects.h"
#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/kinds.h"

namespace atrest::judge {
namespace {

// Whether the stream keeps every message as it was published, until it reaches `max_bytes`.
bool KeepsEveryMessage(const scenario::MakeStream& made) {
  scenario::MakeStream plain{made.stream, made.subjects};
  plain.compressed = made.compressed;
  plain.replicas = made.replicas;
  plain.max_bytes = made.max_bytes;
  return made == plain;
}

void NoteAcks(const std::vector<uint64_t>& sequences, bool is_accepted,
              ReplicaLedger::Consumer& consumer) {
  consumer.sent.insert(sequences.begin(), sequences.end());
  if (is_accepted) consumer.answered.insert(sequences.begin(), sequences.end());
}

}  // namespace

void ReplicaLedger::Follow(const scenario::Action& action, const verdict::Outcome& outcome,
                           bool is_kill_pending) {
  AgeAcks(action, is_kill_pending);
  const auto* answered = std::get_if<verdict::Answered>(&outcome);
  const bool is_accepted = answered != nullptr && answered->error.empty();
  bool is_known = !scenario::Is<scenario::Overlap>(action);
  if (const auto* publish = std::get_if<scenario::Publish>(&action)) {
    is_known = FollowPublish(*publish, std::get<verdict::Published>(outcome));
  } else if (const auto* start = std::get_if<scenario::Start>(&action)) {
    const scenario::Settings& settings = start->settings;
    is_known = !settings.max_messages && !settings.max_bytes && !settings.max_age_ms &&
               !settings.max_inactivity_ms && settings.channels.empty() &&
               settings.arguments.empty() && !settings.config;
  } else if (const auto* client = std::get_if<scenario::ClientStep>(&action)) {
    is_known = FollowClient(*client, is_accepted);
  } else if (std::holds_alternative<scenario::JetstreamStep>(action)) {
    is_known = FollowJetstream(action, is_accepted);
  }
  if (!is_known && why_unknown_.empty()) why_unknown_ = scenario::Describe(action);
}

// Both servers confirm a consumer's acknowledgement before they store it. JetStream replicates it
// at once, so it is owed after a further publish; a single replica writes it after a short delay.
void ReplicaLedger::AgeAcks(const scenario::Action& action, bool is_kill_pending) {
  const auto* wait = std::get_if<scenario::Wait>(&action);
  const bool may_lose =
      is_kill_pending || scenario::Is<scenario::Stop, scenario::Kill, scenario::Pause,
                                      scenario::Elect, scenario::StepDown>(action);
  for (auto& [name, channel] : channels_) {
    const bool stores = (wait != nullptr && wait->ms >= scenario::kFlushMs) ||
                        (channel.config.replicas > 1 &&
                         scenario::Is<scenario::Publish, scenario::CheckReplicas>(action));
    for (auto& [consumer_name, consumer] : channel.consumers) {
      if (may_lose) consumer.answered.clear();
      if (is_jetstream_ && stores) consumer.stored.merge(consumer.answered);
    }
  }
}

bool ReplicaLedger::FollowPublish(const scenario::Publish& step,
                                  const verdict::Published& published) {
  constexpr uint64_t kRecordOverheadMax = 64;
  const auto takes = [&](const auto& entry) {
    return std::ranges::any_of(entry.second.config.subjects, [&](const std::string& pattern) {
      return oracle::IsSubjectOf(pattern, step.channel);
    });
  };
  const auto found = is_jetstream_ ? std::ranges::find_if(channels_, takes)
                                   : channels_.try_emplace(step.channel).first;
  if (found == channels_.end()) return published.acked == 0;
  Channel& channel = found->second;
  // NATS Streaming does not tell the sequence, which is known only while no publish has failed.
  const bool is_counted = std::ranges::all_of(channel.messages, &Message::is_acked);
  for (size_t i = 0; i < step.payloads.size() && i <= published.acked; ++i) {
    uint64_t sequence = is_counted ? channel.messages.size() + 1 : 0;
    if (i < published.sequences.size()) sequence = published.sequences[i];
    channel.messages.push_back({step.channel, step.payloads[i], i < published.acked, sequence});
    channel.bytes += step.channel.size() + step.payloads[i].size() + kRecordOverheadMax;
  }
  return step.headers.empty() && step.batch == scenario::Publish::Batch::kNone &&
         (channel.config.max_bytes == 0 || channel.bytes < channel.config.max_bytes);
}

bool ReplicaLedger::FollowJetstream(const scenario::Action& action, bool is_accepted) {
  if (const auto* made = scenario::As<scenario::MakeStream>(action)) {
    if (is_accepted) channels_[made->stream].config = scenario::Resolved(*made);
    return KeepsEveryMessage(*made);
  }
  if (const auto* made = scenario::As<scenario::MakeConsumer>(action)) {
    if (is_accepted) channels_[made->stream].consumers.try_emplace(made->consumer);
    return *made == scenario::MakeConsumer{made->stream, made->consumer, made->ack_wait_s};
  }
  if (const auto* ack = scenario::As<scenario::AckFetched>(action)) {
    const auto channel = channels_.find(ack->stream);
    if (channel == channels_.end() || !channel->second.consumers.contains(ack->consumer))
      return !is_accepted;
    NoteAcks(ack->sequences, is_accepted, channel->second.consumers[ack->consumer]);
    return ack->reply == scenario::AckFetched::Reply::kAck;
  }
  if (const auto* check = scenario::As<scenario::CheckState>(action)) return !check->write;
  return scenario::Is<scenario::Fetch, scenario::StepDown, scenario::AwaitStream,
                      scenario::Monitor>(action);
}

bool ReplicaLedger::FollowClient(const scenario::ClientStep& step, bool is_accepted) {
  if (const auto* made = std::get_if<scenario::Subscribe>(&step)) {
    if (is_accepted) durables_.erase(made->name);
    if (!is_accepted || made->durable.empty()) return true;
    const std::string name = made->client + "/" + made->durable;
    durables_[made->name] = {made->channel, name};
    channels_[made->channel].consumers.try_emplace(name);
    return made->manual_acks && made->queue.empty() && made->from == scenario::From::kFirst;
  }
  const std::string* subscription = scenario::SubscriptionOf(step);
  if (subscription == nullptr || !durables_.contains(*subscription)) return !scenario::IsRaw(step);
  const auto& [channel, name] = durables_[*subscription];
  Consumer& consumer = channels_[channel].consumers[name];
  if (const auto* ack = std::get_if<scenario::Ack>(&step))
    NoteAcks(ack->sequences, is_accepted, consumer);
  // NATS Streaming replicates the acknowledgements before it confirms the close.
  if (is_accepted && scenario::Is<scenario::CloseSubscription>(step))
    consumer.stored.merge(consumer.answered);
  return !scenario::Is<scenario::Unsubscribe>(step);
}

}  // namespace atrest::judge
