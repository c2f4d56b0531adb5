// Which messages a JetStream stream must accept, and which it must refuse. A comment gives the
// reason wherever a known server may do either.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/conformance/oracles/model/jetstream/known_server.h"
#include "harness/conformance/oracles/model/jetstream/message_log.h"
#include "harness/scenario/scenario.h"

namespace atrest::oracle {

struct Admission {
  bool may_refuse = false;
  std::string must_refuse = {};  // The reason; empty if it may accept the message.
  bool fits_exactly = false;     // It fills the stream, or replaces an equal record in a file.
};

// The state of a stream that decides whether it takes a message.
struct AdmissionState {
  const scenario::MakeStream& config;  // Effective.
  const MessageLog& log;
  std::optional<uint64_t> last;  // Its last sequence, if the model knows all of its messages.
  KnownServer server = {};
  // A leader acknowledges a message before it stops counting it as proposed, so for a moment this
  // one counts twice.
  const StreamMessage* in_flight = nullptr;
  bool may_be_unwanted = false;             // An interest stream then needs no room for it.
  std::optional<std::string> last_id = {};  // Of the last message, if that is known; "" for none.
  bool may_forget_last_id = false;
};

Admission Admit(const StreamMessage& message, const AdmissionState& state);
// The same for a server of an unknown release. What only Admit objects to is Check::kExactRules.
Admission AdmitOnAnyRelease(StreamMessage message, const AdmissionState& state);
// Judges a batch as a whole, apart from what Admit says of its messages. They are like `message`.
Admission AdmitBatch(const scenario::Publish& publish, StreamMessage message,
                     const AdmissionState& state);

}  // namespace atrest::oracle
