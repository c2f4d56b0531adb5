#include "harness/tools/analysis/stan/access/plan.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "harness/tools/analysis/jetstream/config/file_settings.h"
#include "harness/tools/analysis/jetstream/config/security_settings.h"
#include "reference/base/assign.h"

namespace atrest::analysis {
namespace {

using server::ConfigMap;
using server::ConfigMember;
using server::ConfigValue;

constexpr char kOperatorKeys[] =
    "operator operators root roots root_operator root_operators trusted trusted_keys";
// These are checked in this folder, or cannot keep a client from the streaming part.
constexpr char kKeysBeyondReference[] =
    "accounts system_account system resolver account_resolver accounts_resolver resolver_preload "
    "resolver_pinned_accounts resolver_tls gateway leaf leafnodes mqtt websocket ws jetstream "
    "default_js_domain no_header_support";
constexpr char kRouteKeysBeyondReference[] =
    "advertise cluster_advertise no_advertise connect_retries";

Result<ConfigMap> ParsePlannedFile(const std::string& path, server::ConfigSource outside) {
  if (!outside.read_file) return Status(Code::kNotFound, path + " cannot be read");
  outside.file = path;
  ATREST_ASSIGN(const std::string text, outside.read_file(path));
  return server::ParseConfig(text, outside);
}

void ReportConfigurationError(const std::string& error, AccessPlan& plan) {
  if (forecast::IsRefusalOfReference(error)) {
    plan.Doubt("its reference server lacks a setting (" + error + ")");
  } else {
    plan.RefuseConfiguration(error);
  }
}

void ApplyPlannedNatsPart(ConfigMap members, AccessPlan& plan) {
  // A server loads these files while it reads its configuration, even if it then uses -ns.
  const Status loaded = CheckSecuritySettings(members);
  if (!loaded.ok()) return plan.findings.push_back(SecurityFinding(loaded));
  ConfigValue file{std::move(members)};
  plan.is_operator_mode = SettingIn(file, kOperatorKeys) != nullptr;
  if (!plan.is_external()) CheckOtherListeners(file, plan);
  if (!plan.is_operator_mode && SettingIn(file, "resolver account_resolver accounts_resolver"))
    plan.Doubt("the configuration has a resolver, but no operator");
  if (!plan.is_operator_mode) FlattenAccounts(file, plan);
  ConfigMap& rest = std::get<ConfigMap>(file.data);
  std::erase_if(rest, [](const ConfigMember& it) {
    return IsSetting(it, kOperatorKeys) || IsSetting(it, kKeysBeyondReference);
  });
  for (ConfigMember& member : rest) {
    auto* routes = std::get_if<ConfigMap>(&member.value.data);
    if (routes == nullptr || !IsSetting(member, "cluster")) continue;
    std::erase_if(*routes, [](const auto& it) { return IsSetting(it, kRouteKeysBeyondReference); });
  }
  const auto found = server::ApplyNatsConfig(rest, plan.outside.file, plan.options);
  for (const std::string& error : found.errors) ReportConfigurationError(error, plan);
}

Status ApplyPlannedFiles(AccessPlan& plan) {
  const server::Options& it = plan.options;
  const std::string stan = it.stan_config_file.empty() ? it.config_file : it.stan_config_file;
  plan.outside.file = it.config_file.empty() ? stan : it.config_file;
  if (stan.empty()) return Status();
  ATREST_ASSIGN(const ConfigMap streaming, ParsePlannedFile(stan, plan.outside));
  ATREST_ASSIGN(ConfigMap nats, ParsePlannedFile(plan.outside.file, plan.outside));
  ATREST_TRY(server::ApplyConfig(streaming, 0, plan.options));
  ApplyPlannedNatsPart(std::move(nats), plan);
  return Status();
}

}  // namespace

void AccessPlan::Refuse(const char* id, const std::string& why, const std::string& advice) {
  findings.push_back({.id = id,
                      .effect = Effect::kNoStart,
                      .cause = "The server does not start, because " + why + ".",
                      .advice = advice});
}

void AccessPlan::RefuseConfiguration(const std::string& why) {
  findings.push_back(SecurityFinding({Code::kInvalid, why}));
}

void AccessPlan::LacksFile(const Status& why) {
  findings.push_back(
      SecurityFinding({why.code() == Code::kNotFound ? why.code() : Code::kIo, why.message()}));
}

void AccessPlan::Doubt(const std::string& what) {
  findings.push_back(
      {.id = "access-not-understood",
       .effect = Effect::kUnpredictable,
       .cause = "atrest cannot tell whether the server starts and answers, because " + what + ".",
       .advice = "Start the server with these settings on a copy of the store, away from your "
                 "other servers, and publish and subscribe with a client."});
}

const ConfigMember* SettingIn(const ConfigValue& section, std::string_view names) {
  const auto* members = std::get_if<ConfigMap>(&section.data);
  if (members == nullptr) return nullptr;
  const auto found = std::ranges::find_if(*members, [&](auto& it) { return IsSetting(it, names); });
  return found == members->end() ? nullptr : &*found;
}

std::string TextSettingIn(const ConfigValue& section, std::string_view names) {
  const ConfigMember* member = SettingIn(section, names);
  const auto* text = member ? std::get_if<std::string>(&member->value.data) : nullptr;
  return text ? *text : "";
}

server::ConfigArray ListSettingIn(const ConfigValue& section, std::string_view names) {
  const ConfigMember* member = SettingIn(section, names);
  const auto* list = member ? std::get_if<server::ConfigArray>(&member->value.data) : nullptr;
  return list ? *list : server::ConfigArray();
}

bool HasOnlySettings(const ConfigValue& section, std::string_view names) {
  const auto* members = std::get_if<ConfigMap>(&section.data);
  return members != nullptr && std::ranges::all_of(*members, [&](const ConfigMember& it) {
           return it.is_variable || IsSetting(it, names);
         });
}

std::optional<AccessPlan> ReadAccessPlan(const forecast::Settings& settings) {
  using Action = server::CommandLine::Action;
  AccessPlan plan;
  plan.outside = {"", settings.environment, settings.read_file};
  // The flags that the reference lacks concern JetStream and the advertising of routes.
  const server::CommandLine line = server::ParseCommandLine(settings.arguments, plan.options);
  if (line.action != Action::kRun && !forecast::IsRefusalOfReference(line.error))
    return std::nullopt;
  const Status applied = ApplyPlannedFiles(plan);
  if (!applied.ok()) ReportConfigurationError(applied.message(), plan);
  (void)server::ParseCommandLine(settings.arguments, plan.options);  // Flags override the files.
  const server::Options& it = plan.options;
  if (it.has_tls_flag && it.tls_switch && (it.tls_cert.empty() || it.tls_key.empty())) {
    plan.Refuse("tls-refused", "every flag that begins with -tls also needs -tlscert and -tlskey",
                "Add these two flags, or move the TLS settings into the configuration file.");
  }
  return plan;
}

}  // namespace atrest::analysis
