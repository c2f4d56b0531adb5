// What has become of all short histories under one change of encryption
// (docs/reference/short-histories.md).
// Threads: values.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace atrest::verdict {

// The message of a finding may begin with these, in this order.
inline constexpr char kInTwin[] = "without the change, ";
inline constexpr char kInWholeStore[] = "in a store of several histories: ";

// The histories that are harmed, or differ from their twins, in the same way.
struct HistoryGroup {
  std::string summary;
  std::string history;  // The shortest, such as "queue: many, purge".
  size_t count = 0;
  bool is_harm = false;
  std::string defect = {};  // Its id, if the harm is on record.
  std::string file = {};    // The scenario that has shown it, if that was saved.
  std::string cause = {};   // That of its finding, if it is harm.
};

struct Enumeration {
  size_t depth = 0;      // The longest history has so many steps.
  size_t histories = 0;  // Those that the target can perform.
  size_t tried = 0;      // Those that were compared with their twins.
  std::vector<HistoryGroup> groups = {};
  // By phase (conformance/runner/profile.h). Work that trials share is divided among them.
  std::map<std::string, double> seconds = {};
};

}  // namespace atrest::verdict
