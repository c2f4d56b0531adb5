#include "harness/conformance/oracles/stan/overlap_order.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <variant>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/kinds.h"

namespace atrest::judge {
namespace {

using MessageSet = OverlapOrder::MessageSet;

// What an overlap has sent to one channel, compared with a later read of that channel.
class ChannelTraffic {
 public:
  using Payloads = std::vector<std::string>;

  ChannelTraffic(std::string channel, const std::vector<verdict::Delivery>& read,
                 std::vector<verdict::Finding>& findings)
      : channel_(std::move(channel)),
        is_trimmed_(!read.empty() && read.front().sequence > 1),
        findings_(findings) {
    for (const verdict::Delivery& each : read) {
      sequences_.emplace(each.payload, each.sequence);
      payloads_.emplace(each.sequence, each.payload);
    }
  }

  void AddPublisher(const Payloads& payloads, const verdict::Overlapped::Publisher& seen) {
    const size_t sent = std::min<size_t>(seen.sent, payloads.size());
    size_t shown = sent;  // The read has none of the payloads from this index on.
    while (shown > 0 && !sequences_.contains(payloads[shown - 1])) --shown;
    uint64_t previous = 0;
    for (size_t i = 0; i < sent; ++i) {
      const std::string& payload = payloads[i];
      const bool is_answered = i < seen.acks.size();
      const auto found = sequences_.find(payload);
      sent_.insert(payload);
      if (is_answered && !seen.acks[i].error.empty()) {
        refused.emplace_back(payload, seen.acks[i].error);
      } else if (found != sequences_.end()) {
        if (found->second < std::exchange(previous, found->second))
          Report("not in its connection's order", found->second, payload);
        placed_.emplace(found->second, payload);
      } else if (is_trimmed_ && previous == 0 && (is_answered || i < shown)) {
        trimmed.push_back(payload);
      } else {
        (is_answered ? missing : unanswered).push_back(payload);
        is_count_known = is_count_known && !(is_trimmed_ && previous == 0);
      }
    }
  }

  // Without a kill, a reader has waited for all messages.
  void CheckReader(const verdict::Read& seen, bool is_complete, const MessageSet& in_doubt) {
    std::set<uint64_t> received;
    std::vector<uint64_t> displaced;
    for (const verdict::Delivery& each : seen.deliveries) {
      const auto sequence = sequences_.find(each.payload);
      const auto payload = payloads_.find(each.sequence);
      const bool has_other = payload != payloads_.end() && payload->second != each.payload;
      const bool is_displaced =
          has_other && in_doubt.contains({channel_, std::string(payload->second)});
      if (!sent_.contains(each.payload) || each.subject != channel_ ||
          (sequence != sequences_.end() && sequence->second != each.sequence) ||
          (has_other && !is_displaced))
        Report("delivered otherwise than stored", each.sequence, each.payload);
      if (is_displaced && !received.contains(each.sequence)) displaced.push_back(each.sequence);
      if (!each.redelivered && !received.empty() && each.sequence <= *received.rbegin())
        Report("delivered out of order", each.sequence, each.payload);
      received.insert(each.sequence);
    }
    for (const auto& [sequence, payload] : placed_) {
      const bool is_due = is_complete || received.upper_bound(sequence) != received.end();
      if (is_due && !received.contains(sequence))
        Report("not delivered to a reader", sequence, payload);
    }
    if (!displaced.empty()) ReportDisplaced(std::move(displaced));
  }

  // A missing message goes into a gap if there is one, so that the others keep their sequences.
  Payloads InStoredOrder() const {
    Payloads all = trimmed;
    auto lost = missing.begin();
    uint64_t next = UINT64_MAX;
    if (!placed_.empty()) {
      auto before = payloads_.find(placed_.begin()->first);
      if (before != payloads_.begin()) next = (--before)->first + 1;
    }
    for (const auto& [sequence, payload] : placed_) {
      for (; next < sequence && lost != missing.end(); ++next) all.push_back(*lost++);
      all.push_back(payload);
      next = sequence + 1;
    }
    all.insert(all.end(), lost, missing.end());
    return all;
  }

