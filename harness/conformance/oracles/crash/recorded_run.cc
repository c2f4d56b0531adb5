#include "harness/conformance/oracles/crash/recorded_run.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/cases/crash/workloads.h"
#include "harness/conformance/oracles/crash/ledger.h"
#include "harness/conformance/oracles/publish_tally.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/scenario/kinds.h"
#include "reference/base/assign.h"

namespace atrest::crash {
namespace {

using verdict::FileCall;

// The reason that the server gave for not doing a step, or "". A failed read is no refusal, but a
// loss, which the judges of the states deal with.
std::string RefusalIn(const verdict::Outcome& outcome) {
  if (const auto* started = std::get_if<verdict::Started>(&outcome))
    return started->ok || !started->refusal.empty() ? started->refusal : "it gives no reason";
  if (const auto* published = std::get_if<verdict::Published>(&outcome)) return published->error;
  const auto* answered = std::get_if<verdict::Answered>(&outcome);
  return answered == nullptr ? "" : answered->error;
}

class RunRecorder : public runner::StepObserver {
 public:
  RunRecorder(const scenario::Scenario& workload, const suite::Suite& suite)
      : workload_(workload),
        suite_(suite),
        ledger_(Ledger::For(workload)),
        is_tested_(!std::ranges::contains(workload.steps, kCrashFrom, &scenario::Step::label)) {}

  Status Before(size_t index, driver::Driver& driver) override {
    const scenario::Step& step = workload_.steps[index];
    if (const auto* start = std::get_if<scenario::Start>(&step.action)) {
      ATREST_ASSIGN(Image base, Snapshot(driver));
      run_ = {start->settings, {std::move(base)}, {}, ledger_->OwedNow()};
      runs_now_ = true;
    }
    if (!is_tested_ && step.label == kCrashFrom) {
      is_tested_ = true;
      run_.first_prefix = run_.trace.calls.size();
    }
    return Status();
  }

  Status After(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& all, driver::Driver& driver) override {
    const verdict::Observation& seen = all.front();
    // Any other outcome ends the workload.
    if (seen.outcome.index() != scenario::KindOf(step.action).outcome) return Status();
    if (seen.recording && !seen.recording->gaps.empty())
      return Inconclusive(Status(Code::kUnsupported, seen.recording->gaps.front()));
    if (const auto* golden = std::get_if<scenario::UseGolden>(&step.action)) {
      ATREST_ASSIGN(const auto known, suite_.KnownContents(golden->name));
      ledger_->Adopt(known.messages);
    }
    is_tampered_ = is_tampered_ || scenario::Is<scenario::Tamper>(step.action);
    const bool is_accepted = ledger_->Follow(step.action, seen);
    const std::string refusal = RefusalIn(seen.outcome);
    if (!is_accepted && !refusal.empty() && refusal_.empty() && !is_tampered_) {
      refusal_ =
          "the server refused a step even without a crash: " + scenario::Describe(step.action) +
          ": " + refusal;
    }
    if (is_tested_) tested_publishes_.Add(seen.outcome);
    if (const auto* started = std::get_if<verdict::Started>(&seen.outcome)) runs_now_ = started->ok;
    if (!runs_now_) return Status();
    AddStep(index, seen, driver.barrier_channel());
    if (!scenario::Is<scenario::Stop, scenario::Kill>(step.action)) return Status();
    runs_now_ = false;
    run_.is_stopped = scenario::Is<scenario::Stop>(step.action);
    return is_tested_ ? EndRun(driver) : Status();
  }

  void Conclude(bool knows_layout, RecordedWorkload& recorded) {
    verdict::Verdict& verdict = recorded.verdict;
    verdict.unchecked.insert(verdict.unchecked.end(), unchecked_.begin(), unchecked_.end());
    if (verdict.kind == verdict::Kind::kRejectedAsExpected) verdict.kind = verdict::Kind::kPass;
    if (is_inconclusive_) verdict.kind = verdict::Kind::kUndecided;
    // In a known format it is a change of the server, which must not weaken the job unnoticed.
    if (is_inconclusive_ && !knows_layout) {
      verdict.kind = verdict::Kind::kSkipped;
      verdict.obstacle = verdict::Obstacle::kSetup;
      verdict.primary.message.insert(0, "crash states cannot be derived: ");
    }
    if (refusal_.empty() && tested_publishes_.is_all_refused())
      refusal_ = tested_publishes_.WhyNothingWasTested();
    if (verdict.kind == verdict::Kind::kUndecided && !is_inconclusive_ && !refusal_.empty())
      verdict.primary.message = refusal_;
    if (verdict.kind != verdict::Kind::kPass) return;
    recorded.refusal = refusal_;
    recorded.runs = std::move(runs_);
    verdict.primary.message.clear();
    if (!recorded.runs.empty() || !refusal_.empty()) return;
    verdict.kind = verdict::Kind::kSkipped;
    verdict.primary.message = "the scenario has no run of a server with an intact file store";
  }

 private:
  Status Inconclusive(const Status& why) {
    is_inconclusive_ = why.code() == Code::kUnsupported;
    return why;
  }

