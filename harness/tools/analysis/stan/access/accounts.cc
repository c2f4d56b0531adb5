// An account only separates its users' subjects from those of others. The streaming part therefore
// logs in, and has its permissions, as if all users were listed in `authorization`.
#include <algorithm>
#include <utility>
#include <variant>

#include "harness/tools/analysis/jetstream/config/config_lookup.h"
#include "harness/tools/analysis/jetstream/config/file_settings.h"
#include "harness/tools/analysis/stan/access/plan.h"

namespace atrest::analysis {
namespace {

using server::ConfigArray;
using server::ConfigMap;
using server::ConfigMember;
using server::ConfigValue;

// Returns the value of the setting KEY, after adding it with the value INITIAL if it is missing.
ConfigValue& SettingOrAdded(ConfigMap& section, const char* key, ConfigValue initial) {
  const auto found = std::ranges::find_if(section, [&](auto& it) { return IsSetting(it, key); });
  if (found != section.end()) return found->value;
  section.push_back({key, std::move(initial), {}});
  return section.back().value;
}

// Each user gets explicit permissions, because the defaults of `authorization` do not apply to it.
void AddUsersOfAccount(const ConfigValue& account, ConfigArray& users) {
  const ConfigMember* defaults = SettingIn(account, "default_permissions");
  for (ConfigValue& user : ListSettingIn(account, "users")) {
    auto* settings = std::get_if<ConfigMap>(&user.data);
    if (settings != nullptr && !SettingIn(user, "permission permissions authorization"))
      settings->push_back(
          {"permissions", defaults ? defaults->value : ConfigValue{ConfigMap()}, {}});
    users.push_back(std::move(user));
  }
}

}  // namespace

void FlattenAccounts(ConfigValue& file, AccessPlan& plan) {
  const ConfigMap accounts = AccountsIn(file);
  const std::string system = TextSettingIn(file, "system_account system");
  if (!system.empty() && system != "$G" && !plan.is_external() &&
      !std::ranges::contains(accounts, system, &ConfigMember::key))
    plan.RefuseConfiguration("the system_account is not among the accounts");
  ConfigArray users;
  for (const ConfigMember& account : accounts) AddUsersOfAccount(account.value, users);
  if (users.empty()) return;
  ConfigMap& members = std::get<ConfigMap>(file.data);
  // If only the system account is configured, a server still admits clients without a login.
  if (accounts.size() == 1 && accounts.front().key == (system.empty() ? "$SYS" : system) &&
      !SettingIn(file, "authorization no_auth_user")) {
    const ConfigValue anonymous{std::string("(anonymous)")};
    users.push_back({ConfigMap{{"user", anonymous, {}}, {"password", anonymous, {}}}});
    members.push_back({"no_auth_user", anonymous, {}});
  }
  // The reference reports the error if one of these two has another type.
  auto* section =
      std::get_if<ConfigMap>(&SettingOrAdded(members, "authorization", {ConfigMap()}).data);
  if (section == nullptr) return;
  auto* listed = std::get_if<ConfigArray>(&SettingOrAdded(*section, "users", {ConfigArray()}).data);
  if (listed != nullptr) listed->insert(listed->end(), users.begin(), users.end());
}

void EnterAccountOf(const wire::User& user, AccessPlan& plan) {
  const auto is_user = [&](const ConfigValue& it) {
    return TextSettingIn(it, "user username") == user.name &&
           TextSettingIn(it, "nkey") == user.nkey;
  };
  for (const ConfigMember& account : AccountsIn(plan.file)) {
    if (std::ranges::none_of(ListSettingIn(account.value, "users"), is_user)) continue;
    plan.account = account.value;
    server::Options own;
    server::ApplyNatsConfig({{"mappings", SectionIn(account.value, "mappings maps"), {}}}, "", own);
    plan.options.mappings = std::move(own.mappings);
  }
}

}  // namespace atrest::analysis
