#include "harness/conformance/oracles/exhaustive/effects.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/enum_names.h"

namespace atrest::enumeration {
namespace {

constexpr verdict::Named<StepEffect> kEffectTexts[] = {
    {StepEffect::kStores, "stores a message"},
    {StepEffect::kClosesBlock, "closes a block"},
    {StepEffect::kShrinksBlock, "shrinks a block"},
    {StepEffect::kTrims, "leaves only the last of its messages"},
    {StepEffect::kLapses, "leaves a message to expire"},
    {StepEffect::kIsAccepted, "is accepted"},
    {StepEffect::kRestarts, "restarts the server"},
    {StepEffect::kReplaces, "replaces a message"},
    {StepEffect::kRemoves, "removes a message"},
    {StepEffect::kEvicts, "evicts a message"},
    {StepEffect::kDelivers, "delivers a message"},
    {StepEffect::kAcknowledges, "acknowledges a message"}};

// The step `compact` writes more than 2 MiB into the newest block.
constexpr uint64_t kShrunkBlockBytesMax = 500'000;

bool HasBlockEffect(StepEffect effect, const StepEvidence& evidence) {
  return std::ranges::any_of(evidence.after.blocks, [&](const auto& of_node) {
    const Gauge::Blocks& now = of_node.second;
    const auto earlier = evidence.before.blocks.find(of_node.first);
    const uint64_t newest = earlier == evidence.before.blocks.end() ? 1 : earlier->second.newest;
    if (effect == StepEffect::kClosesBlock) return now.count > 1 && now.newest > newest;
    return now.newest == newest && now.newest_bytes < kShrunkBlockBytesMax;
  });
}

bool IsRefusal(const verdict::Outcome& outcome) {
  const auto has_error = [](const auto& one) {
    if constexpr (requires { one.error; }) return !one.error.empty();
    return false;
  };
  return std::visit(has_error, static_cast<const verdict::OutcomeVariant&>(outcome));
}

// Gathers the evidence for the steps of one history from its part of the record.
class EvidenceCollector {
 public:
  EvidenceCollector(const ShortHistory& history, const ShortKind& kind)
      : steps_(history.steps.size()), limit_(kind.settings.max_messages.value_or(0)) {}

  void AddGauge(size_t taken, const Gauge& gauge) {
    if (taken < steps_.size()) steps_[taken].before = gauge;
    if (taken == 0 || steps_[taken - 1].is_gauged) return;
    steps_[taken - 1].is_gauged = true;
    steps_[taken - 1].after = gauge;
  }

  void AddStep(const RecordedStep& step) {
    if (step.owner.is_mistaken) return;
    const verdict::Outcome* const outcome = step.seen.empty() ? nullptr : &step.seen[0].outcome;
    const auto* const read = std::get_if<verdict::Read>(outcome);
    if (step.owner.step != StepOwner::kAll) {
      StepEvidence& evidence = steps_[step.owner.taken - 1];
      evidence.is_accepted = evidence.is_accepted && outcome != nullptr && !IsRefusal(*outcome);
      const bool is_listing = scenario::Is<scenario::ListStream>(step.step->action);
      if (read != nullptr && !is_listing && !read->deliveries.empty())
        evidence.has_delivered = true;
    }
    if (scenario::Is<scenario::MakeStream>(step.step->action) && step.owner.taken == 0)
      exists_ = outcome != nullptr && !IsRefusal(*outcome);
    if (const auto* const published = std::get_if<verdict::Published>(outcome))
      published_ += published->acked;
    if (!step.is_of_history && read != nullptr && scenario::Is<scenario::Read>(step.step->action) &&
        !std::exchange(has_read_, true))
      AddFirstRead(*read);
  }

  const std::vector<StepEvidence>& steps() const { return steps_; }
  bool exists() const { return exists_; }

 private:
  void AddFirstRead(const verdict::Read& read) {
    const uint64_t kept = limit_ == 0 ? published_ : std::min(published_, limit_);
    for (StepEvidence& evidence : steps_)
      evidence.has_lost_messages = read.error.empty() && read.deliveries.size() < kept;
  }

