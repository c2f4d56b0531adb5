#include "harness/conformance/cases/exhaustive/stream_steps.h"

#include "harness/conformance/cases/rounds/arguments.h"
#include "harness/scenario/series.h"

namespace atrest::enumeration {
namespace {

using compare::kPositions;

// A server compacts only a block of more than 2 MiB. It chooses among three sizes of blocks by the
// stream's limit, and this limit gets the middle one.
constexpr uint64_t kLimitForLargeBlocks = 10'000'000;
constexpr uint64_t kThirdOfLargeBlock = 710'000;
constexpr uint64_t kSmallPayload = 40;
constexpr char kFixedConsumer[] = "first";

}  // namespace

std::span<const StreamScript::Form> StreamScript::Forms() {
  using enum StepEffect;
  using enum StepRole;
  using S = StreamScript;
  static constexpr Form kForms[] = {
      {"one", kWrites, kStores, &S::PublishOne},
      {"many", kWrites, kClosesBlock, &S::PublishMany},
      {"del_first", kNeeds, kRemoves, &S::DeleteFirst},
      {"del_last", kNeeds, kRemoves, &S::DeleteLast},
      {"del_middle", kPrepares, kRemoves, &S::DeleteMiddle},
      {"erase", kNeeds, kRemoves, &S::EraseMiddle},
      {"consumer", kAny, kIsAccepted, &S::AddConsumer},
      {"fetch", kNeeds, kDelivers, &S::FetchOne},
      {"ack", kNeeds, kAcknowledges, &S::AckOne},
      {"purge", kAny, kRemoves, &S::PurgeAll},
      {"keep", kNeeds, kRemoves, &S::KeepOne},
      {"by_subject", kNeeds, kRemoves, &S::PurgeSubject},
      {"rollup", kWrites, kReplaces, &S::RollUp},
      {"update", kAny, kIsAccepted, &S::LimitCount},
      {"compact", kWrites, kShrinksBlock, &S::Compact, kLimitForLargeBlocks},
      {"trim", kWrites, kTrims, &S::Trim, kLimitForLargeBlocks},
      {"expire", kNeeds, kRemoves, &S::Expire, kLimitForTinyBlocks, /*is_timed=*/true},
      {"lapse", kEndsRun, kLapses, &S::Lapse, kLimitForTinyBlocks, /*is_timed=*/true}};
  return kForms;
}

HistoryScript::Actions StreamScript::StepsOf(void (StreamScript::*write)()) {
  (this->*write)();
  return std::exchange(actions_, {});
}

void StreamScript::PublishTo(const char* subject, uint64_t size) {
  Add(scenario::Publish{config_.stream + subject,
                        scenario::PayloadsOf({text_, 1, size, ++published_})});
}

void StreamScript::PublishOne() { PublishTo(".a.0", kSmallPayload); }

// They fill more than two tiny blocks.
void StreamScript::PublishMany() {
  for (const char* subject : {".a.0", ".b.0", ".a.1", ".a.0", ".b.0"}) PublishTo(subject, 14'000);
}

// A header repeats the payload, so that the search for plaintext covers headers too.
void StreamScript::RollUp() {
  PublishOne();
  auto& publish = std::get<scenario::Publish>(actions_.back());
  publish.headers = {{"Nats-Rollup", "sub"}, {"Note", publish.payloads.front()}};
}

void StreamScript::DeleteAt(uint64_t position, bool erases) {
  Add(scenario::ListStream{config_.stream});
  Add(scenario::RemoveMessages{config_.stream, {position}, erases});
}

void StreamScript::DeleteFirst() { DeleteAt(1, /*erases=*/false); }
void StreamScript::DeleteLast() { DeleteAt(kPositions, /*erases=*/false); }
// It leaves the middle message for the step `erase`.
void StreamScript::DeleteMiddle() { DeleteAt(kPositions * 3 / 4, /*erases=*/false); }
void StreamScript::EraseMiddle() { DeleteAt(kPositions / 2, /*erases=*/true); }

void StreamScript::PurgeAll() { Add(scenario::Purge{config_.stream}); }
void StreamScript::KeepOne() { Add(scenario::Purge{config_.stream, "", /*keep=*/1}); }
void StreamScript::PurgeSubject() { Add(scenario::Purge{config_.stream, config_.stream + ".a.0"}); }

void StreamScript::AddConsumer() {
  has_consumer_ = true;
  Add(scenario::MakeConsumer{config_.stream, kFixedConsumer, kHourInSeconds});
}

void StreamScript::FetchOne() {
  if (!has_consumer_) AddConsumer();
  Add(scenario::Fetch{config_.stream, kFixedConsumer, 1});
}

void StreamScript::AckOne() {
  FetchOne();
  Add(scenario::AckFetched{config_.stream, kFixedConsumer, {kPositions}});
}

void StreamScript::LimitCount() {
  config_.max_messages = 2;
  Update();
}

void StreamScript::PublishThreeAndOne(uint64_t size) {
  for (const char* subject : {".a.2", ".a.3", ".a.4"}) PublishTo(subject, size);
  PublishOne();
}

// From 2.10 on, only a purge up to a sequence rewrites the block.
void StreamScript::Compact() {
  PublishThreeAndOne(kThirdOfLargeBlock);
  Add(scenario::Purge{.stream = config_.stream, .before = kPositions});
}

// From 2.10 on, the purged records stay in their block, from which they may return.
void StreamScript::Trim() {
  PublishThreeAndOne(kSmallPayload);
  KeepOne();
}

void StreamScript::Expire() {
  config_.max_age_ms = 100;
  Update();
  EndExpiry();
}

void StreamScript::Lapse() {
  PublishOne();
  config_.max_age_ms = kLapseMs;
  Update();
}

void StreamScript::EndExpiry() {
  if (std::exchange(config_.max_age_ms, 0) == 0) return;
  Add(scenario::AwaitStream{config_.stream, /*messages=*/0});
  Update();
}

}  // namespace atrest::enumeration
