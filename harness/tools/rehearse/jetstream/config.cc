#include "harness/tools/rehearse/jetstream/config.h"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>
#include <variant>

#include "harness/base/input_file.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/analysis/jetstream/config/file_settings.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

using analysis::IsSetting;
using analysis::kGlobalAccount;
using analysis::MembersText;
using driver::QuotedForNats;
using server::ConfigMap;
using server::ConfigMember;

// The rehearsal's own requests must fit, and its reading must not make it a slow consumer.
constexpr int64_t kMaxPayloadMin = 4096;
constexpr int64_t kMaxPendingMin = 256 << 20;

// The settings that can stand in a section "jetstream", of the server or of an account.
constexpr std::string_view kJetstreamSettings =
    "max_memory_store max_mem_store max_mem max_file_store max_file domain extension_hint limits "
    "sync sync_interval strict max_outstanding_catchup max_buffered_size max_buffered_msgs "
    "request_queue_limit info_queue_limit meta_compact meta_compact_size meta_compact_sync "
    "max_concurrent_io max_ack_pending max_ha_assets max_request_batch duplicate_window batch "
    "max_inflight_per_stream max_inflight_total max_msgs timeout max_memory mem memory max_store "
    "max_disk store disk max_streams streams max_consumers consumers max_bytes_required "
    "max_stream_bytes max_bytes mem_max_stream_bytes memory_max_stream_bytes disk_max_stream_bytes "
    "store_max_stream_bytes cluster_traffic";

// The parser has replaced all references, and a server rejects a variable that nothing refers to.
ConfigMember WithoutVariables(ConfigMember section) {
  auto* members = std::get_if<ConfigMap>(&section.value.data);
  if (members == nullptr) return section;
  std::erase_if(*members, [](const ConfigMember& member) {
    return member.is_variable && !IsSetting(member, kJetstreamSettings);
  });
  for (ConfigMember& member : *members) member = WithoutVariables(member);
  return section;
}

ConfigMap MembersOf(const ConfigMember& section) {
  const auto* members = std::get_if<ConfigMap>(&section.value.data);
  return members == nullptr ? ConfigMap() : *members;
}

void TakeJetstream(const ConfigMember& section, JetstreamConfig& config) {
  for (const ConfigMember& member : MembersOf(WithoutVariables(section))) {
    if (IsSetting(member,
                  "key ek encryption_key prev_key prev_ek prev_encryption_key cipher store_dir "
                  "storedir store unique_tag enable enabled max_file_store max_file") ||
        (config.planned.has_tpm_key && IsSetting(member, "tpm")))
      continue;
    if (IsSetting(member, kJetstreamSettings)) {
      config.jetstream.push_back(member);
    } else {
      config.untested.push_back("jetstream." + member.key);
    }
  }
}

void TakeAccounts(const ConfigMember& section, JetstreamConfig& config) {
  for (const ConfigMember& account : MembersOf(section)) {
    for (const ConfigMember& member : MembersOf(account)) {
      if (IsSetting(member, "jetstream"))
        config.accounts[account.key].push_back(WithoutVariables(member));
    }
  }
}

void Take(const ConfigMember& member, JetstreamConfig& config) {
  const bool is_unknown = std::ranges::contains(config.planned.not_understood, member.key);
  if (IsSetting(member, "jetstream")) {
    TakeJetstream(member, config);
  } else if (IsSetting(member, "accounts")) {
    TakeAccounts(member, config);
  } else if (IsSetting(member, "feature_flags lame_duck_duration lame_duck_grace_period")) {
    config.top_level.push_back(member);
  } else if (IsSetting(member, "cluster")) {
    config.left_out.emplace_back("the cluster's addresses and routes");
  } else if (config.planned.is_operator_mode &&
             IsSetting(member, "operator operators resolver resolver_preload")) {
    return;  // The plan has a note of its own on these.
  } else if (!member.is_variable &&
             !IsSetting(member,
                        "port host listen net debug trace log_file logfile logtime pid_file "
                        "pidfile logtime_utc syslog store_dir storedir system_account system "
                        "server_name max_payload")) {
    config.left_out.push_back(member.key);
    if (is_unknown) config.untested.push_back(member.key);
  }
}

std::string UsersText(const Login& login) {
  return "users: [ { user: " + QuotedForNats(login.user) +
         ", password: " + QuotedForNats(login.password) + " } ]\n";
}

std::string JetstreamText(const JetstreamConfig& config, const NodeSetup& setup) {
  const auto& [key, previous_key, cipher] = setup.encryption;
  std::string text = "jetstream {\nstore_dir: " + QuotedForNats(setup.directory) + "\n";
  if (cipher) text += "cipher: " + QuotedForNats(*cipher) + "\n";
  if (key) text += "key: " + QuotedForNats(*key) + "\n";
  if (previous_key) text += "prev_key: " + QuotedForNats(*previous_key) + "\n";
  if (config.planned.max_file_store || setup.default_max_file_store > 0) {
    const int64_t limit = config.planned.max_file_store.value_or(setup.default_max_file_store);
    text += "max_file_store: " + std::to_string(limit) + "\n";
  }
  return text + MembersText(config.jetstream) + "}\n";
}

