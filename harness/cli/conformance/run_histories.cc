#include "harness/cli/conformance/run_histories.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "harness/cli/command.h"
#include "harness/conformance/fuzz/compare/short/enumerate.h"
#include "harness/conformance/runner/summary.h"
#include "harness/conformance/suite/choose.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

// Trials that share their stores are all performed when the first of them is asked for.
class TrialExaminer {
 public:
  TrialExaminer(shrink::Bench bench, compare::EnumerationOptions options)
      : bench_(std::move(bench)), options_(std::move(options)) {}

  void Expect(const std::vector<const scenario::Scenario*>& group) {
    expected_.clear();
    for (const scenario::Scenario* member : group) expected_.insert(member->id);
  }

  verdict::Verdict Examine(const std::string& id, bool is_first) {
    if (!ready_.contains(id)) {
      expected_.insert(id);
      std::vector<compare::Trial> trials = compare::TrialsFor(TargetOfTrials());
      std::erase_if(trials, [&](const auto& trial) { return !expected_.contains(trial.head.id); });
      expected_.clear();
      compare::EnumerationOptions options = options_;
      if (!is_first) options.keep.clear();
      if (!trials.empty()) {
        for (verdict::Verdict& verdict : compare::Enumerate(trials, bench_, clock_, options))
          ready_[verdict.scenario] = std::move(verdict);
      }
    }
    if (auto ready = ready_.extract(id)) return std::move(ready.mapped());
    verdict::Verdict skipped;
    skipped.scenario = id;
    skipped.kind = verdict::Kind::kSkipped;
    skipped.primary.message = "the target cannot perform this change";
    return skipped;
  }

 private:
  driver::TargetInfo TargetOfTrials() const { return ValueOr(bench_.make_driver({}))->Info(); }

  const shrink::Bench bench_;
  const compare::EnumerationOptions options_;
  env::SystemClock clock_;
  std::set<std::string> expected_;
  std::map<std::string, verdict::Verdict> ready_;
};

}  // namespace

std::vector<scenario::Scenario> TrialScenarios(const std::vector<std::string>& patterns,
                                               const runner::RunOptions& options) {
  const auto is_wanted = [&](const std::string& id) {
    const auto matches = [&](const std::string& it) { return suite::MatchesPattern(it, id); };
    return patterns.empty() || std::ranges::any_of(patterns, matches);
  };
  if (std::ranges::none_of(compare::TrialIds(), is_wanted)) return {};
  const auto probe = ValueOr(options.make_driver({}));
  if (probe->Trouble()) return {};  // The run reports it.
  std::vector<scenario::Scenario> heads;
  for (compare::Trial& trial : compare::TrialsFor(probe->Info())) {
    if (is_wanted(trial.head.id)) heads.push_back(std::move(trial.head));
  }
  return heads;
}

void ExamineTrials(size_t depth, const suite::Suite& suite, env::FileSystem& files,
                   runner::RunOptions& options) {
  const auto settle = [asked = options.requirements, own = options.settle](verdict::Verdict& it) {
    std::erase_if(it.findings, [&](const verdict::Finding& finding) {
      return !asked.empty() && !asked.contains(finding.requirement);
    });
    if (own) own(it);
  };
  const auto examiner = std::make_shared<TrialExaminer>(
      shrink::Bench{suite, files, options.make_driver, {}, options.seed},
      compare::EnumerationOptions{depth, settle, options.keep, runner::TargetArguments(options),
                                  options.profile});
  options.expect_group = [examiner](const auto& group) { examiner->Expect(group); };
  options.is_examined = [other = options.is_examined](const scenario::Scenario& one) {
    return suite::IsEnumeration(one.id) || (other && other(one));
  };
  options.examine = [examiner, other = options.examine](const auto& one, bool is_first) {
    return suite::IsEnumeration(one.id) ? examiner->Examine(one.id, is_first)
                                        : other(one, is_first);
  };
}

}  // namespace atrest::cli
