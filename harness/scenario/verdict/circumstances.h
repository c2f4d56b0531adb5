// The history that has led to a finding, by which a known defect is recognised. It does not leave
// the process.
// Threads: values.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/scenario/verdict/impact.h"

namespace atrest::verdict {

// One step that was performed.
struct Event {
  Facts facts = {};  // These hold for every stream.
  // Those of each stream that exists, by its name. The empty name stands for the store as a whole.
  std::map<std::string, Facts> streams = {};
  std::vector<std::string> warnings = {};  // What the server logged, at WRN and above.
};

struct History {
  std::vector<Event> events = {};  // By the index of the step.
};

}  // namespace atrest::verdict
