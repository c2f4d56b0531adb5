#include "harness/drivers/server/server_nodes.h"

#include <algorithm>
#include <iterator>
#include <thread>

#include "harness/drivers/process/call_log.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/drivers/process/suspension.h"
#include "harness/drivers/server/fill_in.h"

namespace atrest::driver {
namespace {

constexpr std::chrono::milliseconds kLookEvery(10);
constexpr std::chrono::milliseconds kLongestPause(200);

}  // namespace

std::unique_ptr<ServerNodes::Member> ServerNodes::MakeMember(size_t node,
                                                             const std::string& scratch,
                                                             const TargetFile& target) {
  auto made = std::make_unique<Member>(
      Member{directory_ + "/" + NameOf(node) + "/", scratch + "/" + NameOf(node), target});
  (void)files_.MakeDirectories(made->scratch);
  (void)files_.MakeDirectories(directory_ + "/" + NameOf(node));
  return made;
}

void ServerNodes::StartRecording() {
  if (members_.empty()) return;
  const Member& first = *members_.front();
  const std::string scratch = first.scratch.substr(0, first.scratch.rfind('/'));
  calls_ = std::make_shared<CallLog>(directory(), scratch);
  const bool is_permitted = calls_->Permits(first.target.why_unrecorded);
  for (const auto& member : members_) member->node->RecordInto(calls_, is_permitted);
}

std::shared_ptr<const verdict::Recording> ServerNodes::TakeRecording() {
  return calls_ ? calls_->Take() : nullptr;
}

void ServerNodes::Hear(Member& member, std::vector<verdict::LogLine> log) {
  for (verdict::LogLine& line : log) {
    line.text = Replaced(std::move(line.text), member.directory, "");
    Learn(member, line);
    member.log.push_back(std::move(line));
  }
  const std::string output = member.node->TakeOutput();
  member.output += output;
  output_ += output;
}

bool ServerNodes::Leads(size_t node) {
  Member& member = *members_[node];
  if (member.node->runs()) Hear(member, member.node->TakeLog());
  return member.leads && IsUp(node);
}

bool ServerNodes::Await(Duration bound, const std::function<bool()>& done) {
  const auto until = std::chrono::steady_clock::now() + bound * patience_;
  for (;;) {
    const auto began = std::chrono::steady_clock::now();
    if (done()) return true;
    const auto now = std::chrono::steady_clock::now();
    if (now >= until || !SetupError().ok()) return false;
    // Reading large Raft logs without a pause would take the processor away from the nodes.
    const auto spent = std::chrono::duration_cast<Duration>(now - began);
    std::this_thread::sleep_for(std::clamp(2 * spent, kLookEvery, kLongestPause));
  }
}

Status ServerNodes::BeginAgain(size_t node) {
  Member& member = *members_[node];
  if (member.node->InterruptCame()) ATREST_TRY(End(node, nullptr));
  member.has_refused = false;
  member.leads = false;
  member.output.clear();
  auto seen = member.node->Start(member.settings, member.keys);
  if (!seen.ok()) return seen.status();
  Hear(member, std::move(seen.value().log));
  member.started = std::move(seen.value().outcome);
  return {};
}

Status ServerNodes::End(size_t node, const scenario::Kill* kill) {
  Member& member = *members_[node];
  if (member.is_paused && kill == nullptr) Resume(node);
  member.is_paused = member.has_refused = false;
  if (member.node->InterruptHadEffect()) member.is_armed = false;
  auto seen = kill == nullptr ? member.node->Stop() : member.node->Kill();
  Hear(member, std::move(seen.log));
  member.leads = false;
  if (const auto* lacking = std::get_if<verdict::Unimplemented>(&seen.outcome))
    return {Code::kUnsupported, lacking->why};
  if (const auto* undecided = std::get_if<verdict::Undecided>(&seen.outcome))
    return {Code::kInvalid, undecided->why};
  const auto* late = std::get_if<verdict::TimedOut>(&seen.outcome);
  return late == nullptr ? Status() : Status(Code::kIo, late->why);
}

// A scenario cannot always know whether a node will refuse to start, or when it will be killed.
bool ServerNodes::CanEnd(size_t node) {
  const Member& member = *members_[node];
  return IsUp(node) || member.is_paused || member.has_refused || member.node->InterruptCame();
}

verdict::Outcome ServerNodes::EndOf(size_t node) {
  if (!members_[node]->is_armed) return verdict::Done{};
  return verdict::Unimplemented{"the node did not reach the write or sync of its interrupt"};
}

Status ServerNodes::InjectFault(size_t node, const scenario::Action& action) {
  Member& member = *members_[node];
  const auto refuse = [&](const char* why) {
    return Status(Code::kInvalid, "node " + NameOf(node) + why);
  };
  if (std::holds_alternative<scenario::Resume>(action)) {
    if (!member.is_paused) return refuse(" is not paused");
    Resume(node);
    return {};
  }
  if (member.is_paused) return refuse(" is paused");
  if (member.is_armed) return refuse(" has an interrupt, which a kill must end first");
  if (const auto* interrupt = std::get_if<scenario::Interrupt>(&action)) {
    member.is_armed = true;
    return member.node->Interrupt(*interrupt);
  }
  const auto process = IsUp(node) ? member.node->server().process() : std::nullopt;
  if (!process) return refuse(" does not run");
  if (!member.node->server().FindReach().can_pause)
    return {Code::kUnsupported, "the server runs outside the process group that atrest can pause"};
  ATREST_TRY(SuspendGroup(*process, kRestMax * patience_));
  member.is_paused = true;
  return {};
}

void ServerNodes::Resume(size_t node) {
  Member& member = *members_[node];
  // A former leader needs a moment to learn of its successor.
  if (Leader()) member.leads = false;
  member.is_paused = false;
  const auto process = IsUp(node) ? member.node->server().process() : std::nullopt;
  if (process) ContinueGroup(*process);
}

bool ServerNodes::HasFullDisk(size_t node) const {
  return members_[node]->node->runs() && members_[node]->node->disk_is_full();
}

bool ServerNodes::HasActiveFault() const {
  return std::ranges::any_of(
      members_, [](const auto& member) { return member->is_armed || member->is_paused; });
}

verdict::Outcome ServerNodes::StartOf(size_t node) {
  Member& member = *members_[node];
  if (auto refused = member.node->RefusedByNow()) {
    Hear(member, std::move(refused->log));
    member.started = std::move(refused->outcome);
  }
  member.started = Told(member, std::move(member.started));
  const auto* started = std::get_if<verdict::Started>(&member.started);
  member.has_refused = started != nullptr && !started->ok;
  return member.started;
}

verdict::Outcome ServerNodes::IfControlled(verdict::Outcome outcome) const {
  for (size_t node = 0; node < size(); ++node) {
    const std::string& why = members_[node]->node->why_uncontrolled();
    if (!why.empty()) return verdict::Undecided{why, /*is_of_setup=*/true};
  }
  return outcome;
}

verdict::Observation ServerNodes::SeenOf(size_t node, verdict::Outcome outcome) {
  Member& member = *members_[node];
  if (member.node->runs()) Hear(member, member.node->TakeLog());
  return {IfControlled(std::move(outcome)), std::exchange(member.log, {})};
}

bool ServerNodes::HasCrashed() {
  return std::ranges::any_of(members_, [](const auto& member) {
    return member->node->runs() && member->node->HasEnded() && !member->node->InterruptCame();
  });
}

verdict::Observation ServerNodes::Seen(verdict::Outcome outcome) {
  verdict::Observation all{std::move(outcome), {}};
  for (size_t node = 0; node < size(); ++node) {
    Member& member = *members_[node];
    if (member.node->runs()) {
      auto seen = member.node->Seen(verdict::Done{});
      Hear(member, std::move(seen.log));
      const auto told = Told(member, std::move(seen.outcome));
      if (const auto* crashed = std::get_if<verdict::Crashed>(&told))
        all.outcome = verdict::Crashed{"node " + NameOf(node) + ": " + crashed->how};
    }
    std::ranges::move(std::exchange(member.log, {}), std::back_inserter(all.log));
  }
  all.outcome = IfControlled(std::move(all.outcome));
  return all;
}

Result<verdict::Observation> ServerNodes::Wait(const scenario::Wait& wait) {
  std::this_thread::sleep_for(std::chrono::milliseconds(wait.ms));
  return Seen(verdict::Done{});
}

}  // namespace atrest::driver
