#include "harness/drivers/jetstream/cluster_driver.h"

#include <algorithm>
#include <csignal>
#include <numeric>
#include <random>
#include <thread>
#include <utility>

#include "harness/drivers/process/scratch_folder.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/drivers/jetstream/driver.h"
#include "harness/drivers/jetstream/start.h"
#include "harness/drivers/jetstream/version.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/drivers/server/overlap_run.h"
#include "harness/drivers/server/slow_answer.h"
#include "harness/drivers/server/target_security.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/settings.h"
#include "harness/scenario/verdict/impact.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

constexpr std::chrono::milliseconds kAlone(1'000);
// Servers that were started again wait for up to nine seconds before they elect a leader.
constexpr std::chrono::milliseconds kStuck(15'000);
constexpr std::chrono::milliseconds kSettleMax(20'000);
// Every poll makes the servers work, so polls become rarer during a long wait.
constexpr std::chrono::milliseconds kFirstPollPause(5);
constexpr std::chrono::milliseconds kLongestPollPause(100);
// A handover takes less than a second, unless it fails and an election follows.
constexpr std::chrono::milliseconds kHandOverMax(2'000);
constexpr int kHandOversMax = 24;
constexpr int kStallsMax = 3;
constexpr std::chrono::milliseconds kLookMax(1'000);
constexpr std::chrono::milliseconds kPeersMax(6'000);
constexpr int kFollowerRestartsMax = 2;
constexpr std::chrono::milliseconds kLeaderlessMax(25'000);
// Most logs show the first election within this time.
constexpr std::chrono::milliseconds kFirstProbeDelay(2'000);
constexpr std::chrono::milliseconds kProbePause(100);
constexpr char kReady[] = "Listening for route connections";  // the last that a node does
constexpr char kLeads[] = "Self is new JetStream cluster metadata leader";
constexpr char kFollows[] = "JetStream cluster new metadata leader";
constexpr char kNobodyLeads[] = "JetStream cluster no metadata leader";


std::string ErrorIn(const verdict::Outcome& outcome) {
  if (const auto* answered = std::get_if<verdict::Answered>(&outcome)) return answered->error;
  if (const auto* published = std::get_if<verdict::Published>(&outcome)) return published->error;
  const auto* read = std::get_if<verdict::Read>(&outcome);
  return read == nullptr ? "" : read->error;
}

// Whether a correct cluster returns ERROR while its leaders change.
bool IsTransient(const Status& error) {
  return error.code() == Code::kNotFound || error.peer_code() == kLacksPeers ||
         client::IsTemporary(error.peer_code()) || error.message() == kRestoreNotBegun;
}

uint64_t ReplicasOf(const scenario::JetstreamStep& step) {
  if (const auto* make = std::get_if<scenario::MakeStream>(&step)) return make->replicas;
  const auto* update = std::get_if<scenario::UpdateStream>(&step);
  return update == nullptr ? 1 : update->replicas;
}

template <typename Step>
uint64_t ReplicasOf(const Step&) {
  return 1;
}

bool MovesLeaders(const scenario::JetstreamStep& step) {
  return std::holds_alternative<scenario::StepDown>(step);
}

template <typename Step>
bool MovesLeaders(const Step&) {
  return false;
}

TargetFile AsNode(TargetFile target) {
  if (target.ready_line == kJetstreamReadyLine) {
    target.ready_line = kReady;
    target.probes_port = true;
  }
  // At its start, release 2.10 can read its system account before it has stored it. The node's Raft
  // messages then reach nobody. With one thread, the server almost never loses that race.
  if (!target.program.empty() && JetstreamVersionOf(target).find(" v2.10.") != std::string::npos)
    target.environment.try_emplace("GOMAXPROCS", "1");
  return target;
}

// Servers do not log it, so it reaches no message.
std::string NewRoutePassword() {
  std::random_device random;
  return "r" + std::to_string(random()) + "x" + std::to_string(random());
}

// The numbers of a cluster that has not settled prove nothing, but its refusals must not be lost.
std::shared_ptr<const verdict::ServerState> RefusalsIn(const verdict::ServerState& state) {
  auto refusals = std::make_shared<verdict::ServerState>();
  for (const verdict::StreamReading& reading : state.streams) {
    if (!reading.error.empty() && verdict::EffectOfError(reading.error) == verdict::Effect::kNone)
      refusals->outlines.push_back({reading.stream, reading.error});
  }
  return refusals->outlines.empty() ? nullptr : refusals;
}

}  // namespace

Result<std::unique_ptr<Driver>> JetstreamClusterDriver::Make(TargetFile target,
                                                             const std::string& older,
                                                             const std::string& directory,
                                                             int patience) {
  auto scratch = TemporaryFolder::Make(ScratchParent(target.may_use_tmpfs));
  if (!scratch.ok()) return scratch.status();
  return std::unique_ptr<Driver>(new JetstreamClusterDriver(
      std::move(target), older, std::move(scratch).value(), directory, patience));
}

JetstreamClusterDriver::JetstreamClusterDriver(TargetFile target, const std::string& older,
                                               TemporaryFolder scratch,
                                               const std::string& directory, int patience)
    : ServerNodes(kAlone, kStuck, directory.empty() ? scratch.path() + "/nodes" : directory,
                  patience),
      target_(AsNode(target)),
      older_(AsNode(WithProgram(std::move(target), older))),
      scratch_(std::move(scratch)),
      clients_(target_.answer_max * patience,
               {scenario::HasOwnFormat(target_.capabilities), /*is_cluster=*/true}),
      poller_(kLookMax * patience),
      leader_probe_(kLookMax * patience),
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
    place.node = NameOf(node);
    member->node = std::make_unique<Node>(
        target_, std::move(place),
        WithOlderServer(older_, JetstreamStarter([this, node] { return RoutesOf(node); })));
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
  text += " ]\n}\n" + MonitoringOf(node);
  const bool has_tags = member(node).settings.config.value_or("").find("server_tags") != text.npos;
  return has_tags ? text : text + "server_tags: [\"node:" + NameOf(node) + "\"]\n";
}

// Only a monitoring page shows a follower's numbers. A server with its own format may have none.
std::string JetstreamClusterDriver::MonitoringOf(size_t node) {
  const scenario::Settings& settings = member(node).settings;
  monitors_.erase(node);
  if (!is_watching_ || scenario::HasOwnFormat(target_.capabilities) ||
      settings.monitoring.value_or(false) ||
      SecuredConfig(target_, settings.config.value_or("")).find("http") != std::string::npos)
    return "";
  auto port = ReservedPort::Reserve();
  if (!port.ok()) return "";
  monitors_[node] = std::move(port).value();
  return "http: \"127.0.0.1:" + std::to_string(monitors_[node].number()) + "\"\n";
}

void JetstreamClusterDriver::Learn(Member& member, verdict::LogLine& line) {
  if (line.text.starts_with(kFollows) || line.text.starts_with(kNobodyLeads)) member.leads = false;
  if (line.text.starts_with(kLeads)) member.leads = logs_elections_ = true;
}

bool JetstreamClusterDriver::Leads(size_t node) {
  if (!logs_elections_ && std::chrono::steady_clock::now() >= next_probe_) ProbeLeader();
  return ServerNodes::Leads(node);
}

void JetstreamClusterDriver::ProbeLeader() {
  for (size_t node = 0; node < size(); ++node) (void)ServerNodes::Leads(node);  // It reads the log.
  if (logs_elections_) return;
  const Member* const asked = HasMajority() ? FirstRunning() : nullptr;
  const std::string leader = asked == nullptr
                                 ? ""
                                 : leader_probe_.Ask(asked->node->server().endpoint(),
                                                     JetstreamAccountsOf(asked->settings).front());
  for (size_t node = 0; node < size(); ++node) member(node).leads = NameOf(node) == leader;
  next_probe_ = std::chrono::steady_clock::now() + kProbePause;
}

verdict::Outcome JetstreamClusterDriver::Told(const Member& member, verdict::Outcome outcome) {
  return WithPanic(std::move(outcome), member.output, member.scratch);
}

size_t JetstreamClusterDriver::NodesAtWork() {
  size_t count = 0;
  for (size_t node = 0; node < size(); ++node) count += IsUp(node) && !HasFullDisk(node) ? 1 : 0;
  return count;
}

// A server turns JetStream off when its disk is full, so any other node is preferred.
ServerNodes::Member* JetstreamClusterDriver::FirstRunning() {
  Member* full = nullptr;
  for (size_t node = 0; node < size(); ++node) {
    if (!IsUp(node)) continue;
    if (!HasFullDisk(node)) return members_[node].get();
    if (full == nullptr) full = members_[node].get();
  }
  return full;
}

uint16_t JetstreamClusterDriver::port() {
  const Member* const member = FirstRunning();
  return member == nullptr ? uint16_t{0} : member->node->server().port();
}

void JetstreamClusterDriver::Freeze() {
  for (const auto& member : members_) {
    const auto process = member->node->runs() ? member->node->server().process() : std::nullopt;
    if (process) ::kill(*process, SIGSTOP);
  }
}

void JetstreamClusterDriver::Refresh() {
  const Member* const member = FirstRunning();
  state_ = {};
  if (member == nullptr) return;
  poller_.Meet(member->node->server().endpoint());
  polled_at_ = std::chrono::steady_clock::now();
  std::vector<std::string> accounts = member->settings.accounts;
  if (is_in_client_step_ && std::ranges::count(accounts, clients_.account()) > 0)
    accounts = {clients_.account()};
  state_ = poller_.Poll(accounts.empty() ? std::vector<std::string>{scenario::kGlobalAccount}
                                         : accounts);
}

std::set<std::string> JetstreamClusterDriver::Unsettled(const Numbers& nodes) {
  Uptimes uptimes;
  for (const size_t node : nodes) {
    if (IsUp(node) && !HasFullDisk(node)) uptimes[NameOf(node)] = polled_at_ - started_at_[node];
  }
  return state_.Unsettled(uptimes, AllRun());
}

std::set<std::string> JetstreamClusterDriver::Unsettled() {
  Numbers all(size());
  std::iota(all.begin(), all.end(), size_t{0});
  return Unsettled(all);
}

bool JetstreamClusterDriver::HasAllOf(size_t, size_t node) {
  return std::ranges::includes(given_up_, Unsettled({node}));
}

std::string JetstreamClusterDriver::Progress() {
  std::string progress;
  for (const std::string& cause : Unsettled()) progress += cause + "\n";
  for (size_t node = 0; node < size(); ++node) progress += IsUp(node) ? "up " : "down ";
  return progress;
}

void JetstreamClusterDriver::NoteStuck() {
  std::set<std::string> causes = Unsettled();
  if (!causes.empty()) NoteDisturbance("the cluster did not settle: " + *causes.begin());
  given_up_.merge(causes);
}

bool JetstreamClusterDriver::Await(Duration bound, const std::function<bool()>& done) {
  const auto until = std::chrono::steady_clock::now() + bound * patience_;
  for (Duration pause = kFirstPollPause; !done(); pause = std::min(2 * pause, kLongestPollPause)) {
    if (std::chrono::steady_clock::now() >= until || !SetupError().ok()) return false;
    std::this_thread::sleep_for(pause);
  }
  return true;
}

// Only the system account may ask the leader of the metadata to step down. On a target with its own
// users, the harness has no login for it.
bool JetstreamClusterDriver::AskToLead(size_t node) {
  if (SecurityOf(target_).has_users) return false;
  const std::optional<std::string> account = member(node).settings.system_account;
  for (int i = 0; account && i < kHandOversMax && !Leads(node); ++i) {
    const auto before = Leader();
    poller_.StepDownMetadataLeader(*account, NameOf(node));
    (void)Await(kHandOverMax, [&] { return Leader() != before; });
    AwaitLeader();
    if (!Leader()) break;
  }
  return account.has_value();
}

void JetstreamClusterDriver::AwaitOtherLeadersThan(const ClusterState& before) {
  (void)Await(kHandOverMax, [&] {
    Refresh();
    return state_.HasOtherLeadersThan(before);
  });
}

verdict::Outcome JetstreamClusterDriver::Elect(size_t node) {
  const std::string name = NameOf(node);
  // If the leader can be asked to hand over and the node still does not lead, the node is cut off.
  // Restarting the others would not help, but another attempt on a new cluster does.
  (void)Settle();
  if (Leader() && IsUp(node) && AskToLead(node) &&
      !Await(kHandOverMax, [&] { return Leads(node); }))
    return verdict::TimedOut{"it does not become the leader of the cluster"};
  verdict::Outcome outcome = ClusterDriver::Elect(node);
  if (!std::holds_alternative<verdict::Done>(outcome)) return outcome;
  // An old server picks its successor at random, so only a round that ends in an election is a sign
  // that the node refuses to campaign.
  for (int i = 0, stalls = 0; i < kHandOversMax && stalls < kStallsMax; ++i) {
    (void)Settle();
    const ClusterState before = state_;
    bool has_asked = false;
    for (const ReplicaGroup& group : before.groups) {
      if (!group.HasFollower(name)) continue;
      poller_.StepDown(group, name);
      has_asked = true;
    }
    if (!has_asked) return outcome;
    const auto asked_at = std::chrono::steady_clock::now();
    AwaitOtherLeadersThan(before);
    (void)Settle();
    const auto led_in = [&](const ClusterState& state) {
      return std::ranges::count(state.groups, name, &ReplicaGroup::leader);
    };
    const bool was_slow = std::chrono::steady_clock::now() - asked_at >= kHandOverMax * patience_;
    stalls = led_in(state_) > led_in(before) ? 0 : stalls + (was_slow ? 1 : 0);
  }
  return verdict::TimedOut{"it does not become the leader of its streams and consumers"};
}

Status JetstreamClusterDriver::BeginAgain(size_t node) {
  leaderless_.clear();
  started_at_[node] = std::chrono::steady_clock::now();
  return ServerNodes::BeginAgain(node);
}

Status JetstreamClusterDriver::Begin(const Numbers& nodes, const scenario::Settings& settings,
                                     const std::map<std::string, std::string>& keys) {
  given_up_.clear();
  const bool is_bootstrap = started_at_.empty();
  for (const size_t node : nodes) {
    members_[node]->settings = settings;
    members_[node]->keys = keys;
    ATREST_TRY(BeginAgain(node));
  }
  // Later on, a missing leader may be what the scenario is about, and a restart would change it.
  if (is_bootstrap) {
    next_probe_ = std::chrono::steady_clock::now() + kFirstProbeDelay;
    RestartUnlessOneLeads();
  }
  return {};
}

// Clients

bool JetstreamClusterDriver::Settle() {
  AwaitRest(kSettleMax);
  if (!Leader()) {
    if (HasMajority()) NoteDisturbance("the cluster elected no leader in time");
    return false;
  }
  NoteStuck();
  return Unsettled().empty();
}

// The leader never counts a node as a peer if its Raft messages reach nobody; see AsNode.
void JetstreamClusterDriver::RestartFollowers() {
  NoteDisturbance("the leader did not find all nodes, so the followers were restarted");
  const auto leader = Leader();
  for (size_t node = 0; node < size(); ++node) {
    if (node != leader && IsUp(node) && End(node, nullptr).ok()) (void)BeginAgain(node);
  }
  RestartUnlessOneLeads();
  (void)Settle();
}

void JetstreamClusterDriver::AwaitPlacement(const std::function<bool()>& is_placed) {
  for (int i = 0; !Await(kPeersMax, is_placed) && i < kFollowerRestartsMax; ++i) RestartFollowers();
}

void JetstreamClusterDriver::NoteAnswer(const JetstreamClients::Answer& answer) {
  if (IsTransient(answer.error))
    NoteDisturbance("the cluster answered: " + ErrorIn(answer.outcome));
}

// If that happens to two nodes, there is no majority.
void JetstreamClusterDriver::RestartUnlessOneLeads() {
  if (Await(kLeaderlessMax, [this] { return Leader() || !HasMajority(); })) return;
  NoteDisturbance("the cluster elected no leader, so its nodes were restarted");
  for (size_t node = 0; node < size(); ++node) {
    if (IsUp(node) && End(node, nullptr).ok()) (void)BeginAgain(node);
  }
}

template <typename Step>
verdict::Observation JetstreamClusterDriver::AtRest(const Step& step) {
  is_in_client_step_ = true;
  verdict::Observation seen = AtRestOfAccount(step);
  is_in_client_step_ = false;
  return seen;
}

template <typename Step>
verdict::Observation JetstreamClusterDriver::AtRestOfAccount(const Step& step) {
  AwaitLeader();
  const bool was_at_rest = Settle();  // a stream whose leader has ended takes nothing
  const ClusterState before = state_;
  if (FirstRunning() == nullptr) return Seen(verdict::Undecided{"no node runs"});
  clients_.Watch(is_watching_ && was_at_rest && AllRun() && !HasActiveFault());
  JetstreamClients::Answer answer = {verdict::Answered{""}};
  const auto is_placed = [&] {
    const Member* const member = FirstRunning();
    if (member == nullptr) return true;
    clients_.Meet(member->node->server().endpoint(), MqttPortOf(*member->node));
    answer = clients_.Do(step);
    const uint64_t replicas = ReplicasOf(step);
    const bool has_room = replicas > 1 ? replicas <= NodesAtWork() : AllRun();
    return answer.error.peer_code() != kLacksPeers || !has_room;
  };
  AwaitPlacement(is_placed);
  if (was_at_rest && !HasActiveFault() && answer.trouble.code() == Code::kTimeout)
    return Seen(NoAnswerWithin(target_.answer_max * patience_));
  const std::string error = ErrorIn(answer.outcome);
  // A leader answers before it hands over.
  if (MovesLeaders(step) && error.empty()) AwaitOtherLeadersThan(before);
  (void)Settle();
  NoteAnswer(answer);
  if (state_.HasOtherLeadersThan(before) && !MovesLeaders(step))
    NoteDisturbance("a stream or a consumer changed its leader during a step");
  verdict::Observation seen = Seen(std::move(answer.outcome));
  if (!was_at_rest && answer.state) seen.state = RefusalsIn(*answer.state);
  if (was_at_rest && !state_.HasOtherLeadersThan(before)) seen.state = std::move(answer.state);
  return seen;
}

Result<verdict::Observation> JetstreamClusterDriver::Publish(const scenario::Publish& publish) {
  return AtRest(publish);
}

Result<verdict::Observation> JetstreamClusterDriver::Overlap(const scenario::Overlap& step) {
  AwaitLeader();
  const bool was_at_rest = Settle();
  const ClusterState before = state_;
  const Member* const first = FirstRunning();
  if (first == nullptr) return Seen(verdict::Undecided{"no node runs"});
  clients_.Meet(first->node->server().endpoint(), MqttPortOf(*first->node));
  return clients_.RunOf(step)->Perform(*this, [&](verdict::Outcome outcome, const Status& trouble) {
    (void)Settle();
    const bool has_moved = state_.HasOtherLeadersThan(before);
    if (has_moved) NoteDisturbance("a stream or a consumer changed its leader during a step");
    if (trouble.code() == Code::kTimeout && was_at_rest && !has_moved && !HasActiveFault())
      return Seen(NoAnswerWithin(target_.answer_max * patience_));
    return trouble.ok() ? Seen(std::move(outcome)) : Seen(verdict::Undecided{trouble.message()});
  });
}

Result<verdict::Observation> JetstreamClusterDriver::Read(const scenario::Read& read) {
  return AtRest(read);
}

Result<verdict::Observation> JetstreamClusterDriver::ActOnStream(
    const scenario::JetstreamStep& step) {
  demand_.Add(step);
  for (const auto& member : members_) CheckQuotaOf(*member->node, demand_);
  const auto* step_down = std::get_if<scenario::StepDown>(&step);
  if (step_down != nullptr && step_down->stream.empty()) return MoveMetadataLeader();
  if (const auto* removal = std::get_if<scenario::RemovePeer>(&step))
    return ChangeTopology(removal->stream, removal->peer, /*is_move=*/false);
  if (const auto* move = std::get_if<scenario::MoveStream>(&step))
    return ChangeTopology(move->stream, move->peer, /*is_move=*/true);
  const bool is_for_servers = std::holds_alternative<scenario::Reload>(step) ||
                              std::holds_alternative<scenario::Monitor>(step);
  if (is_for_servers) return ActOnEachServer(std::get_if<scenario::Reload>(&step));
  verdict::Observation seen = AtRest(step);
  if (!ErrorIn(seen.outcome).empty()) return seen;
  if (std::holds_alternative<scenario::CheckState>(step) && seen.state) {
    auto state = std::make_shared<verdict::ServerState>(*seen.state);
    for (verdict::StreamReading& reading : state->streams) AddReplicaNumbers(reading);
    seen.state = std::move(state);
  }
  if (const auto* made = std::get_if<scenario::MakeStream>(&step))
    created_.emplace(made->stream, "");
  if (const auto* made = std::get_if<scenario::MakeConsumer>(&step))
    created_.emplace(made->stream, made->consumer);
  return seen;
}

verdict::Observation JetstreamClusterDriver::MoveMetadataLeader() {
  AwaitLeader();
  const auto leader = Leader();
  for (size_t node = 0; leader && node < size(); ++node) {
    if (node == *leader || !IsUp(node)) continue;
    verdict::Outcome outcome = ClusterDriver::Elect(node);
    if (std::holds_alternative<verdict::Done>(outcome)) outcome = verdict::Answered{""};
    return Seen(std::move(outcome));
  }
  return Seen(verdict::Undecided{"the metadata has no leader that could step down"});
}

Result<verdict::Observation> JetstreamClusterDriver::ActOnEachServer(
    const scenario::Reload* reload) {
  (void)Settle();
  for (size_t node = 0; node < size(); ++node) {
    if (!IsUp(node)) continue;
    Member& one = member(node);
    ATREST_ASSIGN(verdict::Observation seen,
                  reload != nullptr ? ReloadServer(*one.node, *reload) : MonitorServer(*one.node));
    Hear(one, std::move(seen.log));
    if (!std::holds_alternative<verdict::Answered>(seen.outcome))
      return Seen(Told(one, std::move(seen.outcome)));
    if (reload != nullptr)
      one.settings.accounts = scenario::Reloaded(one.settings, *reload).accounts;
  }
  return Seen(verdict::Answered{""});
}

}  // namespace atrest::driver
