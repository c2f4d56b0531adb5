#include "harness/conformance/cases/random/jetstream/feature_coverage.h"

#include <set>
#include <utility>
#include <variant>

namespace atrest::generate {

void FeatureCoverage::Note(const scenario::Scenario& scenario, size_t steps) {
  std::set<size_t> used;
  std::set<std::pair<size_t, size_t>> pairs;
  const scenario::Settings* previous = nullptr;
  // The stop that ends a scenario is no restart.
  for (size_t i = 0; i < steps && i + 1 < scenario.steps.size(); ++i) {
    for (const Feature feature : FeaturesOf(scenario.steps[i], previous)) {
      const auto index = static_cast<size_t>(feature);
      if (index < kFirstRestartFeature) {
        used.insert(index);
      } else {
        for (const size_t earlier : used) pairs.emplace(earlier, index - kFirstRestartFeature);
      }
    }
    if (const auto* start = std::get_if<scenario::Start>(&scenario.steps[i].action))
      previous = &start->settings;
  }
  for (const auto& [feature, restart] : pairs) ++counts_[feature][restart];
}

void FeatureCoverage::Add(const FeatureCoverage& other) {
  for (size_t feature = 0; feature < kFirstRestartFeature; ++feature) {
    for (size_t restart = 0; restart < kRestarts; ++restart)
      counts_[feature][restart] += other.counts_[feature][restart];
  }
}

uint64_t FeatureCoverage::Count(Feature feature, Feature restart) const {
  return counts_.at(static_cast<size_t>(feature))
      .at(static_cast<size_t>(restart) - kFirstRestartFeature);
}

}  // namespace atrest::generate
