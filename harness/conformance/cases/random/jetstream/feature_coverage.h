// Counts which features of JetStream were in use when a server was stopped, killed, upgraded or
// given another cipher or key. Defects of encrypted stores mostly need such a pair.
// It is plain data of fixed size, so that processes can pass it to each other.
// Threads: values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "harness/conformance/cases/random/jetstream/features.h"
#include "harness/scenario/scenario.h"

namespace atrest::generate {

class FeatureCoverage {
 public:
  // Records the first `steps` steps of `scenario`.
  void Note(const scenario::Scenario& scenario, size_t steps);
  void Add(const FeatureCoverage& other);

  // The number of scenarios in which `restart` came after a use of `feature`. `restart` must be
  // kFirstRestartFeature or a later feature, and `feature` an earlier one.
  uint64_t Count(Feature feature, Feature restart) const;

 private:
  static constexpr size_t kRestarts = kFeatureCount - kFirstRestartFeature;
  std::array<std::array<uint64_t, kRestarts>, kFirstRestartFeature> counts_{};
};

}  // namespace atrest::generate
