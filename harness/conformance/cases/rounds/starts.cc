#include "harness/conformance/cases/rounds/starts.h"

#include <string>
#include <utility>

#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/cases/suite/ways_to_run.h"
#include "reference/base/random.h"

namespace atrest::compare {
namespace {

class StartsWriter {
 public:
  StartsWriter(uint64_t seed, const generate::GenerateOptions& options)
      : random_(seed), options_(options) {
    starts_.needs = {"file", "jetstream"};
  }

  scenario::Scenario Write(uint64_t count, bool is_plain) {
    const bool begins_with_key = !OneIn(6);
    for (uint64_t i = 0; i < count; ++i) {
      if (i > 0 || begins_with_key) ChangeEncryption();
      starts_.steps.push_back({"", scenario::Start{settings_}});
    }
    if (is_plain) return std::move(starts_);
    if (OneIn(2)) AddSettings(begins_with_key);
    if (OneIn(4)) return std::move(starts_);
    scenario::Scenario other = suite::InRandomWay(starts_, options_.capabilities, random_);
    const bool has_source = suite::VariantsIn(other.id).contains(suite::Variant::kKeySource);
    if (has_source && !begins_with_key) return std::move(starts_);
    other.id.clear();
    return other;
  }

 private:
  bool OneIn(uint64_t count) { return random_.Below(count) == 0; }

  void ChangeEncryption() {
    settings_.previous_key.reset();
    if (!settings_.key_option || (OneIn(8) && options_.history.server.minor >= 10)) {
      const std::string name = "K" + std::to_string(starts_.keys.size() + 1);
      starts_.keys[name] = "key" + std::to_string(random_.Next()) + "of" + name;
      settings_.previous_key = std::exchange(settings_.key_option, name);
      if (!settings_.cipher) settings_.cipher = OneIn(2) ? "AES" : "CHACHA";
    } else if (OneIn(4)) {
      settings_.cipher = settings_.cipher == "AES" ? "CHACHA" : "AES";
    }
  }

  // These are the settings that no way to run the server has, or only rarely.
  void AddSettings(bool may_move_key) {
    scenario::Settings more;
    if (!options_.has_own_users && !OneIn(3)) more.mqtt = more.monitoring = true;
    if (OneIn(4)) more.log = "debug";
    if (OneIn(4)) more.log_file = true;
    if (OneIn(4) && options_.history.server.minor >= 15) more.tuning = "queues";
    if (may_move_key && OneIn(4)) more.key_source = OneIn(2) ? "double_quoted" : "config_variable";
    const bool has_variable = may_move_key && !more.key_source && OneIn(4);
    for (scenario::Step& step : starts_.steps) {
      scenario::Settings& settings = std::get<scenario::Start>(step.action).settings;
      more.cipher = settings.cipher;
      more.previous_key = settings.previous_key;
      (has_variable ? more.key_variable : more.key_option) = settings.key_option;
      settings = more;
    }
  }

  Random random_;
  const generate::GenerateOptions& options_;
  scenario::Settings settings_;
  scenario::Scenario starts_;
};

}  // namespace

scenario::Scenario StartsOfRound(uint64_t seed, uint64_t count,
                                 const generate::GenerateOptions& options, bool is_plain) {
  return StartsWriter(seed, options).Write(count, is_plain);
}

}  // namespace atrest::compare
