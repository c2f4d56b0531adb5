#include "harness/conformance/cases/random/properties.h"

#include <algorithm>
#include <array>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::generate {
namespace {

constexpr char kFile[] = "file";
constexpr char kNodesNeed[] = "nodes";
constexpr char kJetstream[] = "jetstream";
constexpr char kFormat[] = "format:stan-file-1";
constexpr uint64_t kNodes = 3;
constexpr uint64_t kElectsPercent = 25;
// Of the stories of a server that can be a cluster, too: a cluster takes seconds to start.
constexpr uint64_t kSpreadPercent = 5;
// What such a server can do alone, and not as a node.
constexpr const char* kAlone[] = {"memory", "clock", "interrupt"};

bool Needs(const Property& property, const char* capability) {
  return std::ranges::find(property.needs, capability) != property.needs.end();
}

// That is of one store, and each node has its own.
bool LooksAtFiles(const Property& property) { return Needs(property, kFormat); }

bool StandsAlone(const Property& property) {
  return std::ranges::any_of(kAlone, [&](const char* name) { return Needs(property, name); });
}

// The same done to a cluster, whose nodes come to lead in turn: its clients see one server.
void Spread(scenario::Scenario& scenario, Random& random) {
  scenario.cluster = scenario::Cluster{kNodes, {}, {}};
  std::erase(scenario.needs, kFile);  // each node has one
  scenario.needs.emplace_back(kNodesNeed);
  // Each stream of JetStream has a leader of its own, whoever leads the cluster.
  const bool elects = !scenario::IsOfJetstream(scenario);
  std::vector<scenario::Step> steps;
  for (scenario::Step& step : scenario.steps) {
    const bool publishes = std::holds_alternative<scenario::Publish>(step.action);
    if (auto* of_stream = std::get_if<scenario::JetstreamStep>(&step.action)) {
      if (auto* made = std::get_if<scenario::MakeStream>(of_stream)) made->replicas = kNodes;
    }
    steps.push_back(std::move(step));
    if (!publishes || !elects || random.Below(100) >= kElectsPercent) continue;
    const auto node = static_cast<char>('a' + random.Below(kNodes));
    steps.push_back({"", scenario::Elect{}, std::string(1, node)});
  }
  scenario.steps = std::move(steps);
}

}  // namespace

bool IsFor(const Property& property, const std::set<std::string>& capabilities) {
  const bool may_spread = capabilities.contains(kNodesNeed) && !LooksAtFiles(property);
  const bool is_jetstream = Needs(property, kJetstream);
  if (capabilities.contains(kJetstream) != is_jetstream) return false;
  return (capabilities.contains(kFile) || may_spread) &&
         std::ranges::all_of(property.needs,
                             [&](const std::string& need) { return capabilities.contains(need); });
}

std::vector<size_t> Turns(const std::vector<size_t>& chosen) {
  constexpr size_t kBetween = 3;
  std::vector<size_t> wide;
  std::vector<size_t> narrow;
  for (const size_t index : chosen) (Properties()[index].is_wide ? wide : narrow).push_back(index);
  if (wide.empty() || narrow.empty()) return chosen;
  std::vector<size_t> turns;
  size_t next = 0;
  // Often enough round that every wide one comes behind every narrow one.
  for (size_t i = 0; i < narrow.size() * wide.size(); ++i) {
    turns.push_back(narrow[i % narrow.size()]);
    if (i % kBetween == kBetween - 1) turns.push_back(wide[next++ % wide.size()]);
  }
  if (next == 0) turns.insert(turns.end(), wide.begin(), wide.end());
  return turns;
}

std::vector<size_t> WithGuestTurns(const std::vector<size_t>& turns,
                                   const std::set<std::string>& capabilities) {
  constexpr size_t kRounds = 12;
  // The round that each takes. A cluster of NATS Streaming is too slow beside its other cases.
  constexpr std::pair<size_t, std::string_view> kGuests[] = {
      {0, "property/overlap/stan"},
      {0, "property/overlap/jetstream"},
      {9, "property/variants/stan/recoveries"},
      {9, "property/variants/jetstream/recoveries"},
      {5, "property/variants/jetstream/recoveries"},
      {7, "property/variants/jetstream/clusters"}};
  std::array<std::optional<size_t>, kRounds> guests;
  for (const auto& [round, id] : kGuests) {
    const auto guest = std::ranges::find(Properties(), id, &Property::id);
    if (IsFor(*guest, capabilities))
      guests[round] = static_cast<size_t>(guest - Properties().begin());
  }
  if (guests == decltype(guests)()) return turns;
  std::vector<size_t> all;
  for (size_t round = 0; round < kRounds; ++round) {
    for (size_t i = 0; i < turns.size(); ++i)
      all.push_back(guests[(round + i + 1) % kRounds].value_or(turns[i]));
  }
  return all;
}

