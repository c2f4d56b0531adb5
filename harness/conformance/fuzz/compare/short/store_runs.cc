#include "harness/conformance/fuzz/compare/short/store_runs.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "harness/conformance/fuzz/compare/dense/arguments.h"
#include "harness/conformance/judge/condensed_file.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::compare {
namespace {

constexpr char kCopiedStore[] = "/store";
constexpr uint64_t kSearchedFileMax = uint64_t{1} << 30;

// An own format may keep something outside its directory, and a simulated clock begins anew.
bool CanCopyStore(const driver::TargetInfo& target) {
  return !scenario::HasOwnFormat(target.capabilities) &&
         scenario::DatabaseAmong(target.capabilities).empty() &&
         std::ranges::count(target.capabilities, "clock") == 0;
}

// Each file has at most one leak of each history from before the change, and one from after it.
Result<std::vector<Leak>> LeaksIn(driver::Driver& server) {
  ATREST_ASSIGN(const auto paths, env::ListFiles(server.files(), server.directory()));
  std::vector<Leak> leaks;
  for (const std::string& path : paths) {
    const auto read =
        judge::ReadCondensed(server.files(), server.directory() + "/" + path, kSearchedFileMax);
    if (read.status().code() == Code::kNotFound) continue;
    ATREST_TRY(read.status());
    const std::string_view bytes = read.value();
    std::set<std::string_view> marks;
    for (size_t at = 0; (at = bytes.find(kSecretText, at)) != std::string_view::npos; ++at) {
      std::string_view mark = bytes.substr(at + sizeof kSecretText - 1, 24);
      const size_t end = mark.find('#');
      if (end == std::string_view::npos || end < 2) continue;
      mark = mark.substr(0, end);
      if (!marks.insert(mark).second) continue;
      leaks.push_back({std::string(mark.substr(1)), mark[0] == kBeforeChange, path,
                       judge::FileOffsetOf(read.value(), at)});
    }
  }
  return leaks;
}

bool EndsEveryHistory(const verdict::Outcome& outcome) {
  return std::holds_alternative<verdict::Crashed>(outcome) ||
         std::holds_alternative<verdict::TimedOut>(outcome) ||
         std::holds_alternative<verdict::Undecided>(outcome) ||
         std::holds_alternative<verdict::Violated>(outcome) ||
         std::holds_alternative<verdict::Unimplemented>(outcome);
}

class CourseRecorder : public runner::Peer {
 public:
  CourseRecorder(scenario::Scenario& scenario, std::vector<RecordedStep>& steps,
                 const Course& course, driver::Driver& server, CourseRecord& record)
      : arguments_(scenario), steps_(steps), course_(course), server_(server), record_(record) {}

  Result<bool> Admits(size_t index) override {
    if (runner::Interruption::Signal() != 0)
      return Status(Code::kInvalid, "the run was ended early");
    record_.steps.push_back(&steps_[index]);
    const scenario::Action& action = steps_[index].step->action;
    if (is_refused_ && scenario::Is<scenario::Stop>(action)) return false;
    // If nothing was fetched, no other step may replace the acknowledgement, as the twin lacks it.
    const bool acknowledges = scenario::Is<scenario::AckFetched>(action);
    arguments_.Resolve(index, server_);
    return !acknowledges || scenario::Is<scenario::AckFetched>(action);
  }

  Result<bool> Follow(size_t index, Result<std::vector<verdict::Observation>> seen) override {
    ATREST_TRY(driver::SetupError());
    RecordedStep& now = steps_[index];
    ATREST_ASSIGN(now.seen, std::move(seen));
    const verdict::Outcome& outcome = now.seen.front().outcome;
    arguments_.Learn(index, now.seen.front());
    const auto* const answered = std::get_if<verdict::Answered>(&outcome);
    record_.is_broken =
        EndsEveryHistory(outcome) ||
        (answered != nullptr && !answered->error.empty() && now.owner.history == StepOwner::kAll);
    if (const auto* started = std::get_if<verdict::Started>(&outcome)) {
      const bool is_read = now.is_of_history || ++later_starts_ > course_.unread.size();
      is_refused_ = !started->ok;
      record_.is_broken = is_read && (is_refused_ || started->refused_switch);
    }
    const bool has_secrets = HasKey(now.is_of_history ? course_.before : course_.read[0]);
    if (has_secrets && scenario::Is<scenario::Stop, scenario::Kill>(now.step->action)) {
      ATREST_ASSIGN(now.leaks, LeaksIn(server_));
    }
    return record_.is_broken;
  }

