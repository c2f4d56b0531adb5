#include "harness/conformance/execute/snapshot_watch.h"

#include <algorithm>

#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/kinds.h"
#include "reference/env/folders.h"

namespace atrest::runner {
namespace {

using driver::NamesSnapshot;

// In a known format, the step itself shows the snapshot.
bool WaitsForUnparsedSnapshot(const scenario::Scenario& scenario, driver::Driver& driver) {
  const auto waits = [](const scenario::Step& step) {
    const auto* await = scenario::As<scenario::Await>(step.action);
    return await != nullptr && await->snapshot;
  };
  return std::ranges::any_of(scenario.steps, waits) && !driver.Info().observables().knows_layout;
}

}  // namespace

SnapshotWatch::SnapshotWatch(const scenario::Scenario& scenario, driver::Driver& driver)
    : driver_(driver),
      is_awaited_(suite::AsksForSnapshot(scenario.id) ||
                  WaitsForUnparsedSnapshot(scenario, driver)) {}

std::map<std::string, uint64_t> SnapshotWatch::SnapshotSizes() const {
  std::map<std::string, uint64_t> sizes;
  const std::string directory = driver_.DirectoryOf(absent_);
  const auto paths = env::ListFiles(driver_.files(), directory);
  if (!paths.ok()) return sizes;
  for (const std::string& path : paths.value()) {
    if (!NamesSnapshot(path)) continue;
    const auto file = driver_.files().Open(std::string(directory).append("/").append(path),
                                           env::FileSystem::Mode::kRead);
    const auto size = file.ok() ? file.value()->Size() : file.status();
    if (size.ok()) sizes[path] = size.value();
  }
  return sizes;
}

void SnapshotWatch::Observe(const scenario::Step& step, const verdict::Observation& seen) {
  if (!is_awaited_ || step.node.empty() || (!absent_.empty() && step.node != absent_)) return;
  if (scenario::Is<scenario::Stop, scenario::Kill>(step.action)) {
    absent_ = step.node;
    before_ = SnapshotSizes();
  } else if (scenario::Is<scenario::Start>(step.action)) {
    has_returned_ = true;
    is_awaited_ = std::ranges::includes(before_, SnapshotSizes()) &&
                  std::ranges::none_of(seen.log, NamesSnapshot, &verdict::LogLine::text);
  }
}

void SnapshotWatch::Conclude(verdict::Verdict& verdict) const {
  if (!has_returned_) return;
  if (!is_awaited_) return void(verdict.sightings.insert(verdict::kSnapshotSighting));
  verdict.unchecked.emplace_back(
      "No snapshot was seen in the files or the log of the node that returned, so it may have "
      "caught up without one.");
}

}  // namespace atrest::runner