std::string AccountsText(const JetstreamConfig& config, const Logins& logins) {
  const analysis::ServerConfig& planned = config.planned;
  std::set<std::string> names;
  for (const auto& [account, unused] : planned.accounts) names.insert(account);
  for (const auto& [account, unused] : logins) names.insert(account);
  // The Raft logs of a cluster lie under the name of the system account.
  if (!planned.system_account.empty()) names.insert(planned.system_account);
  names.erase(kGlobalAccount);
  if (names.empty()) return "";
  std::string text = "accounts {\n";
  for (const std::string& account : names) {
    const char quote = !account.contains('"') ? '"' : '\'';
    text += quote + account + quote + " {\n";
    const auto login = logins.find(account);
    if (login != logins.end()) text += UsersText(login->second);
    if (config.accounts.contains(account)) text += MembersText(config.accounts.at(account));
    if (planned.is_operator_mode && login != logins.end()) text += "jetstream: enabled\n";
    text += "}\n";
  }
  text += "}\n";
  if (planned.system_account.empty()) return text;
  return text + "system_account: " + QuotedForNats(planned.system_account) + "\n";
}

}  // namespace

Result<JetstreamConfig> ReadJetstreamConfig(const std::string& file,
                                            const std::vector<std::string>& options) {
  JetstreamConfig config;
  ATREST_ASSIGN(config.planned, analysis::ReadServerConfig(options, file));
  if (config.planned.file.empty()) config.planned.has_jetstream = true;
  if (config.planned.file.empty() || !config.planned.refusal.empty()) return config;
  ATREST_ASSIGN(const ConfigMap members,
                analysis::ReadConfigFile(config.planned.file, config.planned.unset_variables));
  for (const ConfigMember& member : members) Take(member, config);
  return config;
}

Result<std::string> FileToCheck(const std::string& file, const std::string& scratch) {
  namespace fs = std::filesystem;
  std::vector<analysis::UnsetVariable> unset;
  auto members = analysis::ReadConfigFile(file, unset);
  ATREST_ASSIGN(const std::string path, input::RereadablePath(file, analysis::kConfigFileMax));
  if (!members.ok()) return path;  // the server reports the syntax error and creates nothing
  ConfigMap resolvers;
  for (ConfigMember& member : members.value()) {
    auto* settings = std::get_if<ConfigMap>(&member.value.data);
    if (settings == nullptr || !IsSetting(member, "resolver account_resolver accounts_resolver"))
      continue;
    for (ConfigMember& setting : *settings) {
      if (IsSetting(setting, "dir")) setting.value.data = scratch + "/resolver";
    }
    resolvers.push_back(member);
  }
  if (resolvers.empty()) return path;
  // The path of an included file is always relative, and a later key replaces an earlier one.
  const fs::path directory = fs::absolute(scratch).lexically_normal();
  const fs::path included = fs::absolute(path).lexically_normal().lexically_relative(directory);
  const std::string text =
      "include \"" + included.string() + "\"\n" + analysis::MembersText(resolvers);
  std::string wrapper = directory / "check.conf";
  env::PosixFileSystem files;
  ATREST_TRY(env::WriteWhole(files, wrapper, AsBytes(text)));
  return wrapper;
}

Logins LoginsOf(const JetstreamConfig& config, const std::set<std::string>& stored,
                const std::string& password) {
  const analysis::ServerConfig& planned = config.planned;
  std::set<std::string> accounts = planned.is_operator_mode ? stored : std::set<std::string>();
  for (const auto& [account, unused] : planned.accounts) accounts.insert(account);
  // The system account cannot have streams, and 2.9 does not answer its requests about them.
  accounts.erase(planned.system_account.empty() ? "$SYS" : planned.system_account);
  accounts.insert(kGlobalAccount);
  Logins logins;
  for (const std::string& account : accounts)
    logins.emplace(account, Login{"rehearsal-" + std::to_string(logins.size()), password});
  return logins;
}

std::string TextOf(const JetstreamConfig& config, const NodeSetup& setup, const Logins& logins) {
  const analysis::ServerConfig& planned = config.planned;
  std::string text = MembersText(config.top_level);
  if (planned.max_payload.value_or(0) != 0)
    text += "max_payload: " + std::to_string(std::max(*planned.max_payload, kMaxPayloadMin)) + "\n";
  text +=
      "max_pending: " + std::to_string(std::max(planned.max_pending.value_or(0), kMaxPendingMin)) +
      "\n";
  if (planned.has_jetstream) text += JetstreamText(config, setup);
  if (!config.substitute_operator.empty()) return text + config.substitute_operator;
  text += "authorization {\n" + UsersText(logins.at(kGlobalAccount)) + "}\n";
  return text + AccountsText(config, logins);
}

}  // namespace atrest::rehearse
