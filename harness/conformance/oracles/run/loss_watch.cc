#include "harness/conformance/oracles/run/loss_watch.h"

#include <algorithm>
#include <map>
#include <optional>

#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::runner {
namespace {

using Keys = std::map<std::string, std::string>;

// A delay lets messages expire, and keeps copies back for longer than any step waits.
bool DependsOnTime(const scenario::Scenario& scenario, const std::string& stream) {
  return std::ranges::any_of(scenario.steps, [&](const scenario::Step& step) {
    if (const auto* start = scenario::As<scenario::Start>(step.action))
      return start->settings.max_age_ms || start->settings.max_inactivity_ms;
    const scenario::MakeStream* config = scenario::As<scenario::UpdateStream>(step.action);
    if (config == nullptr) config = scenario::As<scenario::MakeStream>(step.action);
    return config != nullptr && config->stream == stream &&
           (config->max_age_ms != 0 || config->allow_ttl || config->delete_marker_ms != 0 ||
            config->allow_schedules || config->mirror || !config->sources.empty());
  });
}

bool UsesConsumer(const scenario::Action& action, const std::string& consumer) {
  if (const auto* overlap = scenario::As<scenario::Overlap>(action))
    return std::ranges::contains(overlap->readers, consumer, &scenario::Overlap::Reader::consumer);
  const auto names_it = [&](const auto& step) {
    if constexpr (requires { step.consumer; }) return step.consumer == consumer;
    return false;
  };
  const auto* step = std::get_if<scenario::JetstreamStep>(&action);
  return step != nullptr && std::visit(names_it, *step);
}

// Returns nothing if the target gives no answer.
std::optional<verdict::Read> ReadAfterPause(driver::Driver& target, const scenario::Action& read,
                                            const Keys& keys) {
  constexpr int64_t kSettlingMs = 2'000;
  if (!driver::Do(target, scenario::Wait{kSettlingMs}, keys).ok()) return std::nullopt;
  const auto seen = driver::Do(target, read, keys);
  const auto* answer = seen.ok() ? std::get_if<verdict::Read>(&seen.value().outcome) : nullptr;
  return answer == nullptr ? std::nullopt : std::optional(*answer);
}

// A cluster goes on listing a consumer that no node can open, so nobody answers for it. The same
// happens during an election, but not for this long while the consumer's stream is served.
bool StaysLost(driver::Driver& target, const std::string& stream, const std::string& consumer,
               const Keys& keys) {
  constexpr int kQuestionsMax = 3;
  for (int i = 0; i < kQuestionsMax; ++i) {
    const auto fetched = ReadAfterPause(target, scenario::Fetch{stream, consumer, 1}, keys);
    if (!fetched || fetched->error.empty()) return false;
    if (verdict::EffectOfError(fetched->error) != verdict::Effect::kNone) return true;
    const auto read =
        ReadAfterPause(target, scenario::Read{stream, scenario::From::kLast, 0, 1}, keys);
    if (!read || !read->error.empty()) return false;
  }
  return true;
}

}  // namespace

void LossWatch::Observe(const scenario::Step& step, const std::vector<verdict::Finding>& losses) {
  using verdict::Effect;
  if (const auto* use = scenario::As<scenario::UseAccount>(step.action)) account_ = use->account;
  if (const auto* made = scenario::As<scenario::MakeStream>(step.action))
    gone_.erase({scenario::QualifiedStream(account_, made->stream), ""});
  if (const auto* made = scenario::As<scenario::MakeConsumer>(step.action))
    gone_.erase({scenario::QualifiedStream(account_, made->stream), made->consumer});
  for (const verdict::Finding& finding : losses) {
    for (const verdict::Impact& loss : finding.impacts) {
      if (loss.effect == Effect::kStreamLost || loss.effect == Effect::kConsumerLost)
        gone_.emplace(loss.stream, loss.consumer);
      if (loss.effect == Effect::kMessagesLost) thinned_.insert(loss.stream);
      if (loss.effect == Effect::kMessagesBack) crowded_.insert(loss.stream);
      if (verdict::IsLoss(loss) && !lasting_.contains(finding.step) && Lasts(loss))
        lasting_.insert(finding.step);
    }
  }
  if (const auto* read = scenario::As<scenario::Read>(step.action))
    crowded_.erase(scenario::QualifiedStream(account_, read->channel));
}

bool LossWatch::MayHang(const scenario::Action& action) const {
  const auto* fetch = scenario::As<scenario::Fetch>(action);
  return fetch != nullptr && thinned_.contains(scenario::QualifiedStream(account_, fetch->stream));
}

// A cluster's driver also waits for the cluster to settle before it sends a request.
bool LossWatch::Lasts(const verdict::Impact& loss) {
  if (target_.Disturbance().empty() && !target_.LostLeaderUnasked()) return true;
  const std::string stream = loss.stream.substr(loss.stream.find('/') + 1);
  if (loss.stream != scenario::QualifiedStream(account_, stream)) return false;
  if (stream.empty()) return false;
  if (loss.effect == verdict::Effect::kConsumerLost) {
    return scenario::IsOfJetstream(scenario_) &&
           StaysLost(target_, stream, loss.consumer, scenario_.keys);
  }
  const auto read = ReadAfterPause(target_, scenario::Read{stream}, scenario_.keys);
  if (!read) return false;
  if (!read->error.empty()) return verdict::EffectOfError(read->error) != verdict::Effect::kNone;
  std::set<uint64_t> delivered;
  for (const verdict::Delivery& delivery : read->deliveries) delivered.insert(delivery.sequence);
  return !std::ranges::includes(delivered, loss.sequences) && !DependsOnTime(scenario_, stream);
}

bool LossWatch::Prevents(size_t index) const {
  const scenario::Action& action = scenario_.steps[index].action;
  if (MayHang(action)) return true;
  // These steps describe a loss or repair it.
  if ((gone_.empty() && crowded_.empty()) || !scenario::IsOfJetstream(scenario_) ||
      scenario::Is<scenario::Read, scenario::Fetch, scenario::MakeStream>(action))
    return false;
  const std::vector<scenario::StepResult> results(index + 1, {scenario::StepResult::Kind::kRight});
  verdict::Event event = scenario::FactsOf(scenario_, results).events.back();
  for (const std::string& stream : crowded_) {
    const verdict::Facts& facts = event.streams[stream];
    if (facts.contains("publish") &&
        (facts.contains("total_limit") || facts.contains("subject_limit")))
      return true;
  }
  return std::ranges::any_of(gone_, [&](const auto& names) {
    const auto& [stream, consumer] = names;
    const verdict::Facts& facts = event.streams[stream];
    if (stream.empty() || !facts.contains(scenario::KindOf(action).name)) return false;
    if (consumer.empty()) return true;
    return !scenario::Is<scenario::MakeConsumer>(action) &&
           (facts.contains("interest") || UsesConsumer(action, consumer));
  });
}

}  // namespace atrest::runner
