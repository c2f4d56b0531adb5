#include "harness/stores/keys/new_key.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <sstream>
#include <string>
#include <variant>

#include "harness/base/text_peeling.h"
#include "harness/stores/keys/key_readings.h"
#include "reference/options/nats_config.h"

namespace atrest::keys {
namespace {

// Whether the text before an assignment ends in a name with the word "key", such as JS_KEY.
bool NamesKeySetting(const std::string& before) {
  std::string name = WithoutBlanks(before).value_or(before);
  name = "_" + name.substr(name.find_last_of(" \t{,:\"=") + 1) + "_";
  for (char& c : name)
    c = c == '-' ? '_' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return name.contains("_key_");
}

// The values of all key settings in TEXT, each up to the end of its line.
std::set<std::string> KeySettingsIn(const std::string& text) {
  constexpr size_t kNameBytesMax = 100;
  std::set<std::string> values;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    line = WithoutBlanks(line).value_or(line);
    size_t sign = line.find_first_of("=:");
    for (; sign != std::string::npos; sign = line.find_first_of("=:", sign + 1)) {
      const size_t from = sign - std::min(sign, kNameBytesMax);
      if (NamesKeySetting(line.substr(from, sign - from))) break;
    }
    if (sign == std::string::npos || line.starts_with('#')) continue;
    const std::string value = line.substr(sign + 1);
    // A key in base64 may end with padding.
    if (value.find_first_not_of('=') != std::string::npos)
      values.insert(WithoutBlanks(value).value_or(value));
  }
  return values;
}

Result<NewKey> KeyOfSettings(const stores::Secret& file, const std::set<std::string>& values) {
  const std::string& value = *values.begin();
  const stores::Secret key(AsBytes(WithoutQuotes(value).value_or(value)));
  const bool is_reading = std::ranges::any_of(
      OtherReadings(file), [&](const KeyReading& reading) { return reading.key == key; });
  // Escapes, variables and comments mean different things to a shell and to a server.
  const char* special = WithoutQuotes(value) ? "\\$\"'" : "\\$\"' \t#;,}";
  const bool is_literal = AsText(key.view()).find_first_of(special) == std::string_view::npos;
  if (values.size() == 1 && is_reading && is_literal) return NewKey{key};
  return Status(Code::kInvalid,
                "it looks like a configuration, and atrest cannot tell which key is meant; give a "
                "file that contains only the key");
}

}  // namespace

Result<NewKey> ReadNewKey(const stores::Secret& file) {
  std::string text(AsText(file.view()));
  for (const auto peel : {FromUtf16, WithoutBom, WithoutLineEnd}) text = peel(text).value_or(text);
  const std::set<std::string> settings = KeySettingsIn(text);
  if (!settings.empty()) return KeyOfSettings(file, settings);
  // Whitespace at the end of a random binary key is part of the key.
  const bool is_binary = std::ranges::any_of(
      text, [](unsigned char c) { return std::iscntrl(c) != 0 && std::isspace(c) == 0; });
  std::string bare = text;
  for (const auto peel : {WithoutBlanks, WithoutQuotes}) bare = peel(bare).value_or(bare);
  if (is_binary || bare.empty()) bare = text;
  return NewKey{stores::Secret(AsBytes(bare)), bare != text};
}

Result<stores::Secret> WithOnlyOneKey(const stores::Secret& file) {
  std::string text(AsText(file.view()));
  for (const auto peel : {FromUtf16, WithoutBom}) text = peel(text).value_or(text);
  std::string active;
  bool has_comment = false;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::string bare = WithoutBlanks(line).value_or(line);
    const bool is_comment = bare.starts_with('#') || bare.starts_with("//");
    has_comment = has_comment || is_comment;
    if (!is_comment) active += line + "\n";
  }
  const size_t settings = KeySettingsIn(active).size();
  if (settings > 1) {
    return Status(Code::kInvalid,
                  "it has several key settings; give a file that contains only the key, or give a "
                  "server's configuration with --config");
  }
  return settings == 1 && has_comment ? stores::Secret(AsBytes(active)) : file;
}

std::optional<std::string> StringInVariable(const std::string& value, bool is_recent) {
  server::ConfigSource source;
  source.unit_and_digit_is_text = is_recent;
  const auto parsed = server::ParseConfig("pk=" + value, source);
  if (!parsed.ok() || parsed.value().empty()) return std::nullopt;
  const auto* text = std::get_if<std::string>(&parsed.value().front().value.data);
  return text == nullptr ? std::nullopt : std::optional(*text);
}

std::string QuotingAdvice(const std::string& name) {
  return "Put quotes inside the variable's value, as in " + name +
         R"(='"KEY"', with a backslash before any " or \ in the key. Do not put them around $)" +
         name + " in the configuration, because the server would then use that text as its key.";
}

std::optional<std::string> WarningAboutNewKey(const stores::Secret& key) {
  const std::string text(AsText(key.view()));
  // Nobody puts a binary key into a variable.
  const auto is_control = [](unsigned char c) { return std::iscntrl(c) != 0; };
  if (std::ranges::any_of(text, is_control) || StringInVariable(text) == text) return std::nullopt;
  return "Warning: if the server's configuration takes the new key from an environment variable, " +
         std::string(StringInVariable(text, true) == text ? "a server before nats-server 2.15"
                                                          : "the server") +
         " cannot parse it as it is. " + QuotingAdvice("JS_KEY");
}

}  // namespace atrest::keys
