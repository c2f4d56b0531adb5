#include "harness/conformance/policy/defect_record.h"

#include <algorithm>

#include "harness/scenario/verdict/crash.h"

namespace atrest::policy {

std::string DefectRecord::IdOf(const std::string& reason) const {
  const suite::Defect* const defect = reason.empty() ? nullptr : rules_.DefectOf(reason);
  return defect == nullptr ? "" : defect->id;
}

void DefectRecord::Name(verdict::Verdict& verdict) const {
  const bool has_failed = verdict::IsFailure(verdict);
  if (!has_failed && verdict.findings.empty()) return;
  const auto take_names = [&](const verdict::Verdict& marked) {
    if (has_failed && verdict.primary.defect.empty())
      verdict.primary.defect = IdOf(marked.primary.known);
    for (size_t i = 0; i < verdict.findings.size(); ++i) {
      verdict::Finding& finding = verdict.findings[i];
      // The comparison with an unencrypted store only restates another finding.
      if (finding.defect.empty() && !(finding.crash && finding.crash->is_comparison))
        finding.defect = IdOf(marked.findings[i].known);
    }
  };
  take_names(verdict);
  verdict::Verdict marked = verdict;
  std::vector<std::string> ids = {verdict.scenario};
  // The entries for random histories have the symptoms that identify a defect in any workload.
  if (verdict.primary.crash) ids.emplace_back("crash/generated/0");
  for (const std::string& id : ids) {
    marked.scenario = id;
    for (const KnownFailures& list : lists_) {
      list.Mark(marked);
      take_names(marked);
    }
  }
}

bool DefectRecord::IsRace(const std::string& scenario, const std::string& defect) const {
  return std::ranges::any_of(lists_, [&](const KnownFailures& list) {
    verdict::Verdict passed;
    passed.scenario = scenario;
    list.Mark(passed);
    return IdOf(passed.primary.known) == defect;
  });
}

}  // namespace atrest::policy
