#include "harness/conformance/decide/shrink/jetstream/simpler_options.h"

#include <functional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "harness/conformance/decide/shrink/jetstream/streams.h"
#include "harness/scenario/kinds.h"

namespace atrest::shrink {
namespace {

using scenario::MakeConsumer;
using scenario::MakeStream;
using scenario::Scenario;

// Resets an option of the step, and returns whether that changed it.
using OptionReset = std::function<bool(scenario::Action&)>;

// An update counts as a MakeStream.
template <typename Kind>
Kind* StepAs(scenario::Action& action) {
  if constexpr (std::is_same_v<Kind, scenario::Publish>) {
    return std::get_if<Kind>(&action);
  } else {
    auto* step = std::get_if<scenario::JetstreamStep>(&action);
    if constexpr (std::is_same_v<Kind, MakeStream>) {
      if (auto* update = std::get_if<scenario::UpdateStream>(step)) return update;
    }
    return std::get_if<Kind>(step);
  }
}

template <typename Kind, typename Value>
OptionReset ToDefault(Value Kind::* member) {
  return [member](scenario::Action& action) {
    Kind* step = StepAs<Kind>(action);
    return step != nullptr && std::exchange(step->*member, Kind().*member) != Kind().*member;
  };
}

template <typename Value>
OptionReset InSources(Value scenario::StreamSource::* member) {
  return [member](scenario::Action& action) {
    auto* made = StepAs<MakeStream>(action);
    if (made == nullptr) return false;
    const MakeStream before = *made;
    if (made->mirror) (*made->mirror).*member = Value();
    for (scenario::StreamSource& source : made->sources) source.*member = Value();
    return *made != before;
  };
}

OptionReset WithoutHeaders(std::string prefix) {
  return [prefix = std::move(prefix)](scenario::Action& action) {
    auto* publish = StepAs<scenario::Publish>(action);
    const auto is_chosen = [&](const auto& header) {
      return prefix.empty() ? !header.first.starts_with("Nats-") : header.first.starts_with(prefix);
    };
    return publish != nullptr && std::erase_if(publish->headers, is_chosen) > 0;
  };
}

bool OneSourceOnly(scenario::Action& action) {
  auto* made = StepAs<MakeStream>(action);
  if (made == nullptr || made->sources.size() < 2) return false;
  made->sources.resize(1);
  return true;
}

bool OrdinaryQos(scenario::Action& action) {
  auto* publish = StepAs<scenario::MqttPublish>(action);
  if (publish == nullptr || publish->qos == 1) return false;
  publish->qos = 1;
  publish->release = true;
  return true;
}

void AppendResets(std::vector<OptionReset>& to, const std::vector<OptionReset>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

template <typename... Members>
std::vector<OptionReset> ToDefaults(Members... members) {
  return {ToDefault(members)...};
}

// What uses an option comes before the option.
std::vector<OptionReset> AllOptionResets() {
  std::vector<OptionReset> all = {
      WithoutHeaders(""),
      WithoutHeaders("Nats-Msg-Id"),
      WithoutHeaders("Nats-Rollup"),
      WithoutHeaders("Nats-TTL"),
      WithoutHeaders("Nats-Schedule"),
      WithoutHeaders("Nats-Expected"),
      ToDefault(&scenario::Publish::batch),
      OneSourceOnly,
      InSources(&scenario::StreamSource::transform_to),
      InSources(&scenario::StreamSource::filter),
      InSources(&scenario::StreamSource::start_sequence),
      InSources(&scenario::StreamSource::start_time),
      OrdinaryQos,
  };
  AppendResets(
      all,
      ToDefaults(&MakeStream::options, &MakeStream::description, &MakeStream::metadata,
                 &MakeStream::memory, &MakeStream::discard, &MakeStream::max_messages,
                 &MakeStream::max_messages_per_subject, &MakeStream::max_message_size,
                 &MakeStream::max_age_ms, &MakeStream::duplicate_window_ms,
                 &MakeStream::first_sequence, &MakeStream::delete_marker_ms, &MakeStream::allow_ttl,
                 &MakeStream::allow_schedules, &MakeStream::allow_rollup, &MakeStream::allow_direct,
                 &MakeStream::deny_delete, &MakeStream::deny_purge, &MakeStream::allow_atomic,
                 &MakeStream::allow_fast_batches, &MakeStream::async_persist, &MakeStream::sealed,
                 &MakeStream::republish, &MakeStream::transform, &MakeStream::compressed,
                 &MakeStream::retention, &MakeStream::replicas, &MakeStream::max_bytes));
  AppendResets(
      all,
      ToDefaults(&MakeConsumer::options, &MakeConsumer::description, &MakeConsumer::metadata,
                 &MakeConsumer::deliver, &MakeConsumer::filters, &MakeConsumer::start_sequence,
                 &MakeConsumer::ack_policy, &MakeConsumer::max_deliver,
                 &MakeConsumer::max_ack_pending, &MakeConsumer::memory, &MakeConsumer::replicas,
                 &MakeConsumer::ephemeral, &MakeConsumer::ack_wait_s));
  AppendResets(
      all, ToDefaults(&scenario::Purge::subject, &scenario::Purge::keep, &scenario::Purge::before,
                      &scenario::AckFetched::reply, &scenario::BackUpStream::consumers,
                      &scenario::PutObject::description, &scenario::PutObject::chunk_size,
                      &scenario::MqttPublish::retain, &scenario::MqttReceive::qos,
                      &scenario::MqttReceive::ack, &scenario::StepDown::consumer,
                      &scenario::Reload::changes, &scenario::BackUpStream::options,
                      &scenario::LookUp::by_time, &scenario::LookUp::filters,
                      &scenario::ListStream::subject));
  return all;
}

// A stream with subjects of its own gets its name as its only subject.
void UseNamesAsSubjects(Scenario& scenario) {
  const auto streams = StreamsOfSteps(scenario);
  std::set<std::string> changed;
  for (size_t at = 0; at < streams.size(); ++at) {
    scenario::Action& action = scenario.steps[at].action;
    if (auto* made = StepAs<MakeStream>(action); made != nullptr && !made->subjects.empty()) {
      made->subjects.clear();
      changed.insert(streams[at]);
    }
    auto* publish = StepAs<scenario::Publish>(action);
    if (publish != nullptr && changed.contains(streams[at]))
      publish->channel = streams[at].substr(streams[at].find(' ') + 1);
  }
}

}  // namespace

std::vector<Change> OptionResets(const Scenario& scenario) {
  std::vector<Change> changes;
  Scenario probe = scenario;
  for (const OptionReset& reset : AllOptionResets()) {
    bool is_used = false;
    for (scenario::Step& step : probe.steps) is_used = reset(step.action) || is_used;
    if (!is_used) continue;
    changes.emplace_back([reset](Scenario& changed) {
      for (scenario::Step& step : changed.steps) reset(step.action);
    });
  }
  changes.emplace_back(UseNamesAsSubjects);
  return changes;
}

}  // namespace atrest::shrink
