#include "harness/conformance/testing/prove/sim_trial.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "harness/conformance/oracles/cluster/cluster_checks.h"
#include "harness/conformance/testing/prove/matrix.h"
#include "harness/conformance/execute/simulator/simulation.h"
#include "reference/base/assign.h"

namespace atrest::prove {
namespace {

constexpr char kPrefix[] = "sim/";
constexpr uint64_t kOps = 300;
constexpr std::string_view kSwarm = "swarm";
// What befalls the cluster, from seed to seed: mostly what it survives, of all kinds; then a few
// kinds alone, which a swarm has too little of, and what shows only where something was damaged.
constexpr std::array<std::string_view, 8> kMixes = {kSwarm,
                                                    kSwarm,
                                                    "partition,kill,reorder,duplicate,delay",
                                                    "wrong_key",
                                                    kSwarm,
                                                    "kill_in_snapshot,kill,cipher_switch",
                                                    "power_loss,kill_in_write,wipe",
                                                    "plain_before"};
// What clients see, or whoever starts a server; the rest takes somebody who looks at its files.
constexpr std::array<std::string_view, 4> kClientCheckers = {"delivery", "read-back", "liveness",
                                                             "outcome"};

std::string_view MixOf(uint64_t seed) { return kMixes[(seed + kMixes.size() - 1) % kMixes.size()]; }

sim::SimOptions OptionsOf(uint64_t seed) {
  sim::SimOptions given;
  given.seed = seed;
  given.ops = kOps;
  const bool swarm = MixOf(seed) == kSwarm;
  if (!swarm) given.faults = sim::ParseFaults(std::string(MixOf(seed))).value();
  return sim::DrawOptions(given, swarm);
}

Eye EyeOf(const cluster::Violation& violation) {
  if (violation.requirement == "H-nonce-reuse") return Eye::kNonces;
  const bool is_client =
      std::ranges::find(kClientCheckers, violation.checker) != kClientCheckers.end();
  return is_client ? Eye::kClient : Eye::kDisk;
}

bool LacksProof(const fault::Row* row, const Evidence& evidence) {
  if (row == nullptr || row->kind == fault::Kind::kVariant) return false;
  return std::ranges::none_of(evidence.kills,
                              [&](const Kill& kill) { return IsProof(*row, kill); });
}

}  // namespace

std::string SimArguments(uint64_t seed) {
  return "--seed " + std::to_string(seed) + " --ops " + std::to_string(kOps) + " --inject " +
         std::string(MixOf(seed));
}

Result<std::vector<Kill>> SimTrial::RunSeed(uint64_t seed, Fault fault) const {
  const fault::Scope scope(fault);
  const cluster::ClusterChecks checks;
  const auto result = sim::Simulation(OptionsOf(seed), checks.all(), nullptr).Run();
  std::vector<Kill> kills;
  std::set<std::pair<std::string, std::string>> seen;
  for (const cluster::Violation& violation : result.violations) {
    if (!seen.emplace(violation.checker, violation.requirement).second) continue;
    const auto* requirement = suite_.requirements().Find(violation.requirement);
    if (requirement == nullptr) {
      return Status(Code::kIo, kPrefix + violation.checker + " names " + violation.requirement +
                                   ", which is no requirement of the register");
    }
    Kill kill;
    kill.check = kPrefix + violation.checker;
    kill.by_property = true;
    kill.suite = requirement->suite;
    kill.kind = verdict::NameOf(verdict::Kind::kFail);
    kill.oracle = violation.checker;
    kill.requirement = violation.requirement;
    kill.eye = EyeOf(violation);
    kill.seed = seed;
    kill.message = (violation.node.empty() ? "" : "node " + violation.node + ": ") + violation.text;
    kills.push_back(std::move(kill));
  }
  return kills;
}

Result<bool> SimTrial::Run(const std::string& fault, const std::string& /*trace*/,
                           const Stage& stage, Evidence& evidence) const {
  if (stage.what != Stage::What::kCases) return false;
  const fault::Row* row = fault::Find(fault);
  const Fault broken = row == nullptr ? Fault::kNone : row->fault;
  const uint64_t most = std::max(options_.runs, options_.runs_max);
  for (uint64_t i = 0; i < (LacksProof(row, evidence) ? most : options_.runs); ++i) {
    const uint64_t seed = options_.seed + i;
    ATREST_ASSIGN(const auto kills, RunSeed(seed, broken));
    ++evidence.cases;
    if (kills.empty()) continue;
    ATREST_ASSIGN(const auto without, RunSeed(seed, Fault::kNone));
    if (!without.empty()) {
      const Kill& first = without.front();
      return Status(Code::kIo, "the reference as it is fails atrest simulate " +
                                   SimArguments(seed) + ": " + first.check + ": " + first.message);
    }
    bool is_enough = false;
    for (Kill kill : kills) {
      kill.cases = i + 1;
      is_enough = is_enough || (stage.enough && stage.enough(kill));
      evidence.Add(std::move(kill));
    }
    if (is_enough) return true;
  }
  return false;
}

std::vector<std::string> SimTrial::Checks() const {
  std::vector<std::string> checks;
  const cluster::ClusterChecks all;
  for (const cluster::Checker* checker : all.all()) {
    checks.push_back(kPrefix + std::string(checker->name()));
  }
  checks.push_back(kPrefix + std::string(sim::kLivenessChecker));
  std::erase(checks, kPrefix + std::string("findings"));
  // It judges what the simulator says of itself.
  std::erase(checks, kPrefix + std::string("forgotten"));
  return checks;
}

void SimTrial::BeginPiece(unsigned seconds) const { ::alarm(seconds); }

}  // namespace atrest::prove
