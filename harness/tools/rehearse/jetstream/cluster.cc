#include "harness/tools/rehearse/jetstream/cluster.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/text.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/stores/sealing.h"

namespace atrest::rehearse {
namespace {

// Each times the patience. Restarted nodes elect within ten seconds.
constexpr std::chrono::milliseconds kLeadersMax(10'000);
// A replica can begin to catch up only when its group has a leader.
constexpr std::chrono::milliseconds kCatchUpMax(10'000);
// Where nobody leads, no answer comes.
constexpr std::chrono::milliseconds kInfoMax(1'000);

// A consumer with a lower inactive_threshold may be gone before it has a leader.
constexpr int64_t kLastingNs = 60'000'000'000;

// As servers derive it from their names.
std::string PeerId(const std::string& name) {
  constexpr std::string_view kDigits =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  constexpr size_t kIdSize = 8;
  const stores::Digest32 hash = stores::Sha256({AsBytes(name)});
  std::string id;
  for (size_t i = 0; i < kIdSize; ++i) id += kDigits[hash[i] % kDigits.size()];
  return id;
}

// The Raft group of a stream or of a consumer.
struct Group {
  enum class State { kLeaderless, kCatchingUp, kSettled };
  std::string account;
  std::string stream;    // as people call it
  std::string consumer;  // "" for a stream's group
  std::string subject;   // the API endpoint that describes it
  State state = State::kLeaderless;
  std::vector<std::string> behind =
      {};  // The nodes whose replicas were last seen not to be current.
};

std::vector<Group> GroupsOf(const Contents& stored, const Logins& logins) {
  std::vector<Group> groups;
  for (const auto& [called, stream] : stored) {
    const std::string account = called.substr(0, called.find('/'));
    const std::string name = called.substr(account.size() + 1);
    if (!logins.contains(account)) continue;
    groups.push_back({account, called, "", "STREAM.INFO." + name});
    for (const auto& [consumer, position] : stream.consumers) {
      if (position.idle_limit_ns > kLastingNs)
        groups.push_back({account, called, consumer, "CONSUMER.INFO." + name + "." + consumer});
    }
  }
  return groups;
}

// Asks about the groups of one account after the other, over one connection.
class GroupProbe {
 public:
  GroupProbe(uint16_t port, const Logins& logins) : port_(port), logins_(logins) {}
  // Also updates ASKED.behind, if the group has a leader.
  Group::State StateOf(Group& asked);

 private:
  bool Connect(const std::string& account) {
    if (connection_ && account == account_ && !connection_->IsClosed()) return true;
    connection_.reset();
    auto connection = LogIn(port_, kInfoMax, logins_.at(account));
    if (!connection.ok()) return false;
    // The leader of a stream may be elected before that of the cluster, who lists the streams.
    const auto names = client::AskApi(*connection.value(), "STREAM.NAMES");
    if (!names.ok() || !names.value().ok()) return false;
    connection_ = std::move(connection).value();
    account_ = account;
    return true;
  }

  const uint16_t port_;
  const Logins& logins_;
  std::string account_;
  std::unique_ptr<client::Connection> connection_;
};

Group::State GroupProbe::StateOf(Group& asked) {
  using enum Group::State;
  if (!Connect(asked.account)) return kLeaderless;
  const auto info = client::AskApi(*connection_, asked.subject);
  if (!info.ok() || info.value().is_malformed()) return kLeaderless;
  // There is nothing to wait for if the server keeps the stream or consumer offline.
  if (info.value().why.contains("is offline: ")) return kSettled;
  const nlohmann::json group = info.value().body.value("cluster", nlohmann::json::object());
  if (group.value("leader", "").empty()) return kLeaderless;
  asked.behind.clear();
  for (const auto& replica : group.value("replicas", nlohmann::json::array())) {
    if (!replica.value("current", false) || replica.value("lag", uint64_t{0}) != 0)
      asked.behind.push_back(client::TextOf(replica, "name"));
  }
  return asked.behind.empty() ? kSettled : kCatchingUp;
}

analysis::Finding LaggingReplicaFinding(const Group& group) {
  analysis::Finding finding{"replica-not-current", analysis::Effect::kUnpredictable, group.stream,
                            group.consumer};
  finding.cause = "The replica on " + Join(group.behind, " and ") +
                  " did not come online or catch up with its leader while the rehearsal waited. "
                  "Until it does, the cluster has fewer working copies than it should.";
  finding.advice =
      "Run `atrest inspect` on the store of that node, and keep the other nodes running until it "
      "is current. If this machine is busy, run the rehearsal again when it is not.";
  return finding;
}

}  // namespace

Status CheckNodeNames(const std::vector<std::string>& names, const std::set<std::string>& peers) {
  if (peers.empty() && names.size() == 1) return {};
  if (peers.empty())
    return {Code::kInvalid, "these stores have no cluster metadata; rehearse each one separately"};
  if (names.size() != peers.size()) {
    return {Code::kInvalid, "the cluster has " + std::to_string(peers.size()) +
                                " nodes; list the store of every node"};
  }
  std::set<std::string> left = peers;
  for (const std::string& name : names) {
    if (left.erase(PeerId(name)) == 1) continue;
    return {Code::kInvalid,
            "the cluster has no node \"" + name +
                "\", or that name is used twice; for each store, in the same order, specify either "
                "its own --config or its server_name with --node"};
  }
  return {};
}

std::vector<std::string> UnknownNames(const std::vector<std::string>& names,
                                      const std::set<std::string>& peers) {
  std::vector<std::string> unknown;
  for (const std::string& name : names) {
    if (!peers.empty() && !peers.contains(PeerId(name))) unknown.push_back(name);
  }
  return unknown;
}

std::vector<uint16_t> FreePorts(size_t count) {
  std::vector<uint16_t> ports(count);
  for (uint16_t& port : ports) port = driver::FreePort();
  return ports;
}

std::string RoutesText(const Routes& routes, size_t node, const std::string& name) {
  using driver::QuotedForNats;
  const auto address = [](uint16_t port) { return "127.0.0.1:" + std::to_string(port); };
  std::string text =
      "server_name: " + QuotedForNats(name) +
      "\ncluster {\nname: " + QuotedForNats(routes.cluster) +
      "\nlisten: " + QuotedForNats(address(routes.ports[node])) +
      "\nauthorization { user: rehearsal, password: " + QuotedForNats(routes.password) +
      " }\nroutes: [\n";
  for (const uint16_t port : routes.ports)
    text += QuotedForNats("nats://rehearsal:" + routes.password + "@" + address(port)) + "\n";
  return text + "]\n}\n";
}

Unsettled AwaitLeaders(NodeGroup& nodes, const Logins& logins, const Contents& stored,
                       int patience) {
  std::vector<Group> groups = GroupsOf(stored, logins);
  GroupProbe probe(nodes.port(), logins);
  const auto is_settled = [&](Group& group) {
    if (group.state != Group::State::kSettled) group.state = probe.StateOf(group);
    return group.state == Group::State::kSettled;
  };
  const auto has_leader = [&](Group& group) {
    if (group.state == Group::State::kLeaderless) group.state = probe.StateOf(group);
    return group.state != Group::State::kLeaderless;
  };
  nodes.Await(kLeadersMax * patience,
              [&] { return std::all_of(groups.begin(), groups.end(), has_leader); });
  // That wait stops at the first group without a leader, so the later ones are asked now.
  for (Group& group : groups) {
    if (nodes.Refusal().empty()) has_leader(group);
  }
  nodes.Await(kCatchUpMax * patience, [&] {
    return std::ranges::count_if(groups, [&](Group& group) {
             return !group.behind.empty() && !is_settled(group);
           }) == 0;
  });
  Unsettled unsettled;
  if (!nodes.Refusal().empty()) return unsettled;
  for (const Group& group : groups) {
    if (group.state == Group::State::kSettled) continue;
    if (!group.behind.empty()) unsettled.lagging.push_back(LaggingReplicaFinding(group));
    if (group.state != Group::State::kLeaderless) continue;
    if (group.consumer.empty()) {
      unsettled.leaderless.insert(group.stream);
    } else {
      unsettled.leaderless_consumers.emplace(group.stream, group.consumer);
    }
  }
  return unsettled;
}

bool HasAllLed(const Contents& seen, const Logins& logins, const Contents& stored,
               const std::set<std::string>& leaderless) {
  return std::ranges::all_of(GroupsOf(stored, logins), [&](const Group& group) {
    return !group.consumer.empty() || leaderless.contains(group.stream) ||
           seen.contains(group.stream);
  });
}

bool KeepConsumersInElection(Contents& seen, const Logins& logins, const Contents& stored,
                             const Unsettled& unsettled) {
  std::set<std::pair<std::string, std::string>> led;
  for (const Group& group : GroupsOf(stored, logins)) led.emplace(group.stream, group.consumer);
  for (const auto& consumer : unsettled.leaderless_consumers) led.erase(consumer);
  bool has_any = false;
  for (auto& stream : seen) {
    std::erase_if(stream.second.silent_consumers,
                  [&](const std::string& name) { return !led.contains({stream.first, name}); });
    has_any = has_any || !stream.second.silent_consumers.empty();
  }
  return has_any;
}

}  // namespace atrest::rehearse
