#include "harness/conformance/oracles/run/opaque/scrambled_scenario.h"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/oracles/disk/canary_check.h"
#include "harness/conformance/oracles/model/finding.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/stores/content_digest.h"

namespace atrest::runner {
namespace {

// The search ignores shorter keys, and shorter payloads unless they look random.
constexpr size_t kSearchedKeyMin = 8;
constexpr size_t kSearchedPayloadMin = 12;
constexpr size_t kSuffixBytes = 16;

constexpr std::array<char, 256> MakeScrambling() {
  constexpr std::string_view kFrom =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ123456789";
  constexpr std::string_view kTo = "fdaebcuzqhypioxrgvwjkmnstlFDAEBCUZQHYPIOXRGVWJKMNSTL749183625";
  std::array<char, 256> table = {};
  for (size_t byte = 0; byte < table.size(); ++byte) table[byte] = static_cast<char>(byte);
  for (size_t i = 0; i < kFrom.size(); ++i) table[static_cast<uint8_t>(kFrom[i])] = kTo[i];
  return table;
}

std::string Scrambled(std::string text) {
  static constexpr std::array<char, 256> kScrambling = MakeScrambling();
  for (char& byte : text) byte = kScrambling[static_cast<uint8_t>(byte)];
  return text;
}

// Binary, repetitive and random payloads are short on purpose.
bool IsShortText(const std::string& payload) {
  const auto is_plain = [](char byte) { return byte >= ' ' && byte <= '~'; };
  const auto is_capital = [](char byte) { return byte >= 'A' && byte <= 'Z'; };
  return payload.size() < kSearchedPayloadMin && std::ranges::all_of(payload, is_plain) &&
         std::ranges::none_of(payload, is_capital) &&
         std::set(payload.begin(), payload.end()).size() >= 3;
}

bool CountsPayloadBytes(const scenario::Scenario& scenario) {
  const auto limits_bytes = [](const scenario::Step& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    if (start == nullptr) return scenario::Is<scenario::Interrupt>(step.action);
    const scenario::Settings& settings = start->settings;
    return settings.max_bytes || settings.slice_max_bytes || !settings.channels.empty() ||
           !settings.arguments.empty() || settings.config;
  };
  const auto expects_size = [](const scenario::Expectation& expectation) {
    return expectation.receives && std::ranges::any_of(*expectation.receives, [](const auto& one) {
             return std::holds_alternative<scenario::SealedPayload>(one.payload);
           });
  };
  return scenario::IsOfJetstream(scenario) || std::ranges::any_of(scenario.steps, limits_bytes) ||
         std::ranges::any_of(scenario.expectations, expects_size);
}

std::vector<std::string>* PublishedBy(scenario::Action& action) {
  if (auto* publish = std::get_if<scenario::Publish>(&action)) return &publish->payloads;
  auto* mqtt = std::get_if<scenario::MqttPublish>(std::get_if<scenario::JetstreamStep>(&action));
  return mqtt == nullptr ? nullptr : &mqtt->payloads;
}

void ReplaceEach(const std::string& from, const std::string& to, std::string& text) {
  for (size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

}  // namespace

bool NeedsScrambling(const scenario::Scenario& scenario, const driver::TargetInfo& target,
                     const suite::Suite& suite) {
  return !target.observables().knows_layout && suite.TextOf(suite::OriginalOf(scenario.id)).ok();
}

ScrambledScenario::ScrambledScenario(scenario::Scenario original, bool is_enabled)
    : scenario_(std::move(original)) {
  const auto has_step = [&](const auto& is_one) {
    return std::ranges::any_of(scenario_.steps, is_one, &scenario::Step::action);
  };
  if (!is_enabled || has_step([](const auto& it) { return scenario::Is<scenario::UseGolden>(it); }))
    return;
  ScrambleKeys();
  // Raw bytes may spell out a payload.
  if (!has_step([](const scenario::Action& it) { return scenario::IsRaw(it); })) ScramblePayloads();
  ScrambleChecks();
}

// A short key is not searched for, and may have a meaning, as "true" has in a configuration file.
void ScrambledScenario::ScrambleKeys() {
  const auto is_spelled_out = [&](const std::string& key) {
    return std::ranges::any_of(scenario_.steps, [&](const scenario::Step& step) {
      const auto* start = scenario::As<scenario::Start>(step.action);
      return start != nullptr && start->settings.config.value_or("").contains(key);
    });
  };
  for (const auto& [name, key] : scenario_.keys) {
    if (key.size() < kSearchedKeyMin) continue;
    if (is_spelled_out(key)) return keys_.clear();
    keys_.emplace(key, Scrambled(key));
  }
  for (auto& [name, key] : scenario_.keys) {
    if (keys_.contains(key)) key = keys_.at(key);
  }
}

void ScrambledScenario::ScramblePayloads() {
  const bool may_grow = !CountsPayloadBytes(scenario_);
  for (scenario::Step& step : scenario_.steps) {
    std::vector<std::string>* payloads = PublishedBy(step.action);
    if (payloads == nullptr) continue;
    for (std::string& payload : *payloads) {
      std::string replacement = Scrambled(payload);
      if (may_grow && IsShortText(payload)) {
        replacement +=
            disktruth::MakeCanary(disktruth::ContentDigest(AsBytes(payload)), kSuffixBytes);
      }
      payloads_.emplace(payload, replacement);
      payload = std::move(replacement);
    }
  }
}

// Other texts, such as the name of a channel, are in the store as they are.
std::string ScrambledScenario::ScrambledIfPart(const std::string& text) const {
  if (const auto whole = payloads_.find(text); whole != payloads_.end()) return whole->second;
  const auto has_it = [&](const auto& one) { return one.first.contains(text); };
  const bool is_part = keys_.contains(text) ||
                       (text.size() >= kSearchedKeyMin && std::ranges::any_of(payloads_, has_it));
  return is_part ? Scrambled(text) : text;
}

void ScrambledScenario::ScrambleChecks() {
  for (scenario::Step& step : scenario_.steps) {
    auto* inspect = std::get_if<scenario::Inspect>(&step.action);
    if (inspect == nullptr) continue;
    for (std::string& text : inspect->texts) text = ScrambledIfPart(text);
  }
  for (scenario::Expectation& expectation : scenario_.expectations) {
    for (const auto& [text, is_found] : std::exchange(expectation.texts, {}))
      expectation.texts[ScrambledIfPart(text)] = is_found;
    if (!expectation.receives) continue;
    for (scenario::ExpectedDelivery& delivery : *expectation.receives) {
      auto* payload = std::get_if<std::string>(&delivery.payload);
      if (payload != nullptr && payloads_.contains(*payload)) *payload = payloads_.at(*payload);
    }
  }
}

void ScrambledScenario::RestoreMessages(verdict::Verdict& verdict) const {
  if (verdict.primary.message.empty() && verdict.findings.empty()) return;
  for (const auto& [original, replacement] : payloads_) {
    const std::string from = oracle::Show(replacement);
    const std::string to = oracle::Show(original);
    const auto restore = [&](verdict::Finding& finding) {
      for (std::string* text :
           {&finding.message, &finding.expected, &finding.seen, &finding.evidence})
        ReplaceEach(from, to, *text);
    };
    restore(verdict.primary);
    std::ranges::for_each(verdict.findings, restore);
    for (std::string& line : verdict.trace) ReplaceEach(from, to, line);
  }
}

}  // namespace atrest::runner
