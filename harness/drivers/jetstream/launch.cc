#include "harness/drivers/jetstream/launch.h"

#include <algorithm>
#include <utility>

#include "harness/scenario/settings.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

// nats-server refuses a store_dir in its configuration if an option has already set it.
bool HasStoreOption(const TargetFile& target) {
  const auto is_store_option = [](const std::string& argument) {
    const std::string name = argument.substr(0, argument.find('='));
    return name == "-sd" || name == "--sd" || name == "-store_dir" || name == "--store_dir";
  };
  return std::ranges::any_of(target.arguments, is_store_option) ||
         std::ranges::any_of(target.file_store, is_store_option);
}

// Removes from `settings` what the target takes as options or in its variable, and returns that.
scenario::Settings TakeOptions(const TargetFile& target, scenario::Settings& settings) {
  scenario::Settings options;
  options.arguments = std::exchange(settings.arguments, {});
  settings.server.reset();
  for (const scenario::Setting& setting : scenario::AllSettings()) {
    const auto value = scenario::ValueOf(settings, setting);
    if (!value || !target.options.contains(setting.name)) continue;
    scenario::Set(options, setting, *value);
    scenario::Reset(settings, setting);
  }
  if (target.config.empty() && !target.key_variable.empty()) {
    options.key_variable = settings.key_variable ? settings.key_variable : settings.key_option;
    settings.key_variable = settings.key_option = std::nullopt;
  }
  return options;
}

Status CheckKeysOfOptions(const scenario::Settings& options, const scenario::Settings& rest,
                          const std::map<std::string, std::string>& keys) {
  for (const auto* name : {&options.key_option, &options.key_variable, &options.previous_key}) {
    if (*name && keys.at(**name).contains('\0'))
      return {Code::kUnsupported, "an option or a variable cannot hold a key with a zero byte"};
  }
  const bool spells_key =
      (options.key_option || options.key_variable) && (rest.key_source || rest.key_spelling);
  const bool spells_previous_key =
      options.previous_key && (rest.previous_key_source || rest.previous_key_spelling);
  if (!spells_key && !spells_previous_key) return {};
  return {Code::kUnsupported, "the target does not take its key from a configuration file"};
}

}  // namespace

Result<JetstreamLaunch> LaunchOf(const TargetFile& target, scenario::Settings settings,
                                 const std::map<std::string, std::string>& keys,
                                 ServerResources resources) {
  JetstreamLaunch launch;
  launch.options = TakeOptions(target, settings);
  ATREST_TRY(CheckKeysOfOptions(launch.options, settings, keys));
  if (target.config.empty()) {
    for (const scenario::Setting& setting : scenario::AllSettings()) {
      if (!scenario::IsGiven(settings, setting)) continue;
      return Status(Code::kUnsupported, std::string("the target has no option \"") + setting.name +
                                            "\" and takes no configuration file");
    }
    return launch;
  }
  const bool has_own_section = settings.config.value_or("").contains("jetstream");
  if (has_own_section && (HasStoreOption(target) || target.options.contains("key_option")))
    return Status(Code::kUnsupported, "the target takes its store or its key as an option");
  if (!target.store_inside.empty()) resources.store = target.store_inside;
  if (HasStoreOption(target)) resources.store.clear();
  ATREST_ASSIGN(launch.configuration, ConfigurationOf(settings, keys, resources));
  return launch;
}

}  // namespace atrest::driver
