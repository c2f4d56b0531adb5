#include "harness/cli/conformance/run_format.h"

#include <algorithm>
#include <string>

#include "harness/cli/command.h"
#include "harness/drivers/server/opaque_format.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"

namespace atrest::cli {
namespace {

// The reference has the format by construction, and a run that asks only for imitation must fail on
// each difference.
bool ProbesStanFormat(const std::vector<scenario::Scenario>& scenarios,
                      const driver::TargetInfo& target) {
  const auto needs_no_imitation = [](const scenario::Scenario& each) {
    return !scenario::IsOfJetstream(each) && each.suite != verdict::Suite::kCompatibility;
  };
  return !target.is_reference && scenario::DatabaseAmong(target.capabilities).empty() &&
         std::ranges::contains(target.capabilities, scenario::kNeedsStanFiles) &&
         std::ranges::any_of(scenarios, needs_no_imitation);
}

}  // namespace

runner::Recognition SettleFormat(const std::vector<scenario::Scenario>& scenarios,
                                 const TargetArguments& given, runner::RunOptions& options) {
  constexpr char kJetstreamFiles[] = "format:jetstream";
  // An adapter is never a JetStream server, and one that hangs must not be waited for twice.
  if (options.target.starts_with("stdio:")) return runner::Recognition::kRecognised;
  const auto target = ValueOr(options.make_driver(driver::ForTrial()), ExitCode::kUsage);
  const std::vector<std::string> can = target->Info().capabilities;
  // The commands that `prove` prints must run their scenario, whatever the fault does to the files.
  const bool shows_fault = !given.fault.empty() && !options.configuration.contains("ci");
  const bool is_stan = !shows_fault && ProbesStanFormat(scenarios, target->Info());
  if (!is_stan && (!std::ranges::contains(can, kJetstreamFiles) ||
                   std::ranges::none_of(scenarios, scenario::IsOfJetstream)))
    return runner::Recognition::kRecognised;
  const runner::Recognition recognition =
      is_stan ? runner::RecogniseStanFiles(*target) : runner::RecogniseJetstreamFiles(*target);
  if (recognition != runner::Recognition::kRecognised) {
    options.make_driver = driver::WithCapabilityReplaced(
        options.make_driver, is_stan ? scenario::kNeedsStanFiles : kJetstreamFiles,
        scenario::kOwnFormat);
  }
  if (recognition == runner::Recognition::kOtherKey) options.configuration["other_key"] = "yes";
  return recognition;
}

}  // namespace atrest::cli
