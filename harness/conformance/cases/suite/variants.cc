#include "harness/conformance/cases/suite/variants.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <iterator>
#include <optional>
#include <utility>

#include "harness/conformance/cases/suite/cluster_variants.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/recovery_variants.h"
#include "harness/conformance/cases/suite/server_runs.h"
#include "harness/conformance/cases/suite/ways_to_run.h"
#include "harness/scenario/jetstream/old_stores.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/own_cipher.h"

namespace atrest::suite {
namespace {

using scenario::Scenario;

constexpr std::string_view kJetstreamFolder = "jetstream/";

std::vector<Scenario> OldStoreVariants(const Scenario& original, const VariantTarget& /*target*/) {
  const std::string id = OldVariantOf(original.id);
  auto variant = original.cluster || id.empty() ? std::nullopt : scenario::OnOldStores(original);
  if (!variant) return {};
  variant->id = id;
  std::vector<Scenario> variants;
  variants.push_back(*std::move(variant));
  return variants;
}

// An id is also a path and a word in a list.
std::string CipherAsWord(std::string name) {
  std::ranges::replace_if(
      name, [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '-'; },
      '_');
  return name;
}

// A scenario that switches among the store's ciphers keeps their distances in the list.
Scenario CipherVariant(Scenario variant, const std::vector<std::string>& ciphers, size_t index) {
  const std::string word = CipherAsWord(ciphers[index]);
  variant.id += '@' + word;
  if (std::ranges::count(ciphers, word, CipherAsWord) > 1)
    variant.id += '.' + std::to_string(index + 1);
  if (!scenario::HasNeeded(variant, scenario::kNeedsCipherSwitch))
    variant.needs.emplace_back(scenario::kNeedsCipherSwitch);
  for (scenario::Step& step : variant.steps) {
    auto* start = std::get_if<scenario::Start>(&step.action);
    if (start == nullptr || !start->settings.encrypt.value_or(false)) continue;
    const size_t distance =
        scenario::OwnCipherIndex(start->settings.cipher.value_or("")).value_or(0);
    start->settings.cipher = scenario::OwnCipherAt((index + distance) % ciphers.size());
  }
  return variant;
}

// Whether the scenario's AES or CHACHA selects another cipher than the store's default.
bool LeavesDefaultCipher(const Scenario& original, const std::vector<std::string>& ciphers) {
  return std::ranges::any_of(original.steps, [&](const scenario::Step& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    const std::string name = start == nullptr ? "" : start->settings.cipher.value_or("");
    return !scenario::OwnCipherIndex(name) &&
           scenario::SelectedCipher(ciphers, name).value_or(ciphers.front()) != ciphers.front();
  });
}

// A scenario that names a cipher, or may do so in its own options, has no such variants.
std::vector<Scenario> VariantsWithNatsCiphers(const Scenario& original) {
  std::vector<Scenario> variants;
  for (const char* cipher : {"AES", "CHACHA"}) {
    Scenario& variant = variants.emplace_back(original);
    variant.id.append("@").append(cipher);
    for (scenario::Step& step : variant.steps) {
      if (scenario::Is<scenario::Reload>(step.action)) return {};
      auto* start = std::get_if<scenario::Start>(&step.action);
      if (start == nullptr) continue;
      scenario::Settings& settings = start->settings;
      if (settings.cipher || settings.config || !settings.arguments.empty()) return {};
      if (settings.key_option || settings.key_variable) settings.cipher = cipher;
    }
  }
  return variants;
}

std::vector<Scenario> CipherVariants(const Scenario& original, const VariantTarget& target) {
  const std::vector<std::string>& ciphers = target.ciphers;
  if (ciphers.empty() && !scenario::HasOwnFormat(target.capabilities))
    return VariantsWithNatsCiphers(original);
  std::vector<Scenario> variants;
  if (ciphers.size() < 2) return variants;
  for (size_t i = LeavesDefaultCipher(original, ciphers) ? 0 : 1; i < ciphers.size(); ++i)
    variants.push_back(CipherVariant(original, ciphers, i));
  return variants;
}

// What follows the name of a mark, as in ".log.3".
struct MarkArguments {
  std::string word;
  size_t position = 0;
};

MarkArguments ArgumentsOfMark(const std::string& mark) {
  MarkArguments arguments{mark.substr(std::min(mark.find('.'), mark.size()))};
  const size_t dot = arguments.word.rfind('.');
  if (dot == std::string::npos) return arguments;
  const std::string last = arguments.word.substr(dot + 1);
  std::from_chars(last.data(), last.data() + last.size(), arguments.position);
  if (arguments.position != 0 && last == std::to_string(arguments.position))
    arguments.word.erase(dot);
  return arguments;
}

constexpr std::pair<std::string_view, ClusterFault> kClusterFaults[] = {
    {"", ClusterFault::kSnapshot},
    {".log", ClusterFault::kLog},
    {".empty", ClusterFault::kEmptyDisk},
    {".rolling", ClusterFault::kRolling},
    {".whole", ClusterFault::kWhole}};

std::optional<Scenario> ClusterVariant(const Scenario& original, const MarkArguments& arguments,
                                       const VariantTarget& target) {
  for (const auto& [word, fault] : kClusterFaults) {
    if (arguments.word == word)
      return InCluster(original, fault, arguments.position, target.capabilities);
  }
  return std::nullopt;
}

std::optional<Scenario> KillVariant(const Scenario& original, const MarkArguments& arguments,
                                    const VariantTarget& target) {
  if (!arguments.word.empty() || !std::ranges::contains(target.capabilities, "kill")) return {};
  return WithKills(original, arguments.position);
}

std::optional<Scenario> ColdVariant(const Scenario& original, const MarkArguments& arguments,
                                    const VariantTarget& /*target*/) {
  return arguments.word.empty() ? OnColdStores(original, arguments.position) : std::nullopt;
}

template <std::optional<Scenario> (*kDerive)(Scenario)>
std::optional<Scenario> WithoutArguments(const Scenario& original, const MarkArguments& arguments,
                                         const VariantTarget& /*target*/) {
  return arguments.word.empty() && arguments.position == 0 ? kDerive(original) : std::nullopt;
}

template <WayKind kKind>
std::vector<Scenario> WayVariants(const Scenario& original, const VariantTarget& /*target*/) {
  return InEachWay(original, kKind);
}

// A row has one of the two functions. The first gives the variants their ids by itself.
struct Transformation {
  Variant variant;
  std::string_view mark;
  std::vector<Scenario> (*derive_all)(const Scenario&, const VariantTarget&);
  std::optional<Scenario> (*derive)(const Scenario&, const MarkArguments&, const VariantTarget&);
};
constexpr Transformation kTransformations[] = {
    {Variant::kOldStores, kOldFolder, OldStoreVariants, nullptr},
    {Variant::kCipher, "@", CipherVariants, nullptr},
    {Variant::kCold, "+cold", nullptr, ColdVariant},
    {Variant::kRead, "+read", nullptr, WithoutArguments<WithEarlyReads>},
    {Variant::kUnread, "+unread", nullptr, WithoutArguments<WithoutEarlyReads>},
    {Variant::kKill, "+kill", nullptr, KillVariant},
    {Variant::kCluster, "+cluster", nullptr, ClusterVariant},
    {Variant::kMode, kModeMark, WayVariants<WayKind::kMode>, nullptr},
    {Variant::kKeySource, kKeyMark, WayVariants<WayKind::kKeySource>, nullptr},
};

// The row's mark with its arguments, or "" if the id does not have it.
std::string MarkIn(const std::string& id, const Transformation& row) {
  const size_t at = id.find(row.mark);
  return at == std::string::npos ? "" : id.substr(at, id.find('+', at + 1) - at);
}

std::string WithoutMark(std::string id, const Transformation& row) {
  if (row.variant == Variant::kOldStores)
    return id.starts_with(kOldFolder) ? id.replace(0, kOldFolder.size(), kJetstreamFolder) : id;
  const std::string mark = MarkIn(id, row);
  return id.erase(id.find(mark), mark.size());
}

std::vector<Scenario> DerivedBy(const Transformation& row, std::string_view mark,
                                const Scenario& original, const VariantTarget& target) {
  if (row.derive == nullptr) return row.derive_all(original, target);
  std::vector<Scenario> variants;
  if (mark.substr(0, mark.find('.')) != row.mark) return variants;
  if (auto variant = row.derive(original, ArgumentsOfMark(std::string(mark)), target))
    variants.emplace_back(*std::move(variant)).id += mark;
  return variants;
}

}  // namespace

std::vector<Scenario> VariantsOf(const Scenario& original, const std::set<Variant>& kinds,
                                 const VariantTarget& target) {
  std::vector<Scenario> variants;
  for (const Transformation& row : kTransformations) {
    if (!kinds.contains(row.variant)) continue;
    for (Scenario& earlier : std::exchange(variants, DerivedBy(row, row.mark, original, target))) {
      variants.push_back(std::move(earlier));
      std::ranges::move(DerivedBy(row, row.mark, variants.back(), target),
                        std::back_inserter(variants));
    }
  }
  return variants;
}

// A way to run the server changes only settings, so a cluster can keep its own steps.
std::optional<Scenario> BaseOfVariants(const Scenario& original, const std::string& marks) {
  std::set<Variant> others = VariantsIn(marks);
  others.erase(Variant::kMode);
  others.erase(Variant::kKeySource);
  const bool stays = original.cluster && others.empty() &&
                     original.suite == verdict::Suite::kConformance &&
                     !scenario::HasNeeded(original, scenario::kNeedsNodeFaults);
  return stays ? original : AsHistory(original);
}

std::vector<Scenario> VariantsMarked(const Scenario& original, const std::string& marks,
                                     const VariantTarget& target) {
  std::vector<Scenario> variants(1, original);
  std::set<Variant> applied;
  for (size_t at = 0; at < marks.size();) {
    const auto* const row = std::ranges::find_if(kTransformations, [&](const Transformation& each) {
      return marks.substr(at).starts_with(each.mark);
    });
    if (row == std::end(kTransformations) || !applied.insert(row->variant).second) return {};
    const std::string mark = MarkIn(marks, *row);
    for (const Scenario& earlier : std::exchange(variants, {}))
      std::ranges::move(DerivedBy(*row, mark, earlier, target), std::back_inserter(variants));
    at += mark.size();
  }
  std::erase_if(variants,
                [&](const Scenario& each) { return !MatchesGlob(original.id + marks, each.id); });
  return variants;
}

bool AsksForSnapshot(const std::string& id) {
  const std::string mark =
      MarkIn(id, *std::ranges::find(kTransformations, Variant::kCluster, &Transformation::variant));
  return !mark.empty() && ArgumentsOfMark(mark).word.empty();
}

bool HasValidMarks(const std::string& id) {
  for (size_t at = id.find('+'); at != std::string::npos; at = id.find('+', at + 1)) {
    const std::string mark = id.substr(at, id.find('+', at + 1) - at);
    const std::string name = mark.substr(0, mark.find('.'));
    const auto names_way = [&](const std::string& way) { return MatchesGlob(mark, way); };
    if (std::ranges::any_of(MarksOfWays(), names_way)) continue;
    if (name == kModeMark || name == kKeyMark) return false;
    const std::string word = ArgumentsOfMark(mark).word;
    const auto is_fault = [&](const auto& it) { return name == "+cluster" && it.first == word; };
    if (!std::ranges::contains(kTransformations, name, &Transformation::mark) ||
        (!word.empty() && std::ranges::none_of(kClusterFaults, is_fault)))
      return false;
  }
  return !MarksOf(id).empty();
}

std::set<Variant> VariantsIn(const std::string& id) {
  std::set<Variant> kinds;
  for (const Transformation& row : kTransformations) {
    if (WithoutMark(id, row) != id) kinds.insert(row.variant);
  }
  return kinds;
}

bool NamesWayToRun(const std::string& id) {
  const std::set<Variant> kinds = VariantsIn(id);
  return kinds.contains(Variant::kMode) || kinds.contains(Variant::kKeySource);
}

std::vector<std::string> LineageOf(const std::string& id) {
  std::vector<std::string> lineage = {id};
  for (const Transformation& row : kTransformations) {
    const size_t count = WithoutMark(id, row) == id ? 0 : lineage.size();
    for (size_t i = 0; i < count; ++i) lineage.push_back(WithoutMark(lineage[i], row));
  }
  return lineage;
}

std::string MarksOf(const std::string& id) { return id.substr(OriginalOf(id).size()); }

std::string OriginalOf(const std::string& id) { return id.substr(0, id.find_first_of("@+")); }

bool IsOldVariant(const std::string& path) { return (path + "/").starts_with(kOldFolder); }

std::string OldVariantOf(const std::string& id) {
  if (!id.starts_with(kJetstreamFolder) || IsOldVariant(id)) return "";
  return std::string(kOldFolder) + id.substr(kJetstreamFolder.size());
}

}  // namespace atrest::suite
