#include "harness/conformance/tasks/fuzz/cases.h"

#include <algorithm>

#include "harness/conformance/tasks/fuzz/case_attempts.h"
#include "harness/conformance/decide/generated/recognition.h"
#include "harness/conformance/tasks/fuzz/variant_cases.h"
#include "harness/conformance/decide/policy/attempts.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::campaign {
namespace {

using verdict::Kind;

bool Breaks(const generate::Property& property, const Failure& failure) {
  if (failure.disputed() || !failure.is_new() || failure.is_cleared()) return false;
  return failure.fails_run() || property.is_mixed ||
         failure.suite == verdict::Suite::kConformance ||
         std::ranges::count(property.requirements, failure.requirement) > 0;
}

// A hang that the baseline shares fails nothing, but the case has not been checked either.
bool IsUndecidedCase(const verdict::Verdict& verdict) {
  const bool is_unanswered = !policy::Failure(verdict).is_violation() || IsLostCase(verdict);
  return verdict.kind == Kind::kUndecided ||
         (is_unanswered && verdict.primary.accepted_by == verdict::Rule::kBaseline);
}

}  // namespace

std::vector<size_t> PropertiesFor(const std::vector<std::string>& patterns,
                                  const std::set<std::string>& capabilities) {
  const auto& all = generate::Properties();
  std::vector<size_t> chosen;
  for (size_t i = 0; i < all.size(); ++i) {
    const bool is_default = *all[i].asked_as == '\0';
    const auto selects = [&](const std::string& pattern) {
      return suite::MatchesPattern(pattern, all[i].id) && pattern.starts_with(all[i].asked_as);
    };
    const bool asked = patterns.empty() ? is_default : std::ranges::any_of(patterns, selects);
    if (asked && generate::IsFor(all[i], capabilities)) chosen.push_back(i);
  }
  return generate::Turns(chosen);
}

scenario::Scenario Cases::ScenarioOf(uint64_t seed) const {
  const generate::Property& property = generate::Properties()[PropertyOf(seed)];
  return generate::WithNewMessages(
      property.variants == generate::Property::Variants::kNone
          ? generate::Generate(property, seed, options_.generate)
          : DrawVariant(property, seed, options_.generate, suite_, options_.known.record.Present()),
      seed);
}

// Nodes refuse for reasons of their logs, which a server that stands alone does not have.
bool Cases::HasReference(const scenario::Scenario& scenario) const {
  return options_.make_reference && !scenario.cluster;
}

std::vector<policy::Failure> Cases::FailuresOf(const verdict::Verdict& verdict) const {
  std::vector<policy::Failure> failures = policy::FailuresOf(verdict);
  std::erase_if(failures, [](const policy::Failure& failure) {
    return failure.kind() == Kind::kUndecided && !failure.is_new();
  });
  return failures;
}

Status Cases::Run(uint64_t seed, Tally& tally) const { return Run(seed, ScenarioOf(seed), tally); }

Status Cases::Run(uint64_t seed, scenario::Scenario scenario, Tally& tally) const {
  // All oracles speak anyway; a comparison alone would need somebody to compare with.
  if (!HasReference(scenario) && scenario.suite == verdict::Suite::kCompatibility)
    scenario.suite = verdict::Suite::kHardening;
  ATREST_ASSIGN(const auto verdicts, AttemptCase(*this, seed, scenario, confirmed_));
  tally.coverage.Note(scenario);
  Note(seed, scenario.steps.size(), verdicts, tally);
  return Status();
}

Status Cases::NoteLost(uint64_t seed, const std::string& how, Tally& tally) const {
  ATREST_ASSIGN(const auto lost, VerdictOfLostCase(how, options_.case_ms));
  Note(seed, 0, {lost}, tally);
  return Status();
}

