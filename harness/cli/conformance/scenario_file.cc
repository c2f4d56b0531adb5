#include "harness/cli/conformance/scenario_file.h"

#include <algorithm>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/conformance/execute/calibrate.h"
#include "harness/scenario/loader.h"

namespace atrest::cli {
namespace {

constexpr char kJson[] = ".json";

std::string StemOf(const std::string& file) {
  std::string name = file.substr(file.rfind('/') + 1);
  if (name.ends_with(kJson)) name.resize(name.size() - std::string(kJson).size());
  return name;
}

// What the store in this process cannot do.
bool NeedsAProgram(const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.needs, [](const std::string& need) {
    return need == "client" || need == "raw" || need == "program" || need == "clock";
  });
}

}  // namespace

void AddFileOptions(options::Verb verb, FileArguments& arguments) {
  verb.Take("file", arguments.file, "Path of the scenario file").Required();
  AddTargetOptions(verb, arguments.target);
  AddSeedAndRootOptions(verb, arguments);
}

void AddSeedAndRootOptions(options::Verb verb, FileArguments& arguments) {
  verb.Take("--seed", arguments.seed,
            "Seed for the target's random number generator, if the target accepts one")
      .ShowDefault();
  verb.Take("--root", arguments.root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
}

ScenarioFile::ScenarioFile(const FileArguments& arguments, const std::optional<Target>& target)
    : arguments_(arguments),
      root_(FindRoot(arguments.root)),
      suite_(ValueOr(suite::Suite::Open(files_, root_), ExitCode::kHarnessFailed)),
      text_(AsText(ValueOr(input::ReadFile(files_, arguments.file, limits::kScenarioBytes),
                           ExitCode::kUsage))),
      scenario_(ValueOr(scenario::LoadScenario(arguments.file, StemOf(arguments.file), text_,
                                               suite_.requirements()),
                        ExitCode::kUsage)),
      target_(target ? *target : OpenTarget(arguments.target, root_)) {}

shrink::Bench ScenarioFile::bench() {
  TargetArguments reference;
  reference.name = NeedsAProgram(scenario_) ? "reference" : "inproc";
  if (scenario_.cluster) reference.name = "sim";
  reference.store = arguments_.target.store;
  if (!reference.store.empty()) reference.name = "reference";
  return {suite_, files_, target_.make, OpenTarget(reference, root_).make, arguments_.seed};
}

void ScenarioFile::RequireThatTargetStarts() const {
  const auto why = runner::WhyItNeverStarts(target_.make, /*has_tried_plain=*/false);
  if (why) throw CommandError{ExitCode::kUndecided, *why};
}

std::string Beside(const std::string& file, const std::string& ending) {
  const size_t folder = file.rfind('/') + 1;
  return file.substr(0, folder) + StemOf(file) + ending;
}

}  // namespace atrest::cli
