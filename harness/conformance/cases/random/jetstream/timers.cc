#include "harness/conformance/cases/random/jetstream/timers.h"

#include <utility>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/shared_history.h"

namespace atrest::generate::history {
namespace {

constexpr char kTimedConsumer[] = "timed";
constexpr int64_t kTimerMs = 1'000;

}  // namespace

void Timers::Set(StreamState& main) {
  has_schedules_ = draft_.IsAtLeast(12) && draft_.Chance(10);
  StreamState& stream = draft_.Chance(50) ? main : draft_.AnyIn(draft_.streams);
  if (stream.is_writable() && draft_.Chance(stream.config.allow_ttl ? 60 : 15)) {
    LetMessagesExpire(stream);
  } else if (main.config.retention == scenario::MakeStream::Retention::kLimits &&
             !main.config.options.contains("consumer_limits") && draft_.Chance(12)) {
    redelivering_ = main.config.stream;
    draft_.Add(scenario::MakeConsumer{redelivering_, kTimedConsumer, /*ack_wait_s=*/1});
    draft_.Add(scenario::Fetch{redelivering_, kTimedConsumer, draft_.Between(1, 4)});
  }
}

void Timers::LetMessagesExpire(StreamState& stream) {
  expiring_ = stream.config.stream;
  // The server may add markers, and the generator does not know when it removes a message.
  draft_.is_guessing = true;
  const bool has_ttl = stream.config.allow_ttl && draft_.Chance(80);
  scenario::Publish publish = ToAnySubject(draft_, stream);
  if (has_ttl) publish.headers["Nats-TTL"] = "1s";
  publish.payloads = draft_.Payloads("expiring", draft_.Between(1, 4), 0);
  const uint64_t before = stream.last;
  Send(draft_, stream, std::move(publish));
  if (has_ttl) {
    for (uint64_t sequence = before + 1; sequence <= stream.last; ++sequence)
      due_.push_back(sequence);
    return;
  }
  unlimited_ = stream.config;
  scenario::MakeStream limited = stream.config;
  limited.max_age_ms = kTimerMs;
  if (limited.duplicate_window_ms > kTimerMs) limited.duplicate_window_ms = 0;
  draft_.Add(scenario::UpdateStream{limited});
}

void Timers::AddSchedule(const char* subject, const char* when) {
  const std::string stream = draft_.options.owner + kUnnumberedSuffix;
  scenario::Publish publish{stream + subject, draft_.Payloads("scheduled", 1, 0)};
  if (when != nullptr)
    publish.headers = {{"Nats-Schedule", when}, {"Nats-Schedule-Target", stream + ".target"}};
  draft_.Add(std::move(publish));
}

void Timers::AddTraffic() {
  if (has_schedules_ && std::exchange(has_due_schedule_, true)) {
    AddSchedule(".distant", "@at 2200-01-01T00:00:00Z");
  } else if (has_schedules_) {
    const std::string stream = draft_.options.owner + kUnnumberedSuffix;
    scenario::MakeStream made{stream, {stream + ".>"}};
    made.allow_schedules = true;
    draft_.Add(made);
    AddSchedule(".due", "@at 2020-01-01T00:00:00Z");
    // An ordinary message cancels the schedule of its subject.
    if (draft_.IsAtLeast(14)) AddSchedule(".cancelled", "@every 1s");
    if (draft_.IsAtLeast(14)) AddSchedule(".cancelled", nullptr);
  }
  StreamState* stream = due_.empty() ? nullptr : draft_.Find(draft_.account, expiring_);
  // Near a limit, the moment of an expiry would decide what else is removed.
  if (stream == nullptr || stream->config.bucket ||
      stream->config.max_messages + stream->config.max_messages_per_subject != 0)
    return;
  scenario::Publish lasting = ToAnySubject(draft_, *stream);
  lasting.headers["Nats-TTL"] = "1h";
  lasting.payloads = draft_.Payloads("lasting", 1, 0);
  Send(draft_, *stream, std::move(lasting));
}

void Timers::End() {
  if (const std::string name = std::exchange(redelivering_, ""); !name.empty()) {
    draft_.Add(scenario::Fetch{name, kTimedConsumer, 6});
    draft_.Add(scenario::RemoveConsumer{name, kTimedConsumer});
  }
  has_schedules_ = false;
  if (std::exchange(has_due_schedule_, false)) {
    draft_.Add(scenario::Read{draft_.options.owner + kUnnumberedSuffix});
    draft_.Add(scenario::RemoveStream{draft_.options.owner + kUnnumberedSuffix});
  }
  const std::vector<uint64_t> due = std::exchange(due_, {});
  const auto unlimited = std::exchange(unlimited_, std::nullopt);
  // A restart has removed a stream that was kept in memory.
  StreamState* stream = draft_.Find(draft_.account, std::exchange(expiring_, ""));
  if (stream == nullptr) return;
  draft_.Add(scenario::ListStream{stream->config.stream});
  for (const uint64_t sequence : due) stream->Remove(sequence);
  if (!unlimited) return;
  stream->Purge({unlimited->stream});
  draft_.Add(scenario::UpdateStream{*unlimited});
}

}  // namespace atrest::generate::history
