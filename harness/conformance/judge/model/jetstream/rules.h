// Which configurations and messages a JetStream server must accept, and which it must refuse. Where
// the documentation is silent or releases differ, either answer is lawful.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/conformance/judge/model/jetstream/message_log.h"
#include "harness/scenario/scenario.h"

namespace atrest::oracle {

// CONFIG with everything that its options imply.
scenario::MakeStream EffectiveConfig(const scenario::MakeStream& config);

// Whether a server with so many nodes must accept CONFIG, if no other stream is in its way.
bool IsValidConfig(const scenario::MakeStream& config, uint64_t nodes);
// Whether it must accept the change between two valid configurations.
bool IsValidUpdate(const scenario::MakeStream& from, const scenario::MakeStream& to);
// Why it must refuse to change the effective configuration FROM; empty if it may accept TO.
std::string WhyUpdateIsForbidden(const scenario::MakeStream& from, const scenario::MakeStream& to);
// Whether it must accept a new consumer, unless the consumers of a work queue overlap.
bool IsValidConsumer(const scenario::MakeConsumer& consumer, const scenario::MakeStream& stream);

struct Admission {
  bool may_refuse = false;
  std::string must_refuse = {};  // The reason; empty if it may accept the message.
};

// The state of a stream that decides whether it takes a message.
struct AdmissionState {
  const scenario::MakeStream& config;  // Effective.
  const MessageLog& log;
  std::optional<uint64_t> last;  // Its last sequence, if the model knows all of its messages.
};

Admission Admit(const StreamMessage& message, const AdmissionState& state);
// Whether a stream may refuse the batch as a whole, although it takes its first message.
bool MayRefuseBatch(const scenario::Publish& publish, const scenario::MakeStream& config);

// Whether the step sends `options` whose effect the model does not know. They may also affect other
// streams. A stream's placement and the values in neutral_options.h change nothing that clients
// see.
bool HasUnknownOptions(const scenario::Action& action);

}  // namespace atrest::oracle
