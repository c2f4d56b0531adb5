#include "harness/conformance/oracles/replica_oracle.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::judge {
namespace {

using verdict::ReplicaReading;

// The gravest comes first.
enum class ReplicaFault { kLost, kWrong, kDiverged, kPosition, kUnavailable };
constexpr const char* kReplicaFaultNames[] = {"messages lost", "wrong messages", "diverged",
                                              "wrong position", kReplicaUnavailable};
constexpr verdict::Effect kReplicaEffects[] = {
    verdict::Effect::kMessagesLost, verdict::Effect::kMessagesAltered,
    verdict::Effect::kMessagesAltered, verdict::Effect::kConsumerRewound,
    verdict::Effect::kStreamUnavailable};

struct ReplicaProblem {
  ReplicaFault fault;
  std::string text;
  std::vector<uint64_t> sequences = {};
};

// An example is "2, 5 to 8".
std::string AsRanges(const std::vector<uint64_t>& numbers) {
  constexpr size_t kRangesMax = 8;
  std::vector<std::string> ranges;
  for (size_t first = 0, last = 0; first < numbers.size(); first = ++last) {
    if (ranges.size() == kRangesMax) return Join(ranges) + " and more";
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1) ++last;
    ranges.push_back(std::to_string(numbers[first]) +
                     (last == first ? "" : " to " + std::to_string(numbers[last])));
  }
  return Join(ranges);
}

std::optional<ReplicaProblem> CheckMessages(const std::vector<ReplicaLedger::Message>& sent,
                                            const std::vector<verdict::Delivery>& served) {
  std::map<std::string_view, int64_t> unserved;
  std::vector<uint64_t> missing;
  auto next = served.begin();
  for (size_t i = 0; i < sent.size(); ++i) {
    const ReplicaLedger::Message& message = sent[i];
    ++unserved[message.payload];
    if (!message.is_acked) continue;
    const auto found = std::find_if(next, served.end(), [&](const verdict::Delivery& each) {
      return (message.sequence == 0 || each.sequence == message.sequence) &&
             each.payload == message.payload && each.subject == message.subject;
    });
    if (found != served.end()) {
      next = found + 1;
    } else {
      missing.push_back(message.sequence == 0 ? i + 1 : message.sequence);
    }
  }
  std::vector<uint64_t> surplus;
  for (const verdict::Delivery& each : served) {
    if (--unserved[each.payload] < 0) surplus.push_back(each.sequence);
  }
  if (!surplus.empty())
    return {{ReplicaFault::kWrong, "has the altered or duplicated messages " + AsRanges(surplus),
             surplus}};
  if (missing.empty()) return std::nullopt;
  return {{ReplicaFault::kLost, "lacks the acknowledged messages " + AsRanges(missing), missing}};
}

uint64_t AckFloorOf(const std::set<uint64_t>& acked) {
  uint64_t floor = 0;
  while (acked.contains(floor + 1)) ++floor;
  return floor;
}

std::optional<ReplicaProblem> CheckPosition(const ReplicaLedger::Consumer& consumer,
                                            uint64_t floor) {
  const uint64_t owed = std::clamp(floor, AckFloorOf(consumer.stored), AckFloorOf(consumer.sent));
  if (floor == owed) return std::nullopt;
  return {{ReplicaFault::kPosition, "resumes at message " + std::to_string(floor + 1) +
                                        " instead of " + std::to_string(owed + 1)}};
}

std::optional<ReplicaProblem> CheckReading(const ReplicaLedger& ledger,
                                           const ReplicaReading& reading) {
  if (!reading.error.empty()) return {{ReplicaFault::kUnavailable, reading.error}};
  const auto channel = ledger.channels().find(reading.channel);
  if (channel == ledger.channels().end()) return CheckMessages({}, reading.messages);
  if (reading.consumer.empty()) return CheckMessages(channel->second.messages, reading.messages);
  const auto consumer = channel->second.consumers.find(reading.consumer);
  if (consumer == channel->second.consumers.end()) return std::nullopt;
  return CheckPosition(consumer->second, reading.ack_floor);
}

