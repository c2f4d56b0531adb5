#include "harness/conformance/oracles/jetstream/expected_impacts.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"

namespace atrest::judge {
namespace {

using verdict::Effect;
using verdict::Impact;

std::vector<Impact> MissingBlocks(const oracle::JetstreamModel& model,
                                  const scenario::Expectation& expectation,
                                  const verdict::Disk& disk) {
  std::vector<Impact> impacts;
  for (const auto& [path, size] : expectation.sizes) {
    if (!size || !path.ends_with(".blk") ||
        std::ranges::contains(disk.sizes, path, &std::pair<std::string, uint64_t>::first))
      continue;
    const std::string stream = scenario::OwnerOfFile(path).stream;
    const auto same = std::ranges::find(impacts, stream, &Impact::stream);
    if (same == impacts.end()) {
      impacts.push_back({Effect::kMessagesLost, stream, "", {}, {verdict::Bound::kOneBlock}});
      const oracle::JetstreamStream* known = model.StreamNamed(stream);
      if (known != nullptr && !known->log().all().empty())
        impacts.back().last_step = known->log().all().rbegin()->second.stored.step;
    } else {
      same->bounds.clear();
    }
  }
  return impacts;
}

// What it means if the step does not deliver a message.
Impact ImpactOfMissing(const oracle::JetstreamModel& model, const scenario::Action& action) {
  if (const auto* read = scenario::As<scenario::Read>(action))
    return {Effect::kMessagesLost, model.NameOf(read->channel)};
  if (const auto* fetch = scenario::As<scenario::Fetch>(action))
    return {Effect::kMessagesUndelivered, model.NameOf(fetch->stream), fetch->consumer};
  if (const auto* lookup = scenario::As<scenario::LookUp>(action))
    return {Effect::kMessagesNotFound, model.NameOf(lookup->stream)};
  return {};
}

}  // namespace

std::vector<Impact> ExpectedImpacts(const oracle::JetstreamModel& model,
                                    const scenario::Scenario& scenario, size_t step,
                                    const scenario::Expectation& expectation,
                                    const verdict::Outcome& outcome) {
  if (const auto* disk = std::get_if<verdict::Disk>(&outcome))
    return MissingBlocks(model, expectation, *disk);
  Impact missing = ImpactOfMissing(model, scenario.steps[step].action);
  if (missing.effect == Effect::kNone || !expectation.receives) return {};
  const auto& read = std::get<verdict::Read>(outcome);
  if (!read.error.empty())
    return {{verdict::EffectOfError(read.error), missing.stream, missing.consumer}};
  std::vector<uint64_t> wrong;
  std::set<std::string> lost;
  for (const scenario::ExpectedDelivery& expected : *expectation.receives) {
    const auto found =
        std::ranges::find(read.deliveries, expected.sequence, &verdict::Delivery::sequence);
    const auto* payload = std::get_if<std::string>(&expected.payload);
    if (found == read.deliveries.end()) {
      missing.sequences.push_back(expected.sequence);
      if (payload != nullptr) lost.insert(*payload);
    } else if (payload != nullptr && *payload != found->payload) {
      wrong.push_back(expected.sequence);
    }
  }
  std::vector<Impact> impacts;
  if (!missing.sequences.empty()) {
    // These bounds remain if the model does not know the messages.
    std::set<uint64_t> served;
    for (const verdict::Delivery& delivery : read.deliveries) served.insert(delivery.sequence);
    const auto is_lost = [&](const std::string& payload) { return lost.contains(payload); };
    scenario::MeasureLoss(scenario, served, is_lost, missing);
    impacts = model.Measured(missing);
  }
  if (wrong.empty()) return impacts;
  const oracle::JetstreamStream* stream = model.StreamNamed(missing.stream);
  impacts.push_back(stream == nullptr ? Impact{Effect::kMessagesAltered, missing.stream, "", wrong}
                                      : stream->ImpactOfWrong(read.deliveries, wrong));
  return impacts;
}

}  // namespace atrest::judge
