// Which configurations a JetStream server must accept, and which it must refuse. Where the
// documentation is silent, an unknown server may do either.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "harness/conformance/oracles/model/jetstream/known_server.h"
#include "harness/scenario/scenario.h"

namespace atrest::oracle {

// CONFIG with everything that its options imply.
scenario::MakeStream EffectiveConfig(const scenario::MakeStream& config);

// Whether a server with so many nodes must accept CONFIG, if no other stream is in its way.
bool IsValidConfig(const scenario::MakeStream& config, uint64_t nodes);
// Whether it must refuse `config`, because its options contradict each other.
bool IsForbiddenConfig(const scenario::MakeStream& config, const KnownServer& server);
// Whether it must accept the change between two valid configurations.
bool IsValidUpdate(const scenario::MakeStream& from, const scenario::MakeStream& to,
                   const KnownServer& server);
// Why it must refuse to change the effective configuration FROM; empty if it may accept TO.
std::string WhyUpdateIsForbidden(const scenario::MakeStream& from, const scenario::MakeStream& to,
                                 const KnownServer& server);
// Whether it must accept a new consumer, unless the consumers of a work queue overlap.
bool IsValidConsumer(const scenario::MakeConsumer& consumer, const scenario::MakeStream& stream,
                     const KnownServer& server);
// Whether it must accept the change between two valid consumers, and whether it must refuse it.
bool IsValidUpdate(const scenario::MakeConsumer& from, const scenario::MakeConsumer& to,
                   const KnownServer& server);
bool IsForbiddenUpdate(const scenario::MakeConsumer& from, const scenario::MakeConsumer& to);
bool SuitsWorkQueue(const scenario::MakeConsumer& consumer);

// Whether the stream takes some subject that matches `pattern`.
bool Captures(const scenario::MakeStream& config, const std::string& pattern);

// An error of the API ends with its number. Any other error leaves open what the server did.
inline bool IsApiError(const std::string& error) { return error.ends_with(')'); }

// Whether the step sends `options` whose effect the model does not know. They may also affect other
// streams. A stream's placement and the values in neutral_options.h change nothing that clients
// see.
bool HasUnknownOptions(const scenario::Action& action);

}  // namespace atrest::oracle
