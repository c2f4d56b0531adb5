#include "harness/scenario/verdict/check.h"

#include <algorithm>
#include <iterator>

#include "reference/base/check.h"

namespace atrest::verdict {
namespace {

enum class Timing { kAtOnce, kHeldToEnd, kMayBeConsequence };
struct CheckRow {
  Check check;
  const char* name;
  Timing timing = Timing::kAtOnce;
};
constexpr CheckRow kCheckTable[] = {
    {Check::kNone, ""},
    {Check::kNote, "note"},
    {Check::kExpectation, "expectation"},
    {Check::kChannels, "channels"},
    {Check::kHardening, "hardening"},
    {Check::kStreams, "streams"},
    {Check::kFiles, "files"},
    {Check::kReference, "reference"},
    {Check::kReplicas, "replicas"},
    {Check::kMeasured, "measured"},
    {Check::kStreamRules, "stream-rules"},
    {Check::kJetstreamFiles, "jetstream-files"},
    {Check::kKeystreamReuse, "keystream-reuse"},
    {Check::kRecordedWrites, "recorded-writes"},
    {Check::kCrashStates, "crash-states"},
    {Check::kPlaintextCopy, "plaintext-copy"},
    {Check::kCiphertexts, "ciphertexts"},
    {Check::kForbiddenUpdate, "forbidden-update"},
    {Check::kRefusal, "refusal"},
    {Check::kFilesAfterDamage, "files-after-damage"},
    {Check::kStateAfterCrash, "state-after-crash"},
    {Check::kDamagedAnswer, "damaged-answer"},
    {Check::kRefusalAfterStall, "refusal-after-stall"},
    {Check::kChannelSurvey, "channel-survey"},
    {Check::kExtentOfHarm, "extent-of-harm"},
    {Check::kReportedState, "reported-state", Timing::kHeldToEnd},
    {Check::kFinalState, "final-state", Timing::kHeldToEnd},
    {Check::kStreamsAfterDamage, "streams-after-damage", Timing::kHeldToEnd},
    {Check::kCopiedQueue, "copied-queue", Timing::kHeldToEnd},
    {Check::kSettledAcks, "settled-acks", Timing::kHeldToEnd},
    {Check::kMissingKey, "missing-key", Timing::kHeldToEnd},
    {Check::kClusterStart, "cluster-start"},
    {Check::kExactRules, "exact-rules", Timing::kMayBeConsequence},
    {Check::kDefinitions, "definitions", Timing::kMayBeConsequence},
    {Check::kHiddenHarm, "hidden-harm", Timing::kMayBeConsequence},
    {Check::kOverlap, "overlap"},
    {Check::kKeptState, "kept-state"},
    {Check::kAfterDifference, "after-difference"},
    {Check::kRefusedChange, "refused-change"},
    {Check::kNarrowDoubts, "narrow-doubts", Timing::kMayBeConsequence},
    {Check::kControl, "twin"},
    {Check::kWithoutCrash, "without-crash"},
    {Check::kWiderSearch, "wider-search"},
};

const CheckRow& RowOfCheck(Check check) {
  const auto* const row = std::ranges::find(kCheckTable, check, &CheckRow::check);
  ATREST_CHECK(row != std::end(kCheckTable));
  return *row;
}

}  // namespace

bool MayBeConsequence(Check check) { return RowOfCheck(check).timing == Timing::kMayBeConsequence; }

bool IsHeldToEnd(Check check) { return RowOfCheck(check).timing != Timing::kAtOnce; }

const char* NameOf(Check check) { return RowOfCheck(check).name; }

std::optional<Check> CheckNamed(std::string_view name) {
  const auto* const row = std::ranges::find(kCheckTable, name, &CheckRow::name);
  return row == std::end(kCheckTable) ? std::nullopt : std::optional(row->check);
}

}  // namespace atrest::verdict
