// Chooses the subject of a probe, and tells which streams take none.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/settings.h"

namespace atrest::rehearse {

// Returns a subject that STREAM stores, or "". If possible, CONSUMER delivers it too.
std::string ProbeSubject(const nats::StreamSettings& stream,
                         const nats::ConsumerSettings& consumer = {});
bool DeliversSubject(const nats::ConsumerSettings& consumer, const std::string& subject);

// Returns, as a clause, why no probe is published to STREAM, or "".
std::string ObstacleToPublishing(const nats::StreamSettings& stream);
bool IsCounter(const nats::StreamSettings& stream);
// Whether a limit of STREAM or of its account explains this REFUSAL of a probe.
bool IsRefusedByLimit(const nats::StreamSettings& stream, const client::Answered& refusal);

}  // namespace atrest::rehearse
