#include "harness/conformance/oracles/jetstream/state_findings.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/conformance/oracles/model/jetstream/definitions.h"
#include "harness/scenario/verdict/identity.h"

namespace atrest::judge {
namespace {

using verdict::Check;
using verdict::Effect;
using verdict::Impact;

bool TakesMessages(Effect effect) {
  return effect == Effect::kMessagesLost || effect == Effect::kMessagesAltered ||
         effect == Effect::kMessagesRepeated || effect == Effect::kSequenceReused;
}

// Whether harm to the same stream accounts for what a state check has seen, whatever its sequences.
bool Explains(const Impact& cause, const verdict::Finding& finding) {
  const Impact& seen = finding.impacts.front();
  if (cause.effect == Effect::kStreamLost || cause.effect == Effect::kStreamUnavailable)
    return true;
  if (seen.effect == Effect::kStreamLost) return false;
  if (seen.effect == Effect::kConsumerLost || finding.check == Check::kDefinitions)
    return cause.effect == Effect::kConsumerLost && cause.consumer == seen.consumer;
  const bool is_of_messages = TakesMessages(cause.effect) || cause.effect == Effect::kMessagesBack;
  if (verdict::IsLoss(seen))
    return TakesMessages(cause.effect) && (cause.sequences.empty() || seen.sequences.empty());
  if (is_of_messages) return true;
  // A consumer or a lookup that goes wrong changes no number of the stream.
  return (!cause.consumer.empty() && cause.consumer == seen.consumer) ||
         (cause.effect == Effect::kConsumerLost && seen.consumer.empty());
}

bool FollowsFrom(const std::vector<Impact>& harm, const verdict::Finding& finding) {
  const Impact& seen = finding.impacts.front();
  std::set<uint64_t> reported;
  for (const Impact& cause : harm) {
    if (cause.stream != seen.stream) continue;
    if (Explains(cause, finding)) return true;
    if (cause.effect != Effect::kMessagesBack)
      reported.insert(cause.sequences.begin(), cause.sequences.end());
  }
  return !seen.sequences.empty() && std::ranges::includes(reported, seen.sequences);
}

}  // namespace

void StateFindings::Add(Found found) {
  if (found.finding.impacts.empty()) found.finding.impacts.emplace_back();
  if (found.finding.symptom == oracle::kUnreadStateSymptom)
    return unread_.push_back(std::move(found.finding));
  // The model reports each of these only once.
  if (found.finding.check == Check::kDefinitions) return held_.push_back(std::move(found));
  const verdict::Impact& impact = found.finding.impacts.front();
  // The same harm shows in every later reading, and makes the stream's numbers wrong.
  const bool is_repeated = std::ranges::any_of(held_, [&](const Found& other) {
    const verdict::Impact& earlier = other.finding.impacts.front();
    if (earlier.stream != impact.stream) return false;
    if (impact.effect == verdict::Effect::kWrongNumber && earlier.effect != impact.effect)
      return true;
    return other.finding.symptom == found.finding.symptom && earlier.effect == impact.effect &&
           earlier.consumer == impact.consumer &&
           std::ranges::includes(earlier.sequences, impact.sequences);
  });
  if (!is_repeated) held_.push_back(std::move(found));
}

void StateFindings::NoteOther(const verdict::Finding& finding) {
  if (finding.level == verdict::Level::kMust) NoteListed(finding);
}

void StateFindings::NoteListed(const verdict::Finding& finding) {
  for (const verdict::Impact& impact : finding.impacts) {
    if (impact.effect == verdict::Effect::kNone) continue;
    harm_.push_back(impact);
    if (!finding.is_layout) certain_harm_.push_back(impact);
  }
}

std::vector<Found> StateFindings::Take() {
  const auto confirm = [&](const verdict::Finding& finding) {
    if (FollowsFrom(harm_, finding) && !FollowsFrom(certain_harm_, finding))
      confirmed_.insert(finding.impacts.front().stream);
  };
  std::ranges::for_each(held_, confirm, &Found::finding);
  std::ranges::for_each(unread_, confirm);
  std::erase_if(held_, [&](const Found& found) { return FollowsFrom(harm_, found.finding); });
  for (Found& found : held_) {
    verdict::Finding& finding = found.finding;
    if (std::ranges::contains(harm_, finding.impacts.front().stream, &Impact::stream) &&
        !MayBeConsequence(finding.check))
      finding.check = Check::kHiddenHarm;
  }
  // Causes come before what they may explain.
  std::ranges::stable_sort(held_, {},
                           [](const Found& it) { return MayBeConsequence(it.finding.check); });
  std::vector<Found> taken;
  for (Found& found : std::exchange(held_, {})) {
    const bool is_late = MayBeConsequence(found.finding.check);
    if (is_late && FollowsFrom(harm_, found.finding)) continue;
    // A consumer that was created again can be lost again, and for another reason.
    if (!is_late || found.finding.impacts.front().effect != Effect::kConsumerLost)
      NoteOther(found.finding);
    taken.push_back(std::move(found));
  }
  std::ranges::stable_sort(taken, verdict::IsGraver, &Found::finding);
  return taken;
}

std::string StateFindings::WhyUnread() const {
  const auto unread = std::ranges::find_if(
      unread_, [&](const verdict::Finding& finding) { return !FollowsFrom(harm_, finding); });
  return unread == unread_.end() ? "" : unread->message;
}

}  // namespace atrest::judge
