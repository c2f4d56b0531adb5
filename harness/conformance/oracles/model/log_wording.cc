#include "harness/conformance/oracles/model/log_wording.h"

#include <cctype>
#include <vector>

namespace atrest::oracle {
namespace {

// The words in lower case. Those with a digit are names and numbers, and are left out.
std::vector<std::string> PlainWordsOf(const std::string& line) {
  std::vector<std::string> words;
  std::string word;
  bool has_digit = false;
  for (const char letter : line + ' ') {
    const auto byte = static_cast<unsigned char>(letter);
    if (std::isspace(byte) != 0 || letter == '=' || letter == '(' || letter == ')') {
      if (!word.empty() && !has_digit) words.push_back(word);
      word.clear();
      has_digit = false;
    }
    has_digit = has_digit || std::isdigit(byte) != 0;
    if (std::isalpha(byte) != 0) word += static_cast<char>(std::tolower(byte));
  }
  return words;
}

}  // namespace

std::string WordingDifference(const std::string& expected, const std::string& seen) {
  std::vector<std::string> wanted = PlainWordsOf(expected);
  std::vector<std::string> logged = PlainWordsOf(seen);
  while (!wanted.empty() && !logged.empty() && wanted.back() == logged.back()) {
    wanted.pop_back();
    logged.pop_back();
  }
  if (wanted.empty() || logged.empty()) return "";
  std::string difference;
  for (const std::string& word : logged) difference += word + ' ';
  difference += "instead of";
  for (const std::string& word : wanted) difference += ' ' + word;
  return difference;
}

}  // namespace atrest::oracle
