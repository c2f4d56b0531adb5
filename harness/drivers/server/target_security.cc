#include "harness/drivers/server/target_security.h"

#include <algorithm>
#include <filesystem>
#include <span>
#include <string_view>
#include <utility>

#include "harness/drivers/server/config_words.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/scenario/verdict/own_users.h"

namespace atrest::driver {
namespace {

using ArgumentList = std::vector<std::string>;
using SettingNames = std::span<const std::string_view>;

constexpr std::string_view kUserFlags[] = {"user", "pass", "auth"};
constexpr std::string_view kTlsSwitches[] = {"tls", "tlsverify", "secure"};
constexpr std::string_view kTlsFileFlags[] = {
    "tlscert", "tlskey", "tlscacert", "tls_client_cert", "tls_client_key", "tls_client_cacert"};
constexpr std::string_view kUserSections[] = {"authorization", "accounts", "operator"};
constexpr std::string_view kTlsSections[] = {"tls"};

bool IsFlagAmong(std::string_view argument, SettingNames names) {
  if (!argument.starts_with('-')) return false;
  argument.remove_prefix(argument.starts_with("--") ? 2 : 1);
  return std::ranges::contains(names, argument.substr(0, argument.find('=')));
}

bool HasFlagAmong(const ArgumentList& arguments, SettingNames names) {
  return std::ranges::any_of(arguments,
                             [&](const std::string& one) { return IsFlagAmong(one, names); });
}

bool HasSectionAmong(const std::string& config, SettingNames names) {
  return std::ranges::any_of(ConfigWordsOf(config), [&](const ConfigWord& word) {
    return word.depth == 0 && std::ranges::contains(names, AsciiLowered(word.text));
  });
}

bool SetsUsers(const ArgumentList& arguments, const std::string& config) {
  return HasFlagAmong(arguments, kUserFlags) || HasSectionAmong(config, kUserSections);
}

bool SetsTls(const ArgumentList& arguments, const std::string& config) {
  return HasFlagAmong(arguments, kTlsFileFlags) || HasSectionAmong(config, kTlsSections);
}

std::vector<ArgumentList*> ArgumentListsOf(TargetFile& target) {
  std::vector<ArgumentList*> lists = {&target.arguments, &target.file_store, &target.memory_store,
                                      &target.sql_store, &target.config,     &target.version};
  for (auto& option : target.options) lists.push_back(&option.second);
  if (auto& cluster = target.cluster) {
    lists.insert(lists.end(), {&cluster->nats, &cluster->arguments, &cluster->peers,
                               &cluster->alone, &cluster->sync, &cluster->snapshots,
                               &cluster->partition, &cluster->external, &cluster->standby});
  }
  return lists;
}

std::vector<std::string*> HooksOf(TargetFile& target) {
  return {&target.hooks.start, &target.hooks.stop, &target.hooks.kill, &target.hooks.reload};
}

// The streaming part of a server is a NATS client too.
std::string StreamingLoginOf(const client::Access& access, const std::string& credentials_file) {
  const auto member = [](const std::string& name, const std::string& value) {
    return value.empty() ? "" : name + ": \"" + EscapedForConfig(value) + "\", ";
  };
  const client::ServerAddress& address = access.address;
  std::string text =
      member("user", access.user.user) + member("password", access.user.password) +
      member("token", access.token) +
      member(address.credentials.jwt.empty() ? "nkey_seed_file" : "credentials", credentials_file);
  if (!access.tls) return text;
  return text + "tls { " + member("client_ca", address.trusted) +
         member("client_cert", address.certificate) + member("client_key", address.private_key) +
         member("server_name", access.host) + "}, ";
}

Status FillInPlaceholders(const std::string& directory, TargetSecurity& security,
                          TargetFile& target) {
  const client::Access& access = *security.access;
  std::map<std::string, std::string> values = {{"directory", directory}};
  if (!access.user.user.empty()) values["user"] = access.user.user;
  const auto fill = [&](std::string& text) { text = FillIn({text}, values).front(); };
  const auto wants_secret = [](const std::string& text) {
    return text.contains("{password}") || text.contains("{token}");
  };
  fill(target.program);
  for (std::string* hook : HooksOf(target)) fill(*hook);
  for (ArgumentList* list : ArgumentListsOf(target)) {
    *list = FillIn(*list, values);
    if (!access.has_login() || std::ranges::none_of(*list, wants_secret)) continue;
    return {Code::kInvalid,
            "other users can read a command line, so {password} and {token} belong in "
            "\"security\" or \"environment\""};
  }
  if (!access.user.password.empty()) values["password"] = access.user.password;
  if (!access.token.empty()) values["token"] = access.token;
  for (auto& variable : target.environment) fill(variable.second);
  for (auto& value : values) value.second = EscapedForConfig(value.second);
  fill(security.config);
  if (security.streaming) fill(*security.streaming);
  if (target.cluster) fill(target.cluster->config);
  if (!wants_secret(security.config)) return {};
  return {Code::kInvalid, R"("security" uses {password} or {token}; add that member to "login")"};
}

Secrets SecretsOf(TargetFile& target, const TargetSecurity& security) {
  Secrets secrets;
  secrets.AddLogin(*security.access);
  for (const ArgumentList* list : ArgumentListsOf(target)) secrets.AddFoundIn(*list);
  for (const auto& [name, value] : target.environment)
    secrets.AddFoundIn(ArgumentList{name + "=" + value});
  for (const std::string* hook : HooksOf(target)) secrets.AddFoundInShellCommand(*hook);
  secrets.AddFoundIn(security.config);
  secrets.AddFoundIn(security.streaming.value_or(""));
  if (target.cluster) secrets.AddFoundIn(target.cluster->config);
  return secrets;
}

}  // namespace

const TargetSecurity& SecurityOf(const TargetFile& target) {
  static const TargetSecurity kNone;
  return target.security ? *target.security : kNone;
}

Status ResolveSecurity(const std::string& path, const client::LoginSettings& given,
                       TargetFile& target) {
  std::error_code error;
  const std::string directory = std::filesystem::absolute(path, error).parent_path();
  TargetSecurity security = SecurityOf(target);
  const bool has_own_login = security.login != client::LoginSettings();
  client::LoginSettings& login = security.login;
  login = client::Overlay(given, client::RelativeTo(directory, login));
  security.has_users = SetsUsers(target.arguments, security.config);
  security.is_secured = login != client::LoginSettings() || !security.config.empty() ||
                        security.has_users || SetsTls(target.arguments, "");
  if (login.url.empty()) login.url = "127.0.0.1";
  auto made = security.is_secured && !has_own_login ? client::Access::WithEnvironment(login, path)
                                                    : client::Access::From(login, path);
  if (!made.ok()) return made.status().WithPrefix(path + ": login: ");
  security.access = std::make_shared<client::Access>(std::move(made).value());
  const client::Access& access = *security.access;
  security.has_users = security.has_users || (access.has_login() && !access.is_login_optional);
  ATREST_TRY(FillInPlaceholders(directory, security, target).WithPrefix(path + ": "));
  if (!security.streaming) security.streaming = StreamingLoginOf(access, login.credentials);
  security.secrets = SecretsOf(target, security);
  target.security = std::make_shared<TargetSecurity>(std::move(security));
  return {};
}

Result<std::shared_ptr<const client::Access>> AccessFor(const TargetFile& target,
                                                        const scenario::Settings& settings) {
  const TargetSecurity& security = SecurityOf(target);
  if (!security.access) return security.access;
  const bool sets_users = SetsUsers(settings.arguments, settings.config.value_or(""));
  const bool sets_tls = SetsTls(settings.arguments, settings.config.value_or(""));
  if (!security.is_secured && (sets_users || sets_tls))
    return std::shared_ptr<const client::Access>();
  if (sets_users && (security.has_users || !IsJetstream(target)))
    return Status(Code::kUnsupported, verdict::kWhyNoAccounts);
  if (sets_tls) return Status(Code::kUnsupported, "the scenario must set its own TLS options");
  if (settings.mqtt.value_or(false) && !security.AdmitsMqtt())
    return Status(Code::kUnsupported, verdict::kWhyNoMqtt);
  return security.access;
}

std::string SecuredConfig(const TargetFile& target, const std::string& config) {
  const TargetSecurity& security = SecurityOf(target);
  if (security.config.empty()) return config;
  std::string secured = config + "\n" + security.config;
  if (IsJetstream(target)) return secured;
  const std::string login = security.streaming.value_or("");
  // Of two sections with one name, the later replaces the earlier.
  size_t name_end = 0;
  for (const ConfigWord& word : ConfigWordsOf(config)) {
    if (word.depth == 0 && AsciiLowered(word.text) == "streaming") name_end = word.end;
  }
  // Without such a section, the streaming part takes its settings from the top level.
  if (name_end == 0) return secured + "streaming {\n" + config + "\n" + login + "\n}\n";
  const size_t brace = config.find_first_not_of(" \t\r\n:=", name_end);
  if (brace != std::string::npos && config[brace] == '{') secured.insert(brace + 1, " " + login);
  return secured;
}

TargetFile WithoutSecurity(TargetFile target) {
  const TargetSecurity security = SecurityOf(target);
  for (ArgumentList* list : ArgumentListsOf(target)) {
    bool is_value = false;
    for (const std::string& argument : std::exchange(*list, {})) {
      if (std::exchange(is_value, false) || IsFlagAmong(argument, kTlsSwitches)) continue;
      if (IsFlagAmong(argument, kUserFlags) || IsFlagAmong(argument, kTlsFileFlags)) {
        is_value = !argument.contains('=');
        continue;
      }
      // The flag before a value shows whether that is a secret. A URL can have no brackets.
      const std::string flag = list->empty() ? "" : list->back() + " ";
      const std::string both = security.secrets.Hidden(flag + argument, "REDACTED");
      list->push_back(both.substr(std::min(flag.size(), both.size())));
    }
  }
  if (target.cluster)
    target.cluster->config = security.secrets.Hidden(target.cluster->config, "REDACTED");
  target.security =
      std::make_shared<TargetSecurity>(TargetSecurity{.is_secured = security.is_secured});
  return target;
}

}  // namespace atrest::driver
