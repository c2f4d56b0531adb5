#include "harness/tools/analysis/brevity.h"

#include <algorithm>

#include "harness/base/text.h"

namespace atrest::analysis {

std::set<std::string> StreamsToList(const Analysis& analysis) {
  std::set<std::string> all;
  for (const StreamOutcome& stream : analysis.streams) all.insert(stream.name);
  if (all.size() <= kBriefRowsMax) return all;
  std::set<std::string> names;
  for (const Finding& finding : analysis.findings) {
    if (!IsSafe(finding.effect) && all.contains(finding.stream) && names.size() < kBriefRowsMax)
      names.insert(finding.stream);
  }
  return names;
}

std::string UnlistedText(size_t count, const std::string& noun) {
  return "Not listed: " + Counted(count, noun) + ". Add --verbose or --json to see all.";
}

std::string WithShortLists(const std::string& text) {
  constexpr size_t kItemsMax = 8;
  constexpr char kDigits[] = "0123456789";
  std::string shortened;
  size_t items = 0;
  for (size_t at = 0; at < text.size();) {
    const size_t begin = std::min(text.find_first_of(kDigits, at), text.size());
    const size_t end = std::min(text.find_first_not_of(kDigits, begin), text.size());
    const std::string between = text.substr(at, begin - at);
    if (between == ", ") {
      ++items;
    } else if (between != " to ") {
      if (items >= kItemsMax && !between.starts_with(" and more")) shortened += " and more";
      items = 0;
    }
    if (items < kItemsMax) shortened += text.substr(at, end - at);
    at = end;
  }
  return items >= kItemsMax ? shortened + " and more" : shortened;
}

}  // namespace atrest::analysis
