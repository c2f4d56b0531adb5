#include "harness/base/options/options_json.h"

#include <algorithm>
#include <iostream>
#include <nlohmann/json.hpp>
#include <vector>

namespace atrest::options {
namespace {

using Json = nlohmann::ordered_json;

// The library keeps what CLI::IsMember accepts only in its description, "TEXT:{a,b}".
Json ChoicesOf(const std::string& type) {
  Json choices = Json::array();
  const size_t open = type.find('{');
  const size_t close = type.find('}');
  if (open == std::string::npos || close == std::string::npos) return choices;
  for (size_t at = open + 1; at <= close;) {
    const size_t end = std::min(type.find(',', at), close);
    choices.push_back(type.substr(at, end - at));
    at = end + 1;
  }
  return choices;
}

Json ToJson(const CLI::Option& option) {
  Json names = Json::array();
  for (const std::string& name : option.get_snames()) names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) names.push_back("--" + name);
  if (names.empty()) names.push_back(option.get_name(true));
  const std::string type = option.get_type_name();
  Json json = {{"names", names},
               {"help", option.get_description()},
               {"takes", option.get_items_expected_max()},
               {"type", type.substr(0, type.find_first_of(":{ "))}};
  const Json choices = ChoicesOf(type);
  if (!choices.empty()) json["choices"] = choices;
  if (!option.get_default_str().empty()) json["default"] = option.get_default_str();
  if (option.get_required()) json["required"] = true;
  return json;
}

Json ToJson(const CLI::App& app, const ShownNames& shown) {
  Json options = Json::array();
  for (const CLI::Option* option : app.get_options()) {
    if (option->get_group().empty()) continue;
    Json json = ToJson(*option);
    const Json names = shown ? Json(shown(app, *option)) : json["names"];
    json["shown"] = names;
    json["group"] = option->get_group();
    options.push_back(json);
  }
  Json verbs = Json::array();
  for (const CLI::App* verb : app.get_subcommands([](const CLI::App*) { return true; })) {
    if (!verb->get_group().empty()) verbs.push_back(ToJson(*verb, shown));
  }
  const std::string description = app.get_description();
  const size_t gap = description.find("\n\n");
  return {{"name", app.get_name()},
          {"about", description.substr(0, gap)},
          {"details", gap == std::string::npos ? "" : description.substr(gap + 2)},
          {"group", app.get_group()},
          {"footer", app.get_footer()},
          {"options", options},
          {"verbs", verbs}};
}

}  // namespace

void AddOptionsJson(CLI::App& app, const ShownNames& shown) {
  app.add_flag_callback(
         "--options-json",
         [&app, shown] {
           std::cout << OptionsJson(app, shown) << std::flush;
           throw CLI::Success();
         },
         "Print the options of this program as JSON")
      ->trigger_on_parse();
}

std::string OptionsJson(const CLI::App& app, const ShownNames& shown) {
  return ToJson(app, shown).dump(2) + '\n';
}

}  // namespace atrest::options
