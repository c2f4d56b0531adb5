// The position of a replicated consumer. A server writes o.dat late, so after a kill the newest
// deliveries and acknowledgements are only in the Raft log of the consumer.
// Errors: none. Damage to the log is part of the result.
// Memory: the position. Threads: pure functions.
#pragma once

#include <optional>
#include <string>

#include "harness/stores/jetstream/consumer_state.h"
#include "harness/stores/jetstream/raft_log.h"

namespace atrest::stores::jetstream {

struct ReplayedConsumer {
  RaftLogState log = {};
  std::optional<ConsumerState> state = {};  // nullopt if neither o.dat nor the log has a position.
};

// Applies the snapshot and the entries of GROUP to STORED, the contents of o.dat. CONFIGURATION is
// the consumer's, as JSON.
ReplayedConsumer ReplayConsumerLog(const RaftFolder& group, const std::string& configuration,
                                   std::optional<ConsumerState> stored);

// Returns the plaintext of an o.dat.
Bytes EncodeConsumerState(const ConsumerState& state);

}  // namespace atrest::stores::jetstream
