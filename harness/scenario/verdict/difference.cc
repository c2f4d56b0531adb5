#include "harness/scenario/verdict/difference.h"

#include <algorithm>
#include <cctype>
#include <string_view>
#include <utility>
#include <vector>

namespace atrest::verdict {
namespace {

// As the expectations of log lines say it; several lines stand between "; ".
constexpr std::string_view kExpected = " lines are expected to say ";
constexpr std::string_view kSeen = ", but say ";
constexpr std::string_view kNextLine = "; ";

using Words = std::vector<std::string>;

// Of the first line in LINES, in small letters; those with a digit in them are names and numbers,
// and left out.
Words WordsOf(std::string_view lines) {
  Words words;
  std::string word;
  bool has_digit = false;
  const auto end = [&] {
    if (!word.empty() && !has_digit) words.push_back(word);
    word.clear();
    has_digit = false;
  };
  for (const char letter : lines.substr(0, lines.find(kNextLine))) {
    const auto byte = static_cast<unsigned char>(letter);
    const bool parts = std::isspace(byte) != 0 || letter == '=' || letter == '(' || letter == ')';
    if (parts) end();
    has_digit = has_digit || std::isdigit(byte) != 0;
    if (std::isalpha(byte) != 0) word += static_cast<char>(std::tolower(byte));
  }
  end();
  return words;
}

std::string Joined(const Words& words) {
  std::string text;
  for (const std::string& word : words) text += word + ' ';
  return text;
}

// Of a message that a log line has other words: those that it was expected to have and those that
// it has, without what both end with, which is the cause that they name.
std::string WordingIn(std::string_view message) {
  const size_t expected = message.find(kExpected);
  if (expected == std::string_view::npos) return "";
  const size_t seen = message.find(kSeen, expected);
  if (seen == std::string_view::npos) return "";
  const size_t from = expected + kExpected.size();
  Words wanted = WordsOf(message.substr(from, seen - from));
  Words got = WordsOf(message.substr(seen + kSeen.size()));
  while (!wanted.empty() && !got.empty() && wanted.back() == got.back()) {
    wanted.pop_back();
    got.pop_back();
  }
  return wanted.empty() || got.empty() ? "" : "words: " + Joined(wanted) + "/ " + Joined(got);
}

}  // namespace

std::string DifferenceIn(const std::string& message) {
  const auto has = [&](std::string_view text) { return message.find(text) != std::string::npos; };
  const bool counts_otherwise =
      has("the nonce counter ") || has("expected a nonce with the counter ");
  return counts_otherwise ? "nonces" : WordingIn(message);
}

}  // namespace atrest::verdict
