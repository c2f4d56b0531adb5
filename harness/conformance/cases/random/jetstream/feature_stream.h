// The history of one stream that has a feature, for a caller that runs the server and shares it
// with other histories. Besides the steps of its feature, it has deletes, purges, limits, consumers
// and lookups. It avoids no known defect.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/features.h"
#include "harness/scenario/scenario.h"

namespace atrest::generate {
namespace history {
struct Draft;
}  // namespace history

class FeatureStream {
 public:
  // REQUIRES: the feature is kSchedules, kCounters or kBuckets, and the server has it.
  FeatureStream(std::string name, Feature feature, uint64_t seed, Release server);
  FeatureStream(FeatureStream&& other) noexcept;
  ~FeatureStream();

  // The steps of so many further actions. The first call begins with the creation of the stream.
  std::vector<scenario::Action> Continue(size_t actions, const std::string& payload_prefix);
  // Its files were damaged, so no later step may rely on the sequences that it has.
  void ForgetSequences();

 private:
  std::string name_;
  Feature feature_;
  std::unique_ptr<history::Draft> draft_;
};

}  // namespace atrest::generate
