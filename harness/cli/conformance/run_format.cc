#include "harness/cli/conformance/run_format.h"

#include <algorithm>
#include <string>

#include "harness/cli/command.h"
#include "harness/drivers/server/own_format.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"

namespace atrest::cli {
namespace {

// The reference has the format by construction, and a run that asks only for imitation must fail on
// each difference.
bool ProbesStanFormat(const std::vector<scenario::Scenario>& scenarios,
                      const driver::TargetInfo& target, const runner::RunOptions& options) {
  const auto needs_no_imitation = [](const scenario::Scenario& each) {
    return !scenario::IsOfJetstream(each) && each.suite != verdict::Suite::kCompatibility;
  };
  return verdict::SuiteProfile::Of(options.suite_version)
             .Has(verdict::SuiteFeature::kProbedStanFormat) &&
         !target.is_reference && scenario::DatabaseAmong(target.capabilities).empty() &&
         std::ranges::count(target.capabilities, scenario::kNeedsStanFiles) > 0 &&
         std::ranges::any_of(scenarios, needs_no_imitation);
}

}  // namespace

runner::Recognition SettleFormat(const std::vector<scenario::Scenario>& scenarios,
                                 const TargetArguments& given, runner::RunOptions& options) {
  constexpr char kJetstreamFiles[] = "format:jetstream";
  const bool is_older =
      !verdict::SuiteProfile::Of(options.suite_version).Has(verdict::SuiteFeature::kOwnFormats);
  // An adapter is never a JetStream server, and one that hangs must not be waited for twice.
  if (!is_older && options.target.starts_with("stdio:")) return runner::Recognition::kRecognised;
  const auto target = ValueOr(options.make_driver({}), ExitCode::kUsage);
  const std::vector<std::string> can = target->Info().capabilities;
  if (is_older && scenario::HasOwnFormat(can) &&
      std::ranges::count(can, scenario::kNeedsJetstream) == 0) {
    options.make_driver =
        driver::WithCapabilityReplaced(options.make_driver, scenario::kOwnFormat, "");
    options.configuration["format"] = "own";
  }
  // The commands that `prove` prints must run their scenario, whatever the fault does to the files.
  const bool shows_fault = !given.fault.empty() && !options.configuration.contains("ci");
  const bool is_stan = !shows_fault && ProbesStanFormat(scenarios, target->Info(), options);
  if (!is_stan && (is_older || std::ranges::count(can, kJetstreamFiles) == 0 ||
                   std::ranges::none_of(scenarios, scenario::IsOfJetstream)))
    return runner::Recognition::kRecognised;
  const runner::Recognition recognition =
      is_stan ? runner::RecogniseStanFiles(*target) : runner::RecogniseJetstreamFiles(*target);
  if (recognition != runner::Recognition::kRecognised) {
    options.make_driver = driver::WithCapabilityReplaced(
        options.make_driver, is_stan ? scenario::kNeedsStanFiles : kJetstreamFiles,
        scenario::kOwnFormat);
  }
  return recognition;
}

}  // namespace atrest::cli
