#include "harness/conformance/tasks/compare/saved_case.h"

#include <string>
#include <utility>

namespace atrest::compare {

verdict::Verdict VerdictOfSaved(const Case& one, const suite::Suite& suite,
                                env::FileSystem& fixtures, const driver::DriverFactory& make) {
  const scenario::Scenario& scenario = one.scenario;
  const Symptom& shows = one.shows;
  verdict::Verdict verdict;
  verdict.scenario = scenario.id;
  verdict.title = scenario.title;
  verdict.requirements = scenario.requirements;
  Target target{make, {}};
  target.options.wire_only = shows.has_records;  // So were the two servers driven.
  Shown shown{.doubt = "only two servers together show this difference, so use `atrest compare`"};
  if (!shows.needs_both) shown = RunAlone(one, {suite, fixtures, target, target}, target);
  for (const std::string& line : shown.trace)
    verdict.trace.push_back(line.substr(line.find(' ') + 1));
  if (!shown.doubt.empty()) {
    verdict.kind = verdict::Kind::kUndecided;
    verdict.primary.message = std::move(shown.doubt);
  } else if (shown.size > shows.tolerated) {
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = {.oracle = verdict::Oracle::kModel, .message = shown.seen};
    if (shows.fault.empty()) {
      const std::string place = shows.field + " in step " + std::to_string(shows.step + 1);
      verdict.primary = Contrast(verdict::Oracle::kReference, "", place, shows.value, shown.seen);
    }
    verdict.primary.check = verdict::Check::kReference;
    verdict::CiteByDefault(scenario.requirements.front(), verdict.primary);
  }
  return verdict;
}

}  // namespace atrest::compare
