#include <algorithm>
#include <iostream>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/number_values.h"
#include "harness/cli/output_file.h"
#include "harness/conformance/oracles/cluster/cluster_checks.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/conformance/execute/simulator/simulation.h"
#include "harness/drivers/process/jobs.h"
#include "reference/base/fault.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using nlohmann::json;

constexpr int64_t kNsPerSecond = 1'000'000'000;
constexpr char kSwarm[] = "swarm";
// Of the seeds of a swarm, for each thing that a run may reach.
constexpr uint64_t kShareMin = 30;
constexpr size_t kSeedsForShares = 50;
constexpr size_t kViolationsShown = 5;  // of a seed
constexpr size_t kFindingsShown = 3;    // of a name
constexpr size_t kSeedsMax = 10'000'000;

struct SimulateArguments {
  sim::SimOptions options;
  std::string faults = kSwarm;
  std::string fault;  // of the reference itself
  std::string seeds;
  std::string keep;
  std::string json_file;
  uint64_t jobs = 1;
  int64_t time_s = 0;
  bool trace = false;
  bool lists_faults = false;
};

struct SeedRange {
  uint64_t first = 1;
  uint64_t count = 1;
};

[[noreturn]] void Usage(const std::string& why) { throw CommandError{ExitCode::kUsage, why}; }

// "A..B", both included.
SeedRange RangeOf(const SimulateArguments& arguments) {
  if (arguments.seeds.empty()) return {arguments.options.seed, 1};
  const size_t dots = arguments.seeds.find("..");
  const auto number = [](const std::string& text) {
    if (text.empty() || text.size() > 18 ||
        !std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; })) {
      Usage("--seeds must have the form A..B, where A and B are numbers");
    }
    return std::stoull(text);
  };
  if (dots == std::string::npos)
    Usage("--seeds must have the form A..B, where A and B are numbers");
  const uint64_t first = number(arguments.seeds.substr(0, dots));
  const uint64_t last = number(arguments.seeds.substr(dots + 2));
  if (last < first || last - first >= kSeedsMax)
    Usage(
        "in --seeds A..B, A must not be greater than B, and the range is limited to 10000000 "
        "seeds");
  return {first, last - first + 1};
}

// Without "swarm", which may stand among the names of faults; whether it did.
bool TakeSwarm(std::string& faults) {
  const std::string list = "," + faults + ",";
  const size_t at = list.find(std::string(",") + kSwarm + ",");
  if (at == std::string::npos) return false;
  std::string rest = list.substr(0, at) + list.substr(at + std::string(kSwarm).size() + 1);
  faults = rest.size() > 2 ? rest.substr(1, rest.size() - 2) : "";
  return true;
}

sim::SimOptions OptionsOfSeed(const SimulateArguments& arguments, uint64_t seed) {
  sim::SimOptions given = arguments.options;
  given.seed = seed;
  std::string names = arguments.faults;
  const bool swarm = TakeSwarm(names);
  auto faults = sim::ParseFaults(names);
  if (!faults.ok()) Usage(faults.status().message());
  given.faults = std::move(faults).value();
  const Status checked = sim::CheckOptions(given);
  if (!checked.ok()) Usage(checked.message());
  return sim::DrawOptions(given, swarm);
}

std::string ReplayOf(const SimulateArguments& arguments, uint64_t seed) {
  return "atrest simulate --seed " + std::to_string(seed) + " --node-count " +
         std::to_string(arguments.options.nodes) + " --ops " +
         std::to_string(arguments.options.ops) + " --inject " + runner::Quoted(arguments.faults) +
         (arguments.fault.empty() ? "" : " --fault " + arguments.fault);
}

// The files of every node as the run left them.
void Keep(const cluster::History& history, const std::string& keep, uint64_t seed) {
  env::PosixFileSystem disk;
  const std::string root = keep + "/seed-" + std::to_string(seed) + "/";
  for (const cluster::NodeHistory& node : history.nodes) {
    for (const std::string& directory : {node.store_directory, node.raft_directory}) {
      const Status copied =
          env::CopyFolder(*node.files, directory, disk, root + node.id + "/" + directory);
      if (!copied.ok() && copied.code() != Code::kNotFound)
        throw std::runtime_error(copied.message());
    }
  }
}

