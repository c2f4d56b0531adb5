// Holds each reading against the streams and consumers that must exist, and against their settings.
#include <algorithm>

#include "harness/conformance/oracles/model/jetstream/definitions.h"
#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "harness/scenario/kinds.h"

namespace atrest::oracle {
namespace {

std::string ShownSetting(const std::string& value) { return value.empty() ? "none" : Show(value); }

// The stream whose contents the step asks for; null for any other step.
const std::string* StreamReadBy(const scenario::Action& action) {
  if (const auto* step = scenario::As<scenario::Read>(action)) return &step->channel;
  if (const auto* step = scenario::As<scenario::Fetch>(action)) return &step->stream;
  if (const auto* step = scenario::As<scenario::LookUp>(action)) return &step->stream;
  if (const auto* step = scenario::As<scenario::ListStream>(action)) return &step->stream;
  const auto* step = scenario::As<scenario::GetObject>(action);
  return step == nullptr ? nullptr : &step->stream;
}

}  // namespace

void JetstreamModel::FollowDefinitions(const scenario::Action& action,
                                       const verdict::Observation& seen) {
  const auto confirm = [&](const std::string& stream, const std::string& owner, bool may_change) {
    Held* held = Find({account_, stream});
    if (held == nullptr) return;
    if (seen.state && !seen.state->confirmed.empty() && !is_interrupted_) {
      held->stream.definitions().Adopt(owner, seen.state->confirmed);
    } else if (may_change) {
      held->stream.definitions().ForgetSettings(owner);
    }
  };
  if (const auto* step = scenario::As<scenario::MakeStream>(action))
    confirm(step->stream, "", false);
  if (const auto* step = scenario::As<scenario::UpdateStream>(action))
    confirm(step->stream, "", true);
  if (const auto* step = scenario::As<scenario::MakeConsumer>(action))
    confirm(step->stream, step->consumer, true);
  if (const auto* step = scenario::As<scenario::PauseConsumer>(action))
    confirm(step->stream, step->consumer, true);
  // A cluster confirms a restore before it has placed the consumers.
  const auto* restore = scenario::As<scenario::RestoreStream>(action);
  Held* held =
      restore != nullptr && nodes_.size() > 1 ? Find({account_, restore->stream}) : nullptr;
  if (held == nullptr) return;
  for (const std::string& consumer : held->stream.ConsumerNames())
    held->stream.definitions().NoteMissing(consumer);
}

void JetstreamModel::JudgeDefinitions(const verdict::StreamReading& reading) {
  Held* held = Find({account_, reading.stream});
  if (held == nullptr || held->access != Access::kReadable || !IsServed(1)) return;
  // A run that an earlier release has saved has no settings.
  if (reading.error.empty() && reading.settings.empty()) return;
  JudgeDefinition(*held, "", reading, reading.error);
  if (!reading.error.empty()) return;
  for (const std::string& consumer : held->stream.ConsumerNames()) {
    const auto withheld = reading.withheld.find(consumer);
    JudgeDefinition(*held, consumer, reading,
                    withheld == reading.withheld.end() ? "" : withheld->second);
  }
}

void JetstreamModel::JudgeDefinition(Held& held, const std::string& consumer,
                                     const verdict::StreamReading& reading,
                                     const std::string& error) {
  using verdict::Effect;
  JetstreamStream& stream = held.stream;
  const auto report = [&](const std::string& text, const std::string& symptom, Effect effect) {
    Objection objection = consumer.empty() ? AboutStream(stream.name(), "", text)
                                           : AboutConsumer(consumer, stream.name(), "", text);
    objection.evidence = error;
    objection.check = verdict::Check::kDefinitions;
    objection.impacts = stream.ImpactsOf(effect);
    objection.impacts.front().consumer = consumer;
    Report(consumer.empty() ? held.change : held.consumer_change, objection, stream.name());
    findings_.back().symptom = symptom;
    findings_.back().place = kReportedState;
  };
  const auto seen = reading.settings.find(consumer);
  if (!error.empty() && verdict::EffectOfError(error) == Effect::kNone) {
    report("does not report its state: " + error, kUnreadStateSymptom, Effect::kNone);
  } else if (!error.empty() || seen == reading.settings.end()) {
    if (stream.definitions().NoteMissing(consumer))
      report("no longer exists", "no longer exists",
             consumer.empty() ? Effect::kStreamLost : Effect::kConsumerLost);
  } else if (const auto change = stream.definitions().Adopt(consumer, seen->second)) {
    const std::string symptom = verdict::kChangedSetting + change->name;
    report(symptom + " from " + ShownSetting(change->from) + " to " + ShownSetting(change->to),
           symptom, Effect::kNone);
  }
}

std::optional<bool> JetstreamModel::Judges(const scenario::Action& action,
                                           const verdict::Observation& seen) {
  const auto follows = [&](const std::string& stream) {
    const Held* held = Find({account_, stream});
    if (held != nullptr) return held->access == Access::kReadable;
    // A stream that was deleted, or never created, must be absent.
    const auto former = contents_.former.find({account_, stream});
    return !contents_.streams.contains({account_, stream}) &&
           (former == contents_.former.end() || former->second);
  };
  if (const auto* check = scenario::As<scenario::CheckState>(action)) {
    return !is_silent_ && !is_interrupted_ && seen.state &&
           (check->write ||
            std::ranges::any_of(seen.state->streams, follows, &verdict::StreamReading::stream));
  }
  const std::string* stream = StreamReadBy(action);
  if (stream == nullptr) return std::nullopt;
  if (is_silent_ || !follows(*stream)) return false;
  const Held* held = Find({account_, *stream});
  if (held == nullptr) return true;
  const auto* fetch = scenario::As<scenario::Fetch>(action);
  const auto* read = std::get_if<verdict::Read>(&seen.outcome);
  return (fetch == nullptr || !held->stream.HasForgotten(fetch->consumer)) &&
         (IsServed(held->stream.config().replicas) || (read != nullptr && read->error.empty()));
}

}  // namespace atrest::oracle
