#include "harness/conformance/fuzz/compare/blame.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "harness/conformance/fuzz/campaign/recognition.h"
#include "harness/conformance/policy/same_failure.h"
#include "harness/conformance/runner/workspace.h"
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

// Exposures depend on timing, so they speak only about a difference in the files.
Blame BlameOf(const verdict::Verdict& own, const verdict::Verdict& other,
              const policy::DefectRecord& record, bool is_on_disk) {
  const auto all = record.Match(own);
  std::map<const verdict::Finding*, policy::DefectMatch> matches(all.begin(), all.end());
  const policy::FailureComparison comparison(own, other);
  using enum verdict::Kind;
  Blame blame{.is_decided =
                  own.kind != kUndecided && own.kind != kHarnessError && own.kind != kSkipped};
  for (const policy::Failure& failure : policy::FailuresOf(own)) {
    const verdict::Finding& finding = failure.finding();
    const bool is_relevant = finding.oracle != verdict::Oracle::kDisk ||
                             (is_on_disk && verdict::IsReadablePayload(finding));
    const bool is_fault = failure.is_violation() || failure.kind() == kTimeout;
    if (!is_relevant || !is_fault || comparison.Recurs(failure)) continue;
    if (blame.finding.empty()) blame.finding = finding.message;
    const suite::Defect* const defect = matches[&finding].defect;
    if (defect != nullptr) blame.defects.insert(defect->id + ": " + defect->summary);
    if (defect == nullptr) blame.is_on_record = false;
    if (defect == nullptr && (failure.kind() == kCrashed || failure.kind() == kTimeout))
      blame.has_new_panic = true;
  }
  return blame;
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

Blames BlamesFor(const Case& one, const Difference& difference, const Pair& pair,
                 const Records& records) {
  const auto verdict_of = [&](const Target& target) {
    const auto make = [&](const driver::DriverOptions&) { return target.make(target.options); };
    const auto executed = shrink::ExecuteOn({pair.suite, pair.fixtures, make, {}},
                                            WithStateCheck(one.scenario), /*all_oracles=*/true);
    verdict::Verdict failed;
    failed.kind = verdict::Kind::kHarnessError;
    return executed.ok() ? campaign::VerdictOfCase(executed.value()) : failed;
  };
  const verdict::Verdict left = verdict_of(pair.left);
  const verdict::Verdict right = verdict_of(pair.right);
  const bool is_on_disk =
      difference.kind.starts_with("plaintext") || difference.mismatch.field.starts_with("disk");
  return {BlameOf(left, right, records[0], is_on_disk),
          BlameOf(right, left, records[1], is_on_disk)};
}

bool HaveSameBlocks(const Pair& pair) {
  const auto left = BlockSizesOf(pair.left);
  const auto right = BlockSizesOf(pair.right);
  return !left.ok() || !right.ok() || left.value() == right.value();
}

Weight WeightOf(const Blames& blames, const Kinship& kinship) {
  const auto& [left, right] = blames;
  if (kinship.has_baseline && !left.finding.empty() && right.finding.empty() && right.is_decided)
    return Weight::kImprovement;
  if (kinship.is_same_release && kinship.has_same_blocks) return Weight::kCounts;
  if (!kinship.has_baseline)
    return left.is_on_record && right.is_on_record ? Weight::kNotice : Weight::kCounts;
  if (right.has_new_panic || (left.is_on_record && !right.is_on_record)) return Weight::kCounts;
  // A baseline outranks the known defects, unless other blocks lead the same defect elsewhere.
  const bool has_returned = left.finding.empty() && !right.finding.empty();
  return has_returned && kinship.has_same_blocks ? Weight::kCounts : Weight::kNotice;
}

}  // namespace atrest::compare