  std::vector<StepEvidence> steps_;
  uint64_t limit_;
  uint64_t published_ = 0;
  bool has_read_ = false;
  bool exists_ = true;
};

// Returns the reason for each value that has not taken effect. A setting only needs messages,
// however the server lays them out.
std::map<size_t, std::string> IdleValuesOf(const ShortHistory& history,
                                           const EvidenceCollector& collected,
                                           const Vocabulary& words) {
  std::map<size_t, std::string> idle;
  for (const auto& [value, confirmed_by] : history.values) {
    const Factor factor = words.values[value].factor;
    std::optional<bool> has_effect = collected.exists();
    bool is_accepted = collected.exists();
    if (is_accepted && confirmed_by) {
      const StepEvidence& evidence = collected.steps()[*confirmed_by];
      const bool only_stores = factor == Factor::kSetting || factor == Factor::kWay;
      const StepEffect effect = words.steps[history.steps[*confirmed_by]].effect;
      has_effect = HasTakenEffect(only_stores ? StepEffect::kStores : effect, evidence);
      is_accepted = evidence.is_accepted;
    }
    if (!has_effect) idle[value] = "the target hides its effect";
    if (has_effect == false) idle[value] = is_accepted ? "it had no effect" : "it was rejected";
  }
  return idle;
}

void CountHistory(const ShortHistory& history, const std::vector<StepEvidence>& evidence,
                  const Vocabulary& words, verdict::Effects& effects) {
  bool is_idle = false;
  bool is_confirmed = true;
  bool has_written = false;
  for (size_t at = 0; at < history.steps.size(); ++at) {
    const ShortStep& step = words.steps[history.steps[at]];
    const std::optional<bool> has_effect = HasTakenEffect(step.effect, evidence[at]);
    is_idle = is_idle || !has_effect.value_or(true);
    is_confirmed = is_confirmed && has_effect.has_value();
    if (has_written || !NeedsMessage(step.effect)) {
      verdict::StepCounts& counts = effects.steps[step.name];
      counts.effect = verdict::NameIn(kEffectTexts, step.effect);
      ++counts.taken;
      if (!has_effect) ++counts.unconfirmed;
      if (has_effect.value_or(false)) ++counts.effective;
    }
    has_written = has_written || step.role == StepRole::kWrites;
  }
  if (!is_idle) ++(is_confirmed ? effects.effective : effects.unconfirmed);
  auto& named = is_idle ? effects.idle_histories : effects.unconfirmed_histories;
  if ((is_idle || !is_confirmed) && named.size() < verdict::Effects::kNamedMax)
    named.push_back(Describe(history, words));
}

}  // namespace

std::optional<bool> HasTakenEffect(StepEffect effect, const StepEvidence& evidence) {
  using enum StepEffect;
  if (!evidence.is_accepted) return false;
  if (effect == kIsAccepted || effect == kRestarts) return true;
  if (effect == kDelivers || effect == kAcknowledges) return evidence.has_delivered;
  if (effect == kEvicts) return evidence.has_lost_messages;
  if (effect == kStores && !evidence.is_gauged) return true;
  if (!evidence.before.messages || !evidence.after.messages) return std::nullopt;
  const uint64_t before = *evidence.before.messages;
  const uint64_t after = *evidence.after.messages;
  if (effect == kRemoves) return after < before;
  if (effect == kTrims) return after == 1;
  if (effect == kReplaces) return after > 0 && after <= before;
  if (effect == kStores || effect == kLapses || after == 0) return after > 0;
  if (evidence.after.blocks.empty()) return std::nullopt;
  return HasBlockEffect(effect, evidence);
}

void CountEffects(const StoreBench& store, const CourseRecord& record, verdict::Effects& effects,
                  PairCount& pairs) {
  for (const ShortStep& step : store.words.steps) {
    if (step.role != StepRole::kPrepares && step.is_enumerated)
      effects.steps[step.name].effect = verdict::NameIn(kEffectTexts, step.effect);
  }
  std::vector<EvidenceCollector> collectors;
  collectors.reserve(store.histories.size());
  for (const ShortHistory& history : store.histories)
    collectors.emplace_back(history, store.words.kinds[history.kind]);
  for (const RecordedStep* step : record.gauges)
    collectors[step->owner.history].AddGauge(step->owner.taken, step->gauge.value_or(Gauge()));
  for (const RecordedStep* step : record.steps) {
    if (step->owner.history != StepOwner::kAll) collectors[step->owner.history].AddStep(*step);
  }
  for (size_t index = 0; index < collectors.size(); ++index) {
    const ShortHistory& history = store.histories[index];
    CountHistory(history, collectors[index].steps(), store.words, effects);
    pairs.Add(history, IdleValuesOf(history, collectors[index], store.words));
  }
}

}  // namespace atrest::enumeration
