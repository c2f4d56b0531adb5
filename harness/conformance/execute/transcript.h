// The steps that led to a failure, with the server's answers. The answers are in the notation that
// the functions in shell/ print, so that a script can compare its own with them.
// Threads: values.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::reproduction {

struct Exchange {
  scenario::Action action = {};
  std::vector<std::string> nodes = {};   // It is empty for a step on the target as a whole.
  std::vector<std::string> answer = {};  // It has at least one line.
  bool has_ended = false;                // The server refused to start, or ended by itself.
  bool has_warned = false;               // It logged a warning or an error.
  bool shows_failure = false;            // A correct server may answer differently.
  std::shared_ptr<const verdict::ServerState> state = {};  // It came with the answer; may be null.
  std::vector<std::string> numbers = {};  // Those of the deliveries, as further lines of an answer.
  bool shows_numbers = false;             // The answer ends with them.
  std::string inquiry = {};  // If it is not empty, these commands replace the action (inquiry.h).
  verdict::Published published = {};  // The answer, if the step publishes.
};
using Transcript = std::vector<Exchange>;

// `seen` has an observation for each node of the step. REQUIRES: it is not empty.
Exchange ExchangeOf(const scenario::Action& action, const std::vector<verdict::Observation>& seen);

// The short hash that stands for a payload in an answer, or "" if it appears as text.
std::string ShownHashOf(const std::string& payload);

// Whether the scenario's last expectation is that the step with this label starts the server.
// A refusal is then the bug, even if the settings alone cause it.
bool IsStartInQuestion(const scenario::Scenario& scenario, const std::string& label);

// "stop, on node a".
std::string DescribeStep(const Exchange& exchange);

}  // namespace atrest::reproduction
