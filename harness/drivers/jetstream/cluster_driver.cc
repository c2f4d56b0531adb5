#include "harness/drivers/jetstream/cluster_driver.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <random>
#include <utility>

#include "harness/drivers/jetstream/driver.h"
#include "harness/drivers/jetstream/start.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;

constexpr std::chrono::milliseconds kAlone(1'000);
// Servers that were started again wait for up to nine seconds before they elect a leader.
constexpr std::chrono::milliseconds kStuck(15'000);
constexpr std::chrono::milliseconds kSettleMax(20'000);
// As clients do; where nobody leads, no answer comes.
constexpr std::chrono::milliseconds kClientMax(5'000);
constexpr std::chrono::milliseconds kLookMax(1'000);
constexpr std::chrono::milliseconds kPeersMax(20'000);
constexpr char kReady[] = "Listening for route connections";  // the last that a node does
constexpr char kLeads[] = "Self is new JetStream cluster metadata leader";
constexpr char kFollows[] = "JetStream cluster new metadata leader";
constexpr char kNobodyLeads[] = "JetStream cluster no metadata leader";

// Whether the leader knows of too few nodes to place a stream on them.
bool LacksPeers(const verdict::Outcome& outcome) {
  const auto* answered = std::get_if<verdict::Answered>(&outcome);
  return answered != nullptr && answered->error.ends_with("(10005)");
}

std::vector<std::string> NamesIn(const Result<Json>& answer, const char* member) {
  std::vector<std::string> names;
  const Json list = answer.ok() ? answer.value().value(member, Json()) : Json();
  for (const Json& name : list) {
    if (name.is_string()) names.push_back(name.get<std::string>());
  }
  return names;
}

TargetFile AsNode(TargetFile target) {
  target.ready_line = kReady;
  return target;
}

// Servers do not log it, so it reaches no message.
std::string NewRoutePassword() {
  std::random_device random;
  return "r" + std::to_string(random()) + "x" + std::to_string(random());
}

}  // namespace

Result<std::unique_ptr<Driver>> JetstreamClusterDriver::Make(TargetFile target,
                                                             const std::string& older,
                                                             const std::string& directory,
                                                             int patience) {
  auto scratch = TemporaryFolder::Make();
  if (!scratch.ok()) return scratch.status();
  return std::unique_ptr<Driver>(new JetstreamClusterDriver(
      std::move(target), older, std::move(scratch).value(), directory, patience));
}

JetstreamClusterDriver::JetstreamClusterDriver(TargetFile target, const std::string& older,
                                               TemporaryFolder scratch,
                                               const std::string& directory, int patience)
    : ServerNodes(kAlone, kStuck, directory.empty() ? scratch.path() + "/nodes" : directory,
                  patience),
      target_(AsNode(std::move(target))),
      older_(WithProgram(target_, older)),
      scratch_(std::move(scratch)),
      clients_(kClientMax * patience),
      looker_(kLookMax * patience),
      route_password_(NewRoutePassword()) {}

TargetInfo JetstreamClusterDriver::Info() const { return JetstreamInfoOf(target_, older_.program); }

Status JetstreamClusterDriver::Make(const scenario::Cluster& cluster) {
  if (cluster.snapshot_entries || cluster.trailing_entries)
    return Status(Code::kUnsupported, "a JetStream server decides itself when to take snapshots");
  for (size_t node = 0; node < cluster.nodes; ++node) {
    auto member = MakeMember(node, scratch_.path(), target_);
    ATREST_ASSIGN(ReservedPort route, ReservedPort::Reserve());
    routes_.push_back(std::move(route));
    Place place{directory_ + "/" + NameOf(node), member->scratch};
    place.patience = patience_;
    member->node =
        std::make_unique<Node>(target_, std::move(place),
                               JetstreamStarter(older_, [this, node] { return RoutesOf(node); }));
    members_.push_back(std::move(member));
  }
  return {};
}

// All nodes stand in the list, this one too: by their number the servers know how many a majority
// is. A node whose port another program has taken gets a new one, and finds the others by theirs.
std::string JetstreamClusterDriver::RoutesOf(size_t node) {
  const auto address = [](const ReservedPort& port) {
    return "127.0.0.1:" + std::to_string(port.number());
  };
  if (!IsFreePort(routes_[node].number())) {
    auto other = ReservedPort::Reserve();
    if (other.ok()) routes_[node] = std::move(other).value();
  }
  std::string text = "server_name: " + NameOf(node) + "\ncluster {\n name: " + kClusterOfNodes +
                     "\n listen: \"" + address(routes_[node]) +
                     "\"\n authorization { user: route, password: " + route_password_ +
                     ", timeout: 60 }\n routes: [\n";
  for (const ReservedPort& route : routes_)
    text += "  \"nats://route:" + route_password_ + "@" + address(route) + "\"\n";
  return text + " ]\n}\n";
}

void JetstreamClusterDriver::Learn(Member& member, verdict::LogLine& line) {
  if (line.text.starts_with(kFollows) || line.text.starts_with(kNobodyLeads)) member.leads = false;
  if (line.text.starts_with(kLeads)) member.leads = true;
}

verdict::Outcome JetstreamClusterDriver::Told(const Member& member, verdict::Outcome outcome) {
  return WithPanic(std::move(outcome), member.output, member.scratch);
}

bool JetstreamClusterDriver::AllRun() {
  for (size_t node = 0; node < size(); ++node) {
    if (!IsUp(node)) return false;
  }
  return true;
}

bool JetstreamClusterDriver::Reach(JetstreamClients& clients) {
  for (size_t node = 0; node < size(); ++node) {
    if (!IsUp(node)) continue;
    clients.Meet(members_[node]->node->server().port(), MqttPortOf(*members_[node]->node));
    return true;
  }
  return false;
}

void JetstreamClusterDriver::Add(const std::string& name, const Json& group, Look& look) {
  const std::string leader = group.value("leader", "");
  if (leader.empty()) look.leaderless.insert(name);
  look.text += name + " of " + leader;
  for (const Json& replica : group.value("replicas", Json::array())) {
    const bool is_behind =
        !replica.value("current", false) || replica.value("lag", uint64_t{0}) != 0;
    if (is_behind) look.behind.insert(replica.value("name", ""));
    look.text += " " + replica.value("name", "") + (is_behind ? "-" : "+");
  }
  look.text += '\n';
}

JetstreamClusterDriver::Look JetstreamClusterDriver::LookAround() {
  Look look;
  if (!Reach(looker_)) return look;
  const auto streams = looker_.Ask("STREAM.NAMES", nullptr);
  look.is_answered = streams.ok();
  const auto add = [&](const std::string& subject, const std::string& name) {
    const auto info = looker_.Ask(subject + name, nullptr);
    Add(name, info.ok() ? info.value().value("cluster", Json::object()) : Json::object(), look);
  };
  for (const std::string& stream : NamesIn(streams, "streams")) {
    add("STREAM.INFO.", stream);
    const auto consumers = looker_.Ask("CONSUMER.NAMES." + stream, nullptr);
    for (const std::string& consumer : NamesIn(consumers, "consumers"))
      add("CONSUMER.INFO.", stream + "." + consumer);
  }
  return look;
}

bool JetstreamClusterDriver::HasAllOf(size_t, size_t node) {
  const Look look = LookAround();
  return look.is_answered && std::ranges::includes(given_up_, look.leaderless) &&
         !look.behind.contains(NameOf(node));
}

std::string JetstreamClusterDriver::Progress() {
  std::string progress = LookAround().text;
  for (size_t node = 0; node < size(); ++node) progress += IsUp(node) ? "up " : "down ";
  return progress;
}

Status JetstreamClusterDriver::Begin(const Numbers& nodes, const scenario::Settings& settings,
                                     const std::map<std::string, std::string>& keys) {
  given_up_.clear();
  for (const size_t node : nodes) {
    members_[node]->settings = settings;
    members_[node]->keys = keys;
    ATREST_TRY(BeginAgain(node));
  }
  return {};
}

// Clients

void JetstreamClusterDriver::Settle() {
  AwaitRest(kSettleMax);
  given_up_.merge(LookAround().leaderless);
}

template <typename Step>
verdict::Observation JetstreamClusterDriver::AtRest(const Step& step) {
  AwaitLeader();
  if (!Reach(clients_)) return Seen(verdict::Undecided{"no node runs"});
  Settle();  // a stream whose leader has ended takes nothing until it has another
  auto answer = clients_.Do(step);
  // A leader that was elected just now has not heard of all nodes yet.
  (void)Await(kPeersMax, [&] {
    if (!LacksPeers(answer.outcome) || !AllRun()) return true;
    answer = clients_.Do(step);
    return !LacksPeers(answer.outcome);
  });
  Settle();
  // That no answer comes is what a client sees of a cluster where nobody leads.
  return Seen(std::move(answer.outcome));
}

Result<verdict::Observation> JetstreamClusterDriver::Publish(const scenario::Publish& publish) {
  return AtRest(publish);
}

Result<verdict::Observation> JetstreamClusterDriver::Read(const scenario::Read& read) {
  return AtRest(read);
}

Result<verdict::Observation> JetstreamClusterDriver::ActOnStream(
    const scenario::JetstreamStep& step) {
  return AtRest(step);
}

}  // namespace atrest::driver
