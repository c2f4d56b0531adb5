// The server on which a Scenario runs, and what a run gives.
#pragma once

#include <atrest/properties/scenario.h>

#include <chrono>
#include <cstdlib>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

namespace atrest::properties {

struct Target {
  std::string name = std::getenv("ATREST_TARGET") ? std::getenv("ATREST_TARGET") : "reference";
  std::vector<std::string> options = {};  // Further arguments of `atrest replay`.
  std::chrono::milliseconds time_limit = std::chrono::minutes(5);  // It applies to each scenario.
  bool experiments = true;  // Whether Check also makes the experiments (experiments.h).
};

enum class Verdict { kPassed, kFailed, kUndecided, kSkipped };

struct Answer {
  std::string error = "the step was not run";  // It is empty if the step succeeded.
  Payloads delivered = {};
  std::vector<std::string> trace = {};  // The lines of Result::trace that belong to the step.
};

// The contents of files, by their paths within the store.
using Files = std::map<std::string, std::string>;

struct Result {
  Verdict verdict = Verdict::kUndecided;
  std::string reason;                   // It is empty for a pass.
  std::vector<Answer> answers;          // There is one for each of Scenario::steps().
  std::vector<Payloads> reads;          // What each read step delivered.
  std::set<std::string> known_defects;  // The ids of all that showed, counted or not.
  std::vector<std::string> trace;       // The steps and their answers in words.
  std::string file;                     // The text of the scenario file, which includes the keys.
  std::map<std::string, Payloads> consumers = {};  // Use consumed().
  Files store = {};                                // Use files().

  bool passed() const { return verdict == Verdict::kPassed; }

  // What a durable consumer has received in all its steps.
  Payloads consumed(const std::string& consumer = kConsumer) const {
    return consumers.contains(consumer) ? consumers.at(consumer) : Payloads();
  }

  // The store after the last step. In a cluster, each path begins with the name of a node.
  // It throws if there are no files to show, so that a search in them cannot pass in vain.
  const Files& files() const {
    if (store.empty())
      throw std::runtime_error("the target has no files in its directory, or more than 256 MiB");
    return store;
  }
};

}  // namespace atrest::properties
