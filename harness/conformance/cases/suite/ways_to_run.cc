#include "harness/conformance/cases/suite/ways_to_run.h"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <set>
#include <utility>

#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::suite {
namespace {

using scenario::Scenario;
using scenario::Settings;
using scenario::Step;

// What a way knows about the start that it changes.
struct StartInHistory {
  Settings& settings;
  Scenario& variant;
  size_t number;          // Of the starts with a key, from 0.
  std::string first_key;  // The name of the first key in the history.
};

// Sources of the key of NATS Streaming

std::string TakeKey(Settings& settings) {
  std::string name = settings.key_variable.value_or(settings.key_option.value_or(""));
  settings.key_variable = settings.key_option = std::nullopt;
  return name;
}

void FromVariable(StartInHistory& start) { start.settings.key_variable = TakeKey(start.settings); }
void FromOption(StartInHistory& start) { start.settings.key_option = TakeKey(start.settings); }

// Beside a wrong key, the loser is the right one, which a server must not fall back on.
void FromVariableOverOption(StartInHistory& start) {
  FromVariable(start);
  const bool is_first = start.settings.key_variable == start.first_key;
  if (is_first) start.variant.keys.emplace(kOverriddenKey);
  start.settings.key_option = is_first ? kOverriddenKey.first : start.first_key;
}

template <void (*kFrom)(StartInHistory&)>
void WithFile(StartInHistory& start) {
  kFrom(start);
  start.settings.encryption_in = "file";
}

// A key in the file or on the command line would enable encryption by itself.
void FromOptionOverFile(StartInHistory& start) {
  FromVariable(start);
  start.settings.encryption_in = "both";
}

void FromEachStanSource(StartInHistory& start) {
  constexpr void (*kSources[])(StartInHistory&) = {WithFile<FromOption>, FromVariable, FromOption};
  kSources[start.number % std::size(kSources)](start);
}

// Sources of the keys of nats-server

void Supply(StartInHistory& start, const char* source) {
  FromOption(start);
  start.settings.key_source = source;
  if (start.settings.previous_key) start.settings.previous_key_source = source;
}

void Spell(StartInHistory& start, const std::string& member) {
  start.settings.key_spelling = member;
  if (start.settings.previous_key) start.settings.previous_key_spelling = "prev_" + member;
}

// The previous key comes from another source than when it was the key.
void FromEachJetstreamSource(StartInHistory& start) {
  constexpr const char* kSources[] = {"environment", "include", "single_quoted"};
  Supply(start, kSources[start.number % std::size(kSources)]);
}

// The parser of nats-server reads an unquoted key as it is only if it looks like a word.
bool MakeKeysPlain(Scenario& variant) {
  std::set<std::string> before;
  std::set<std::string> after;
  for (auto& [name, key] : variant.keys) {
    before.insert(key);
    std::ranges::replace_if(key, [](unsigned char c) { return std::isalnum(c) == 0; }, '-');
    if (!key.empty()) key.insert(0, "key-");
    after.insert(key);
  }
  return before.size() == after.size() && !after.contains("");
}

// Conditions and further steps. Each function returns whether the way suits the scenario.

bool HasStart(const Scenario& variant, bool (*is_such)(const Settings&)) {
  return std::ranges::any_of(variant.steps, [&](const Step& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    return start != nullptr && is_such(start->settings);
  });
}

bool IsSingle(Scenario& variant) { return !variant.cluster; }
bool IsRaftCluster(Scenario& variant) { return variant.cluster && !variant.cluster->partitions; }

bool HasFileStore(Scenario& variant) {
  return IsSingle(variant) && !HasStart(variant, [](auto& it) { return it.store != "file"; });
}

// Several servers have no common virtual clock.
bool MayHaveHub(Scenario& variant) {
  return HasFileStore(variant) && !scenario::HasNeeded(variant, "clock");
}

bool MayBePartition(Scenario& variant) {
  return MayHaveHub(variant) &&
         !HasStart(variant, [](auto& it) { return it.partition || !it.channels.empty(); });
}

// The FIPS mode forbids ChaCha.
bool MayUseOnlyAes(Scenario& variant) {
  return !HasStart(variant, [](auto& it) { return it.cipher && it.cipher != "AES"; });
}

void InsertAfterStarts(Scenario& variant, const Step& added, size_t count) {
  for (Step& step : std::exchange(variant.steps, {})) {
    const bool is_start = scenario::Is<scenario::Start>(step.action);
    variant.steps.push_back(std::move(step));
    if (!is_start || count == 0) continue;
    variant.steps.push_back(added);
    --count;
  }
}

// The real server takes its first snapshot after minutes. The last node of a captured cluster is
// behind, gets a snapshot at once, and then compacts its log. The history keeps its writes and its
// restarts of all nodes, and what it reads when that node leads for the last time.
bool FocusOnCompaction(Scenario& variant) {
  constexpr char kBehind[] = "c";
  const auto elects_it = [&](const Step& step) {
    return scenario::Is<scenario::Elect>(step.action) && step.node == kBehind;
  };
  const std::vector<Step> steps = std::exchange(variant.steps, {});
  const auto last = std::find_if(steps.rbegin(), steps.rend(), elects_it);
  if (!IsRaftCluster(variant) || !variant.expectations.empty() || last == steps.rend() ||
      !scenario::Is<scenario::UseGolden>(steps.front().action))
    return false;
  bool is_reading = false;
  const Settings* of_all = nullptr;
  for (const Step& step : steps) {
    if (!step.node.empty()) is_reading = &step == &*last;
    const bool is_of_all = step.node.empty() || step.node == "all";
    if (const auto* start = scenario::As<scenario::Start>(step.action)) {
      if (is_of_all) of_all = &start->settings;
      // The history is about a node that differs from the others.
      if (of_all == nullptr || *of_all != start->settings) return false;
    }
    const bool reads = scenario::Is<scenario::Read>(step.action) ||
                       std::holds_alternative<scenario::ClientStep>(step.action);
    if (is_reading || (is_of_all && !reads)) variant.steps.push_back(step);
  }
  InsertAfterStarts(variant, {"", scenario::Elect{}, kBehind}, 1);
  return true;
}

constexpr char kTenant[] = "TENANT";

bool MoveIntoAccount(Scenario& variant) {
  if (HasStart(variant, [](auto& it) { return !it.accounts.empty() || it.mqtt; })) return false;
  InsertAfterStarts(variant, {"", scenario::UseAccount{kTenant}}, 1);
  return true;
}

bool ReloadAfterStarts(Scenario& variant) {
  scenario::Reload reload;
  reload.changes.log = "debug";
  InsertAfterStarts(variant, {"", reload}, SIZE_MAX);
  return IsSingle(variant);
}

struct Way {
  bool is_of_jetstream;
  WayKind kind;
  const char* word;
  // A source changes each start that has a key, and a mode changes all.
  void (*change)(StartInHistory&);
  bool (*prepare)(Scenario&) = nullptr;
};

constexpr bool kOfStan = false;
constexpr bool kOfJetstream = true;
constexpr WayKind kAsMode = WayKind::kMode;
constexpr WayKind kAsSource = WayKind::kKeySource;
constexpr Way kWays[] = {
    {kOfStan, kAsSource, "variable", FromVariable},
    {kOfStan, kAsSource, "option", FromOption},
    {kOfStan, kAsSource, "file", WithFile<FromOption>},
    {kOfStan, kAsSource, "variable_and_file", WithFile<FromVariable>},
    {kOfStan, kAsSource, "variable_over_option", FromVariableOverOption},
    {kOfStan, kAsSource, "variable_over_file", WithFile<FromVariableOverOption>},
    {kOfStan, kAsSource, "option_over_file", FromOptionOverFile},
    {kOfStan, kAsSource, "changing", FromEachStanSource},

    {kOfStan, kAsMode, "standby", [](auto& it) { it.settings.standby = true; }, MayHaveHub},
    {kOfStan, kAsMode, "external", [](auto& it) { it.settings.external_nats = true; }, MayHaveHub},
    {kOfStan, kAsMode, "partition", [](auto& it) { it.settings.partition = ">"; }, MayBePartition},
    {kOfStan, kAsMode, "standby_partition",
     [](auto& it) {
       it.settings.standby = true;
       it.settings.partition = ">";
     },
     MayBePartition},
    {kOfStan, kAsMode, "unbuffered",
     [](auto& it) { it.settings.buffer_size = it.settings.read_buffer_size = 0; }, HasFileStore},
    {kOfStan, kAsMode, "sliced", [](auto& it) { it.settings.slice_max_messages = 1; },
     HasFileStore},
    {kOfStan, kAsMode, "parallel", [](auto& it) { it.settings.parallel_recovery = 4; },
     HasFileStore},
    {kOfStan, kAsMode, "few_files", [](auto& it) { it.settings.max_open_files = 4; }, HasFileStore},
    {kOfStan, kAsMode, "synced", [](auto& it) { it.settings.cluster_sync = true; }, IsRaftCluster},
    {kOfStan, kAsMode, "compacted", [](auto& it) { it.settings.trailing_logs = 15; },
     FocusOnCompaction},

    {kOfJetstream, kAsSource, "variable", [](auto& it) { Supply(it, "environment"); },
     MakeKeysPlain},
    {kOfJetstream, kAsSource, "quoted_variable",
     [](auto& it) { Supply(it, "quoted_environment"); }},
    {kOfJetstream, kAsSource, "file_over_variable",
     [](auto& it) { Supply(it, "shadowed_environment"); }},
    {kOfJetstream, kAsSource, "include", [](auto& it) { Supply(it, "include"); }},
    {kOfJetstream, kAsSource, "bare", [](auto& it) { Supply(it, "bare"); }, MakeKeysPlain},
    {kOfJetstream, kAsSource, "ek", [](auto& it) { Spell(it, "ek"); }},
    {kOfJetstream, kAsSource, "encryption_key", [](auto& it) { Spell(it, "encryption_key"); }},
    {kOfJetstream, kAsSource, "changing", FromEachJetstreamSource, MakeKeysPlain},

    {kOfJetstream, kAsMode, "account",
     [](auto& it) {
       it.settings.accounts = {kTenant};
       it.settings.system_account = it.settings.system_account.value_or("SYS");
     },
     MoveIntoAccount},
    {kOfJetstream, kAsMode, "domain", [](auto& it) { it.settings.domain = "hub"; }},
    {kOfJetstream, kAsMode, "leaf",
     [](auto& it) {
       it.settings.leaf_node = true;
       it.settings.domain = "leaf";
     },
     IsSingle},
    {kOfJetstream, kAsMode, "listeners",
     [](auto& it) { it.settings.mqtt = it.settings.monitoring = true; }, IsSingle},
    {kOfJetstream, kAsMode, "synced", [](auto& it) { it.settings.sync_interval = "always"; }},
    {kOfJetstream, kAsMode, "limited", [](auto& it) { it.settings.tuning = "limits"; }},
    {kOfJetstream, kAsMode, "reloaded", [](auto& /*it*/) {}, ReloadAfterStarts},
    {kOfJetstream, kAsMode, "fips",
     [](auto& it) {
       it.settings.fips = true;
       it.settings.cipher = "AES";
     },
     MayUseOnlyAes},
};

std::string MarkOfWay(const Way& way) {
  return std::string(way.kind == kAsMode ? kModeMark : kKeyMark) + "." + way.word;
}

// In these starts, a way could collide with options that are not read here, or change the meaning
// of a mistake that the scenario makes on purpose.
bool HasOwnWay(const Settings& settings) { return settings.config || !settings.arguments.empty(); }
bool HasOwnSource(const Settings& settings) {
  return settings.encryption_in || settings.key_source || settings.previous_key_source ||
         settings.key_spelling || settings.previous_key_spelling ||
         (settings.key_variable && settings.key_option);
}

bool HasKeyInUse(const Scenario& variant, const Settings& settings) {
  const auto& name = settings.key_variable ? settings.key_variable : settings.key_option;
  return name && !variant.keys.at(*name).empty() &&
         variant.keys.at(*name).find('\0') == std::string::npos &&
         settings.encrypt.value_or(scenario::IsOfJetstream(variant));
}

// Returns whether the way suits the scenario and has changed it.
bool ApplyWay(const Way& way, Scenario& variant) {
  const bool is_source = way.kind == kAsSource;
  if (HasStart(variant, HasOwnWay) || (is_source && HasStart(variant, HasOwnSource))) return false;
  const size_t steps = variant.steps.size();
  if (way.prepare != nullptr && !way.prepare(variant)) return false;
  bool has_changed = variant.steps.size() != steps;
  size_t keyed = 0;
  std::string first_key;
  for (Step& step : variant.steps) {
    auto* start = std::get_if<scenario::Start>(&step.action);
    if (start == nullptr || (is_source && !HasKeyInUse(variant, start->settings))) continue;
    const Settings before = start->settings;
    if (keyed == 0) first_key = before.key_variable.value_or(before.key_option.value_or(""));
    StartInHistory changed{start->settings, variant, keyed++, first_key};
    way.change(changed);
    has_changed = has_changed || start->settings != before;
  }
  for (const std::string& need : scenario::NeedsOf(variant.steps)) {
    if (!scenario::HasNeeded(variant, need)) variant.needs.push_back(need);
  }
  return has_changed;
}

}  // namespace

