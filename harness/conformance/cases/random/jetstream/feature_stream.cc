#include "harness/conformance/cases/random/jetstream/feature_stream.h"

#include <utility>

#include "harness/conformance/cases/random/jetstream/actions.h"

namespace atrest::generate {
namespace {

HistoryOptions OptionsOfFeatureStream(Feature feature, Release server) {
  using enum Feature;
  HistoryOptions options{
      .messages = 120,
      .features = {feature, kHeaders, kLimits, kCompression, kUpdates, kDeletes, kErasure, kPurges,
                   kRollups, kConsumers, kLookUps, kRareOptions},
      .known_defects = true,
      .known_leaks = true,
      .server = server};
  // In any other stream, the generator would wait for some of these messages to expire.
  if (feature == kSchedules) options.features.insert(kMessageTtl);
  return options;
}

}  // namespace

FeatureStream::FeatureStream(std::string name, Feature feature, uint64_t seed, Release server)
    : name_(std::move(name)),
      feature_(feature),
      draft_(std::make_unique<history::Draft>(seed, OptionsOfFeatureStream(feature, server))) {
  draft_->features = UsableFeatures(draft_->options);
}

FeatureStream::FeatureStream(FeatureStream&& other) noexcept = default;
FeatureStream::~FeatureStream() = default;

std::vector<scenario::Action> FeatureStream::Continue(size_t actions,
                                                      const std::string& payload_prefix) {
  draft_->payload_prefix = payload_prefix;
  if (draft_->streams.empty()) history::CreateStreamWith(*draft_, name_, feature_);
  history::StreamState& stream = draft_->streams.front();
  for (; actions > 0; --actions) {
    // Otherwise few of its messages would be schedules.
    if (feature_ == Feature::kSchedules && draft_->Chance(25))
      history::PublishSchedule(*draft_, stream);
    history::ActOn(*draft_, stream);
  }
  std::vector<scenario::Action> steps;
  for (scenario::Step& step : std::exchange(draft_->steps, {}))
    steps.push_back(std::move(step.action));
  return steps;
}

void FeatureStream::ForgetSequences() {
  for (history::StreamState& stream : draft_->streams) stream.Forget();
}

}  // namespace atrest::generate
