// Reads the replica of one node of a NATS Streaming cluster, whose leader serves all clients.
#include <algorithm>
#include <utility>

#include "harness/drivers/stan/process_cluster_driver.h"

namespace atrest::driver {
namespace {

constexpr std::chrono::milliseconds kReplicaTakeOverMax(3'000);

// Returns the outcome of a request that has succeeded, and otherwise nothing.
template <typename Outcome>
std::optional<Outcome> SuccessOf(WireClients::Answer answer) {
  auto* outcome = std::get_if<Outcome>(&answer.outcome);
  if (!answer.trouble.ok() || outcome == nullptr || !outcome->error.empty()) return std::nullopt;
  return std::move(*outcome);
}

// Resumes a durable subscription and acknowledges nothing, so that its position stays as it is. A
// server that has forgotten the subscription delivers from the first message.
std::optional<verdict::Read> UnacknowledgedOf(WireClients& clients, const std::string& channel,
                                              const std::string& client, const std::string& name) {
  scenario::Subscribe resume;
  resume.client = client;
  resume.name = resume.durable = name;
  resume.channel = channel;
  resume.from = scenario::From::kFirst;
  resume.manual_acks = true;
  const auto perform = [&](const scenario::ClientStep& step) {
    return SuccessOf<verdict::Answered>(clients.Act(step)).has_value();
  };
  if (!perform(scenario::Connect{client}) || !perform(resume)) return std::nullopt;
  auto received = SuccessOf<verdict::Read>(clients.Act(scenario::Receive{name}));
  if (!perform(scenario::CloseSubscription{name}) || !perform(scenario::Disconnect{client}))
    return std::nullopt;
  return received;
}

}  // namespace

bool ProcessClusterDriver::LeadsAlone(size_t node) {
  size_t leaders = 0;
  for (size_t each = 0; each < size(); ++each) leaders += Leads(each) ? 1 : 0;
  return leaders == 1 && Leads(node);
}

std::optional<ServerNodes::Readings> ProcessClusterDriver::ReadFromLeader(const std::string& node) {
  Readings readings;
  std::map<std::string, uint64_t> last;
  for (const std::string& channel : channels_) {
    auto read = SuccessOf<verdict::Read>(clients_.Read({channel}, /*may_fail=*/false));
    if (!read) return std::nullopt;
    std::erase_if(read->deliveries, [](const auto& each) { return each.redelivered; });
    if (!read->deliveries.empty()) last[channel] = read->deliveries.back().sequence;
    readings.push_back({node, channel, "", "", std::move(read->deliveries)});
  }
  for (const auto& [channel, client, name] : durables_) {
    const auto pending = UnacknowledgedOf(clients_, channel, client, name);
    if (!pending) return std::nullopt;
    uint64_t floor = last[channel];
    for (const verdict::Delivery& each : pending->deliveries)
      floor = std::min(floor, each.sequence - 1);
    readings.push_back({node, channel, client + "/" + name, "", {}, floor});
  }
  clients_.DisconnectOwn();
  return readings;
}

ServerNodes::Readings ProcessClusterDriver::ReadThrough(size_t node) {
  Readings readings = {{NameOf(node), "", "", "does not catch up and take the lead"}};
  const auto attempt = [&] {
    clients_.Forget();
    if (HasCrashed()) return true;
    if (!Leads(node)) {
      AwaitRest(kRestMax);
      (void)AskToLead(node);
    }
    if (!Await(kReplicaTakeOverMax, [&] { return LeadsAlone(node); })) return false;
    readings.front().error = "cannot be read";
    const size_t lost_before = leaders_lost_;
    auto read = ReadFromLeader(NameOf(node));
    if (!read || !LeadsAlone(node) || leaders_lost_ != lost_before) return false;
    readings = *std::move(read);
    return true;
  };
  // An election during a reading costs the time limit of a request, so there is room for several.
  (void)Await(2 * kReplicaMax, attempt);
  clients_.Forget();
  return readings;
}

}  // namespace atrest::driver
