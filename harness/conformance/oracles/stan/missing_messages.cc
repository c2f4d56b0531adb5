#include "harness/conformance/oracles/stan/missing_messages.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/model/inactivity.h"
#include "harness/conformance/oracles/stan/channel_survey.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/overlap.h"

namespace atrest::judge {

using oracle::ListedAnswer;
using scenario::As;

scenario::Start WithoutIdleLimits(scenario::Start start, const scenario::Scenario& scenario) {
  constexpr uint64_t kRecordOverheadMax = 2'000;
  uint64_t bytes = 0;
  int64_t ms = oracle::kStepsMsMax;
  for (const scenario::Step& step : scenario.steps) {
    if (scenario::Is<scenario::UseGolden>(step.action) || scenario::IsRaw(step.action))
      return start;
    if (const auto* wait = As<scenario::Wait>(step.action)) ms += wait->ms;
    for (const scenario::Publish& publish : scenario::PublishesOf(step.action)) {
      for (const std::string& payload : publish.payloads)
        bytes += payload.size() + kRecordOverheadMax;
    }
  }
  scenario::Settings& settings = start.settings;
  if (settings.max_bytes == 0 || settings.max_bytes > bytes) settings.max_bytes.reset();
  for (std::optional<int64_t>* limit : {&settings.max_age_ms, &settings.max_inactivity_ms}) {
    if (*limit == 0 || *limit > ms) limit->reset();
  }
  return start;
}

std::optional<verdict::Finding> MissingMessages::Observe(const scenario::Action& action,
                                                         const verdict::Outcome& outcome,
                                                         ListedAnswer listed,
                                                         const ChannelSurvey& survey) {
  if (const auto* read = As<scenario::Read>(action))
    return Judge(*read, std::get<verdict::Read>(outcome), listed, survey);
  if (scenario::Is<scenario::Stop, scenario::Kill>(action)) subscriptions_.clear();
  if (const auto* request = As<scenario::Subscribe>(action)) {
    subscriptions_.erase(request->name);
    if (std::get<verdict::Answered>(outcome).error.empty()) Subscribe(*request);
  }
  const auto* receive = As<scenario::Receive>(action);
  const auto found = subscriptions_.find(receive == nullptr ? "" : receive->subscription);
  if (found == subscriptions_.end()) return std::nullopt;
  const auto& received = std::get<verdict::Read>(outcome);
  if (!received.error.empty()) return std::nullopt;
  auto& [read, seen] = found->second;
  seen.deliveries.insert(seen.deliveries.end(), received.deliveries.begin(),
                         received.deliveries.end());
  return Judge(read, seen, listed, survey);
}

// kept_state.h follows durable subscriptions. The members of a group share their messages, manual
// acknowledgements hold them back, and in a cluster an open subscription may get them late.
void MissingMessages::Subscribe(const scenario::Subscribe& request) {
  using scenario::From;
  if (!request.durable.empty() || !request.queue.empty() || request.manual_acks ||
      request.from == From::kTimeDelta || scenario_.cluster)
    return;
  scenario::Read read{request.channel, request.from, request.sequence};
  if (request.from == From::kNew || request.from == From::kLast) {
    const auto channel = model_.history().find(request.channel);
    const bool is_empty = channel == model_.history().end() || channel->second.empty();
    read.from = From::kSequence;
    read.sequence = is_empty ? 0 : channel->second.rbegin()->first;
    if (request.from == From::kNew) ++read.sequence;
  }
  subscriptions_[request.name] = {std::move(read)};
}

std::optional<verdict::Finding> MissingMessages::Judge(const scenario::Read& read,
                                                       const verdict::Read& seen,
                                                       ListedAnswer listed,
                                                       const ChannelSurvey& survey) {
  if (listed == ListedAnswer::kDeliveries) model_.Waive(read, seen);
  if (listed != ListedAnswer::kNone) return std::nullopt;
  const oracle::Shortfall shortfall = model_.ShortfallOf(read, seen);
  if (read.from == scenario::From::kFirst && seen.deliveries.size() < read.max)
    open_channels_.erase(read.channel);
  if (shortfall.is_open) open_channels_.insert(read.channel);
  if (shortfall.owed.empty()) return std::nullopt;

  std::vector<verdict::Impact> impacts = survey.HarmIn(read, seen);
  if (impacts.empty())
    impacts = {{verdict::Effect::kMessagesLost, read.channel, "", shortfall.owed}};
  const size_t more = shortfall.owed.size() - 1;
  const std::string record = read.channel + ":" + std::to_string(shortfall.owed.front());
  const std::string missing = record + (more == 0 ? "" : " and " + std::to_string(more) + " more");
  return verdict::Finding{
      .oracle = verdict::Oracle::kModel,
      .check = verdict::Check::kChannels,
      .requirement = shortfall.is_plaintext ? "A-kept-after-enabling" : "A-kept",
      .message = "acknowledged and not delivered: " + missing,
      .expected = "every acknowledged message that the present key should open",
      .seen = missing + (more == 0 ? " was" : " were") + " not delivered",
      .symptom = "is not delivered",
      .harm = verdict::Harm::kLoss,
      .record = record,
      .impacts = std::move(impacts)};
}

}  // namespace atrest::judge