json JsonOf(const sim::SimResult& result, uint64_t seed) {
  json violations = json::array();
  for (const cluster::Violation& violation : result.violations) {
    violations.push_back({{"checker", violation.checker},
                          {"node", violation.node},
                          {"requirement", violation.requirement},
                          {"text", violation.text}});
  }
  const sim::Marks& marks = result.marks;
  return {{"seed", seed},
          {"hash", result.hash},
          {"events", result.events},
          {"virtual_seconds", result.virtual_ns / kNsPerSecond},
          {"published", result.published},
          {"acknowledged", result.acknowledged},
          {"delivered", result.delivered},
          {"is_whole", result.is_whole},
          {"leader_change", marks.elections > 1},
          {"crash_in_write", marks.crashes_in_write > 0},
          {"snapshot_install", marks.snapshot_installs > 0},
          {"cipher_switch", marks.cipher_switches > 0},
          {"violations", violations}};
}

// That of NAME; none for "".
Fault FaultOf(const std::string& name) {
  if (name.empty()) return Fault::kNone;
  const fault::Row* row = fault::Find(name);
  if (!fault::AreBuiltIn()) Usage(fault::kNotBuiltIn);
  if (row == nullptr) Usage("no fault is named \"" + name + "\"");
  if (row->place != fault::Place::kStore && row->place != fault::Place::kCluster)
    Usage("the fault " + name + " is in the server only");
  return row->fault;
}

// One seed, in a process of its own.
json RunSeed(const SimulateArguments& arguments, uint64_t seed) {
  const fault::Scope fault(FaultOf(arguments.fault));
  const sim::SimOptions options = OptionsOfSeed(arguments, seed);
  const cluster::ClusterChecks checks;
  sim::Simulation simulation(options, checks.all(), arguments.trace ? &std::cout : nullptr);
  const sim::SimResult result = simulation.Run();
  std::cout << std::flush;
  if (!arguments.keep.empty() && (arguments.seeds.empty() || !result.violations.empty())) {
    Keep(simulation.history(), arguments.keep, seed);
  }
  json answer = JsonOf(result, seed);
  answer["survivable"] = sim::IsSurvivable(options.faults);
  answer["findings"] = json::array();
  for (const cluster::NamedFinding& finding : checks.findings()) {
    answer["findings"].push_back({{"name", finding.name},
                                  {"node", finding.node},
                                  {"event", finding.event},
                                  {"evidence", finding.evidence}});
  }
  return answer;
}

class SimulateRun {
 public:
  explicit SimulateRun(const SimulateArguments& arguments)
      : arguments_(arguments), range_(RangeOf(arguments)), json_file_(arguments.json_file) {
    (void)FaultOf(arguments.fault);
  }

  ExitCode Run() {
    PrintOptions();
    const int64_t began = clock_.NowNs();
    runner::Jobs jobs;
    jobs.jobs = std::min<uint64_t>(arguments_.jobs, range_.count);
    jobs.pieces = range_.count;
    jobs.work = [&](size_t piece) {
      if (arguments_.time_s > 0 && clock_.NowNs() - began > arguments_.time_s * kNsPerSecond) {
        return std::string();
      }
      return JsonText(RunSeed(arguments_, range_.first + piece));
    };
    jobs.done = [&](size_t piece, const std::optional<std::string>& answer,
                    const std::string& how) { Done(range_.first + piece, answer, how); };
    answers_.resize(range_.count);
    Must(runner::DoInJobs(jobs), ExitCode::kHarnessFailed);
    Report(static_cast<double>(clock_.NowNs() - began) / static_cast<double>(kNsPerSecond));
    return EndWith(ConclusionOfSeeds());
  }

 private:
  bool IsOne() const { return arguments_.seeds.empty(); }

  // What a run is a function of; where there are many seeds, without what each draws.
  void PrintOptions() {
    sim::SimOptions options = OptionsOfSeed(arguments_, range_.first);
    std::cout << "simulate:";
    if (!IsOne()) std::cout << " seeds " << arguments_.seeds << ";";
    for (const auto& [name, value] : sim::OptionsText(IsOne() ? options : arguments_.options)) {
      if (!IsOne() && (name == "seed" || name == "faults")) continue;
      std::cout << ' ' << name << ' ' << value << ';';
    }
    if (!IsOne()) std::cout << " faults " << arguments_.faults;
    if (!arguments_.fault.empty()) std::cout << "; fault " << arguments_.fault;
    std::cout << '\n' << std::flush;
  }

