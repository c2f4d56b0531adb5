#include "harness/conformance/cases/rounds/case.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/conformance/cases/rounds/settling.h"
#include "harness/conformance/cases/suite/ways_to_run.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "reference/base/assign.h"
#include "reference/base/crc32.h"
#include "reference/base/random.h"

namespace atrest::compare {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kExchangePercent = 40;

bool IsStart(const scenario::Scenario& scenario, size_t step) {
  return step < scenario.steps.size() &&
         std::holds_alternative<scenario::Start>(scenario.steps[step].action);
}

Json JsonOfSymptom(const Symptom& shows) {
  if (shows.needs_both) return {{"both", true}};
  if (!shows.fault.empty())
    return {{"fault", shows.fault}, {"stream", shows.stream}, {"tolerated", shows.tolerated}};
  return {{"step", shows.step},
          {"part", shows.part},
          {"field", shows.field},
          {"value", shows.value},
          {"records", shows.has_records}};
}

std::optional<Symptom> SymptomIn(const Json& json, size_t steps) {
  try {
    Symptom shows{json.value("fault", ""),
                  json.value("stream", ""),
                  json.value("tolerated", uint64_t{0}),
                  json.value("field", ""),
                  json.value("value", ""),
                  json.value("step", size_t{0}),
                  json.value("part", size_t{0}),
                  json.value("records", false),
                  json.value("both", false)};
    if (shows.is_known() != shows.needs_both && shows.step < steps) return shows;
  } catch (const Json::type_error&) {
    return std::nullopt;
  }
  return std::nullopt;
}

// The member "compare" put into ONE, whose scenario has been read.
Status Adopt(const std::string& file, const Json& compare, Case& one) {
  const auto refuse = [&](const std::string& why) {
    return Status(Code::kInvalid, file + ": " + why);
  };
  const auto seed = compare.find("seed");
  const auto exchange = compare.find("exchange");
  const bool typed = seed != compare.end() && seed->is_number_unsigned() &&
                     exchange != compare.end() && exchange->is_array();
  if (!typed) return refuse("/compare: \"seed\" and \"exchange\" are expected");
  one.is_dense = compare.value("dense", Json()) == true;
  one.seed = seed->get<uint64_t>();
  for (const Json& item : *exchange) {
    if (!item.is_number_unsigned() || !IsStart(one.scenario, item.get<size_t>()))
      return refuse("/compare/exchange: the numbers of starts are expected");
    one.exchanges.insert(item.get<size_t>());
  }
  if (!compare.contains("shows")) return Status();
  const auto shows = SymptomIn(compare["shows"], one.scenario.steps.size());
  if (!shows) return refuse("/compare/shows: a fault, or a field of one of the steps, is expected");
  one.shows = *shows;
  return Status();
}

scenario::Scenario JetstreamHistory(uint64_t seed, const generate::GenerateOptions& options) {
  using enum generate::Feature;
  generate::HistoryOptions history = options.history;
  history.steps = options.steps;
  // What clients get with these depends on the server's timers and background work.
  for (const auto feature : {kExpiry, kMessageTtl, kSchedules, kAsyncPersist, kMirrors, kSources,
                             kRetention, kRedeliveries, kSettings}) {
    history.features.erase(feature);
  }
  if (!options.capabilities.contains("kill")) history.features.erase(kKills);
  return generate::GenerateHistory(seed, history);
}

// Damage names the files of the default mode, and raw bytes are meant for the server's own port.
void RunSomeInOtherWays(Case& one, const std::set<std::string>& capabilities) {
  constexpr uint64_t kComparedCasesPerWay = 4;
  const auto needs_default = [](const scenario::Step& step) {
    return scenario::Is<scenario::Tamper>(step.action) || scenario::IsRaw(step.action);
  };
  Random random(one.seed ^ uint64_t{0x77617973});
  if (!capabilities.contains("program") || random.Below(kComparedCasesPerWay) != 0 ||
      std::ranges::any_of(one.scenario.steps, needs_default))
    return;
  const std::string id = one.scenario.id;
  one.scenario = suite::InRandomWay(std::move(one.scenario), capabilities, random);
  one.scenario.id = id;
}

}  // namespace

