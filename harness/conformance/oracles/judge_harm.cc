// Tells harm from a mere difference. A compatibility scenario goes on after a harmless difference,
// so that the harm which follows is not hidden, and harm counts in a scenario of any suite.
#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/judge.h"
#include "harness/conformance/oracles/model/expectation.h"
#include "harness/conformance/oracles/stan/harmful_part.h"
#include "harness/scenario/kinds.h"

namespace atrest::judge {

using verdict::Kind;

bool Judge::ToleratesDifferences() const {
  return oracles_.kept() != nullptr && scenario_.suite == verdict::Suite::kCompatibility;
}

// The scenario was written for a server that starts, and this one has refused.
bool Judge::LacksServerFor(const scenario::Step& step) const {
  const KeptState* const kept = oracles_.kept();
  if (kept == nullptr ||
      !(has_diverged_ || (JudgesItself(scenario_) && has_refused_node_ && kept->is_following())))
    return false;
  if (scenario::KindOf(step.action).server != scenario::StepKind::Server::kRunning) return false;
  const NodeKeys& nodes = kept->nodes();
  const NodeKey* const node = nodes.Named(step.node);
  if (node != nullptr && !node->runs) return true;
  return scenario::Is<scenario::Stop, scenario::Kill>(step.action) ? nodes.Running() == 0
                                                                   : !nodes.HasMajority();
}

std::vector<verdict::Finding> Judge::CheckExpectation(const scenario::Expectation& expectation,
                                                      const scenario::Action& action,
                                                      const verdict::Observation& seen,
                                                      bool may_lose) {
  const auto check = [&](const scenario::Expectation& expected) {
    return oracle::Judge(expected, action, seen, {oracles_.history(), may_lose});
  };
  std::vector<verdict::Finding> findings = check(expectation);
  const KeptState* const kept = oracles_.kept();
  if (findings.empty() || kept == nullptr) return findings;
  if (!ToleratesDifferences()) {
    findings = check(WithRewrittenLog(expectation, seen, *kept));
    const bool is_of_layout =
        IsOtherBuild() && !options_.is_users_file && scenario::Is<scenario::Inspect>(action);
    if (findings.empty() || !is_of_layout) return findings;
  }
  const HarmfulPart part = HarmfulPartOf(
      expectation, action, seen,
      {scenario_, now_, *kept, has_diverged_, reported_, unparsed_records_.has_value()});
  auto harm = check(part.expectation);
  if (!harm.empty()) return difference_ || !ToleratesDifferences() ? harm : findings;
  if (AsksForOwnAnswer(expectation, action, seen) || (part.has_unparsed_records && !IsOtherBuild()))
    return findings;
  if (part.has_unparsed_records) NoteUnparsedRecords("");
  // What the records would say is unknown, and so is no difference either.
  if (unparsed_records_ && scenario::Is<scenario::Inspect>(action)) return {};
  findings.front().is_harmless = true;
  has_diverged_ = has_diverged_ || Diverges(expectation, action, seen.outcome);
  return findings;
}

// Whoever replays a file asks for the answers that it lists, unless the store explains others.
bool Judge::AsksForOwnAnswer(scenario::Expectation expectation, const scenario::Action& action,
                             const verdict::Observation& seen) const {
  const Latitude& latitude = oracles_.kept()->latitude();
  if (!options_.is_users_file || has_diverged_ || latitude.is_damaged || latitude.has_unreadable ||
      latitude.may_refuse_start || scenario::Is<scenario::Inspect>(action))
    return false;
  if (expectation.refusal || expectation.exit_code) expectation.started = false;
  expectation.errors = expectation.warnings = std::nullopt;
  expectation.refusal.reset();
  expectation.exit_code.reset();
  return !oracle::Judge(expectation, action, seen, {oracles_.history(), reported_}).empty();
}

bool Judge::EndsByDifference(const scenario::Step& step, const verdict::Observation& seen,
                             verdict::Finding finding) {
  if (!ToleratesDifferences()) {
    NoteOtherLayout(std::move(finding));
    return false;
  }
  finding.step = now_;
  if (!difference_) difference_ = {now_, scenario_.suite, std::move(finding)};
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  const bool runs_unasked =
      started != nullptr && started->ok &&
      std::ranges::any_of(scenario_.expectations, [&](const scenario::Expectation& expected) {
        return expected.step == step.label && Diverges(expected, step.action, seen.outcome);
      });
  // The files still show whether the server has stored a message that it has accepted unexpectedly.
  const bool is_judged = !has_diverged_ || oracles_.kept()->is_following() ||
                         (started == nullptr && IsAccepted(seen.outcome));
  if (!runs_unasked && is_judged) return false;
  return End(Kind::kSkipped, "");
}

bool Judge::FailByRefusal(const scenario::Step& step, const verdict::Observation& seen) {
  const std::string& refusal = std::get<verdict::Started>(seen.outcome).refusal;
  verdict::Finding finding =
      OnNodeOf(seen, {.oracle = verdict::Oracle::kExpectation,
                      .check = verdict::Check::kExpectation,
                      .message = "a start is expected, but it refused: " + refusal,
                      .expected = "a start",
                      .seen = "it refused: " + refusal,
                      .symptom = "must start",
                      .evidence = refusal});
  if (!ToleratesDifferences() || oracles_.kept()->latitude().must_start ||
      (options_.is_users_file && !oracles_.kept()->latitude().may_refuse_start))
    return Fail({now_, scenario_.suite, std::move(finding)});
  finding.is_harmless = has_diverged_ = true;
  return EndsByDifference(step, seen, std::move(finding));
}

// The first difference stays the scenario's own failure, and what follows it counts by itself.
void Judge::ConcludeDifference() {
  if (!difference_ || (verdict_.kind == Kind::kTimeout && !has_diverged_)) return;
  if (verdict_.kind == Kind::kFail || verdict_.kind == Kind::kCrashed) {
    verdict::Finding& later = verdict_.findings.emplace_back(verdict_.primary);
    later.check = verdict::Check::kAfterDifference;
    later.suite = verdict_.kind == Kind::kCrashed ? verdict::Suite::kConformance : scenario_.suite;
    verdict::CiteByDefault(scenario_.requirements.front(), later);
  } else if (verdict_.kind != Kind::kPass && now_ + 1 < scenario_.steps.size()) {
    NoteUnchecked("The last steps apply only to a server that behaves like 0.25.6.");
  }
  verdict_.obstacle = verdict::Obstacle::kOther;
  Fail(*std::move(difference_));
}

// Like a finding on disk, harm fails only a scenario that would pass otherwise. It is left out if
// another oracle has already blamed the target for it.
void Judge::ConcludeHarm() {
  if (oracles_.kept() == nullptr) return;
  verdict_.is_imitation = ToleratesDifferences() && !verdict_.self;
  if (scenario_.cluster && JudgesItself(scenario_) && oracles_.kept()->MissedDeletion())
    NoteUnchecked("No idle channel was deleted in time, so none was seen to stay deleted.");
  const std::optional<verdict::Finding>& harm = oracles_.kept()->harm();
  if (!harm || verdict_.obstacle == verdict::Obstacle::kSetup) return;
  const bool gathers = options_.oracles == Options::Oracles::kAll;
  const auto explains = [&](const Found& found) {
    return found.step <= harm->step && !found.finding.is_harmless &&
           (gathers ? found.suite == verdict::Suite::kConformance
                    : found.suite != verdict::Suite::kCompatibility);
  };
  if (std::ranges::any_of(found_, explains)) return;
  const Found found{harm->step, verdict::Suite::kConformance, *harm, false, true};
  const bool would_pass = verdict_.kind == Kind::kPass ||
                          verdict_.kind == Kind::kRejectedAsExpected ||
                          (verdict_.kind == Kind::kUndecided && is_unseen_);
  if (gathers) {
    found_.push_back(found);
    if (would_pass) Blame(*harm);
  } else if (would_pass) {
    Fail(found);
  } else {
    verdict_.findings.push_back(*harm);
  }
}

}  // namespace atrest::judge
