#include "harness/cli/conformance/campaign_steps.h"

#include <iostream>
#include <utility>

#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/temporary_folder.h"

namespace atrest::cli {

campaign::Watch WatchFor(CampaignProgress& progress, uint64_t planned, const char* what) {
  return [&progress, planned, what](const campaign::JobsOutcome& now) {
    progress.Update(now.tally.cases + now.tally.compared.performed, planned,
                    what + ProgressText(now.tally));
  };
}

void Reduce(const std::vector<size_t>& indices, const campaign::CaseSource& cases,
            const campaign::ReduceOptions& options, campaign::JobsOutcome& outcome,
            campaign::Report& report) {
  if (indices.empty() || options.time_ms <= 0) return;
  env::PosixFileSystem files;
  env::SystemClock clock;
  std::vector<campaign::Failure> failures;
  failures.reserve(indices.size());
  for (const size_t index : indices) failures.push_back(outcome.tally.failure(index));
  auto all = campaign::ReduceAll(failures, cases, options, files, clock);
  for (size_t i = 0; i < all.size(); ++i) {
    // What was found is reported all the same.
    if (outcome.failed.ok()) outcome.failed = all[i].status();
    if (!all[i].ok() || all[i].value().file.empty()) continue;
    campaign::Reduced& known = report.reduced[indices[i]];
    // A worker that has died leaves the case as it was saved.
    if (!all[i].value().trouble.empty() && !known.file.empty()) {
      known.trouble = all[i].value().trouble;
    } else {
      known = std::move(all[i]).value();
    }
  }
}

void AnnounceDifference(const campaign::Failure& failure, const campaign::CaseSource& cases,
                        const std::string& keep, const campaign::Report& report) {
  env::PosixFileSystem files;
  campaign::Reduced saved;
  // The end of the campaign saves it again, and reports an error.
  if (!keep.empty()) {
    if (const auto done = cases.Save(failure, {.directory = keep}, files); done.ok())
      saved = done.value();
  }
  CampaignProgress::Say(
      report::Printable((report.has_baseline ? "Found a regression: " : "Found a difference: ") +
                        failure.message) +
      "\n  " + report::Printable(report.repeat_difference(failure, saved)));
}

void ReduceDifferences(const campaign::CaseSource& cases, campaign::ReduceOptions options,
                       campaign::JobsOutcome& outcome, campaign::Report& report) {
  const bool keeps = !options.directory.empty();
  const auto scratch = ValueOr(driver::TemporaryFolder::Make(), ExitCode::kHarnessFailed);
  if (!keeps) options.directory = scratch.path();
  env::PosixFileSystem files;
  std::vector<size_t> wanted;
  for (const size_t index : campaign::InOrder(outcome.tally)) {
    const campaign::Failure& failure = outcome.tally.failure(index);
    const auto saved = cases.Save(failure, options, files);
    if (outcome.failed.ok()) outcome.failed = saved.status();
    if (saved.ok()) report.reduced[index] = saved.value();
    if (failure.blames_target() || failure.rule == verdict::Rule::kImprovement)
      wanted.push_back(index);
  }
  if (!wanted.empty() && !outcome.interrupted && outcome.failed.ok() &&
      options.executions_max > 0) {
    CampaignProgress progress(0);
    progress.Update(0, wanted.size(), "differences shrunk");
    Reduce(wanted, cases, options, outcome, report);
  }
  for (auto& [index, reduced] : report.reduced) {
    if (!keeps) reduced.file.clear();
  }
}

ExitCode EndCampaign(campaign::Report& report, OutputFile* json) {
  report.signal = runner::Interruption::Signal();
  campaign::PrintReport(report, std::cout);
  std::cout << std::flush;
  if (json != nullptr && json->is_wanted()) json->Finish(campaign::JsonOf(report));
  const ExitCode code = Conclude(campaign::ConclusionOf(report)).code;
  if (code >= ExitCode::kHungUp) runner::Interruption::EndBy(report.signal);
  return code;
}

}  // namespace atrest::cli
