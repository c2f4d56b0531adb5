#include "harness/conformance/oracles/jetstream/survey.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/conformance/oracles/jetstream/expected_impacts.h"
#include "harness/conformance/oracles/jetstream/state_findings.h"
#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/scenario/kinds.h"

namespace atrest::judge {

StreamSurvey::StreamSurvey(oracle::JetstreamModel& model) : model_(model) {}
StreamSurvey::~StreamSurvey() = default;

std::vector<verdict::Finding> StreamSurvey::Follow(size_t index, const scenario::Action& action,
                                                   const verdict::Observation& seen,
                                                   const std::string& node,
                                                   oracle::ListedAnswer listed) {
  constexpr size_t kFindingsMax = 500;
  const bool is_damage = std::holds_alternative<scenario::Tamper>(action);
  if (is_damage && !model_.is_silent())
    undamaged_ = std::make_unique<oracle::JetstreamModel>(model_);
  model_.set_step(index);
  std::vector<verdict::Finding> found = model_.Observe(action, seen, node, listed);
  if (!model_.is_silent()) undamaged_.reset();
  if (is_damage) return found;
  const auto* read = std::get_if<scenario::Read>(&action);
  if (read != nullptr && read->from == scenario::From::kFirst && read->max == UINT64_MAX) {
    reads_.push_back({index, model_.NameOf(read->channel)});
    for (const verdict::Delivery& delivery : std::get<verdict::Read>(seen.outcome).deliveries)
      reads_.back().delivered.insert(delivery.sequence);
  }
  if (undamaged_) undamaged_->set_step(index);
  for (verdict::Finding finding :
       undamaged_ ? undamaged_->Observe(action, seen, node, listed) : found) {
    finding.step = index;
    if (finding.level == verdict::Level::kInfo) continue;
    if (StateFindings::Takes(finding)) continue;  // The judge adds those that it reports.
    if (finding.oracle == verdict::Oracle::kModel && findings().size() < kFindingsMax)
      Add(std::move(finding));
  }
  return found;
}

void StreamSurvey::Measure(verdict::Finding& finding) const {
  if (verdict::HasEffect(finding)) finding.impacts = informed().Measured(finding.impacts.front());
}

// The model knows more than an expectation, so its own objections to the step come first.
std::vector<verdict::Impact> StreamSurvey::ImpactsOf(size_t index,
                                                     const scenario::Scenario& scenario,
                                                     const scenario::Expectation& expectation,
                                                     const verdict::Outcome& outcome) const {
  std::vector<verdict::Impact> impacts;
  for (const verdict::Finding& finding : findings()) {
    if (finding.step == index)
      impacts.insert(impacts.end(), finding.impacts.begin(), finding.impacts.end());
  }
  return impacts.empty() ? ExpectedImpacts(informed(), scenario, index, expectation, outcome)
                         : impacts;
}

// The harm that confirms `open`, up to the next read of its whole stream.
const verdict::Impact* StreamSurvey::LaterImpact(size_t step, const verdict::Impact& open) const {
  using verdict::Effect;
  const auto read = std::ranges::find_if(reads_, [&](const WholeRead& each) {
    return each.step > step && each.stream == open.stream;
  });
  const Effect effect = open.effect == Effect::kMessagesBack ? open.effect : Effect::kMessagesLost;
  for (const verdict::Finding& later : findings()) {
    if (later.step <= step || (read != reads_.end() && later.step > read->step)) continue;
    for (const verdict::Impact& impact : later.impacts) {
      if (impact.effect == effect && impact.stream == open.stream && !impact.sequences.empty() &&
          std::ranges::includes(impact.sequences, open.sequences))
        return &impact;
    }
  }
  return nullptr;
}

void StreamSurvey::Resolve(verdict::Finding& finding) const {
  using verdict::Effect;
  if (finding.impacts.empty()) return;
  verdict::Impact& open = finding.impacts.front();
  if (open.effect == Effect::kMessagesRepeated && finding.seen.empty() && !open.sequences.empty()) {
    finding.seen = "the stream " + open.stream +
                   " has stored messages a second time, from sequence " +
                   std::to_string(open.sequences.front()) + " on";
  }
  const bool is_miscount = open.effect == Effect::kMessagesBack && open.sequences.empty();
  if (open.effect != Effect::kMessagesNotFound && !is_miscount) return;
  if (const verdict::Impact* later = LaterImpact(finding.step, open)) {
    open = *later;
    return;
  }
  const bool is_readable = std::ranges::any_of(reads_, [&](const WholeRead& read) {
    return read.step > finding.step && read.stream == open.stream &&
           std::ranges::includes(read.delivered, open.sequences);
  });
  if (!is_readable || open.sequences.empty()) return;
  open.effect = Effect::kWrongAnswer;
  if (finding.impacts.size() == 1) finding.harm = verdict::Harm::kNone;
  const size_t more = open.sequences.size() - 1;
  finding.seen = "a wrong answer, but no loss: the request missed " + open.stream + ":" +
                 std::to_string(open.sequences.front()) +
                 (more == 0 ? "" : " and " + std::to_string(more) + " more") +
                 ", which a read still delivers";
}

std::vector<scenario::Step> StreamSurvey::Reads() const {
  std::vector<scenario::Step> steps;
  for (const oracle::StoredStream& stream : informed().Stored()) {
    steps.push_back({"", scenario::UseAccount{stream.account}});
    steps.push_back({"", scenario::Read{stream.name}});
    for (const auto& [consumer, acknowledged] : stream.consumers)
      steps.push_back({"", scenario::Fetch{stream.name, consumer}});
  }
  return steps;
}

std::vector<scenario::Step> StreamSurvey::Plan(const scenario::Scenario& scenario,
                                               const verdict::History& history) const {
  std::vector<scenario::Step> reads = Reads();
  if (reads.empty()) return {};
  const scenario::Step* right_start = nullptr;  // The latest start, if it could read every stream,
  const scenario::Step* fallback = nullptr;     // and otherwise the latest that could.
  bool runs = false;
  for (size_t i = 0; i < history.events.size(); ++i) {
    const verdict::Event& event = history.events[i];
    const scenario::Step& step = scenario.steps[i];
    if (scenario::Is<scenario::Stop, scenario::Kill>(step.action)) runs = false;
    if (!scenario::Is<scenario::Start>(step.action)) continue;
    runs = !event.facts.contains("failed");
    const bool reads_all = std::ranges::none_of(
        event.streams, [](const auto& stream) { return stream.second.contains("unreadable"); });
    right_start = reads_all ? &step : nullptr;
    if (reads_all) fallback = runs ? &step : nullptr;
  }
  if (runs && right_start != nullptr) return reads;
  if (scenario.cluster || fallback == nullptr) return {};
  std::vector<scenario::Step> steps;
  if (runs) steps.push_back({"", scenario::Stop{}});
  steps.push_back({"", fallback->action});
  std::ranges::move(reads, std::back_inserter(steps));
  steps.push_back({"", scenario::Stop{}});
  return steps;
}

}  // namespace atrest::judge
