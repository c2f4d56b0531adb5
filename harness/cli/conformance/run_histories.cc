#include "harness/cli/conformance/run_histories.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "harness/cli/command.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/tasks/exhaustive/enumerate.h"
#include "harness/conformance/tasks/exhaustive/saved_store.h"
#include "harness/conformance/tasks/run/summary.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

// Exhaustive tests with the same stores and depth are performed together.
class ExhaustiveTestExaminer {
 public:
  ExhaustiveTestExaminer(shrink::Bench bench, enumeration::EnumerationOptions options,
                         enumeration::SavingOptions saving, TrialDepth depth)
      : bench_(std::move(bench)),
        options_(std::move(options)),
        saving_(std::move(saving)),
        depth_(std::move(depth)) {}

  void Prepare(const std::vector<const scenario::Scenario*>& group) {
    std::set<std::string> ids;
    for (const scenario::Scenario* member : group) ids.insert(member->id);
    for (verdict::Verdict& verdict : Execute(ids, {}))
      ready_[verdict.scenario] = std::move(verdict);
  }

  verdict::Verdict Examine(const std::string& id, bool is_first) {
    // The files of an earlier run would pass for the evidence of this one.
    if (is_first && options_.saves) (void)bench_.fixtures.RemoveAll(saving_.keep + "/" + id);
    auto ready = ready_.extract(id);
    return ready ? std::move(ready.mapped()) : ExaminePart(id, {});
  }

  verdict::Verdict ExaminePart(const std::string& id, const engine::Members& members) {
    std::vector<verdict::Verdict> verdicts = Execute({id}, members);
    return verdicts.empty() ? Skipped(id) : std::move(verdicts.front());
  }

  void ForbidRecording() { options_.records_writes = false; }

  void Report(verdict::Verdict& verdict) const {
    enumeration::SavingOptions saving = saving_;
    saving.command = "atrest run " + verdict.scenario;
    if (options_.is_gate && !options_.is_quick) saving.command += " --gate";
    const size_t depth = depth_(verdict.scenario);
    if (depth != enumeration::kDefaultDepth || options_.is_gate)
      saving.command += " --depth " + std::to_string(depth);
    enumeration::ReportCases(saving, bench_.fixtures, verdict);
  }

 private:
  static verdict::Verdict Skipped(const std::string& id) {
    verdict::Verdict skipped;
    skipped.scenario = id;
    skipped.kind = verdict::Kind::kSkipped;
    skipped.primary.message = "the target cannot perform this change";
    return skipped;
  }

  std::vector<verdict::Verdict> Execute(const std::set<std::string>& ids,
                                        const engine::Members& members) {
    auto tests = enumeration::ExhaustiveTestsFor(ValueOr(bench_.make_driver({}))->Info());
    std::erase_if(tests, [&](const auto& test) { return !ids.contains(test.head.id); });
    if (tests.empty()) return {};
    enumeration::EnumerationOptions options = options_;
    options.depth = depth_(*ids.begin());
    options.only.insert(members.begin(), members.end());
    return enumeration::Enumerate(tests, bench_, clock_, options);
  }

  const shrink::Bench bench_;
  enumeration::EnumerationOptions options_;
  const enumeration::SavingOptions saving_;
  const TrialDepth depth_;
  env::SystemClock clock_;
  std::map<std::string, verdict::Verdict> ready_;
};

}  // namespace

std::vector<scenario::Scenario> TrialScenarios(const std::vector<std::string>& patterns,
                                               const runner::RunOptions& options) {
  const auto is_wanted = [&](const std::string& id) {
    const auto matches = [&](const std::string& it) { return suite::MatchesPattern(it, id); };
    return patterns.empty() || std::ranges::any_of(patterns, matches);
  };
  if (std::ranges::none_of(enumeration::TrialIds(), is_wanted)) return {};
  const auto probe = ValueOr(options.make_driver({}));
  if (probe->Trouble()) return {};  // The run reports it.
  std::vector<scenario::Scenario> heads;
  for (enumeration::ExhaustiveTest& test : enumeration::ExhaustiveTestsFor(probe->Info())) {
    if (is_wanted(test.head.id)) heads.push_back(std::move(test.head));
  }
  return heads;
}

void ExamineTrials(const ExhaustiveBounds& bounds, const suite::Suite& suite,
                   env::FileSystem& files, runner::RunOptions& options) {
  const auto examiner = std::make_shared<ExhaustiveTestExaminer>(
      shrink::Bench{suite, files, options.make_driver, {}, options.seed},
      enumeration::EnumerationOptions{.is_quick = bounds.is_quick,
                                      .is_gate = bounds.is_gate,
                                      .has_baseline = options.baseline != nullptr,
                                      .is_baseline = bounds.is_baseline,
                                      .rules = {options.settle},
                                      .saves = !options.keep.empty(),
                                      .profile = options.profile,
                                      .may_use_threads = options.may_race},
      enumeration::SavingOptions{options.keep, "", runner::TargetArguments(options),
                                 options.may_race},
      bounds.depth);
  options.examine_part = [examiner](const auto& test, const engine::Members& members) {
    return examiner->ExaminePart(test.id, members);
  };
  options.report_parts = [examiner](verdict::Verdict& verdict) { examiner->Report(verdict); };
  options.prepare_group = [examiner](const auto& group) { examiner->Prepare(group); };
  options.depth_of = bounds.depth;
  options.forbid_recording = [examiner] { examiner->ForbidRecording(); };
  options.is_examined = [other = options.is_examined](const scenario::Scenario& one) {
    return suite::IsEnumeration(one.id) || (other && other(one));
  };
  options.examine = [examiner, other = options.examine](const auto& one, bool is_first) {
    return suite::IsEnumeration(one.id) ? examiner->Examine(one.id, is_first)
                                        : other(one, is_first);
  };
}

}  // namespace atrest::cli