  Payloads trimmed;     // A limit may have removed these from the front of the channel.
  Payloads missing;     // These were acknowledged, and the read lacks them.
  Payloads unanswered;  // The read lacks these too.
  std::vector<std::pair<std::string, std::string>> refused;  // With their errors.
  bool is_count_known = true;  // Otherwise a limit may have removed unanswered messages.

 private:
  void Report(const char* symptom, uint64_t sequence, const std::string& payload) {
    if (std::exchange(has_reported_, true)) return;
    const std::string record = channel_ + ":" + std::to_string(sequence);
    findings_.push_back({.oracle = verdict::Oracle::kModel,
                         .check = verdict::Check::kOverlap,
                         .message = symptom + (": " + record) + ", " + oracle::Show(payload),
                         .symptom = symptom,
                         .record = record});
  }

  // The reader was served rightly. After a later start, what an earlier kill had left of
  // unanswered messages has taken these sequences, as it does in 0.25.6 (stan-1).
  void ReportDisplaced(std::vector<uint64_t> sequences) {
    if (std::exchange(has_displaced_, true)) return;
    std::ranges::sort(sequences);
    const std::string record = channel_ + ":" + std::to_string(sequences.front());
    findings_.push_back(
        {.oracle = verdict::Oracle::kModel,
         .check = verdict::Check::kOverlap,
         .requirement = "H-sequence-once",
         .level = verdict::Level::kShould,
         .message = record + " was delivered, and now holds a message from before the kill",
         .symptom = "now holds a message from before the kill",
         .record = record,
         .impacts = {{.effect = verdict::Effect::kSequenceReused,
                      .stream = channel_,
                      .sequences = std::move(sequences),
                      .bounds = {verdict::Bound::kDisplaced}}}});
  }

