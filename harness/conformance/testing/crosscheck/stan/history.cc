#include "harness/conformance/testing/crosscheck/stan/history.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/nasty.h"
#include "harness/conformance/cases/random/properties.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/step_order.h"

namespace atrest::crosscheck {
namespace {

constexpr size_t kStanParts = 4;
constexpr uint64_t kAcknowledgedMax = 12;
constexpr char kStanKey[] = "K";

scenario::Scenario StanPart(Random& random, size_t part, size_t steps) {
  const std::vector<std::string> of_messages = {
      "property/crypto/round_trip",     "property/crypto/sizes",
      "property/crypto/bursts",         "property/crypto/odd_channels",
      "property/crypto/empty_payloads", "property/crypto/cipher_switch",
      "property/store/kills",           "property/store/slices",
      "property/store/removed_stay",    "property/store/changed_limits"};
  const std::vector<std::string> of_clients = {"property/client/durables",
                                               "property/client/queues"};
  const std::string id = generate::Pick(random, part % 2 == 0 ? of_messages : of_clients);
  const auto property = std::ranges::find_if(
      generate::Properties(), [&](const generate::Property& each) { return id == each.id; });
  ATREST_CHECK(property != generate::Properties().end());
  return generate::Generate(*property, random.Next(), {steps, {"file", "kill", "client"}});
}

// The settings that stay the same throughout a history.
scenario::Settings LastingSettings(Random& random) {
  scenario::Settings settings;
  if (generate::Chance(random, 75)) {
    settings.encrypt = true;
    settings.key_option = kStanKey;
  }
  if (generate::Chance(random, 50)) settings.slice_max_messages = 1 + random.Below(6);
  if (generate::Chance(random, 25)) settings.max_messages = 2 + random.Below(12);
  if (generate::Chance(random, 15)) settings.max_bytes = 300 + random.Below(3000);
  return settings;
}

void Adapt(scenario::Step& step, const scenario::Settings& lasting, Random& random) {
  if (auto* start = std::get_if<scenario::Start>(&step.action)) {
    const scenario::Settings own = std::exchange(start->settings, lasting);
    if (lasting.encrypt) start->settings.cipher = own.cipher;
    if (own.max_messages) start->settings.max_messages = own.max_messages;
    if (own.max_bytes) start->settings.max_bytes = own.max_bytes;
    if (own.slice_max_bytes) start->settings.slice_max_bytes = own.slice_max_bytes;
  } else if (auto* publish = std::get_if<scenario::Publish>(&step.action)) {
    // Without a key, nobody can tell such a payload from one that is encrypted.
    for (std::string& payload : publish->payloads) {
      if (!lasting.encrypt && (payload.starts_with('\1') || payload.starts_with('\2')))
        payload[0] = 'x';
    }
  } else if (auto* of_client = std::get_if<scenario::ClientStep>(&step.action)) {
    auto* ack = std::get_if<scenario::Ack>(of_client);
    if (ack == nullptr) return;
    ack->sequences = {1 + random.Below(kAcknowledgedMax / 2)};
    while (ack->sequences.back() < kAcknowledgedMax)
      ack->sequences.push_back(ack->sequences.back() + 1 + random.Below(3));
  }
}

}  // namespace

scenario::Scenario StanHistory(Random& random, size_t steps) {
  scenario::Scenario history;
  history.id = "history";
  history.title = "Generated history of NATS Streaming";
  history.requirements = {"D-01"};
  const scenario::Settings lasting = LastingSettings(random);
  if (lasting.encrypt) history.keys[kStanKey] = "secret_of_a_generated_history";
  for (size_t part = 0; part < kStanParts; ++part) {
    scenario::Order order;
    for (scenario::Step& step : StanPart(random, part, steps / kStanParts).steps) {
      if (scenario::Is<scenario::Inspect, scenario::Tamper>(step.action)) continue;
      Adapt(step, lasting, random);
      step.label.clear();
      order.Take(step);
      history.steps.push_back(std::move(step));
    }
    if (order.is_running()) history.steps.push_back({"", scenario::Stop{}});
  }
  const std::set<std::string> needs = scenario::NeedsOf(history.steps);
  history.needs.assign(needs.begin(), needs.end());
  return history;
}

}  // namespace atrest::crosscheck
