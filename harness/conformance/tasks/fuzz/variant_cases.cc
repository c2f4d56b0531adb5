#include "harness/conformance/tasks/fuzz/variant_cases.h"

#include <algorithm>
#include <initializer_list>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/suite/server_runs.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/cases/suite/ways_to_run.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/needs.h"
#include "reference/base/random.h"

namespace atrest::campaign {
namespace {

using scenario::Scenario;

constexpr int kHistoryDrawsMax = 500;
constexpr int kMarkDrawsMax = 20;
constexpr uint64_t kCasesPerWay = 3;

// A mark that ends with a dot gets a position.
std::string DrawMarks(const Scenario& history, bool is_in_cluster, bool may_empty, Random& random) {
  std::string marks;
  const auto add_one_of = [&](std::initializer_list<const char*> choices) {
    marks += *(choices.begin() + random.Below(choices.size()));
    if (marks.ends_with('.')) marks += std::to_string(1 + random.Below(history.steps.size()));
  };
  add_one_of({"", "", "@*"});
  if (is_in_cluster) {
    add_one_of({"", "", "+kill"});
    add_one_of({"+cluster", "+cluster.", "+cluster.", "+cluster.log.",
                may_empty ? "+cluster.empty." : "+cluster.log", "+cluster.rolling",
                "+cluster.whole"});
    add_one_of({"", "", "+kill."});
  } else {
    add_one_of({"", "+cold", "+cold.", "+cold."});
    add_one_of({"", "+read", "+unread"});
    add_one_of({"", "+kill", "+kill.", "+kill."});
  }
  return marks;
}

bool ReproducesOneOf(const std::vector<const suite::Defect*>& defects, const std::string& id) {
  const auto matches = [&, file = suite::LineageOf(id).back()](const std::string& pattern) {
    return suite::MatchesPattern(pattern, id) || suite::MatchesPattern(pattern, file);
  };
  return std::ranges::any_of(defects, [&](const suite::Defect* defect) {
    return std::ranges::any_of(defect->scenarios, matches);
  });
}

// With js-18, a cluster needs its first key for good, and no node starts without it.
bool GivesUpPreviousKey(const Scenario& history) {
  std::optional<std::string> previous;
  return std::ranges::any_of(history.steps, [&](const scenario::Step& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    if (start == nullptr) return false;
    if (!previous) previous = start->settings.previous_key;
    return previous != start->settings.previous_key;
  });
}

std::optional<Scenario> ShippedHistory(const std::string& id, const suite::Suite& suite,
                                       const suite::VariantTarget& target, Random& random) {
  const auto text = suite.TextOf(id);
  if (!text.ok()) return std::nullopt;
  auto loaded = scenario::LoadScenario(id, id, text.value(), suite.requirements());
  if (!loaded.ok() || !scenario::IsForKindOfServer(loaded.value(), target.capabilities))
    return std::nullopt;
  auto old = suite::VariantsOf(loaded.value(), {suite::Variant::kOldStores});
  return suite::AsHistory(!old.empty() && random.Below(2) == 0 ? old.front() : loaded.value());
}

// Only a cluster that begins with a captured snapshot compacts its Raft log within a case.
std::optional<Scenario> CompactingCluster(const suite::Suite& suite,
                                          const std::vector<const suite::Defect*>& known,
                                          const std::set<std::string>& capabilities,
                                          Random& random) {
  const std::string mark = "+mode.compacted";
  const auto shipped = suite.Load({"cluster/snapshot"});
  if (!shipped.ok()) return std::nullopt;
  std::vector<Scenario> variants;
  for (const Scenario& each : shipped.value()) {
    const auto base = suite::BaseOfVariants(each, mark);
    if (base && !ReproducesOneOf(known, each.id))
      std::ranges::move(suite::VariantsMarked(*base, mark, {}), std::back_inserter(variants));
  }
  std::erase_if(variants, [&](const Scenario& variant) {
    return !std::ranges::all_of(variant.needs, [&](auto& it) { return capabilities.contains(it); });
  });
  if (variants.empty()) return std::nullopt;
  variants = suite::InEachWay(variants[random.Below(variants.size())], suite::WayKind::kKeySource);
  if (variants.empty()) return std::nullopt;
  return std::move(variants[random.Below(variants.size())]);
}

Scenario AsCaseOf(const generate::Property& property, Scenario variant) {
  variant.title = std::exchange(variant.id, property.id);
  variant.requirements = property.requirements;
  return variant;
}

}  // namespace

Scenario DrawVariant(const generate::Property& property, uint64_t seed,
                     const generate::GenerateOptions& options, const suite::Suite& suite,
                     const std::vector<const suite::Defect*>& known) {
  const suite::VariantTarget target{{options.capabilities.begin(), options.capabilities.end()}};
  const auto is_offered = [&](const auto& need) { return options.capabilities.contains(need); };
  const bool is_in_cluster = property.variants == generate::Property::Variants::kClusters;
  // Another store may need an operator to replace a disk, and may contain the ordinary words that
  // the shipped scenarios use as payloads.
  const bool is_nats = !scenario::HasOwnFormat(target.capabilities);
  generate::GenerateOptions of_history = options;
  of_history.history.will_be_replicated = is_in_cluster;
  Random random(seed);
  Random of_ways(~seed);
  // An adapter need not know the sources of a program's key.
  const bool has_way = is_offered("program") && of_ways.Below(kCasesPerWay) == 0;
  if (has_way && is_in_cluster && of_ways.Below(3) == 0) {
    if (auto cluster = CompactingCluster(suite, known, options.capabilities, of_ways))
      return AsCaseOf(property, *std::move(cluster));
  }
  const auto ids = suite.Ids();
  const bool is_shipped = random.Below(3) != 0 && is_nats && ids.ok() && !ids.value().empty();
  for (int i = 0; i < kHistoryDrawsMax; ++i) {
    const uint64_t drawn = random.Next();
    const std::optional<Scenario> history =
        is_shipped ? ShippedHistory(ids.value()[drawn % ids.value().size()], suite, target, random)
                   : suite::AsHistory(generate::Generate(property, drawn, of_history));
    if (!history || suite::RunsOf(*history).empty() || ReproducesOneOf(known, history->id))
      continue;
    if (is_in_cluster && options.defects.contains("js-18") && GivesUpPreviousKey(*history))
      continue;
    for (int j = 0; j < kMarkDrawsMax; ++j) {
      const std::string marks = DrawMarks(*history, is_in_cluster, is_nats, random);
      std::vector<Scenario> variants = suite::VariantsMarked(*history, marks, target);
      if (variants.empty() || !marks.contains('+')) continue;
      Scenario& variant = variants[random.Below(variants.size())];
      if (!std::ranges::all_of(variant.needs, is_offered)) break;
      if (has_way) variant = suite::InRandomWay(std::move(variant), options.capabilities, of_ways);
      return AsCaseOf(property, std::move(variant));
    }
  }
  return generate::Generate(property, seed, options);
}

}  // namespace atrest::campaign
