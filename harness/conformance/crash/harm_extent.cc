#include "harness/conformance/crash/harm_extent.h"

#include <algorithm>
#include <string>

#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"

namespace atrest::crash {

HarmExtent::HarmExtent(const scenario::Scenario& workload) {
  for (const scenario::Step& step : workload.steps) {
    if (const auto* made = scenario::As<scenario::MakeStream>(step.action))
      block_bytes_ = std::max(block_bytes_, scenario::BlockBytesMax(*made));
    const auto* publish = scenario::As<scenario::Publish>(step.action);
    if (publish == nullptr) continue;
    for (const std::string& payload : publish->payloads)
      sizes_[PayloadDigest(payload)] = payload.size();
  }
}

void HarmExtent::Widen(const Violation& violation, bool is_first, verdict::Scope& scope) const {
  const size_t slash = violation.stream.find('/');
  if (is_first && slash != std::string::npos) {
    scope.stream = scenario::QualifiedStream(violation.stream.substr(0, slash),
                                             violation.stream.substr(slash + 1));
  }
  scope.has_other_streams = scope.has_other_streams || violation.has_other_streams;
  if (violation.lost.empty()) return;
  uint64_t bytes = 0;
  for (const uint64_t digest : violation.lost) {
    if (const auto size = sizes_.find(digest); size != sizes_.end()) bytes += size->second;
  }
  const bool fits = violation.lost.size() == 1 || bytes <= block_bytes_;
  const bool have_fitted = !scope.lost || scope.lost->fit_one_block;
  scope.lost = verdict::LostMessages{.fit_one_block = fits && have_fitted};
}

}  // namespace atrest::crash
