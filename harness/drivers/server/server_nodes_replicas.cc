// The step check_replicas: it heals a cluster of processes and reads through each of its nodes.
#include <algorithm>
#include <iterator>
#include <thread>
#include <utility>

#include "harness/drivers/server/server_nodes.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using verdict::ReplicaReading;

constexpr std::chrono::milliseconds kCatchUpTime(2'000);

bool WasRead(const ReplicaReading& reading) { return reading.error.empty(); }

bool Contradict(const ReplicaReading& a, const ReplicaReading& b) {
  const auto is_same = [](const verdict::Delivery& x, const verdict::Delivery& y) {
    return x.sequence == y.sequence && x.payload == y.payload;
  };
  return WasRead(a) && WasRead(b) && a.channel == b.channel && a.consumer == b.consumer &&
         (a.ack_floor != b.ack_floor || !std::ranges::equal(a.messages, b.messages, is_same));
}

bool HasContradiction(const std::vector<ReplicaReading>& readings, bool counts_consumers) {
  return std::ranges::any_of(readings, [&](const ReplicaReading& a) {
    return (counts_consumers || a.consumer.empty()) &&
           std::ranges::any_of(readings, [&](const auto& b) { return Contradict(a, b); });
  });
}

}  // namespace

// The outcome is Done unless the scenario has to end. A node that has refused to start gets no
// second attempt without `restarts_all`, because that could hide the refusal.
Result<verdict::Outcome> ServerNodes::Heal(bool restarts_all) {
  for (size_t node = 0; node < size(); ++node) {
    if (std::holds_alternative<verdict::Done>(member(node).started))
      return Status(Code::kInvalid, "node " + NameOf(node) + " has never been started");
    if (IsPaused(node)) Resume(node);
    if ((restarts_all || member(node).is_armed) && CanEnd(node)) {
      const Status ended = End(node, nullptr);
      if (!ended.ok()) return verdict::Outcome(verdict::TimedOut{ended.message()});
    }
    if (member(node).is_armed) return EndOf(node);
  }
  Numbers begun;
  for (size_t node = 0; node < size(); ++node) {
    if (member(node).node->runs() || member(node).has_refused) continue;
    ATREST_TRY(BeginAgain(node));
    begun.push_back(node);
  }
  AwaitRest(kElectionMax);
  for (const size_t node : begun) {
    verdict::Outcome outcome = StartOf(node);
    if (!std::holds_alternative<verdict::Started>(outcome)) return outcome;
  }
  return verdict::Outcome(verdict::Done{});
}

ServerNodes::Readings ServerNodes::ReadThroughEach() {
  Readings all;
  for (size_t node = 0; node < size() && !HasCrashed(); ++node) {
    if (!IsUp(node)) {
      all.push_back({NameOf(node), "", "", "refuses to start"});
    } else if (!HasMajority()) {
      all.push_back({NameOf(node), "", "", "has no majority"});
    } else {
      std::ranges::move(ReadThrough(node), std::back_inserter(all));
    }
  }
  return all;
}

Result<verdict::Observation> ServerNodes::CheckReplicas(const scenario::CheckReplicas& step) {
  verdict::Replicas replicas;
  while (replicas.starts.size() < step.starts && !HasCrashed()) {
    ATREST_ASSIGN(verdict::Outcome healed, Heal(/*restarts_all=*/!replicas.starts.empty()));
    if (!std::holds_alternative<verdict::Done>(healed)) return Seen(std::move(healed));
    Readings& readings = replicas.starts.emplace_back(ReadThroughEach());
    // A node may lead before it has applied its whole log, so a difference has to last.
    if (HasContradiction(readings, /*counts_consumers=*/true)) {
      std::this_thread::sleep_for(kCatchUpTime * patience_);
      AwaitRest(kElectionMax);
      readings = ReadThroughEach();
    }
    if (!std::ranges::all_of(readings, WasRead)) NoteDisturbance("a replica could not be read");
    if (HasContradiction(readings, /*counts_consumers=*/false) ||
        std::ranges::none_of(readings, WasRead))
      break;
  }
  return Seen(std::move(replicas));
}

}  // namespace atrest::driver
