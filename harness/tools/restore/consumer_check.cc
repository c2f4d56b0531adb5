#include "harness/tools/restore/consumer_check.h"

#include <algorithm>
#include <vector>

#include "harness/base/text.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/consumer_state.h"
#include "harness/tools/restore/target_image.h"
#include "harness/tools/restore/transfer.h"
#include "reference/base/assign.h"

namespace atrest::restore {
namespace {

using client::NumberOf;
using client::PartOf;
using client::TextOf;
using stores::jetstream::ConsumerState;
using Verdict = ConsumerCheck::Result;

constexpr int kConsumerNotFound = 10014;

// Whether the consumer's filters match a message after the lower of A and B, up to the higher.
Result<bool> HasMessageBetween(client::Connection& connection, const std::string& stream,
                               const nlohmann::json& config, uint64_t a, uint64_t b) {
  if (a == b) return false;
  std::vector<std::string> filters = nats::ConsumerSettings(config).filters();
  if (filters.empty()) filters.emplace_back(">");
  for (const std::string& filter : filters) {
    ATREST_ASSIGN(const client::StreamMessage next,
                  client::MessageOf(connection, stream,
                                    {{"seq", std::min(a, b) + 1}, {"next_by_subj", filter}}));
    if (next.is_there && next.sequence <= std::max(a, b)) return true;
  }
  return false;
}

// The pending messages that a server has to deliver again. It may forget the others.
std::vector<uint64_t> OwedMessages(const ConsumerState& state, const nlohmann::json& config,
                                   const stores::jetstream::Sequences& messages) {
  const uint64_t deliveries_max = nats::ConsumerSettings(config).max_deliveries();
  std::vector<uint64_t> owed;
  for (const auto& [sequence, delivery] : state.pending) {
    const auto again = state.redelivered.find(sequence);
    const uint64_t deliveries = 1 + (again == state.redelivered.end() ? 0 : again->second);
    const bool is_exhausted = deliveries_max > 0 && deliveries >= deliveries_max;
    if (!is_exhausted && sequence > state.acknowledged.stream && messages.Contains(sequence))
      owed.push_back(sequence);
  }
  return owed;
}

std::string PositionText(uint64_t acknowledged, uint64_t delivered, uint64_t pending) {
  return "acknowledged up to " + std::to_string(acknowledged) + ", delivered up to " +
         std::to_string(delivered) + ", " + std::to_string(pending) + " pending";
}

Result<ConsumerCheck> CheckPosition(client::Connection& connection, const std::string& stream,
                                    const nlohmann::json& info, const ConsumerState& state,
                                    const stores::jetstream::Sequences& messages) {
  const nlohmann::json& config = PartOf(info, "config");
  const uint64_t deliveries = NumberOf(PartOf(info, "delivered"), "consumer_seq");
  const uint64_t delivered = NumberOf(PartOf(info, "delivered"), "stream_seq");
  const uint64_t floor = NumberOf(PartOf(info, "ack_floor"), "stream_seq");
  const uint64_t pending = NumberOf(info, "num_ack_pending");
  const std::string position = "(" + PositionText(floor, delivered, pending) + ")";
  if (deliveries > state.delivered.consumer && delivered >= state.delivered.stream)
    return ConsumerCheck{Verdict::kAdvanced, "has been used since " + position};
  // Servers move a position over messages that the consumer would not get anyway.
  ATREST_ASSIGN(const bool has_moved,
                HasMessageBetween(connection, stream, config, delivered, state.delivered.stream));
  const std::vector<uint64_t> owed = OwedMessages(state, config, messages);
  const bool owes_same = pending >= owed.size() && pending <= state.pending.size() &&
                         (owed.empty() || floor < owed.front());
  if (!has_moved && owes_same) return ConsumerCheck{};
  return ConsumerCheck{
      Verdict::kDiffers,
      "is at another position " + position + " than in the source (" +
          PositionText(state.acknowledged.stream, state.delivered.stream, state.pending.size()) +
          ")"};
}

}  // namespace

std::string ReplicasBehind(const nlohmann::json& info) {
  const nlohmann::json& cluster = PartOf(info, "cluster");
  const nlohmann::json& replicas = PartOf(cluster, "replicas");
  if (!replicas.empty() && TextOf(cluster, "leader").empty()) return "has no leader";
  std::vector<std::string> behind;
  for (const nlohmann::json& replica : replicas) {
    const uint64_t lag = NumberOf(replica, "lag");
    if (PartOf(replica, "current") != true || lag > 0)
      behind.push_back(TextOf(replica, "name") + " (lag " + std::to_string(lag) + ")");
  }
  return behind.empty() ? "" : "has not caught up on " + Join(behind);
}

Result<ConsumerCheck> CheckConsumer(client::Connection& connection, const std::string& stream,
                                    const backup::ConsumerImage& consumer,
                                    const stores::jetstream::Sequences& messages) {
  ATREST_ASSIGN(const client::Answered info,
                AskUntilAnswered(connection, "CONSUMER.INFO." + stream + "." + consumer.name));
  if (info.error == kConsumerNotFound) {
    if (nats::ConsumerSettings(consumer.config).is_temporary())
      return ConsumerCheck{Verdict::kGone, "was deleted because nobody used it"};
    return ConsumerCheck{Verdict::kDiffers, "is missing", true};
  }
  if (!info.ok()) return info.refusal("consumer " + consumer.name);
  const std::vector<std::string> settings =
      SettingsNotKept(consumer.config, PartOf(info.body, "config"));
  if (!settings.empty())
    return ConsumerCheck{Verdict::kDiffers, "has other settings: " + Join(settings)};
  ConsumerCheck check;
  if (const auto state = stores::jetstream::ReadConsumerState(consumer.state)) {
    ATREST_ASSIGN(check, CheckPosition(connection, stream, info.body, *state, messages));
  }
  const std::string behind = ReplicasBehind(info.body);
  if (check.result != Verdict::kSame || behind.empty()) return check;
  return ConsumerCheck{Verdict::kDiffers, behind};
}

}  // namespace atrest::restore
