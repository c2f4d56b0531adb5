#include "harness/scenario/settings.h"

#include <algorithm>
#include <type_traits>

#include "harness/scenario/needs.h"
#include "harness/scenario/partition.h"
#include "harness/scenario/sql.h"

namespace atrest::scenario {
namespace {

constexpr char kAll[] = "";
constexpr char kProgram[] = "program";
constexpr char kNodes[] = "nodes";
constexpr char kOlderServer[] = "older_server";

// The names of the forms would collide with those of the codecs in a unity build.
namespace table {
using enum Setting::Form;
// name, form, need, has_option, of_encryption, member
constexpr Setting kSettings[] = {
    {"encrypt", kSwitch, kAll, true, true, &Settings::encrypt},
    {"cipher", kText, kAll, true, true, &Settings::cipher},
    {"key", kKey, kAll, false, true, &Settings::key_variable},
    {"key_option", kKey, kAll, true, true, &Settings::key_option},
    {"store", kStore, kAll, false, false, &Settings::store},
    {"max_messages", kAmount, kAll, true, false, &Settings::max_messages},
    {"max_bytes", kAmount, kAll, true, false, &Settings::max_bytes},
    {"max_age_ms", kMilliseconds, kAll, true, false, &Settings::max_age_ms},
    {"slice_max_messages", kAmount, kAll, true, false, &Settings::slice_max_messages},
    {"slice_max_bytes", kAmount, kAll, true, false, &Settings::slice_max_bytes},
    {"buffer_size", kAmount, kAll, true, false, &Settings::buffer_size},
    {"read_buffer_size", kAmount, kAll, true, false, &Settings::read_buffer_size},
    {"check_crc", kSwitch, kAll, true, false, &Settings::check_crc},
    {"crc_polynomial", kCode, kAll, true, false, &Settings::crc_polynomial},
    {"truncate_bad_eof", kSwitch, kAll, true, false, &Settings::truncate_bad_eof},
    {"cluster_id", kText, kAll, true, false, &Settings::cluster_id},
    {"max_channels", kAmount, kProgram, true, false, &Settings::max_channels},
    {"max_subscriptions", kAmount, kProgram, true, false, &Settings::max_subscriptions},
    {"max_inactivity_ms", kMilliseconds, kProgram, true, false, &Settings::max_inactivity_ms},
    {"channels", kChannels, kProgram, false, false, &Settings::channels},
    {"arguments", kArguments, kProgram, false, false, &Settings::arguments},
    {"config", kTextWithKeys, kProgram, false, false, &Settings::config},
    {"partition", kText, kNeedsPartitioning, false, false, &Settings::partition},
    {"encryption_in", kWord, kNeedsModes, false, false, &Settings::encryption_in,
     kEncryptionPlaces},
    {"external_nats", kSwitch, kNeedsModes, false, false, &Settings::external_nats},
    {"standby", kSwitch, kNeedsModes, false, false, &Settings::standby},
    {"parallel_recovery", kAmount, kNeedsModes, true, false, &Settings::parallel_recovery},
    {"max_open_files", kAmount, kNeedsModes, true, false, &Settings::max_open_files},
    {"trailing_logs", kAmount, kNeedsModes, true, false, &Settings::trailing_logs},
    {"cluster_sync", kSwitch, kNodes, false, false, &Settings::cluster_sync},
    {"cluster_peers", kSwitch, kNodes, false, false, &Settings::cluster_peers},
    {"sql_no_caching", kSwitch, kNeedsSql, true, false, &Settings::sql_no_caching},
    {"sql_bulk_insert_limit", kAmount, kNeedsSql, true, false, &Settings::sql_bulk_insert_limit},
    {"sql_max_open_conns", kAmount, kNeedsSql, true, false, &Settings::sql_max_open_conns},
    {"sql_source", kTextWithKeys, kNeedsSql, false, false, &Settings::sql_source},
    {"previous_key", kKey, kNeedsJetstream, false, true, &Settings::previous_key},
    {"server", kServer, kOlderServer, false, false, &Settings::server},
    {"key_spelling", kName, kNeedsJetstream, false, false, &Settings::key_spelling},
    {"previous_key_spelling", kName, kNeedsJetstream, false, false,
     &Settings::previous_key_spelling},
    {"key_source", kWord, kNeedsJetstream, false, false, &Settings::key_source, kKeySources},
    {"previous_key_source", kWord, kNeedsJetstream, false, false, &Settings::previous_key_source,
     kKeySources},
    {"accounts", kAccounts, kNeedsJetstream, false, false, &Settings::accounts},
    {"system_account", kName, kNeedsJetstream, false, false, &Settings::system_account},
    {"mqtt", kSwitch, kNeedsJetstream, false, false, &Settings::mqtt},
    {"monitoring", kSwitch, kNeedsJetstream, false, false, &Settings::monitoring},
    {"log", kWord, kNeedsJetstream, false, false, &Settings::log, kLogLevels},
    {"log_file", kSwitch, kNeedsJetstream, false, false, &Settings::log_file},
    {"sync_interval", kName, kNeedsJetstream, false, false, &Settings::sync_interval},
    {"domain", kName, kNeedsJetstream, false, false, &Settings::domain},
    {"tuning", kWord, kNeedsJetstream, false, false, &Settings::tuning, kTunings},
    {"fips", kSwitch, kNeedsJetstream, false, false, &Settings::fips},
    {"leaf_node", kSwitch, kNeedsJetstream, false, false, &Settings::leaf_node},
};
}  // namespace table

constexpr Limit kLimits[] = {
    {"max_messages", "max_msgs", false},
    {"max_bytes", "max_bytes", false},
    {"max_age_ms", "max_age", true},
    {"max_subscriptions", "max_subs", false},
    {"max_inactivity_ms", "max_inactivity", true},
};

template <typename T>
constexpr bool kIsList = std::is_same_v<T, std::vector<std::string>> ||
                         std::is_same_v<T, std::map<std::string, ChannelLimits>>;

SettingValue Widened(const std::string& text) { return text; }
SettingValue Widened(bool value) { return value; }
template <typename Number>
SettingValue Widened(Number value) {
  return static_cast<uint64_t>(value);
}

// Narrowed to the type that TARGET holds.
void Assign(std::optional<bool>& target, const SettingValue& value) {
  target = std::get<bool>(value);
}
void Assign(std::optional<std::string>& target, const SettingValue& value) {
  target = std::get<std::string>(value);
}
void Assign(std::string& target, const SettingValue& value) {
  target = std::get<std::string>(value);
}
template <typename Number>
void Assign(std::optional<Number>& target, const SettingValue& value) {
  target = static_cast<Number>(std::get<uint64_t>(value));
}

}  // namespace

std::span<const Setting> AllSettings() { return table::kSettings; }

std::span<const Limit> AllLimits() { return kLimits; }

std::optional<SettingValue> ValueOf(const Settings& settings, const Setting& setting) {
  const auto value_in = [&](const auto member) -> std::optional<SettingValue> {
    const auto& held = settings.*member;
    using Held = std::remove_cvref_t<decltype(held)>;
    if constexpr (std::is_same_v<Held, std::string>) {
      if (held != Settings().*member) return held;
    } else if constexpr (!kIsList<Held>) {
      if (held) return Widened(*held);
    }
    return std::nullopt;
  };
  return std::visit(value_in, setting.member);
}

std::string TextOf(const SettingValue& value) {
  if (const auto* is_on = std::get_if<bool>(&value)) return *is_on ? "true" : "false";
  if (const auto* number = std::get_if<uint64_t>(&value)) return std::to_string(*number);
  return std::get<std::string>(value);
}

bool IsGiven(const Settings& settings, const Setting& setting) {
  if (setting.form == Setting::Form::kArguments) return !settings.arguments.empty();
  if (setting.form == Setting::Form::kAccounts) return !settings.accounts.empty();
  if (setting.form == Setting::Form::kChannels) return !settings.channels.empty();
  return ValueOf(settings, setting).has_value();
}

void Set(Settings& settings, const Setting& setting, const SettingValue& value) {
  const auto set_in = [&](const auto member) {
    using Held = std::remove_cvref_t<decltype(settings.*member)>;
    if constexpr (!kIsList<Held>) Assign(settings.*member, value);
  };
  std::visit(set_in, setting.member);
}

void Reset(Settings& settings, const Setting& setting) {
  std::visit([&](const auto member) { settings.*member = Settings().*member; }, setting.member);
}

void CopyEncryption(const Settings& from, Settings& settings) {
  settings.encrypt = from.encrypt;
  for (const auto member : {&Settings::cipher, &Settings::key_variable, &Settings::key_option,
                            &Settings::previous_key, &Settings::key_spelling, &Settings::key_source,
                            &Settings::previous_key_spelling, &Settings::previous_key_source})
    settings.*member = from.*member;
}

Settings Reloaded(Settings running, const Reload& reload) {
  const std::optional<std::string> config = running.config;
  for (const Setting& setting : AllSettings()) {
    if (const auto value = ValueOf(reload.changes, setting)) Set(running, setting, *value);
  }
  if (config && reload.changes.config) running.config = *config + "\n" + *reload.changes.config;
  for (const std::string& account : reload.changes.accounts) {
    if (std::ranges::find(running.accounts, account) == running.accounts.end())
      running.accounts.push_back(account);
  }
  if (!reload.key_option.empty()) running.key_option = reload.key_option;
  if (reload.remove_key) running.key_option = running.key_variable = std::nullopt;
  return running;
}

}  // namespace atrest::scenario
