// The checks that make findings.
// Threads: values and pure functions.
#pragma once

#include <optional>
#include <string_view>

namespace atrest::verdict {

enum class Check {
  kNone,  // No oracle has spoken: the target has crashed, or the scenario was skipped.
  kNote,  // It says what could not be checked.
  kExpectation,
  kChannels,  // The model of NATS Streaming.
  kHardening,
  kStreams,  // The model of JetStream: streams, consumers and messages are there.
  kFiles,
  kReference,
  kReplicas,
  kMeasured,
  kStreamRules,  // The same model: limits, retention, headers, lookups and other features.
  kJetstreamFiles,
  kKeystreamReuse,
  kRecordedWrites,
  kCrashStates,
  kPlaintextCopy,
  kCiphertexts,  // The experiments that compare, exchange and damage the files of any format.
  kForbiddenUpdate,
  kRefusal,
  kFilesAfterDamage,
  kStateAfterCrash,
  kDamagedAnswer,
  kRefusalAfterStall,
  kChannelSurvey,
  kExtentOfHarm,  // What an oracle other than the model has seen, held against a defect's bound.
  kReportedState,
  kFinalState,
  kStreamsAfterDamage,
  kCopiedQueue,
  kSettledAcks,
  kMissingKey,
  kClusterStart,  // A node returns, or a cluster with an opaque format starts with new settings.
  kExactRules,    // What the model of JetStream finds only if it knows the release of the server.
  kDefinitions,   // Each stream and consumer of the model can be read, and has kept its settings.
  kHiddenHarm,    // It lies beside or behind another failure, which does not explain it.
  kOverlap,       // The order and the deliveries of overlapping clients.
  kKeptState,     // Harm to messages, subscriptions and channels of NATS Streaming, in any suite.
  kAfterDifference,  // A compatibility scenario fails in a step after its first difference.
  kRefusedChange,    // A cluster refuses a change of encryption that a single server accepts.
  kNarrowDoubts,     // The rules of JetStream's model that a bug of some releases breaks.
  kControl,          // Harm in a short history that only the comparison with its control shows.
  kWithoutCrash,     // A crash workload is harmed at every start, even without a crash.
  // Plaintext from before the key at any stop, and encoded plaintext in an exhaustive test.
  kWiderSearch,
};

// Its findings wait for the end of the scenario (conformance/oracles/jetstream/state_findings.h).
bool IsHeldToEnd(Check check);
// They are also dropped if other harm to the same stream explains them.
bool MayBeConsequence(Check check);

const char* NameOf(Check check);
std::optional<Check> CheckNamed(std::string_view name);

}  // namespace atrest::verdict
