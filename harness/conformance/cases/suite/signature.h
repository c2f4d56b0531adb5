// How a known defect shows: the member `signature` of its entry in scenarios/defects.json, which
// harness/conformance/cases/suite/README.md defines. decide/policy/defect_match.h matches findings
// against it.
// Threads: values.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/fact_pattern.h"
#include "harness/conformance/cases/suite/release.h"
#include "harness/scenario/verdict/impact.h"

namespace atrest::scenario {
class JsonCursor;
}  // namespace atrest::scenario

namespace atrest::suite {

// At least one word of each of the lists must hold. In a step, "!word" means that it does not.
using Condition = std::vector<std::vector<std::string>>;

struct DefectForm {
  std::vector<verdict::Effect> effects = {};
  // Only a finding without an effect can match one of these patterns or requirements.
  std::vector<FactPattern> failures = {};
  std::vector<std::string> requirements = {};
  std::vector<ReleaseRange> releases = {};  // If there are any, they narrow those of the defect.
  std::vector<Condition> history = {};      // In this order. The last is the trigger.
  Condition step = {};                      // The step that shows the finding.
  std::vector<std::string> logs = {};       // A warning has one of them, from the trigger on.
  size_t delay = 0;  // The starts, from the trigger on, after which the data may still be intact.
  // One bound of each list must hold. Each effect has at least one list that applies to it.
  std::vector<std::vector<verdict::Bound>> harm = {};
  bool needs_shrinking = false;     // A long history can contain all this by chance.
  bool needs_many_streams = false;  // It is a race among the streams of a server.
};

// Throws scenario::LoadError.
std::vector<DefectForm> ParseSignature(const scenario::JsonCursor& forms);

}  // namespace atrest::suite