  const std::string channel_;
  const bool is_trimmed_;
  std::vector<verdict::Finding>& findings_;
  std::map<std::string_view, uint64_t> sequences_;  // These two are what the read has shown.
  std::map<uint64_t, std::string_view> payloads_;
  std::set<std::string_view> sent_;
  std::multimap<uint64_t, std::string> placed_;
  bool has_reported_ = false;
  bool has_displaced_ = false;
};

ChannelTraffic TrafficOf(const OverlapOrder::Step& step, const std::string& channel,
                         const std::vector<verdict::Delivery>& read, const MessageSet& in_doubt,
                         std::vector<verdict::Finding>& findings) {
  const auto& overlap = std::get<scenario::Overlap>(step.action);
  const auto& seen = std::get<verdict::Overlapped>(step.seen.outcome);
  ChannelTraffic traffic(channel, read, findings);
  for (size_t i = 0; i < overlap.publishers.size(); ++i) {
    if (overlap.publishers[i].channel == channel)
      traffic.AddPublisher(overlap.publishers[i].payloads, seen.publishers[i]);
  }
  for (size_t i = 0; i < overlap.readers.size(); ++i) {
    if (overlap.readers[i].channel == channel && seen.readers[i].error.empty())
      traffic.CheckReader(seen.readers[i], overlap.kill_after == 0, in_doubt);
  }
  return traffic;
}

}  // namespace

bool OverlapOrder::Concerns(const scenario::Action& action) const {
  return holds_steps() || !unplaced_.empty() || scenario::Is<scenario::Overlap>(action);
}

OverlapOrder::Released OverlapOrder::Follow(Step step, bool is_last) {
  Learn(step);
  // The judge needs the models' view of a refusal at once, and tampering is judged by the files.
  const auto* started = std::get_if<verdict::Started>(&step.seen.outcome);
  const bool is_urgent = is_last || (started != nullptr && !started->ok) ||
                         scenario::Is<scenario::Tamper>(step.action);
  held_.push_back({std::move(step)});
  Released released;
  if (!is_urgent && !KnowsEveryOrder()) return released;
  for (Held& held : std::exchange(held_, {})) {
    if (scenario::Is<scenario::Overlap>(held.step.action)) {
      Serialise(held, released);
    } else if (ShowsUnplaced(held.step)) {
      has_missed_ = true;
    } else {
      released.steps.push_back(std::move(held.step));
    }
  }
  return released;
}

// A read under a wrong key shows none of the messages, so a later one may still give the order.
void OverlapOrder::Learn(const Step& step) {
  const auto* read = scenario::As<scenario::Read>(step.action);
  if (read == nullptr || read->from != scenario::From::kFirst) return;
  const auto& seen = std::get<verdict::Read>(step.seen.outcome);
  if (!seen.error.empty() || seen.deliveries.size() >= read->max) return;
  std::set<std::string_view> shown;
  for (const verdict::Delivery& delivery : seen.deliveries) shown.insert(delivery.payload);
  const auto is_shown = [&](const scenario::Publish& publish) {
    return publish.channel == read->channel &&
           std::ranges::any_of(publish.payloads,
                               [&](const auto& it) { return shown.contains(it); });
  };
  for (Held& held : held_) {
    const auto* overlap = scenario::As<scenario::Overlap>(held.step.action);
    if (overlap != nullptr && std::ranges::any_of(overlap->publishers, is_shown))
      held.reads.try_emplace(read->channel, seen.deliveries);
  }
}

bool OverlapOrder::KnowsEveryOrder() const {
  return std::ranges::all_of(held_, [](const Held& held) {
    const auto* overlap = scenario::As<scenario::Overlap>(held.step.action);
    const auto is_read = [&](const auto& publish) { return held.reads.contains(publish.channel); };
    return overlap == nullptr || std::ranges::all_of(overlap->publishers, is_read);
  });
}

void OverlapOrder::Serialise(Held& held, Released& released) {
  const auto& overlap = std::get<scenario::Overlap>(held.step.action);
  const auto add = [&](scenario::Action action, verdict::Outcome outcome) {
    released.steps.push_back({held.step.index,
                              std::move(action),
                              {std::move(outcome), std::exchange(held.step.seen.log, {})}});
  };
  for (const scenario::Publish& publish : overlap.publishers) held.reads[publish.channel];
  for (size_t i = 0; i < overlap.readers.size(); ++i) {
    held.reads[overlap.readers[i].channel];
    const verdict::Read& seen = std::get<verdict::Overlapped>(held.step.seen.outcome).readers[i];
    if (!seen.error.empty())
      add(scenario::Read{overlap.readers[i].channel, scenario::From::kNew}, seen);
  }
  std::vector<scenario::Publish> unanswered;
  for (const auto& [channel, read] : held.reads) {
    const ChannelTraffic traffic =
        TrafficOf(held.step, channel, read, unanswered_, released.findings);
    const std::vector<std::string> stored = traffic.InStoredOrder();
    if (!stored.empty())
      add(scenario::Publish{channel, stored}, verdict::Published{stored.size(), ""});
    for (const auto& [payload, error] : traffic.refused)
      add(scenario::Publish{channel, {payload}}, verdict::Published{0, error});
    for (const std::string& payload : traffic.unanswered) {
      unanswered.push_back({channel, {payload}});
      unanswered_.emplace(channel, payload);
    }
    for (const auto* guessed : {traffic.is_count_known ? &traffic.trimmed : &stored,
                                &traffic.missing, &traffic.unanswered}) {
      for (const std::string& payload : *guessed) unplaced_.emplace(channel, payload);
    }
  }
  // To the models, a kill among requests is an interrupt.
  if (overlap.kill_after != 0) add(scenario::Interrupt{}, verdict::Done{});
  for (const scenario::Publish& publish : unanswered)
    add(publish, verdict::Published{0, driver::kInterrupted});
}

bool OverlapOrder::ShowsUnplaced(const Step& step) const {
  if (const auto* disk = std::get_if<verdict::Disk>(&step.seen.outcome)) {
    return std::ranges::any_of(disk->messages, [&](const verdict::DiskMessage& message) {
      return message.payload && unplaced_.contains({message.channel, *message.payload});
    });
  }
  const auto* read = std::get_if<verdict::Read>(&step.seen.outcome);
  return read != nullptr && std::ranges::any_of(read->deliveries, [&](const auto& delivery) {
           return unplaced_.contains({delivery.subject, delivery.payload});
         });
}

}  // namespace atrest::judge