// Where a server is interrupted depends on how it groups its writes, and what damage does to
// JetStream depends on its random keys. A block under another name is compared with its timestamps.
bool IsComparable(const generate::Property& property) {
  return property.tell != nullptr && std::ranges::count(property.needs, "interrupt") == 0 &&
         std::ranges::count(property.needs, "overlap") == 0 &&
         property.requirements.front() != "H-js-damage" &&
         property.requirements.front() != "H-channel-moved";
}

Case MakeCase(uint64_t seed, const generate::GenerateOptions& options,
              const generate::Property* property) {
  generate::GenerateOptions patient = options;
  if (property == nullptr) {
    patient.capabilities.insert("clock");  // whatever time costs, it passes for both
  } else {
    patient.capabilities.erase("interrupt");
  }
  Case one{property == nullptr && options.capabilities.contains(scenario::kNeedsJetstream)
               ? JetstreamHistory(seed, options)
               : generate::Generate(property != nullptr ? *property : generate::PairProperty(),
                                    seed, patient),
           seed,
           {}};
  RunSomeInOtherWays(one, options.capabilities);
  Settling settling;
  for (scenario::Step& step : one.scenario.steps) {
    if (settling.IsEquivocal(step)) step.action = scenario::Stop{};
    settling.Take(step);
  }
  // Of a cluster the stores are no more than a part of what its nodes keep.
  const bool exchanges = options.capabilities.contains(scenario::kNeedsStanFiles) &&
                         !one.scenario.cluster && Random(~seed).Below(100) < kExchangePercent;
  if (exchanges) one.exchanges = LaterStartsOf(one.scenario);
  return one;
}

std::set<size_t> LaterStartsOf(const scenario::Scenario& scenario) {
  std::set<size_t> starts;
  for (size_t i = 0; i < scenario.steps.size(); ++i) {
    if (IsStart(scenario, i)) starts.insert(i);
  }
  if (!starts.empty()) starts.erase(starts.begin());
  return starts;
}

std::vector<uint32_t> PolynomialsOf(const scenario::Scenario& scenario) {
  std::vector<uint32_t> polynomials = {Crc32::kIeee};
  for (const scenario::Step& step : scenario.steps) {
    const auto* start = std::get_if<scenario::Start>(&step.action);
    if (start == nullptr || !start->settings.crc_polynomial) continue;
    const uint32_t polynomial = *start->settings.crc_polynomial;
    if (std::ranges::find(polynomials, polynomial) == polynomials.end())
      polynomials.push_back(polynomial);
  }
  return polynomials;
}

std::string PrintCase(const Case& one) {
  Json json = ParseOrderedJson(scenario::PrintScenario(one.scenario));
  json["compare"] = {{"seed", one.seed}, {"exchange", one.exchanges}};
  if (one.is_dense) json["compare"]["dense"] = true;
  if (one.shows.is_known() || one.shows.needs_both)
    json["compare"]["shows"] = JsonOfSymptom(one.shows);
  return JsonText(json, 2) + "\n";
}

Result<Case> LoadCase(const std::string& file, std::string_view json,
                      const scenario::Requirements& requirements) {
  ATREST_ASSIGN(auto parsed, ParseJsonFile(file, json));
  Json document(parsed);
  if (!document.is_object()) return Status(Code::kInvalid, file + ": a JSON object is expected");
  const auto compare = document.find("compare");
  const Json own = compare == document.end() ? Json() : *compare;
  ATREST_ASSIGN(auto loaded,
                scenario::LoadScenario(file, "replay", json, requirements));
  Case one{std::move(loaded), 0, {}};
  const Status adopted = own.is_null() ? Status() : Adopt(file, own, one);
  if (!adopted.ok()) return adopted;
  return one;
}

}  // namespace atrest::compare
