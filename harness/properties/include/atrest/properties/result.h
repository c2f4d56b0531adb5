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
  std::vector<Files> stores_after_stops = {};      // Use files_after_stop().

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

  // The store after a stop or a kill, counted from 0. The stop that precedes a restart counts too.
  // It throws like files(), and also if the scenario has no such stop.
  const Files& files_after_stop(size_t stop) const {
    if (stop >= stores_after_stops.size())
      throw std::out_of_range("the run has no stop with the index " + std::to_string(stop));
    if (stores_after_stops[stop].empty())
      throw std::runtime_error("that stop left no files, or the stops left more than 256 MiB");
    return stores_after_stops[stop];
  }
};

}  // namespace atrest::properties