  void Done(uint64_t seed, const std::optional<std::string>& answer, const std::string& how) {
    if (!answer) {
      ++failed_;
      conclusion_.error = "a simulation ended by itself";
      std::cout << "seed " << seed << ": the simulation ended by itself: " << how << '\n';
      std::cout << "  again: " << ReplayOf(arguments_, seed) << '\n' << std::flush;
      return;
    }
    if (answer->empty()) {
      is_cut_ = true;
      return;
    }
    json result = ParseJsonMessage(*answer).value();
    ++run_;
    if (!result["is_whole"].get<bool>()) {
      conclusion_.doubts.emplace_back("a simulation did not finish its workload");
      std::cout << "seed " << seed << ": not all of it could be done in the time of a run\n";
    }
    ShowFindings(seed, result["findings"]);
    if (!result["violations"].empty()) ShowViolations(seed, result);
    answers_[seed - range_.first] = std::move(result);
  }

  // What is documented to go wrong, and did: no violations.
  void ShowFindings(uint64_t seed, const json& findings) {
    for (const json& finding : findings) {
      const std::string name = finding["name"];
      if (++findings_[name] > kFindingsShown) continue;
      std::cout << "seed " << seed << ": finding " << name << " node "
                << finding["node"].get<std::string>() << ": "
                << finding["evidence"].get<std::string>() << '\n';
    }
  }

  void ShowViolations(uint64_t seed, const json& result) {
    ++failed_;
    const json& violations = result["violations"];
    for (size_t i = 0; i < std::min(violations.size(), kViolationsShown); ++i) {
      const json& violation = violations[i];
      const std::string node = violation["node"];
      std::cout << "seed " << seed << ": " << violation["checker"].get<std::string>()
                << (node.empty() ? "" : " node " + node) << " ["
                << violation["requirement"].get<std::string>()
                << "]: " << violation["text"].get<std::string>() << '\n';
    }
    if (violations.size() > kViolationsShown) {
      std::cout << "seed " << seed << ": and " << violations.size() - kViolationsShown << " more\n";
    }
    std::cout << "  again: " << ReplayOf(arguments_, seed) << '\n' << std::flush;
  }

  Conclusion ConclusionOfSeeds() const {
    Conclusion conclusion = conclusion_;
    if (failed_ > 0) conclusion.failures.push_back(Counted(failed_, "seed") + " failed");
    if (run_ == 0) conclusion.nothing = "no simulation was run";
    conclusion.scope = std::to_string(run_) + " of " + Counted(answers_.size(), "seed") + " run" +
                       (is_cut_ ? " in the time of --time" : "");
    if (!findings_.empty()) {
      conclusion.accepted.push_back("damaging faults had " +
                                    Counted(findings_.size(), "documented outcome"));
    }
    return conclusion;
  }

  void Report(double seconds) {
    json shares = json::object();
    for (const char* mark :
         {"leader_change", "crash_in_write", "snapshot_install", "cipher_switch"}) {
      const auto reached = static_cast<uint64_t>(std::ranges::count_if(
          answers_, [&](const json& one) { return !one.is_null() && one[mark].get<bool>(); }));
      shares[mark] = run_ == 0 ? 0 : reached * 100 / run_;
    }
    if (!IsOne()) PrintShares(shares);
    WriteJson(shares, seconds);
    std::cout << "hash " << HashText() << '\n';
  }

  void PrintShares(const json& shares) {
    std::cout << "seeds that saw";
    for (const auto& [mark, share] : shares.items()) {
      std::string text = mark;
      std::ranges::replace(text, '_', ' ');
      std::cout << " a " << text << ' ' << share << " %;";
      const bool counts = arguments_.faults == kSwarm && run_ >= kSeedsForShares;
      if (counts && share.get<uint64_t>() < kShareMin) {
        std::cout << " (too few)";
        conclusion_.doubts.push_back("too few seeds saw a " + text);
      }
    }
    std::cout << '\n' << std::flush;
  }

