// Compares the numbers that two JetStream servers report. Numbers in which correct servers differ
// are left out or normalised: times, the size of the server's own headers, and how far a consumer's
// position has moved over messages that it will never deliver.
// Threads: pure functions.
#pragma once

#include <optional>

#include "harness/conformance/oracles/peer/facts.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::compare {

// Only the streams that both servers have held still during a whole reading are compared.
std::optional<Mismatch> StateMismatch(const verdict::ServerState& left,
                                      const verdict::ServerState& right);

// The numbers of one server, by the same fields. For a stream that has not held still, there is
// only the field "NAME/".
Facts StateFacts(const verdict::ServerState& state);

}  // namespace atrest::compare