 private:
  Arguments arguments_;
  std::vector<RecordedStep>& steps_;
  const Course& course_;
  driver::Driver& server_;
  CourseRecord& record_;
  size_t later_starts_ = 0;  // Since the histories have ended.
  bool is_refused_ = false;
};

}  // namespace

Result<std::unique_ptr<driver::Driver>> StoreRuns::MakeServer(const Trial& trial) const {
  driver::DriverOptions options;
  options.seed = bench_.seed;
  options.patience = patience_;
  ATREST_ASSIGN(auto server, bench_.make_driver(options));
  if (trial.head.cluster) ATREST_TRY(server->MakeNodes(*trial.head.cluster));
  return server;
}

Status StoreRuns::Perform(OwnedSteps steps, size_t of_history, const Course& course,
                          const Trial& trial, driver::Driver& server, CourseRecord& record) {
  Performance& performance = performances_.emplace_back(Performance{trial.head, {}});
  performance.scenario.steps = std::move(steps.steps);
  for (size_t i = 0; i < steps.owners.size(); ++i)
    performance.steps.push_back({&performance.scenario.steps[i], steps.owners[i], i < of_history});
  CourseRecorder recorder(performance.scenario, performance.steps, course, server, record);
  runner::ExecuteOptions options;
  options.oracles = runner::ExecuteOptions::Oracles::kNone;
  options.peer = &recorder;
  const verdict::Verdict verdict =
      runner::ExecuteWith(performance.scenario, server, bench_.suite, bench_.fixtures, options)
          .verdict;
  record.is_disturbed =
      record.is_disturbed || server.LostLeaderUnasked() || !server.Disturbance().empty();
  if (verdict.kind != verdict::Kind::kHarnessError) return {};
  return {Code::kIo, verdict.primary.message};
}

Result<const StoreRuns::Original*> StoreRuns::OriginalFor(const Course& course, const Trial& trial,
                                                          driver::Driver& server) {
  StorePlan plan = PlanStore(histories_, words_, course.before, trial.is_after_kill);
  Original& original = originals_.emplace_back(Original{course.before, std::move(plan.visits)});
  const size_t count = plan.histories.steps.size();
  ATREST_TRY(Perform(std::move(plan.histories), count, course, trial, server, original.record));
  auto files = std::make_unique<env::MemFileSystem>();
  if (env::CopyFolder(server.files(), server.directory(), *files, kCopiedStore).ok())
    original.files = std::move(files);
  return &original;
}

Result<CourseRecord> StoreRuns::Record(const Course& course, const Trial& trial) {
  ATREST_ASSIGN(auto server, MakeServer(trial));
  const auto known = std::ranges::find(originals_, course.before, &Original::encryption);
  const Original* original = known == originals_.end() ? nullptr : &*known;
  CourseRecord record;
  if (!CanCopyStore(server->Info()) || (original != nullptr && !original->files)) {
    StorePlan plan = PlanStore(histories_, words_, course.before, trial.is_after_kill);
    const size_t count = plan.histories.steps.size();
    plan.histories.Append(plan.visits.Through(course));
    ATREST_TRY(Perform(std::move(plan.histories), count, course, trial, *server, record));
    return record;
  }
  if (original == nullptr) {
    ATREST_ASSIGN(original, OriginalFor(course, trial, *server));
  } else {
    ATREST_TRY(
        env::CopyFolder(*original->files, kCopiedStore, server->files(), server->directory()));
  }
  record = original->record;
  if (!record.is_broken)
    ATREST_TRY(Perform(original->visits.Through(course), 0, course, trial, *server, record));
  return record;
}

Result<const CourseRecord*> StoreRuns::Through(const Course& course, const Trial& trial) {
  for (const auto& [known, record] : records_) {
    if (known == course) return &record;
  }
  ATREST_ASSIGN(CourseRecord record, Record(course, trial));
  return &records_.emplace_back(course, std::move(record)).second;
}

}  // namespace atrest::compare
