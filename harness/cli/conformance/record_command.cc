#include <iostream>
#include <memory>

#include "harness/cli/conformance/scenario_file.h"
#include "harness/cli/output_file.h"
#include "harness/conformance/tasks/capture/expectation_recorder.h"
#include "harness/scenario/print.h"

namespace atrest::cli {
namespace {

struct RecordArguments {
  FileArguments file;
  std::string out;
};

ExitCode RecordFile(const RecordArguments& arguments) {
  ScenarioFile file(arguments.file);
  file.RequireThatTargetStarts();
  const shrink::Bench bench = file.bench();
  const auto recorded =
      ValueOr(capture::Record(file.scenario(), bench.make_driver, bench.suite, file.files()),
              ExitCode::kUndecided);
  const std::string text = scenario::PrintScenario(recorded);
  if (arguments.out.empty()) {
    std::cout << text;
    return ExitCode::kAsExpected;
  }
  OutputFile(arguments.out).Finish(text);
  std::cout << recorded.expectations.size() << " expectations of " << recorded.steps.size()
            << " steps written to " << arguments.out << "; review them\n";
  return ExitCode::kAsExpected;
}

}  // namespace

void AddRecordCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("record", "Record a scenario's expected results by running a trusted server");
  auto arguments = std::make_shared<RecordArguments>();
  AddFileOptions(verb, arguments->file);
  verb.Take("--out", arguments->out, "Output file (default: standard output)");
  verb.WhenChosen([arguments, &chosen] {
    chosen = [arguments] {
      ResolveTarget(arguments->file.target, arguments->file.root);
      return RecordFile(*arguments);
    };
  });
}

}  // namespace atrest::cli