  // Of one seed its own; else of all hashes, in the order of seeds.
  std::string HashText() const {
    if (IsOne() && !answers_[0].is_null()) return answers_[0]["hash"].get<std::string>();
    sim::SimTrace trace;
    for (const json& one : answers_) {
      const std::string hash = one.is_null() ? "" : one["hash"].get<std::string>();
      trace.Mix(AsBytes(hash));
    }
    return trace.HashText();
  }

  void WriteJson(const json& shares, double seconds) {
    if (!json_file_.is_wanted()) return;
    json options = json::object();
    for (const auto& [name, value] : sim::OptionsText(OptionsOfSeed(arguments_, range_.first))) {
      options[name] = value;
    }
    json seeds = json::array();
    for (const json& one : answers_) {
      if (!one.is_null()) seeds.push_back(one);
    }
    const json report = {{"options", options}, {"faults", arguments_.faults},
                         {"seconds", seconds}, {"run", run_},
                         {"failed", failed_},  {"percent", shares},
                         {"hash", HashText()}, {"seeds", seeds}};
    json_file_.Finish(JsonText(report, 1) + '\n');
  }

  const SimulateArguments& arguments_;
  const SeedRange range_;
  OutputFile json_file_;
  env::SystemClock clock_;
  std::vector<json> answers_;               // by seed; null where there is none
  std::map<std::string, size_t> findings_;  // how often, by name
  size_t run_ = 0;
  size_t failed_ = 0;
  bool is_cut_ = false;  // seeds were left for want of time
  Conclusion conclusion_;
};

// The fault atlas: a fault a line, and what the real server makes of a damaging one in the next.
ExitCode ListFaults() {
  for (const sim::AtlasEntry& entry : sim::FaultAtlas()) {
    std::printf("%-18s %-10s %.*s\n", std::string(entry.name).c_str(),
                entry.survivable ? "survivable" : "damaging", static_cast<int>(entry.what.size()),
                entry.what.data());
    if (entry.outcome.empty()) continue;
    std::printf("%-29s 0.25.6: %.*s\n", "", static_cast<int>(entry.outcome.size()),
                entry.outcome.data());
  }
  std::fflush(stdout);
  return ExitCode::kAsExpected;
}

}  // namespace

void AddSimulateCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("simulate", "Test a simulated cluster with injected faults");
  auto arguments = std::make_shared<SimulateArguments>();
  const options::Option seed =
      verb.Take("--seed", arguments->options.seed, "Run one simulation with this seed")
          .ShowDefault();
  verb.Take("--seeds", arguments->seeds, "Run one simulation for each seed from A to B")
      .Excludes(seed);
  verb.Take("--node-count", arguments->options.nodes, "Number of nodes in the cluster")
      .ShowDefault();
  verb.Take("--ops", arguments->options.ops,
            "Number of client operations, most of which are publishes")
      .ShowDefault();
  verb.Take("--inject", arguments->faults,
            "Faults to inject: a comma-separated list of names from --list-faults, \"none\", or "
            "\"swarm\". With swarm, each seed selects a random set of the faults that a cluster "
            "must survive")
      .ShowDefault();
  verb.Take("--fault", arguments->fault,
            "Switch on a deliberate bug in the reference server (see `atrest list --faults`)");
  verb.Take("--jobs", arguments->jobs, "Number of simulations to run in parallel")
      .ShowDefault()
      .Within(1, runner::kJobsMax);
  verb.Take("--keep", arguments->keep,
            "Save the files of the nodes in DIR. With --seeds, only failed runs are saved");
  verb.Take("--time", arguments->time_s,
            "Start no new simulation after this much real time; 0 means no limit")
      .Called(kSeconds)
      .ShowDefault()
      .Within(0, 1'000'000);
  verb.Take("--json-file", arguments->json_file, "Write a JSON report to FILE");
  verb.Flag("--trace", arguments->trace, "Print one line per event (see below)");
  verb.Flag("--list-faults", arguments->lists_faults,
            "List the faults that --inject accepts and exit");
  verb.WhenChosen([arguments, &chosen] {
    chosen = [arguments] {
      return arguments->lists_faults ? ListFaults() : SimulateRun(*arguments).Run();
    };
  });
}

}  // namespace atrest::cli
