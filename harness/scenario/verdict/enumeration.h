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
inline constexpr char kInControl[] = "without the change, ";
inline constexpr char kInWholeStore[] = "in a store of several histories: ";

// The histories that are harmed, or differ from their controls, in the same way.
struct HistoryGroup {
  std::string summary;
  std::string history;  // The shortest, such as "queue: many, purge".
  size_t count = 0;
  bool is_harm = false;
  std::string defect = {};  // Its id, if the harm is on record.
  std::string file = {};    // The scenario that has shown it, if that was saved.
  std::string cause = {};   // That of its finding, if it is harm.
};

// How often one step has done what it is for. It counts only where it could have.
struct StepCounts {
  std::string effect;  // Such as "shrinks a block".
  size_t taken = 0;
  size_t effective = 0;
  size_t unconfirmed = 0;  // The target hides the fact.
};

// What the histories that were tried have done.
struct Effects {
  static constexpr size_t kNamedMax = 500;

  size_t effective = 0;    // Each step of these histories has taken effect.
  size_t unconfirmed = 0;  // For these that is unknown, and no step is known to have done nothing.
  // The shortest of both other kinds, such as "interest: one".
  std::vector<std::string> idle_histories = {};
  std::vector<std::string> unconfirmed_histories = {};
  std::map<std::string, StepCounts> steps = {};
  size_t left_out = 0;  // The target cannot perform them, so they are not among the histories.
  std::string why_left_out = {};
};

struct UncoveredPairs {
  size_t count = 0;
  std::vector<std::string> names = {};  // At most Effects::kNamedMax.
};

// How settings, sizes and operations have met the change, and each other.
struct Pairs {
  size_t histories = 0;  // They were tried beside those up to the depth.
  size_t covered = 0;
  std::vector<std::string> values = {};                  // Each has met the change.
  std::map<std::string, UncoveredPairs> uncovered = {};  // By the reason.
};

struct Enumeration {
  size_t depth = 0;      // The longest history has so many steps.
  size_t histories = 0;  // Those that the target can perform.
  size_t tried = 0;      // Those that were compared with their controls.
  std::vector<HistoryGroup> groups = {};
  // By phase (conformance/oracles/run/profile.h). Work that exhaustive tests share is divided among
  // them.
  std::map<std::string, double> seconds = {};
  Effects effects = {};  // It has no steps if an earlier release has saved the run.
  Pairs pairs = {};
};

}  // namespace atrest::verdict
