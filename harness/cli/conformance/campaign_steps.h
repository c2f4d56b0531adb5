// What `fuzz` and `compare` do alike: they show their progress, shrink their failures, and end.
// Errors: CommandError.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/cli/conformance/campaign_progress.h"
#include "harness/cli/output_file.h"
#include "harness/conformance/tasks/fuzz/campaign_report.h"

namespace atrest::cli {

// `what` names the cases. `planned` is 0 if their number is unknown.
campaign::Watch WatchFor(CampaignProgress& progress, uint64_t planned, const char* what);

// Reduces the failures with these indices in the tally, within the time that is left.
void Reduce(const std::vector<size_t>& indices, const campaign::CaseSource& cases,
            const campaign::ReduceOptions& options, campaign::JobsOutcome& outcome,
            campaign::Report& report);

// Tells of a failure as soon as it is known, and saves it in `keep` unless that is empty.
void AnnounceDifference(const campaign::Failure& failure, const campaign::CaseSource& cases,
                        const std::string& keep, const campaign::Report& report);

// Describes every difference between two servers, and shrinks the failures and the improvements
// among them. Their files remain only if `options` has a directory.
void ReduceDifferences(const campaign::CaseSource& cases, campaign::ReduceOptions options,
                       campaign::JobsOutcome& outcome, campaign::Report& report);

// Prints the report. `json` may be null.
ExitCode EndCampaign(campaign::Report& report, OutputFile* json);

}  // namespace atrest::cli
