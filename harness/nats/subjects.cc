#include "harness/nats/subjects.h"

#include <algorithm>
#include <array>
#include <charconv>

namespace atrest::nats {

std::string_view TakeToken(std::string_view& subject) {
  const std::string_view token = subject.substr(0, subject.find('.'));
  subject.remove_prefix(std::min(subject.size(), token.size() + 1));
  return token;
}

std::vector<std::string> TokensOfSubject(std::string_view subject) {
  std::vector<std::string> tokens(static_cast<size_t>(std::ranges::count(subject, '.')) + 1);
  for (std::string& token : tokens) token = TakeToken(subject);
  return tokens;
}

bool IsWellFormedSubject(std::string_view subject) {
  const std::vector<std::string> tokens = TokensOfSubject(subject);
  return subject.find_first_of(" \t\r\n\f") == std::string_view::npos &&
         !std::ranges::contains(tokens, "") &&
         std::count(tokens.begin(), tokens.end() - 1, ">") == 0;
}

bool HasWildcardToken(std::string_view subject) {
  return std::ranges::any_of(TokensOfSubject(subject),
                             [](const std::string& it) { return it == "*" || it == ">"; });
}

bool FilterMatches(std::string_view filter, std::string_view subject,
                   std::vector<std::string_view>* wildcards) {
  if (filter.empty() && !subject.empty()) filter = ">";
  while (!filter.empty() && !subject.empty()) {
    const std::string_view wanted = TakeToken(filter);
    const std::string_view token = wanted == ">" ? subject : TakeToken(subject);
    if (wanted != ">" && wanted != "*") {
      if (wanted != token) return false;
      continue;
    }
    if (wildcards != nullptr) wildcards->push_back(token);
    if (wanted == ">") return true;
  }
  return filter.empty() && subject.empty();
}

bool SubjectsOverlap(std::string_view a, std::string_view b) {
  const std::vector<std::string> left = TokensOfSubject(a);
  const std::vector<std::string> right = TokensOfSubject(b);
  for (size_t i = 0; i < std::min(left.size(), right.size()); ++i) {
    if (left[i] == ">" || right[i] == ">") return true;
    if (left[i] != "*" && right[i] != "*" && left[i] != right[i]) return false;
  }
  return left.size() == right.size();
}

bool CoversSubject(std::string_view wide, std::string_view narrow) {
  const std::vector<std::string> outer = TokensOfSubject(wide);
  const std::vector<std::string> inner = TokensOfSubject(narrow);
  for (size_t i = 0; i < std::min(outer.size(), inner.size()); ++i) {
    if (outer[i] == ">") return true;
    if (inner[i] == ">" || (outer[i] != "*" && outer[i] != inner[i])) return false;
  }
  return outer.size() == inner.size();
}

// $JS.ACK.[DOMAIN.ACCOUNT.]STREAM.CONSUMER.DELIVERIES.SEQUENCE.CONSUMER-SEQUENCE.TIME.PENDING
// Further tokens may follow the long form.
std::optional<AckSubject> ParseAckSubject(std::string_view subject) {
  constexpr int kShortTokens = 9;
  constexpr int kLongTokens = 11;
  const auto tokens = std::ranges::count(subject, '.') + 1;
  if (!subject.starts_with("$JS.ACK.") || (tokens != kShortTokens && tokens < kLongTokens))
    return std::nullopt;
  for (int names = tokens == kShortTokens ? 4 : 6; names > 0; --names) TakeToken(subject);
  std::array<std::optional<uint64_t>, 5> numbers;
  for (std::optional<uint64_t>& number : numbers) {
    const std::string_view token = TakeToken(subject);
    uint64_t value = 0;
    const auto [end, error] = std::from_chars(token.data(), token.data() + token.size(), value);
    if (error == std::errc() && end == token.data() + token.size()) number = value;
  }
  const auto [deliveries, sequence, consumer_sequence, time, pending] = numbers;
  if (!deliveries || !sequence || !pending) return std::nullopt;
  return AckSubject{*deliveries, *sequence, *pending, consumer_sequence.value_or(0)};
}

}  // namespace atrest::nats
