// Tells whether another execution of a scenario has failed the same check with the same effect, in
// the same place and with no less harm. A wrong yes hides a regression, so what is in doubt is
// different.
// Ownership: the verdicts are borrowed.
// Threads: values.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

// For each effect of the finding, how much harm of that kind the verdict shows in the same stream,
// in any step and at any sequences.
std::vector<size_t> SizesOfHarm(const verdict::Finding& finding, const verdict::Verdict& verdict);

// The verdict without the harm that follows its next change of encryption after `step`, its next
// kill or its next damage. That harm has a cause of its own.
verdict::Verdict UpToNextChange(verdict::Verdict verdict, size_t step);

class FailureComparison {
 public:
  FailureComparison(const verdict::Verdict& own, const verdict::Verdict& other);

  // Each of these takes a failure of `own`. The first looks only at the failure itself.
  bool Recurs(const Failure& failure) const;
  // Describes further harm that the failure stands for and `other` lacks; empty if there is none.
  std::string ExcessOf(const Failure& failure) const;
  bool Covers(const Failure& failure) const { return Recurs(failure) && ExcessOf(failure).empty(); }
  // Whether `other` had lost the stream, consumer or messages that the finding of `own` is about.
  bool IsAboutEarlierLoss(const verdict::Finding& finding) const;
  // The same two for a race, whose step and sequences vary. An exposure has no size.
  bool RecursInSize(const verdict::Finding& finding) const;
  bool CoversInSize(const Failure& failure) const;
  // Whether `other` loses as many messages of the same streams, in whichever form.
  bool LosesAsMany(const verdict::Finding& finding) const;
  // Whether a crash of `other` at the same call or in the same step does this harm, or a loss.
  bool HarmsAtSameCrash(const verdict::Finding& finding) const;

 private:
  // One effect of a finding, or a whole finding without any.
  struct Part {
    const verdict::Finding* finding;
    const verdict::Impact* impact;
  };
  using Parts = std::multimap<std::string, Part>;  // By the effect and the place.

  static Parts PartsOf(const verdict::Finding& finding);
  static Parts PartsOf(const verdict::Verdict& verdict);
  static std::vector<size_t> StepsThatShow(const Parts::value_type& sought, const Parts& parts);
  bool IsInOther(const verdict::Finding& finding) const;

  const verdict::Verdict& own_;
  const verdict::Verdict& other_;
  const Parts own_parts_;
  const Parts other_parts_;
  std::vector<const verdict::Finding*> excess_;  // Of the survey.
};

}  // namespace atrest::policy
