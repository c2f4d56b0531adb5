// What the failures of a run have in common: a server that does one thing wrong fails many
// scenarios, and a reader wants to be told once.
// Ownership: a Cause points into its run, which must outlive it.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

struct Cause {
  Failure example;                   // of the first member
  std::vector<size_t> members = {};  // indices into RunSummary::verdicts, in the order run
  bool has_findings = false;         // in some member it is an additional finding
  bool fails_run = false;
};

// The same for failures that one check has found alike, and for no others.
std::string CauseKeyOf(const Failure& failure);

// Each new failure is in one cause. The gravest first: conformance, the harness's own errors,
// undecided ones, compatibility, hardening, harmless differences; among these the one with most
// members.
std::vector<Cause> CausesOf(const verdict::RunSummary& summary);

// Whether the primary finding is a new failure, and so is in one of those causes.
bool NeedsExplanation(const verdict::Verdict& verdict);

}  // namespace atrest::policy
