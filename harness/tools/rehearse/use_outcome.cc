#include "harness/tools/rehearse/use_outcome.h"

#include <algorithm>

namespace atrest::rehearse {

void Use::Record(const std::string& stream, const std::string& consumer, Probe probe) {
  Probe& known = probes.try_emplace({stream, consumer}, probe).first->second;
  if (known.result < probe.result) known = std::move(probe);
}

void Use::Fail(analysis::Finding finding) {
  if (!finding.stream.empty())
    Record(finding.stream, finding.consumer, {Probe::Result::kFailed, finding.id});
  const auto is_same = [&](const analysis::Finding& known) {
    return known.id == finding.id && known.stream == finding.stream &&
           known.consumer == finding.consumer;
  };
  if (std::ranges::none_of(findings, is_same)) findings.push_back(std::move(finding));
}

}  // namespace atrest::rehearse
