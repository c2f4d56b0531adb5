#include "harness/conformance/testing/crosscheck/trial.h"

#include <algorithm>
#include <filesystem>
#include <utility>
#include <variant>

#include "harness/conformance/cases/random/jetstream/history.h"
#include "harness/conformance/testing/crosscheck/damage.h"
#include "harness/conformance/testing/crosscheck/jetstream/accidents.h"
#include "harness/conformance/testing/crosscheck/stan/history.h"
#include "harness/drivers/client/connection.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/drivers/jetstream/driver.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/tamper/tamper.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"
#include "reference/base/random.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

using scenario::Step;

constexpr uint64_t kDamagedPercent = 30;
constexpr uint64_t kKnownDefectsPercent = 50;
constexpr uint64_t kEndingPercent = 30;
constexpr int64_t kExpiryWaitMaxS = 4;
constexpr uint64_t kLargePercent = 10;
constexpr uint64_t kMessagesPerStep = 3;
constexpr char kVersionPrefix[] = "nats-server: v";

bool IsEndOfAll(const Step& step) {
  return step.node.empty() && scenario::Is<scenario::Stop, scenario::Kill>(step.action);
}

// Returns the index of the step that ends the last run, or the number of steps if there is none.
size_t EndOf(const std::vector<Step>& steps) {
  for (size_t at = steps.size(); at-- > 0;) {
    if (IsEndOfAll(steps[at])) return at;
    if (!scenario::Is<scenario::Tamper>(steps[at].action)) break;
  }
  return steps.size();
}

scenario::Settings LastSettings(const std::vector<Step>& steps) {
  scenario::Settings settings;
  for (const Step& step : steps) {
    if (const auto* start = scenario::As<scenario::Start>(step.action)) settings = start->settings;
  }
  return settings;
}

// A generated history ends with a run that only reads, so it is cut where clients are still busy.
void EndInLastThird(std::vector<Step>& steps, Random& random) {
  std::vector<size_t> cuts;
  bool runs = false;
  for (size_t at = 0; at < steps.size(); ++at) {
    if (runs && steps[at].node.empty()) cuts.push_back(at);
    if (scenario::Is<scenario::Start>(steps[at].action)) runs = true;
    if (scenario::Is<scenario::Stop, scenario::Kill>(steps[at].action)) runs = false;
  }
  steps.resize(cuts[cuts.size() - 1 - random.Below(cuts.size() / 3 + 1)]);
  steps.push_back(random.Below(2) == 0 ? Step{"", scenario::Stop{}} : Step{"", scenario::Kill{}});
}

// The loader requires a scenario to name what its steps need.
void AddNeedsOfLastStep(scenario::Scenario& scenario) {
  for (const std::string& need : scenario::NeedsOf(scenario.steps.back().action)) {
    const bool is_foreign = need == scenario::kNeedsStanFiles && scenario::IsOfJetstream(scenario);
    if (!is_foreign && !std::ranges::contains(scenario.needs, need)) scenario.needs.push_back(need);
  }
}

void MaybeReplaceEnd(Trial& trial, std::optional<Ending> ending, const Servers& servers,
                     Random& random) {
  const bool is_cluster = trial.family == Family::kCluster;
  const generate::Release release = servers.releases[trial.LastRelease()].numbers();
  if (!ending || !IsPossible(*ending, release, is_cluster)) {
    if (random.Below(100) >= kEndingPercent) return;
    ending = ChooseEnding(release, is_cluster, random);
  }
  std::vector<Step>& steps = trial.scenario.steps;
  steps.pop_back();
  if (is_cluster || *ending == Ending::kOlderCopy || *ending == Ending::kAccidents) {
    // The unreplicated streams of a node that is down cannot be read, so only the start is kept.
    // A merge is checked only on the streams of its ending.
    const auto start = std::ranges::find_if(
        steps, [](const Step& step) { return scenario::Is<scenario::Start>(step.action); });
    steps.erase(start + 1, steps.end());
  }
  // This choice has its own generator, so that it is the same on every release.
  if (*ending == Ending::kAccidents && Random(trial.seed).Below(2) == 0) {
    scenario::Settings strict = LastSettings(steps);
    strict.accounts = {kStrictAccount};
    strict.mqtt = strict.leaf_node = {};  // They may refer to another account.
    steps.back().action = scenario::Start{strict};
  }
  const scenario::Settings settings = LastSettings(steps);
  const std::string account = driver::JetstreamAccountsOf(settings).front();
  for (Step& step : StepsOf(*ending, servers.releases[trial.LastRelease()].numbers(), account,
                            is_cluster, random)) {
    if (scenario::Is<scenario::Start>(step.action)) step.action = scenario::Start{settings};
    steps.push_back(std::move(step));
    AddNeedsOfLastStep(trial.scenario);
  }
  trial.awaits_damage = false;
}

