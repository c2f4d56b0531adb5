// A history as a sequence of runs of its server, which is how the variants take it apart.
// Threads: pure functions.
#pragma once

#include <optional>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::suite {

using Steps = std::vector<scenario::Step>;

struct ServerRun {
  scenario::Step start;
  Steps body = {};
  Steps end = {};           // The stop or kill, and the waits after it. The last run may have none.
  bool opens_store = true;  // Its keys open all that the earlier runs have stored.

  const scenario::Settings& settings() const;
};

// The scenario in the form in which a model judges all of its variants. There is none if it has
// a cluster, a fault or prepared files, or if only its own expectations can say what is right.
std::optional<scenario::Scenario> AsHistory(scenario::Scenario scenario);

// Inspections are left out. There are no runs if a start cannot be repeated without a loss.
std::vector<ServerRun> RunsOf(const scenario::Scenario& history);

// Whether the connections may end before `body[index]`: no later step acknowledges an earlier
// delivery, or uses an earlier named client.
bool MayRestartBefore(const Steps& body, size_t index);

// Appends a read of each stream or channel that the steps so far have left.
void AppendReadsOfAll(scenario::Scenario& scenario);

}  // namespace atrest::suite
