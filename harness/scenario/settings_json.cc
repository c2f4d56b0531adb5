#include "harness/scenario/settings_json.h"

#include <algorithm>
#include <cctype>

#include "harness/scenario/settings.h"

namespace atrest::scenario {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kTimeMaxMs = uint64_t{366} * 24 * 3600 * 1000;

std::string KeyName(const JsonCursor& cursor, const Keys& keys) {
  std::string name = cursor.Text();
  if (!keys.contains(name)) cursor.Fail("no key of this name in /keys");
  return name;
}

// Every {key:NAME} in TEXT names a key.
std::string TextWithKeys(const JsonCursor& cursor, const Keys& keys) {
  constexpr std::string_view kOpen = "{key:";
  std::string text = cursor.Text();
  for (size_t at = 0; (at = text.find(kOpen, at)) != std::string::npos;) {
    at += kOpen.size();
    const size_t end = text.find('}', at);
    if (end == std::string::npos || !keys.contains(text.substr(at, end - at)))
      cursor.Fail("no key of this name in /keys");
  }
  return text;
}

// A name that needs no quoting in a configuration file or in a path.
std::string PlainName(const JsonCursor& cursor) {
  std::string name = cursor.Text();
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-';
  };
  if (name.empty() || !std::ranges::all_of(name, is_plain))
    cursor.Fail("letters, digits, \"_\" and \"-\" are expected");
  return name;
}

SettingValue ParseValue(const JsonCursor& cursor, const Setting& setting, const Keys& keys) {
  using Form = Setting::Form;
  switch (setting.form) {
    case Form::kSwitch:
      return cursor.Bool();
    case Form::kAmount:
      return cursor.Unsigned();
    case Form::kMilliseconds:
      return cursor.Unsigned(kTimeMaxMs);
    case Form::kCode:
      return cursor.Unsigned(UINT32_MAX);
    case Form::kStore:
      if (cursor.Text() != "file" && cursor.Text() != "memory")
        cursor.Fail("\"file\" or \"memory\" is expected");
      return cursor.Text();
    case Form::kKey:
      return KeyName(cursor, keys);
    case Form::kServer:
      if (cursor.Text() != "older") cursor.Fail("only \"older\" is known");
      return cursor.Text();
    case Form::kTextWithKeys:
      return TextWithKeys(cursor, keys);
    case Form::kWord:
      return std::string(setting.words[ReadWord(cursor, setting.words)]);
    case Form::kName:
      return PlainName(cursor);
    case Form::kAccounts:
    case Form::kText:
    case Form::kArguments:
    case Form::kChannels:
      break;
  }
  return cursor.Text();
}

ChannelLimits ParseChannelLimits(JsonCursor cursor) {
  ChannelLimits limits;
  for (const Limit& limit : AllLimits()) {
    if (const auto value = cursor.Find(limit.name))
      limits[limit.name] = value->Unsigned(limit.is_time ? kTimeMaxMs : INT64_MAX);
  }
  cursor.Finish();
  return limits;
}

Json LimitsJson(const ChannelLimits& limits) {
  Json json = Json::object();
  for (const Limit& limit : AllLimits()) {
    const auto value = limits.find(limit.name);
    if (value != limits.end()) json[limit.name] = value->second;
  }
  return json;
}

}  // namespace

Settings ParseSettings(JsonCursor& cursor, const Keys& keys) {
  Settings settings;
  for (const Setting& setting : AllSettings()) {
    auto member = cursor.Find(setting.name);
    if (!member) continue;
    if (setting.form == Setting::Form::kArguments) {
      for (const JsonCursor& item : member->Items())
        settings.arguments.push_back(TextWithKeys(item, keys));
    } else if (setting.form == Setting::Form::kAccounts) {
      for (const JsonCursor& item : member->Items()) settings.accounts.push_back(PlainName(item));
    } else if (setting.form == Setting::Form::kChannels) {
      for (const std::string& name : member->Names())
        settings.channels[name] = ParseChannelLimits(member->Need(name));
    } else {
      Set(settings, setting, ParseValue(*member, setting, keys));
    }
  }
  return settings;
}

Json SettingsJson(const Settings& settings) {
  Json json = Json::object();
  for (const Setting& setting : AllSettings()) {
    const auto value = ValueOf(settings, setting);
    if (value) std::visit([&](const auto& held) { json[setting.name] = held; }, *value);
    if (setting.form == Setting::Form::kArguments && !settings.arguments.empty())
      json[setting.name] = settings.arguments;
    if (setting.form == Setting::Form::kAccounts && !settings.accounts.empty())
      json[setting.name] = settings.accounts;
    if (setting.form != Setting::Form::kChannels) continue;
    for (const auto& [name, limits] : settings.channels)
      json[setting.name][name] = LimitsJson(limits);
  }
  return json;
}

}  // namespace atrest::scenario
