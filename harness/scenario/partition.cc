#include "harness/scenario/partition.h"

#include <algorithm>
#include <sstream>

namespace atrest::scenario {
namespace {

bool PatternCoversChannel(std::string_view pattern, std::string_view channel) {
  while (pattern != ">") {
    const std::string_view wanted = pattern.substr(0, pattern.find('.'));
    const std::string_view given = channel.substr(0, channel.find('.'));
    if (wanted != "*" && wanted != given) return false;
    if (wanted == pattern || given == channel) return wanted == pattern && given == channel;
    pattern.remove_prefix(wanted.size() + 1);
    channel.remove_prefix(given.size() + 1);
  }
  return true;
}

}  // namespace

std::vector<std::string> PatternsOfPartition(const std::string& partition) {
  std::vector<std::string> patterns;
  std::istringstream words(partition);
  for (std::string word; words >> word;) patterns.push_back(word);
  return patterns;
}

bool OwnsChannel(const std::optional<std::string>& partition, std::string_view channel) {
  return !partition || std::ranges::any_of(PatternsOfPartition(*partition), [&](const auto& it) {
    return PatternCoversChannel(it, channel);
  });
}

}  // namespace atrest::scenario
