#include "harness/conformance/decide/shrink/overlaps.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>
#include <variant>
#include <vector>

#include "harness/scenario/overlap.h"

namespace atrest::shrink {
namespace {

// A search may cut steps off, so the index need not name an overlap any more.
const scenario::Overlap* OverlapAt(const scenario::Scenario& scenario, size_t at) {
  if (at >= scenario.steps.size()) return nullptr;
  return std::get_if<scenario::Overlap>(&scenario.steps[at].action);
}

Change OnOverlap(size_t at, std::function<void(scenario::Overlap&)> change) {
  return [at, change = std::move(change)](scenario::Scenario& scenario) {
    if (OverlapAt(scenario, at) == nullptr) return;
    auto& overlap = std::get<scenario::Overlap>(scenario.steps[at].action);
    change(overlap);
    overlap.kill_after = std::min(overlap.kill_after, scenario::MessageCountOf(overlap));
  };
}

void PublishInTurn(scenario::Scenario& scenario, size_t at) {
  std::vector<scenario::Step> steps;
  for (const scenario::Publish& publish : scenario::PublishesOf(scenario.steps[at].action))
    steps.push_back({"", publish});
  const auto place = scenario.steps.erase(scenario.steps.begin() + static_cast<ptrdiff_t>(at));
  scenario.steps.insert(place, steps.begin(), steps.end());
}

std::vector<Change> OverlapPartDrops(const scenario::Overlap& overlap, size_t at) {
  std::vector<Change> drops = {OnOverlap(at, [](scenario::Overlap& it) { it.kill_after = 0; })};
  const auto drop_each = [&](auto group) {
    for (size_t index = (overlap.*group).size(); index-- > 0;) {
      drops.push_back(OnOverlap(at, [group, index](scenario::Overlap& changed) {
        auto& clients = changed.*group;
        if (index < clients.size()) clients.erase(clients.begin() + static_cast<ptrdiff_t>(index));
      }));
    }
  };
  drop_each(&scenario::Overlap::readers);
  drop_each(&scenario::Overlap::removers);
  drop_each(&scenario::Overlap::publishers);
  return drops;
}

void HalveMessages(scenario::Overlap& overlap) {
  for (scenario::Publish& publish : overlap.publishers)
    publish.payloads.resize((publish.payloads.size() + 1) / 2);
  overlap.kill_after = (overlap.kill_after + 1) / 2;
}

}  // namespace

void SimplifyOverlaps(Search& search) {
  constexpr int kHalvingsMax = 20;
  for (size_t at = search.best().steps.size(); at-- > 0 && !search.IsOver();) {
    if (OverlapAt(search.best(), at) == nullptr) continue;
    if (search.Try([at](scenario::Scenario& changed) { PublishInTurn(changed, at); })) continue;
    search.TryMost(OverlapPartDrops(*OverlapAt(search.best(), at), at));
    for (int i = 0; i < kHalvingsMax && search.Try(OnOverlap(at, HalveMessages)); ++i) {
    }
  }
}

}  // namespace atrest::shrink
