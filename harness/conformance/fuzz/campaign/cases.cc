#include "harness/conformance/fuzz/campaign/cases.h"

#include <algorithm>

#include "harness/conformance/fuzz/campaign/recognition.h"
#include "harness/conformance/judge/replica_oracle.h"
#include "harness/conformance/runner/refusal/refusal_check.h"
#include "reference/base/assign.h"

namespace atrest::campaign {
namespace {

using verdict::Kind;

bool Breaks(const generate::Property& property, const runner::Found& found) {
  if (found.disputed) return false;
  return property.is_mixed || found.suite == verdict::Suite::kConformance ||
         std::ranges::find(property.requirements, found.finding.requirement) !=
             property.requirements.end();
}

// Whether a busy machine could be the cause of what a case with node faults has shown.
bool RestsOnTimeLimit(const runner::Executed& executed) {
  return executed.verdict.kind == Kind::kTimeout ||
         std::ranges::any_of(executed.findings, [](const runner::Found& found) {
           return found.by_model || found.finding.symptom.starts_with(judge::kReplicaUnavailable);
         });
}

}  // namespace

std::vector<size_t> PropertiesFor(const std::vector<std::string>& patterns,
                                  const std::set<std::string>& capabilities) {
  const auto& all = generate::Properties();
  std::vector<size_t> chosen;
  for (size_t i = 0; i < all.size(); ++i) {
    const bool is_default = all[i].node_faults == generate::NodeFaults::kNone;
    const auto selects = [&](const std::string& pattern) {
      return suite::MatchesPattern(pattern, all[i].id) &&
             (is_default || pattern.starts_with(generate::kReplicaProperties));
    };
    const bool asked = patterns.empty() ? is_default : std::ranges::any_of(patterns, selects);
    if (asked && generate::IsFor(all[i], capabilities)) chosen.push_back(i);
  }
  return generate::Turns(chosen);
}

scenario::Scenario Cases::ScenarioOf(uint64_t seed) const {
  return generate::Generate(generate::Properties()[PropertyOf(seed)], seed, options_.generate);
}

// Nodes refuse for reasons of their logs, which a server that stands alone does not have.
bool Cases::HasReference(const scenario::Scenario& scenario) const {
  return options_.make_reference && !scenario.cluster;
}

Result<runner::Executed> Cases::Execute(const scenario::Scenario& scenario, int patience) const {
  driver::DriverOptions made;
  made.seed = options_.driver_seed;
  made.patience = patience;
  auto driver = options_.make_driver(made);
  if (!driver.ok()) return driver.status();
  runner::ExecuteOptions how;
  how.oracles = options_.oracles ? runner::ExecuteOptions::Oracles::kAll
                                 : runner::ExecuteOptions::Oracles::kNone;
  how.trace = false;
  std::unique_ptr<driver::Driver> reference;
  if (HasReference(scenario)) {
    ATREST_ASSIGN(reference, options_.make_reference(made));
    how.reference = reference.get();
  }
  return runner::ExecuteAndUndo(scenario, *driver.value(), options_.make_driver, suite_, fixtures_,
                                how);
}

Status Cases::Run(uint64_t seed, Tally& tally) const { return Run(seed, ScenarioOf(seed), tally); }

Status Cases::Run(uint64_t seed, scenario::Scenario scenario, Tally& tally) const {
  const size_t index = PropertyOf(seed);
  const generate::Property& property = generate::Properties()[index];
  // All oracles speak anyway; a comparison alone would need somebody to compare with.
  if (!HasReference(scenario) && scenario.suite == verdict::Suite::kCompatibility)
    scenario.suite = verdict::Suite::kHardening;
  ATREST_ASSIGN(auto executed, Execute(scenario));
  if (judge::ChecksReplicas(scenario) && RestsOnTimeLimit(executed)) {
    ATREST_ASSIGN(executed, Execute(scenario, /*patience=*/2));
    // The first result may have been a race in the server, so the case does not count as passed.
    if (executed.verdict.kind == Kind::kPass && executed.findings.empty()) {
      executed.verdict.kind = Kind::kUndecided;
      executed.verdict.primary.message = "the cluster was unavailable in only one of two attempts";
    }
  }
  verdict::Verdict& verdict = executed.verdict;
  // Only an oracle can tell that it was right to refuse a start.
  if (!options_.oracles && verdict.kind == Kind::kRejectedAsExpected &&
      !executed.publishes.has_stored()) {
    verdict.kind = Kind::kUndecided;
    verdict.primary.message = executed.publishes.WhyNothingWasTested();
  }
  ++tally.cases;
  tally.steps += scenario.steps.size();
  tally.coverage.Note(scenario);
  if (verdict.kind == Kind::kUndecided) {
    ++tally.undecided;
    tally.undecided_why =
        std::string(property.id) + " seed " + std::to_string(seed) + ": " + verdict.primary.message;
  }
  if (verdict.kind == Kind::kSkipped) ++tally.skipped;
  if (verdict.kind == Kind::kHarnessError) ++tally.harness_errors;
  std::vector<CaseFailure> failures = FailuresOfCase(executed, options_.known);
  ConfirmByShrinking(BenchFor(), scenario, options_.known, failures);
  bool broken = false;
  std::set<std::string> defects;
  for (auto failure = failures.begin(); failure != failures.end(); ++failure) {
    const std::string defect = failure->defect();
    const auto is_same = [&](const CaseFailure& earlier) {
      return earlier.fingerprint == failure->fingerprint && earlier.defect() == defect;
    };
    if (std::any_of(failures.begin(), failure, is_same)) continue;
    const runner::Found* found = failure->found;
    tally.Note(failure->fingerprint, found != nullptr && found->disputed, failure->message, seed,
               index, found != nullptr ? failure->step : scenario.steps.size(), defect);
    if (!defect.empty() && defects.insert(defect).second) tally.CountDefect(defect, 1);
    broken = broken || (defect.empty() && (found == nullptr || Breaks(property, *found)));
  }
  ++tally.properties[index].cases;
  if (broken) ++tally.properties[index].broken;
  return Status();
}

}  // namespace atrest::campaign
