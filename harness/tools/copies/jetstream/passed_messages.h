// The messages that a merge keeps, and that a consumer has passed without a proof of their delivery
// (MergedStream::undelivered). A server delivers them only if that consumer is set back.
// Ownership: the copies are borrowed and changed. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/tools/copies/jetstream/merge.h"

namespace atrest::rescue {

// Forgets the deliveries after POSITION, and lowers the ack floor to at most FLOOR.
void MoveBack(uint64_t position, uint64_t floor, stores::jetstream::ConsumerState& state);

// Returns those of MESSAGES that every consumer which reads them is finished with. Those in
// WITHDRAWN count as finished once they have been delivered. It reads all copies.
stores::jetstream::Sequences FinishedByAll(const MergedStream& merged,
                                           const stores::jetstream::Sequences& messages,
                                           const stores::jetstream::Sequences& withdrawn = {});

// Returns such messages among KEPT, by consumer.
std::map<std::string, stores::jetstream::Sequences> PassedMessages(
    const MergedStream& merged, const stores::jetstream::Sequences& kept);

// Sets each consumer back to the first of them. REQUIRES: the user has named the stream.
void ReturnToUndelivered(MergedStream& merged);

}  // namespace atrest::rescue
