#include "harness/tools/rehearse/jetstream/config.h"

#include <algorithm>
#include <filesystem>
#include <utility>
#include <variant>

#include "harness/base/input_file.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/rehearse/server_options.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"
#include "reference/env/posix_env.h"
#include "reference/options/option_table.h"

namespace atrest::rehearse {
namespace {

using driver::QuotedForNats;
using server::ConfigMap;
using server::ConfigMember;
using server::ConfigValue;
using Words = std::vector<std::string>;

bool Is(const ConfigMember& member, const Words& names) {
  return std::ranges::find(names, ToLower(member.key)) != names.end();
}

const std::string* TextIn(const ConfigMember& member) {
  return std::get_if<std::string>(&member.value.data);
}

// Whether an address such as "host:6222" or "nats://host:6222" makes a server listen.
bool NamesPort(const std::string& address) {
  return address.find_first_not_of("0/", address.rfind(':') + 1) != std::string::npos;
}

// A server ignores a cluster or gateway section that has no port.
bool HasPort(const ConfigValue& section) {
  const auto* members = std::get_if<ConfigMap>(&section.data);
  return members != nullptr && std::ranges::any_of(*members, [](const ConfigMember& member) {
           if (!Is(member, {"listen", "port"})) return false;
           const auto* number = std::get_if<int64_t>(&member.value.data);
           if (number != nullptr) return *number != 0;
           return TextIn(member) != nullptr && NamesPort(*TextIn(member));
         });
}

void TakeLeafRemotes(const ConfigValue& section, JetstreamConfig& config) {
  const auto* members = std::get_if<ConfigMap>(&section.data);
  if (members == nullptr) return;
  for (const ConfigMember& member : *members) {
    const auto* remotes = std::get_if<server::ConfigArray>(&member.value.data);
    if (remotes == nullptr || !Is(member, {"remotes"})) continue;
    for (const ConfigValue& remote : *remotes) {
      const auto* settings = std::get_if<ConfigMap>(&remote.data);
      if (settings == nullptr) continue;
      for (const ConfigMember& setting : *settings) {
        if (Is(setting, {"account", "local"}) && TextIn(setting) != nullptr)
          config.leaf_accounts.push_back(*TextIn(setting));
      }
    }
  }
}

void TakeJetstream(const ConfigValue& section, JetstreamConfig& config) {
  const auto* members = std::get_if<ConfigMap>(&section.data);
  const auto* is_on = std::get_if<bool>(&section.data);
  const auto* word = std::get_if<std::string>(&section.data);
  config.is_on =
      !(is_on != nullptr && !*is_on) && !(word != nullptr && ToLower(*word).starts_with("disable"));
  if (members == nullptr) return;
  for (const ConfigMember& member : *members) {
    const std::string* text = TextIn(member);
    if (Is(member, {"extension_hint"}) && text != nullptr)
      config.extends_domain = ToLower(*text) == "will_extend";
    if (Is(member, {"key", "ek", "encryption_key"}) && text != nullptr) {
      config.sealing.key = *text;
    } else if (Is(member, {"prev_key", "prev_ek", "prev_encryption_key"}) && text != nullptr) {
      config.sealing.previous_key = *text;
    } else if (Is(member, {"cipher"}) && text != nullptr) {
      config.sealing.cipher = *text;
    } else if (!Is(member, {"store_dir", "storedir", "store", "unique_tag"})) {
      config.jetstream.push_back(member);
    }
  }
}

void TakeAccounts(const ConfigValue& section, JetstreamConfig& config) {
  config.has_accounts = true;
  const auto add = [&](const std::string& name, const ConfigValue* value) {
    ConfigMap& kept = config.accounts[name];
    const auto* members = value == nullptr ? nullptr : std::get_if<ConfigMap>(&value->data);
    if (members == nullptr) return;
    for (const ConfigMember& member : *members) {
      if (Is(member, {"jetstream"})) kept.push_back(member);
    }
  };
  if (const auto* names = std::get_if<server::ConfigArray>(&section.data)) {
    for (const ConfigValue& name : *names) {
      if (const auto* text = std::get_if<std::string>(&name.data)) add(*text, nullptr);
    }
  }
  if (const auto* accounts = std::get_if<ConfigMap>(&section.data)) {
    for (const ConfigMember& account : *accounts) add(account.key, &account.value);
  }
}

void TakeCluster(const ConfigValue& section, JetstreamConfig& config) {
  config.left_out.emplace_back("the cluster's addresses and routes");
  config.has_cluster_port = config.has_cluster_port || HasPort(section);
  const auto* members = std::get_if<ConfigMap>(&section.data);
  if (members == nullptr) return;
  for (const ConfigMember& member : *members) {
    if (Is(member, {"name"}) && TextIn(member) != nullptr) config.cluster_name = *TextIn(member);
  }
}

void Take(const ConfigMember& member, JetstreamConfig& config) {
  // What only says where a server is reached, and what it logs, is nothing that anybody misses.
  const Words silent = {"port",    "host",        "listen",  "net",       "debug",
                        "trace",   "log_file",    "logfile", "logtime",   "pid_file",
                        "pidfile", "logtime_utc", "syslog",  "store_dir", "storedir"};
  if (Is(member, {"jetstream"})) {
    TakeJetstream(member.value, config);
  } else if (Is(member, {"accounts"})) {
    TakeAccounts(member.value, config);
  } else if (Is(member, {"system_account", "system"}) && TextIn(member) != nullptr) {
    config.system_account = *TextIn(member);
  } else if (Is(member, {"server_name"}) && TextIn(member) != nullptr) {
    config.server_name = *TextIn(member);
  } else if (Is(member, {"cluster"})) {
    TakeCluster(member.value, config);
  } else if (!Is(member, silent)) {
    config.has_operator = config.has_operator || Is(member, {"operator", "operators"});
    if (Is(member, {"gateway"}) && HasPort(member.value)) config.has_gateway_port = true;
    if (Is(member, {"leaf", "leafnodes"})) TakeLeafRemotes(member.value, config);
    config.left_out.push_back(member.key);
  }
}

std::string UsersText(const client::Login& login) {
  return "users: [ { user: " + QuotedForNats(login.user) +
         ", password: " + QuotedForNats(login.password) + " } ]\n";
}

}  // namespace

std::string JetstreamConfig::ClusteredBy() const {
  if (has_cluster_port) return "the cluster";
  if (has_gateway_port) return "the gateway";
  const std::string system = system_account.empty() ? "$SYS" : system_account;
  const bool shares_system = std::ranges::find(leaf_accounts, system) != leaf_accounts.end();
  return extends_domain && shares_system ? "the leaf node connection of the system account" : "";
}

void ApplyOptions(const Words& options, JetstreamConfig& config) {
  for (const ServerOption& option : SplitOptions(options)) {
    if (option.row == nullptr) continue;
    const auto is = [&](const char* flag) { return server::HasWord(option.row->flags, flag); };
    if (is("cluster")) config.has_cluster_port = NamesPort(option.value);
    if (is("cluster_name")) config.cluster_name = option.value;
    if (is("server_name")) config.server_name = option.value;
    if (is("js")) config.is_on = option.is_true();
  }
}

Result<JetstreamConfig> ReadJetstreamConfig(const std::string& file) {
  ATREST_ASSIGN(const ConfigMap members, analysis::ReadConfigFile(file));
  JetstreamConfig config;
  for (const ConfigMember& member : members) Take(member, config);
  // The Raft logs of a cluster lie under that account's name.
  if (config.has_operator && !config.system_account.empty())
    config.accounts.try_emplace(config.system_account);
  return config;
}

Result<std::string> FileToCheck(const std::string& file, const std::string& scratch) {
  namespace fs = std::filesystem;
  auto members = analysis::ReadConfigFile(file);
  ATREST_ASSIGN(const std::string path, input::RereadablePath(file, analysis::kConfigFileMax));
  if (!members.ok()) return path;  // the server reports the syntax error and creates nothing
  ConfigMap resolvers;
  for (ConfigMember& member : members.value()) {
    auto* settings = std::get_if<ConfigMap>(&member.value.data);
    if (settings == nullptr || !Is(member, {"resolver", "account_resolver", "accounts_resolver"}))
      continue;
    for (ConfigMember& setting : *settings) {
      if (Is(setting, {"dir"})) setting.value.data = scratch + "/resolver";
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

Logins LoginsOf(const JetstreamConfig& config, const Words& stored, const std::string& password) {
  Logins logins;
  const auto add = [&](const std::string& account) {
    logins[account] = {"rehearsal-" + std::to_string(logins.size()), password};
  };
  add(kOnlyAccount);
  for (const auto& [account, unused] : config.accounts) {
    if (account != kOnlyAccount) add(account);
  }
  if (!config.has_operator) return logins;
  for (const std::string& account : stored) {
    if (!logins.contains(account)) add(account);
  }
  return logins;
}

std::string TextOf(const JetstreamConfig& config, const Sealing& sealing,
                   const std::string& directory, const Logins& logins) {
  std::string text;
  if (config.is_on) {
    text += "jetstream {\nstore_dir: " + QuotedForNats(directory) + "\n";
    if (sealing.cipher) text += "cipher: " + QuotedForNats(*sealing.cipher) + "\n";
    if (sealing.key) text += "key: " + QuotedForNats(*sealing.key) + "\n";
    if (sealing.previous_key) text += "prev_key: " + QuotedForNats(*sealing.previous_key) + "\n";
    text += analysis::MembersText(config.jetstream) + "}\n";
  }
  std::string accounts;
  for (const auto& [account, login] : logins) {
    if (account == kOnlyAccount) {
      text += "authorization {\n" + UsersText(login) + "}\n";
      continue;
    }
    const auto found = config.accounts.find(account);
    accounts += '"' + account + "\" {\n" + UsersText(login);
    accounts += found == config.accounts.end() ? "jetstream: enabled\n"
                                               : analysis::MembersText(found->second);
    accounts += "}\n";
  }
  if (!accounts.empty()) text += "accounts {\n" + accounts + "}\n";
  if (logins.contains(config.system_account))
    text += "system_account: " + QuotedForNats(config.system_account) + "\n";
  return text;
}

}  // namespace atrest::rehearse
