#include "harness/conformance/cases/suite/cluster_variants.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "harness/conformance/cases/suite/server_runs.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"

namespace atrest::suite {
namespace {

using scenario::As;
using scenario::Is;
using scenario::Scenario;
using scenario::Step;

constexpr const char* kReplicaNodes[] = {"a", "b", "c"};
// Clients connect to the first node that runs, so the last one can leave at any step.
constexpr const char* kStayingNodes[] = {"a", "b"};
constexpr char kAbsentNode[] = "c";
constexpr uint64_t kEntriesPerSnapshot = 5;

bool IsRemoval(const Step* step) {
  return Is<scenario::RemoveMessages, scenario::Purge, scenario::RemoveObject>(step->action);
}

bool IsReplicatedWrite(const Step& step) {
  return IsRemoval(&step) || Is<scenario::Publish, scenario::PutObject, scenario::AckFetched,
                                scenario::Ack, scenario::UpdateStream>(step.action);
}

// A server places the streams of MQTT by itself, and the name of a cluster is the driver's.
bool NeedsSingleServer(const Step& step) {
  const auto* start = As<scenario::Start>(step.action);
  return start != nullptr && (start->settings.mqtt || start->settings.cluster_id);
}

void Replicate(Step& step) {
  // Only the system account can make the leader of the metadata hand over.
  if (auto* start = std::get_if<scenario::Start>(&step.action))
    start->settings.system_account = start->settings.system_account.value_or("SYS");
  auto* const request = std::get_if<scenario::JetstreamStep>(&step.action);
  scenario::MakeStream* stream = std::get_if<scenario::UpdateStream>(request);
  if (stream == nullptr) stream = std::get_if<scenario::MakeStream>(request);
  if (stream != nullptr) {
    stream->replicas = std::size(kReplicaNodes);
    stream->async_persist = false;
  }
  if (auto* consumer = std::get_if<scenario::MakeConsumer>(request)) {
    consumer->replicas = 0;
    consumer->ephemeral = false;
  }
}

// A JetStream cluster needs seconds to restart. Without the restarts that change nothing, most
// histories also treat their nodes alike, and can share them.
void JoinEqualRuns(std::vector<ServerRun>& runs) {
  for (ServerRun& run : std::exchange(runs, {})) {
    if (runs.empty() || runs.back().settings() != run.settings()) {
      runs.push_back(std::move(run));
      continue;
    }
    ServerRun& joined = runs.back();
    std::ranges::copy_if(joined.end, std::back_inserter(joined.body),
                         [](const Step& step) { return Is<scenario::Wait>(step.action); });
    std::ranges::move(run.body, std::back_inserter(joined.body));
    joined.end = std::move(run.end);
  }
}

// The index before which a node that has left at `leaves` returns. A new stream needs all nodes.
size_t ReturnAfter(const Steps& body, size_t leaves) {
  size_t index = leaves;
  while (index < body.size() &&
         !Is<scenario::MakeStream, scenario::RestoreStream>(body[index].action))
    ++index;
  while (index > leaves && !MayRestartBefore(body, index)) --index;
  return index;
}

// The steps before which the node leaves: one in all, or one in each run that writes.
std::set<const Step*> DeparturesOf(const std::vector<ServerRun>& runs, size_t position,
                                   bool is_in_each_run) {
  std::set<const Step*> departures;
  std::vector<const Step*> writes;
  for (const ServerRun& run : runs) {
    for (size_t i = 0; run.opens_store && i < run.body.size(); ++i) {
      if (IsReplicatedWrite(run.body[i]) && ReturnAfter(run.body, i) > i)
        writes.push_back(&run.body[i]);
    }
    if (position != 0 || writes.empty() || (!is_in_each_run && &run != &runs.back())) continue;
    if (std::ranges::any_of(writes, IsRemoval))
      std::erase_if(writes, [](const Step* step) { return !IsRemoval(step); });
    departures.insert(writes[writes.size() / 2]);
    writes.clear();
  }
  if (position != 0 && position <= writes.size()) departures.insert(writes[position - 1]);
  return departures;
}

class ClusterWriter {
 public:
  ClusterWriter(Scenario& variant, ClusterFault fault, bool has_own_format)
      : variant_(variant),
        fault_(fault),
        is_jetstream_(scenario::IsOfJetstream(variant)),
        has_own_format_(has_own_format) {
    // A history of kills stays one.
    for (const Step& step : std::exchange(variant.steps, {})) {
      if (Is<scenario::Kill>(step.action)) end_ = scenario::Kill{};
    }
  }