std::vector<std::string> MarksOfWays() {
  std::set<std::string> marks;
  for (const Way& way : kWays) marks.insert(MarkOfWay(way));
  return {marks.begin(), marks.end()};
}

std::vector<Scenario> InEachWay(const Scenario& original, WayKind kind) {
  std::vector<Scenario> variants;
  for (const Way& way : kWays) {
    if (way.kind != kind || way.is_of_jetstream != scenario::IsOfJetstream(original)) continue;
    Scenario variant = original;
    variant.id += MarkOfWay(way);
    if (ApplyWay(way, variant)) variants.push_back(std::move(variant));
  }
  return variants;
}

void PutInWay(const std::string& mark, Scenario& scenario) {
  for (const Way& way : kWays) {
    if (MarkOfWay(way) == mark && way.is_of_jetstream == scenario::IsOfJetstream(scenario))
      ApplyWay(way, scenario);
  }
}

Scenario InRandomWay(Scenario scenario, const std::set<std::string>& capabilities, Random& random) {
  const uint64_t left_out = random.Below(3);
  for (const WayKind kind : {kAsMode, kAsSource}) {
    if (left_out == static_cast<uint64_t>(kind)) continue;
    std::vector<Scenario> variants = InEachWay(scenario, kind);
    std::erase_if(variants, [&](const Scenario& variant) {
      return std::ranges::any_of(variant.needs, [&](const std::string& need) {
        return !capabilities.contains(need) && !scenario::HasNeeded(scenario, need);
      });
    });
    if (!variants.empty()) scenario = std::move(variants[random.Below(variants.size())]);
  }
  return scenario;
}

}  // namespace atrest::suite
