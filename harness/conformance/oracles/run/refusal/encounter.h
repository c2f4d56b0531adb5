// Plans how a server meets damage, and how a client then finds out what the store holds.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::runner {

// The steps that show one stream or channel, or one of its durable consumers.
struct StoreProbe {
  std::string account;
  std::string stream;
  std::string consumer;  // It is empty for the messages.
  std::vector<scenario::Action> actions;
};

// It has none of the scenario's writes. They would build on the damaged state, and no undo could
// then be consistent.
struct Encounter {
  struct Run {
    scenario::Start start;
    // Applications create their streams and consumers again, whether or not these have loaded.
    std::vector<scenario::Action> creations = {};
  };
  std::vector<Run> runs;           // Each one ends with a read of all messages, and a stop.
  scenario::Start last_start;      // It follows the undo.
  std::vector<StoreProbe> probes;  // Those of messages come first.
};

// REQUIRES: step number `start` is the start that follows the damage.
Encounter PlanEncounter(const scenario::Scenario& scenario, size_t start);

}  // namespace atrest::runner
