#include "harness/tools/analysis/stan/access/plan.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "harness/tools/analysis/jetstream/config/config_lookup.h"
#include "harness/tools/analysis/jetstream/config/file_settings.h"
#include "harness/tools/analysis/jetstream/config/security_settings.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"
#include "reference/options/config_value.h"
#include "reference/options/option_table.h"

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
    "default_js_domain no_header_support ocsp";
constexpr char kRouteKeysBeyondReference[] =
    "advertise cluster_advertise no_advertise connect_retries permissions";
constexpr char kTlsKeysBeyondReference[] = "connection_rate_limit ocsp_peer cert_match";
constexpr char kDefaultPermissionKeys[] = "default_permission default_permissions permissions";

Result<ConfigMap> ParsePlannedFile(const std::string& path, server::ConfigSource outside) {
  if (!outside.read_file) return Status(Code::kNotFound, path + " cannot be read");
  outside.file = path;
  ATREST_ASSIGN(const std::string text, outside.read_file(path));
  return server::ParseConfig(text, outside);
}

void ReportConfigurationError(const std::string& error, bool is_unsupported, AccessPlan& plan) {
  if (is_unsupported) {
    plan.Doubt("its reference server lacks a setting (" + error + ")");
  } else {
    plan.RefuseConfiguration(error);
  }
}

void EraseSettings(ConfigValue& section, std::string_view names) {
  if (auto* members = std::get_if<ConfigMap>(&section.data))
    std::erase_if(*members, [&](const ConfigMember& it) { return IsSetting(it, names); });
}

// The reference refuses these settings of the file or of its `cluster`, because it would not
// enforce them. They have been checked, and do not change how the streaming part logs in.
void EraseUnenforcedSettings(ConfigValue& section, bool is_cluster) {
  for (ConfigMember& member : std::get<ConfigMap>(section.data)) {
    ConfigValue& it = member.value;
    if (IsSetting(member, "tls")) {
      EraseSettings(it, kTlsKeysBeyondReference);
    } else if (IsSetting(member, "authorization")) {
      if (ListSettingIn(it, "users").empty()) EraseSettings(it, kDefaultPermissionKeys);
      if (is_cluster && TextSettingIn(it, "user username").empty())
        EraseSettings(it, "pass password");
    } else if (IsSetting(member, "cluster") && !is_cluster) {
      EraseSettings(it, kRouteKeysBeyondReference);
      EraseUnenforcedSettings(it, true);
    }
  }
}

void ApplyPlannedNatsPart(ConfigMap members, AccessPlan& plan) {
  // A server loads these files while it reads its configuration, even if it then uses -ns.
  const Status loaded = CheckSecuritySettings(members);
  if (!loaded.ok()) return plan.findings.push_back(SecurityFinding(loaded));
  plan.file.data = std::move(members);
  CheckEmbeddedSettings(plan);
  if (PreventsStart(plan.findings)) return;
  ConfigValue file = plan.file;
  plan.is_operator_mode = SettingIn(file, kOperatorKeys) != nullptr;
  if (!plan.is_operator_mode) {
    const ConfigMember* resolver = SettingIn(file, "resolver account_resolver accounts_resolver");
    if ((resolver != nullptr &&
         !server::HasWord("mem memory", ToLower(server::GoText(resolver->value)))) ||
        !SettingsOf(SectionIn(file, "resolver_preload")).empty())
      plan.Doubt("the configuration has a resolver or JWTs, but no operator");
    FlattenAccounts(file, plan);
  }
  EraseSettings(file, kOperatorKeys);
  EraseSettings(file, kKeysBeyondReference);
  EraseUnenforcedSettings(file, false);
  const auto found = server::ApplyNatsConfig(SettingsOf(file), plan.outside.file, plan.options);
  for (const std::string& error : found.errors)
    ReportConfigurationError(error, std::ranges::contains(found.unsupported, error), plan);
  // Unlike those of the flag -routes, the file's routes are ignored without a port.
  if (plan.options.cluster_url.empty()) plan.options.routes.clear();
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

std::optional<AccessPlan> ReadAccessPlan(const forecast::Settings& settings) {
  using Action = server::CommandLine::Action;
  AccessPlan plan;
  plan.outside = {"", settings.environment, settings.read_file};
  // The flags that the reference lacks concern JetStream and the advertising of routes.
  const server::CommandLine line = server::ParseCommandLine(settings.arguments, plan.options);
  if (line.action != Action::kRun && !line.is_unsupported) return std::nullopt;
  const Status applied = ApplyPlannedFiles(plan);
  if (!applied.ok())
    ReportConfigurationError(applied.message(), applied.code() == Code::kUnsupported, plan);
  (void)server::ParseCommandLine(settings.arguments, plan.options);  // Flags override the files.
  const server::Options& it = plan.options;
  if (it.has_tls_flag && it.tls_switch && (it.tls_cert.empty() || it.tls_key.empty())) {
    plan.Refuse("tls-refused", "every flag that begins with -tls also needs -tlscert and -tlskey",
                "Add these two flags, or move the TLS settings into the configuration file.");
  }
  if (plan.findings.empty() && !plan.is_external()) CheckEmbeddedStart(settings.arguments, plan);
  return plan;
}

}  // namespace atrest::analysis
