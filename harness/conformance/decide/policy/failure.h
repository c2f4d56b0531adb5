// One thing that a verdict holds against the target or leaves open, and whether it fails the run.
// docs/reference/runs.md gives the rules of this folder, and rules_test.cc checks them.
// Ownership: a Failure points into its verdict, which must outlive it.
// Threads: pure functions.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

// What decides, besides the failures themselves, which of them count.
struct Mode {
  bool is_strict = false;  // Harmless differences count too.
  bool has_own_format = false;
  bool is_campaign = false;  // The scenarios are the generated cases of `fuzz`.
  // Whether this run has already seen that the baseline lacks the known defect. It may be empty.
  std::function<bool(const std::string& defect)> has_returned = {};
};
Mode ModeOf(const verdict::RunSummary& summary);

// The primary finding of a verdict, or one of its additional findings.
class Failure {
 public:
  explicit Failure(const verdict::Verdict& verdict) : Failure(verdict, verdict.primary) {}
  Failure(const verdict::Verdict& verdict, const verdict::Finding& finding)
      : verdict_(&verdict), finding_(&finding) {}

  const verdict::Verdict& verdict() const { return *verdict_; }
  const verdict::Finding& finding() const { return *finding_; }
  bool is_primary() const { return finding_ == &verdict_->primary; }
  bool is_new() const { return finding_->known.empty(); }
  // Its other attempts speak against it, so reports mention it only in a notice.
  bool is_flaky() const { return is_new() && finding_->recurrence.is_outvoted; }
  verdict::Kind kind() const { return is_primary() ? verdict_->kind : verdict::Kind::kFail; }
  // Whether it blames the target. A timeout, for example, does not.
  bool is_violation() const {
    return kind() == verdict::Kind::kFail || kind() == verdict::Kind::kCrashed;
  }
  // The suite in which it counts. Harm and readable payloads count as conformance anywhere.
  verdict::Suite suite() const;
  // The command that shows it again.
  const std::string& replay() const;

 private:
  const verdict::Verdict* verdict_;
  const verdict::Finding* finding_;
};

// The primary finding comes first, unless the scenario has passed, was skipped or is disputed.
// A scenario that has passed despite a known race counts as its defect.
std::vector<Failure> FailuresOf(const verdict::Verdict& verdict);
// Those that no list, signature or baseline accepts, and that are not flaky.
std::vector<Failure> NewFailuresOf(const verdict::Verdict& verdict);

// Whether it is a harmless difference from a NATS server, in a run that is not strict.
bool IsTolerated(const Failure& failure, const Mode& mode);
// The same, but a target with an opaque format may differ from NATS Streaming in any such check.
bool IsDifference(const Failure& failure, const Mode& mode);

// Whether an additional finding is about hardening or compatibility, and exceeds no known defect.
bool IsIncidental(const verdict::Finding& additional);
// Whether it is a known defect that has shown without the change which its scenario is about.
bool IsDefectOfControl(const verdict::Finding& finding);
// The id of the defect as which a finding is accepted; empty if its reason is another.
std::string AcceptedDefectOf(const verdict::Finding& finding);
// Whether it keeps the exit code from being 0.
bool FailsRun(const Failure& failure, const Mode& mode);
// Whether the scenario is among those that the progress and the reports count as failed.
bool CountsAsFailed(const verdict::Verdict& verdict, const Mode& mode);

// The verdicts that reports show. Scenarios for the other kind of server are left out, unless
// nothing else was selected.
std::vector<const verdict::Verdict*> Applicable(const verdict::RunSummary& summary);

}  // namespace atrest::policy
