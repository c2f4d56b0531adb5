#include "harness/stores/keys/known_key.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/base/text_peeling.h"
#include "reference/base/utf8.h"

namespace atrest::keys {
namespace {

using Brackets = std::pair<std::string_view, std::string_view>;

constexpr size_t kSecretBytesMin = 3;
constexpr size_t kKnownKeyBytesMax = 256;
constexpr size_t kNowhere = std::string_view::npos;

// These enclose an expression.
constexpr Brackets kTemplateBrackets[] = {{"${{", "}}"}, {"{{", "}}"}, {"${", "}"},  {"$(", ")"},
                                          {"{%", "%}"},  {"<%", "%>"}, {"<<", ">>"}, {"((", "))"},
                                          {"[[", "]]"},  {"#{", "}#"}, {"#{", "}"},  {"%{", "}"}};
// These count only around words.
constexpr Brackets kVariableBrackets[] = {{"$env:", ""}, {"$", ""},  {"%(", ")s"},   {"%", "%"},
                                          {"@@", "@@"},  {"@", "@"}, {"__", "__"},   {"{", "}"},
                                          {"`", "`"},    {"<", ">"}, {"vault:", ""}, {"op://", ""},
                                          {"ref+", ""},  {"[", "]"}};

// A placeholder consists of these words, and has at least one of the first list.
constexpr std::string_view kRequests[] = {
    "change",   "replace",     "insert", "enter",  "fill",      "your",  "here",   "todo",
    "tbd",      "fixme",       "setme",  "notset", "unset",     "dummy", "sample", "example",
    "redacted", "placeholder", "null",   "nil",    "undefined", "none"};
constexpr std::string_view kFillers[] = {
    "a",      "an",        "the",       "me",         "my",    "it",     "this",       "in",
    "on",     "to",        "be",        "d",          "with",  "for",    "before",     "please",
    "now",    "put",       "goes",      "own",        "real",  "actual", "random",     "strong",
    "secure", "long",      "super",     "very",       "new",   "old",    "prev",       "default",
    "key",    "secret",    "password",  "passphrase", "value", "string", "enc",        "encryption",
    "js",     "jetstream", "nats",      "streaming",  "stan",  "prod",   "production", "deploy",
    "use",    "char",      "character", "byte",       "bit",   "s",      "base",       "hex",
    "aes",    "chacha"};
// The manual of nats-server shows this key.
constexpr std::string_view kDocumentedKey = "6dYfBV0zzEkR3vxZCNjxmnVh/aIqgid1";

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsUpper(char c) { return c >= 'A' && c <= 'Z'; }
bool IsLower(char c) { return c >= 'a' && c <= 'z'; }
bool IsLetter(char c) { return IsUpper(c) || IsLower(c); }
bool IsInName(char c) { return IsLetter(c) || IsDigit(c) || c == '_' || c == '.'; }
bool IsSeparator(char c) { return std::string_view(" _-.,:/#").find(c) != kNowhere; }

// Whether TEXT looks like names or prose. Random text changes often between cases and digits.
bool IsWords(std::string_view text) {
  constexpr size_t kChangesMax = 2;
  constexpr ptrdiff_t kDigitsMax = 4;
  constexpr size_t kWordBytesMax = 15;
  const auto is_allowed = [](char c) { return IsLetter(c) || IsDigit(c) || IsSeparator(c); };
  if (!std::ranges::all_of(text, is_allowed)) return false;
  const std::string lower = ToLower(text);
  for (const char* word : {"_key", "-key", " key", "secret"}) {
    if (lower.find(word) != kNowhere) return true;
  }
  if (text.ends_with("Key")) return true;
  size_t humps = 0;
  size_t numbers = 0;
  for (size_t i = 1; i < text.size(); ++i) {
    const bool starts_word = i + 1 < text.size() && IsLower(text[i + 1]);
    if (IsUpper(text[i]) && IsUpper(text[i - 1]) && starts_word) return false;
    if (IsUpper(text[i]) && IsLower(text[i - 1]) && !starts_word) return false;
    if (IsLower(text[i - 1]) && IsUpper(text[i])) ++humps;
    if (IsLetter(text[i - 1]) && IsDigit(text[i])) ++numbers;
  }
  const bool has_lower = std::ranges::any_of(text, IsLower);
  const bool has_both_cases = has_lower && std::ranges::any_of(text, IsUpper);
  const bool has_words = text.find_first_of(" _-./") != kNowhere || !has_lower;
  return humps + numbers <= kChangesMax && (numbers == 0 || !has_both_cases) &&
         std::ranges::count_if(text, IsDigit) <= kDigitsMax &&
         (has_words || text.size() <= kWordBytesMax || lower.ends_with("key"));
}

// Whether the text in a template begins with a name, which a default value or arguments may follow.
bool BeginsWithName(std::string_view text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(" .-=@$(")));
  return !text.empty() && IsWords(text.substr(0, text.find_first_of(" :|[(")));
}

