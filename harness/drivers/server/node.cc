#include "harness/drivers/server/node.h"

#include <algorithm>
#include <utility>

#include "harness/drivers/process/call_log.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/driver.h"
#include "harness/drivers/server/hooks.h"
#include "harness/drivers/server/slow_answer.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

constexpr uint64_t kSeedStep = 1'000'003;
constexpr ChildProcess::Duration kEndMax(500);
constexpr char kCannotInterrupt[] =
    "the server runs outside the processes that atrest has started, so it cannot be interrupted";

// What is asked of a server that an interrupt has ended fails by that.
void NoteInterrupt(const std::string& why, verdict::Outcome& outcome) {
  if (auto* published = std::get_if<verdict::Published>(&outcome)) published->error = why;
  if (auto* read = std::get_if<verdict::Read>(&outcome)) read->error = why;
  if (auto* answered = std::get_if<verdict::Answered>(&outcome)) answered->error = why;
}

}  // namespace

Node::~Node() {
  if (!server_) return;
  server_->Kill();
  Forget();
}

Result<verdict::Observation> Node::Start(const scenario::Settings& settings,
                                         const std::map<std::string, std::string>& keys) {
  // Entropy that came again at every start would be worse than the system's.
  Place place = place_;
  place.seed = place_.seed + kSeedStep * starts_++;
  auto started = start_(target_, place, settings, keys);
  disk_is_full_ = place_.interrupt && place_.interrupt->how == scenario::Interrupt::How::kFull;
  place_.interrupt.reset();
  if (started.status().code() == Code::kTimeout)
    return verdict::Observation{verdict::TimedOut{started.status().message()}, {}};
  if (started.status().code() == Code::kUnsupported)
    return verdict::Observation{verdict::Unimplemented{started.status().message()}, {}};
  if (!started.ok()) return started.status();
  server_ = std::move(started).value();
  if (server_->WasInterrupted()) return Seen(verdict::Started{true, ""});
  if (const auto refusal = server_->refusal()) return Refused(*refusal);
  const bool is_hidden = !server_->FindReach().can_trace;
  if (is_hidden && place.interrupt) {
    Forget();
    return verdict::Observation{verdict::Unimplemented{kCannotInterrupt}, {}};
  }
  if (!server_->control_path().empty()) {
    auto control = ControlChannel::Open(server_->control_path());
    if (!control.ok()) return control.status();
    control_ = std::move(control).value();
  }
  if (is_hidden) NoteWhatIsHidden();
  return Seen(verdict::Started{true, ""});
}

void Node::NoteUnchecked(const std::string& sentence) {
  if (gaps_) gaps_->NoteGap(sentence);
}

void Node::NoteWhatIsHidden() {
  // Without a recording, the report already says so.
  if (place_.calls) {
    NoteUnchecked(
        "The server runs outside the processes that atrest has started, as in a container, so "
        "short-lived files and files outside the store were not searched for secrets.");
  }
  if (!server_->HasOutputWithin(kEndMax * place_.patience))
    NoteUnchecked(
        "No output of the server reaches atrest, so its log was not searched for secrets.");
}

verdict::Observation Node::Refused(const ProcessEnd& end) {
  verdict::Observation seen;
  seen.log = TakeLog();
  const std::string text = server_->RefusalText();
  seen.outcome = verdict::Started{false, text, end.code};
  if (end.signal) seen.outcome = verdict::Crashed{Describe(end)};
  CheckControl(seen);
  const bool is_doubtful = why_uncontrolled_.empty() && server_->MayBeRefusalOfHook();
  Forget();
  // A node cannot be tried on another store, because it would join its cluster.
  if (is_doubtful && !(place_.node.empty() && StartsOnEmptyStore())) {
    why_uncontrolled_ = "no server ran: " + DescribeFailure("the start hook", end, text);
    seen.outcome = verdict::Undecided{why_uncontrolled_, /*is_of_setup=*/true};
  }
  return seen;
}

// A hook can fail with any exit code, for example with 2 if its script is missing. It then also
// fails where a server has no reason to refuse.
bool Node::StartsOnEmptyStore() const {
  scenario::Settings plain;
  if (std::ranges::count(target_.capabilities, "memory") > 0) {
    plain.store = "memory";
  } else if (!target_.database.empty()) {
    return true;  // There is no other database to try.
  }
  // A server may insist on a key.
  scenario::Settings keyed = plain;
  keyed.key_option = "key";
  for (const scenario::Settings& settings : {plain, keyed}) {
    const auto folder = TemporaryFolder::Make();
    if (!folder.ok()) return false;
    Place place{folder.value().path() + "/store", folder.value().path()};
    place.patience = place_.patience;
    const auto server = start_(target_, place, settings, {{"key", "the key of a trial start"}});
    if (!server.ok() || server.value()->refusal()) continue;
    server.value()->Kill();
    return true;
  }
  return false;
}

