#include "harness/drivers/stan/process_cluster_driver.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <thread>
#include <utility>

#include "harness/drivers/process/scratch_folder.h"
#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/client/timeout_now.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/server/older_server.h"
#include "harness/drivers/server/overlap_run.h"
#include "harness/drivers/server/slow_answer.h"
#include "harness/drivers/stan/process_driver.h"
#include "harness/scenario/sql.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

constexpr std::chrono::milliseconds kAlone(1'000);
// A leader tries a node that did not answer more and more seldom, at last every ten seconds.
constexpr std::chrono::milliseconds kStuck(12'000);
// A node that has the entries asks for the messages that it lacks every three seconds.
constexpr std::chrono::milliseconds kApplying(4'000);
constexpr std::chrono::milliseconds kNatsMax(10'000);
constexpr uint64_t kSeedStep = 7'919;

// An index has a version and then entries that begin with their sequence (standalone.md 1.6).
uint64_t LastSequenceIn(const std::filesystem::path& index) {
  constexpr std::streamoff kEntryBytes = 32;
  std::array<char, sizeof(uint64_t)> sequence{};
  std::ifstream file(index, std::ios::binary);
  file.seekg(-kEntryBytes, std::ios::end).read(sequence.data(), sequence.size());
  return file ? LoadLe64(AsBytes(std::string_view(sequence.data(), sequence.size())).data()) : 0;
}

// The last sequence of each channel in STORE. The first ones differ between nodes if a limit has
// removed messages before a catch-up.
std::map<std::string, uint64_t> LastSequencesIn(const std::string& store) {
  namespace fs = std::filesystem;
  std::map<std::string, uint64_t> last;
  std::error_code error;
  for (fs::directory_iterator channel(store, error), end; !error && channel != end;
       channel.increment(error)) {
    const std::string name = channel->path().filename();
    std::error_code gone;  // a file may go while it is looked at
    if (!channel->is_directory(gone)) continue;
    for (fs::directory_iterator file(channel->path(), gone); !gone && file != end;
         file.increment(gone)) {
      const bool is_index = file->path().extension() == ".idx";
      last[name] = std::max(last[name], is_index ? LastSequenceIn(file->path()) : 0);
    }
  }
  return last;
}

// TEXT without what a program that ends by a panic adds to it.
std::string WithoutPanic(std::string text) {
  constexpr std::string_view kPanic = "panic: ";
  if (text.starts_with(kPanic)) text.erase(0, kPanic.size());
  return text;
}

// The NATS server between the nodes knows that none of them listens, and says so at once.
void NameNoConnection(verdict::Outcome& outcome) {
  constexpr std::string_view kNobody = "no streaming server was listening";
  const auto name = [&](std::string& error) {
    if (error.starts_with(kNobody)) error = kNoConnection;
  };
  if (auto* published = std::get_if<verdict::Published>(&outcome)) name(published->error);
  if (auto* read = std::get_if<verdict::Read>(&outcome)) name(read->error);
  if (auto* answered = std::get_if<verdict::Answered>(&outcome)) name(answered->error);
}

std::string NamesOf(size_t count) {
  std::string names;
  for (size_t i = 0; i < count; ++i)
    names += (i == 0 ? "" : ",") + std::string(1, static_cast<char>('a' + i));
  return names;
}

}  // namespace

Result<std::unique_ptr<Driver>> ProcessClusterDriver::Make(TargetFile target,
                                                           const std::string& directory,
                                                           uint64_t seed, int patience,
                                                           const std::string& older) {
  auto scratch = TemporaryFolder::Make(ScratchParent(target.may_use_tmpfs));
  if (!scratch.ok()) return scratch.status();
  return std::unique_ptr<Driver>(new ProcessClusterDriver(
      std::move(target), std::move(scratch).value(), directory, seed, patience, older));
}

ProcessClusterDriver::ProcessClusterDriver(TargetFile target, TemporaryFolder scratch,
                                           const std::string& directory, uint64_t seed,
                                           int patience, std::string older)
    : ServerNodes(kAlone, kStuck, directory.empty() ? scratch.path() + "/nodes" : directory,
                  patience),
      target_(std::move(target)),
      older_(std::move(older)),
      scratch_(std::move(scratch)),
      seed_(seed),
      clients_(patience) {}

TargetInfo ProcessClusterDriver::Info() const {
  TargetInfo info = InfoOf(target_);
  // What a server can do alone.
  std::erase_if(info.capabilities, [](const std::string& name) {
    return name == "memory" || name == "clock" || name == "interrupt";
  });
  NoteOlderServer(older_, info);
  return info;
}

Status ProcessClusterDriver::Make(const scenario::Cluster& cluster) {
  if (cluster.partitions && target_.cluster->partition.empty())
    return {Code::kUnsupported, "the target file does not say how to start a partition"};
  ATREST_TRY(hub_.Start(target_, scratch_.path(), patience_));
  for (size_t node = 0; node < cluster.nodes; ++node) members_.push_back(MakeNode(node, cluster));
  for (const auto& member : members_) {
    if (auto store = MakeSqlStore(target_, member->node->store())) sql_.push_back(std::move(store));
  }
  clients_.Meet({kClusterOfNodes, hub_.endpoint(), target_.answer_max}, nullptr);
  return {};
}

Result<verdict::Observation> ProcessClusterDriver::Start(
    const scenario::Settings& settings, const std::map<std::string, std::string>& keys) {
  if (members_.empty()) ATREST_TRY(Make({1, {}, {}}));
  return ClusterDriver::Start(settings, keys);
}

std::unique_ptr<ServerNodes::Member> ProcessClusterDriver::MakeNode(
    size_t node, const scenario::Cluster& cluster) {
  auto member = MakeMember(node, scratch_.path(), target_);
  const std::string directory = directory_ + "/" + NameOf(node);
  ClusterFile& own = *member->target.cluster;
  const std::map<std::string, std::string> values = {
      {"node", NameOf(node)},
      {"peers", NamesOf(cluster.nodes)},
      {"raft", directory + "/raft"},
      {"nats_port", std::to_string(hub_.endpoint().port)},
      {"entries", std::to_string(cluster.snapshot_entries.value_or(kSnapshotEntries))},
      {"trailing", std::to_string(cluster.trailing_entries.value_or(kTrailingEntries))}};
  if (cluster.partitions) {
    own.arguments = own.partition;
    own.peers = own.alone = {};
    own.ready_line = own.config = "";
  }
  if (cluster.nodes == 1) own.peers = own.alone;
  if (cluster.snapshot_entries || cluster.trailing_entries)
    own.arguments.insert(own.arguments.end(), own.snapshots.begin(), own.snapshots.end());
  for (auto* arguments : {&own.arguments, &own.peers, &own.sync})
    *arguments = FillIn(*arguments, values);
  auto& always = member->target.arguments;
  always.insert(always.end(), own.arguments.begin(), own.arguments.end());
  if (!own.ready_line.empty()) member->target.ready_line = own.ready_line;
  member->target.probes_port = false;  // Clients reach a node only through the NATS server.
  member->target.control.clear();  // its clock is of one server
  Place place{directory + "/store", member->scratch, seed_ + kSeedStep * node};
  place.uncounted = BarrierOf(node);
  // Raft logs and snapshots refer to the barrier channel, so nodes would want it back.
  place.keeps_uncounted = !cluster.partitions;
  place.counted = {directory, "store/" + place.uncounted};
  place.patience = patience_;
  place.node = NameOf(node);
  member->node = std::make_unique<Node>(
      member->target, std::move(place),
      WithOlderServer(WithProgram(member->target, older_), ServerProcess::Start));
  return member;
}

// Nodes

void ProcessClusterDriver::Learn(Member& member, verdict::LogLine& line) {
  const ClusterFile& cluster = *member.target.cluster;
  if (line.text.find(cluster.leads) != std::string::npos) member.leads = true;
  if (line.text.find(cluster.follows) == std::string::npos) return;
  member.leads = false;
  if (member.node->runs() && HasMajority()) ++leaders_lost_;
}

verdict::Outcome ProcessClusterDriver::Told(const Member& member, verdict::Outcome outcome) {
  if (auto* const started = std::get_if<verdict::Started>(&outcome))
    started->refusal = WithoutPanic(Replaced(std::move(started->refusal), member.directory, ""));
  return outcome;
}

std::map<std::string, uint64_t> ProcessClusterDriver::StoredIn(size_t node) {
  return sql_.empty() ? LastSequencesIn(members_[node]->node->store())
                      : sql_[node]->LastSequences();
}

bool ProcessClusterDriver::HasAllOf(size_t leader, size_t node) {
  return leader == node ||
         (StoredIn(leader) == StoredIn(node) && ProgressOf(leader).last == ProgressOf(node).last);
}

std::string ProcessClusterDriver::Progress() {
  std::string progress;
  for (size_t node = 0; node < size(); ++node) {
    const RaftProgress log = ProgressOf(node);
    progress += (IsUp(node) ? "up " : "down ") + std::to_string(members_[node]->log.size());
    for (const uint64_t number : {log.first, log.last, log.snapshot})
      progress += " " + std::to_string(number);
    for (const auto& [channel, size] : StoredIn(node))
      progress += " " + channel + ":" + std::to_string(size);
  }
  return progress;
}

std::string ProcessClusterDriver::LogsBehind() {
  const auto leader = Leader();
  std::string behind;
  for (size_t node = 0; leader && node < size(); ++node) {
    const uint64_t last = ProgressOf(node).last;
    if (IsUp(node) && last != ProgressOf(*leader).last)
      behind += NameOf(*leader) + NameOf(node) + std::to_string(last);
  }
  return behind;
}

// The leader's longest pause has to be waited out only for a log, and only once.
ClusterDriver::Duration ProcessClusterDriver::StuckAfter() {
  const std::string behind = LogsBehind();
  return behind.empty() || behind == given_up_ ? kApplying : kStuck;
}

bool ProcessClusterDriver::AskToLead(size_t node) {
  ++takeovers_asked_;
  return SendTimeoutNow(hub_.endpoint(), kClusterOfNodes, NameOf(node), kNatsMax * patience_);
}

bool ProcessClusterDriver::LostBootstrapRace(size_t node) {
  const verdict::Outcome outcome = StartOf(node);
  const auto* const started = std::get_if<verdict::Started>(&outcome);
  if (started == nullptr || !started->refusal.ends_with("bootstrap only works on new clusters"))
    return false;
  members_[node]->log.clear();
  return true;
}

Status ProcessClusterDriver::Begin(const Numbers& nodes, const scenario::Settings& settings,
                                   const std::map<std::string, std::string>& keys) {
  if (settings.partition && !has_partitions())
    return {Code::kUnsupported, "a node of a Raft cluster cannot be a partition"};
  if (settings.standby.value_or(false) || settings.external_nats.value_or(false))
    return {Code::kUnsupported, "only a single server takes standby and external_nats"};
  if (has_partitions()) {
    // If no partition runs, a request to disconnect would wait for its timeout.
    if (std::ranges::none_of(members_, [](const auto& it) { return it->node->runs(); }))
      clients_.Forget();
    clients_.RenewOwn();
  }
  given_up_.clear();
  for (const size_t node : nodes) {
    Member& member = *members_[node];
    const ClusterFile& cluster = *member.target.cluster;
    member.settings = WireClients::WithBarrier(settings, BarrierOf(node));
    member.settings.cluster_id = kClusterOfNodes;
    if (!settings.config && settings.channels.empty() && !cluster.config.empty())
      member.settings.config = cluster.config;
    auto& arguments = member.settings.arguments;
    if (settings.cluster_peers.value_or(true))
      arguments.insert(arguments.end(), cluster.peers.begin(), cluster.peers.end());
    if (settings.cluster_sync.value_or(false))
      arguments.insert(arguments.end(), cluster.sync.begin(), cluster.sync.end());
    member.keys = keys;
    if (!sql_.empty()) {
      ATREST_ASSIGN(std::string source, sql_[node]->PrepareStart());
      member.node->UseDatabase(std::move(source));
    }
    ATREST_TRY(BeginAgain(node));
  }
  return {};
}

// SQL stores

void ProcessClusterDriver::PrepareFor(const scenario::Scenario& scenario) {
  if (!scenario::NeedsWideColumn(scenario)) return;
  for (const auto& store : sql_) store->WidenColumn();
}

Status ProcessClusterDriver::ShowRows(bool with_files) {
  for (const auto& store : sql_) ATREST_TRY(store->Show(with_files));
  return {};
}

Status ProcessClusterDriver::ChangeRows(const std::string& node, const scenario::Tamper& tamper) {
  for (size_t number = 0; number < sql_.size(); ++number) {
    if (NameOf(number) == node) return sql_[number]->Change(tamper);
  }
  return {};
}

// Clients

std::string ProcessClusterDriver::BarrierOf(size_t node) const {
  return WireClients::kBarrierChannel + (has_partitions() ? "." + NameOf(node) : "");
}

void ProcessClusterDriver::PrepareClients() {
  AwaitLeader();
  std::vector<WireClients::Partition> running;
  for (size_t node = 0; node < size(); ++node) {
    const auto& channels = members_[node]->settings.partition;
    if (channels && IsUp(node)) running.push_back({*channels, BarrierOf(node)});
  }
  clients_.SetPartitions(std::move(running));
}

verdict::Observation ProcessClusterDriver::AtRest(WireClients::Answer answer) {
  // No node of a Raft cluster must wait for our client while others are stopped.
  if (!has_partitions()) clients_.DisconnectOwn();
  AwaitRest(kRestMax);
  if (answer.trouble.code() == Code::kTimeout)
    return Seen(NoAnswerWithin(target_.answer_max * patience_));
  if (!answer.trouble.ok()) return Seen(verdict::Undecided{answer.trouble.message()});
  NameNoConnection(answer.outcome);
  return Seen(std::move(answer.outcome));
}

Result<verdict::Observation> ProcessClusterDriver::Publish(const scenario::Publish& publish) {
  // That no answer comes is what a client sees of a cluster where nobody leads.
  PrepareClients();
  auto answer = clients_.Publish(publish);
  const auto* published = std::get_if<verdict::Published>(&answer.outcome);
  if (published != nullptr && published->acked > 0) channels_.insert(publish.channel);
  if (answer.trouble.code() == Code::kTimeout) NoteDisturbance(answer.trouble.message());
  return AtRest({std::move(answer.outcome)});
}

Result<verdict::Observation> ProcessClusterDriver::Overlap(const scenario::Overlap& step) {
  PrepareClients();
  for (const scenario::Publish& publish : step.publishers) channels_.insert(publish.channel);
  return clients_.RunOf(step)->Perform(*this, [&](verdict::Outcome outcome, const Status& trouble) {
    if (LostLeaderUnasked()) NoteDisturbance("the leader changed while clients overlapped");
    return AtRest({std::move(outcome), trouble});
  });
}

Result<verdict::Observation> ProcessClusterDriver::Read(const scenario::Read& read) {
  PrepareClients();
  return AtRest(clients_.Read(read, /*may_fail=*/true));
}

Result<verdict::Observation> ProcessClusterDriver::Act(const scenario::ClientStep& step) {
  PrepareClients();
  verdict::Observation seen = AtRest(clients_.Act(step));
  const auto* made = std::get_if<scenario::Subscribe>(&step);
  const auto* answered = std::get_if<verdict::Answered>(&seen.outcome);
  if (made != nullptr && !made->durable.empty() && answered != nullptr && answered->error.empty()) {
    channels_.insert(made->channel);
    durables_.emplace(made->channel, made->client, made->durable);
  }
  return seen;
}

}  // namespace atrest::driver
