#include "harness/scenario/verdict/check.h"

#include <algorithm>
#include <iterator>

#include "reference/base/check.h"

namespace atrest::verdict {
namespace {

struct CheckRow {
  Check check;
  int rank;  // The findings of the lowest are reported first.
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

const CheckRow& RowOfCheck(Check check) {
  const auto* const row = std::ranges::find(kCheckTable, check, &CheckRow::check);
  ATREST_CHECK(row != std::end(kCheckTable));
  return *row;
}

}  // namespace

bool Precedes(Check one, Check other) { return RowOfCheck(one).rank < RowOfCheck(other).rank; }

bool IsHeldToEnd(Check check) { return RowOfCheck(check).is_held_to_end; }

const char* NameOf(Check check) { return RowOfCheck(check).name; }

std::optional<Check> CheckNamed(std::string_view name) {
  const auto* const row = std::ranges::find(kCheckTable, name, &CheckRow::name);
  return row == std::end(kCheckTable) ? std::nullopt : std::optional(row->check);
}

}  // namespace atrest::verdict
