#include "harness/conformance/decide/policy/question.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::policy {
namespace {

void Restate(verdict::Verdict& verdict, verdict::Kind kind, const std::string& message) {
  verdict.kind = kind;
  verdict.primary = {.message = message};
}

void NarrowToDefect(const suite::Defect& defect, verdict::Verdict& verdict) {
  const std::vector<verdict::Finding> findings = std::exchange(verdict.findings, {});
  const auto shown = std::ranges::find(findings, defect.id, &verdict::Finding::defect);
  const bool has_failed = verdict.kind == verdict::Kind::kFail;
  if (defect.is_expected && verdict::IsPass(verdict)) {
    Restate(verdict, verdict::Kind::kFail, verdict.title);
    verdict.primary.defect = defect.id;
  } else if (verdict.primary.defect == defect.id) {
    if (verdict.kind != verdict::Kind::kCrashed) verdict.kind = verdict::Kind::kFail;
  } else if (shown != findings.end()) {
    const Failure failure(verdict, *shown);
    verdict.suite = failure.suite();
    verdict.replay = failure.replay();
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = *shown;
    verdict.dispute.clear();
    verdict.records.clear();
  } else if (verdict.unobserved && !verdict.unobserved->is_of_survey) {
    Restate(verdict, verdict::Kind::kUndecided, verdict.unobserved->why);
  } else if (has_failed && verdict.timeline) {
    // The other crash states were judged whatever these findings are.
    const auto unnamed = std::ranges::find(findings, "", &verdict::Finding::defect);
    if (!verdict.primary.defect.empty() && unnamed == findings.end())
      return Restate(verdict, verdict::Kind::kPass, "");
    Restate(verdict, verdict::Kind::kUndecided,
            "a crash has an effect that is not on record: " +
                (verdict.primary.defect.empty() ? verdict.primary.message : unnamed->message));
  } else if (has_failed &&
             (defect.is_expected || (verdict.primary.oracle == verdict::Oracle::kDisk &&
                                     !verdict.primary.defect.empty()))) {
    // A finding on disk does not end a scenario, so the defect has had its chance.
    Restate(verdict, verdict::Kind::kPass, "");
  } else if (!verdict.primary.defect.empty()) {
    Restate(verdict, verdict::Kind::kSkipped,
            "the defect " + verdict.primary.defect + " ends the scenario first");
  } else if (has_failed || verdict.kind == verdict::Kind::kCrashed) {
    Restate(verdict, verdict::Kind::kUndecided,
            "the scenario fails in a way that is not on record: " + verdict.primary.message);
  }
}

// Whoever asks about a file must hear of a loss, whichever suite the file names. Many releases
// expose something in every history, so a secret counts in passing only if that is not on record.
void CountHarmInPassing(verdict::Verdict& verdict) {
  for (verdict::Finding& finding : verdict.findings) {
    const verdict::Harm harm = verdict::HarmOf(finding);
    const bool is_lost = harm == verdict::Harm::kLoss && finding.oracle == verdict::Oracle::kModel;
    const bool is_exposed =
        harm == verdict::Harm::kExposure && finding.defect.empty() &&
        verdict::TraitsOf(finding.requirement).searches_for != verdict::Sought::kNothing;
    if (is_lost || is_exposed || verdict::IsPanic(finding))
      finding.suite = verdict::Suite::kConformance;
  }
}

// The user has written down what must happen, so no departure from that is harmless.
void CountExpectations(verdict::Verdict& verdict) {
  const auto count = [](verdict::Finding& finding) {
    finding.is_harmless = finding.is_harmless && finding.oracle == verdict::Oracle::kDisk;
  };
  count(verdict.primary);
  std::ranges::for_each(verdict.findings, count);
}

void NarrowToBug(verdict::Verdict& verdict) {
  CountHarmInPassing(verdict);
  CountExpectations(verdict);
  if (verdict.obstacle == verdict::Obstacle::kUnjudged && verdict.kind == verdict::Kind::kPass) {
    Restate(verdict, verdict::Kind::kUndecided,
            "the model promises nothing about one of the last reads, so \"expect\" has to list "
            "what is right");
  }
  // A busy machine can cause a timeout, so only a hang that is on record counts.
  if (verdict.kind == verdict::Kind::kTimeout && !verdict.primary.defect.empty())
    verdict.kind = verdict::Kind::kFail;
  if (verdict.kind == verdict::Kind::kDisputed) {
    Restate(verdict, verdict::Kind::kUndecided,
            "the right behaviour is disputed: " + verdict.primary.message);
  }
}

}  // namespace

void NarrowToQuestion(const Question& question, verdict::Verdict& verdict) {
  if (question.kind == Question::Kind::kDefect) NarrowToDefect(*question.defect, verdict);
  if (question.kind == Question::Kind::kBug) NarrowToBug(verdict);
}

// The bug is present even if a store with an opaque format might differ in that way.
void ExitWithAnswer(verdict::RunSummary& summary) {
  summary.is_question = true;
  summary.has_own_format = false;
}

}  // namespace atrest::policy
