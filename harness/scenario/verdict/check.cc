#include "harness/scenario/verdict/check.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "reference/base/check.h"

namespace atrest::verdict {
namespace {

// In these tables, `since` is the N of the first suite version 0.N that has the row.
struct CheckRow {
  Check check;
  int since;
  const char* name;
  bool is_held_to_end = false;
};
constexpr bool kHeldToEnd = true;
constexpr CheckRow kCheckTable[] = {
    {Check::kNone, 2, ""},
    {Check::kNote, 2, "note"},
    {Check::kExpectation, 2, "expectation"},
    {Check::kChannels, 2, "channels"},
    {Check::kHardening, 2, "hardening"},
    {Check::kStreams, 2, "streams"},
    {Check::kFiles, 2, "files"},
    {Check::kReference, 2, "reference"},
    {Check::kReplicas, 2, "replicas"},
    {Check::kMeasured, 2, "measured"},
    {Check::kStreamRules, 3, "stream-rules"},
    {Check::kJetstreamFiles, 3, "jetstream-files"},
    {Check::kKeystreamReuse, 3, "keystream-reuse"},
    {Check::kRecordedWrites, 3, "recorded-writes"},
    {Check::kCrashStates, 3, "crash-states"},
    {Check::kPlaintextCopy, 3, "plaintext-copy"},
    {Check::kCiphertexts, 6, "ciphertexts"},
    {Check::kForbiddenUpdate, 6, "forbidden-update"},
    {Check::kRefusal, 6, "refusal"},
    {Check::kFilesAfterDamage, 7, "files-after-damage"},
    {Check::kStateAfterCrash, 7, "state-after-crash"},
    {Check::kDamagedAnswer, 7, "damaged-answer"},
    {Check::kRefusalAfterStall, 7, "refusal-after-stall"},
    {Check::kChannelSurvey, 7, "channel-survey"},
    {Check::kExtentOfHarm, 7, "extent-of-harm"},
    {Check::kReportedState, 7, "reported-state", kHeldToEnd},
    {Check::kFinalState, 7, "final-state", kHeldToEnd},
    {Check::kStreamsAfterDamage, 7, "streams-after-damage", kHeldToEnd},
    {Check::kCopiedQueue, 7, "copied-queue", kHeldToEnd},
    {Check::kSettledAcks, 7, "settled-acks", kHeldToEnd},
    {Check::kMissingKey, 7, "missing-key", kHeldToEnd},
    {Check::kClusterStart, 8, "cluster-start"},
    {Check::kExactRules, 8, "exact-rules", kHeldToEnd},
    {Check::kDefinitions, 8, "definitions", kHeldToEnd},
    {Check::kHiddenHarm, 8, "hidden-harm", kHeldToEnd},
    {Check::kOverlap, 8, "overlap"},
    {Check::kKeptState, 9, "kept-state"},
    {Check::kAfterDifference, 9, "after-difference"},
    {Check::kRefusedChange, 9, "refused-change"},
    {Check::kNarrowDoubts, 9, "narrow-doubts", kHeldToEnd},
    {Check::kTwin, 10, "twin"},
    {Check::kWithoutCrash, 11, "without-crash"},
    {Check::kWiderSearch, 11, "wider-search"},
};

struct SuiteFeatureRow {
  SuiteFeature feature;
  int since;
};
constexpr SuiteFeatureRow kSuiteFeatureTable[] = {
    {SuiteFeature::kAdditionalFindings, 3},
    {SuiteFeature::kOwnFormats, 5},
    {SuiteFeature::kScrambledTexts, 6},
    {SuiteFeature::kSurvey, 6},
    {SuiteFeature::kOldStores, 6},
    {SuiteFeature::kCauseOfLoss, 7},
    {SuiteFeature::kEvidenceOfOwnFormats, 7},
    {SuiteFeature::kEvidenceOfNatsServers, 8},
    {SuiteFeature::kVariantsOfHistories, 8},
    {SuiteFeature::kEveryHistoryInCluster, 9},
    {SuiteFeature::kShortHistories, 10},
    {SuiteFeature::kWaysToRun, 10},
    {SuiteFeature::kProbedStanFormat, 10},
    {SuiteFeature::kJudgedTwins, 11},
    {SuiteFeature::kStoresInUse, 11},
    {SuiteFeature::kLayoutNotices, 11},
    {SuiteFeature::kGateByEvidence, 11},
};

// Frozen suites do not list the workloads. Those without a row belong to every suite.
struct WorkloadRow {
  std::string_view prefix;
  int since;
};
constexpr WorkloadRow kWorkloadTable[] = {
    {"crash/jetstream/old_", 6},
    {"crash/jetstream/mirror", 7},
};

// The suite 0.1 differs from the next only in its scenarios and requirements.
constexpr int kOldestChecks = 2;

const CheckRow& RowOfCheck(Check check) {
  const auto* const row = std::ranges::find(kCheckTable, check, &CheckRow::check);
  ATREST_CHECK(row != std::end(kCheckTable));
  return *row;
}

}  // namespace

SuiteProfile SuiteProfile::Of(std::string_view version) {
  SuiteProfile profile;
  if (version.starts_with("0."))
    std::from_chars(version.data() + 2, version.data() + version.size(), profile.version_);
  profile.version_ = std::max(profile.version_, kOldestChecks);
  return profile;
}

SuiteProfile SuiteProfile::OfCrashLists() { return Of("0.6"); }

bool SuiteProfile::Has(Check check) const { return RowOfCheck(check).since <= version_; }

bool SuiteProfile::Has(SuiteFeature feature) const {
  const auto* const row = std::ranges::find(kSuiteFeatureTable, feature, &SuiteFeatureRow::feature);
  ATREST_CHECK(row != std::end(kSuiteFeatureTable));
  return row->since <= version_;
}

bool SuiteProfile::HasWorkload(std::string_view id) const {
  return std::ranges::none_of(kWorkloadTable, [&](const WorkloadRow& row) {
    return id.starts_with(row.prefix) && row.since > version_;
  });
}

bool IsOlder(Check one, Check other) { return RowOfCheck(one).since < RowOfCheck(other).since; }

bool IsHeldToEnd(Check check) { return RowOfCheck(check).is_held_to_end; }

const char* NameOf(Check check) { return RowOfCheck(check).name; }

std::string FirstSuiteOf(Check check) { return "0." + std::to_string(RowOfCheck(check).since); }

std::optional<Check> SavedCheck(std::string_view name, std::string_view first_suite) {
  for (const CheckRow& row : kCheckTable) {
    if (name.empty() ? first_suite == FirstSuiteOf(row.check) : name == row.name) return row.check;
  }
  return std::nullopt;
}

}  // namespace atrest::verdict
