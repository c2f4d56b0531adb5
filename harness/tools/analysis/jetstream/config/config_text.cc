#include "harness/tools/analysis/jetstream/config/config_text.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <variant>

#include "harness/base/input_file.h"
#include "harness/drivers/jetstream/configuration.h"
#include "reference/base/assign.h"

namespace atrest::analysis {
namespace {

using driver::QuotedForNats;
using server::ConfigMap;
using server::ConfigMember;
using server::ConfigValue;

std::string ValueText(const ConfigValue& value);

std::string TextOfMembers(const ConfigMap& members) {
  std::string text;
  for (const ConfigMember& member : members) {
    // Keys know no escapes.
    const char quote = !member.key.contains('"') ? '"' : '\'';
    text += quote + member.key + quote + ": " + ValueText(member.value) + "\n";
  }
  return text;
}

struct Printer {
  std::string operator()(bool value) const { return value ? "true" : "false"; }
  std::string operator()(int64_t value) const { return std::to_string(value); }
  std::string operator()(double value) const {
    char text[64];
    const auto end = std::to_chars(text, text + sizeof text, value, std::chars_format::fixed, 9);
    return std::string(text, end.ptr);
  }
  std::string operator()(const std::string& value) const { return QuotedForNats(value); }
  std::string operator()(const server::ConfigTime& value) const { return value.text; }
  std::string operator()(const server::ConfigArray& values) const {
    std::string text = "[\n";
    for (const ConfigValue& value : values) text += ValueText(value) + "\n";
    return text + "]";
  }
  std::string operator()(const ConfigMap& members) const {
    return "{\n" + TextOfMembers(members) + "}";
  }
};

std::string ValueText(const ConfigValue& value) { return std::visit(Printer(), value.data); }

Result<std::string> TextOfFile(const std::string& path) {
  const Result<Bytes> bytes = input::ReadFile(path, kConfigFileMax);
  if (bytes.status().code() == Code::kCorrupt) {
    return Status(Code::kUnsupported, path + " exceeds atrest's limit of " +
                                          std::to_string(kConfigFileMax >> 20) + " MiB");
  }
  ATREST_TRY(bytes.status());
  return std::string(AsText(bytes.value()));
}

// Other text after a dollar sign, such as the subject $JS.API.>, lacks its quotes by mistake.
bool IsVariableName(const std::string& name) {
  const auto is_letter = [](char c) {
    return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_';
  };
  const auto is_allowed = [&](char c) {
    return is_letter(c) || (c >= '0' && c <= '9') || c == '-';
  };
  return !name.empty() && is_letter(name.front()) && std::ranges::all_of(name, is_allowed);
}

}  // namespace

server::ConfigSource OutsideOf(const std::string& file) {
  const auto environment = [](const std::string& name) -> std::optional<std::string> {
    const char* value = std::getenv(name.c_str());
    return value == nullptr ? std::nullopt : std::optional<std::string>(value);
  };
  return {file, environment, TextOfFile};
}

Result<ConfigMap> ReadConfigFile(const std::string& file) {
  std::vector<UnsetVariable> unset;
  auto members = ReadConfigFile(file, unset, ConfigSyntax::kOldest);
  if (unset.empty()) return members;
  return Status(Code::kInvalid, file + " uses the environment variable " + unset.front().name +
                                    ", which is not set here; set it as for the server");
}

Result<ConfigMap> ReadConfigFile(const std::string& file, std::vector<UnsetVariable>& unset,
                                 ConfigSyntax syntax) {
  constexpr size_t kUnsetMax = 10'000;
  ATREST_ASSIGN(const std::string text, TextOfFile(file));
  server::ConfigSource source = OutsideOf(file);
  source.unit_and_digit_is_text = syntax == ConfigSyntax::kNewest;
  source.ignores_lone_key = syntax == ConfigSyntax::kLenient;
  source.environment = [&unset, real = source.environment](const std::string& name) {
    std::optional<std::string> value = real(name);
    if (value || !IsVariableName(name) || unset.size() == kUnsetMax) return value;
    const std::string placeholder = kUnsetPrefix + name;
    if (std::ranges::find(unset, name, &UnsetVariable::name) == unset.end())
      unset.push_back({name, placeholder});
    return std::optional(placeholder);
  };
  return server::ParseConfig(text, source);
}

std::string MembersText(const ConfigMap& members) { return TextOfMembers(members); }

}  // namespace atrest::analysis
