#include "harness/stores/keys/key_readings.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "harness/stores/base64.h"
#include "harness/base/text_peeling.h"
#include "reference/options/nats_config.h"
#include "reference/options/options.h"

namespace atrest::keys {
namespace {

constexpr size_t kReadingsMax = 16;
constexpr size_t kLinesMax = 1000;
constexpr std::string_view kVariable = "NATS_STREAMING_ENCRYPTION_KEY";

class Readings {
 public:
  explicit Readings(const stores::Secret& given) : given_(given) {}

  void Add(const std::string& how, const std::string& text) {
    const stores::Secret key(AsBytes(text));
    const auto is_known = [&](const KeyReading& other) { return other.key == key; };
    if (text.empty() || key == given_ || found_.size() == kReadingsMax) return;
    if (std::ranges::none_of(found_, is_known)) found_.push_back({how, key});
  }
  std::vector<KeyReading> Take() { return std::move(found_); }

 private:
  const stores::Secret& given_;
  std::vector<KeyReading> found_;
};

// TEXT after one step more, and the words for all steps so far.
struct Peeled {
  std::string text;
  std::string how;

  void Step(std::optional<std::string> next, const char* words, Readings& readings) {
    if (!next) return;
    text = *std::move(next);
    how += (how.empty() ? "" : " and ") + std::string(words);
    readings.Add(how, text);
  }
};

bool IsNameCharacter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '-' || c == '.';
}

// The value of `NAME=value` or `NAME: value`, with or without "export" and the like in front, for a
// NAME that ANY_NAME allows or that speaks of a key; nullopt for another line.
std::optional<std::string> ValueIn(std::string_view line, bool any_name) {
  const size_t sign = line.find_first_of("=:");
  if (sign == std::string_view::npos || sign == 0) return std::nullopt;
  std::string_view name = line.substr(0, sign);
  while (!name.empty() && (name.back() == ' ' || name.back() == '"' || name.back() == '\''))
    name.remove_suffix(1);
  size_t start = name.size();
  while (start > 0 && IsNameCharacter(name[start - 1])) --start;
  std::string lower(name.substr(start));
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c | 0x20) : c;
  const bool fits = lower.find("key") != std::string::npos || (any_name && start == 0);
  if (lower.empty() || !fits) return std::nullopt;
  const std::string value(line.substr(sign + 1));
  return WithoutBlanks(value).value_or(value);
}

// As Kubernetes shows a secret.
void AddDecoded(const std::string& how, const std::string& text, Readings& readings) {
  if (const auto decoded = stores::FromBase64(text)) {
    readings.Add(how + "decoded from base64", std::string(AsText(*decoded)));
  }
}

// Returns VALUE without the comment that ends its line, or nothing if it has none. A comment begins
// after white space, and not within quotes.
std::optional<std::string> WithoutComment(const std::string& value) {
  const bool is_quoted = value.starts_with('"') || value.starts_with('\'');
  const size_t from = is_quoted ? value.find(value.front(), 1) : 0;
  size_t end = std::string::npos;
  for (const char* sign : {" #", "\t#", " //", "\t//"}) end = std::min(end, value.find(sign, from));
  if (end == std::string::npos) return std::nullopt;
  const std::string before = value.substr(0, end);
  return WithoutBlanks(before).value_or(before);
}

void AddBareValue(const std::string& value, Readings& readings) {
  constexpr char kHow[] = "extracted from its NAME=value line";
  if (const auto bare = WithoutQuotes(value)) readings.Add(kHow, *bare);
  readings.Add(kHow, value);
  AddDecoded(kHow + std::string(" and "), value, readings);
  // A whole assignment in quotes, as a systemd unit has it, leaves the last one.
  const bool ends_quoted =
      value.ends_with('"') || value.ends_with('\'') || value.ends_with(';') || value.ends_with(',');
  if (ends_quoted) {
    const std::string cut = value.substr(0, value.size() - 1);
    readings.Add(kHow, WithoutQuotes(cut).value_or(cut));
  }
}

// Some readers of such lines, such as `docker --env-file`, take a comment as part of the value.
void AddValue(const std::string& value, Readings& readings) {
  if (const auto bare = WithoutComment(value)) AddBareValue(*bare, readings);
  AddBareValue(value, readings);
}

void AddSettings(std::string_view text, Readings& readings) {
  // The server's own variable first, wherever it stands.
  const size_t own = text.find(kVariable);
  if (own != std::string_view::npos) {
    const std::string_view line = text.substr(own, text.find_first_of("\r\n", own) - own);
    if (const auto value = ValueIn(line, true)) AddValue(*value, readings);
  }
  const bool is_line = text.find_first_of("\r\n") == std::string_view::npos;
  for (size_t lines = 0; !text.empty() && lines < kLinesMax; ++lines) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (const auto value = ValueIn(line, is_line)) AddValue(*value, readings);
  }
}

// The key that a server would take from TEXT as its configuration.
void AddConfiguration(const std::string& text, Readings& readings) {
  server::ConfigSource source;
  source.unit_and_digit_is_text = true;
  const auto config = server::ParseConfig(text, source);
  if (!config.ok()) return;
  server::Options options;
  // Whatever else in it is wrong or unknown here.
  (void)server::ApplyConfig(config.value(), 0, options);
  if (options.config_key) {
    readings.Add("extracted from its encryption_key setting", *options.config_key);
  }
}

// A variant counts only if it decrypts something, so this one needs no byte order mark.
std::optional<std::string> AsUtf16(const std::string& text) {
  if (text.size() < 2 || (text[0] == 0) == (text[1] == 0)) return FromUtf16(text);
  return FromUtf16((text[0] == 0 ? "\xFE\xFF" : "\xFF\xFE") + text);
}

}  // namespace

std::vector<KeyReading> OtherReadings(const stores::Secret& given) {
  if (given.empty()) return {};
  Readings readings(given);
  Peeled peeled{std::string(AsText(given.view())), ""};
  peeled.Step(AsUtf16(peeled.text), "read as UTF-16", readings);
  peeled.Step(WithoutBom(peeled.text), "without its byte order mark", readings);
  peeled.Step(WithoutLineEnd(peeled.text), "without its trailing newline", readings);
  const std::string text = peeled.text;
  peeled.Step(WithoutBlanks(peeled.text), "without its surrounding whitespace", readings);
  peeled.Step(WithoutQuotes(peeled.text), "without its surrounding quotes", readings);
  AddDecoded("", peeled.text, readings);
  AddConfiguration(text, readings);
  AddSettings(text, readings);
  // A secret that was made with a line end reaches the server with it.
  readings.Add("with a newline appended", std::string(AsText(given.view())) + "\n");
  return readings.Take();
}

}  // namespace atrest::keys
