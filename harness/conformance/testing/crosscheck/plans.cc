#include "harness/conformance/testing/crosscheck/plans.h"

#include <utility>

#include "harness/drivers/jetstream/configuration.h"
#include "harness/drivers/process/reserved_port.h"
#include "harness/drivers/server/cluster_driver.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/nats/release.h"
#include "harness/scenario/settings.h"
#include "reference/base/assign.h"
#include "reference/base/random.h"

namespace atrest::crosscheck {
namespace {

// These keep the choices of one seed independent of each other.
constexpr uint64_t kResealSalt = 0x5EA1'0000'0000;
constexpr uint64_t kChangeSalt = 0xC4A6'0000'0000;

void UseNewKey(Setup& setup) {
  setup.keys[kNewKeyName] = kNewKey;
  setup.settings.key_option = kNewKeyName;
  if (!driver::IsJetstream(setup.target)) setup.settings.encrypt = true;
}

void DropPreviousKey(scenario::Settings& settings) {
  settings.previous_key = settings.previous_key_spelling = {};
}

bool PredatesRotation(const Servers& servers, size_t release) {
  return servers.releases[release].numbers() < nats::Release(2, 10, 0);
}

}  // namespace

Setup PlanReseal(Setup setup, uint64_t seed) {
  Random random(seed ^ kResealSalt);
  DropPreviousKey(setup.settings);
  if (setup.settings.key_option && random.Below(4) == 0) {
    setup.settings.key_option = setup.settings.cipher = {};
    setup.settings.encrypt = {};
    return setup;
  }
  UseNewKey(setup);
  setup.settings.cipher = random.Below(2) == 0 ? "AES" : "CHACHA";
  return setup;
}

Setup PlanChange(const Trial& trial, const Servers& servers) {
  Random random(trial.seed ^ kChangeSalt);
  Setup setup = trial.LastSetup(servers);
  scenario::Settings& settings = setup.settings;
  const bool is_stan = trial.family == Family::kStan;
  const uint64_t change = random.Below(10);
  if (change < 2) {
    settings.cipher = settings.cipher == "AES" ? "CHACHA" : "AES";
  } else if (change < 4) {
    // The second of these forgets to name the old key.
    const bool rotates = change == 2 && !is_stan && !PredatesRotation(servers, trial.LastRelease());
    DropPreviousKey(settings);
    if (rotates) settings.previous_key = settings.key_option;
    UseNewKey(setup);
  } else if (change < 7 && !is_stan) {
    setup.target.program = servers.releases[trial.other].program;
    settings.tuning = {};  // The other release may lack its options.
    if (PredatesRotation(servers, trial.other)) {
      DropPreviousKey(settings);
      settings.sync_interval = {};
    }
  } else if (change == 4) {
    settings.key_option = settings.cipher = {};
    settings.encrypt = {};
  }
  return setup;
}

std::optional<Setup> PlanNewKey(const Trial& trial, const Servers& servers) {
  Setup setup = trial.LastSetup(servers);
  if (setup.settings.key_option && trial.family != Family::kStan) {
    if (setup.nodes != 0 || PredatesRotation(servers, trial.LastRelease())) return std::nullopt;
    setup.settings.previous_key = setup.settings.key_option;
  }
  UseNewKey(setup);
  return setup;
}

std::vector<std::string> ServerOptionsOf(const Setup& setup) {
  std::vector<std::string> words = {"--", "-store", "file"};
  for (const scenario::Setting& setting : scenario::AllSettings()) {
    const auto value = scenario::ValueOf(setup.settings, setting);
    if (!setting.has_option || !value) continue;
    std::string text = scenario::TextOf(*value);
    if (setting.form == scenario::Setting::Form::kKey) text = setup.keys.at(text);
    for (std::string& word :
         driver::FillIn(setup.target.options.at(setting.name), {{"value", text}}))
      words.push_back(std::move(word));
  }
  return words;
}

Result<std::string> ConfigFileOf(const Setup& setup, const std::string& store) {
  ATREST_ASSIGN(const driver::Configuration configuration,
                driver::ConfigurationOf(setup.settings, setup.keys, {store}));
  if (setup.nodes == 0) return configuration.text;
  // A rehearsal replaces this address with its own.
  ATREST_ASSIGN(const driver::ReservedPort port, driver::ReservedPort::Reserve());
  const std::string address = "127.0.0.1:" + std::to_string(port.number());
  return configuration.text + "server_name: " + store.substr(store.rfind('/') + 1) +
         "\ncluster {\n name: " + driver::kClusterOfNodes + "\n listen: \"" + address +
         "\"\n routes: [\"nats://" + address + "\"]\n}\n";
}

}  // namespace atrest::crosscheck
