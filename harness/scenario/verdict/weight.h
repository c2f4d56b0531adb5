// Which finding fails a scenario: by the requirement that it is about, and the suite of the
// scenario. The tables in weight.cc are the whole of it; who finds and who runs asks here.
// What a verdict means for a run is decided in harness/conformance/decide/policy.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/scenario/verdict/verdict.h"

namespace atrest::verdict {

// Who asks for REQUIREMENT; conformance, if it is "" or about messages being kept.
Suite SuiteOf(const std::string& requirement);

// What a finding stands before.
struct Asked {
  Suite suite = Suite::kConformance;  // of the scenario
  bool is_about_it = false;           // the scenario cites the finding's requirement
  bool by_oracles = false;            // it has no expectations: oracles judge every step
};

// A finding of level LEVEL against what a target answers, of who asks for what FOUND_FOR does.
bool CountsAmongAnswers(Suite found_for, Level level, const Asked& asked);

// One against the bytes on disk.
bool CountsOnDisk(const std::string& requirement, Level level, const Asked& asked);

// The suite in which a finding counts if it is not what fails its scenario, whose suite is
// SCENARIO. Only a MUST that is broken in a conformance scenario counts as conformance.
Suite SuiteOfFurtherFinding(const std::string& requirement, Level level, Suite scenario);

}  // namespace atrest::verdict
