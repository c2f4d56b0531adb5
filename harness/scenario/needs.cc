#include "harness/scenario/needs.h"

#include <algorithm>
#include <string_view>

#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/own_cipher.h"
#include "harness/scenario/partition.h"
#include "harness/scenario/settings.h"
#include "harness/scenario/sql.h"

namespace atrest::scenario {

bool HasOwnFormat(const std::vector<std::string>& capabilities) {
  return std::ranges::count(capabilities, kOwnFormat) > 0 &&
         std::ranges::count(capabilities, kNeedsStanFiles) == 0;
}

void AddImpliedFormat(std::vector<std::string>& capabilities) {
  const auto has = [&](const char* name) { return std::ranges::count(capabilities, name) > 0; };
  const bool has_format = has(kOwnFormat) || has(kNeedsStanFiles) || has(kNeedsJetstream);
  if (!has_format && (has("file") || has("nodes"))) capabilities.emplace_back(kOwnFormat);
}

bool IsOfJetstream(const Scenario& scenario) {
  return std::ranges::find(scenario.needs, kNeedsJetstream) != scenario.needs.end();
}

bool IsForKindOfServer(const Scenario& scenario, const std::vector<std::string>& capabilities) {
  const bool is_jetstream = std::ranges::count(capabilities, kNeedsJetstream) > 0;
  const std::string has = DatabaseAmong(capabilities);
  const std::string wants = DatabaseAmong(scenario.needs);
  const auto lacks = [&](const char* name) {
    return std::ranges::count(scenario.needs, name) > 0 &&
           std::ranges::count(capabilities, name) == 0;
  };
  return is_jetstream == IsOfJetstream(scenario) && !lacks(kNeedsKeyRotation) &&
         !lacks(kNeedsCipherSwitch) && !lacks(kOwnFormat) &&
         (!IsOfSql(scenario) || (!has.empty() && (wants.empty() || wants == has)));
}

const std::vector<std::string>& Capabilities() {
  static const std::vector<std::string> names = {"file",
                                                 "memory",
                                                 "kill",
                                                 "format:stan-file-1",
                                                 kOwnFormat,
                                                 "client",
                                                 "raw",
                                                 "program",
                                                 "clock",
                                                 "interrupt",
                                                 "explicit_empty",
                                                 "cluster",
                                                 "nodes",
                                                 "snapshots",
                                                 "power",
                                                 "jetstream",
                                                 "older_server",
                                                 kNeedsOverlap,
                                                 kNeedsSql,
                                                 kPostgres,
                                                 kMysql,
                                                 kNeedsCipherSwitch,
                                                 kNeedsKeyRotation,
                                                 kAlwaysEncrypts,
                                                 kNeedsNodeFaults,
                                                 kNeedsPartitioning,
                                                 kNeedsModes};
  return names;
}

bool IsReloadable(const Setting& setting) {
  static const std::set<std::string> shared = {"cipher", "key_option", "config"};
  const std::string_view name = setting.name;
  if (name == "fips" || name == "leaf_node") return false;
  return std::string_view(setting.need) == kNeedsJetstream || shared.contains(setting.name);
}

std::string UnknownToJetstream(const Settings& settings) {
  static const std::set<std::string> of_process = {"key", "arguments", "server", "fips",
                                                   "leaf_node"};
  for (const Setting& setting : AllSettings()) {
    const bool is_known = IsReloadable(setting) || of_process.contains(setting.name);
    if (IsGiven(settings, setting) && !is_known) return setting.name;
  }
  return "";
}

bool HasNeeded(const Scenario& scenario, const std::string& capability) {
  const bool is_of_nodes = scenario.cluster && capability == "file";  // each has one
  const bool is_of_other_files = capability == kNeedsStanFiles && IsOfJetstream(scenario);
  const bool is_implied_by_sql =
      IsOfSql(scenario) &&
      (capability == kNeedsSql || capability == "file" || capability == kNeedsStanFiles);
  return is_of_nodes || is_of_other_files || is_implied_by_sql ||
         std::ranges::find(scenario.needs, capability) != scenario.needs.end();
}

std::vector<std::string> NeedsOf(const Action& action) {
  std::vector<std::string> needed;
  const std::string of_all = KindOf(action).need;
  if (!of_all.empty() && !EmptiesDisk(action)) needed.push_back(of_all);
  if (const auto* start = std::get_if<Start>(&action)) {
    needed.push_back(start->settings.store);
    if (OwnCipherIndex(start->settings.cipher.value_or("")))
      needed.emplace_back(kNeedsCipherSwitch);
    for (const Setting& setting : AllSettings()) {
      const bool is_new = std::ranges::find(needed, setting.need) == needed.end();
      if (*setting.need != '\0' && is_new && IsGiven(start->settings, setting))
        needed.emplace_back(setting.need);
    }
  } else if (const auto* publish = std::get_if<Publish>(&action)) {
    if (!publish->client.empty()) needed.emplace_back("client");
    if (publish->explicit_empty) needed.emplace_back("explicit_empty");
    if (!publish->headers.empty() || publish->batch != Publish::Batch::kNone)
      needed.emplace_back(kNeedsJetstream);
  } else if (const auto* overlap = std::get_if<Overlap>(&action)) {
    const auto has_consumer = [](const Overlap::Reader& it) { return !it.consumer.empty(); };
    if (overlap->kill_after != 0) needed.emplace_back("kill");
    if (!overlap->removers.empty() || std::ranges::any_of(overlap->readers, has_consumer))
      needed.emplace_back(kNeedsJetstream);
  } else if (const auto* kill = std::get_if<Kill>(&action)) {
    needed.emplace_back(kill->power ? "power" : "kill");
  } else if (const auto* tamper = std::get_if<Tamper>(&action)) {
    const auto is_sql = [](const auto& each) { return std::holds_alternative<ChangeRows>(each); };
    if (std::ranges::any_of(tamper->operations, is_sql)) needed.emplace_back(kNeedsSql);
  }
  return needed;
}

std::set<std::string> NeedsOf(const std::vector<Step>& steps) {
  std::set<std::string> needed;
  for (const Step& step : steps) {
    for (std::string& name : NeedsOf(step.action)) needed.insert(std::move(name));
    if (!step.node.empty() && Is<Interrupt>(step.action)) needed.insert(kNeedsNodeFaults);
  }
  // What changes its files and looks at them is asked of it as JetStream's, too.
  if (needed.contains(kNeedsJetstream)) needed.erase(kNeedsStanFiles);
  return needed;
}

}  // namespace atrest::scenario
