#include "harness/conformance/cases/rounds/stream_script.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/cases/rounds/arguments.h"
#include "harness/scenario/series.h"

namespace atrest::compare {
namespace {

using StreamRetention = scenario::MakeStream::Retention;

}  // namespace

StreamScript::StreamScript(const std::string& name, uint64_t seed, int minor, Server server)
    : random_(seed), minor_(minor), config_{name, {name + ".>"}}, server_(std::move(server)) {
  constexpr uint64_t kSubjectCounts[] = {1, 2, 4, 4, 12, 300};
  subjects_ = kSubjectCounts[random_.Below(std::size(kSubjectCounts))];
  for (uint64_t left = Between(1, 3); left > 0; --left)
    sizes_.push_back(OneIn(4) ? Between(20, 1'500) : Between(3'000, 17'000));
  config_.max_bytes = bytes_limit_ = OneIn(10) ? 0 : kLimitForTinyBlocks;
  lifts_limit_ = bytes_limit_ != 0 && OneIn(2);
  config_.allow_direct = config_.allow_rollup = true;
  config_.allow_atomic = minor >= 12;
  config_.memory = OneIn(12);
  config_.compressed = minor >= 10 && !config_.memory && OneIn(6);
  // A high sequence would hang the whole server of 2.10 at a conversion (js-144).
  if (minor >= 10 && OneIn(10))
    config_.first_sequence = (uint64_t{1} << Between(3, minor == 10 ? 12 : 40)) - 3;
  if (OneIn(6))
    config_.retention = OneIn(2) ? StreamRetention::kInterest : StreamRetention::kWorkQueue;
  if (OneIn(3)) DrawLimits();
  has_timers_ = OneIn(5);
  config_.allow_ttl = has_timers_ && minor >= 11 && !OneIn(3);
  if (has_timers_ && minor >= 11 && !config_.allow_ttl && OneIn(2))
    config_.delete_marker_ms = kHourInSeconds * 1'000;
  DrawRareOptions();
  has_busy_schedules_ = minor >= 12 && OneIn(10);
  has_redeliveries_ = !has_timers_ && config_.retention == StreamRetention::kLimits && OneIn(8);

  moves_.assign(6, &StreamScript::Publish);
  for (const StepKind& kind : StepKinds()) {
    if (kind.weight != 0 && OneIn(2)) moves_.insert(moves_.end(), kind.weight, kind.draw);
  }
  if (config_.retention != StreamRetention::kLimits)
    moves_.insert(moves_.end(), 3, &StreamScript::Consume);
}

StreamScript::StreamScript(scenario::MakeStream config)
    : random_(0), config_(std::move(config)), bytes_limit_(config_.max_bytes) {}

StreamScript::Actions StreamScript::Take(Move move) {
  (this->*move)();
  return std::exchange(actions_, {});
}

StreamScript::Actions StreamScript::Work(bool is_encrypted) {
  constexpr uint64_t kMovesMax = 32;
  text_ = is_encrypted ? kSecretText : "no key";
  if (config_.memory) consumers_.clear();
  // Some streams meet their first change before anything has loaded their blocks.
  if (!std::exchange(is_made_, true) || config_.memory || OneIn(4)) {
    Add(config_);
  } else if (OneIn(2)) {
    List();
  }
  if (lifts_limit_) config_.max_bytes = 0;
  if (lifts_limit_) Update();
  if (config_.retention == StreamRetention::kInterest && consumers_.empty()) Consume();
  for (uint64_t left = random_.Below(kMovesMax); left > 0; --left)
    (this->*moves_[random_.Below(moves_.size())])();
  return std::exchange(actions_, {});
}

StreamScript::Actions StreamScript::SetTimers() {
  AwaitRedelivery();
  if (!has_timers_) return std::exchange(actions_, {});
  scenario::Publish due = Messages(Between(1, 4), sizes_.front());
  if (config_.allow_ttl) due.headers["Nats-TTL"] = "1s";
  Add(std::move(due));
  if (!config_.allow_ttl) config_.max_age_ms = 1'000;
  if (!config_.allow_ttl) Update();
  return std::exchange(actions_, {});
}

// With a limit, the moment of an expiry would decide what else is removed.
StreamScript::Actions StreamScript::Traffic() {
  KeepScheduling();
  if (config_.allow_ttl && config_.max_messages + config_.max_messages_per_subject == 0) {
    scenario::Publish lasting = Messages(1, 0);
    lasting.headers["Nats-TTL"] = "1h";
    Add(std::move(lasting));
  }
  return std::exchange(actions_, {});
}

StreamScript::Actions StreamScript::AfterTimers() {
  EndSideTimers();
  if (has_timers_) List();
  if (std::exchange(config_.max_age_ms, 0) != 0) Update();
  return std::exchange(actions_, {});
}

StreamScript::Actions StreamScript::BeforeEnd() {
  if (std::exchange(config_.max_bytes, bytes_limit_) != bytes_limit_) Update();
  return std::exchange(actions_, {});
}

StreamScript::Actions StreamScript::Change() {
  constexpr Move kChanges[] = {&StreamScript::Publish, &StreamScript::Delete, &StreamScript::Purge};
  (this->*kChanges[random_.Below(std::size(kChanges))])();
  actions_.resize(1);
  return std::exchange(actions_, {});
}

StreamScript::Actions StreamScript::ReadAll() {
  List();
  Add(scenario::Read{config_.stream});
  for (const std::string& consumer : consumers_) Add(scenario::Fetch{config_.stream, consumer, 10});
  ReadSideStreams();
  if (OneIn(4)) Add(scenario::CheckState{config_.stream, /*write=*/consumers_.empty()});
  return std::exchange(actions_, {});
}

uint64_t StreamScript::Position() {
  if (OneIn(3)) return OneIn(2) ? 1 : kPositions;
  return Between(1, kPositions);
}

std::string StreamScript::Subject() {
  const uint64_t number = random_.Below(subjects_);
  return config_.stream + (number % 2 == 0 ? ".a." : ".b.") + std::to_string(number / 2);
}

std::string StreamScript::Filter() {
  constexpr const char* kWildcards[] = {".>", ".a.*", ".b.>", ".*.0"};
  return OneIn(2) ? Subject() : config_.stream + kWildcards[random_.Below(std::size(kWildcards))];
}

scenario::Publish StreamScript::Messages(uint64_t count, uint64_t size) {
  const uint64_t first = std::exchange(published_, published_ + count) + 1;
  return {Subject(), scenario::PayloadsOf({text_, count, size, first})};
}

void StreamScript::Add(scenario::Action action) { actions_.push_back(std::move(action)); }
void StreamScript::Update() { Add(scenario::UpdateStream{config_}); }
void StreamScript::List() { Add(scenario::ListStream{config_.stream, OneIn(5) ? Filter() : ""}); }

void StreamScript::DrawLimits() {
  using Discard = scenario::MakeStream::Discard;
  config_.max_messages = OneIn(2) ? 0 : Between(1, 25);
  config_.max_messages_per_subject = OneIn(2) ? 0 : Between(1, 4);
  config_.discard = OneIn(4) ? Discard::kNew : Discard::kOld;
  if (config_.max_messages_per_subject != 0 && OneIn(8)) config_.discard = Discard::kNewPerSubject;
}

void StreamScript::Publish() {
  const uint64_t size = sizes_[random_.Below(sizes_.size())];
  Add(Messages(Between(1, 5), size));
}

void StreamScript::PublishSpecially() {
  const bool is_batch = config_.allow_atomic && OneIn(4);
  scenario::Publish publish = Messages(is_batch ? Between(2, 5) : 1, sizes_.back());
  if (is_batch) {
    publish.batch = scenario::Publish::Batch::kCommit;
  } else if (OneIn(3)) {
    publish.headers["Nats-Rollup"] = OneIn(5) ? "all" : "sub";
  } else if (OneIn(2)) {
    publish.headers["Nats-Expected-Last-Subject-Sequence"] = "0";
  } else if (!has_timers_ && config_.duplicate_window_ms == 0) {
    publish.headers["Nats-Msg-Id"] = std::to_string(random_.Below(4));
  }
  Add(std::move(publish));
}

void StreamScript::PublishExtreme() {
  constexpr uint64_t kBorders[] = {kTinyBlockBytes / 2, kTinyBlockBytes, 65'536,
                                   kLimitForTinyBlocks};
  if (OneIn(12)) return Add(Messages(Between(60, 270), 0));
  const uint64_t border = OneIn(12) ? 1'000'000 : kBorders[random_.Below(std::size(kBorders))];
  scenario::Publish publish = Messages(1, border - Between(34, 42));  // The record has a header.
  if (OneIn(4)) publish.payloads = {""};
  if (OneIn(6)) publish.channel += "." + std::string(Between(240, 270), 's');
  if (OneIn(6)) publish.headers["Note"] = std::string(Between(1, 4'000), 'h');
  Add(std::move(publish));
}

void StreamScript::Delete() {
  const uint64_t count = OneIn(3) ? 1 : Between(2, 10);
  Add(scenario::RemoveMessages{config_.stream, std::vector<uint64_t>(count, Position()), OneIn(6)});
  List();
}

void StreamScript::Purge() {
  scenario::Purge purge{config_.stream, OneIn(2) ? Filter() : ""};
  if (OneIn(2)) {
    purge.before = Position();
  } else if (!OneIn(3)) {
    purge.keep = Between(1, 8);
  }
  Add(std::move(purge));
  List();
}

void StreamScript::ChangeLimits() {
  DrawLimits();
  if (minor_ >= 10 && !config_.memory && OneIn(6)) config_.compressed = !config_.compressed;
  Update();
}

void StreamScript::LookUp() {
  using Find = scenario::LookUp::Find;
  scenario::LookUp step{config_.stream};
  const bool has_batches = minor_ >= 11;
  if (OneIn(3)) step.find = has_batches && OneIn(2) ? Find::kLastPerSubject : Find::kLast;
  if (step.find != Find::kNext || OneIn(2)) step.filters = {Filter()};
  if (step.find == Find::kNext) step.start_sequence = Position();
  if (step.find == Find::kNext && has_batches && OneIn(4)) step.max = Between(2, 5);
  if (step.find == Find::kLastPerSubject && OneIn(2))
    step.before = std::max<uint64_t>(2, Position());
  step.by_time = has_batches && step.start_sequence + step.before != 0 && OneIn(2);
  step.direct = step.max > 1 || step.find == Find::kLastPerSubject || !OneIn(3);
  Add(std::move(step));
}

void StreamScript::Read() {
  if (OneIn(4))
    return Add(
        scenario::Read{config_.stream, OneIn(4) ? scenario::From::kNew : scenario::From::kLast});
  Add(scenario::Read{config_.stream, scenario::From::kSequence, Position(), Between(1, 6)});
}

void StreamScript::DefineConsumer(const std::string& name) {
  using Consumer = scenario::MakeConsumer;
  Consumer consumer{config_.stream, name, kHourInSeconds};
  if (OneIn(2)) consumer.filters = {Filter()};
  if (minor_ >= 10 && OneIn(5))
    consumer.filters = {config_.stream + ".a.0", config_.stream + ".b.*"};
  if (OneIn(8)) consumer.max_deliver = Between(1, 2);
  if (config_.retention != StreamRetention::kWorkQueue) {
    if (OneIn(4)) consumer.ack_policy = Consumer::AckPolicy::kAll;
    if (OneIn(4)) {
      consumer.start_sequence = Position();
    } else if (OneIn(2)) {
      consumer.deliver =
          static_cast<Consumer::Deliver>(Between(1, consumer.filters.empty() ? 2 : 3));
    }
  }
  DrawRareOptions(consumer);
  Add(std::move(consumer));
}

void StreamScript::Consume() {
  using Reply = scenario::AckFetched::Reply;
  const std::string name = OneIn(3) ? "second" : "first";
  if (!std::ranges::contains(consumers_, name)) {
    consumers_.push_back(name);
    return DefineConsumer(name);
  }
  if (OneIn(6)) {
    std::erase(consumers_, name);
    return Add(scenario::RemoveConsumer{config_.stream, name});
  }
  Add(scenario::Fetch{config_.stream, name, Between(1, 6)});
  const uint64_t count = Between(1, 5);
  Add(scenario::AckFetched{config_.stream, name, std::vector<uint64_t>(count, Position()),
                           OneIn(4) ? static_cast<Reply>(Between(1, 3)) : Reply::kAck});
}

// A copy that stayed would race with the removals from its origin.
void StreamScript::Copy() {
  if (config_.retention != StreamRetention::kLimits || is_damaged_ || !OneIn(6)) return;
  scenario::MakeStream copy{config_.stream + "_COPY"};
  scenario::StreamSource origin{config_.stream, OneIn(2) ? Filter() : ""};
  if (OneIn(4)) {
    origin.start_sequence = Between(2, 10);
  } else if (OneIn(4)) {
    origin.start_time = "2000-01-01T00:00:00Z";
  }
  if (minor_ >= 10 && OneIn(4)) {
    origin.filter = config_.stream + ".a.>";
    origin.transform_to = copy.stream + ".>";
  }
  if (OneIn(2)) {
    copy.mirror = origin;
  } else {
    copy.sources = {origin};
  }
  Add(copy);
  Add(scenario::AwaitStream{copy.stream});
  Add(scenario::Read{copy.stream});
  Add(scenario::RemoveStream{copy.stream});
}

void StreamScript::Recreate() {
  if (!OneIn(5)) return;
  const bool restores = !config_.memory && OneIn(2);
  scenario::BackUpStream backup{config_.stream, config_.stream, restores && OneIn(2)};
  if (OneIn(2)) backup.options = {{"jsck", "true"}, {"chunk_size", "4096"}};
  if (restores) Add(backup);
  Add(scenario::RemoveStream{config_.stream});
  if (!backup.consumers) consumers_.clear();
  restores ? Add(scenario::RestoreStream{config_.stream, config_.stream}) : Add(config_);
  List();
}

}  // namespace atrest::compare
