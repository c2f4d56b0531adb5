#include "harness/conformance/fuzz/compare/compare.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/conformance/fuzz/compare/settling.h"
#include "harness/conformance/fuzz/shrink/minimise.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/own_users.h"
#include "reference/base/assign.h"

namespace atrest::compare {
namespace {

// Performs a case again and again, each time a little changed, and keeps the last difference of the
// same kind as the first.
class Again {
 public:
  Again(const Pair& pair, CaseReport& report)
      : pair_(pair), report_(report), kind_(report.difference.kind) {}

  // The step in which SCENARIO shows it.
  std::optional<size_t> Differs(const scenario::Scenario& scenario, bool exchanges) {
    if (!IsUnequivocal(scenario)) return std::nullopt;
    PairOutcome outcome = RunPair(CaseOf(scenario, exchanges), pair_);
    if (!outcome.difference || outcome.difference->kind != kind_)
      return std::nullopt;
    report_.difference = *outcome.difference;
    report_.trace = std::move(outcome.trace);
    return report_.difference.step;
  }

  // What is dropped of a scenario moves the starts that are behind it: stores are exchanged before
  // all of them, or before none.
  Case CaseOf(const scenario::Scenario& scenario, bool exchanges) const {
    return {scenario, report_.shrunk.seed,
            exchanges ? LaterStartsOf(scenario) : std::set<size_t>()};
  }

 private:
  const Pair& pair_;
  CaseReport& report_;
  const std::string kind_;
};

}  // namespace

CaseReport CompareCase(const Case& one, const Pair& pair, size_t shrink_runs_max) {
  CaseReport report;
  report.shrunk = one;
  PairOutcome outcome = RunPair(one, pair);
  report.first = outcome;
  report.trace = std::move(outcome.trace);
  report.idle = std::move(outcome.idle);
  report.why = std::move(outcome.cut_short);
  if (!outcome.inconclusive.empty()) {
    report.kind = CaseReport::Kind::kInconclusive;
    report.why = std::move(outcome.inconclusive);
  }
  if (!outcome.difference) return report;
  report.difference = *outcome.difference;
  Again again(pair, report);
  bool exchanges = !one.exchanges.empty();
  if (!again.Differs(one.scenario, exchanges)) {
    report.kind = CaseReport::Kind::kUnsteady;
    return report;
  }
  report.kind = CaseReport::Kind::kDifferent;
  exchanges = exchanges && !again.Differs(one.scenario, false);
  // No oracle speaks: what the same failure is, Differs says.
  const shrink::Fingerprint any{one.scenario.suite, "difference", {}, "", ""};
  shrink::Limits limits;
  limits.executions_max = shrink_runs_max;
  const shrink::Minimum minimum = shrink::Minimise(
      one.scenario, any,
      [&](const scenario::Scenario& smaller) { return again.Differs(smaller, exchanges); }, limits,
      nullptr);
  if (minimum.reproduced) report.shrunk = again.CaseOf(minimum.scenario, exchanges);
  return report;
}

Result<generate::GenerateOptions> CommonOptions(const Target& left, const Target& right,
                                                size_t steps) {
  ATREST_ASSIGN(const auto of_left, left.make(left.options));
  ATREST_ASSIGN(const auto of_right, right.make(right.options));
  const driver::TargetInfo one = of_left->Info();
  const driver::TargetInfo other = of_right->Info();
  const auto has = [](const driver::TargetInfo& info, const std::string& capability) {
    return std::ranges::count(info.capabilities, capability) > 0;
  };
  if (has(one, scenario::kNeedsJetstream) != has(other, scenario::kNeedsJetstream))
    return Status(Code::kInvalid, "a JetStream server can be compared only with another one");
  generate::GenerateOptions options{steps, {}};
  for (const std::string& name : one.capabilities) {
    if (has(other, name)) options.capabilities.insert(name);
  }
  options.history.server =
      std::min(generate::ReleaseIn(one.version), generate::ReleaseIn(other.version));
  for (const driver::TargetInfo* info : {&one, &other}) {
    if (info->lacks.contains(verdict::kOwnAccounts))
      options.history.features.erase(generate::Feature::kAccounts);
    if (info->lacks.contains(verdict::kMqttLogin))
      options.history.features.erase(generate::Feature::kMqtt);
  }
  return options;
}

}  // namespace atrest::compare
