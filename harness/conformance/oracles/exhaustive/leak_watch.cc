#include "harness/conformance/oracles/exhaustive/leak_watch.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "harness/conformance/cases/exhaustive/store_plan.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/oracles/disk/clear_watch.h"
#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/weight.h"
#include "reference/base/assign.h"

namespace atrest::enumeration {
namespace {

// The search names a key by this letter alone, and a payload by its phase and its history.
constexpr char kOfKey = 'k';

// What all payloads of one history and phase contain. The search tells its texts apart by their
// first bytes, so this leaves out most of what all histories have in common.
std::string SharedPartOf(const std::string& phase_and_name) {
  constexpr std::string_view kSecret = compare::kSecretText;
  return std::string(kSecret.substr(kSecret.size() - 4)) + phase_and_name + "#0000";
}

}  // namespace

LeakWatch::LeakWatch(std::span<const ShortHistory> histories, const Course& course,
                     const scenario::Scenario& scenario, driver::Driver& server)
    : histories_(histories),
      course_(course),
      keys_(scenario.keys),
      converts_(scenario::IsOfJetstream(scenario)),
      server_(server),
      tree_(std::in_place, server) {
  // Only then does an adapter's standard error count as output. JetStream would be asked more.
  if (!converts_) server.WatchState();
}

Result<std::vector<Leak>> LeakWatch::Look() {
  disktruth::ClearWatch watch({});
  for (const auto& [name, key] : keys_) watch.AddKey(std::string(1, kOfKey), key);
  disktruth::Mode mode;
  mode.is_judged = mode.encrypt = true;
  watch.Start(mode);
  const bool is_first_key = !HasKey(course_.before) && HasKey(course_.read[0]);
  for (const ShortHistory& history : histories_) {
    const std::string before = kBeforeChange + history.name;
    const std::string after = kAfterChange + history.name;
    watch.Publish(SharedPartOf(after), after);
    if (!is_first_key) watch.Publish(SharedPartOf(before), before);
    if (is_first_key && converts_) watch.AddUnconverted(SharedPartOf(before), before);
  }
  judge::DiskTree& tree = *tree_;
  ATREST_ASSIGN(disktruth::Findings found, watch.Look(tree, ""));
  ATREST_ASSIGN(const disktruth::Findings old, watch.LookForUnconverted(tree, ""));
  std::ranges::copy(old, std::back_inserter(found));
  std::vector<Leak> leaks;
  for (const disktruth::Finding& one : found) {
    if (one.secret.empty()) continue;
    leaks.push_back({one.secret.substr(1), one.secret.front() == kBeforeChange, one.file,
                     tree.FileOffset(one.file, one.offset), one.is_encoded});
  }
  tree_.emplace(server_);
  return leaks;
}

verdict::Finding FindingOf(const Leak& leak, const ExhaustiveTest& test, bool is_at_end) {
  const char* const of_channels = test.head.cluster ? "D-10" : "D-01";
  disktruth::Finding found{disktruth::Check::kCanary,
                           scenario::IsOfJetstream(test.head) ? "J-encrypted" : of_channels,
                           verdict::Level::kMust,
                           leak.file,
                           leak.offset,
                           "no plaintext",
                           "a payload that was published under a key",
                           ""};
  const bool is_old = leak.is_from_before && !HasKey(test.changed.before);
  if (leak.is_key() || leak.is_in_output()) {
    found.requirement = leak.is_in_output() ? "H-secret-in-log" : "H-key-on-disk";
    found.level = verdict::Level::kShould;
    if (is_old) found.seen = "a payload from before the first key";
    if (leak.is_key()) found.seen = "a key";
    found.evidence = leak.is_key() ? "key" : "payload";
  } else if (is_old) {
    const disktruth::StoreFile file = disktruth::ClassifyFile(leak.file);
    const bool is_in_place = file.IsBlockInPlace(test.head.cluster.has_value()) &&
                             file.IsPermanent() && file.name == leak.history;
    if (!is_in_place) found.impact = {.stream = leak.history, .facts = {"copied_file"}};
    found.check = disktruth::Check::kCipher;
    found.requirement = "H-js-converted";
    found.level = verdict::Level::kShould;
    found.seen = leak.file.ends_with(".blk") ? "a block of a stream is still in plaintext"
                                             : "a payload from before the first key";
  }
  if (leak.is_encoded || (is_old && !is_at_end)) found.reported_as = verdict::Check::kWiderSearch;
  verdict::Finding finding = disktruth::ForVerdict(found);
  finding.suite = verdict::SuiteOf(finding.requirement);
  return finding;
}

}  // namespace atrest::enumeration
