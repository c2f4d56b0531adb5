#include "harness/tools/rehearse/jetstream/cluster.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/stores/sealing.h"

namespace atrest::rehearse {
namespace {

// Each times the patience. Restarted nodes elect within ten seconds.
constexpr std::chrono::milliseconds kLeadersMax(10'000);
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
  std::string stream;   // as people call it; "" for a consumer's group
  std::string subject;  // the API endpoint that describes it
  State state = State::kLeaderless;
};

std::vector<Group> GroupsOf(const Contents& stored, const Logins& logins) {
  std::vector<Group> groups;
  for (const auto& [called, stream] : stored) {
    const std::string account = called.substr(0, called.find('/'));
    const std::string name = called.substr(account.size() + 1);
    if (!logins.contains(account)) continue;
    groups.push_back({account, called, "STREAM.INFO." + name});
    for (const auto& [consumer, position] : stream.consumers) {
      if (position.idle_limit_ns > kLastingNs)
        groups.push_back({account, "", "CONSUMER.INFO." + name + "." + consumer});
    }
  }
  return groups;
}

// Asks about the groups of one account after the other, over one connection.
class GroupProbe {
 public:
  GroupProbe(uint16_t port, const Logins& logins) : port_(port), logins_(logins) {}
  Group::State StateOf(const Group& asked);

 private:
  bool Connect(const std::string& account) {
    if (connection_ && account == account_ && !connection_->IsClosed()) return true;
    connection_.reset();
    auto connection = client::Connection::OpenLocal(port_, kInfoMax, logins_.at(account));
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

Group::State GroupProbe::StateOf(const Group& asked) {
  using enum Group::State;
  if (!Connect(asked.account)) return kLeaderless;
  const auto info = client::AskApi(*connection_, asked.subject);
  if (!info.ok() || info.value().is_malformed()) return kLeaderless;
  // There is nothing to wait for if the server keeps the stream or consumer offline.
  if (info.value().why.find("is offline: ") != std::string::npos) return kSettled;
  const nlohmann::json group = info.value().body.value("cluster", nlohmann::json::object());
  if (group.value("leader", "").empty()) return kLeaderless;
  for (const auto& replica : group.value("replicas", nlohmann::json::array())) {
    if (!replica.value("current", false) || replica.value("lag", uint64_t{0}) != 0)
      return kCatchingUp;
  }
  return kSettled;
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
  constexpr size_t kTriesEach = 10;
  std::set<uint16_t> ports;
  for (size_t i = 0; i < count * kTriesEach && ports.size() < count; ++i)
    ports.insert(driver::FreePort());
  std::vector<uint16_t> found(ports.begin(), ports.end());
  found.resize(count);
  return found;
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

std::set<std::string> AwaitLeaders(NodeGroup& nodes, const Logins& logins, const Contents& stored,
                                   int patience) {
  std::vector<Group> groups = GroupsOf(stored, logins);
  GroupProbe probe(nodes.port(), logins);
  const auto is_settled = [&](Group& group) {
    if (group.state != Group::State::kSettled) group.state = probe.StateOf(group);
    return group.state == Group::State::kSettled;
  };
  nodes.Await(kLeadersMax * patience,
              [&] { return std::all_of(groups.begin(), groups.end(), is_settled); });
  std::set<std::string> leaderless;
  for (Group& group : groups) {
    if (group.stream.empty() || !nodes.Refusal().empty() || is_settled(group)) continue;
    if (group.state == Group::State::kLeaderless) leaderless.insert(group.stream);
  }
  return leaderless;
}

bool HasAllLed(const Contents& seen, const Logins& logins, const Contents& stored,
               const std::set<std::string>& leaderless) {
  return std::ranges::all_of(GroupsOf(stored, logins), [&](const Group& group) {
    return group.stream.empty() || leaderless.contains(group.stream) || seen.contains(group.stream);
  });
}

}  // namespace atrest::rehearse