  void Write(const std::vector<ServerRun>& runs, const std::set<const Step*>& departures) {
    size_t last_open = 0;
    for (size_t i = 0; i < runs.size(); ++i) last_open = runs[i].opens_store ? i : last_open;
    for (size_t i = 0; i < runs.size(); ++i) {
      if (i > 0 && MayRoll(runs[i - 1], runs[i])) {
        Roll(runs[i - 1], runs[i]);
      } else {
        if (i > 0) AddAll(runs[i - 1].end);
        variant_.steps.push_back(runs[i].start);
      }
      WriteBody(runs[i], departures);
      if (i == last_open && variant_.expectations.empty()) CheckEachNode(runs[i]);
    }
    // The final check of JetStream would have to start the cluster again.
    if (!is_jetstream_) AddAll(runs.back().end);
  }

 private:
  void Add(scenario::Action action, const char* node = "") {
    variant_.steps.push_back({"", std::move(action), node});
  }
  void AddAll(const Steps& steps) { std::ranges::copy(steps, std::back_inserter(variant_.steps)); }

  // The model of NATS Streaming needs the same settings on all nodes. Its named clients would
  // outlive a rolling restart, and could not connect again.
  bool MayRoll(const ServerRun& from, const ServerRun& to) const {
    return fault_ == ClusterFault::kRolling && from.opens_store && to.opens_store &&
           from.settings().accounts == to.settings().accounts &&
           (is_jetstream_ ||
            (from.settings() == to.settings() && !scenario::HasNeeded(variant_, "client")));
  }

  void Roll(const ServerRun& from, const ServerRun& to) {
    for (const char* node : kReplicaNodes) {
      Add(end_, node);
      Add(to.start.action, node);
    }
    std::ranges::copy_if(from.end, std::back_inserter(variant_.steps),
                         [](const Step& step) { return Is<scenario::Wait>(step.action); });
  }

  void WriteBody(const ServerRun& run, const std::set<const Step*>& departures) {
    size_t returns = 0;
    for (size_t i = 0; i < run.body.size(); ++i) {
      if (departures.contains(&run.body[i])) {
        Leave(run.body[i]);
        returns = ReturnAfter(run.body, i);
      } else {
        variant_.steps.push_back(run.body[i]);
      }
      if (i + 1 == returns) Return(run);
    }
  }

  // The node still gets the first half of a publish.
  void Leave(Step missed) {
    auto* publish = std::get_if<scenario::Publish>(&missed.action);
    missed_ = publish == nullptr ? 0 : publish->payloads.size() / 2;
    if (missed_ > 0 && publish->batch == scenario::Publish::Batch::kNone) {
      scenario::Publish received = *publish;
      received.payloads.resize(missed_);
      Add(std::move(received));
      const auto first = publish->payloads.begin();
      publish->payloads.erase(first, first + static_cast<std::ptrdiff_t>(missed_));
    }
    // An adapter may need several restarts for an election, and finds a new leader by itself.
    if (is_jetstream_ || !has_own_format_) Add(scenario::Elect{}, kStayingNodes[0]);
    Add(end_, kAbsentNode);
    variant_.steps.push_back(std::move(missed));
  }

  void Return(const ServerRun& run) {
    if (fault_ == ClusterFault::kSnapshot) CompactLogs(run);
    if (fault_ == ClusterFault::kEmptyDisk)
      Add(scenario::Tamper{{scenario::RemoveFile{"."}}}, kAbsentNode);
    Add(run.start.action, kAbsentNode);
    ReadThrough(kAbsentNode);
  }

