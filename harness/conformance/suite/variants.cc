#include "harness/conformance/suite/variants.h"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <optional>
#include <utility>

#include "harness/scenario/jetstream/old_stores.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/own_cipher.h"

namespace atrest::suite {
namespace {

using scenario::Scenario;

constexpr std::string_view kJetstreamFolder = "jetstream/";
constexpr std::string_view kKillSuffix = "+kill";

std::vector<Scenario> OldStoreVariants(const Scenario& original, const VariantTarget& /*target*/) {
  const std::string id = OldVariantOf(original.id);
  auto variant = original.cluster || id.empty() ? std::nullopt : scenario::OnOldStores(original);
  if (!variant) return {};
  variant->id = id;
  std::vector<Scenario> variants;
  variants.push_back(*std::move(variant));
  return variants;
}

std::string WithoutOldFolder(std::string id) {
  if (id.starts_with(kOldFolder)) id.replace(0, kOldFolder.size(), kJetstreamFolder);
  return id;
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

std::string WithoutCipher(std::string id) {
  if (const size_t at = id.find('@'); at != id.npos) id.erase(at, id.find('+', at) - at);
  return id;
}

std::vector<Scenario> KillVariants(const Scenario& original, const VariantTarget& target) {
  if (std::ranges::count(target.capabilities, "kill") == 0) return {};
  std::vector<Scenario> variants(1, original);
  Scenario& variant = variants.front();
  variant.id += kKillSuffix;
  if (!scenario::HasNeeded(variant, "kill")) variant.needs.emplace_back("kill");
  for (scenario::Step& step : variant.steps) {
    if (scenario::Is<scenario::Stop>(step.action)) step.action = scenario::Kill{};
  }
  return variants;
}

std::string WithoutKill(std::string id) {
  if (const size_t at = id.find(kKillSuffix); at != id.npos) id.erase(at, kKillSuffix.size());
  return id;
}

struct Transformation {
  Variant variant;
  verdict::SuiteFeature feature;
  std::vector<Scenario> (*derive)(const Scenario& original, const VariantTarget& target);
  std::string (*without)(std::string id);  // It takes the transformation's mark out of an id.
};
constexpr Transformation kTransformations[] = {
    {Variant::kOldStores, verdict::SuiteFeature::kOldStores, OldStoreVariants, WithoutOldFolder},
    {Variant::kCipher, verdict::SuiteFeature::kEvidenceOfOwnFormats, CipherVariants, WithoutCipher},
    {Variant::kKill, verdict::SuiteFeature::kEvidenceOfOwnFormats, KillVariants, WithoutKill},
};

}  // namespace

std::vector<Scenario> VariantsOf(const Scenario& original, const std::set<Variant>& kinds,
                                 const VariantTarget& target) {
  std::vector<Scenario> variants;
  for (const Transformation& row : kTransformations) {
    if (!kinds.contains(row.variant)) continue;
    for (Scenario& earlier : std::exchange(variants, row.derive(original, target))) {
      variants.push_back(std::move(earlier));
      std::ranges::move(row.derive(variants.back(), target), std::back_inserter(variants));
    }
  }
  return variants;
}

std::set<Variant> VariantsIn(const std::string& id) {
  std::set<Variant> kinds;
  for (const Transformation& row : kTransformations) {
    if (row.without(id) != id) kinds.insert(row.variant);
  }
  return kinds;
}

bool HasVariant(verdict::SuiteProfile profile, const std::string& id) {
  return std::ranges::all_of(kTransformations, [&](const Transformation& row) {
    return profile.Has(row.feature) || row.without(id) == id;
  });
}

std::vector<std::string> LineageOf(const std::string& id) {
  std::vector<std::string> lineage = {id};
  for (const Transformation& row : kTransformations) {
    const size_t count = row.without(id) == id ? 0 : lineage.size();
    for (size_t i = 0; i < count; ++i) lineage.push_back(row.without(lineage[i]));
  }
  return lineage;
}

std::string OriginalOf(const std::string& id) { return id.substr(0, id.find_first_of("@+")); }

bool IsOldVariant(const std::string& path) { return (path + "/").starts_with(kOldFolder); }

std::string OldVariantOf(const std::string& id) {
  if (!id.starts_with(kJetstreamFolder) || IsOldVariant(id)) return "";
  return std::string(kOldFolder) + id.substr(kJetstreamFolder.size());
}

}  // namespace atrest::suite
