// The setting `partition` of a start: the channel names and wildcards that the server owns,
// separated by spaces. Specification: secured.md 1.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atrest::scenario {

inline constexpr char kNeedsPartitioning[] = "partitioning";
// The answer of a step whose request every running partition ignores.
inline constexpr char kNoPartitionAnswers[] = "(no partition answers)";

std::vector<std::string> PatternsOfPartition(const std::string& partition);
// A server without a partition owns every channel.
bool OwnsChannel(const std::optional<std::string>& partition, std::string_view channel);

}  // namespace atrest::scenario