// The first failure of each kind.
std::vector<Failure> Cases::KindsOf(uint64_t seed, size_t steps,
                                    const std::vector<verdict::Verdict>& verdicts) const {
  std::vector<Failure> kinds;
  for (const verdict::Verdict& verdict : verdicts) {
    for (const policy::Failure& failure : FailuresOf(verdict)) {
      const verdict::Finding& finding = failure.finding();
      const shrink::Fingerprint fingerprint = FingerprintOf(failure);
      const verdict::Rule rule = RuleOf(failure, mode());
      const auto is_same = [&](const Failure& earlier) {
        return earlier.Is(fingerprint) && earlier.defect == finding.defect &&
               (earlier.rule == rule || (earlier.fails_run() && rule == verdict::Rule::kFlaky));
      };
      if (std::ranges::any_of(kinds, is_same)) continue;
      const bool is_repetition = !finding.impacts.empty() && finding.impacts.front().effect ==
                                                                 verdict::Effect::kMessagesRepeated;
      std::string message = is_repetition ? verdict::SeenOf(finding) : finding.message;
      if (!finding.beyond_baseline.empty()) message += "; only here: " + finding.beyond_baseline;
      Failure& kind = kinds.emplace_back(Failure::Of(fingerprint, rule, message, seed));
      kind.defect = finding.defect;
      kind.property = PropertyOf(seed);
      kind.step = failure.is_primary() ? steps : finding.step;
      kind.recurrence = finding.recurrence;
      if (options_.is_apart && kind.fails_run() && failure.is_violation())
        kind.attempts = policy::AttemptsToRepeat(policy::CountsOnce(finding), finding.recurrence);
      kind.adding_up = policy::AddsUp(failure) ? 1 : 0;
    }
  }
  return kinds;
}

void Cases::Note(uint64_t seed, size_t steps, const std::vector<verdict::Verdict>& verdicts,
                 Tally& tally) const {
  const generate::Property& property = generate::Properties()[PropertyOf(seed)];
  const verdict::Verdict& verdict = verdicts.front();
  ++tally.cases;
  tally.steps += steps;
  if (IsUndecidedCase(verdict)) {
    ++tally.undecided;
    tally.undecided_seed = seed;
    tally.undecided_why =
        std::string(property.id) + " seed " + std::to_string(seed) + ": " + verdict.primary.message;
  }
  if (verdict.kind == Kind::kSkipped) ++tally.skipped;
  if (verdict.kind == Kind::kHarnessError) ++tally.harness_errors;
  if (IsCutShort(verdict)) ++tally.cut_short;
  for (const std::string& sentence : verdict.unchecked) tally.CountUnchecked(sentence, 1);
  if (verdict.kind == Kind::kSkipped && !verdict.primary.message.empty()) {
    // The lists of settings that an adapter lacks come in many combinations.
    const std::string& why = verdict.primary.message;
    const size_t list = why.find(" has no setting ");
    const std::string end = list == std::string::npos ? "." : " lacks a setting.";
    tally.CountUnchecked("The case was skipped: " + why.substr(0, list) + end, 1);
  }
  bool is_broken = false;
  bool has_failed = false;
  bool is_unanswered = false;
  bool has_race = false;
  std::set<std::string> defects;
  for (const Failure& failure : KindsOf(seed, steps, verdicts)) {
    tally.Note(failure);
    if (!failure.is_new()) defects.insert(failure.defect);
    if (failure.fails_run() && std::ranges::count(confirmed_, failure.fingerprint()) == 0)
      confirmed_.push_back(failure.fingerprint());
    is_broken = is_broken || Breaks(property, failure);
    if (failure.fails_run())
      (failure.rule == verdict::Rule::kUnanswered ? is_unanswered : has_failed) = true;
    has_race = has_race || failure.recurrence.is_race();
  }
  for (const std::string& defect : defects) tally.CountDefect(defect, 1);
  Tally::OfProperty& counts = tally.properties[PropertyOf(seed)];
  ++counts.cases;
  if (is_broken) ++counts.broken;
  if (has_failed) ++counts.failed;
  if (is_unanswered && !IsUndecidedCase(verdict)) ++counts.unanswered;
  if (!options_.stores.empty() && !has_race) (void)env::PosixFileSystem().RemoveAll(StoreOf(seed));
}

}  // namespace atrest::campaign
