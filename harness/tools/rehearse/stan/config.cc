#include "harness/tools/rehearse/stan/config.h"

#include <algorithm>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/common/dry_run/server_choice.h"
#include "harness/tools/rehearse/server_options.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"
#include "reference/options/option_table.h"
#include "reference/options/options.h"

namespace atrest::rehearse {
namespace {

using server::ConfigMap;
using server::ConfigMember;
using server::OptionRow;
using server::OptionSection;
using Words = std::vector<std::string>;

bool HasAnyWord(std::string_view words, const std::vector<std::string_view>& wanted) {
  return std::ranges::any_of(wanted,
                             [&](std::string_view word) { return server::HasWord(words, word); });
}

// What a rehearsal has its own of, what would reach others, and what would run a program or write
// outside the copy.
bool IsLeftOut(const OptionRow& row) {
  const bool is_of_others = row.section == OptionSection::kNats ||
                            row.section == OptionSection::kAuthorization ||
                            server::IsForClusters(row) || server::IsForSecurity(row) ||
                            row.support == server::OptionSupport::kRefused;
  return is_of_others ||
         HasAnyWord(row.flags,
                    {"st", "dir", "ns", "c", "sc", "routes", "cluster", "cluster_name", "ft_group",
                     "P", "l", "t", "sl", "file_slice_archive_script", "sql_driver", "sql_source",
                     "control", "record-events", "replay-events"}) ||
         HasAnyWord(row.keys, {"username", "password", "token", "syslog_name", "partitioning"});
}

// What is told of the user's options only where somebody might miss it.
bool IsTold(const OptionRow& row) {
  return !HasAnyWord(row.flags, {"st", "dir", "c", "sc", "a", "p", "l", "P", "D", "V", "DV", "T",
                                 "s", "clustered", "sql_driver", "sql_source"});
}

template <typename IsDropped>
Words ArgumentsWithout(const Words& arguments, const IsDropped& is_dropped) {
  Words kept;
  for (const ServerOption& option : SplitOptions(arguments)) {
    if (option.row == nullptr || !is_dropped(*option.row))
      kept.insert(kept.end(), option.words.begin(), option.words.end());
  }
  return kept;
}

// Any `cluster` section turns clustering on, and the option overrides the file.
bool IsClustered(const Words& arguments, const ConfigMap& streaming) {
  bool is_clustered = std::ranges::any_of(
      streaming, [](const ConfigMember& member) { return ToLower(member.key) == "cluster"; });
  for (const ServerOption& option : SplitOptions(arguments)) {
    if (option.row != nullptr && option.row->flags == "clustered") is_clustered = option.is_true();
  }
  return is_clustered;
}

ConfigMap StreamingPart(const ConfigMap& config) {
  for (const ConfigMember& member : config) {
    const auto* section = std::get_if<ConfigMap>(&member.value.data);
    if (section != nullptr && ToLower(member.key) == "streaming") return *section;
  }
  return config;
}

// Keeps only known keys, so that no other spelling of a dropped one can get through.
template <typename IsDropped>
ConfigMap MembersWithout(const ConfigMap& members, const IsDropped& is_dropped,
                         OptionSection section = OptionSection::kStreaming) {
  ConfigMap kept;
  for (const ConfigMember& member : members) {
    const OptionRow* row = server::FindKey(section, ToLower(member.key));
    if (row == nullptr || is_dropped(*row)) continue;
    auto* nested = std::get_if<ConfigMap>(&kept.emplace_back(member).value.data);
    if (nested != nullptr && server::HasWord(row->keys, "file_options"))
      *nested = MembersWithout(*nested, is_dropped, OptionSection::kFile);
    if (nested != nullptr && server::HasWord(row->keys, "sql_options"))
      *nested = MembersWithout(*nested, is_dropped, OptionSection::kSql);
  }
  return kept;
}

// Returns the value that the option FLAG has in ARGUMENTS, or else in the file; "" if it has none.
std::string PlannedText(std::string_view flag, const Words& arguments, const ConfigMap& streaming) {
  const OptionRow* row = server::FindFlag(flag);
  std::string text;
  for (const ConfigMember& member : streaming) {
    const auto* value = std::get_if<std::string>(&member.value.data);
    if (value != nullptr && server::HasWord(row->keys, ToLower(member.key))) text = *value;
  }
  for (const ServerOption& option : SplitOptions(arguments)) {
    if (option.row == row) text = option.value;
  }
  return text;
}

Status ReadNatsLimits(const std::string& file, StanConfig& config) {
  // An external NATS server has limits of its own, which the rehearsal does not know.
  if (!config.nats_url.empty()) config.max_payload = config.max_pending;
  if (file.empty() || !config.nats_url.empty()) return {};
  ATREST_ASSIGN(const ConfigMap members, analysis::ReadConfigFile(file));
  for (const ConfigMember& member : members) {
    const auto* number = std::get_if<int64_t>(&member.value.data);
    if (number == nullptr || *number <= 0) continue;
    if (ToLower(member.key) == "max_payload") config.max_payload = *number;
    if (ToLower(member.key) == "max_pending") config.max_pending = *number;
  }
  return {};
}

bool IsOfEncryption(const OptionRow& row) {
  return HasAnyWord(row.flags, {"encrypt", "encryption_cipher", "encryption_key"});
}

bool IsOfLimits(const OptionRow& row) {
  return HasAnyWord(row.flags, {"mm", "mb", "ma", "mi"}) ||
         server::HasWord(row.keys, "store_limits");
}

}  // namespace

std::string StanConfig::Text(const Login& login, const ConfigMap& settings) const {
  const std::string password = "\npassword: \"" + login.password + "\"\n";
  return "max_payload: " + std::to_string(max_payload) +
         "\nmax_pending: " + std::to_string(max_pending) +
         "\nauthorization {\nuser: " + login.user + password +
         "}\nstreaming {\nusername: " + login.user + password + analysis::MembersText(settings) +
         "}\n";
}

StanConfig StanConfig::WithoutEncryption() const {
  StanConfig config = *this;
  config.arguments = ArgumentsWithout(arguments, IsOfEncryption);
  config.members = MembersWithout(members, IsOfEncryption);
  config.key.reset();
  return config;
}

StanConfig StanConfig::WithoutLimits() const {
  StanConfig config = *this;
  config.arguments = ArgumentsWithout(arguments, IsOfLimits);
  config.members = MembersWithout(members, IsOfLimits);
  for (const char* argument : {"-mm", "0", "-mb", "0", "-ma", "0"})
    config.arguments.emplace_back(argument);
  return config;
}

Result<StanConfig> ReadStanConfig(const Words& arguments) {
  const server::ConfigSource outside = analysis::OutsideOf("");
  const std::string key = outside.environment(kStanKeyVariable).value_or("");
  forecast::Settings settings;
  settings.arguments = arguments;
  settings.key = crypto::Secret(AsBytes(key));
  settings.read_file = outside.read_file;
  settings.environment = outside.environment;
  const forecast::Choice choice = forecast::ChooseServer("store", settings);
  StanConfig config;
  config.cluster_id = choice.options.cluster_id;
  if (const auto limits = forecast::LimitsOf(choice.options); limits.ok())
    config.limits = limits.value();
  const auto sealing = server::Resolve(choice.options, key);
  if (sealing.ok() && sealing.value())
    config.key = std::string(AsText(sealing.value()->key.view()));
  const auto drop = [&](const OptionRow& row) {
    const bool is_dropped = IsLeftOut(row);
    const std::string name(row.flags.empty() ? row.keys : row.flags);
    if (is_dropped && IsTold(row)) config.left_out.push_back(name.substr(0, name.find(' ')));
    return is_dropped;
  };
  config.arguments = ArgumentsWithout(arguments, drop);
  const std::string& file = choice.options.stan_config_file.empty()
                                ? choice.options.config_file
                                : choice.options.stan_config_file;
  ConfigMap streaming;
  if (!file.empty()) {
    ATREST_ASSIGN(const ConfigMap whole, analysis::ReadConfigFile(file));
    streaming = StreamingPart(whole);
  }
  config.members = MembersWithout(streaming, drop);
  config.directory = PlannedText("dir", arguments, streaming);
  config.store_type = ToLower(PlannedText("store", arguments, streaming));
  config.nats_url = PlannedText("ns", arguments, streaming);
  const std::string& nats_file = choice.options.config_file;
  ATREST_TRY(ReadNatsLimits(nats_file.empty() ? file : nats_file, config));
  config.is_clustered = IsClustered(arguments, streaming);
  return config;
}

}  // namespace atrest::rehearse
