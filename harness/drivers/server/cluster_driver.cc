#include "harness/drivers/server/cluster_driver.h"

#include <algorithm>

#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "reference/env/folders.h"

namespace atrest::driver {
namespace {

// A follower that cannot restore gives up after ten tries of three seconds each.
constexpr std::chrono::milliseconds kStartMax(60'000);
// New nodes elect their first leader within a second or two.
constexpr std::chrono::milliseconds kFormationMax(25'000);
constexpr int kElectionsMax = 64;
constexpr std::chrono::milliseconds kTakeOverMax(3'000);

verdict::Outcome OutcomeOfFailedEnd(const Status& ended) {
  if (ended.code() == Code::kUnsupported) return verdict::Unimplemented{ended.message()};
  if (ended.code() == Code::kInvalid) return verdict::Undecided{ended.message()};
  return verdict::TimedOut{ended.message()};
}

}  // namespace

Status ClusterDriver::MakeNodes(const scenario::Cluster& cluster) {
  if (!is_server_) return {Code::kInvalid, "the nodes are made already"};
  is_server_ = false;
  cluster_ = cluster;
  return Make(cluster);
}

std::string ClusterDriver::directory() const {
  return is_server_ ? root() + "/" + NameOf(0) + "/store" : root();
}

std::optional<size_t> ClusterDriver::Leader() {
  for (size_t node = 0; node < size(); ++node) {
    if (!Leads(node)) continue;
    has_had_leader_ = true;
    return node;
  }
  return std::nullopt;
}

bool ClusterDriver::HasMajority() {
  size_t up = 0;
  for (size_t node = 0; node < size(); ++node) up += IsUp(node) ? 1 : 0;
  return 2 * up > size();
}

bool ClusterDriver::HaveCaughtUp(const Numbers& nodes) {
  const auto leader = Leader();
  if (leader) Refresh();
  return std::ranges::all_of(nodes, [&](const size_t node) {
    return leader && (HasFullDisk(node) || HasAllOf(*leader, node));
  });
}

void ClusterDriver::AwaitRest(Duration bound) {
  if (has_partitions()) return;
  const auto are_at_rest = [this] { return HaveCaughtUp(Which(/*are_up=*/true)); };
  if (!HasMajority()) {
    (void)Await(alone_, are_at_rest);
    return;
  }
  (void)Await(bound, [&] {
    if (are_at_rest()) return true;
    if (!Leader()) return false;
    const std::string before = Progress();
    const auto moves = [&] { return are_at_rest() || !Leader() || Progress() != before; };
    if (Await(std::min(StuckAfter(), bound), moves)) return are_at_rest();
    NoteStuck();
    return true;
  });
}

void ClusterDriver::AwaitStart(const scenario::Settings& settings) {
  const bool must_form = WaitsInRealTime() && !has_had_leader_ && size() > 1 && !has_partitions() &&
                         settings.cluster_peers.value_or(true);
  formed_no_cluster_ =
      must_form && !Await(kFormationMax, [this] { return Leader() || !HasMajority(); });
  if (!formed_no_cluster_) AwaitRest(kStartMax);
}

// The race has nothing to do with the settings, and the second start of such a node joins the rest.
Status ClusterDriver::StartNodes(const Numbers& nodes, const scenario::Settings& settings,
                                 const std::map<std::string, std::string>& keys) {
  ATREST_TRY(Begin(nodes, settings, keys));
  AwaitStart(settings);
  Numbers again = nodes;
  std::erase_if(again, [this](size_t node) { return !LostBootstrapRace(node); });
  for (const size_t node : again) ATREST_TRY(BeginAgain(node));
  if (!again.empty()) AwaitStart(settings);
  return {};
}

RaftProgress ClusterDriver::ProgressOf(size_t node) {
  return ReadRaftProgress(files(), root() + "/" + NameOf(node) + "/raft/" + kClusterOfNodes);
}

bool ClusterDriver::HaveSnapshots(const Numbers& nodes) {
  const auto leader = Leader();
  if (!leader || !HaveCaughtUp(nodes)) return false;
  const uint64_t last = ProgressOf(*leader).last;
  const uint64_t trailing = cluster_.trailing_entries.value_or(kTrailingEntries);
  return std::ranges::all_of(nodes, [&](const size_t node) {
    const RaftProgress log = ProgressOf(node);
    const bool is_taken =
        log.last - log.snapshot < cluster_.snapshot_entries.value_or(kSnapshotEntries);
    const uint64_t removed = log.last < trailing ? 0 : std::min(log.snapshot, log.last - trailing);
    return log.last == last && is_taken && (log.first == 0 || log.first > removed);
  });
}

bool ClusterDriver::NeedsNamedSnapshot(const Numbers& nodes) {
  const std::vector<std::string> can = Info().capabilities;
  return scenario::HasOwnFormat(can) && std::ranges::count(can, scenario::kNeedsJetstream) == 0 &&
         std::ranges::count(can, "program") > 0 &&
         std::ranges::all_of(nodes, [&](size_t node) { return ProgressOf(node).last == 0; });
}

bool ClusterDriver::HasNamedSnapshot(size_t node) {
  const auto paths = env::ListFiles(files(), root() + "/" + NameOf(node));
  return paths.ok() && std::ranges::any_of(paths.value(), NamesSnapshot);
}

Result<std::vector<std::string>> ClusterDriver::NodesOf(const std::string& role) {
  const bool is_of_leader = role == "leader" || role == "follower" || role == "other";
  if (is_of_leader && has_partitions()) return Status(Code::kInvalid, "partitions have no leader");
  if (is_of_leader) (void)Await(kElectionMax, [this] { return Leader().has_value(); });
  std::vector<std::string> names;
  for (size_t node = 0; node < size(); ++node) {
    const bool follows = IsUp(node) && !Leads(node);
    const bool has = role == "all" || role == NameOf(node) || (role == "leader" && Leads(node)) ||
                     (role == "stopped" && !IsUp(node) && !IsPaused(node)) ||
                     (role == "paused" && IsPaused(node)) ||
                     (role == "follower" && follows && names.empty()) ||
                     (role == "other" && follows);
    if (has && role == "other") names.clear();
    if (has) names.push_back(NameOf(node));
  }
  if (names.empty()) return Status(Code::kInvalid, "no node is " + role + " now");
  return names;
}

Result<ClusterDriver::Numbers> ClusterDriver::NumbersOf(
    const std::vector<std::string>& nodes) const {
  Numbers numbers;
  for (const std::string& name : nodes) {
    const size_t number = name.size() == 1 ? static_cast<size_t>(name[0] - 'a') : size();
    if (number >= size()) return Status(Code::kInvalid, "there is no node " + name);
    numbers.push_back(number);
  }
  return numbers;
}

Result<std::vector<verdict::Observation>> ClusterDriver::ActOn(
    const std::vector<std::string>& nodes, const scenario::Action& action,
    const std::map<std::string, std::string>& keys) {
  const auto found = NumbersOf(nodes);
  if (!found.ok()) return found.status();
  const Numbers& numbers = found.value();
  if (std::holds_alternative<scenario::Elect>(action)) {
    if (numbers.size() != 1) return Status(Code::kInvalid, "only one node can lead");
    const auto outcome = Elect(numbers.front());
    return Observed(numbers, outcome);
  }
  if (scenario::Is<scenario::Interrupt, scenario::Pause, scenario::Resume>(action)) {
    if (HasCrashed()) return Observed(numbers, verdict::Done{});
    for (const size_t node : numbers) {
      const Status injected = InjectFault(node, action);
      if (injected.code() == Code::kUnsupported)
        return Observed(numbers, verdict::Unimplemented{injected.message()});
      ATREST_TRY(injected);
    }
    if (!scenario::Is<scenario::Interrupt>(action)) AwaitRest(kElectionMax);
    return Observed(numbers, verdict::Done{});
  }
  const auto* start = std::get_if<scenario::Start>(&action);
  const bool ends = scenario::Is<scenario::Stop, scenario::Kill>(action);
  for (const size_t node : numbers) {
    if (IsPaused(node) && !ends)
      return Status(Code::kInvalid, "node " + NameOf(node) + " is paused");
    if (ends ? CanEnd(node) : IsUp(node) == (start == nullptr)) continue;
    if (HasCrashed()) return Observed(numbers, verdict::Done{});
    return Status(Code::kInvalid,
                  "node " + NameOf(node) + (start == nullptr ? " does not run" : " runs already"));
  }
  if (start != nullptr) {
    ATREST_TRY(StartNodes(numbers, start->settings, keys));
    auto seen = Observed(numbers, std::nullopt);
    const auto* const started = std::get_if<verdict::Started>(&seen.back().outcome);
    if (formed_no_cluster_ && started != nullptr && started->ok)
      seen.back().outcome = verdict::TimedOut{kNoCluster};
    return seen;
  }
  if (const auto* await = std::get_if<scenario::Await>(&action)) return AwaitNodes(numbers, *await);
  std::vector<Status> ended;
  for (const size_t node : numbers)
    ended.push_back(End(node, std::get_if<scenario::Kill>(&action)));
  auto seen = Observed(numbers, verdict::Done{});
  for (size_t i = 0; i < seen.size(); ++i) {
    if (std::holds_alternative<verdict::Done>(seen[i].outcome)) seen[i].outcome = EndOf(numbers[i]);
    if (!ended[i].ok() && !std::holds_alternative<verdict::Undecided>(seen[i].outcome))
      seen[i].outcome = OutcomeOfFailedEnd(ended[i]);
  }
  return seen;
}

std::vector<verdict::Observation> ClusterDriver::AwaitNodes(const Numbers& nodes,
                                                            const scenario::Await& step) {
  const auto have = [&](const Numbers& those) {
    return step.snapshot ? HaveSnapshots(those) : HaveCaughtUp(those);
  };
  // A server may name its snapshots in another way, so their absence is no timeout.
  if (step.snapshot && NeedsNamedSnapshot(nodes)) {
    constexpr int64_t kRequestedMaxMs = 5'000;
    const auto has_one = [&](size_t node) { return HasNamedSnapshot(node); };
    (void)Await(Duration(cluster_.snapshot_entries ? std::min(step.ms, kRequestedMaxMs) : step.ms),
                [&] { return std::ranges::all_of(nodes, has_one); });
  }
  const std::string late = " after " + std::to_string(step.ms) + " ms";
  // A second look could fail a wait that has succeeded, because the leader may write again.
  if (Await(Duration(step.ms), [&] { return have(nodes); }))
    return Observed(nodes, verdict::Done{});
  std::vector<verdict::Observation> seen;
  for (const size_t node : nodes) {
    verdict::Outcome outcome = verdict::Done{};
    if (!HaveCaughtUp({node})) {
      outcome = verdict::TimedOut{"it has not applied what the leader has" + late};
    } else if (!have({node})) {
      outcome = verdict::TimedOut{"it has not taken the snapshot that is due" + late};
    }
    seen.push_back(SeenOf(node, std::move(outcome)));
  }
  if (HasCrashed()) seen.front() = Seen(verdict::Done{});
  return seen;
}

verdict::Outcome ClusterDriver::Elect(size_t node) {
  for (int i = 0; i < kElectionsMax && IsUp(node); ++i) {
    AwaitRest(kElectionMax);
    const auto leader = Leader();
    if (!leader) break;
    if (leader == node) return verdict::Done{};
    const auto has_taken_over = [&] { return Leads(node) && !Leads(*leader); };
    if (i == 0 && AskToLead(node)) {
      if (Await(kTakeOverMax, has_taken_over)) continue;
      NoteDisturbance("node " + NameOf(node) + " did not take over, so the leader was restarted");
    }
    StepDown(*leader);
  }
  return verdict::Undecided{"node " + NameOf(node) + " does not come to lead"};
}

// Where nobody can be asked: it is stopped, and started again when another leads.
void ClusterDriver::StepDown(size_t leader) {
  if (!End(leader, nullptr).ok()) return;
  AwaitLeader();
  (void)BeginAgain(leader);
}

std::vector<verdict::Observation> ClusterDriver::Observed(
    const Numbers& nodes, const std::optional<verdict::Outcome>& outcome) {
  std::vector<verdict::Observation> seen;
  for (const size_t node : nodes) seen.push_back(SeenOf(node, outcome ? *outcome : StartOf(node)));
  if (HasCrashed()) seen.front() = Seen(verdict::Done{});
  return seen;
}

// The cluster as a whole

ClusterDriver::Numbers ClusterDriver::Which(bool are_up) {
  Numbers numbers;
  for (size_t node = 0; node < size(); ++node) {
    if (IsUp(node) == are_up && !IsPaused(node)) numbers.push_back(node);
  }
  return numbers;
}

Result<verdict::Observation> ClusterDriver::Start(const scenario::Settings& settings,
                                                  const std::map<std::string, std::string>& keys) {
  const Numbers nodes = Which(/*are_up=*/false);
  const Status begun = StartNodes(nodes, settings, keys);
  if (begun.code() == Code::kUnsupported) return Seen(verdict::Unimplemented{begun.message()});
  ATREST_TRY(begun);
  std::optional<verdict::Outcome> refused;
  for (const size_t node : nodes) {
    const verdict::Outcome one = StartOf(node);
    const auto* const started = std::get_if<verdict::Started>(&one);
    // A node that refuses must not hide another that crashed.
    const bool has_worse = refused && !std::holds_alternative<verdict::Started>(*refused);
    if (started == nullptr ? !has_worse : !refused && !started->ok) refused = one;
  }
  if (!refused && formed_no_cluster_) return Seen(verdict::TimedOut{kNoCluster});
  if (!refused) return Seen(verdict::Started{true, "", {}});
  for (const size_t node : Which(/*are_up=*/true)) {
    const Status ended = End(node, nullptr);
    if (ended.code() == Code::kInvalid) return Seen(OutcomeOfFailedEnd(ended));
    ATREST_TRY(ended);
  }
  return Seen(*refused);
}

Result<verdict::Observation> ClusterDriver::EndAll(const scenario::Kill* kill) {
  verdict::Outcome outcome = verdict::Done{};
  for (size_t node = 0; node < size(); ++node) {
    const Status ended = CanEnd(node) ? End(node, kill) : Status();
    if (std::holds_alternative<verdict::Done>(outcome)) outcome = EndOf(node);
    if (!ended.ok()) outcome = OutcomeOfFailedEnd(ended.WithPrefix("node " + NameOf(node) + ": "));
  }
  return Seen(std::move(outcome));
}

Result<verdict::Observation> ClusterDriver::Stop() { return EndAll(nullptr); }

Result<verdict::Observation> ClusterDriver::Kill() {
  const scenario::Kill kill;
  return EndAll(&kill);
}

Result<verdict::Observation> ClusterDriver::LosePower() {
  const scenario::Kill kill{true};
  return EndAll(&kill);
}

}  // namespace atrest::driver
