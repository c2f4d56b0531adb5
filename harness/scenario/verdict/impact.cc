#include "harness/scenario/verdict/impact.h"

namespace atrest::verdict {

void MeasurePosition(const std::set<uint64_t>& others, uint64_t bytes, uint64_t block_bytes,
                     Impact& impact) {
  const std::vector<uint64_t>& harmed = impact.sequences;
  if (harmed.empty()) return;
  const auto next = others.lower_bound(harmed.front());
  // Messages that return fill the gaps between others.
  const bool is_consecutive =
      next == others.end() || *next > harmed.back() || impact.effect == Effect::kMessagesBack;
  if (harmed.size() == 1) impact.bounds.insert({"one_message", "one_block"});
  if (is_consecutive && bytes <= block_bytes) impact.bounds.insert("one_block");
  if (others.empty() || *others.begin() > harmed.back()) impact.bounds.insert("oldest");
  if (next == others.end()) impact.bounds.insert("newest");
  if (others.upper_bound(harmed.back()) != others.end()) impact.bounds.insert("not_newest");
}

// Observations hold an error of the API as text that ends with its number.
Effect EffectOfError(const std::string& error) {
  if (error.ends_with("(10059)")) return Effect::kStreamLost;
  return error.ends_with("(10014)") ? Effect::kConsumerLost : Effect::kNone;
}

}  // namespace atrest::verdict