void Node::CheckControl(verdict::Observation& seen) {
  if (why_uncontrolled_.empty()) why_uncontrolled_ = server_->WhyUncontrolled();
  if (!why_uncontrolled_.empty())
    seen.outcome = verdict::Undecided{why_uncontrolled_, /*is_of_setup=*/true};
}

std::optional<verdict::Observation> Node::RefusedByNow() {
  const auto end = server_ ? server_->End() : std::nullopt;
  if (!end || server_->WasInterrupted()) return std::nullopt;
  return Refused(*end);
}

verdict::Observation Node::Stop() {
  if (EndInterruptedRun()) return {};
  if (HasEnded()) {
    auto seen = Seen(verdict::Done{});
    (void)EndInterruptedRun();
    return seen;
  }
  const auto end = server_->Stop();
  verdict::Observation seen;
  seen.log = TakeLog();
  if (!end) seen.outcome = verdict::TimedOut{"the server did not end when it was told to"};
  CheckControl(seen);
  Forget();
  return seen;
}

verdict::Observation Node::Kill() {
  if (EndInterruptedRun() || !server_) return {};
  const bool can_kill = server_->FindReach().can_kill;
  server_->Kill();
  verdict::Observation seen;
  seen.log = TakeLog();
  if (!can_kill) {
    seen.outcome = verdict::Unimplemented{
        "the server runs outside the processes that atrest has started, so a kill needs "
        "\"hooks.kill\" in the target file"};
  } else if (server_->HasSurvived()) {
    seen.outcome =
        verdict::Undecided{"the server's port stayed open after the kill", /*is_of_setup=*/true};
  }
  CheckControl(seen);
  Forget();
  return seen;
}

Status Node::Interrupt(const scenario::Interrupt& interrupt) {
  has_failed_write_ = false;
  if (!server_) {
    place_.interrupt = interrupt;
    return {};
  }
  if (!server_->FindReach().can_trace) return {Code::kUnsupported, kCannotInterrupt};
  ATREST_TRY(server_->Interrupt(interrupt));
  disk_is_full_ = interrupt.how == scenario::Interrupt::How::kFull;
  return {};
}

verdict::Observation Node::Seen(verdict::Outcome outcome, const Status& status) {
  verdict::Observation seen;
  seen.outcome = std::move(outcome);
  if (server_ && server_->WasInterrupted()) {
    why_gone_ = kInterrupted;
    server_->Kill();
  }
  const auto limit = status.ok() ? ChildProcess::Duration(0) : kEndMax * place_.patience;
  const auto end = server_ ? server_->End(limit) : std::nullopt;
  if (server_) seen.log = TakeLog();
  // A node of a cluster writes at any time, so the kill may have come just now.
  if (end && server_->WasInterrupted()) why_gone_ = kInterrupted;
  if (end && disk_is_full_ && why_gone_.empty()) why_gone_ = kGaveUp + (": " + Describe(*end));
  if (end && has_lost_database_ && why_gone_.empty()) why_gone_ = kLostDatabase;
  if (!why_gone_.empty()) {
    NoteInterrupt(why_gone_, seen.outcome);
    Forget();
  } else if (end) {
    seen.outcome = verdict::Crashed{Describe(*end)};
    // A panic is not in the format of the log, although it is the line that explains the end.
    const std::string complaint = server_->RefusalText();
    if (complaint.starts_with("panic: ")) seen.log.push_back({"FTL", complaint});
    CheckControl(seen);
    Forget();
  } else if (server_ && !server_->WhyUncontrolled().empty()) {
    CheckControl(seen);
  } else if (status.code() == Code::kTimeout) {
    seen.outcome = NoAnswerWithin(target_.answer_max * place_.patience);
  } else if (!status.ok()) {
    seen.outcome = verdict::Undecided{status.message()};
  }
  return seen;
}

std::vector<verdict::LogLine> Node::TakeLog() {
  auto log = server_->TakeLog();
  output_ += server_->TakeOutput();
  std::erase_if(log, [&](const verdict::LogLine& line) {
    return line.level == "INF" && !place_.uncounted.empty() &&
           line.text.find(place_.uncounted) != std::string::npos;
  });
  return log;
}

bool Node::EndInterruptedRun() {
  disk_is_full_ = disk_is_full_ && why_gone_.empty();
  return !std::exchange(why_gone_, "").empty();
}

void Node::Forget() {
  has_failed_write_ = server_ && server_->HasFailedWrite();
  control_.reset();
  server_.reset();
  env::PosixFileSystem files;
  if (!place_.uncounted.empty() && !place_.keeps_uncounted)
    (void)files.RemoveAll(place_.store + "/" + place_.uncounted);
}

}  // namespace atrest::driver
