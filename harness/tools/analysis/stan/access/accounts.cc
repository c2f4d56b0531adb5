// An account only separates its users' subjects from those of others. The streaming part therefore
// logs in, and has its permissions, as if all users were listed in `authorization`.
#include <algorithm>
#include <utility>
#include <variant>

#include "harness/tools/analysis/jetstream/config/file_settings.h"
#include "harness/tools/analysis/stan/access/plan.h"
#include "reference/wire/nats_subject.h"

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

bool IsExportedTo(const ConfigValue& exported, const std::string& importer) {
  const ConfigArray allowed = ListSettingIn(exported, "accounts");
  return allowed.empty() || std::ranges::any_of(allowed, [&](const ConfigValue& it) {
           const auto* name = std::get_if<std::string>(&it.data);
           return name != nullptr && *name == importer;
         });
}

bool HasMatchingExport(const ConfigValue& imported, const std::string& importer,
                       const ConfigMap& accounts) {
  const ConfigMember* source = SettingIn(imported, "stream service");
  if (source == nullptr || !HasOnlySettings(imported, "stream service prefix to share"))
    return false;
  const auto exporter =
      std::ranges::find(accounts, TextSettingIn(source->value, "account"), &ConfigMember::key);
  if (exporter == accounts.end()) return false;
  const char* kind = IsSetting(*source, "stream") ? "stream" : "service";
  const std::string subject = TextSettingIn(source->value, "subject");
  return std::ranges::any_of(ListSettingIn(exporter->value, "exports"), [&](const auto& it) {
    const std::string pattern = TextSettingIn(it, kind);
    return wire::SubjectMatches(pattern, subject) && IsExportedTo(it, importer) &&
           (pattern.ends_with('>') || !subject.ends_with('>'));
  });
}

void CheckPlannedAccount(const ConfigMember& account, const ConfigMap& accounts, AccessPlan& plan) {
  const auto is_plain_export = [](const ConfigValue& it) {
    return HasOnlySettings(it, "stream service accounts response response_type") &&
           wire::IsValidSubscription(TextSettingIn(it, "stream service"));
  };
  if (account.key == "$G") return plan.RefuseConfiguration("the account $G is reserved");
  for (const char* list : {"users", "imports", "exports"}) {
    const ConfigMember* setting = SettingIn(account.value, list);
    if (setting != nullptr && !std::holds_alternative<ConfigArray>(setting->value.data))
      return plan.Doubt("the " + setting->key + " of the account " + account.key + " are no list");
  }
  if (!HasOnlySettings(account.value, "users default_permissions jetstream nkey imports exports") ||
      !std::ranges::all_of(ListSettingIn(account.value, "exports"), is_plain_export))
    plan.Doubt("the account " + account.key + " has mappings, limits or other unusual settings");
  for (const ConfigValue& imported : ListSettingIn(account.value, "imports")) {
    if (!HasMatchingExport(imported, account.key, accounts))
      return plan.Doubt("no export seems to match an import of the account " + account.key);
  }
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

ConfigMap PlannedAccounts(const ConfigValue& file) {
  const ConfigMember* section = SettingIn(file, "accounts");
  const auto* named = section ? std::get_if<ConfigMap>(&section->value.data) : nullptr;
  ConfigMap accounts = named ? *named : ConfigMap();
  std::erase_if(accounts, [](const ConfigMember& it) { return it.is_variable; });
  for (const ConfigValue& item : ListSettingIn(file, "accounts")) {
    if (const auto* name = std::get_if<std::string>(&item.data))
      accounts.push_back({*name, {ConfigMap()}, {}});
  }
  return accounts;
}

}  // namespace

void FlattenAccounts(ConfigValue& file, AccessPlan& plan) {
  const ConfigMap accounts = PlannedAccounts(file);
  const std::string system = TextSettingIn(file, "system_account system");
  if (!system.empty() && system != "$G" && !plan.is_external() &&
      std::ranges::count(accounts, system, &ConfigMember::key) == 0)
    plan.RefuseConfiguration("the system_account is not among the accounts");
  ConfigArray users;
  for (const ConfigMember& account : accounts) {
    CheckPlannedAccount(account, accounts, plan);
    AddUsersOfAccount(account.value, users);
  }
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

}  // namespace atrest::analysis
