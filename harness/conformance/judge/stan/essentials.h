// Separates what an expectation asks of any server from the accidents of NATS Streaming 0.25.6:
// its wording, its exit codes, the layout of its files, and what it does with unreadable data.
// A server that meets the essentials, and does no harm (kept_state.h), merely differs.
// Threads: pure functions.
#pragma once

#include "harness/conformance/judge/stan/kept_state.h"

namespace atrest::judge {

// `state` has followed the step. `has_diverged`: the server has answered an earlier step in another
// permissible way, so the expected messages may not exist.
scenario::Expectation EssentialsOf(const scenario::Expectation& exact,
                                   const scenario::Action& action, const verdict::Observation& seen,
                                   const KeptState& state, bool has_diverged);

// Whether later expectations may no longer fit, because the server has accepted or refused another
// request than 0.25.6, or a subscription has received other messages.
bool Diverges(const scenario::Expectation& exact, const scenario::Action& action,
              const verdict::Outcome& outcome);

// Leaves out the Raft entries that a snapshot has replaced, and accepts the node's present cipher.
scenario::Expectation WithRewrittenLog(scenario::Expectation exact,
                                       const verdict::Observation& seen, const KeptState& state);

}  // namespace atrest::judge