HistoryOptions HistoryOptionsOf(const Property& property, const GenerateOptions& options) {
  HistoryOptions history = options.history;
  history.cluster = Needs(property, kNodesNeed) && property.variants == Property::Variants::kNone;
  history.known_defects = property.history == Property::History::kMeetsKnownDefects;
  history.extremes = property.history == Property::History::kExtremes;
  // A known leak ends no history, so it rules out no erasure or restore there.
  history.known_leaks = history.known_defects || history.extremes;
  if (!options.capabilities.contains("kill")) history.features.erase(Feature::kKills);
  return history;
}

scenario::Scenario Generate(const Property& property, uint64_t seed,
                            const GenerateOptions& options) {
  const bool is_history = property.history != Property::History::kNone;
  scenario::Scenario scenario;
  if (is_history) scenario = GenerateHistory(seed, HistoryOptionsOf(property, options));
  scenario.id = property.id;
  scenario.title = property.sentence;
  scenario.requirements = property.requirements;
  scenario.suite = property.suite;
  scenario.level =
      property.suite == verdict::Suite::kHardening ? verdict::Level::kShould : property.level;
  if (is_history) return scenario;
  if (property.node_faults != NodeFaults::kNone) {
    GenerateNodeFaults(property.node_faults, seed, options, scenario);
    return scenario;
  }
  Random random(seed);
  std::set<std::string> capabilities = options.capabilities;
  if (property.variants != Property::Variants::kNone) {
    capabilities.erase(kNodesNeed);
    capabilities.insert(kFile);
  }
  const bool is_either = capabilities.contains(kFile);
  const bool is_spread = Needs(property, kJetstream)
                             ? Needs(property, kNodesNeed)
                             : capabilities.contains(kNodesNeed) && !LooksAtFiles(property) &&
                                   (!is_either || Needs(property, kNodesNeed) ||
                                    (!StandsAlone(property) && random.Below(100) < kSpreadPercent));
  if (is_spread) {
    if (is_either) {
      for (const char* name : kAlone) capabilities.erase(name);
    }
    capabilities.insert(kFile);
    capabilities.erase(kFormat);
  }
  Story story(random, capabilities, options.steps);
  // Risky stories meet the known defects, so that one that has become worse is noticed.
  constexpr uint64_t kStoriesPerRiskyOne = 5;
  story.SetDefects(options.defects, Random(~seed).Below(kStoriesPerRiskyOne) == 0);
  story.SetRelease(options.history.server);
  property.tell(story);
  story.MoveInto(scenario);
  if (is_spread) Spread(scenario, random);
  return scenario;
}

scenario::Scenario WithNewMessages(scenario::Scenario scenario, uint64_t seed) {
  std::vector<scenario::Step>& steps = scenario.steps;
  const auto damages_node = [](const scenario::Step& step) {
    return scenario::Is<scenario::Tamper>(step.action) && !step.node.empty() &&
           !scenario::EmptiesDisk(step.action);
  };
  if (!scenario::IsOfJetstream(scenario) || std::ranges::any_of(steps, damages_node) ||
      scenario::HasNeeded(scenario, scenario::kNeedsNodeFaults))
    return scenario;
  const bool stops = scenario::Is<scenario::Stop, scenario::Kill>(steps.back().action);
  if (!stops || Random(~seed).Below(2) == 0)
    steps.insert(steps.end() - (stops ? 1 : 0), {"", scenario::CheckState{.write = true}});
  return scenario;
}

std::string PropertiesText(const std::function<bool(const Property&)>& is_chosen) {
  std::ostringstream out;
  out << "# Properties\n\n"
         "Each holds for every scenario of its generator: none of "
         "them\nshows a failure of its requirements (`scenarios/requirements.json`), nor one of "
         "conformance.\n\n"
         "| property | what holds | requirements | suite | needs |\n|---|---|---|---|---|\n";
  for (const Property& property : Properties()) {
    if (is_chosen && !is_chosen(property)) continue;
    out << "| `" << property.id << "` | " << property.sentence << " | "
        << Join(property.requirements) << " | " << verdict::NameOf(property.suite) << " | "
        << Join(property.needs) << " |\n";
  }
  return out.str();
}

}  // namespace atrest::generate
