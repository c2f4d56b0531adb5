// Passes the readings of a server's state to the streams that they concern.
#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "harness/scenario/kinds.h"

namespace atrest::oracle {
namespace {

Finding StateUnchecked(const std::string& sentence) {
  Finding finding = Unchecked(sentence);
  finding.check = verdict::Check::kReportedState;
  return finding;
}

}  // namespace

void JetstreamModel::ReportState(const std::string& stream,
                                 const std::vector<Objection>& objections,
                                 const char* requirement) {
  for (const Objection& objection : objections) {
    Report(Change::kNone, objection, stream);
    Finding& finding = findings_.back();
    if (finding.impacts.front().effect == verdict::Effect::kWrongNumber)
      finding.requirement = kRightNumbers;
    if (requirement != nullptr) finding.requirement = requirement;
    if (!MayBeConsequence(finding.check)) finding.check = verdict::Check::kReportedState;
    finding.place = kReportedState;
  }
}

void JetstreamModel::NoteChanges(const scenario::Action& action) {
  const bool writes = scenario::Is<scenario::Publish, scenario::MqttPublish, scenario::PutObject,
                                   scenario::RemoveObject, scenario::RemoveMessages,
                                   scenario::Purge, scenario::UpdateStream>(action);
  const bool consumes =
      scenario::Is<scenario::Fetch, scenario::AckFetched, scenario::MakeConsumer,
                   scenario::RemoveConsumer, scenario::ResetConsumer, scenario::MakeStream>(action);
  for (auto& [key, held] : contents_.streams) {
    const scenario::MakeStream& config = held.stream.config();
    const bool has_timers = config.max_age_ms != 0 || config.allow_ttl || config.allow_schedules;
    if (writes || has_timers ||
        (consumes && config.retention != scenario::MakeStream::Retention::kLimits))
      held.stream.NoteChange(now_);
  }
}

void JetstreamModel::JudgeState(const verdict::ServerState& state) {
  if (is_silent_ || is_interrupted_) return;
  for (const verdict::StreamReading& outline : state.outlines) JudgeDefinitions(outline);
  for (verdict::StreamReading reading : state.streams) {
    JudgeDefinitions(reading);
    Held* held = Find({account_, reading.stream});
    if (held == nullptr || held->access != Access::kReadable) continue;
    if (!reading.error.empty()) {
      if (verdict::EffectOfError(reading.error) == verdict::Effect::kNone)
        findings_.push_back(StateUnchecked("The server did not report the state of a stream."));
      continue;
    }
    // Other streams may write to it at any time, so the doubt that this causes must not last.
    std::optional<JetstreamStream> copy;
    JetstreamStream& stream =
        held->stream.HasArrivals() ? copy.emplace(held->stream) : held->stream;
    CatchUp(account_, stream);
    stream.MakeRoomForArrivals();
    if (MayBeMirrored(reading.stream))
      std::erase_if(reading.counts, [](const auto& count) { return count.is_direct; });
    ReportState(stream.name(), stream.JudgeState(std::move(reading)));
  }
}

// A server need not accept damage, so a damaged stream may be absent or refuse messages.
void JetstreamModel::JudgeService(verdict::StreamReading reading) {
  const std::string name = NameOf(reading.stream);
  for (const std::string& sentence : reading.unchecked)
    findings_.push_back(StateUnchecked(sentence));
  if (contents_.damaged.contains({account_, reading.stream})) {
    std::erase_if(reading.probes,
                  [](const auto& it) { return !it.error.empty() || !it.origin.empty(); });
    return ReportState(name, FailedProbesIn(reading, name), kGoesOn);
  }
  Held* held = Prepare(reading.stream);
  if (held == nullptr || !IsServed(1)) return;
  const JetstreamStream& stream = held->stream;
  if (!reading.error.empty()) {
    const verdict::Effect effect = verdict::EffectOfError(reading.error);
    Objection failure = AboutStream(name, "cannot be checked", ": " + reading.error);
    failure.evidence = reading.error;
    failure.impacts = stream.ImpactsOf(effect);
    return ReportState(name, {failure});
  }
  if (!reading.is_whole)
    findings_.push_back(StateUnchecked(
        "A stream kept changing, so its numbers were not compared with its messages."));
  const StoredStream stored = stream.StoredIn(account_);
  for (const auto& [consumer, acknowledged] : stored.consumers) {
    if (std::ranges::contains(reading.consumers, consumer, &verdict::ConsumerReading::name))
      continue;
    Objection loss = AboutConsumer(consumer, name, "is not listed");
    loss.impacts = {{verdict::Effect::kConsumerLost, name, consumer}};
    ReportState(name, {loss});
  }
  ReportState(name, DisagreementsIn(reading, name));
  if (has_missed_origin_)
    std::erase_if(reading.probes, [](const auto& probe) { return !probe.origin.empty(); });
  ReportState(name, stream.JudgeProbes(std::move(reading)), kGoesOn);
}

void JetstreamModel::Follow(const scenario::CheckState& step, const verdict::ServerState* state) {
  if (state == nullptr || is_interrupted_) {
    findings_.push_back(StateUnchecked("A check_state step met a server that had not settled."));
  } else {
    for (const verdict::StreamReading& reading : state->streams) JudgeService(reading);
  }
  if (!step.write) return;
  // The new messages also reach origins, copies and the streams that capture republished ones.
  for (auto next = contents_.streams.begin(); next != contents_.streams.end();) {
    auto& [key, held] = *next++;
    if (key.first != account_) continue;
    step.stream.empty() || key.second == step.stream ? Forget(held) : held.stream.AllowMore();
  }
}

std::vector<scenario::Action> JetstreamModel::StateChecks() const {
  if (is_silent_ || is_interrupted_) return {};
  std::map<std::string, std::vector<scenario::Action>> by_account;
  for (const StreamKey& key : contents_.damaged) by_account[key.first];
  for (const auto& [key, held] : contents_.streams) {
    if (held.access != Access::kReadable) return {};
    std::vector<scenario::Action>& waits = by_account[key.first];
    const JetstreamStream& stream = held.stream;
    const std::optional<uint64_t> count = stream.EventualCount();
    const bool has_timers = stream.config().max_age_ms != 0 || stream.config().allow_ttl ||
                            stream.config().allow_schedules;
    if (count && has_timers && stream.Origins().empty())
      waits.emplace_back(scenario::AwaitStream{key.second, count});
  }
  std::vector<scenario::Action> actions;
  for (const auto& [account, waits] : by_account) {
    if (!accounts_.contains(account)) continue;
    actions.emplace_back(scenario::UseAccount{account});
    actions.insert(actions.end(), waits.begin(), waits.end());
    actions.emplace_back(scenario::CheckState{.write = true});
  }
  return actions;
}

}  // namespace atrest::oracle
