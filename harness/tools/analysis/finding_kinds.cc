#include "harness/tools/analysis/finding_kinds.h"

#include <algorithm>
#include <iterator>
#include <string_view>

namespace atrest::analysis {
namespace {

struct FindingKind {
  std::string_view id;
  unsigned traits = kNoTrait;
};

constexpr FindingKind kFindingKinds[] = {
    {"cluster-added", kClusterMetadata},
    {"cluster-lacks-consumer", kClusterMetadata},
    {"cluster-lacks-stream", kClusterMetadata},
    {"cluster-metadata-incomplete", kClusterMetadata},
    {"cluster-metadata-missing", kClusterMetadata},
    {"cluster-metadata-unknown", kClusterMetadata},
    {"cluster-node", kInherited | kAsksForInput},
    {"cluster-node-renamed", kClusterMetadata},
    {"cluster-system-account-changed", kClusterMetadata},
    {"damaged-archive", kDamage},
    {"damaged-backup", kDamage},
    {"damaged-block", kDamage},
    {"damaged-block-index", kDamage},
    {"damaged-compression", kDamage},
    {"damaged-index", kDamage | kInStanReport},
    {"damaged-journal", kInStanReport},
    {"damaged-leftover", kDamage},
    {"damaged-records", kReportedByReading | kInStanReport},
    {"damaged-subscriptions", kOnlySubscriptions | kInStanReport},
    {"delivered-as-ciphertext", kInStanReport},
    {"dump-may-lack-rows", kInherited},
    {"empty-channel", kInStanReport},
    {"interest-without-consumer", kAnyMessageMayGo},
    {"key-needed", kAsksForInput},
    {"lost-messages", kReportedByReading | kInStanReport},
    {"messages-not-on-node", kReportedByReading},
    {"messages-removed", kInherited},
    {"missing-data-file", kReportedByReading | kInStanReport},
    {"missing-subscriptions", kOnlySubscriptions},
    {"no-key-fits", kUselessKey | kAsksForInput},
    {"no-snapshot", kInherited},
    {"only-key-form", kUselessKey | kAsksForInput},
    {"overlooked-messages", kInStanReport},
    {"raft-log-behind-store", kOnlySubscriptions},
    {"raft-log-not-given", kAsksForInput},
    {"stale-subject-table", kAnyMessageMayGo},
    {"start-refused", kInStanReport},
    {"subscription-row-lost", kInherited},
    {"undeliverable-messages", kInStanReport},
    {"unset-variable", kAsksForInput},
};
static_assert(std::ranges::is_sorted(kFindingKinds, {}, &FindingKind::id));

}  // namespace

bool Has(const Finding& finding, Trait trait) {
  const std::string_view id = finding.id;
  const FindingKind* kind = std::ranges::lower_bound(kFindingKinds, id, {}, &FindingKind::id);
  return kind != std::end(kFindingKinds) && kind->id == id && (kind->traits & trait) != 0;
}

bool AnyHas(const Findings& findings, Trait trait) {
  return std::ranges::any_of(findings, [trait](const Finding& it) { return Has(it, trait); });
}

}  // namespace atrest::analysis
