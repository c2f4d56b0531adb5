#include "harness/conformance/tasks/compare/blame.h"

#include <utility>
#include <vector>

#include "harness/conformance/decide/generated/recognition.h"
#include "harness/conformance/execute/workspace.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/series.h"
#include "harness/scenario/step_order.h"
#include "reference/base/assign.h"

namespace atrest::compare {
namespace {

// The model judges numbers and settings only in a check of the state.
scenario::Scenario WithStateCheck(scenario::Scenario scenario) {
  scenario::Order order;
  for (const scenario::Step& step : scenario.steps) order.Take(step);
  if (order.is_running() && scenario::IsOfJetstream(scenario))
    scenario.steps.push_back({"", scenario::CheckState{}});
  return scenario;
}

Result<decltype(verdict::Disk::sizes)> BlockSizesOf(const Target& target) {
  using scenario::MakeStream;
  const std::pair<MakeStream, uint64_t> streams[] = {
      {{.stream = "TINY", .max_bytes = 127'000}, 1'000},
      {{.stream = "LARGE"}, 90'000},
      {{.stream = "KEYS", .max_messages_per_subject = 1'000}, 45'000}};
  ATREST_ASSIGN(const auto server, target.make(target.options));
  decltype(verdict::Disk::sizes) sizes;
  for (const bool is_encrypted : {false, true}) {
    scenario::Settings settings;
    if (is_encrypted) settings.key_option = "K";
    ATREST_ASSIGN(const auto seen, server->Start(settings, {{"K", "the key of a trial"}}));
    const auto* started = std::get_if<verdict::Started>(&seen.outcome);
    if (started == nullptr || !started->ok) continue;
    for (const auto& [config, size] : streams) {
      ATREST_TRY(server->ActOnStream(config).status());
      ATREST_TRY(server->Publish({config.stream, scenario::PayloadsOf({"", 100, size})}).status());
      verdict::Disk disk;
      (void)runner::Scan(server->files(), server->directory(), {}, disk);  // Files may vanish.
      for (const auto& file : disk.sizes) {
        if (file.first.ends_with("/streams/" + config.stream + "/msgs/1.blk"))
          sizes.push_back(file);
      }
      ATREST_TRY(server->ActOnStream(scenario::RemoveStream{config.stream}).status());
    }
    ATREST_TRY(server->Stop().status());
  }
  return sizes;
}

}  // namespace

policy::Blames BlamesFor(const Case& one, const Difference& difference, const Pair& pair) {
  const auto verdict_of = [&](const Target& target) {
    const auto make = [&](const driver::DriverOptions&) { return target.make(target.options); };
    const auto executed = shrink::ExecuteOn({pair.suite, pair.fixtures, make, {}},
                                            WithStateCheck(one.scenario), /*all_oracles=*/true);
    verdict::Verdict failed;
    failed.kind = verdict::Kind::kHarnessError;
    return executed.ok() ? campaign::VerdictOfCase(executed.value()) : failed;
  };
  const bool is_on_disk =
      difference.kind.starts_with("plaintext") || difference.mismatch.field.starts_with("disk");
  return BlamesOf({verdict_of(pair.left), verdict_of(pair.right)}, pair.records, is_on_disk);
}

bool HaveSameBlocks(const Pair& pair) {
  const auto left = BlockSizesOf(pair.left);
  const auto right = BlockSizesOf(pair.right);
  return !left.ok() || !right.ok() || left.value() == right.value();
}

}  // namespace atrest::compare
