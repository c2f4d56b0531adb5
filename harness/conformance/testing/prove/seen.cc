#include "harness/conformance/testing/prove/seen.h"

#include <algorithm>

#include "harness/scenario/kinds.h"

namespace atrest::prove {
namespace {

using verdict::Kind;

// Whether somebody does with the files what no client can.
bool HandlesFiles(const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.steps, [](const scenario::Step& step) {
    return scenario::KindOf(step.action).changes_files;
  });
}

Eye EyeOf(const scenario::Scenario& scenario, verdict::Oracle oracle,
          const std::string& requirement, bool inspects) {
  if (requirement == "K-nonce-counter" || requirement == "H-nonce-reuse") return Eye::kNonces;
  return oracle == verdict::Oracle::kDisk || inspects || HandlesFiles(scenario) ? Eye::kDisk
                                                                                : Eye::kClient;
}

bool Inspects(const scenario::Scenario& scenario, size_t step) {
  return step < scenario.steps.size() &&
         std::holds_alternative<scenario::Inspect>(scenario.steps[step].action);
}

// A finding is of its requirement's suite, whatever scenario it came up in.
verdict::Suite SuiteOf(const suite::Suite& suite, const std::string& requirement,
                       verdict::Suite otherwise) {
  const auto* found = suite.requirements().Find(requirement);
  return found == nullptr ? otherwise : found->suite;
}

// What ended by itself or in nothing. Whatever a scenario is about, a target must not end.
SeenAll OfEnd(const verdict::Verdict& verdict) {
  const bool is_one = verdict.kind == Kind::kCrashed || verdict.kind == Kind::kTimeout ||
                      verdict.kind == Kind::kUndecided;
  if (!is_one) return {};
  return {{verdict.kind,
           {verdict::NameOf(verdict.kind), ""},
           verdict::Suite::kConformance,
           Eye::kClient,
           verdict.primary.message}};
}

}  // namespace

SeenAll SeenInScenario(const runner::Executed& executed, const scenario::Scenario& scenario,
                       const suite::Suite& suite) {
  const verdict::Verdict& verdict = executed.verdict;
  if (verdict.kind != Kind::kFail && verdict.kind != Kind::kDisputed) return OfEnd(verdict);
  const auto& found = executed.findings;
  const bool inspects = !found.empty() && Inspects(scenario, found.front().step);
  const std::string requirement = verdict.primary.requirement.empty()
                                      ? scenario.requirements.front()
                                      : verdict.primary.requirement;
  return {{verdict.kind,
           {NameOf(verdict.primary.oracle), requirement},
           SuiteOf(suite, requirement, scenario.suite),
           EyeOf(scenario, verdict.primary.oracle, requirement, inspects),
           verdict.primary.message}};
}

SeenAll SeenInCase(const runner::Executed& executed, const scenario::Scenario& scenario,
                   const suite::Suite& suite) {
  SeenAll all = OfEnd(executed.verdict);
  for (const runner::Found& found : executed.findings) {
    const std::string& requirement = found.finding.requirement;
    all.push_back(
        {found.disputed ? Kind::kDisputed : Kind::kFail,
         {NameOf(found.finding.oracle), requirement},
         SuiteOf(suite, requirement, found.suite),
         EyeOf(scenario, found.finding.oracle, requirement, Inspects(scenario, found.step)),
         found.finding.message});
  }
  return all;
}

std::set<Failure> KnownOf(const SeenAll& all) {
  std::set<Failure> known;
  for (const Seen& seen : all) {
    if (seen.kind != Kind::kDisputed) known.insert(seen.failure);
  }
  return known;
}

}  // namespace atrest::prove
