// Follows overlapping clients. The acknowledgements give the order of the messages, which are then
// followed as if one client had published them. The deliveries and the deletions come afterwards.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/model/jetstream/model.h"

namespace atrest::oracle {
namespace {

struct OverlappedMessage {
  const std::string* subject;
  const std::string* payload;
  verdict::Overlapped::Ack ack = {};

  scenario::Publish AsStep() const { return {*subject, {*payload}}; }
};

// What the publishers have sent to one stream.
struct StreamTraffic {
  std::map<uint64_t, OverlappedMessage> acknowledged;
  std::vector<OverlappedMessage> refused;
  std::vector<scenario::Publish> unanswered;
  Objection disorder;

  void Add(const JetstreamStream& stream, const scenario::Publish& publish,
           const verdict::Overlapped::Publisher& seen) {
    uint64_t previous = 0;
    for (size_t i = 0; i < std::min<size_t>(seen.sent, publish.payloads.size()); ++i) {
      OverlappedMessage message{&publish.channel, &publish.payloads[i]};
      if (i >= seen.acks.size()) {
        unanswered.push_back(message.AsStep());
        continue;
      }
      message.ack = seen.acks[i];
      const uint64_t sequence = message.ack.sequence;
      if (!message.ack.error.empty()) {
        refused.push_back(message);
      } else if (!acknowledged.emplace(sequence, message).second) {
        Object("one sequence for two messages", stream, message, "like another message");
        // The stream can hold only one of the two.
        disorder.impacts = {{verdict::Effect::kMessagesLost, stream.name(), "", {sequence}}};
      } else if (const uint64_t before = std::exchange(previous, sequence); sequence <= before) {
        Object("not in its connection's order", stream, message, "after " + std::to_string(before));
      }
    }
  }

  void Object(const char* symptom, const JetstreamStream& stream, const OverlappedMessage& message,
              const std::string& rest) {
    if (disorder) return;
    disorder = {.text = symptom + (": " + Show(*message.payload)) + " is acknowledged as " +
                        stream.name() + ":" + std::to_string(message.ack.sequence) + ", " + rest,
                .check = verdict::Check::kOverlap,
                .symptom = symptom};
  }
};

// The messages that a client may have removed at any moment of the step.
std::set<uint64_t> RemovedDuring(const scenario::Overlap& step, const verdict::Overlapped& seen,
                                 const scenario::MakeStream& config) {
  std::set<uint64_t> sequences;
  for (size_t i = 0; i < step.removers.size(); ++i) {
    if (step.removers[i].stream != config.stream) continue;
    sequences.insert(seen.removers[i].unanswered);
    for (const verdict::Overlapped::Ack& ack : seen.removers[i].acks) {
      if (ack.error.empty()) sequences.insert(ack.sequence);
    }
  }
  if (config.retention == scenario::MakeStream::Retention::kLimits) return sequences;
  for (size_t i = 0; i < step.readers.size(); ++i) {
    if (step.readers[i].channel != config.stream) continue;
    for (const verdict::Delivery& one : seen.readers[i].deliveries) sequences.insert(one.sequence);
  }
  return sequences;
}

}  // namespace

void JetstreamModel::FollowOverlap(const scenario::Overlap& step, const verdict::Overlapped& seen) {
  for (auto& [key, held] : contents_.streams) {
    held.stream.NoteChange(now_);
    if (key.first == account_ && Find(key) == &held) FollowPublishers(held, step, seen);
  }
  FollowRemovers(step, seen, /*is_accepted=*/true);
  FollowReaders(step, seen);
  // A refusal is wrong only if nothing else has removed the message.
  FollowRemovers(step, seen, /*is_accepted=*/false);
}

void JetstreamModel::FollowPublishers(Held& held, const scenario::Overlap& step,
                                      const verdict::Overlapped& seen) {
  JetstreamStream& stream = held.stream;
  const scenario::MakeStream& config = stream.config();
  StreamTraffic traffic;
  for (size_t i = 0; i < step.publishers.size(); ++i) {
    if (stream.Takes(step.publishers[i].channel))
      traffic.Add(stream, step.publishers[i], seen.publishers[i]);
  }
  Report(held, held.change, traffic.disorder);
  stream.Advance(now_, IsEncrypting());
  stream.SetFleeting(RemovedDuring(step, seen, config));
  for (const scenario::Publish& publish : traffic.unanswered) stream.AllowUnanswered(publish);
  if (config.republish && !traffic.unanswered.empty()) {
    for (Held* other : Capturing(config.republish->to)) other->stream.AllowMore();
  }
  for (const auto& [sequence, message] : traffic.acknowledged)
    Follow(message.AsStep(), verdict::Published{1, "", {sequence}});
  stream.SetFleeting({});
  // Nobody knows how full the stream was at the moment of a refusal.
  const bool may_have_been_full =
      config.discard != scenario::MakeStream::Discard::kOld && stream.HasSizeLimit();
  const size_t known = findings_.size();
  for (const OverlappedMessage& message : traffic.refused) {
    const bool is_for_room = may_have_been_full && message.ack.error.ends_with("(10077)");
    const bool is_flow_control = message.ack.error.ends_with("(10167)");
    if (!is_for_room && !is_flow_control && findings_.size() == known)
      Follow(message.AsStep(), verdict::Published{0, message.ack.error});
  }
}

void JetstreamModel::FollowReaders(const scenario::Overlap& step, const verdict::Overlapped& seen) {
  std::map<std::pair<std::string, std::string>, verdict::Read> by_consumer;
  for (size_t i = 0; i < step.readers.size(); ++i) {
    verdict::Read& all = by_consumer[{step.readers[i].channel, step.readers[i].consumer}];
    const verdict::Read& own = seen.readers[i];
    all.deliveries.insert(all.deliveries.end(), own.deliveries.begin(), own.deliveries.end());
    if (all.error.empty()) all.error = own.error;
  }
  for (auto& [names, read] : by_consumer) {
    const auto& [stream, consumer] = names;
    if (!read.error.empty()) Follow(scenario::Fetch{stream, consumer}, read);
    Held* held = Prepare(stream);
    if (held == nullptr || (!read.error.empty() && read.deliveries.empty())) continue;
    std::ranges::stable_sort(read.deliveries, {}, [](const verdict::Delivery& delivery) {
      return delivery.numbers ? delivery.numbers->consumer_sequence : 0;
    });
    // A kill leaves open what else it has delivered, and which acknowledgements have reached it.
    if (step.kill_after != 0) held->stream.ForgetPosition(consumer);
    Report(*held, held->consumer_change, held->stream.JudgeConsumed(consumer, read.deliveries),
           consumer);
  }
}

void JetstreamModel::FollowRemovers(const scenario::Overlap& step, const verdict::Overlapped& seen,
                                    bool is_accepted) {
  for (size_t i = 0; i < step.removers.size(); ++i) {
    const scenario::Overlap::Remover& remover = step.removers[i];
    const verdict::Overlapped::Remover& own = seen.removers[i];
    Held* held = Find({account_, remover.stream});
    if (is_accepted && own.unanswered != 0 && held != nullptr)
      held->stream.Remove({remover.stream, {own.unanswered}}, "no answer came");
    for (const verdict::Overlapped::Ack& ack : own.acks) {
      if (ack.error.empty() != is_accepted) continue;
      if (is_accepted && held != nullptr) held->stream.NoteDeleted(ack.sequence);
      Follow(scenario::RemoveMessages{remover.stream, {ack.sequence}, remover.erase}, ack.error);
    }
  }
}

}  // namespace atrest::oracle