std::optional<ReplicaProblem> CheckAgreement(const ReplicaReading& a, const ReplicaReading& b) {
  const auto is_same = [](const verdict::Delivery& x, const verdict::Delivery& y) {
    return x.sequence == y.sequence && x.payload == y.payload;
  };
  if (std::ranges::equal(a.messages, b.messages, is_same)) return std::nullopt;
  return {{ReplicaFault::kDiverged, "has other messages than on node " + a.node}};
}

std::string NameOfReplica(const ReplicaReading& reading) {
  if (reading.channel.empty()) return "the server";
  return (reading.consumer.empty() ? "" : "the consumer " + reading.consumer + " of ") +
         reading.channel;
}

verdict::Impact ImpactOf(const ReplicaProblem& problem, const ReplicaReading& reading,
                         const ReplicaLedger& ledger, const scenario::Scenario& scenario) {
  verdict::Impact impact{kReplicaEffects[static_cast<size_t>(problem.fault)], reading.channel,
                         reading.consumer, problem.sequences};
  impact.may_be_late = impact.effect == verdict::Effect::kStreamUnavailable;
  if (problem.fault != ReplicaFault::kLost) return impact;
  std::set<uint64_t> served;
  for (const verdict::Delivery& each : reading.messages) served.insert(each.sequence);
  std::set<std::string_view> lost;
  for (const ReplicaLedger::Message& message : ledger.channels().at(reading.channel).messages) {
    if (std::ranges::binary_search(problem.sequences, message.sequence))
      lost.insert(message.payload);
  }
  scenario::MeasureLoss(
      scenario, served, [&](const std::string& payload) { return lost.contains(payload); }, impact);
  return impact;
}

bool HasAckedMessage(const ReplicaLedger::Channel& channel) {
  return std::ranges::any_of(channel.messages, &ReplicaLedger::Message::is_acked);
}

}  // namespace

bool ChecksReplicas(const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.steps, [](const scenario::Step& step) {
    return scenario::Is<scenario::CheckReplicas>(step.action);
  });
}

ReplicaOracle::ReplicaOracle(const scenario::Scenario& scenario)
    : scenario_(scenario),
      nodes_(scenario.cluster ? scenario.cluster->nodes : 1),
      ledger_(scenario::IsOfJetstream(scenario)) {}

std::optional<oracle::Finding> ReplicaOracle::Observe(
    const scenario::Step& step, const std::vector<verdict::Observation>& seen) {
  ledger_.Follow(step.action, seen.front().outcome, !armed_.empty());
  // A cluster that refuses the workload during a fault has nothing to lose.
  const auto* published = std::get_if<verdict::Published>(&seen.front().outcome);
  if (published != nullptr && published->acked == 0 && !published->error.empty() &&
      armed_.empty() && scenario_.expectations.empty())
    why_inconclusive_ = "a publish was refused: " + published->error;
  // The driver skips the scenario at these steps if the kill of an interrupt has not come.
  const bool ends =
      scenario::Is<scenario::Stop, scenario::Kill, scenario::CheckReplicas>(step.action);
  if (ends && step.node.empty()) armed_.clear();
  for (const verdict::Observation& one : seen) {
    if (ends) armed_.erase(one.node);
    if (scenario::Is<scenario::Interrupt>(step.action)) armed_.insert(one.node);
    if (scenario::Is<scenario::Tamper>(step.action) &&
        scenario_.suite == verdict::Suite::kHardening)
      damaged_.insert(one.node);
  }
  const auto* check = scenario::As<scenario::CheckReplicas>(step.action);
  if (check == nullptr) return std::nullopt;
  if (!ledger_.why_unknown().empty()) {
    why_inconclusive_ = "check_replicas does not support this step: " + ledger_.why_unknown();
    return std::nullopt;
  }
  const auto& starts = std::get<verdict::Replicas>(seen.front().outcome).starts;
  for (size_t i = 0; i < starts.size(); ++i) {
    if (auto failure = JudgeStart(starts[i], i + 1)) return failure;
  }
  if (std::ranges::none_of(ledger_.channels(),
                           [](const auto& entry) { return HasAckedMessage(entry.second); })) {
    why_inconclusive_ = "no message was acknowledged before check_replicas";
  } else if (starts.size() < check->starts ||
             !std::ranges::all_of(starts, [&](const auto& each) { return IsComplete(each); })) {
    why_inconclusive_ = "not all replicas were read";
  }
  return std::nullopt;
}

