#include "harness/tools/rehearse/jetstream/deliveries.h"

#include <chrono>
#include <vector>

#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/subjects.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

constexpr char kPullInbox[] = "_INBOX.atrest-rehearsal-pull";
// A consumer delivers its backlog before the probe.
constexpr uint64_t kBacklogMax = 1'000;
constexpr uint64_t kBacklogBytesMax = 16 << 20;
// This leaves room for redeliveries, and for the probes of other consumers.
constexpr uint64_t kDeliveriesEachMax = 100 * kBacklogMax;
// A pull request is lost if the consumer changes its leader, so it is repeated after this time.
constexpr BulkClient::Duration kPullAgainAfter(500);

std::string DeliverSubjectOf(const nlohmann::json& info) {
  return nats::TextOf(nats::PartOf(info, "config"), "deliver_subject");
}

// Returns the consumer that the ack subject REPLY names, or "" if it is not one of STREAM.
std::string ConsumerIn(std::string_view reply, const std::string& stream) {
  constexpr size_t kShortTokens = 9;
  const std::vector<std::string> tokens = nats::TokensOfSubject(reply);
  const size_t at = tokens.size() == kShortTokens ? 2 : 4;
  return tokens[at] == stream ? tokens[at + 1] : "";
}

}  // namespace

std::string ObstacleToDelivery(const nlohmann::json& info, uint64_t message_bytes) {
  const nats::ConsumerSettings settings = SettingsOfConsumer(info);
  const nlohmann::json& config = settings.json();
  if (nats::FlagOf(info, "paused")) return "it is paused";
  if (nats::FlagOf(info, "push_bound") || settings.ack_policy() == nats::AckPolicy::kFlowControl)
    return "it already has a receiver, such as another stream";
  if (settings.max_ack_pending() > 0 &&
      nats::IntegerOf(info, "num_ack_pending") >= settings.max_ack_pending())
    return "it has reached max_ack_pending";
  if (nats::TextOf(config, "priority_policy") == "pinned_client") return "it is pinned to a client";
  if (nats::TextOf(config, "replay_policy") == "original" ||
      nats::NumberOf(config, "rate_limit_bps") > 0)
    return "it delivers at a limited rate";
  const uint64_t backlog = nats::NumberOf(info, "num_pending");
  if (backlog > kBacklogMax || backlog * message_bytes > kBacklogBytesMax)
    return "it has a backlog of " + Counted(backlog, "message");
  return "";
}

Deliveries::Deliveries(BulkClient client) : client_(std::move(client)) {
  client_.Subscribe(kPullInbox);
}

void Deliveries::PullOne(const std::string& stream, const std::string& consumer,
                         const nlohmann::json& info) {
  if (!DeliverSubjectOf(info).empty()) return;
  nlohmann::json request = {{"batch", 1}};
  const nlohmann::json& groups = nats::PartOf(nats::PartOf(info, "config"), "priority_groups");
  if (groups.is_array() && !groups.empty()) request["group"] = groups.front();
  client_.Publish(client::ApiSubject("CONSUMER.MSG.NEXT." + stream + "." + consumer), kPullInbox,
                  JsonText(request));
}

Result<ConsumerInfos> Deliveries::Await(const std::string& stream, ConsumerInfos consumers,
                                        uint64_t sequence, BulkClient::Duration silence_max) {
  for (const auto& [name, info] : consumers) {
    const std::string subject = DeliverSubjectOf(info);
    // Consumers can share a deliver subject, so no subscription is ended.
    if (!subject.empty())
      client_.Subscribe(subject, nats::TextOf(nats::PartOf(info, "config"), "deliver_group"));
    PullOne(stream, name, info);
  }
  env::SystemClock clock;
  const int64_t silence_max_ns = std::chrono::nanoseconds(silence_max).count();
  int64_t deadline = clock.NowNs() + silence_max_ns;
  uint64_t left = consumers.size() * kDeliveriesEachMax;
  while (!consumers.empty() && left > 0 && clock.NowNs() < deadline) {
    ATREST_ASSIGN(const auto frame, client_.Next(kPullAgainAfter));
    if (!frame) {
      for (const auto& [name, info] : consumers) PullOne(stream, name, info);
      continue;
    }
    // An empty answer both acknowledges a message and satisfies flow control.
    if (frame->reply.starts_with("$JS.")) client_.Publish(frame->reply, "", "");
    const auto delivery = nats::ParseAckSubject(frame->reply);
    if (!delivery) continue;
    const auto consumer = consumers.find(ConsumerIn(frame->reply, stream));
    if (consumer == consumers.end()) continue;
    --left;
    deadline = clock.NowNs() + silence_max_ns;
    if (delivery->sequence == sequence) {
      consumers.erase(consumer);
    } else {
      PullOne(stream, consumer->first, consumer->second);
    }
  }
  return consumers;
}

}  // namespace atrest::rehearse
