#include "harness/conformance/cases/suite/recovery_variants.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "harness/conformance/cases/suite/server_runs.h"
#include "harness/scenario/jetstream/old_stores.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::suite {
namespace {

using scenario::Is;
using scenario::Scenario;
using scenario::Step;

void AppendRestart(const ServerRun& run, Scenario& variant) {
  const bool has_old_store = std::ranges::any_of(variant.steps, [](const Step& step) {
    const auto* stream = scenario::As<scenario::MakeStream>(step.action);
    return stream != nullptr && stream->duplicate_window_ms == scenario::kShortestWindowMs;
  });
  variant.steps.push_back({"", scenario::Stop{}});
  if (has_old_store) variant.steps.push_back({"", scenario::Wait{scenario::kAgeingMs}});
  variant.steps.push_back({"", run.start.action});
}

// `append_body` stands in for the steps of each run that opens the store.
std::optional<Scenario> WithOtherBodies(
    Scenario variant, const std::function<void(const ServerRun&, Scenario&)>& append_body) {
  const std::vector<ServerRun> runs = RunsOf(variant);
  if (runs.empty() || !runs.back().opens_store) return std::nullopt;
  Steps& steps = variant.steps;
  steps.clear();
  for (const ServerRun& run : runs) {
    steps.push_back(run.start);
    if (run.opens_store) {
      append_body(run, variant);
    } else {
      steps.insert(steps.end(), run.body.begin(), run.body.end());
    }
    if (&run == &runs.back()) {
      AppendRestart(run, variant);
      AppendReadsOfAll(variant);
    }
    steps.insert(steps.end(), run.end.begin(), run.end.end());
  }
  return variant;
}

}  // namespace

std::optional<Scenario> WithKills(Scenario history, size_t position) {
  size_t stops = 0;
  for (Step& step : history.steps) {
    if (Is<scenario::Stop>(step.action) && (++stops == position || position == 0))
      step.action = scenario::Kill{};
  }
  if (stops == 0 || stops < position) return std::nullopt;
  if (!scenario::HasNeeded(history, "kill")) history.needs.emplace_back("kill");
  return history;
}

std::optional<Scenario> OnColdStores(Scenario history, size_t position) {
  size_t places = 0;
  auto cold = WithOtherBodies(std::move(history), [&](const ServerRun& run, Scenario& variant) {
    for (size_t i = 0; i < run.body.size(); ++i) {
      const bool is_place =
          i > 0 && !Is<scenario::UseAccount>(run.body[i].action) && MayRestartBefore(run.body, i);
      if (is_place && (++places == position || position == 0)) AppendRestart(run, variant);
      variant.steps.push_back(run.body[i]);
    }
  });
  if (places < position) cold.reset();
  return cold;
}

std::optional<Scenario> WithEarlyReads(Scenario history) {
  return WithOtherBodies(std::move(history), [](const ServerRun& run, Scenario& variant) {
    variant.steps.insert(variant.steps.end(), run.body.begin(), run.body.end());
    AppendReadsOfAll(variant);
  });
}

std::optional<Scenario> WithoutEarlyReads(Scenario history) {
  return WithOtherBodies(std::move(history), [](const ServerRun& run, Scenario& variant) {
    for (const Step& step : run.body) {
      if (!Is<scenario::Read, scenario::LookUp, scenario::ListStream, scenario::CheckState,
              scenario::GetObject>(step.action))
        variant.steps.push_back(step);
    }
  });
}

}  // namespace atrest::suite
