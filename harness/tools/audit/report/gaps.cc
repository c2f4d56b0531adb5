#include <algorithm>
#include <set>

#include "harness/base/text.h"
#include "harness/tools/audit/report/report.h"

namespace atrest::audit {
namespace {

// The configuration of an encrypted JetStream stream counts, because it confirms the key.
bool MayHoldData(const Row& row) {
  const auto has = [&](ByteClass which) { return row.classes[which].bytes > 0; };
  if (row.classes.Sum().messages > 0 || has(ByteClass::kPlaintextPayload) ||
      has(ByteClass::kUnknown))
    return true;
  return row.part.kind == Part::Kind::kStream &&
         (has(ByteClass::kCurrentKey) || has(ByteClass::kRetiredKey));
}

void CountNodes(const Coverage& coverage, Report& report) {
  if (!coverage.is_of_cluster) return;
  std::set<std::string> identities;
  for (const auto& [directory, identity] : coverage.nodes) identities.insert(identity);
  report.nodes_seen = identities.size();
  report.nodes_expected = coverage.cluster_size;
  if (report.nodes_expected == 0) {
    report.gaps.push_back({kMissingNodes, "The number of the cluster's nodes is not known."});
  } else if (report.nodes_seen < report.nodes_expected) {
    report.gaps.push_back({kMissingNodes, "This covers only " + std::to_string(report.nodes_seen) +
                                              " of the cluster's " +
                                              Counted(report.nodes_expected, "node") + "."});
  }
}

void FindGaps(const Coverage& coverage, Report& report) {
  CountNodes(coverage, report);
  if (std::ranges::none_of(report.rows, MayHoldData)) {
    report.gaps.push_back({kEmptyStore, coverage.excluded.empty()
                                            ? "The store is empty."
                                            : "Without the excluded files, the store is empty."});
  } else if (!coverage.empty_stores.empty()) {
    report.gaps.push_back(
        {kEmptyStore, "The store in " + Join(coverage.empty_stores, " and in ") + " is empty."});
  }
  if (coverage.lacks_configured_key)
    report.gaps.push_back({kNoConfiguredKey, "The server's configuration has no key."});
}

}  // namespace

void AddCoverage(const Coverage& coverage, Report& report) {
  report.excluded = coverage.excluded;
  for (Row& row : report.rows) {
    const auto found = coverage.replicated.find(row.part.name);
    if (row.part.kind == Part::Kind::kJetStreamRaftGroup && found != coverage.replicated.end())
      row.replicates = found->second;
  }
  FindGaps(coverage, report);
  const auto counts = [&](const Gap& gap) {
    return !report.policy.is_of_one_node || gap.kind.id != kMissingNodes.id;
  };
  if (std::ranges::any_of(report.gaps, counts) && report.answer == Answer::kPass) {
    report.answer = Answer::kUnknown;
    report.summary = "Payloads and headers: no plaintext found. However, the audit is incomplete.";
  }
  std::vector<Step> steps;
  for (const Gap& gap : report.gaps) {
    report.summary += " " + gap.text;
    if (counts(gap)) steps.push_back({std::string(gap.kind.advice)});
  }
  report.steps.insert(report.steps.begin(), steps.begin(), steps.end());
  if (!report.excluded.empty())
    report.summary += " " + Counted(report.excluded.size(), "file was", "files were") +
                      " excluded from the audit.";
}

}  // namespace atrest::audit
