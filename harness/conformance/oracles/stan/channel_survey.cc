#include "harness/conformance/oracles/stan/channel_survey.h"

#include <algorithm>

#include "harness/scenario/kinds.h"

namespace atrest::judge {
namespace {

using verdict::Effect;

std::string DurableName(const scenario::Subscribe& durable) {
  return (durable.queue.empty() ? durable.client : durable.queue) + "/" + durable.durable;
}

void NameChannel(const std::string& channel, verdict::Impact& impact) {
  impact.stream = channel;
  if (std::ranges::any_of(channel, [](char c) { return (c & 0x80) != 0; }))
    impact.bounds.insert(verdict::Bound::kNonAsciiName);
}

std::string DescribeChannelHarm(const verdict::Impact& impact) {
  constexpr verdict::Named<Effect> kPhrases[] = {
      {Effect::kMessagesLost, "acknowledged messages are lost"},
      {Effect::kMessagesBack, "removed messages are back"},
      {Effect::kMessagesAltered, "messages are not as they were published"},
      {Effect::kSequenceReused, "sequences are used again"},
      {Effect::kConsumerRewound, "a durable subscription gets acknowledged messages again"}};
  const size_t more = impact.sequences.size() - 1;
  return verdict::NameIn(kPhrases, impact.effect) + (": " + impact.stream) + ":" +
         std::to_string(impact.sequences.front()) +
         (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

}  // namespace

void ChannelSurvey::Adopt(const std::vector<scenario::KnownMessage>& messages) {
  for (const scenario::KnownMessage& known : messages) {
    channels_[known.channel].Add(
        {.sequence = known.sequence, .key = known.key.value_or(""), .is_owed = known.certain},
        known.payload);
  }
}

void ChannelSurvey::BeforeTampering() {
  untampered_ = ChannelsIn(target_.files(), target_.directory());
}

std::vector<verdict::Finding> ChannelSurvey::Observe(size_t index, const scenario::Action& action,
                                                     const verdict::Observation& seen,
                                                     const std::string&) {
  using scenario::As;
  step_ = index;
  impacts_.clear();
  is_silent_ = is_silent_ || scenario::IsRaw(action);
  if (is_silent_) return {};
  if (const auto* start = As<scenario::Start>(action)) {
    Follow(start->settings, std::get<verdict::Started>(seen.outcome).ok);
  } else if (scenario::Is<scenario::Stop, scenario::Kill>(action)) {
    EndRun(scenario::Is<scenario::Stop>(action) && !is_disturbed_);
  } else if (scenario::Is<scenario::Tamper>(action)) {
    StoredChannels tampered = ChannelsIn(target_.files(), target_.directory());
    for (const auto& [name, stored] : tampered) channels_[name];
    for (auto& [name, ledger] : channels_) ledger.NoteTampering(untampered_[name], tampered[name]);
  } else if (const auto* database = As<scenario::Database>(action)) {
    using Does = scenario::Database::Does;
    is_disturbed_ = database->does != Does::kExecute && database->does != Does::kStart;
  } else if (scenario::Is<scenario::Interrupt>(action)) {
    is_disturbed_ = true;
  } else if (settings_.store == "memory") {
    return {};
  } else if (const auto* publish = As<scenario::Publish>(action)) {
    Follow(*publish, std::get<verdict::Published>(seen.outcome));
  } else if (const auto* read = As<scenario::Read>(action)) {
    Follow(*read, std::get<verdict::Read>(seen.outcome));
  } else if (const auto* step = std::get_if<scenario::ClientStep>(&action)) {
    Follow(*step, seen.outcome);
  }
  return {};
}

void ChannelSurvey::Follow(const scenario::Settings& settings, bool has_started) {
  settings_ = settings;
  mode_ = oracle::ModeOf(settings, keys_);
  runs_ = has_started_ = has_started;
  if (!has_started || settings.store == "memory") return;
  is_silent_ = mode_.encryption == oracle::IdealMode::Encryption::kUnknown || settings.partition;
  for (auto& [name, channel] : channels_) ApplyLimits(channel);
}

void ChannelSurvey::ApplyLimits(ChannelLedger& channel) const {
  if (mode_.other_limits) {
    channel.OweNothing(settings_.max_inactivity_ms || !settings_.channels.empty() ||
                       settings_.config || !settings_.arguments.empty());
  }
  if (mode_.max_messages > 0) channel.KeepNewest(mode_.max_messages);
}

void ChannelSurvey::Follow(const scenario::Publish& publish, const verdict::Published& published) {
  ChannelLedger& channel = channels_[publish.channel];
  for (size_t i = 0; i < publish.payloads.size() && i <= published.acked; ++i) {
    channel.Add({.step = step_,
                 .key = mode_.key,
                 .is_acked = i < published.acked,
                 .is_owed = i < published.acked,
                 .is_explicit_empty = publish.explicit_empty && publish.payloads[i].empty()},
                publish.payloads[i]);
  }
  ApplyLimits(channel);
}

void ChannelSurvey::Follow(const scenario::Read& read, const verdict::Read& seen) {
  if (is_disturbed_ && !seen.error.empty()) return;
  Report(read.channel, channels_[read.channel].Compare(read, seen, mode_.key, knows_envelope_));
}

void ChannelSurvey::Follow(const scenario::ClientStep& step, const verdict::Outcome& outcome) {
  const auto durable_of = [&](const auto* one) {
    const auto found = one == nullptr ? durables_.end() : durables_.find(one->subscription);
    return found == durables_.end() ? nullptr : &found->second;
  };
  if (const auto* subscribe = std::get_if<scenario::Subscribe>(&step)) {
    durables_.erase(subscribe->name);
    if (!subscribe->durable.empty()) durables_[subscribe->name] = *subscribe;
  }
  if (const auto* durable = durable_of(std::get_if<scenario::Receive>(&step)))
    Receive(*durable, std::get<verdict::Read>(outcome));
  if (const auto* durable = durable_of(std::get_if<scenario::Unsubscribe>(&step)))
    acks_.erase({durable->channel, DurableName(*durable)});
  if (const auto* durable = durable_of(std::get_if<scenario::Ack>(&step))) {
    // A client cannot acknowledge what it has not received, as under a wrong key.
    if (!std::get<verdict::Answered>(outcome).error.empty()) return;
    for (const uint64_t sequence : std::get<scenario::Ack>(step).sequences)
      acks_[{durable->channel, DurableName(*durable)}].in_this_run.insert(sequence);
  }
}

void ChannelSurvey::Receive(const scenario::Subscribe& durable, const verdict::Read& seen) {
  verdict::Impact rewound{.effect = Effect::kConsumerRewound, .consumer = DurableName(durable)};
  Acknowledged& acks = acks_[{durable.channel, rewound.consumer}];
  for (const verdict::Delivery& delivery : seen.deliveries) {
    if (acks.stored.contains(delivery.sequence)) rewound.sequences.push_back(delivery.sequence);
    if (!durable.manual_acks) acks.in_this_run.insert(delivery.sequence);
  }
  if (rewound.sequences.empty()) return;
  std::ranges::sort(rewound.sequences);
  if (channels_[durable.channel].has_tampered_subscriptions())
    rewound.bounds.insert(verdict::Bound::kTampered);
  Report(durable.channel, {rewound});
}

void ChannelSurvey::EndRun(bool is_orderly) {
  runs_ = is_disturbed_ = false;
  durables_.clear();
  for (auto& [name, acks] : acks_) {
    if (is_orderly) acks.stored.merge(acks.in_this_run);
    acks.in_this_run.clear();
  }
}

void ChannelSurvey::Report(const std::string& channel, std::vector<verdict::Impact> impacts) {
  if (!impacts.empty()) impacts_.emplace_back();
  for (verdict::Impact& impact : impacts) {
    NameChannel(channel, impact);
    impacts_.push_back(impact);
    // The reads of the plan show whether such messages still exist.
    if (impact.effect == Effect::kMessagesUndelivered) continue;
    Add({.oracle = verdict::Oracle::kModel,
         .check = verdict::Check::kChannelSurvey,
         .message = DescribeChannelHarm(impact),
         .harm = verdict::Harm::kLoss,  // No timing explains any of these effects.
         .impacts = {impact},
         .step = step_});
  }
}

std::vector<verdict::Impact> ChannelSurvey::HarmIn(const scenario::Read& read,
                                                   const verdict::Read& seen) const {
  const auto channel = channels_.find(read.channel);
  if (is_silent_ || settings_.store == "memory" || channel == channels_.end()) return {};
  std::vector<verdict::Impact> impacts =
      channel->second.Compare(read, seen, mode_.key, knows_envelope_);
  for (verdict::Impact& impact : impacts) NameChannel(read.channel, impact);
  std::ranges::sort(impacts, {}, &verdict::Impact::sequences);
  return impacts;
}

std::vector<verdict::Impact> ChannelSurvey::ImpactsOf(size_t index, const scenario::Scenario&,
                                                      const scenario::Expectation&,
                                                      const verdict::Outcome&) const {
  return index == step_ ? impacts_ : std::vector<verdict::Impact>();
}

// A golden store may hold messages under a key that the scenario does not have.
std::optional<scenario::Settings> ChannelSurvey::SettingsFor(const std::string& key) const {
  scenario::Settings settings = settings_;
  settings.truncate_bad_eof.reset();  // A server refuses it at two starts in a row.
  if (key == mode_.key) return settings;
  settings.encrypt = !key.empty();
  settings.cipher = settings.key_option = settings.key_variable = std::nullopt;
  if (key.empty()) return settings;
  for (const auto& [name, bytes] : keys_) {
    if (bytes == key) settings.key_variable = name;
  }
  return settings.key_variable ? std::optional(settings) : std::nullopt;
}

std::vector<scenario::Step> ChannelSurvey::Plan(const scenario::Scenario& scenario,
                                                const verdict::History&) const {
  if (is_silent_ || is_disturbed_ || !has_started_ || settings_.store == "memory") return {};
  std::set<std::string> others;
  for (const auto& [name, channel] : channels_) others.merge(channel.Keys());
  // A server may refuse to open an encrypted store without a key.
  if (others.size() > 1) others.erase("");
  others.erase(mode_.key);
  std::vector<std::string> keys = {mode_.key};
  keys.insert(keys.end(), others.begin(), others.end());
  std::vector<scenario::Step> steps;
  bool runs = runs_;
  for (const std::string& key : keys) {
    const auto settings = SettingsFor(key);
    if (!runs || key != mode_.key) {
      if (!settings || scenario.cluster) continue;
      if (std::exchange(runs, true)) steps.push_back({"", scenario::Stop{}});
      steps.push_back({"", scenario::Start{*settings}});
    }
    for (const auto& [name, channel] : channels_) {
      for (const scenario::Read& read : channel.ReadsUnder(key, name)) steps.push_back({"", read});
    }
  }
  if (runs && !runs_) steps.push_back({"", scenario::Stop{}});
  return steps;
}

}  // namespace atrest::judge
