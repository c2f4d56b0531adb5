#include "harness/conformance/decide/shrink/jetstream/history_drops.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "harness/conformance/decide/shrink/jetstream/streams.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/series.h"
#include "harness/scenario/settings.h"

namespace atrest::shrink {
namespace {

using scenario::As;
using scenario::Is;
using scenario::Scenario;
using scenario::Step;

// Removes each step but the last for whose index `is_chosen` holds.
template <typename Predicate>
void DropChosen(Scenario& scenario, Predicate is_chosen) {
  std::vector<Step> kept;
  for (size_t at = 0; at < scenario.steps.size(); ++at) {
    if (at + 1 == scenario.steps.size() || !is_chosen(at))
      kept.push_back(std::move(scenario.steps[at]));
  }
  scenario.steps = std::move(kept);
}

std::vector<Change> WholeStreamDrops(const Scenario& scenario) {
  const auto of_steps = StreamsOfSteps(scenario);
  std::vector<Change> drops;
  for (const std::string& stream : std::set(of_steps.begin(), of_steps.end())) {
    if (stream.empty() || stream == of_steps.back()) continue;
    drops.emplace_back([stream](Scenario& changed) {
      const auto streams = StreamsOfSteps(changed);
      DropChosen(changed, [&](size_t at) { return streams[at] == stream; });
    });
  }
  return drops;
}

template <typename Kind>
void DropAllOfKind(Scenario& scenario) {
  DropChosen(scenario, [&](size_t at) { return Is<Kind>(scenario.steps[at].action); });
}

std::vector<Change> StepKindDrops(const Scenario& scenario) {
  std::set<std::string> kinds;
  for (const Step& step : scenario.steps) {
    if (!Is<scenario::Start, scenario::Stop, scenario::Kill, scenario::Publish,
            scenario::MakeStream, scenario::UseAccount>(step.action))
      kinds.insert(scenario::KindOf(step.action).name);
  }
  std::vector<Change> drops;
  drops.reserve(kinds.size());
  for (const std::string& kind : kinds) {
    drops.emplace_back([kind](Scenario& changed) {
      DropChosen(changed, [&](size_t at) {
        return scenario::KindOf(changed.steps[at].action).name == kind;
      });
    });
  }
  return drops;
}

// Removes the stop or kill at `at` and the start behind it. If that start changed the key, the
// next start makes the change instead.
void DropRestart(Scenario& scenario, size_t at) {
  auto& steps = scenario.steps;
  if (at + 2 >= steps.size() || !Is<scenario::Stop, scenario::Kill>(steps[at].action)) return;
  const auto* dropped = As<scenario::Start>(steps[at + 1].action);
  if (dropped == nullptr) return;
  const std::optional<std::string> previous_key = dropped->settings.previous_key;
  const auto first = steps.begin() + static_cast<ptrdiff_t>(at);
  const auto rest = steps.erase(first, first + 2);
  const auto next = std::find_if(rest, steps.end(),
                                 [](const Step& step) { return Is<scenario::Start>(step.action); });
  if (previous_key && next != steps.end())
    std::get<scenario::Start>(next->action).settings.previous_key = previous_key;
}

std::vector<Change> RestartDrops(const Scenario& scenario) {
  std::vector<Change> drops;
  for (size_t at = scenario.steps.size() - 1; at-- > 0;) {
    if (Is<scenario::Stop, scenario::Kill>(scenario.steps[at].action))
      drops.emplace_back([at](Scenario& changed) { DropRestart(changed, at); });
  }
  return drops;
}

// Turns each run of publishes to one stream into one series with as many messages and bytes. A
// failure that needs full blocks then does not need many steps.
void MergeIntoSeries(Scenario& scenario) {
  const auto streams = StreamsOfSteps(scenario);
  const auto plain_at = [&](size_t at) -> const scenario::Publish* {
    const Step& step = scenario.steps[at];
    const auto* publish = As<scenario::Publish>(step.action);
    const auto is_special = [](const auto& header) { return header.first.starts_with("Nats-"); };
    const bool is_plain = publish != nullptr && step.label.empty() &&
                          publish->batch != scenario::Publish::Batch::kOpen &&
                          std::ranges::none_of(publish->headers, is_special);
    return is_plain ? publish : nullptr;
  };
  std::vector<Step> steps;
  uint64_t first = 1;
  for (size_t at = 0; at < scenario.steps.size();) {
    size_t end = at;
    uint64_t count = 0;
    uint64_t bytes = 0;
    for (; end < streams.size() && streams[end] == streams[at] && plain_at(end) != nullptr; ++end) {
      count += plain_at(end)->payloads.size();
      for (const std::string& payload : plain_at(end)->payloads) bytes += payload.size();
    }
    if (end - at < 2 || count == 0) {
      steps.push_back(scenario.steps[at++]);
      continue;
    }
    // The number of steps keeps the payloads apart from those of an earlier merge.
    const std::string text = "merged from " + std::to_string(streams.size()) + " steps";
    steps.push_back(
        {"", scenario::Publish{plain_at(at)->channel,
                               scenario::PayloadsOf({text, count, bytes / count, first})}});
    first += count;
    at = end;
  }
  scenario.steps = std::move(steps);
}

bool IsSupported(const scenario::Action& action, const scenario::Settings& settings) {
  // A configuration text of the scenario's own may provide anything.
  if (settings.config) return true;
  if (Is<scenario::MqttPublish, scenario::MqttReceive>(action))
    return settings.mqtt.value_or(false);
  if (Is<scenario::Monitor>(action)) return settings.monitoring.value_or(false);
  const auto* use = As<scenario::UseAccount>(action);
  return use == nullptr || use->account == scenario::kGlobalAccount ||
         use->account == settings.system_account ||
         std::ranges::find(settings.accounts, use->account) != settings.accounts.end();
}

}  // namespace

void DropGroupsOfSteps(Search& search) {
  search.TryMost(WholeStreamDrops(search.best()));
  // These go first, because a wait for a state that no longer comes makes an execution slow.
  search.Try(DropAllOfKind<scenario::AwaitStream>);
  search.TryMost(StepKindDrops(search.best()));
  search.TryMost(RestartDrops(search.best()));
  search.Try(MergeIntoSeries);
}

void DropUnsupportedSteps(Scenario& scenario) {
  scenario::Settings settings;
  std::set<std::string> backups;
  std::string account = scenario::kGlobalAccount;
  std::string account_before = account;
  std::vector<Step> steps;
  for (Step& step : scenario.steps) {
    const scenario::Action& action = step.action;
    if (const auto* start = As<scenario::Start>(action)) settings = start->settings;
    if (const auto* reload = As<scenario::Reload>(action)) settings = Reloaded(settings, *reload);
    if (const auto* backup = As<scenario::BackUpStream>(action)) backups.insert(backup->copy);
    const auto* restore = As<scenario::RestoreStream>(action);
    if (!IsSupported(action, settings) || (restore != nullptr && !backups.contains(restore->copy)))
      continue;
    if (const auto* use = As<scenario::UseAccount>(action)) {
      if (!steps.empty() && Is<scenario::UseAccount>(steps.back().action)) {
        steps.pop_back();
        account = account_before;
      }
      if (use->account == account) continue;
      account_before = std::exchange(account, use->account);
    }
    steps.push_back(std::move(step));
  }
  scenario.steps = std::move(steps);
}

}  // namespace atrest::shrink
