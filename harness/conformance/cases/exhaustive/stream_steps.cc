#include "harness/conformance/cases/exhaustive/stream_steps.h"

#include <algorithm>

#include "harness/conformance/cases/rounds/arguments.h"
#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/series.h"

namespace atrest::enumeration {
namespace {

using compare::kPositions;

constexpr uint64_t kThirdOfLargeBlock = 710'000;
constexpr uint64_t kSmallPayload = 40;

}  // namespace

StreamScript::StreamScript(std::string name, scenario::MakeStream config,
                           scenario::MakeConsumer consumer, uint64_t block_bytes)
    : name_(std::move(name)),
      subjects_(config.bucket ? "$KV." + name_ : name_),
      config_(std::move(config)),
      consumer_(std::move(consumer)),
      block_bytes_(block_bytes) {
  for (std::string& filter : consumer_.filters) filter.insert(0, subjects_);
}

HistoryScript::Actions StreamScript::StepsOf(void (StreamScript::*write)()) {
  (this->*write)();
  return std::exchange(actions_, {});
}

void StreamScript::ReadAll() {
  Add(scenario::Read{config_.stream});
  for (const std::string& copy : copies_) Add(scenario::Read{copy});
  for (const std::string& object : objects_)
    Add(scenario::GetObject{scenario::kObjectStorePrefix + name_, object});
}

scenario::Publish StreamScript::MessagesTo(const char* subject, uint64_t size, uint64_t count) {
  const uint64_t first = std::exchange(published_, published_ + count) + 1;
  return {subjects_ + subject, scenario::PayloadsOf({text_, count, size, first})};
}

// A counter has no payload of its own, so a header carries it. That must not end in a space.
void StreamScript::Send(scenario::Publish publish) {
  if (config_.allow_counters) {
    const std::string note = std::exchange(publish.payloads.front(), "") + '.';
    publish.headers = {{"Nats-Incr", "+1"}, {"Note", note}};
  }
  Add(std::move(publish));
}

void StreamScript::PublishWith(const char* subject, std::map<std::string, std::string> headers) {
  scenario::Publish publish = MessagesTo(subject, kSmallPayload);
  publish.headers = std::move(headers);
  Send(std::move(publish));
}

void StreamScript::PublishBatch(scenario::Publish::Batch batch) {
  scenario::Publish publish = MessagesTo(".b.1", kSmallPayload, 3);
  publish.batch = batch;
  Send(std::move(publish));
}

void StreamScript::PublishOne() { PublishTo(".a.0", kSmallPayload); }

void StreamScript::PublishFew() {
  for (const char* subject : {".a.0", ".b.0", ".a.1"}) PublishTo(subject, kSmallPayload);
}

// They fill more than two tiny blocks.
void StreamScript::PublishMany() {
  for (const char* subject : {".a.0", ".b.0", ".a.1", ".a.0", ".b.0"}) PublishTo(subject, 14'000);
}

// Each has its own subject, so that a limit per subject keeps it.
void StreamScript::FillBlock() {
  constexpr uint64_t kPartBytes = 300'000;
  PublishFew();
  for (uint64_t part = 0; part * kPartBytes <= block_bytes_; ++part)
    PublishTo((".c." + std::to_string(part)).c_str(), kPartBytes);
}

// A header repeats the payload, so that the search for plaintext covers headers too.
void StreamScript::RollUp() {
  scenario::Publish publish = MessagesTo(".a.0", kSmallPayload);
  publish.headers = {{"Nats-Rollup", "sub"}, {"Note", publish.payloads.front()}};
  Send(std::move(publish));
}

void StreamScript::PublishTwice() {
  const std::string id = "id-" + std::to_string(published_);
  for (int i = 0; i < 2; ++i) PublishWith(".b.1", {{"Nats-Msg-Id", id}});
}

void StreamScript::PublishWithTtl() { PublishWith(".b.1", {{"Nats-TTL", "1h"}}); }

void StreamScript::Schedule() {
  PublishWith(".d.0", {{"Nats-Schedule", "@at 2100-01-01T00:00:00Z"},
                       {"Nats-Schedule-Target", subjects_ + ".d.1"}});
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
void StreamScript::PurgeSubject() { Add(scenario::Purge{config_.stream, subjects_ + ".a.0"}); }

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

void StreamScript::LimitAge(int64_t age_ms) {
  is_expiring_ = true;
  config_.max_age_ms = age_ms;
  Update();
}

void StreamScript::Expire() {
  LimitAge(100);
  EndExpiry();
}

void StreamScript::Lapse() {
  PublishOne();
  LimitAge(kLapseMs);
}

void StreamScript::EndExpiry() {
  if (!std::exchange(is_expiring_, false)) return;
  config_.max_age_ms = 0;
  Add(scenario::AwaitStream{config_.stream, /*messages=*/0});
  Update();
}

// A server need not keep a consumer that is ephemeral or in memory.
void StreamScript::Restarted() {
  if (consumer_.memory || consumer_.ephemeral) has_consumer_ = is_paused_ = false;
  EndExpiry();
}

void StreamScript::AddConsumer() {
  has_consumer_ = true;
  Add(consumer_);
}

void StreamScript::ReplaceConsumer() {
  RemoveConsumer();
  consumer_.consumer = "next" + std::to_string(++edits_);
  AddConsumer();
}

void StreamScript::RemoveConsumer() {
  if (!has_consumer_) AddConsumer();
  Add(scenario::RemoveConsumer{config_.stream, consumer_.consumer});
  has_consumer_ = is_paused_ = false;
}

void StreamScript::EditConsumer() {
  if (!has_consumer_) AddConsumer();
  consumer_.description = "edition " + std::to_string(++edits_);
  AddConsumer();
}

void StreamScript::Pause() {
  if (!has_consumer_) AddConsumer();
  is_paused_ = true;
  Add(scenario::PauseConsumer{config_.stream, consumer_.consumer});
}

void StreamScript::Reset() {
  FetchOne();
  Add(scenario::ResetConsumer{config_.stream, consumer_.consumer});
  FetchOne();  // Only then must the server store the new position.
}

void StreamScript::FetchOne() {
  if (!has_consumer_) AddConsumer();
  if (std::exchange(is_paused_, false))
    Add(scenario::PauseConsumer{config_.stream, consumer_.consumer, /*resume=*/true});
  Add(scenario::Fetch{config_.stream, consumer_.consumer, 1});
}

void StreamScript::Reply(scenario::AckFetched::Reply reply) {
  FetchOne();
  if (consumer_.ack_policy != scenario::MakeConsumer::AckPolicy::kNone)
    Add(scenario::AckFetched{config_.stream, consumer_.consumer, {kPositions}, reply});
}

void StreamScript::Recreate() {
  Add(scenario::RemoveStream{config_.stream});
  Add(config_);
  is_paused_ = false;
  if (has_consumer_) AddConsumer();
  PublishFew();
}

void StreamScript::BackUp() { Add(scenario::BackUpStream{config_.stream, name_}); }

void StreamScript::Restore() {
  BackUp();
  Add(scenario::RemoveStream{config_.stream});
  Add(scenario::RestoreStream{config_.stream, name_});
}

void StreamScript::Seal() {
  config_.sealed = true;
  Update();
}

// Only a block that is closed later is compressed.
void StreamScript::Compress() {
  config_.compressed = true;
  Update();
  PublishMany();
}

void StreamScript::LookUp() {
  Add(scenario::LookUp{.stream = config_.stream,
                       .find = scenario::LookUp::Find::kLast,
                       .filters = {subjects_ + ".a.0"},
                       .direct = config_.allow_direct});
}

// After a restart, a copy may be slow to find its origin. It therefore takes only the messages of
// this step, which have their own subject.
void StreamScript::AddCopy(bool is_mirror) {
  const std::string number = std::to_string(copies_.size() + 1);
  scenario::MakeStream copy{.stream = name_ + "_copy" + number, .replicas = config_.replicas};
  const scenario::StreamSource origin{config_.stream, subjects_ + ".e" + number + ".>"};
  if (is_mirror) copy.mirror = origin;
  if (!is_mirror) copy.sources = {origin};
  for (const char* last : {".0", ".1"}) PublishTo((".e" + number + last).c_str(), kSmallPayload);
  copies_.push_back(copy.stream);
  Add(std::move(copy));
  Add(scenario::AwaitStream{copies_.back()});
}

void StreamScript::PutObject() {
  constexpr uint64_t kChunkBytes = 1000;
  const std::string store = scenario::kObjectStorePrefix + name_;
  Add(scenario::MakeStream{.stream = store, .replicas = config_.replicas, .object_store = true});
  objects_.push_back("object" + std::to_string(++edits_));
  Add(scenario::PutObject{store, objects_.back(), MessagesTo("", 3 * kChunkBytes).payloads.front(),
                          kChunkBytes});
}

void StreamScript::RemoveObject() {
  PutObject();
  Add(scenario::RemoveObject{scenario::kObjectStorePrefix + name_, objects_.back()});
}

}  // namespace atrest::enumeration
