#include "harness/base/text_peeling.h"

#include "reference/base/saved_text.h"

namespace atrest::keys {
namespace {

constexpr std::string_view kNoBreakSpace = "\u00a0";

}  // namespace

std::optional<std::string> FromUtf16(std::string_view text) {
  if (!text.starts_with("\xFF\xFE") && !text.starts_with("\xFE\xFF")) return std::nullopt;
  const auto saved = SavedText(text);
  return saved.ok() ? std::optional(saved.value()) : std::nullopt;
}

std::optional<std::string> WithoutBom(std::string_view text) {
  if (!text.starts_with("\xEF\xBB\xBF")) return std::nullopt;
  return std::string(text.substr(3));
}

std::optional<std::string> WithoutLineEnd(std::string_view text) {
  const size_t size = text.size();
  if (text.ends_with("\r\n")) return std::string(text.substr(0, size - 2));
  if (text.ends_with('\n') || text.ends_with('\r')) return std::string(text.substr(0, size - 1));
  return std::nullopt;
}

std::optional<std::string> WithoutBlanks(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n\v\f";
  std::string_view rest = text;
  for (size_t before = 0; before != rest.size();) {
    before = rest.size();
    while (!rest.empty() && kBlanks.find(rest.front()) != std::string_view::npos)
      rest.remove_prefix(1);
    while (!rest.empty() && kBlanks.find(rest.back()) != std::string_view::npos)
      rest.remove_suffix(1);
    if (rest.starts_with(kNoBreakSpace)) rest.remove_prefix(kNoBreakSpace.size());
    if (rest.ends_with(kNoBreakSpace)) rest.remove_suffix(kNoBreakSpace.size());
  }
  if (rest.size() == text.size()) return std::nullopt;
  return std::string(rest);
}

std::optional<std::string> WithoutQuotes(std::string_view text) {
  if (text.size() < 2 || text.front() != text.back()) return std::nullopt;
  if (text.front() != '"' && text.front() != '\'') return std::nullopt;
  return std::string(text.substr(1, text.size() - 2));
}

}  // namespace atrest::keys
