#include "harness/conformance/oracles/recording_follower.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/disk_tree.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/sql.h"

namespace atrest::judge {
namespace {

// The drivers give this name to the log file that a scenario asks for, and report it as output.
constexpr char kServerLogName[] = "server.log";

}  // namespace

RecordingFollower::RecordingFollower(driver::Driver& driver)
    : driver_(driver), search_(kServerLogName) {}

std::vector<std::string> RecordingFollower::Observe(const scenario::Step& step,
                                                    const verdict::Observation& seen,
                                                    const Secrets& secrets,
                                                    disktruth::Findings& findings) {
  if (!seen.recording) return {};
  const verdict::Recording& recording = *seen.recording;
  if (secrets.canaries != nullptr) {
    search_.Exclude(findings);
    for (auto& finding : search_.Follow(recording, *secrets.canaries, secrets.is_encrypting)) {
      if (finding.requirement == "D-01") finding.requirement = secrets.payload_requirement;
      finding.step = step.label;
      findings.push_back(std::move(finding));
    }
  }
  const bool is_ours = scenario::Is<scenario::UseGolden, scenario::Tamper>(step.action);
  if (is_ours) search_.Forget();
  are_files_explained_ = are_files_explained_ || is_ours || !recording.gaps.empty() ||
                         std::ranges::any_of(recording.calls, [](const verdict::FileCall& call) {
                           return verdict::IsInStore(call.path);
                         });
  const bool has_ended = scenario::Is<scenario::Stop, scenario::Kill>(step.action);
  if (are_files_explained_ || !has_ended || !step.node.empty() || !HasStoredFiles())
    return recording.gaps;
  are_files_explained_ = true;
  return {
      "The store is written by a process that the target did not start, as in a container, so "
      "short-lived files and files outside the store were not searched for secrets."};
}

// The files of an SQL store are written by the database and by the harness.
bool RecordingFollower::HasStoredFiles() const {
  if (!scenario::DatabaseAmong(driver_.Info().capabilities).empty()) return false;
  const auto entries = DiskTree(driver_).List();
  return entries.ok() && std::ranges::any_of(entries.value(), [](const stores::TreeEntry& entry) {
           return entry.kind == stores::TreeEntry::Kind::kStored;
         });
}

}  // namespace atrest::judge
