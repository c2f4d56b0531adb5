#include "harness/scenario/print.h"

#include <utility>

#include "harness/base/print_json.h"
#include "harness/scenario/expectations.h"
#include "harness/scenario/jetstream/block_members.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/members.h"

namespace atrest::scenario {
namespace {

using Json = nlohmann::ordered_json;

// A form can read as well, so what it is told of can be changed.
Json StepJson(Step step, const Scenario& scenario) {
  Action& action = step.action;
  Json body = Json::object();
  Form form(body);
  Members(action, form);
  Json json = {{KindOf(action).name, std::move(body)}};
  if (!step.node.empty()) json["node"] = step.node;
  if (!step.label.empty()) json["as"] = step.label;
  Form beside(json);
  EffectMembers(step, scenario, beside);
  return json;
}

Json ClusterJson(const Cluster& cluster) {
  Json json = {{"nodes", cluster.nodes}};
  if (cluster.snapshot_entries) json["snapshot_entries"] = *cluster.snapshot_entries;
  if (cluster.trailing_entries) json["trailing_entries"] = *cluster.trailing_entries;
  if (cluster.partitions) json["partitions"] = true;
  return json;
}

}  // namespace

std::string PrintScenario(const Scenario& scenario) {
  Json json = {{"title", scenario.title},
               {"requirement", scenario.requirements},
               {"suite", verdict::NameOf(scenario.suite)},
               {"level", verdict::NameOf(scenario.level)},
               {"needs", scenario.needs}};
  if (!scenario.keys.empty()) json["keys"] = Json::object();
  for (const auto& [name, bytes] : scenario.keys) json["keys"][name] = PayloadJson(bytes);
  if (scenario.cluster) json["cluster"] = ClusterJson(*scenario.cluster);
  if (scenario.attempts > 1) json["attempts"] = scenario.attempts;
  json["steps"] = Json::array();
  for (const Step& step : scenario.steps) json["steps"].push_back(StepJson(step, scenario));
  json["expect"] = ExpectJson(scenario);
  return JsonText(json, 2) + "\n";
}

}  // namespace atrest::scenario
