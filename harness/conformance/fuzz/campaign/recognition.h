// Tells the known defects among the failures of a generated case from the new ones.
// Errors: none. A failure that cannot be shown to be a known defect is new.
// Threads: one.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/shrink/reproduce.h"
#include "harness/conformance/policy/defect_record.h"

namespace atrest::campaign {

struct CaseFailure {
  shrink::Fingerprint fingerprint = {};
  std::string message = {};
  size_t step = 0;
  const runner::Found* found = nullptr;  // Null if the target has crashed or has not answered.
  policy::DefectMatch match = {};

  // The id of the known defect; empty if the failure is new.
  std::string defect() const { return match.defect == nullptr ? "" : match.defect->id; }
};

// The findings of an execution in order, and then what ended it. They point into `executed`.
std::vector<CaseFailure> FailuresOfCase(const runner::Executed& executed,
                                        const policy::DefectRecord& record);

// Shrinks the scenario for each match that needs it. If the smaller one no longer contains what
// the defect needs, or does not fail again, the match is withdrawn.
void ConfirmByShrinking(const shrink::Bench& bench, const scenario::Scenario& scenario,
                        const policy::DefectRecord& record, std::vector<CaseFailure>& failures);

// Returns a bench on which only the failures of this defect count, or only new ones if `defect` is
// empty. Shrinking could otherwise turn a new failure into a known one that looks the same.
shrink::Bench LookingFor(const std::string& defect, const policy::DefectRecord& record,
                         shrink::Bench bench);

}  // namespace atrest::campaign
