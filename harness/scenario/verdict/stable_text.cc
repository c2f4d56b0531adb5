#include "harness/scenario/verdict/stable_text.h"

#include <algorithm>
#include <cctype>
#include <sstream>
#include <string_view>

#include "harness/scenario/verdict/message_pattern.h"

namespace atrest::verdict {
namespace {

// Ports, times, checksums and nonces are long, whereas counts and sequences are short. The names
// that a server makes up, as for the consumers of MQTT, are long and mix both cases.
bool LooksRandom(std::string_view token) {
  constexpr size_t kNumberMin = 5;
  constexpr size_t kNameMin = 8;
  if (token.starts_with("0x")) token.remove_prefix(2);
  if (token.find_first_not_of("0123456789abcdef") == token.npos) return token.size() >= kNumberMin;
  const auto is_small = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  const auto digits =
      static_cast<size_t>(std::ranges::count_if(token, [](char c) { return c <= '9'; }));
  return token.size() >= kNameMin &&
         (digits >= kNumberMin || (std::ranges::any_of(token, is_small) &&
                                   std::ranges::any_of(token.substr(1), is_capital)));
}

std::string WithoutRandomTokens(std::string_view word) {
  const auto is_part = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  std::string kept;
  while (!word.empty()) {
    const auto size = static_cast<size_t>(std::ranges::find_if_not(word, is_part) - word.begin());
    const std::string_view token = word.substr(0, std::max<size_t>(size, 1));
    // The payloads of a series end in their number.
    kept += LooksRandom(token) && !kept.ends_with('#') ? "*" : token;
    word.remove_prefix(token.size());
  }
  return kept;
}

// Quoted bytes that are not text, such as a ciphertext.
void EraseQuotedBytes(std::string& message) {
  for (size_t open = message.find('"'); open != std::string::npos;) {
    size_t close = open + 1;
    while (close < message.size() && message[close] != '"') close += message[close] == '\\' ? 2 : 1;
    if (message.find("\\x", open) < close) {
      message.erase(open + 1, close - open - 1);
      close = open + 1;
    }
    open = message.find('"', close + 1);
  }
}

// Any node may lead, a repetition has longer time limits, and Raft groups have random names.
std::string StableWord(const std::string& previous, const std::string& word) {
  if (previous == "node" || previous == "within") return "*";
  if (word.contains("/_js_/")) return MessagePattern(word);
  const size_t store = word.find("/jetstream/");
  return WithoutRandomTokens(store == std::string::npos ? word : word.substr(store));
}

}  // namespace

std::string StableText(std::string text) {
  EraseQuotedBytes(text);
  std::istringstream words(text);
  std::string stable;
  for (std::string previous, word; words >> word; previous = word)
    stable += StableWord(previous, word) + ' ';
  return stable;
}

}  // namespace atrest::verdict
