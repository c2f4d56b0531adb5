#include "harness/conformance/judge/jetstream/exact_rules.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include "harness/conformance/judge/model/jetstream/model.h"
#include "harness/nats/release.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::judge {

ExactRules::ExactRules(const scenario::Scenario& scenario, const driver::TargetInfo& target) {
  const auto release = nats::ServerReleaseIn(target.version);
  const bool has_other_release = std::ranges::any_of(scenario.steps, [](const auto& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    return start != nullptr && start->settings.server;
  });
  oracle::KnownServer server{.is_cluster = scenario.cluster.has_value()};
  const auto add = [&](verdict::Check check) {
    models_[check] = std::make_unique<oracle::JetstreamModel>(
        scenario.keys, scenario.cluster ? scenario.cluster->nodes : 1, server);
  };
  if (release && !has_other_release) server.version = {release->minor, release->patch};
  server.has_stock_records = server.is_exact() && !scenario::HasOwnFormat(target.capabilities);
  if (server.is_exact()) add(verdict::Check::kExactRules);
  server.is_forgiven = false;
  add(verdict::Check::kNarrowDoubts);
}

ExactRules::~ExactRules() = default;

void ExactRules::Observe(size_t index, const scenario::Action& action,
                         const verdict::Observation& seen, const std::string& node,
                         oracle::ListedAnswer listed, std::vector<verdict::Finding>& found) {
  for (const auto& [check, model] : models_) {
    std::set<std::string> blamed;
    for (const verdict::Finding& finding : found) {
      for (const verdict::Impact& impact : finding.impacts) blamed.insert(impact.stream);
    }
    model->set_step(index);
    for (verdict::Finding& finding : model->Observe(action, seen, node, listed)) {
      if (finding.impacts.empty() || blamed.contains(finding.impacts.front().stream)) continue;
      finding.check = check;
      found.push_back(std::move(finding));
    }
  }
}

}  // namespace atrest::judge
