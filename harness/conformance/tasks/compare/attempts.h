// Makes the attempts that the engine asks for (decide/engine/parts.h) if the oracle is a second
// server. This is the same for an ordinary case, for a part of a round, and for a shrunk case.
// Ownership: all arguments are borrowed.
// Errors: a Status if the harness fails. What a server does is in the result.
// Threads: as in drivers/process/jobs.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "harness/conformance/tasks/compare/suspects.h"

namespace atrest::compare {

struct Bench {
  const Pair& pair;
  policy::Kinship kinship;
  uint64_t jobs;
  std::function<bool()> is_over = [] { return false; };  // No attempt goes on once it holds.

  // How many executions of a case with so many histories may run at once.
  uint64_t JobsFor(size_t histories) const;
};

struct Settled {
  Suspect suspect;
  std::vector<Suspect> further = {};  // The harm that its attempts have met in passing.
};

// If the round of the suspect is given, the engine seeks the histories that the difference needs.
Result<Settled> Settle(const Suspect& suspect, const Case* round, const Bench& bench);

// Decides a suspect for whose attempts there was no time.
Suspect WithoutAttempts(Suspect suspect, const policy::Kinship& kinship);

}  // namespace atrest::compare
