// Gives an executed case a verdict, in which the policy has told known defects from new failures.
// Errors: none. A failure that cannot be shown to be a known defect is new.
// Threads: one.
#pragma once

#include <cstdint>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/shrink/reproduce.h"

namespace atrest::campaign {

// The additional findings are those of `executed`, in order. The kind says what has ended the case.
verdict::Verdict VerdictOfCase(const runner::Executed& executed);

// The failure is one of such a verdict.
shrink::Fingerprint FingerprintOf(const policy::Failure& failure);

// Shrinks the scenario for each match that needs it, and tells `question` what the result shows.
// This happens in another process, of which one execution may take `case_ms`.
void ConfirmByShrinking(const shrink::Bench& bench, const scenario::Scenario& scenario,
                        const verdict::Verdict& observed, const policy::DefectRecord& record,
                        int64_t case_ms, policy::Question& question);

// A saved case that is not minimal has this member, since it may meet known defects in passing.
inline constexpr char kAcceptKnownDefects[] = "accept_known_defects";

// Executes such a case as its campaign has. Only harm and the cited requirements are asked about.
verdict::Verdict VerdictOfSavedCase(const shrink::Bench& bench, const scenario::Scenario& scenario,
                                    const policy::Lists& known);

}  // namespace atrest::campaign
