#include "harness/tools/copies/jetstream/doubtful_messages.h"

#include <algorithm>

#include "harness/base/text.h"
#include "harness/stores/jetstream/stream_rules.h"

namespace atrest::rescue {

using stores::jetstream::Doubts;

std::vector<std::string> KeptWarnings(const Doubts& doubts, const std::string& configuration) {
  const stores::jetstream::StreamRules rules = stores::jetstream::RulesOf(configuration);
  std::vector<std::string> warnings;
  for (const auto& [doubt, messages] : doubts) {
    std::string& text = warnings.emplace_back("kept " + LostRangesText(messages.Ranges()) +
                                              ". The doubt about each: " + Explain(doubt));
    if (IsWeak(doubt)) continue;
    if (rules.max_messages > 0 || rules.max_bytes > 0)
      text += ". It counts against the stream's limits, and can displace an older message";
    text += ". To leave such messages out, use the output of `atrest rescue` as the source";
  }
  return warnings;
}

}  // namespace atrest::rescue
