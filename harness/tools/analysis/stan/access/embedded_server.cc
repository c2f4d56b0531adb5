// Whether the embedded nats-server 2.9.24 starts with the settings that the reference lacks. The
// streaming part uses few of them, but a mistake in any prevents the start.
#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/base/text.h"
#include "harness/tools/analysis/jetstream/config/config_lookup.h"
#include "harness/tools/analysis/jetstream/config/file_settings.h"
#include "harness/tools/analysis/jetstream/config/setting_check.h"
#include "harness/tools/analysis/jetstream/config/setting_table.h"
#include "harness/tools/analysis/stan/access/plan.h"
#include "reference/base/utf8.h"
#include "reference/options/go_flags.h"
#include "reference/options/option_table.h"

namespace atrest::analysis {
namespace {

using server::ConfigMap;
using server::ConfigMember;
using server::ConfigValue;

// The table counts this setting as one of 2.10, because only the last releases of 2.9 have it.
constexpr char kLateSetting[] = "ocsp_cache";

// NATS Streaming ignores unknown fields at the top level, but not within a section.
ConfigValue KnownToEmbeddedServer(const ConfigValue& file) {
  ConfigMap members = SettingsOf(file);
  std::erase_if(members, [](const ConfigMember& member) {
    return !IsSetting(member, kLateSetting) &&
           std::ranges::none_of(SettingTable(), [&](const SettingRow& row) {
             return row.since_minor == kOldestMinor && server::HasWord(row.sections, "top") &&
                    IsSetting(member, row.keys);
           });
  });
  return {std::move(members)};
}

void ReportSettingProblems(SettingProblems problems, AccessPlan& plan) {
  if (!problems.unknown.empty()) problems.Refuse("it knows no field " + Join(problems.unknown));
  for (const RecentSetting& setting : problems.recent) {
    if (ToLower(setting.name) == kLateSetting) continue;
    problems.Refuse("the setting \"" + setting.name + "\" needs nats-server 2." +
                    std::to_string(setting.since_minor) + ", but NATS Streaming embeds 2.9");
  }
  if (!problems.warnings.empty() && plan.options.config_file.empty())
    problems.Refuse(problems.warnings.front() + ", and without -c a warning is an error");
  if (!problems.refusal.empty()) return plan.RefuseConfiguration(problems.refusal);
  if (!problems.doubts.empty()) plan.Doubt("a server may refuse " + Join(problems.doubts, "; "));
}

// The parser limits the depth of the recursion.
bool UsesCertificateStore(const ConfigValue& value) {
  if (const auto* items = std::get_if<server::ConfigArray>(&value.data))
    return std::ranges::any_of(*items, UsesCertificateStore);
  return SettingIn(SectionIn(value, "tls resolver_tls"), "cert_store cert_match_by") ||
         std::ranges::any_of(SettingsOf(value), UsesCertificateStore, &ConfigMember::value);
}

// Returns FILE with the addresses that result from the flags and the defaults.
ConfigValue WithEffectiveAddresses(const ConfigValue& file, const server::Options& it) {
  constexpr int64_t kDefaultPort = 4222;
  ConfigMap members = SettingsOf(file);
  std::erase_if(members, [](const ConfigMember& member) {
    return IsSetting(member, "listen host net port http_port monitor_port client_advertise");
  });
  members.push_back({"host", {it.host}, {}});
  members.push_back({"port", {it.port == 0 ? kDefaultPort : it.port}, {}});
  members.push_back({"http_port", {it.http_port}, {}});
  members.push_back({"client_advertise", {it.client_advertise}, {}});
  return {std::move(members)};
}

// The reference's options have no place for the flags -js and -sd.
void ApplyJetstreamFlag(const std::vector<std::string>& arguments, ServerConfig& config) {
  const auto kind = [](std::string_view name) {
    const server::OptionRow* row = server::FindFlag(name);
    const bool is_switch = row != nullptr && row->kind == server::OptionKind::kBool;
    return std::optional(is_switch ? server::GoKind::kBool : server::GoKind::kString);
  };
  const auto set = [&](std::string_view name, const server::GoValue& value) {
    if (server::HasWord("js jetstream", name)) config.has_jetstream = std::get<bool>(value);
    if (server::HasWord("sd store_dir", name)) config.store_dir = std::get<std::string>(value);
    return Status();
  };
  (void)server::ParseGoFlags(arguments, {kind, set});
}

// A single server reserves the limits of all accounts. Its default limits depend on the machine.
bool ExceedsJetstreamLimit(const ConfigValue& file, const char* keys,
                           const std::optional<int64_t>& limit) {
  int64_t room = limit.value_or(0);
  if (room <= 0) return false;
  return std::ranges::any_of(AccountsIn(file), [&](const ConfigMember& account) {
    const auto reserved = NumberSettingIn(SectionIn(account.value, "jetstream"), keys);
    room -= std::max<int64_t>(reserved.value_or(0), 0);
    return room < 0;
  });
}

void CheckEmbeddedJetstream(const ConfigValue& file, const ServerConfig& config,
                            const server::Options& options, SettingProblems& problems) {
  const std::string system = config.system_account.empty() ? "$SYS" : config.system_account;
  if (config.accounts.contains(system) && config.accounts.at(system).has_jetstream)
    problems.Refuse("JetStream cannot be enabled on the system account");
  if (ExceedsJetstreamLimit(file, "max_store max_file max_disk store disk",
                            config.max_file_store) ||
      ExceedsJetstreamLimit(file, "max_memory max_mem mem memory", config.max_memory_store))
    problems.Refuse("the JetStream limits of the accounts add up to more than the server's");
  std::error_code error;
  (void)std::filesystem::status(config.store_dir + "/jetstream/.", error);
  if (!config.store_dir.empty() && error == std::errc::not_a_directory)
    problems.Refuse("JetStream's store_dir is not a directory");
  if (!config.has_cluster_port && !config.has_gateway_port) return;
  if (config.has_cluster_port && (config.server_name.empty() || config.cluster_name.empty()))
    problems.Refuse("JetStream in a cluster needs a server_name and a cluster name");
  if (options.routes.empty() && !std::ranges::contains(config.leaf_accounts, system))
    problems.Refuse("JetStream in a cluster needs routes");
  const std::string hint = ToLower(TextSettingIn(SectionIn(file, "jetstream"), "extension_hint"));
  if (config.has_cluster_port && !hint.empty() && hint != "will_extend" && hint != "no_extend")
    problems.Refuse("extension_hint must be will_extend or no_extend");
}

}  // namespace

void CheckEmbeddedSettings(AccessPlan& plan) {
  const ConfigValue file = KnownToEmbeddedServer(plan.file);
  SettingProblems problems = CheckSettings(file);
  ServerConfig config;
  ApplyFileSettings(SettingsOf(file), config);
  problems.Refuse(config.refusal);
  ReportSettingProblems(std::move(problems), plan);
  if (plan.findings.empty() && UsesCertificateStore(file))
    plan.Doubt("a certificate comes from the certificate store of Windows");
}

void CheckEmbeddedStart(const std::vector<std::string>& arguments, AccessPlan& plan) {
  const server::Options& it = plan.options;
  const ConfigValue file = WithEffectiveAddresses(KnownToEmbeddedServer(plan.file), it);
  ServerConfig config;
  ApplyFileSettings(SettingsOf(file), config);
  ApplyJetstreamFlag(arguments, config);
  if (plan.is_operator_mode) {
    // The operator's JWT may name the system account.
    const Result<ServerConfig> whole = ReadServerConfig({}, plan.outside.file);
    if (whole.ok()) config.system_account = whole.value().system_account;
  }
  config.server_name = it.server_name;
  config.has_cluster_port = !it.cluster_url.empty();
  if (!it.cluster_name.empty()) config.cluster_name = it.cluster_name;
  SettingProblems problems;
  CheckListeners(file, config, problems);
  if (config.has_jetstream) CheckEmbeddedJetstream(file, config, it, problems);
  ReportSettingProblems(std::move(problems), plan);
  if (!plan.findings.empty()) return;
  if (ToLower(TextSettingIn(SectionIn(file, "ocsp"), "mode")) == "always")
    plan.Doubt("the server asks an OCSP responder about its certificates");
  if (ChecksOcspOfPeers(SectionIn(file, "tls")))
    plan.Doubt("the server may ask an OCSP responder about the streaming part's certificate");
}

}  // namespace atrest::analysis
