#include "harness/conformance/testing/crosscheck/jetstream/recovery.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/testing/crosscheck/jetstream/accidents.h"
#include "harness/scenario/kinds.h"

namespace atrest::crosscheck {
namespace {

// The functions that return a std::string describe a fault, or return "" if there is none.

using Payloads = std::set<std::string>;  // Digests. No two jobs or values have the same payload.

std::string WithoutAccount(const std::string& name) { return name.substr(name.find('/') + 1); }

bool IsAmong(const std::vector<std::string>& named, const std::string& name) {
  return std::ranges::contains(named, WithoutAccount(name));
}

bool IsHealthy(const std::string& name) { return !name.contains(kAccidentMark); }

template <typename Value>
const Value& AtOrEmpty(const std::map<std::string, Value>& values, const std::string& name) {
  static const Value kEmpty;
  const auto found = values.find(name);
  return found == values.end() ? kEmpty : found->second;
}

Payloads PayloadsIn(const Served& served, const std::string& name) {
  Payloads payloads;
  for (const auto& [sequence, message] : AtOrEmpty(served.streams, name).messages)
    payloads.insert(message.payload);
  return payloads;
}

Payloads PayloadsIn(const ConsumerView& consumer) {
  Payloads payloads;
  for (const auto& [sequence, delivery] : consumer.deliveries) payloads.insert(delivery.payload);
  return payloads;
}

Payloads Without(Payloads payloads, const Payloads& others) {
  for (const std::string& other : others) payloads.erase(other);
  return payloads;
}

Payloads Common(const Payloads& payloads, const Payloads& others) {
  return Without(payloads, Without(payloads, others));
}

// Returns the messages of today that are no delete markers, and that a server must go on serving.
Payloads LastingPayloads(const ApplicationView& today, const std::string& name) {
  Payloads payloads;
  for (const auto& [sequence, message] : AtOrEmpty(today.served.streams, name).messages) {
    if (message.expires_s == 0 && !message.is_unneeded &&
        !AtOrEmpty(today.streams, name).markers.contains(sequence))
      payloads.insert(message.payload);
  }
  return payloads;
}

// The same for the older copy, in which nothing is about to expire.
Payloads OlderPayloads(const AccidentTruth& truth, const std::string& name) {
  Payloads payloads;
  for (const auto& [sequence, message] : AtOrEmpty(truth.older.served.streams, name).messages) {
    if (!message.is_unneeded && !AtOrEmpty(truth.older.streams, name).markers.contains(sequence))
      payloads.insert(message.payload);
  }
  return payloads;
}

// Returns the jobs of the older copy that the consumer "first" has since acknowledged.
Payloads FinishedJobs(const AccidentTruth& truth, const std::string& name) {
  Payloads finished;
  for (const scenario::Step& step : truth.steps) {
    const auto* reply = scenario::As<scenario::AckFetched>(step.action);
    if (reply == nullptr || !step.label.starts_with(kFinishedLabel) ||
        reply->stream != WithoutAccount(name))
      continue;
    for (const uint64_t sequence : reply->sequences) {
      if (const Message* job = truth.older.served.Find(name, sequence))
        finished.insert(job->payload);
    }
  }
  return finished;
}

// Returns the messages of the older copy that no worker has finished, and that are gone today.
Payloads TakenByAccident(const AccidentTruth& truth, const std::string& name) {
  return Without(Without(OlderPayloads(truth, name), FinishedJobs(truth, name)),
                 PayloadsIn(truth.today.served, name));
}

std::string FaultInValues(const std::map<std::string, std::string>& expected,
                          const StreamView& recovered) {
  for (const auto& [subject, value] : expected) {
    if (!recovered.values.contains(subject)) return "a client cannot get " + subject;
    if (recovered.values.at(subject) != value) return "a client gets a wrong value for " + subject;
  }
  for (const auto& [subject, value] : recovered.values) {
    if (!expected.contains(subject)) return "a client gets the deleted " + subject;
  }
  return "";
}

// A key keeps the newest value that it was given since the copy, if the stream still has that.
std::map<std::string, std::string> ValuesToRecover(const AccidentTruth& truth,
                                                   const std::string& name) {
  std::map<std::string, std::string> values = AtOrEmpty(truth.older.streams, name).values;
  const StreamView& today = AtOrEmpty(truth.today.streams, name);
  for (const auto& [subject, sequence] : today.newest_values) {
    const Message* const value = truth.today.served.Find(name, sequence);
    if (value != nullptr && sequence > AtOrEmpty(truth.older.served.streams, name).last)
      values[subject] = value->payload;
  }
  for (const auto& [subject, value] : today.values) values[subject] = value;
  return values;
}

// A consumer that was deleted or has other settings today need not deliver the older jobs. Nor
// need one of a stream that is no queue, because a client can read that from any sequence.
std::string FaultInNamed(const AccidentTruth& truth, const std::string& name,
                         const StreamView& recovered) {
  const StreamView& today = AtOrEmpty(truth.today.streams, name);
  std::map<std::string, Payloads> due;
  for (const auto& [consumer, view] : today.consumers)
    due[consumer] = Common(PayloadsIn(view), LastingPayloads(truth.today, name));
  const bool is_queue = AtOrEmpty(truth.older.served.streams, name).is_queue;
  const Payloads taken = is_queue ? TakenByAccident(truth, name) : Payloads();
  for (const auto& [consumer, view] : AtOrEmpty(truth.older.streams, name).consumers) {
    if (truth.today.streams.contains(name) &&
        AtOrEmpty(today.consumers, consumer).settings != view.settings)
      continue;
    due[consumer].merge(Common(PayloadsIn(view), taken));
  }
  for (const auto& [consumer, jobs] : due) {
    const Payloads lacking = Without(jobs, PayloadsIn(AtOrEmpty(recovered.consumers, consumer)));
    if (!lacking.empty())
      return "the consumer " + consumer + " does not deliver " + Counted(lacking.size(), "job");
  }
  return FaultInValues(ValuesToRecover(truth, name), recovered);
}

std::string FaultInUnnamed(const AccidentTruth& truth, const std::string& name,
                           const StreamView& recovered) {
  const StreamView& today = truth.today.streams.at(name);
  const Payloads finished = FinishedJobs(truth, name);
  for (const auto& [consumer, view] : today.consumers) {
    const ConsumerView& now = AtOrEmpty(recovered.consumers, consumer);
    if (now.settings != view.settings)
      return "the consumer " + consumer + " has [" + now.settings + "] instead of " + view.settings;
    const size_t repeated = Common(Without(PayloadsIn(now), PayloadsIn(view)), finished).size();
    if (repeated > 0)
      return "the consumer " + consumer + " repeats " + Counted(repeated, "finished job");
  }
  if (recovered.settings != today.settings)
    return "the settings are " + recovered.settings + " instead of " + today.settings;
  return "";
}

std::string FaultInHealthy(const ApplicationView& today, const std::string& name,
                           const ApplicationView& recovered) {
  const StreamView& expected = today.streams.at(name);
  const StreamView& seen = recovered.streams.at(name);
  for (const auto& [consumer, view] : seen.consumers) {
    const auto& deliveries = AtOrEmpty(expected.consumers, consumer).deliveries;
    if (view.deliveries != deliveries) {
      return "the " + std::to_string(view.deliveries.size()) + " deliveries of " + consumer +
             " are not the " + std::to_string(deliveries.size()) + " without a recovery";
    }
  }
  Served before{{{name, today.served.streams.at(name)}}};
  Served after{{{name, recovered.served.streams.at(name)}}};
  // The number of replicas may differ, and FaultInUnnamed compares the other settings.
  before.streams[name].config.clear();
  for (const Changes& changes : {ChangesBetween(before, after), ChangesBetween(after, before)}) {
    if (!changes.empty()) return changes.front().what;
  }
  return FaultInValues(expected.values, seen);
}

std::set<std::string> StreamsOfBothCopies(const AccidentTruth& truth) {
  std::set<std::string> names;
  for (const ApplicationView* view : {&truth.older, &truth.today}) {
    for (const auto& [name, stream] : view->streams) names.insert(name);
  }
  return names;
}

Payloads PublishedTo(const std::vector<scenario::Step>& steps, const std::string& subject) {
  Payloads payloads;
  for (const scenario::Step& step : steps) {
    const auto* publish = scenario::As<scenario::Publish>(step.action);
    if (publish == nullptr || publish->channel != subject) continue;
    for (const std::string& payload : publish->payloads) payloads.insert(Digest(payload));
  }
  return payloads;
}

void AddFault(const std::string& name, const std::string& fault, Disagreements& found) {
  if (!fault.empty()) found.push_back({Disagreement::Kind::kWrongMessage, name + ": " + fault});
}

}  // namespace

Disagreements JudgeAnnouncements(const AccidentTruth& truth, const Rewritten& report,
                                 const Served& merged) {
  Disagreements found;
  for (const auto& [name, stream] : truth.older.streams) {
    // No file shows that a client's delete marker was a mistake.
    if (IsHealthy(name) || (!stream.values.empty() && WithoutAccount(name) != kExpiredBucket))
      continue;
    const Payloads lacking = Without(TakenByAccident(truth, name), PayloadsIn(merged, name));
    if (lacking.empty() || (report.exit_code != 0 && report.named_streams.contains(name))) continue;
    found.push_back({Disagreement::Kind::kFalseSafe,
                     name + ": it lacks " + Counted(lacking.size(), "message") + ", unannounced"});
  }
  return found;
}

std::vector<std::string> RemovalsToName(const AccidentTruth& truth,
                                        const std::vector<std::string>& named) {
  std::vector<std::string> removals;
  for (const auto& entry : truth.older.served.streams) {
    const std::string& name = entry.first;
    const auto looks_like_erasure = [&](const scenario::Step& step) {
      if (const auto* deletion = scenario::As<scenario::RemoveMessages>(step.action))
        return deletion->stream == WithoutAccount(name) && deletion->stream != kFreshStream;
      if (!entry.second.is_queue) return false;
      if (const auto* update = scenario::As<scenario::UpdateStream>(step.action))
        return update->stream == WithoutAccount(name) && update->max_messages > 0;
      const auto* purge = scenario::As<scenario::Purge>(step.action);
      return purge != nullptr && purge->stream == WithoutAccount(name) &&
             (purge->keep > 0 || purge->before > 0 || !purge->subject.empty());
    };
    if (!IsAmong(named, name) || std::ranges::none_of(truth.steps, looks_like_erasure)) continue;
    const Payloads taken = TakenByAccident(truth, name);
    std::vector<std::string> numbers;
    for (const auto& [sequence, message] : entry.second.messages) {
      if (taken.contains(message.payload)) numbers.push_back(std::to_string(sequence));
    }
    if (!numbers.empty()) removals.push_back(name + "=" + numbers.front() + ".." + numbers.back());
  }
  return removals;
}

Disagreements JudgePresence(const AccidentTruth& truth, const std::vector<std::string>& named,
                            const Served& merged) {
  Disagreements found;
  for (const std::string& name : StreamsOfBothCopies(truth)) {
    Payloads wanted = LastingPayloads(truth.today, name);
    const bool is_queue = AtOrEmpty(truth.older.served.streams, name).is_queue;
    if (IsAmong(named, name))
      wanted.merge(is_queue ? TakenByAccident(truth, name) : OlderPayloads(truth, name));
    const size_t lacking = Without(wanted, PayloadsIn(merged, name)).size();
    if (lacking > 0) AddFault(name, "it lacks " + Counted(lacking, "message"), found);
  }
  return found;
}

Disagreements JudgeRecovery(const AccidentTruth& truth, const std::vector<std::string>& named,
                            const ApplicationView& recovered) {
  Disagreements found;
  for (const std::string& name : StreamsOfBothCopies(truth)) {
    const bool is_named = IsAmong(named, name);
    if (!is_named && !truth.today.streams.contains(name)) continue;
    if (!recovered.streams.contains(name)) {
      AddFault(name, "the server does not serve the stream", found);
      continue;
    }
    std::string fault =
        (is_named ? FaultInNamed : FaultInUnnamed)(truth, name, recovered.streams.at(name));
    if (fault.empty() && IsHealthy(name)) fault = FaultInHealthy(truth.today, name, recovered);
    AddFault(name, fault, found);
  }
  return found;
}

Disagreements JudgeUndeletion(const AccidentTruth& truth, const ApplicationView& recovered) {
  Disagreements found;
  for (const auto& [name, today] : truth.today.streams) {
    if (WithoutAccount(name) != kFreshStream) continue;
    const Payloads served = PayloadsIn(recovered.served, name);
    const size_t lacking = Without(PublishedTo(truth.steps, kPurgedSubject), served).size();
    if (!Common(PublishedTo(truth.steps, kErasedSubject), served).empty()) {
      AddFault(name, "an erased message has returned", found);
    } else if (lacking > 0) {
      AddFault(name, "no client gets " + Counted(lacking, "purged message"), found);
    }
  }
  return found;
}

}  // namespace atrest::crosscheck
