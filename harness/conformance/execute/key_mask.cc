#include "harness/conformance/execute/key_mask.h"

#include <algorithm>
#include <cctype>

#include "harness/stores/base64.h"
#include "reference/base/bytes.h"

namespace atrest::runner {
namespace {

constexpr size_t kUnmistakableKeyMin = 8;
constexpr size_t kShortKeyMin = 3;
constexpr size_t kReplacementsMax = 2000;

bool IsWordPartAt(const std::string& text, size_t at) {
  return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
}

void ReplaceKey(const std::string& from, const std::string& to, bool is_word, std::string& text) {
  for (size_t at = text.find(from); at != std::string::npos; at = text.find(from, at)) {
    if (is_word && (IsWordPartAt(text, at - 1) || IsWordPartAt(text, at + from.size()))) {
      ++at;
      continue;
    }
    text.replace(at, from.size(), to);
    at += to.size();
  }
}

const std::string* TextOfOutcome(const verdict::Outcome& outcome) {
  return std::visit(
      [](const auto& one) -> const std::string* {
        if constexpr (requires { one.refusal; }) {
          return one.refused_switch ? &*one.refused_switch : &one.refusal;
        } else if constexpr (requires { one.error; }) {
          return &one.error;
        } else if constexpr (requires { one.why; }) {
          return &one.why;
        } else if constexpr (requires { one.how; }) {
          return &one.how;
        } else {
          return nullptr;
        }
      },
      static_cast<const verdict::OutcomeVariant&>(outcome));
}

}  // namespace

KeyMask::KeyMask(const std::map<std::string, std::string>& keys, bool hides_short_keys) {
  for (const auto& [name, key] : keys) {
    Add(key, "<" + name + ">");
    if (hides_short_keys && key.size() >= kShortKeyMin && key.size() < kUnmistakableKeyMin)
      words_.emplace_back(key, "<" + name + ">");
  }
}

void KeyMask::Add(const std::string& key, const std::string& mask) {
  if (key.size() < kUnmistakableKeyMin || forms_.size() > kReplacementsMax) return;
  const std::string hex = ToHex(AsBytes(key));
  std::string capitals = hex;
  for (char& digit : capitals) digit = static_cast<char>(std::toupper(digit));
  const std::string base64 = stores::ToBase64(AsBytes(key));
  std::string numbers;  // Go prints a slice of bytes so.
  for (const uint8_t byte : AsBytes(key))
    numbers.append(numbers.empty() ? "" : " ").append(std::to_string(byte));
  // A server may trim or quote a key that ends with a line break.
  const std::string trimmed = key.substr(0, key.find_last_not_of(" \t\r\n") + 1);
  for (const std::string& form :
       {key, trimmed, hex, capitals, base64.substr(0, base64.find('=')), numbers}) {
    if (form.size() >= kUnmistakableKeyMin) forms_.emplace_back(form, mask);
  }
}

void KeyMask::Use(const std::string& from, const std::string& to) {
  if (used_.size() > kReplacementsMax ||
      std::ranges::contains(used_, from, &Replacements::value_type::first))
    return;
  const auto is_shorter = [&](const auto& other) { return other.first.size() < from.size(); };
  used_.emplace(std::ranges::find_if(used_, is_shorter), from, to);
}

void KeyMask::Observe(const std::string& text) {
  if (text.empty()) return;
  for (const auto& [form, mask] : forms_) {
    if (text.contains(form)) Use(form, mask);
  }
  // The whole text is replaced, so that the same word stays in the sentences of atrest.
  if (words_.empty()) return;
  std::string hidden = text;
  for (const auto& [word, mask] : words_) ReplaceKey(word, mask, /*is_word=*/true, hidden);
  if (hidden != text) Use(text, hidden);
}

void KeyMask::Observe(const std::vector<verdict::Observation>& seen) {
  for (const verdict::Observation& one : seen) {
    for (const std::string& key : one.derived_keys) Add(key, "<a derived key>");
    for (const verdict::LogLine& line : one.log) Observe(line.text);
    if (const std::string* text = TextOfOutcome(one.outcome)) Observe(*text);
  }
}

void KeyMask::AssumeAllAreQuoted() {
  for (const auto& [form, mask] : forms_) Use(form, mask);
}

void KeyMask::Hide(std::string& text) const {
  for (const auto& [from, to] : used_) ReplaceKey(from, to, /*is_word=*/false, text);
}

void KeyMask::Hide(verdict::Finding& finding) const {
  for (std::string* text :
       {&finding.message, &finding.expected, &finding.seen, &finding.cause, &finding.evidence})
    Hide(*text);
}

void KeyMask::Hide(verdict::Verdict& verdict) const {
  if (used_.empty()) return;
  Hide(verdict.primary);
  for (auto* findings : {&verdict.findings, &verdict.survey}) {
    for (verdict::Finding& finding : *findings) Hide(finding);
  }
  for (auto* lines : {&verdict.trace, &verdict.log, &verdict.unchecked}) {
    for (std::string& line : *lines) Hide(line);
  }
  if (verdict.unobserved) Hide(verdict.unobserved->why);
}

}  // namespace atrest::runner
