#include "harness/base/redactor.h"

#include <algorithm>
#include <cctype>

#include "harness/base/unescaped_text.h"

namespace atrest {
namespace {

using TextRange = std::pair<size_t, size_t>;

// A shorter part of a secret would often occur by chance.
constexpr size_t kGramBytes = 6;
constexpr size_t kNowhere = std::string_view::npos;

bool IsWordByte(unsigned char c) { return std::isalnum(c) != 0; }
bool IsDigitByte(unsigned char c) { return std::isdigit(c) != 0; }
bool IsLetterByte(unsigned char c) { return std::isalpha(c) != 0; }

bool EndsWordAt(std::string_view text, size_t at) {
  return at == text.size() || !IsWordByte(static_cast<unsigned char>(text[at]));
}

size_t CommonPrefixSize(std::string_view a, std::string_view b) {
  return static_cast<size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
}

uint64_t PackedGram(std::string_view text, size_t at) {
  uint64_t bytes = 0;
  for (const char c : text.substr(at, kGramBytes))
    bytes = bytes << 8 | static_cast<unsigned char>(c);
  return bytes;
}

// Long text is unusual, and so is shorter text with features that words lack: a digit beside a
// letter, a capital within a word, or a rare symbol. "JetStream" and "chacha20" are ordinary.
bool IsUnusualText(std::string_view text) {
  constexpr size_t kScoreMin = 16;
  constexpr size_t kFeatureScore = 5;
  constexpr std::string_view kRareSymbols = "!#%&;?@^`|~";
  size_t score = text.size();
  unsigned char last = ' ';
  for (const char byte : text) {
    const auto c = static_cast<unsigned char>(byte);
    const bool changes_kind =
        IsWordByte(last) && IsWordByte(c) && IsDigitByte(last) != IsDigitByte(c);
    const bool is_inner_capital = std::islower(last) != 0 && std::isupper(c) != 0;
    if (changes_kind || is_inner_capital || c >= 0x80 || kRareSymbols.find(byte) != kNowhere)
      score += kFeatureScore;
    last = c;
  }
  return score >= kScoreMin;
}

bool HasLetterAndDigit(std::string_view text) {
  return std::ranges::any_of(text, IsDigitByte) && std::ranges::any_of(text, IsLetterByte);
}

// Returns the last bytes of the line that `text` ends with, in lower case.
std::string LoweredContext(std::string_view text) {
  constexpr size_t kContextMax = 80;
  text.remove_prefix(text.size() - std::min(text.size(), kContextMax));
  std::string line(text.substr(text.rfind('\n') + 1));
  for (char& c : line) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return line;
}

bool MentionsLogin(std::string_view context) {
  constexpr std::string_view kMentions[] = {"pass",  "token", "auth", "user",
                                            "login", "cred",  "jwt"};
  return std::ranges::any_of(kMentions,
                             [&](std::string_view word) { return context.find(word) != kNowhere; });
}

// Whether `context` ends like `"pass":"`, `token=` or `--password `.
bool IntroducesSecret(std::string_view context) {
  const std::string_view named = context.substr(0, context.find_last_not_of("\"' :=") + 1);
  const std::string_view name = named.substr(named.rfind(' ') + 1);
  if (!name.starts_with('-') && context.find_first_of(":=", named.size()) == kNowhere) return false;
  constexpr std::string_view kNames[] = {"pass", "password", "token", "-auth", "jwt", "seed"};
  return std::ranges::any_of(kNames, [&](std::string_view end) { return name.ends_with(end); });
}

// Finds `secret`, and beginnings of it, as whole words in places where a login is expected.
void FindInLogins(std::string_view text, std::string_view secret, std::vector<TextRange>& found) {
  for (size_t at = 1; (at = text.find(secret.front(), at)) != kNowhere; ++at) {
    const size_t size = CommonPrefixSize(secret, text.substr(at));
    if (!EndsWordAt(text, at - 1) || !EndsWordAt(text, at + size)) continue;
    const bool is_whole = size == secret.size();
    if (!is_whole && std::ranges::none_of(secret.substr(0, size), IsWordByte)) continue;
    const std::string context = LoweredContext(text.substr(0, at));
    const bool is_in_url = text.substr(at + size).starts_with('@') &&
                           (context.ends_with(':') || context.ends_with('/'));
    const bool is_cut = text.substr(at + size).starts_with("...");
    if (is_whole || is_cut ? is_in_url || MentionsLogin(context) : IntroducesSecret(context))
      found.emplace_back(at, at + size);
  }
}

// Servers hide a secret only up to its first comma, brace or quote. This finds what follows.
void FindAfterMasks(std::string_view text, std::string_view secret, std::vector<TextRange>& found) {
  for (size_t at = 0; (at = text.find(kRedacted, at)) != kNowhere;) {
    at += sizeof kRedacted - 1;
    if (!EndsWordAt(text, at)) continue;
    const std::string_view line = text.substr(at, secret.size());
    for (size_t offset = 0; offset < secret.size(); ++offset) {
      const std::string_view rest = secret.substr(offset);
      const std::string_view part =
          rest.substr(0, CommonPrefixSize(rest, line.substr(0, line.find('\n'))));
      // Mere punctuation usually belongs to the line, and not to the secret.
      const bool is_tail = part == rest && (part.size() > 1 || part == "," || part == "}");
      if (is_tail || (std::ranges::any_of(part, IsWordByte) && EndsWordAt(text, at + part.size())))
        found.emplace_back(at, at + part.size());
    }
  }
}

}  // namespace

void Redactor::Patterns::Add(const std::string& secret) {
  if (secret.empty() || std::ranges::contains(secrets, secret)) return;
  for (size_t offset = 0; offset + kGramBytes <= secret.size(); ++offset)
    grams.push_back({PackedGram(secret, offset), secrets.size(), offset});
  secrets.push_back(secret);
  std::ranges::stable_sort(grams, {}, &Gram::bytes);
}

void Redactor::Patterns::FindUnusualParts(std::string_view text, std::vector<Range>& found) const {
  for (size_t at = 0; at + kGramBytes <= text.size(); ++at) {
    const uint64_t bytes = PackedGram(text, at);
    for (auto gram = std::ranges::lower_bound(grams, bytes, {}, &Gram::bytes);
         gram != grams.end() && gram->bytes == bytes; ++gram) {
      const std::string_view secret = secrets[gram->secret];
      // A match that begins earlier has been examined already.
      if (at > 0 && gram->offset > 0 && text[at - 1] == secret[gram->offset - 1]) continue;
      const std::string_view part =
          text.substr(at, CommonPrefixSize(secret.substr(gram->offset), text.substr(at)));
      if (IsUnusualText(part) || (part == secret && HasLetterAndDigit(part)))
        found.emplace_back(at, at + part.size());
    }
  }
}

// The range counts as a part of a preserved text if the bytes around it agree too.
bool Redactor::Patterns::IsPreserved(std::string_view text, Range range) const {
  constexpr size_t kMargin = 8;
  const std::string_view part = text.substr(range.first, range.second - range.first);
  for (const std::string_view whole : preserved) {
    for (size_t at = 0; (at = whole.find(part, at)) != kNowhere; ++at) {
      const size_t before = std::min(at, kMargin);
      const std::string_view around = whole.substr(at - before, before + part.size() + kMargin);
      if (before <= range.first && text.substr(range.first - before).starts_with(around))
        return true;
    }
  }
  return false;
}

std::vector<Redactor::Range> Redactor::Patterns::Find(std::string_view text) const {
  std::vector<Range> found;
  FindUnusualParts(text, found);
  for (const std::string& secret : secrets) {
    FindInLogins(text, secret, found);
    FindAfterMasks(text, secret, found);
  }
  std::erase_if(found, [&](Range range) { return IsPreserved(text, range); });
  return found;
}

void Redactor::Add(const std::string& secret) {
  literal_.Add(secret);
  unescaped_.Add(UnescapedText(secret).text());
}

void Redactor::Preserve(const std::string& text) {
  if (empty()) return;
  literal_.preserved.push_back(text);
  unescaped_.preserved.push_back(UnescapedText(text).text());
}

std::vector<Redactor::Range> Redactor::RangesToHide(std::string_view text) const {
  if (empty()) return {};
  std::vector<Range> found = literal_.Find(text);
  if (UnescapedText::MayDiffer(text) || unescaped_.secrets != literal_.secrets) {
    const UnescapedText unescaped(text);
    for (const auto& [begin, end] : unescaped_.Find(unescaped.text())) {
      // An apostrophe before the secret opens a quotation, which must stay balanced.
      const size_t first = text.find_first_not_of('\'', unescaped.OriginalSize(begin));
      const size_t last = unescaped.OriginalSize(end);
      if (first < last) found.emplace_back(first, last);
    }
  }
  std::ranges::sort(found);
  std::vector<Range> merged;
  for (const Range& range : found) {
    if (merged.empty() || merged.back().second < range.first) merged.push_back(range);
    merged.back().second = std::max(merged.back().second, range.second);
  }
  return merged;
}

std::string Redactor::Hidden(std::string text, const std::string& mask) const {
  std::string hidden;
  size_t copied = 0;
  for (const auto& [begin, end] : RangesToHide(text)) {
    hidden.append(text, copied, begin - copied);
    if (!hidden.ends_with(mask)) hidden += mask;
    copied = end;
  }
  return std::move(text.replace(0, copied, hidden));
}

std::string Redactor::Overwritten(std::string bytes) const {
  for (const auto& [begin, end] : RangesToHide(bytes))
    bytes.replace(begin, end - begin, end - begin, '*');
  return bytes;
}

}  // namespace atrest
