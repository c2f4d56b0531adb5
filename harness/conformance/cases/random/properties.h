// The properties: each is a sentence about encryption at rest that holds for every scenario of its
// generator. A property is broken by a finding of one of its requirements, and by any finding of
// conformance. `atrest fuzz --list` prints the table.
// To add one: a function in focus.h and a row in properties.cc.
// A scenario is a function of the property, the seed, the number of steps and the target's
// capabilities, on every machine.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/history.h"
#include "harness/conformance/cases/random/node_faults.h"
#include "harness/conformance/cases/random/story.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::generate {

struct Property {
  const char* id;  // "property/..."
  const char* sentence;
  std::vector<std::string> requirements;  // of scenarios/requirements.json, all of SUITE
  verdict::Suite suite;
  std::vector<std::string> needs;  // what a target must be able to do, beside "file"
  void (*tell)(Story& story);
  bool is_mixed = false;  // of everything: any finding breaks it
  // Of its weakest requirement; in hardening all are SHOULD.
  verdict::Level level = verdict::Level::kMust;
  bool is_wide = false;  // takes its turn more often than the others (Turns)
  // If this is not kNone, the scenarios come from GenerateHistory() and `tell` is null.
  enum class History { kNone, kAvoidsKnownDefects, kMeetsKnownDefects, kExtremes };
  History history = History::kNone;
  // If this is not kNone, the scenarios come from GenerateNodeFaults() and `tell` is null.
  NodeFaults node_faults = NodeFaults::kNone;
  // If this is not empty, only a pattern that begins with it selects the property.
  const char* asked_as = "";
  // A campaign runs a variant of a generated or a shipped history (tasks/fuzz/variant_cases.h).
  enum class Variants { kNone, kRecoveries, kClusters };
  Variants variants = Variants::kNone;
};

const std::vector<Property>& Properties();

// What two targets are compared by (harness/conformance/tasks/compare). It is none of Properties():
// with one more of them a seed would take another.
const Property& PairProperty();

// Whether a target with CAPABILITIES can be held to PROPERTY.
bool IsFor(const Property& property, const std::set<std::string>& capabilities);

// The properties CHOSEN (indices) in the order in which seeds take them, seed modulo their number:
// every fourth is a wide one, if there is any.
std::vector<size_t> Turns(const std::vector<size_t>& chosen);

// Gives some of each property's turns to overlapping clients and to variants, if the target can
// have them. All other seeds keep their properties.
std::vector<size_t> WithGuestTurns(const std::vector<size_t>& turns,
                                   const std::set<std::string>& capabilities);

struct GenerateOptions {
  size_t steps = 20;  // about
  std::set<std::string> capabilities;
  HistoryOptions history = {};  // The property decides on the cluster and on known defects.
  bool has_own_users = false;   // The target sets its users, so a scenario cannot set accounts.
  // The ids of the target's known defects. Four of five stories of JetStream steer around them.
  std::set<std::string> defects = {};
};

// The options of the histories of `property`, which must have histories.
HistoryOptions HistoryOptionsOf(const Property& property, const GenerateOptions& options);

// The scenario of SEED: valid (scenario/loader.h), of the property's suite, judged by its oracle.
// On a target that can be several nodes it is now and then, and always on one that can be nothing
// else; a JetStream server is where the property needs "nodes".
// REQUIRES: IsFor(property, options.capabilities).
scenario::Scenario Generate(const Property& property, uint64_t seed,
                            const GenerateOptions& options);

// Lets a generated scenario of JetStream end with new messages for its streams and consumers. The
// disk oracle cannot follow those, so the seed decides whether they come before a final stop.
scenario::Scenario WithNewMessages(scenario::Scenario scenario, uint64_t seed);

// The table as markdown.
// With `is_chosen`, it lists only the properties for which that holds.
std::string PropertiesText(const std::function<bool(const Property&)>& is_chosen = {});

}  // namespace atrest::generate
