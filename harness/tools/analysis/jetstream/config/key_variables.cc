#include "harness/tools/analysis/jetstream/config/key_variables.h"

#include <cstdlib>
#include <string_view>

#include "harness/stores/keys/known_key.h"
#include "harness/stores/keys/new_key.h"
#include "harness/tools/analysis/jetstream/config/config_lookup.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"

namespace atrest::analysis {
namespace {

// Each environment variable in the result has a placeholder as its value, whether it is set or not.
server::ConfigValue WithPlaceholders(const std::string& file) {
  server::ConfigSource source = OutsideOf(file);
  source.unit_and_digit_is_text = true;
  source.environment = [](const std::string& name) { return "'" + (kUnsetPrefix + name) + "'"; };
  const Result<std::string> text = source.read_file(file);
  if (!text.ok()) return {};
  const auto members = server::ParseConfig(text.value(), source);
  return members.ok() ? server::ConfigValue{members.value()} : server::ConfigValue();
}

std::vector<std::string> EnvironmentKeysIn(const server::ConfigValue& file) {
  constexpr std::string_view kPrefix = kUnsetPrefix;
  std::vector<std::string> names;
  for (const auto* section : {&file, &SectionIn(file, "jetstream streaming")}) {
    for (const char* setting : {"key ek encryption_key", "prev_key prev_ek prev_encryption_key"}) {
      const std::string value = TextSettingIn(*section, setting);
      if (value.starts_with(kPrefix)) names.push_back(value.substr(kPrefix.size()));
    }
  }
  return names;
}

}  // namespace

std::vector<std::string> KeyVariablesOf(const std::string& file) {
  const server::ConfigValue settings = WithPlaceholders(file);
  std::vector<std::string> names = EnvironmentKeysIn(settings);
  for (const server::ConfigMember& member : SettingsOf(settings)) {
    if (member.is_variable) names.push_back(member.key);
  }
  return names;
}

std::optional<UnparsableKey> UnparsableKeyOf(const std::string& file, ConfigSyntax syntax) {
  for (const std::string& name : EnvironmentKeysIn(WithPlaceholders(file))) {
    const char* const value = std::getenv(name.c_str());
    if (value == nullptr || keys::StringInVariable(value, syntax == ConfigSyntax::kNewest))
      continue;
    // The value may refer to another variable.
    if (*value == '$' &&
        (std::getenv(value + 1) != nullptr || keys::WhyKnown(stores::Secret(AsBytes(value)))))
      continue;
    return UnparsableKey{"the key in the variable " + name + " cannot be parsed as a string",
                         keys::QuotingAdvice(name)};
  }
  return std::nullopt;
}

}  // namespace atrest::analysis
