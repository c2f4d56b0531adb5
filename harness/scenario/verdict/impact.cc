#include "harness/scenario/verdict/impact.h"

#include <algorithm>

namespace atrest::verdict {

void MeasurePosition(const std::set<uint64_t>& others, uint64_t bytes, uint64_t block_bytes,
                     Impact& impact) {
  const std::vector<uint64_t>& harmed = impact.sequences;
  if (harmed.empty()) return;
  const auto next = others.lower_bound(harmed.front());
  // Messages that return fill the gaps between others.
  const bool is_consecutive =
      next == others.end() || *next > harmed.back() || impact.effect == Effect::kMessagesBack;
  if (harmed.size() == 1) impact.bounds.insert({Bound::kOneMessage, Bound::kOneBlock});
  if (is_consecutive && bytes <= block_bytes) impact.bounds.insert(Bound::kOneBlock);
  if (others.empty() || *others.begin() > harmed.back()) impact.bounds.insert(Bound::kOldest);
  if (next == others.end()) impact.bounds.insert(Bound::kNewest);
  if (others.upper_bound(harmed.back()) != others.end()) impact.bounds.insert(Bound::kNotNewest);
}

bool IsLoss(const Impact& impact) {
  constexpr Effect kLosses[] = {Effect::kStreamLost, Effect::kStreamUnavailable,
                                Effect::kConsumerLost, Effect::kMessagesLost,
                                Effect::kMessagesNotFound};
  return !impact.may_be_late && std::ranges::contains(kLosses, impact.effect);
}

// Observations hold an error of the API as text that ends with its number.
Effect EffectOfError(const std::string& error) {
  if (error.ends_with("(10059)")) return Effect::kStreamLost;
  return error.ends_with("(10014)") ? Effect::kConsumerLost : Effect::kNone;
}

}  // namespace atrest::verdict
