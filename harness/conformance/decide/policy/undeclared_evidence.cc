#include "harness/conformance/decide/policy/undeclared_evidence.h"

#include <algorithm>

#include "harness/conformance/cases/suite/glob.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::policy {

CategorySupport UndeclaredSupportOf(size_t category, const suite::ScorecardRules& rules,
                                    const verdict::RunSummary& summary) {
  const suite::ScorecardRow& rule = rules.rows[category];
  CategorySupport support;
  bool has_log = false;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    has_log = has_log || verdict.has_log || !verdict.log.empty();
    const auto matches = [&](const auto& it) { return suite::MatchesGlob(it, verdict.scenario); };
    if (verdict.suite == verdict::Suite::kCompatibility ||
        verdict.kind == verdict::Kind::kSkipped || verdict.has_refused_conversion ||
        std::ranges::any_of(rule.not_evidence, matches) ||
        (!rule.evidence.empty() && std::ranges::none_of(rule.evidence, matches)) ||
        rules.RowOfScenario(verdict.scenario, verdict.requirements) != category)
      continue;
    const bool has_passed = verdict::IsPass(verdict) && !verdict::PassedDespiteRace(verdict);
    (has_passed ? support.is_shown : support.is_contradicted) = true;
  }
  const auto need = std::ranges::find_if(rule.needs, &suite::CategoryNeed::needs_log);
  if (need == rule.needs.end() || !support.is_shown || has_log ||
      !summary.target.starts_with("stdio:"))
    return support;
  return {.gaps = {{EvidenceGap::Why::kNotObservable, "The store logs nothing. " + need->advice}}};
}

}  // namespace atrest::policy
