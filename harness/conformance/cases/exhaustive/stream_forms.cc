// The table of the steps of a stream.
#include "harness/conformance/cases/exhaustive/stream_steps.h"

namespace atrest::enumeration {
namespace {

// A server compacts only a block of more than 2 MiB. It chooses among three sizes of blocks by the
// stream's limit, and this limit gets the middle one.
void UseLargeBlocks(scenario::MakeStream& config) {
  constexpr uint64_t kLimitForLargeBlocks = 10'000'000;
  if (config.max_bytes != 0) config.max_bytes = kLimitForLargeBlocks;
}

template <bool scenario::MakeStream::* kSwitch>
void Enable(scenario::MakeStream& config) {
  config.*kSwitch = true;
}

}  // namespace

std::span<const StreamScript::Form> StreamScript::Forms() {
  using enum StepEffect;
  using enum StepRole;
  using S = StreamScript;
  using Config = scenario::MakeStream;
  constexpr Traits kInstructs = kStoresMessages | kSendsInstructions;
  constexpr Traits kAges = kExpiresMessages | kUpdatesStream;
  constexpr Traits kRemakes = kReplacesStream | kLeavesStateUnderKey;
  constexpr Traits kCopies = kCopiesStream | kStoresMessages | kLeavesStateUnderKey;
  constexpr Traits kAnyChange =
      kStoresMessages | kDeletesMessages | kPurgesMessages | kUpdatesStream | kReplacesStream;
  constexpr bool kTimed = true;
  static constexpr Form kForms[] = {
      {"one", kWrites, kStores, &S::PublishOne, kStoresMessages},
      {"many", kWrites, kClosesBlock, &S::PublishMany, kStoresMessages},
      {"del_first", kNeeds, kRemoves, &S::DeleteFirst, kDeletesMessages},
      {"del_last", kNeeds, kRemoves, &S::DeleteLast, kDeletesMessages},
      {"del_middle", kPrepares, kRemoves, &S::DeleteMiddle},
      {"erase", kNeeds, kRemoves, &S::EraseMiddle, kDeletesMessages},
      {"consumer", kAny, kIsAccepted, &S::AddConsumer},
      {"fetch", kNeeds, kDelivers, &S::FetchOne},
      {"ack", kNeeds, kAcknowledges, &S::AckOne, kRepliesToMessage},
      {"purge", kAny, kRemoves, &S::PurgeAll, kPurgesMessages},
      {"keep", kNeeds, kRemoves, &S::KeepOne, kPurgesMessages},
      {"by_subject", kNeeds, kRemoves, &S::PurgeSubject, kPurgesMessages},
      {"rollup", kWrites, kReplaces, &S::RollUp, kInstructs | kPurgesMessages},
      {"update", kAny, kIsAccepted, &S::LimitCount, kUpdatesStream | kLimitsCount},
      {"compact", kWrites, kShrinksBlock, &S::Compact,
       kStoresMessages | kStoresMuch | kPurgesMessages, 0, 9, UseLargeBlocks},
      {"trim", kWrites, kTrims, &S::Trim, kStoresMessages | kPurgesMessages, 0, 9, UseLargeBlocks},
      {"expire", kNeeds, kRemoves, &S::Expire, kAges, 0, 9, nullptr, kTimed},
      {"lapse", kEndsRun, kLapses, &S::Lapse, kAges | kStoresMessages, 0, 9, nullptr, kTimed},

      {"few", kPrepares, kStores, &S::PublishFew},
      {"fill", kPrepares, kClosesBlock, &S::FillBlock},
      {"duplicate", kWrites, kStores, &S::PublishTwice, kInstructs | kRepeatsMessage},
      {"ttl", kWrites, kStores, &S::PublishWithTtl, kInstructs, kExpiresMessages, 11,
       Enable<&Config::allow_ttl>},
      {"schedule", kWrites, kStores, &S::Schedule, kInstructs | kSchedulesMessage | kPurgesMessages,
       kCopiesStream, 12, Enable<&Config::allow_schedules>},
      {"batch", kWrites, kStores, &S::CommitBatch, kInstructs | kSendsAtomicBatch, 0, 12,
       Enable<&Config::allow_atomic>},
      {"open_batch", kAny, kIsAccepted, &S::LeaveBatchOpen, kInstructs | kSendsAtomicBatch, 0, 12,
       Enable<&Config::allow_atomic>},
      {"fast_batch", kWrites, kStores, &S::PublishFast, kInstructs, 0, 14,
       Enable<&Config::allow_fast_batches>},
      {"new_consumer", kAny, kIsAccepted, &S::ReplaceConsumer},
      {"del_consumer", kAny, kIsAccepted, &S::RemoveConsumer},
      {"edit_consumer", kAny, kIsAccepted, &S::EditConsumer},
      {"pause", kAny, kIsAccepted, &S::Pause, 0, 0, 11},
      {"reset", kNeeds, kDelivers, &S::Reset, kResetsConsumer, 0, 14},
      {"nak", kNeeds, kAcknowledges, &S::NakOne, kRepliesToMessage},
      {"term", kNeeds, kAcknowledges, &S::TerminateOne, kRepliesToMessage},
      {"progress", kNeeds, kAcknowledges, &S::ReportProgress, kRepliesToMessage},
      {"again", kAny, kIsAccepted, &S::CreateAgain, kLeavesStateUnderKey},
      {"recreate", kWrites, kStores, &S::Recreate, kRemakes | kStoresMessages},
      {"backup", kNeeds, kIsAccepted, &S::BackUp},
      {"restore", kNeeds, kStores, &S::Restore, kRemakes},
      {"seal", kAny, kIsAccepted, &S::Seal, kUpdatesStream, kAnyChange},
      {"compress", kAny, kIsAccepted, &S::Compress, kUpdatesStream | kStoresMessages, 0, 10},
      {"look_up", kNeeds, kDelivers, &S::LookUp},
      {"mirror", kWrites, kIsAccepted, &S::AddMirror, kCopies, kReplacesStream},
      {"source", kWrites, kIsAccepted, &S::AddSource, kCopies, kReplacesStream},
      {"put_object", kAny, kIsAccepted, &S::PutObject, kLeavesStateUnderKey},
      {"del_object", kAny, kIsAccepted, &S::RemoveObject, kLeavesStateUnderKey},
      {"step_down", kAny, kIsAccepted, &S::StepDown, kMovesLeader | kNeedsCluster}};
  return kForms;
}

}  // namespace atrest::enumeration
