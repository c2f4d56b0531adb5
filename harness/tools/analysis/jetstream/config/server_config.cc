#include "harness/tools/analysis/jetstream/config/server_config.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>

#include "harness/base/input_file.h"
#include "harness/stores/jetstream/releases.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/analysis/jetstream/config/file_settings.h"
#include "harness/tools/analysis/jetstream/config/key_variables.h"
#include "harness/tools/analysis/jetstream/config/security_settings.h"
#include "harness/tools/analysis/jetstream/config/setting_check.h"
#include "reference/base/assign.h"
#include "reference/options/go_flags.h"
#include "reference/options/option_table.h"

namespace atrest::analysis {
namespace {

using server::GoKind;
using server::HasWord;

constexpr int64_t kDefaultMaxPayload = 1 << 20;
constexpr int64_t kDefaultMaxPending = 64 << 20;

std::optional<GoKind> KindOfServerFlag(std::string_view name) {
  if (HasWord("h help D debug V VV trace DV DVV T logtime logtime_utc t s syslog version v "
              "no_advertise help_tls tls tlsverify js jetstream",
              name))
    return GoKind::kBool;
  if (HasWord("port p m http_port ms https_port log_size_limit profile connect_retries "
              "max_traced_msg_len",
              name))
    return GoKind::kInt;
  if (HasWord("n name server_name addr a net client_advertise user pass auth c config sl signal P "
              "pid ports_file_dir l log r remote_syslog routes cluster cluster_listen "
              "cluster_advertise cluster_name tlscert tlskey tlscacert sd store_dir",
              name))
    return GoKind::kString;
  return std::nullopt;
}

Status ApplyServerFlags(const std::vector<std::string>& options, ServerConfig& config) {
  std::map<std::string, std::string> tls;  // The value of each TLS flag; "" for a switch.
  bool is_tls_off = false;
  const auto set = [&](std::string_view name, const server::GoValue& value) {
    if (name == "tls") is_tls_off = !std::get<bool>(value);
    if (HasWord("js jetstream", name)) config.has_jetstream = std::get<bool>(value);
    const auto* text = std::get_if<std::string>(&value);
    if (name.starts_with("tls")) tls[std::string(name)] = text ? *text : "";
    if (text == nullptr) return Status();
    if (HasWord("c config", name)) config.file = *text;
    if (HasWord("sd store_dir", name)) config.store_dir = *text;
    if (HasWord("n name server_name", name)) config.server_name = *text;
    if (HasWord("cluster cluster_listen", name)) config.has_cluster_port = NamesPort(*text);
    if (name == "cluster_name") config.cluster_name = *text;
    return Status();
  };
  ATREST_ASSIGN(const auto rest, server::ParseGoFlags(options, {KindOfServerFlag, set}));
  if (!tls.empty() && !is_tls_off && config.security.ok()) {
    config.security = tls["tlscert"].empty()
                          ? Status(Code::kInvalid, "the TLS options lack -tlscert")
                          : CheckTlsFiles(tls["tlscert"], tls["tlskey"], tls["tlscacert"]);
  }
  // The word itself may be the value of a secret.
  return rest.empty() ? Status() : Status(Code::kInvalid, "an argument is not an option");
}

std::string SystemAccountOf(const ServerConfig& config) {
  return config.system_account.empty() ? "$SYS" : config.system_account;
}

// If SETTING holds the placeholder of a variable, it is cleared and the variable gets this REACH.
void ClearPlaceholder(std::string& setting, UnsetVariable::Reach reach, ServerConfig& config) {
  const auto variable =
      std::ranges::find(config.unset_variables, setting, &UnsetVariable::placeholder);
  if (variable == config.unset_variables.end()) return;
  variable->reach = std::max(variable->reach, reach);
  setting.clear();
}

bool LacksVariable(const ServerConfig& config) {
  return std::ranges::contains(config.unset_variables, UnsetVariable::Reach::kSettings,
                               &UnsetVariable::reach);
}

// A mistake in these settings does not hinder a tool that only needs the keys.
void AddSettingProblems(const server::ConfigValue& file, ServerConfig& config) {
  SettingProblems problems = CheckSettings(file);
  if (config.IsComplete()) CheckListeners(file, config, problems);
  if (!problems.refusal.empty()) config.security = {Code::kInvalid, problems.refusal};
  config.recent_settings = std::move(problems.recent);
  for (const auto* names : {&problems.doubts, &problems.unknown})
    config.not_understood.insert(config.not_understood.begin(), names->begin(), names->end());
}

}  // namespace

std::string RefusalAtStart(const ServerConfig& config) {
  const int64_t payload = config.max_payload.value_or(0);
  const int64_t pending = config.max_pending.value_or(0);
  if ((payload == 0 ? kDefaultMaxPayload : payload) > (pending == 0 ? kDefaultMaxPending : pending))
    return "max_payload cannot be higher than max_pending";
  if (config.is_operator_mode && !config.accounts.empty())
    return "an operator does not allow accounts to be configured directly";
  const auto system = config.accounts.find(SystemAccountOf(config));
  if (system == config.accounts.end() && SystemAccountOf(config) != "$SYS" &&
      !config.is_operator_mode)
    return "the system_account is not among the accounts";
  if (!config.has_jetstream) return "";
  if (config.has_tpm_key && config.encryption.has_key())
    return "a JetStream key cannot be combined with a TPM";
  if (system != config.accounts.end() && system->second.has_jetstream)
    return "JetStream cannot be enabled on the system account";
  return "";
}

bool ServerConfig::IsComplete() const {
  return !LacksVariable(*this) && !has_tpm_key && (!operators || operators->knows_operators);
}

std::string ServerConfig::Locate(const std::string& path) const {
  namespace fs = std::filesystem;
  const fs::path beside = fs::path(file).parent_path() / path;
  std::error_code error;
  return !fs::exists(path, error) && fs::exists(beside, error) ? beside.string() : path;
}

std::string ServerConfig::ClusteredBy() const {
  if (has_cluster_port) return "the cluster";
  if (has_gateway_port) return "the gateway";
  const bool shares_system =
      std::ranges::find(leaf_accounts, SystemAccountOf(*this)) != leaf_accounts.end();
  return extends_domain && shares_system ? "the leaf node connection of the system account" : "";
}

std::optional<AccountConfig> ServerConfig::AccountNamed(const std::string& account,
                                                        int64_t replicas) const {
  if (!has_jetstream) return AccountConfig();
  if (operators) {
    const AccountState state = operators->StateOf(account);
    if (state == AccountState::kUnknown || state == AccountState::kElsewhere) return std::nullopt;
    if (state != AccountState::kAccepted) return AccountConfig();
    const AccountConfig* tier = operators->accounts.at(account).TierFor(replicas);
    return tier == nullptr ? AccountConfig() : *tier;
  }
  if (const auto found = accounts.find(account); found != accounts.end()) return found->second;
  // The global account has JetStream only if there is no other account but the system account.
  AccountConfig implicit;
  implicit.has_jetstream =
      account == kGlobalAccount && accounts.size() == accounts.count(SystemAccountOf(*this));
  return implicit;
}

std::string ServerConfig::RefusalBy(int minor) const {
  if (!refusal.empty()) return refusal;
  if (has_recent_syntax && minor < release::kReadsUnitAndDigitAsText.minor) {
    const auto key = UnparsableKeyOf(file, ConfigSyntax::kOldest);
    return (key ? key->refusal
                : "an unquoted value that begins like 3e7 or 10k2 cannot be parsed") +
           " before nats-server 2.15";
  }
  for (const RecentSetting& setting : recent_settings) {
    if (minor < setting.since_minor) {
      return "the setting \"" + setting.name + "\" needs nats-server 2." +
             std::to_string(setting.since_minor) + " or later";
    }
  }
  return "";
}

Result<ServerConfig> ReadServerConfig(const std::vector<std::string>& options,
                                      const std::string& file, bool is_lenient) {
  // Like the server, this reads the options twice: to find the file, and to override it.
  ServerConfig named;
  const Status parsed = ApplyServerFlags(options, named);
  const std::string path = file.empty() ? named.file : file;
  ServerConfig config;
  config.refusal = parsed.message();
  OperatorSettings operator_settings;
  server::ConfigValue settings{server::ConfigMap()};
  if (!path.empty()) {
    ATREST_TRY(input::ReadFile(path, kConfigFileMax).status());
    const auto members = ReadConfigFile(
        path, config.unset_variables, is_lenient ? ConfigSyntax::kLenient : ConfigSyntax::kNewest);
    config.has_recent_syntax =
        members.ok() && !is_lenient &&
        !ReadConfigFile(path, config.unset_variables, ConfigSyntax::kOldest).ok();
    if (members.ok()) settings.data = members.value();
    if (members.ok()) operator_settings = ApplyFileSettings(members.value(), config);
    if (members.ok()) config.security = CheckSecuritySettings(members.value());
    if (config.refusal.empty()) config.refusal = members.status().message();
    // The parser's own message may quote the key.
    const auto key =
        UnparsableKeyOf(path, is_lenient ? ConfigSyntax::kOldest : ConfigSyntax::kNewest);
    if (key && !(is_lenient && members.ok())) {
      config.refusal = key->refusal;
      config.unset_variables.clear();
    }
  }
  if (parsed.ok()) ATREST_TRY(ApplyServerFlags(options, config));
  config.file = path;
  using enum UnsetVariable::Reach;
  ClearPlaceholder(config.store_dir, kSettings, config);
  ClearPlaceholder(config.server_name, config.ClusteredBy().empty() ? kNothing : kNodeName, config);
  std::string refusal;
  if (config.is_operator_mode) refusal = ApplyOperatorSettings(operator_settings, config);
  if (refusal.empty()) refusal = RefusalAtStart(config);
  if (config.refusal.empty() && !LacksVariable(config)) config.refusal = refusal;
  AddSettingProblems(settings, config);
  return config;
}

StoreDirMatch MatchStoreDir(const ServerConfig& config, const std::string& store) {
  namespace fs = std::filesystem;
  if (config.store_dir.empty()) return StoreDirMatch::kUnset;
  std::error_code error;
  const fs::path directory = config.Locate(config.store_dir);
  if (!fs::is_directory(directory, error)) return StoreDirMatch::kMissing;
  // If the server's own subdirectory is empty, the server moves the accounts beside it into it.
  const fs::path own = directory / "jetstream";
  const bool is_unused = !fs::exists(own, error) || fs::is_empty(own, error);
  const fs::path accounts = fs::path(store) / "jetstream";
  const bool is_same = fs::equivalent(own, accounts, error) ||
                       (is_unused && fs::equivalent(directory, accounts, error));
  return is_same ? StoreDirMatch::kSame : StoreDirMatch::kOther;
}

}  // namespace atrest::analysis
