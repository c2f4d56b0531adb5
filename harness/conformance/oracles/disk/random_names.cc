#include "harness/conformance/oracles/disk/random_names.h"

#include <algorithm>
#include <string_view>

namespace atrest::disktruth {
namespace {

constexpr size_t kExtensionMax = 5;
constexpr size_t kLongNumberMin = 4;
constexpr size_t kJumbleMin = 8;

bool IsLowerCase(char c) { return c >= 'a' && c <= 'z'; }
bool IsUpperCase(char c) { return c >= 'A' && c <= 'Z'; }
bool IsDecimalDigit(char c) { return c >= '0' && c <= '9'; }
bool IsAlphanumeric(char c) { return IsLowerCase(c) || IsUpperCase(c) || IsDecimalDigit(c); }

// "spool", "Spool" or "SPOOL".
bool IsPlainWord(std::string_view text) {
  if (text.empty() || IsDecimalDigit(text.front())) return false;
  return std::ranges::all_of(text.substr(1), IsLowerCase) || std::ranges::all_of(text, IsUpperCase);
}

std::string MaskToken(const std::string& token, bool all_numbers) {
  const auto digits = static_cast<size_t>(std::ranges::count_if(token, IsDecimalDigit));
  if (token.size() >= kJumbleMin && !IsPlainWord(token)) return "*";
  if (digits == 0 || (digits < kLongNumberMin && !all_numbers)) return token;
  return std::string(token.begin(), std::ranges::find_if(token, IsDecimalDigit)) + "*";
}

}  // namespace

std::string MaskTemporaryName(const std::string& name) {
  const size_t dot = name.rfind('.');
  const bool has_extension = dot != std::string::npos && name.size() - dot <= kExtensionMax + 1 &&
                             IsPlainWord(name.substr(dot + 1));
  const std::string stem = has_extension ? name.substr(0, dot) : name;
  const size_t first = stem.starts_with('.') ? 1 : 0;
  const size_t end = stem.find_first_of(".-", first);
  const bool has_word = end != std::string::npos && IsPlainWord(stem.substr(first, end - first));
  return stem.substr(0, has_word ? end + 1 : first) + "*" + name.substr(stem.size());
}

std::string MaskRandomParts(const std::string& name, bool all_numbers) {
  std::string masked;
  for (auto begin = name.begin(); begin != name.end();) {
    const auto end = std::find_if_not(begin, name.end(), IsAlphanumeric);
    masked += MaskToken(std::string(begin, end), all_numbers);
    begin = std::find_if(end, name.end(), IsAlphanumeric);
    masked.append(end, begin);
  }
  return masked;
}

}  // namespace atrest::disktruth
