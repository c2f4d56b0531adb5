#include "harness/drivers/stdio/cluster_driver.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <thread>
#include <utility>

namespace atrest::driver {
namespace {

constexpr std::chrono::milliseconds kStatusInterval(20);
// A node may lag for this long behind a leader before the scenario goes on without it.
constexpr std::chrono::milliseconds kAdapterCatchUpMax(10'000);

}  // namespace

StdioClusterDriver::StdioClusterDriver(std::unique_ptr<StdioDriver> adapter, uint64_t seed)
    : ClusterDriver(Duration(0), kAdapterCatchUpMax), adapter_(std::move(adapter)), seed_(seed) {}

Status StdioClusterDriver::Make(const scenario::Cluster& cluster) {
  if (cluster.partitions || cluster.snapshot_entries || cluster.trailing_entries)
    return {Code::kUnsupported, "the nodes of an adapter have no partitions and no snapshots"};
  members_.resize(cluster.nodes);
  return {};
}

verdict::Outcome StdioClusterDriver::Note(size_t node, StepResult seen) {
  is_status_stale_ = true;
  verdict::Outcome outcome = verdict::Undecided{seen.status().message()};
  if (seen.ok()) {
    std::ranges::move(seen.value().log, std::back_inserter(members_[node].log));
    std::ranges::move(seen.value().derived_keys, std::back_inserter(derived_keys_));
    outcome = std::move(seen.value().outcome);
  }
  const auto* inconclusive = std::get_if<verdict::Undecided>(&outcome);
  const bool is_trouble = !seen.ok() || (inconclusive != nullptr && inconclusive->is_of_setup) ||
                          std::holds_alternative<verdict::Crashed>(outcome) ||
                          std::holds_alternative<verdict::TimedOut>(outcome) ||
                          std::holds_alternative<verdict::Violated>(outcome);
  if (is_trouble && !trouble_) trouble_ = outcome;
  return outcome;
}

const ClusterStatus& StdioClusterDriver::CurrentStatus() {
  if (is_status_stale_ && !trouble_) {
    Note(0, adapter_->Request(StatusRequest(), /*may_lack=*/false, [this](const auto& answer) {
      status_ = StatusAnswer(answer);
      return verdict::Done{};
    }));
  }
  is_status_stale_ = false;
  return status_;
}

bool StdioClusterDriver::Leads(size_t node) {
  return IsUp(node) && CurrentStatus().leader == NameOf(node);
}

bool StdioClusterDriver::HasAllOf(size_t leader, size_t node) {
  return node == leader || std::ranges::contains(CurrentStatus().current, NameOf(node));
}

bool StdioClusterDriver::Await(Duration bound, const std::function<bool()>& done) {
  const auto deadline = std::chrono::steady_clock::now() + bound;
  while (!done()) {
    if (trouble_ || std::chrono::steady_clock::now() >= deadline) return false;
    std::this_thread::sleep_for(kStatusInterval);
    is_status_stale_ = true;
  }
  return true;
}

bool StdioClusterDriver::AskToLead(size_t node) {
  return std::holds_alternative<verdict::Done>(Note(
      node, adapter_->Request(NodeRequest("elect", NameOf(node)), /*may_lack=*/true, DoneAnswer)));
}

Status StdioClusterDriver::Begin(const Numbers& nodes, const scenario::Settings& settings,
                                 const Keys& keys) {
  for (const size_t node : nodes) {
    nlohmann::json& request = members_[node].start_request;
    request = StartRequest(settings, keys, root() + "/" + NameOf(node), seed_ + node);
    request["node"] = NameOf(node);
    for (size_t each = 0; each < size(); ++each) request["nodes"].push_back(NameOf(each));
    ATREST_TRY(BeginAgain(node));
  }
  return {};
}

Status StdioClusterDriver::BeginAgain(size_t node) {
  Member& member = members_[node];
  member.start_outcome =
      Note(node, adapter_->Request(member.start_request, /*may_lack=*/true, StartAnswer));
  const auto* started = std::get_if<verdict::Started>(&member.start_outcome);
  member.is_up = started != nullptr && started->ok;
  return {};
}

// Once no node is left, the adapter itself is killed, so that nothing survives in its memory.
Status StdioClusterDriver::End(size_t node, const scenario::Kill* kill) {
  const nlohmann::json request = NodeRequest(kill != nullptr ? "kill" : "stop", NameOf(node));
  Note(node, adapter_->Request(request, /*may_lack=*/false, DoneAnswer));
  members_[node].is_up = false;
  if (kill != nullptr && !trouble_ && std::ranges::none_of(members_, &Member::is_up))
    Note(node, adapter_->Kill());
  return {};
}

verdict::Observation StdioClusterDriver::SeenOf(size_t node, verdict::Outcome outcome) {
  verdict::Observation seen{std::move(outcome), std::exchange(members_[node].log, {})};
  seen.derived_keys = std::exchange(derived_keys_, {});
  return seen;
}

verdict::Observation StdioClusterDriver::Seen(verdict::Outcome outcome) {
  verdict::Observation seen{trouble_.value_or(std::move(outcome)), {}};
  seen.derived_keys = std::exchange(derived_keys_, {});
  for (Member& member : members_)
    std::ranges::move(std::exchange(member.log, {}), std::back_inserter(seen.log));
  return seen;
}

// The files of all nodes are searched after the step, so a message must have reached them by then.
StdioClusterDriver::StepResult StdioClusterDriver::AfterClientStep(StepResult seen,
                                                                   bool must_settle) {
  ATREST_TRY(seen.status());
  verdict::Outcome outcome = Note(0, std::move(seen));
  if (must_settle) AwaitRest(kRestMax);
  return Seen(std::move(outcome));
}

StdioClusterDriver::StepResult StdioClusterDriver::Publish(const scenario::Publish& publish) {
  AwaitLeader();
  return AfterClientStep(adapter_->Publish(publish), /*must_settle=*/true);
}

StdioClusterDriver::StepResult StdioClusterDriver::Read(const scenario::Read& read) {
  AwaitLeader();
  return AfterClientStep(adapter_->Read(read), /*must_settle=*/false);
}

StdioClusterDriver::StepResult StdioClusterDriver::Wait(const scenario::Wait& wait) {
  return AfterClientStep(adapter_->Wait(wait), /*must_settle=*/false);
}

StdioClusterDriver::StepResult StdioClusterDriver::Act(const scenario::ClientStep& step) {
  AwaitLeader();
  return AfterClientStep(adapter_->Act(step), /*must_settle=*/true);
}

}  // namespace atrest::driver
