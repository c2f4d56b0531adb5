// The checks that make findings, and what each version of the suite has of them. The tables in
// check.cc are the only place that dates a check, a feature of the runner or a crash workload, so
// other code asks a SuiteProfile for one of those, and never for a version.
// Threads: values and pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace atrest::verdict {

// Whatever can fail a server that has passed a released suite needs a check of its own.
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
  kClusterStart,  // A node returns, or a cluster with an own format starts with new settings.
  kExactRules,    // What the model of JetStream finds only if it knows the release of the server.
  kDefinitions,   // Each stream and consumer of the model can be read, and has kept its settings.
  kHiddenHarm,    // It lies beside or behind another failure, which does not explain it.
  kOverlap,       // The order and the deliveries of overlapping clients.
  kKeptState,     // Harm to messages, subscriptions and channels of NATS Streaming, in any suite.
  kAfterDifference,  // A compatibility scenario fails in a step after its first difference.
  kRefusedChange,    // A cluster refuses a change of encryption that a single server accepts.
  kNarrowDoubts,     // The rules of JetStream's model that a bug of some releases breaks.
  kTwin,             // Harm in a short history that only the comparison with its twin shows.
  kWithoutCrash,     // A crash workload is harmed at every start, even without a crash.
  kWiderSearch,      // Plaintext from before the key at any stop, and encoded plaintext in a trial.
};

// What the runner and the policy do besides checks.
enum class SuiteFeature {
  kAdditionalFindings,  // A verdict also has the findings that do not fail its scenario.
  kOwnFormats,          // Scenarios are adapted to them, and the format of JetStream is probed.
  kScrambledTexts,
  kSurvey,  // A known defect explains only the harm that it bounds.
  kOldStores,
  kCauseOfLoss,           // In an own format, a loss cites the requirement of its cause.
  kEvidenceOfOwnFormats,  // With the variants that it needs.
  kEvidenceOfNatsServers,
  kVariantsOfHistories,    // In clusters, and through other recoveries.
  kEveryHistoryInCluster,  // For an own format, under --ci.
  kShortHistories,
  kWaysToRun,  // The variants with other modes and sources of the key.
  kProbedStanFormat,
  kJudgedTwins,    // The model judges a twin even if its copy gives the same answers.
  kStoresInUse,    // Histories that begin in use or stay unread, and a cluster for each change.
  kLayoutNotices,  // A finding about JetStream's files that shows no harm fails no scenario.
  kGateByEvidence,
};

class SuiteProfile {
 public:
  // It has everything.
  SuiteProfile() = default;
  // `version` is such as "0.7" or "0.7.0". Any other text, or none, stands for the newest.
  static SuiteProfile Of(std::string_view version);
  // A list of crash workloads records no version. It is taken to know the checks of this profile.
  static SuiteProfile OfCrashLists();

  bool Has(Check check) const;
  bool Has(SuiteFeature feature) const;
  bool Includes(SuiteProfile other) const { return other.version_ <= version_; }
  bool HasWorkload(std::string_view id) const;
  // What both profiles have.
  SuiteProfile Within(SuiteProfile other) const {
    return other.version_ < version_ ? other : *this;
  }

 private:
  static constexpr int kNewest = 1'000'000;

  int version_ = kNewest;
};

bool IsOlder(Check one, Check other);
// Its findings wait for the end of the scenario (conformance/judge/jetstream/state_findings.h).
bool IsHeldToEnd(Check check);

// For saved runs. Those of earlier releases have only the version, for which some check stands in.
const char* NameOf(Check check);
std::string FirstSuiteOf(Check check);
std::optional<Check> SavedCheck(std::string_view name, std::string_view first_suite);

}  // namespace atrest::verdict