  Result<Image> Snapshot(driver::Driver& driver) {
    auto image = ReadImage(driver.files(), driver.directory(), driver.barrier_channel());
    if (!image.ok()) return Inconclusive(image.status());
    return image;
  }

  // The answer to a client is at the latest the last thing that the server sent during the step.
  // The driver's own channel, BARRIER, is treated as if it lay outside the store.
  void AddStep(size_t index, const verdict::Observation& seen, const std::string& barrier) {
    std::vector<FileCall>& calls = run_.trace.calls;
    std::optional<size_t> answered;
    for (FileCall call : seen.recording ? seen.recording->calls : std::vector<FileCall>()) {
      for (std::string* path : {&call.path, &call.to}) {
        if (!barrier.empty() && IsAtOrBelow(*path, barrier)) path->insert(0, "/");
      }
      if (call.kind == FileCall::Kind::kSend) {
        // Nothing can tell consecutive sends apart.
        if (answered == calls.size()) continue;
        answered = calls.size() + 1;
      }
      calls.push_back(std::move(call));
    }
    const bool has_client =
        !scenario::Is<scenario::Start, scenario::Stop, scenario::Kill, scenario::Wait>(
            workload_.steps[index].action);
    run_.steps.push_back({index, calls.size(),
                          has_client ? answered.value_or(calls.size()) : calls.size(),
                          ledger_->OwedNow()});
  }

  Status EndRun(driver::Driver& driver) {
    if (run_.settings.store == "memory") return Status();
    if (is_tampered_ || ledger_->is_silent()) {
      unchecked_.emplace(
          "Crashes were not tested after a tamper step or under settings that the model does not "
          "understand, because nothing is promised there.");
      return Status();
    }
    ATREST_ASSIGN(run_.end, Snapshot(driver));
    ATREST_TRY(Inconclusive(CheckReplay(run_.trace, run_.end)));
    runs_.push_back(std::exchange(run_, {}));
    return Status();
  }

  const scenario::Scenario& workload_;
  const suite::Suite& suite_;
  const std::unique_ptr<Ledger> ledger_;
  bool is_tested_;
  bool runs_now_ = false;
  bool is_tampered_ = false;
  bool is_inconclusive_ = false;
  std::string refusal_;
  judge::PublishTally tested_publishes_;
  RecordedRun run_;
  std::vector<RecordedRun> runs_;
  std::set<std::string> unchecked_;
};

}  // namespace

size_t RecordedRun::AnsweredAt(size_t position) const {
  return static_cast<size_t>(std::ranges::count_if(
      steps, [&](const RecordedStep& step) { return step.answered <= position; }));
}

size_t RecordedRun::BegunAt(size_t prefix) const {
  const auto ended =
      std::ranges::count_if(steps, [&](const RecordedStep& step) { return step.end < prefix; });
  return std::min(static_cast<size_t>(ended) + 1, steps.size());
}

Owed RecordedRun::OwedThroughout(size_t first, size_t last) const {
  Owed owed = first == 0 ? owed_before : steps[first - 1].owed;
  for (size_t i = first; i < last; ++i) owed = OwedInBoth(owed, steps[i].owed);
  return owed;
}

RecordedWorkload RecordWorkload(const scenario::Scenario& workload, driver::Driver& driver,
                                const suite::Suite& suite, env::FileSystem& fixtures) {
  RecordedWorkload recorded;
  const Status recording = driver.StartCrashRecording();
  if (!recording.ok()) {
    recorded.verdict.kind = verdict::Kind::kUndecided;
    recorded.verdict.primary.message = recording.message();
    return recorded;
  }
  RunRecorder recorder(workload, suite);
  runner::ExecuteOptions options;
  options.oracles = runner::ExecuteOptions::Oracles::kNone;
  options.observer = &recorder;
  recorded.verdict = runner::ExecuteWith(workload, driver, suite, fixtures, options).verdict;
  recorder.Conclude(driver.Info().observables().knows_layout, recorded);
  return recorded;
}

std::string DescribeCall(const FileCall& call) {
  using Kind = FileCall::Kind;
  if (call.kind == Kind::kSync && call.path.empty()) return "sync all files";
  if (call.error != 0 || !(verdict::IsInStore(call.path) || verdict::IsInStore(call.to))) return "";
  switch (call.kind) {
    case Kind::kCreate:
      return "create " + call.path;
    case Kind::kWrite:
      return "write " + call.path + ", " + Counted(call.data.size(), "byte") + " at " +
             std::to_string(call.offset) + (call.is_synced ? ", synchronously" : "");
    case Kind::kTruncate:
      return "truncate " + call.path + ", to " + Counted(call.offset, "byte");
    case Kind::kRename:
      return "rename " + call.path + " to " + call.to;
    case Kind::kLink:
      return "link " + call.path + " to " + call.to;
    case Kind::kRemove:
      return "remove " + call.path;
    case Kind::kMakeDirectory:
      return "mkdir " + call.path;
    case Kind::kSync:
      return "sync " + call.path;
    default:
      return "";
  }
}

}  // namespace atrest::crash
