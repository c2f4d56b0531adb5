// Makes the smallest scenario that still fails in the same way, in an order that leads from any
// scenario with the failure to the same one. What is behind the failing step goes first; then,
// again and again until nothing changes:
//   0. for JetStream (jetstream/): whole streams, kinds of steps, restarts; later their options
//   1. drop (drop.cc): whole runs of the server, all of other channels, steps; all at once, else in
//      halves, down to single ones
//   2. be bold (canonical.h): everything canonical at once, else in halves: one channel, one key,
//      payloads of one form, reads from the first message, no clients, no limits, no kills
//   3. drop parts: expectations, messages, tampering operations, acks
//   4. change jointly: in all starts no encryption, no cipher, AES before CHACHA, the variable
//      before the option; names by first use
//   5. change singly: two names become one, a payload keeps its first byte or its size
//   6. lower numbers (lower.cc) to the least that fails, those of one name and value together
//   7. put in order (put_in_order.cc): publishes together, neighbours by the alphabet
// Every change leads towards one form and never back, what several steps share changes in all of
// them, and an alternative has one direction only: so the seed does not matter. It is a local
// minimum: a failure with two causes has two.
// Every candidate is a scenario that the loader accepts, none is run twice, and none that cannot
// fail so (ingredients.h).
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

#include "harness/conformance/decide/shrink/fingerprint.h"
#include "harness/scenario/scenario.h"
#include "reference/env/env.h"

namespace atrest::shrink {

// Executes a candidate on a fresh target with an empty store and says at which step (an index) it
// fails in the same way (fingerprint.h); nullopt where it does not.
using Run = std::function<std::optional<size_t>(const scenario::Scenario&)>;

struct Limits {
  size_t executions_max = 150;
  int64_t time_ms = 60'000;
  env::Clock* clock = nullptr;  // null: time is not looked at
  // A candidate counts as failing when it has failed CONFIRM_NEEDED times within CONFIRM_OF
  // executions. For failures that do not come every time.
  size_t confirm_needed = 1;
  size_t confirm_of = 1;
  // For a user's file: the key is first removed from all starts, and no candidate has a change of
  // encryption that the file lacks, or is much larger.
  bool adds_nothing = false;
};

struct Minimum {
  scenario::Scenario scenario;
  size_t step = 0;          // that fails, an index: always the last
  size_t executions = 0;    // that were needed
  bool reproduced = false;  // the given scenario failed in this way at all
  bool complete = false;    // nothing is left to be tried: a limit did not end it
};

// FAILURE: what RUN looks for. ON_BETTER, which may be null, is called with the best so far,
// whenever there is a better one, and first with the scenario as given once it has failed.
Minimum Minimise(const scenario::Scenario& scenario, const Fingerprint& failure, const Run& run,
                 const Limits& limits, const std::function<void(const Minimum&)>& on_better);

}  // namespace atrest::shrink
