// Tells which part of an expectation protects against harm: wrong data, a loss, plaintext, a reused
// nonce, or a store that its key no longer opens. The model of harm (kept_state.h) stops at damage
// and at most settings, and there the recorded answers of NATS Streaming 0.25.6 show what a server
// can keep. A server that violates only the rest of an expectation merely differs.
// Threads: pure functions.
#pragma once

#include "harness/conformance/oracles/stan/kept_state.h"

namespace atrest::judge {

// What the judge knows of a scenario up to the present step.
struct Course {
  const scenario::Scenario& scenario;
  size_t step;             // It is an index.
  const KeptState& state;  // It has followed the step.
  // The server has answered an earlier step in another way, so the expected messages may not exist.
  bool has_diverged = false;
  bool has_warned = false;  // It has logged a warning or an error since its start.
  bool has_unparsed_records = false;
};

struct HarmfulPart {
  scenario::Expectation expectation;
  bool has_unparsed_records = false;  // What was expected of these is left out.
};

HarmfulPart HarmfulPartOf(const scenario::Expectation& exact, const scenario::Action& action,
                          const verdict::Observation& seen, const Course& course);

// Whether the server has accepted the request of a client.
bool IsAccepted(const verdict::Outcome& outcome);

// Whether later expectations may no longer fit, because the server has accepted or refused another
// request than 0.25.6, or a subscription has received other messages.
bool Diverges(const scenario::Expectation& exact, const scenario::Action& action,
              const verdict::Outcome& outcome);

// Leaves out the Raft entries that a snapshot has replaced, and accepts the node's present cipher.
scenario::Expectation WithRewrittenLog(scenario::Expectation exact,
                                       const verdict::Observation& seen, const KeptState& state);

}  // namespace atrest::judge
