#include "harness/conformance/oracles/model/jetstream/subjects.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdint>
#include <vector>

namespace atrest::oracle {
namespace {

std::string_view TakeToken(std::string_view& rest, char separator = '.') {
  const size_t end = std::min(rest.find(separator), rest.size());
  const std::string_view token = rest.substr(0, end);
  rest.remove_prefix(std::min(end + 1, rest.size()));
  return token;
}

bool IsFunction(std::string_view token) {
  const bool is_number =
      token.size() > 1 && token[0] == '$' && std::isdigit(static_cast<uint8_t>(token[1])) != 0;
  return is_number || token.starts_with("{{");
}

std::vector<uint32_t> NumbersIn(std::string_view text) {
  std::vector<uint32_t> numbers;
  for (const char* at = text.data(); at < text.data() + text.size();) {
    uint32_t number = 0;
    const auto parsed = std::from_chars(at, text.data() + text.size(), number);
    if (parsed.ec == std::errc()) numbers.push_back(number);
    at = std::max(parsed.ptr, at + 1);
  }
  return numbers;
}

// The documented hash of partition() is FNV-1a with 32 bits.
uint32_t PartitionHash(std::string_view text) {
  uint32_t hash = 2166136261U;
  for (const char c : text) hash = (hash ^ static_cast<uint8_t>(c)) * 16777619U;
  return hash;
}

std::optional<std::string> ApplyFunction(std::string_view token,
                                         const std::vector<std::string_view>& wildcards) {
  const auto calls = [&](std::string_view name) { return token.find(name) != token.npos; };
  const bool is_partition = calls("partition") || calls("Partition");
  const std::vector<uint32_t> numbers = NumbersIn(token);
  const size_t first = is_partition ? 1 : 0;
  if (numbers.size() <= first || numbers[0] == 0) return std::nullopt;
  std::string text;
  for (size_t i = first; i < numbers.size(); ++i) {
    if (numbers[i] == 0 || numbers[i] > wildcards.size()) return std::nullopt;
    text += wildcards[numbers[i] - 1];
  }
  if (is_partition) return std::to_string(PartitionHash(text) % numbers[0]);
  if (token[0] == '$' || calls("wildcard") || calls("Wildcard")) return text;
  return std::nullopt;
}

}  // namespace

bool MayOverlap(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty()) {
    const std::string_view one = TakeToken(a);
    const std::string_view other = TakeToken(b);
    if (one == ">" || other == ">" || IsFunction(one) || IsFunction(other)) return true;
    if (one != other && one != "*" && other != "*") return false;
  }
  return a.empty() && b.empty();
}

std::optional<std::string> MapSubject(std::string_view from, std::string_view to,
                                      std::string_view subject) {
  std::vector<std::string_view> wildcards;
  while (!from.empty()) {
    const std::string_view wanted = TakeToken(from);
    if (wanted == ">") break;
    const std::string_view token = TakeToken(subject);
    if (wanted == "*") wildcards.push_back(token);
  }
  std::string mapped;
  while (!to.empty()) {
    const std::string_view token = TakeToken(to);
    std::optional<std::string> part = std::string(token == ">" ? subject : token);
    if (IsFunction(token)) part = ApplyFunction(token, wildcards);
    if (!part || token == "*") return std::nullopt;
    mapped += (mapped.empty() ? "" : ".") + *part;
  }
  return mapped;
}

bool IsTopicOf(std::string_view filter, std::string_view topic) {
  if (topic.starts_with('$') && !filter.starts_with('$')) return false;
  // Levels may be empty, so the separators are counted.
  auto levels = std::ranges::count(topic, '/') + 1;
  for (auto wanted_levels = std::ranges::count(filter, '/') + 1; wanted_levels > 0;
       --wanted_levels, --levels) {
    const std::string_view wanted = TakeToken(filter, '/');
    if (wanted == "#") return true;
    const std::string_view level = TakeToken(topic, '/');
    if (levels == 0 || (wanted != "+" && wanted != level)) return false;
  }
  return levels == 0;
}

}  // namespace atrest::oracle
