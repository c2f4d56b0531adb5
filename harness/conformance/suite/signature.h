// How a known defect shows: the member `signature` of its entry in scenarios/defects.json, which
// docs/reference/known-defects.md defines. policy/defect_match.h matches findings against it.
// Threads: values.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/suite/release.h"

namespace atrest::scenario {
class JsonCursor;
}  // namespace atrest::scenario

namespace atrest::suite {

// What must hold of one step: at least one fact of each of the lists.
using StepCondition = std::vector<std::vector<std::string>>;

struct HarmBound {
  bool destroys_stream = false;  // What then goes wrong with that stream is a consequence.
  bool one_stream = false;
  bool one_block = false;
  bool oldest = false;
  bool not_newest = false;
  bool written_before = false;  // These two refer to the step that triggers the defect.
  bool written_after = false;
};

struct DefectForm {
  // A finding must match one of the patterns, or cite one of the requirements.
  std::vector<std::string> messages = {};
  std::vector<std::string> requirements = {};
  std::vector<ReleaseRange> releases = {};  // If there are any, they narrow those of the defect.
  std::vector<StepCondition> history = {};  // In this order. The last is the trigger.
  StepCondition step = {};                  // The step that shows the finding.
  std::string log = {};                     // Part of a warning, from the trigger on.
  size_t delay = 0;  // The starts, from the trigger on, after which the data may still be intact.
  HarmBound harm = {};
  bool needs_shrinking = false;  // A long history can contain all this by chance.
};

// Throws scenario::LoadError.
std::vector<DefectForm> ParseSignature(const scenario::JsonCursor& forms);

}  // namespace atrest::suite