// Lets the messages with a short lifetime expire while no server runs.
void AwaitExpiry(const Served& before) {
  const int64_t now_s = NextSecond() - 1;
  int64_t wait_s = 0;
  for (const auto& [name, stream] : before.streams) {
    for (const auto& [sequence, message] : stream.messages) {
      const int64_t left_s = message.expires_s + 1 - now_s;
      if (left_s <= kExpiryWaitMaxS) wait_s = std::max(wait_s, left_s);
    }
  }
  client::Pause(client::Duration(wait_s * 1'000));
}

Status Perform(driver::Driver& driver, const scenario::Scenario& scenario, const Step& step) {
  if (const auto* damage = scenario::As<scenario::Tamper>(step.action))
    return tamper::Apply(damage->operations, driver.DirectoryOf(step.node), driver.files());
  std::vector<verdict::Observation> all;
  if (step.node.empty()) {
    ATREST_ASSIGN(all.emplace_back(), driver::Do(driver, step.action, scenario.keys));
  } else {
    ATREST_ASSIGN(const auto nodes, driver.NodesOf(step.node));
    ATREST_ASSIGN(all, driver.ActOn(nodes, step.action, scenario.keys));
  }
  (void)driver.TakeOutput();
  for (const verdict::Observation& seen : all) {
    std::string failure = FailureIn(seen);
    if (scenario::Is<scenario::Start>(step.action) && failure.empty() &&
        !std::holds_alternative<verdict::Started>(seen.outcome))
      failure = "it did not start";
    if (!failure.empty())
      return Status(Code::kIo, "the server failed during the history: " + failure);
  }
  return {};
}

}  // namespace

Status Servers::Add(const std::string& program) {
  const std::string version = driver::VersionOf(driver::WithProgram(jetstream, program));
  if (!version.starts_with(kVersionPrefix))
    return Status(Code::kInvalid, program + " is not a nats-server that can be run");
  releases.push_back({version.substr(sizeof kVersionPrefix - 1), program});
  std::ranges::stable_sort(releases, {}, &Release::numbers);
  return {};
}

std::string Trial::Name() const {
  return kFamilyNames[static_cast<int>(family)] + ("-" + std::to_string(seed));
}

bool Trial::IsKilled() const {
  const size_t end = EndOf(scenario.steps);
  return end < scenario.steps.size() && scenario::Is<scenario::Kill>(scenario.steps[end].action);
}

bool Trial::IsDamaged() const {
  return !scenario.steps.empty() && scenario::Is<scenario::Tamper>(scenario.steps.back().action);
}

bool Trial::KeepsOlderCopy() const {
  return std::ranges::contains(scenario.steps, kOlderCopyLabel, &Step::label);
}

bool Trial::HasRunOnDamage() const {
  return KeepsOlderCopy() && std::ranges::any_of(scenario.steps, [](const Step& step) {
           return scenario::Is<scenario::Tamper>(step.action);
         });
}

bool Trial::Damages(std::string stream) const {
  if (!IsDamaged()) return false;
  const std::string directory = stream.insert(stream.find('/'), "/streams") + "/";
  const auto is_within = [&](const auto& operation) {
    if constexpr (requires { operation.file; }) return operation.file.contains(directory);
    return false;
  };
  return std::ranges::any_of(
      scenario::As<scenario::Tamper>(scenario.steps.back().action)->operations,
      [&](const auto& operation) { return std::visit(is_within, operation); });
}

std::string Trial::StaleNode() const {
  std::string node;
  for (const Step& step : scenario.steps) {
    if (scenario::Is<scenario::Start>(step.action)) node.clear();
    if (!step.node.empty() && scenario::Is<scenario::Stop, scenario::Kill>(step.action))
      node = step.node;
  }
  return node;
}

size_t Trial::LastRelease() const { return LastSettings(scenario.steps).server ? older : release; }

Setup Trial::LastSetup(const Servers& servers) const {
  Setup setup{servers.stan, LastSettings(scenario.steps), scenario.keys};
  if (family == Family::kStan) return setup;
  setup.target = driver::WithProgram(servers.jetstream, servers.releases[LastRelease()].program);
  setup.nodes = scenario.cluster ? scenario.cluster->nodes : 0;
  // These settings have no effect on what is served.
  scenario::Settings& settings = setup.settings;
  settings.server = settings.log = settings.key_source = settings.previous_key_source = {};
  settings.mqtt = settings.monitoring = settings.log_file = {};
  return setup;
}

Trial MakeTrial(Family family, uint64_t seed, size_t steps, const Servers& servers,
                std::optional<Ending> ending) {
  Random random(~seed);
  Trial trial{family, seed, seed % servers.releases.size()};
  trial.older = trial.release - random.Below(std::min<size_t>(trial.release, 2) + 1);
  trial.other = random.Below(servers.releases.size());
  trial.awaits_damage = random.Below(100) < kDamagedPercent;
  if (family == Family::kStan) {
    trial.scenario = StanHistory(random, steps);
  } else {
    generate::HistoryOptions options;
    for (const generate::Feature costly : generate::kCostlyFeatures) options.features.erase(costly);
    options.steps = steps;
    options.cluster = family == Family::kCluster;
    options.known_defects = random.Below(100) < kKnownDefectsPercent;
    options.known_leaks = true;
    options.messages = kMessagesPerStep * steps;
    // Every store is read some twenty times, so large ones are kept rare.
    if (random.Below(100) >= kLargePercent)
      options.features.erase(generate::Feature::kLargePayloads);
    // A cluster does not start again after a key change, so its history would end there.
    if (options.cluster) options.features.erase(generate::Feature::kKeyChanges);
    options.server = servers.releases[trial.release].numbers();
    if (trial.older != trial.release)
      options.older_server = servers.releases[trial.older].numbers();
    trial.scenario = generate::GenerateHistory(seed, options);
  }
  EndInLastThird(trial.scenario.steps, random);
  if (family != Family::kStan) MaybeReplaceEnd(trial, ending, servers, random);
  AddNeedsOfLastStep(trial.scenario);
  return trial;
}

Result<Served> Record(Trial& trial, const Servers& servers, const std::string& directory) {
  std::vector<Step>& steps = trial.scenario.steps;
  const size_t end = EndOf(steps);
  if (end == steps.size()) return Status(Code::kInvalid, "the history does not end its server");
  Setup setup = trial.LastSetup(servers);
  if (trial.family != Family::kStan) setup.target.program = servers.releases[trial.release].program;
  ATREST_ASSIGN(const auto deployment,
                Deployment::Make(setup, directory, servers.releases[trial.older].program));
  driver::Driver& driver = deployment->driver();
  Served before;
  Served older;
  for (size_t at = 0; at < steps.size(); ++at) {
    if (at == end) {
      // A cluster cannot place the stream for the last messages while one of its nodes is down.
      const bool is_killed = trial.IsKilled() && trial.StaleNode().empty();
      ATREST_ASSIGN(before, deployment->ReadBeforeEnd(setup.settings, is_killed));
    }
    // A history may also end a server that cannot answer. Its removals then excuse nothing.
    if (at < end && setup.nodes == 0 && IsEndOfAll(steps[at]))
      (void)deployment->NoteRemovals(setup.settings);
    if (const auto* restored = scenario::As<scenario::RestoreStream>(steps[at].action))
      deployment->ForgetRemovals(restored->stream);
    const bool is_copied = steps[at].label == kOlderCopyLabel;
    if (is_copied) {
      ATREST_ASSIGN(older, deployment->ReadBeforeEnd(setup.settings, false));
    }
    ATREST_TRY(Perform(driver, trial.scenario, steps[at]));
    if (!is_copied) continue;
    env::PosixFileSystem files;
    ATREST_TRY(env::CopyFolder(files, directory, files,
                               std::filesystem::path(directory).replace_filename("older")));
  }
  if (trial.HasRunOnDamage()) {
    // No client removes a message from the stream that was damaged.
    const std::string name =
        driver::JetstreamAccountsOf(setup.settings).front() + "/" + kEndingStream;
    before.streams[name].messages.merge(older.streams[name].messages);
  }
  AwaitExpiry(before);
  if (!std::exchange(trial.awaits_damage, false)) return before;
  Random random(trial.seed);
  std::string node;
  if (setup.nodes != 0) node = static_cast<char>('a' + random.Below(setup.nodes));
  scenario::Tamper damage = ChooseDamage(driver.DirectoryOf(node), trial.IsKilled(), random);
  if (damage.operations.empty()) return before;
  steps.push_back({"", std::move(damage), node});
  AddNeedsOfLastStep(trial.scenario);
  ATREST_TRY(Perform(driver, trial.scenario, steps.back()));
  return before;
}

}  // namespace atrest::crosscheck