// Whether TEXT has a template, and nothing beside its templates that could be a secret.
bool IsTemplate(std::string text) {
  bool has_template = false;
  for (const auto& [open, close] : kTemplateBrackets) {
    for (size_t begin = text.find(open); begin != kNowhere; begin = text.find(open)) {
      const size_t inner = begin + open.size();
      const size_t end = text.find(close, inner + 1);
      if (end == kNowhere) break;
      const std::string content = text.substr(inner, end - inner);
      // A random key is hardly ever enclosed in this way.
      const bool is_evident = begin == 0 && end + close.size() == text.size() &&
                              (close.size() > 1 || std::ranges::all_of(content, IsInName));
      if (!is_evident && !BeginsWithName(content)) break;
      text.replace(begin, end + close.size() - begin, " ");
      has_template = true;
    }
  }
  // A nested or an escaped template leaves these.
  std::erase_if(text, [](char c) { return c == '}' || c == ')' || c == '$' || c == '\\'; });
  return has_template && IsWords(text);
}

// Whether TEXT joins words and variables in capitals, as prod-$JS_KEY and $A$B do.
bool JoinsVariables(std::string text) {
  const size_t first = text.find('$');
  if (first == kNowhere || (first > 0 && !IsSeparator(text[first - 1]))) return false;
  for (size_t at = first; at != kNowhere; at = text.find('$')) {
    const std::string name = text.substr(at + 1, text.find_first_of("$ -.:/", at + 1) - at - 1);
    if (name.empty() || !IsUpper(name.front()) || std::ranges::any_of(name, IsLower)) return false;
    text[at] = ' ';
  }
  return IsWords(text);
}

std::optional<KnownKey> KindOfBracketed(std::string_view text) {
  // Several tools escape a dollar sign in one of these ways.
  if (text.starts_with("$$") || text.starts_with("\\$")) text.remove_prefix(1);
  for (const auto& [open, close] : kVariableBrackets) {
    if (text.size() <= open.size() + close.size() || !text.starts_with(open) ||
        !text.ends_with(close))
      continue;
    const std::string_view inner =
        text.substr(open.size(), text.size() - open.size() - close.size());
    if (!IsWords(inner) || (open == "$" && !IsLetter(inner.front()) && inner.front() != '_'))
      continue;
    return open == "<" || open == "[" ? KnownKey::kPlaceholder : KnownKey::kUnexpanded;
  }
  return std::nullopt;
}

bool IsPlaceholder(std::string_view text) {
  constexpr ptrdiff_t kDigitsMax = 4;
  constexpr size_t kMaskBytesMin = 3;
  if (text == kDocumentedKey) return true;
  if (text.size() >= kMaskBytesMin && text.find_first_not_of("xX*.-") == kNowhere) return true;
  std::string letters = ToLower(text);
  std::erase_if(letters, [](char c) { return IsDigit(c) || IsSeparator(c) || c == '!'; });
  if (std::ranges::count_if(text, IsDigit) > kDigitsMax) return false;
  // What each prefix of the letters consists of.
  enum Prefix { kOtherText, kOnlyFillers, kHasRequest };
  std::vector<Prefix> prefixes(letters.size() + 1, kOtherText);
  // The name of a variable, such as JS_KEY, has lost its dollar sign.
  const bool is_name = text.ends_with("_KEY") && std::ranges::none_of(text, IsLower);
  prefixes.front() = is_name ? kHasRequest : kOnlyFillers;
  for (size_t at = 0; at < letters.size(); ++at) {
    if (prefixes[at] == kOtherText) continue;
    const auto extend = [&](std::string_view word, Prefix kind) {
      if (letters.compare(at, word.size(), word) == 0)
        prefixes[at + word.size()] = std::max(prefixes[at + word.size()], kind);
    };
    for (const std::string_view word : kRequests) extend(word, kHasRequest);
    for (const std::string_view word : kFillers) extend(word, prefixes[at]);
  }
  return prefixes.back() == kHasRequest;
}

}  // namespace

std::optional<KnownKey> WhyKnown(const stores::Secret& key) {
  if (key.view().size() > kKnownKeyBytesMax) return std::nullopt;
  std::string text(AsText(key.view()));
  for (const auto peel : {WithoutBom, WithoutLineEnd, WithoutBlanks, WithoutQuotes})
    text = peel(text).value_or(text);
  if (IsTemplate(text) || JoinsVariables(text)) return KnownKey::kUnexpanded;
  if (IsPlaceholder(text)) return KnownKey::kPlaceholder;
  return !text.empty() && key.view().size() < kSecretBytesMin ? KnownKey::kShort
                                                              : KindOfBracketed(text);
}

bool IsWipedKey(const stores::Secret& key) {
  return !key.empty() && AsText(key.view()).find_first_not_of('x') == kNowhere;
}

Status CheckIsSecret(const stores::Secret& key) {
  const std::optional<KnownKey> kind = IsWipedKey(key) ? KnownKey::kPlaceholder : WhyKnown(key);
  if (!kind) return {};
  return {Code::kInvalid, "the key is " + std::string(Describe(*kind)) +
                              ", which anybody can guess, so the data would fail an audit; use a "
                              "secret key"};
}

const char* Describe(KnownKey kind) {
  if (kind == KnownKey::kShort) return "a text of only one or two bytes";
  return kind == KnownKey::kUnexpanded ? "an unexpanded variable or template" : "a placeholder";
}

}  // namespace atrest::keys
