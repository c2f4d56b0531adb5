// The evidence for one finding of a verdict that stands for many independent cases, such as the
// short histories of an exhaustive test.
// Threads: values.
#pragma once

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/scenario/verdict/finding.h"

namespace atrest::verdict {

// The steps that lead to a finding, as a Verdict has them.
struct Steps {
  std::vector<std::string> trace = {};
  std::vector<size_t> trace_steps = {};
  std::set<size_t> changes = {};
  std::vector<std::string> log = {};
};

struct FailedCase {
  std::string subject = {};  // The case that was harmed. It is empty if all members were.
  std::vector<std::string> members = {};  // The cases that were executed together.
  bool is_elsewhere_too = false;          // Cases besides the members have the same harm.
  bool is_of_control = false;             // The execution lacked the change that is tested.
  std::string disturbance = {};           // Why a slow machine may have caused the finding.
  Steps steps = {};
  std::string replay = {};  // The command that repeats it.
  // It writes the members as one scenario. Only the process that has executed them has it.
  std::function<std::string()> print = {};
};

struct Verdict;  // See verdict.h.

// Those of the finding's own case, or else those of its verdict.
Steps StepsOf(const Verdict& verdict, const Finding& finding);

}  // namespace atrest::verdict
