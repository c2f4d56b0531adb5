#include "harness/conformance/cases/exhaustive/server_ways.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/conformance/cases/suite/ways_to_run.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"

namespace atrest::enumeration {
namespace {

using scenario::Settings;

void UseOtherCipher(Settings& settings) {
  static const std::map<std::string, std::string> kOthers = {
      {"AES", "CHACHA"}, {"CHACHA", "AES"}, {"own:1", "own:2"}, {"own:2", "own:1"}};
  if (settings.cipher) settings.cipher = kOthers.at(*settings.cipher);
}

// No history reaches these, because encryption changes the size of a message.
void SetDistantLimits(Settings& settings) {
  constexpr uint64_t kFar = uint64_t{1} << 30;
  settings.max_bytes = kFar;
  settings.max_age_ms = settings.max_inactivity_ms = kHourInSeconds * 1000;
  settings.max_channels = settings.max_subscriptions = 500;
  settings.channels[">"] = {{"max_messages", kFar}};
}

void SetOtherChecksums(Settings& settings) {
  constexpr uint32_t kCastagnoli = 0x82f63b78;
  settings.crc_polynomial = kCastagnoli;
}

struct StoreOption {
  const char* name;
  const char* need;
  void (*set)(Settings&);
};
constexpr StoreOption kStoreOptions[] = {
    {"store.max_messages", "file", [](Settings& it) { it.max_messages = 4; }},
    {"store.other_limits", "program", SetDistantLimits},
    {"store.slice_max_bytes", scenario::kNeedsStanFiles,
     [](Settings& it) { it.slice_max_bytes = 1000; }},
    {"store.crc_polynomial", scenario::kNeedsStanFiles, SetOtherChecksums},
    {"store.check_crc", scenario::kNeedsStanFiles, [](Settings& it) { it.check_crc = false; }},
    {"store.sql_no_caching", scenario::kNeedsSql, [](Settings& it) { it.sql_no_caching = true; }},
    {"store.sql_bulk_insert_limit", scenario::kNeedsSql,
     [](Settings& it) { it.sql_bulk_insert_limit = 2; }}};

std::function<void(scenario::Scenario&)> InEachStart(void (*set)(Settings&)) {
  return [set](scenario::Scenario& scenario) {
    for (scenario::Step& step : scenario.steps) {
      if (auto* start = std::get_if<scenario::Start>(&step.action)) set(start->settings);
    }
  };
}

// A scenario that has each kind of start, to which a way is applied to learn what it needs.
scenario::Scenario SampleOfStarts(bool is_jetstream, bool is_cluster) {
  scenario::Scenario sample;
  sample.keys = {{"K", "key"}};
  if (is_jetstream) sample.needs = {scenario::kNeedsJetstream};
  if (is_cluster) sample.cluster.emplace();
  Settings keyed;
  (is_jetstream ? keyed.key_option : keyed.key_variable) = "K";
  if (!is_jetstream) keyed.encrypt = true;
  sample.steps.push_back({"", scenario::Start{keyed}});
  return sample;
}

}  // namespace

void AddServerWays(const driver::TargetInfo& target, bool is_cluster, Vocabulary& words) {
  const auto can = [&](const std::string& need) {
    return std::ranges::contains(target.capabilities, need);
  };
  const auto add = [&](const std::string& name, std::string why_lacking, auto put_in_way) {
    if (is_cluster && name != kOtherCipher && name != "mode.synced")
      why_lacking = "it would need a cluster of its own, so the variants of scenarios have it";
    words.values.push_back({.factor = Factor::kWay,
                            .name = name,
                            .forbids = kChangesLimits,  // Each such pair would need its own store.
                            .why_lacking = std::move(why_lacking),
                            .put_in_way = std::move(put_in_way)});
  };
  const bool has_two = target.ciphers.size() > 1 || target.observables().knows_key_rules;
  add(kOtherCipher, has_two ? "" : "the target names no second cipher",
      InEachStart(UseOtherCipher));
  const bool is_jetstream = can(scenario::kNeedsJetstream);
  const scenario::Scenario sample = SampleOfStarts(is_jetstream, is_cluster);
  std::vector<scenario::Scenario> ways = suite::InEachWay(sample, suite::WayKind::kKeySource);
  if (!is_jetstream) ways.append_range(suite::InEachWay(sample, suite::WayKind::kMode));
  for (scenario::Scenario& way : ways) {
    if (!is_jetstream) way.needs.emplace_back(scenario::kNeedsModes);
    const auto lacking = std::ranges::find_if_not(way.needs, can);
    add(way.id.substr(1), lacking == way.needs.end() ? "" : WhyLacking(*lacking),
        [mark = way.id](scenario::Scenario& scenario) { suite::PutInWay(mark, scenario); });
  }
  if (is_jetstream) return;
  for (const StoreOption& option : kStoreOptions)
    add(option.name, can(option.need) ? "" : WhyLacking(option.need), InEachStart(option.set));
}

}  // namespace atrest::enumeration