  // JetStream takes a snapshot when a replica first leads, and usually when it stops. Nobody knows
  // when another store takes one, so its backlog grows with the history.
  void CompactLogs(const ServerRun& run) {
    constexpr size_t kBacklogMin = 120;
    constexpr size_t kBacklogMax = 1'080;
    constexpr size_t kBacklogPerMessage = 8;
    if (is_jetstream_) {
      Add(scenario::Elect{}, kStayingNodes[1]);
      for (const char* node : kStayingNodes) Add(scenario::Stop{}, node);
      for (const char* node : kStayingNodes) Add(run.start.action, node);
      Add(scenario::Elect{}, kStayingNodes[1]);
    } else if (scenario::HasNeeded(variant_, "snapshots")) {
      AddBacklog(2 * kEntriesPerSnapshot);
      for (const char* node : kStayingNodes) Add(scenario::Await{.snapshot = true}, node);
    } else if (has_own_format_) {
      AddBacklog(std::clamp(kBacklogPerMessage * missed_, kBacklogMin, kBacklogMax));
    }
  }

  void AddBacklog(size_t count) {
    constexpr size_t kPerStep = 120;  // An adapter has one time limit for a whole step.
    constexpr size_t kPayloadBytes = 24;
    for (const size_t end = backlog_ + count; backlog_ < end;) {
      scenario::Publish publish{scenario::kBacklogChannel, {}};
      while (backlog_ < end && publish.payloads.size() < kPerStep)
        publish.payloads.push_back(HashOf(std::to_string(++backlog_)).substr(0, kPayloadBytes));
      Add(std::move(publish));
    }
  }

  void ReadThrough(const char* node) {
    Add(scenario::Elect{}, node);
    if (variant_.expectations.empty()) AppendReadsOfAll(variant_);
  }

  // What a node has only in its memory must not pass for a replica.
  void CheckEachNode(const ServerRun& run) {
    Add(end_);
    Add(run.start.action);
    for (const char* node : kReplicaNodes) ReadThrough(node);
  }

  Scenario& variant_;
  const ClusterFault fault_;
  const bool is_jetstream_;
  const bool has_own_format_;
  scenario::Action end_ = scenario::Stop{};
  size_t missed_ = 0;   // The messages that the absent node has missed in its first step.
  size_t backlog_ = 0;  // The messages in that channel.
};

}  // namespace

std::optional<Scenario> InCluster(Scenario history, ClusterFault fault, size_t position,
                                  const std::vector<std::string>& capabilities) {
  const auto can = [&](const char* name) { return std::ranges::contains(capabilities, name); };
  const auto needs = [&](const char* name) { return scenario::HasNeeded(history, name); };
  if (!can("nodes") || needs("clock") || needs("cluster") ||
      (fault == ClusterFault::kEmptyDisk && can(scenario::kNeedsSql)) ||
      std::ranges::any_of(history.steps, NeedsSingleServer))
    return std::nullopt;
  const bool is_jetstream = scenario::IsOfJetstream(history);
  if (is_jetstream) std::ranges::for_each(history.steps, Replicate);
  std::vector<ServerRun> runs = RunsOf(history);
  if (runs.empty() || !runs.front().opens_store) return std::nullopt;

  std::set<const Step*> departures;
  if (fault != ClusterFault::kRolling && fault != ClusterFault::kWhole) {
    if (is_jetstream) JoinEqualRuns(runs);
    departures = DeparturesOf(runs, position, /*is_in_each_run=*/!is_jetstream);
    if (departures.empty()) return std::nullopt;
  } else if (position != 0) {
    return std::nullopt;
  }

  std::erase(history.needs, "file");
  std::erase(history.needs, scenario::kNeedsStanFiles);
  history.needs.emplace_back("nodes");
  history.cluster = {std::size(kReplicaNodes), {}, {}};
  if (fault == ClusterFault::kSnapshot && can("snapshots")) {
    history.needs.emplace_back("snapshots");
    history.cluster = {std::size(kReplicaNodes), kEntriesPerSnapshot, 0};
  }
  ClusterWriter(history, fault, scenario::HasOwnFormat(capabilities)).Write(runs, departures);
  return history;
}

}  // namespace atrest::suite
