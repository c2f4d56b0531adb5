#include "harness/conformance/decide/shrink/setting_changes.h"

#include <algorithm>
#include <cctype>

#include "harness/scenario/needs.h"
#include "harness/scenario/settings.h"

namespace atrest::shrink {
namespace {

using scenario::Scenario;
using scenario::Settings;
using SettingChange = std::function<void(Settings&)>;

template <typename T>
SettingChange Reset(T Settings::*member) {
  return [member](Settings& settings) { settings.*member = Settings().*member; };
}

// Every setting that has nothing to do with encryption, the rarest first.
const std::vector<SettingChange>& Others() {
  static const std::vector<SettingChange> all = [] {
    std::vector<SettingChange> changes;
    for (const scenario::Setting& setting : scenario::AllSettings()) {
      if (setting.of_encryption) continue;
      changes.push_back([&setting](Settings& settings) { Reset(settings, setting); });
    }
    std::ranges::reverse(changes);
    return changes;
  }();
  return all;
}

void KeyByVariable(Settings& settings) {
  if (!settings.key_option) return;
  if (!settings.key_variable) settings.key_variable = settings.key_option;
  settings.key_option.reset();
  settings.encrypt = true;  // as an option with a key does by itself
}

void UpperCaseCipher(Settings& settings) {
  if (!settings.cipher) return;
  for (char& c : *settings.cipher) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
}

SettingChange CipherIs(const char* cipher) {
  return [cipher](Settings& settings) {
    // What is simpler already stays: none before AES before CHACHA.
    if (settings.cipher && *settings.cipher != "AES") settings.cipher = cipher;
  };
}

void NoEncryption(Settings& settings) {
  settings.encrypt.reset();
  settings.cipher.reset();
  settings.key_variable.reset();
  settings.key_option.reset();
  settings.previous_key.reset();
}

const std::vector<SettingChange>& OfEncryption() {
  static const std::vector<SettingChange> all = {
      NoEncryption,
      Reset(&Settings::cipher),
      KeyByVariable,
      UpperCaseCipher,
      Reset(&Settings::key_option),
      CipherIs("AES"),
      CipherIs("CHACHA"),
      Reset(&Settings::key_variable),
      Reset(&Settings::encrypt),
      Reset(&Settings::previous_key),
  };
  return all;
}

// JetStream has its key in the configuration alone.
void ChangeStart(const Scenario& scenario, Settings& settings, const SettingChange& change) {
  const Settings before = settings;
  change(settings);
  if (scenario::IsOfJetstream(scenario) && (settings.key_variable || settings.encrypt))
    settings = before;
}

Change InAllStarts(const SettingChange& change) {
  return [change](Scenario& scenario) {
    for (scenario::Step& step : scenario.steps) {
      if (auto* start = std::get_if<scenario::Start>(&step.action))
        ChangeStart(scenario, start->settings, change);
    }
  };
}

std::vector<Change> AllInAllStarts(const std::vector<SettingChange>& changes) {
  std::vector<Change> all;
  for (const SettingChange& change : changes) all.push_back(InAllStarts(change));
  return all;
}

}  // namespace

std::vector<Change> DropOtherSettings() { return AllInAllStarts(Others()); }

std::vector<Change> SimplifyEncryption() { return AllInAllStarts(OfEncryption()); }

std::vector<Change> SimplifyStart(size_t at) {
  std::vector<Change> all;
  for (const auto* changes : {&Others(), &OfEncryption()}) {
    for (const SettingChange& change : *changes) {
      all.push_back([at, change](Scenario& scenario) {
        if (at >= scenario.steps.size()) return;
        if (auto* start = std::get_if<scenario::Start>(&scenario.steps[at].action))
          ChangeStart(scenario, start->settings, change);
      });
    }
  }
  return all;
}

}  // namespace atrest::shrink
