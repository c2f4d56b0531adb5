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
  if (!release || has_other_release) return;
  const uint64_t nodes = scenario.cluster ? scenario.cluster->nodes : 1;
  const oracle::KnownServer server{
      .version = {release->minor, release->patch},
      .has_stock_records = !scenario::HasOwnFormat(target.capabilities),
      .is_cluster = scenario.cluster.has_value()};
  if (server.is_exact())
    model_ = std::make_unique<oracle::JetstreamModel>(scenario.keys, nodes, server);
}

ExactRules::~ExactRules() = default;

void ExactRules::Observe(size_t index, const scenario::Action& action,
                         const verdict::Observation& seen, const std::string& node,
                         std::vector<verdict::Finding>& found) {
  if (!model_) return;
  std::set<std::string> blamed;
  for (const verdict::Finding& finding : found) {
    for (const verdict::Impact& impact : finding.impacts) blamed.insert(impact.stream);
  }
  model_->set_step(index);
  for (verdict::Finding& finding : model_->Observe(action, seen, node)) {
    if (finding.impacts.empty() || blamed.contains(finding.impacts.front().stream)) continue;
    finding.check = verdict::Check::kExactRules;
    found.push_back(std::move(finding));
  }
}

}  // namespace atrest::judge
