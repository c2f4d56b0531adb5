// The streaming part uses none of these listeners, but a mistake in one of them prevents the start.
// Only their common settings are understood.
#include <algorithm>
#include <variant>

#include "harness/tools/analysis/jetstream/config/file_settings.h"
#include "harness/tools/analysis/stan/access/plan.h"

namespace atrest::analysis {
namespace {

bool IsCommonListener(const server::ConfigMember& section, const server::ConfigValue& file,
                      bool is_operator_mode) {
  const server::ConfigValue& it = section.value;
  const std::string address = "listen host net port advertise tls ";
  const auto all_have_only = [&](const char* list, const char* names) {
    return std::ranges::all_of(ListSettingIn(it, list),
                               [&](const auto& item) { return HasOnlySettings(item, names); });
  };
  if (HasOnlySettings(it, "")) return true;
  if (IsSetting(section, "websocket ws"))
    return HasOnlySettings(it, address + "no_tls compress compression same_origin");
  if (IsSetting(section, "leaf leafnodes")) {
    // In operator mode a remote needs an account, and beside a gateway a system account is needed.
    const server::ConfigMember* login = SettingIn(it, "authorization");
    if (login && (is_operator_mode || !HasOnlySettings(login->value, "user password timeout")))
      return false;
    return HasOnlySettings(it, address + "no_advertise reconnect remotes authorization") &&
           all_have_only("remotes", is_operator_mode ? "" : "url urls creds credentials tls") &&
           (!SettingIn(file, "gateway") || SettingIn(file, "system_account system"));
  }
  const server::ConfigMember* cluster = SettingIn(file, "cluster");
  const std::string cluster_name = cluster ? TextSettingIn(cluster->value, "name") : "";
  const std::string name = TextSettingIn(it, "name");
  return IsSetting(section, "gateway") && SettingIn(it, "listen port") && !name.empty() &&
         (cluster_name.empty() || cluster_name == name) &&
         HasOnlySettings(it, address + "name gateways reject_unknown connect_retries") &&
         all_have_only("gateways", "name url urls tls");
}

bool LacksWebSocketTls(const server::ConfigValue& section) {
  const server::ConfigMember* waiver = SettingIn(section, "no_tls");
  const bool* is_waived = waiver ? std::get_if<bool>(&waiver->value.data) : nullptr;
  return SettingIn(section, "listen port") && !SettingIn(section, "tls") &&
         (is_waived == nullptr || !*is_waived);
}

}  // namespace

void CheckOtherListeners(const server::ConfigValue& file, AccessPlan& plan) {
  for (const server::ConfigMember& section : std::get<server::ConfigMap>(file.data)) {
    if (!IsSetting(section, "websocket ws leaf leafnodes gateway mqtt")) continue;
    if (IsSetting(section, "websocket ws") && LacksWebSocketTls(section.value)) {
      plan.RefuseConfiguration("the websocket section needs `tls` or `no_tls: true`");
    } else if (!IsCommonListener(section, file, plan.is_operator_mode)) {
      plan.Doubt("it does not understand all of the section `" + section.key + "`");
    }
  }
}

}  // namespace atrest::analysis
