#include "harness/tools/analysis/jetstream/release_findings.h"

#include <algorithm>
#include <utility>

#include "harness/base/text.h"
#include "harness/tools/analysis/finding_kinds.h"

namespace atrest::analysis::jetstream {

void FindingsByRelease::Add(Findings findings) {
  is_never_safe_ = is_never_safe_ && AnswerOf(findings) == Answer::kNotSafe;
  for (Finding& finding : findings) {
    const auto [position, is_new] = positions_.try_emplace(
        {finding.id, finding.consumer, finding.file, finding.cause}, entries_.size());
    if (is_new) {
      entries_.push_back({std::move(finding), {added_}});
      continue;
    }
    Entry& entry = entries_[position->second];
    if (entry.ranges.back() != added_) entry.ranges.push_back(added_);
    entry.finding.messages = std::max(entry.finding.messages, finding.messages);
    if (IsSafe(entry.finding.effect) || finding.effect == Effect::kNoStart) {
      entry.finding.effect = finding.effect;
    }
  }
  ++added_;
}

std::string FindingsByRelease::ReleasesOf(const Entry& entry) const {
  std::vector<std::string> spans;
  for (size_t first = 0; first < entry.ranges.size();) {
    size_t last = first;
    while (last + 1 < entry.ranges.size() && entry.ranges[last + 1] == entry.ranges[last] + 1)
      ++last;
    spans.push_back(ToText({ranges_[entry.ranges[first]].first, ranges_[entry.ranges[last]].last}));
    first = last + 1;
  }
  return Join(spans, " and ");
}

Findings FindingsByRelease::Combined() && {
  Findings findings;
  for (Entry& entry : entries_) {
    if (entry.ranges.size() < added_) {
      entry.finding.cause += " This applies to " + ReleasesOf(entry) + ".";
      entry.finding.depends_on_release =
          !is_never_safe_ && (!IsSafe(entry.finding.effect) || Has(entry.finding, kExposes));
    }
    findings.push_back(std::move(entry.finding));
  }
  return findings;
}

}  // namespace atrest::analysis::jetstream
