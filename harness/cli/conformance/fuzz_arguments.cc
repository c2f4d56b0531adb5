#include "harness/cli/conformance/fuzz_arguments.h"

#include <sstream>

#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/baseline_option.h"
#include "harness/cli/number_values.h"
#include "harness/drivers/process/jobs.h"

namespace atrest::cli {
namespace {

std::string FeatureNames() {
  std::vector<std::string> names;
  for (const generate::Feature feature : generate::AllFeatures())
    names.emplace_back(generate::NameOf(feature));
  return Join(names);
}

void AddCaseOptions(options::Verb verb, FuzzArguments& arguments) {
  verb.Take("row", arguments.rows, "Test only these categories, such as wrong-key");
  AddTargetOptions(verb, arguments.target);
  AddBaselineOption(verb, arguments.baseline, arguments.target);
  AddAcceptOption(verb, arguments.accepted);
  verb.Take("--seed", arguments.jobs.seed, "Seed of the first case; each later case adds 1")
      .ShowDefault();
  verb.Take("--cases", arguments.jobs.cases,
            "Number of cases to run; with --shard, the total for all shards. If you give only "
            "--time, there is no limit")
      .ShowDefault();
  verb.Take("--steps", arguments.steps,
            "Approximate number of steps per case. An operation sequence for JetStream has 100 "
            "unless you set this option")
      .ShowDefault()
      .Within(1, 1000);
  verb.Take("--message-count", arguments.messages,
            "Approximate number of messages in an operation sequence for JetStream; by default, 5 "
            "per step")
      .Within(1, generate::kHistoryMessagesMax);
  verb.Take("--features", arguments.features,
            "Use exactly these comma-separated features in every operation sequence for "
            "JetStream, as far as the server has them (default: a random subset for each). The "
            "features are " +
                FeatureNames());
  verb.Take("--time", arguments.time_s,
            "Start no new case after this time, such as 90s or 10m, and give up the others a "
            "minute later; 0 means no limit")
      .Called(kSeconds)
      .ShowDefault()
      .Within(0, 1'000'000);
  AddServerJobsOption(verb, arguments.jobs.jobs);
  AddAttemptsOption(verb, arguments.attempts, "case");
  verb.Take("--shard", arguments.shard,
            "Split the cases into N shards and run only shard I, counting from 0")
      .ShowDefault();
  verb.Take("--property", arguments.patterns,
            "Test only the properties whose ID matches PATTERN, in which * matches any text; may "
            "be repeated. Faults of cluster nodes are tested only if PATTERN begins with "
            "property/replicas. With --baseline, property/dense selects differential testing");
}

}  // namespace

generate::Features ParseFeatures(const std::string& list) {
  generate::Features features;
  std::istringstream names(list);
  for (std::string name; std::getline(names, name, ',');) {
    const auto feature = generate::FeatureNamed(name);
    if (!feature)
      throw CommandError{ExitCode::kUsage, "--features: there is no feature \"" + name +
                                               "\"; the features are " + FeatureNames()};
    features.insert(*feature);
  }
  return features;
}

void AddFuzzOptions(options::Verb verb, FuzzArguments& arguments) {
  AddCaseOptions(verb, arguments);
  verb.Take("--keep", arguments.keep,
            "For each kind of failure, save a reduced scenario in DIR, together with a copy of "
            "the store from before the failure");
  verb.Take("--write-cases", arguments.write_cases,
            "Write each case to DIR as a scenario file named after its seed, and run none");
  verb.Take("--known-failures", arguments.known,
            "With the value none, treat the known defects of the server's release as new failures, "
            "and do not steer around them");
  verb.Take("--shrink-time", arguments.shrink_s,
            "Total time limit for shrinking failures; 0 turns shrinking off")
      .Called(kSeconds)
      .ShowDefault()
      .Within(0, 1'000'000);
  verb.Take("--case-time", arguments.case_ms,
            "Time limit for one execution of a case. Unless you set this option, JetStream targets "
            "get 10 times the default, and faults of cluster nodes 30 times")
      .Called(kMilliseconds)
      .ShowDefault()
      .Within(1, 10'000'000);
  verb.Take("--driver-seed", arguments.driver_seed,
            "Seed for the target's random number generator, if the target accepts one")
      .ShowDefault();
  verb.Take("--json-file", arguments.json, "Write a JSON report to FILE");
  verb.Take("--root", arguments.root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  AddStrictOption(verb, arguments.strict);
  verb.Flag("--verbose", arguments.verbose,
            "Also show the settings, the coverage, and the failures that do not count");
  verb.Flag("--list", arguments.list, "List the properties and exit");
}

}  // namespace atrest::cli