std::optional<oracle::Finding> ReplicaOracle::JudgeStart(
    const std::vector<ReplicaReading>& readings, size_t start) const {
  std::vector<verdict::Impact> impacts;
  std::set<std::string> harmed_nodes;
  std::map<std::pair<ReplicaFault, std::string>, std::vector<std::string>> nodes_by_problem;
  std::map<std::string, const ReplicaReading*> first_correct;
  for (const ReplicaReading& reading : readings) {
    if (!reading.error.empty() && damaged_.contains(reading.node)) continue;
    const std::string name = NameOfReplica(reading);
    auto problem = CheckReading(ledger_, reading);
    if (!problem)
      problem = CheckAgreement(*first_correct.try_emplace(name, &reading).first->second, reading);
    if (!problem) continue;
    const auto entry =
        nodes_by_problem.try_emplace({problem->fault, name + " " + problem->text}).first;
    if (entry->second.empty())
      impacts.insert(impacts.begin() + std::distance(nodes_by_problem.begin(), entry),
                     ImpactOf(*problem, reading, ledger_, scenario_));
    entry->second.push_back(reading.node);
    harmed_nodes.insert(reading.node);
  }
  for (verdict::Impact& impact : impacts) {
    if (harmed_nodes.size() == 1) impact.bounds.insert(verdict::Bound::kOneNode);
    if (harmed_nodes.size() < nodes_) impact.bounds.insert(verdict::Bound::kSomeNodes);
  }
  if (nodes_by_problem.empty()) return std::nullopt;
  const auto& [problem, nodes] = *nodes_by_problem.begin();
  const bool is_everywhere = nodes.size() == nodes_;
  const std::string symptom = kReplicaFaultNames[static_cast<size_t>(problem.first)] +
                              std::string(is_everywhere ? " on every node" : " on some nodes");
  const std::string where =
      is_everywhere ? "" : (nodes.size() == 1 ? "on node " : "on nodes ") + Join(nodes) + " ";
  return oracle::Finding{.oracle = verdict::Oracle::kReplicas,
                         .check = verdict::Check::kReplicas,
                         .requirement = scenario_.requirements.front(),
                         .level = scenario_.level,
                         .message = symptom + ": " + where + "at start " + std::to_string(start) +
                                    ", " + problem.second,
                         .symptom = symptom,
                         .impacts = std::move(impacts)};
}

// All that is owed must have been read through every undamaged node, and through one at least.
bool ReplicaOracle::IsComplete(const std::vector<ReplicaReading>& readings) const {
  const auto was_read = [&](const std::string& channel, const std::string& consumer) {
    std::set<std::string> nodes;
    for (const ReplicaReading& each : readings) {
      if (each.error.empty() && each.channel == channel && each.consumer == consumer)
        nodes.insert(each.node);
    }
    if (nodes.empty()) return false;
    nodes.insert(damaged_.begin(), damaged_.end());
    return nodes.size() == nodes_;
  };
  for (const auto& [name, channel] : ledger_.channels()) {
    if (HasAckedMessage(channel) && !was_read(name, "")) return false;
    for (const auto& consumer : channel.consumers) {
      if (!was_read(name, consumer.first)) return false;
    }
  }
  return true;
}

std::string ReplicaOracle::WhyUndecided() const {
  if (armed_.empty()) return why_inconclusive_;
  return "no kill follows the interrupt of node " + *armed_.begin() +
         ", so it is unknown whether the fault happened";
}

}  // namespace atrest::judge
