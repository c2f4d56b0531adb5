#include "harness/tools/move/move.h"

#include <algorithm>
#include <utility>

#include "harness/tools/move/channel_move.h"
#include "harness/tools/move/server_link.h"
#include "harness/tools/move/target_stream.h"
#include "reference/base/assign.h"

namespace atrest::moving {
namespace {

constexpr Duration kTryEvery{500};
constexpr int kFruitlessMax = 5;
constexpr size_t kMissingShown = 5;

// A channel and where it goes.
struct Plan {
  Overview overview;  // when this run began
  TargetStream stream;
  uint64_t to_bring = 0;
};

class Mover {
 public:
  Mover(const env::Env& env, stores::Store& store, const MoveOptions& options, MoveWatcher& watcher,
        MoveSummary& summary)
      : env_(env),
        options_(options),
        watcher_(watcher),
        summary_(summary),
        link_(env.clock, options.server, options.patience),
        store_(store, options.source) {}

  Status Run();

 private:
  Status ReadStore();
  Status CheckServer();
  Status PlanStreams();
  Status CheckLargest(const std::string& channel, const Plan& plan, uint64_t payload_max);
  Status MoveChannel(const std::string& name, Plan& plan);
  Status BringMessages(const std::string& name, const Plan& plan, MovedChannel& moved);
  Status Count(const Plan& plan, MovedChannel& moved, SequenceRanges& present);
  Status MoveDurables(const std::string& name, const std::string& stream,
                      const SequenceRanges& present);

  const env::Env& env_;
  const MoveOptions& options_;
  MoveWatcher& watcher_;
  MoveSummary& summary_;
  Link link_;
  SourceStore store_;
  std::map<std::string, std::vector<Durable>> durables_;
  std::map<std::string, Plan> plans_;
  uint64_t to_bring_ = 0;
  uint64_t brought_ = 0;
};

Status Mover::ReadStore() {
  ATREST_ASSIGN(const std::vector<std::string> all, store_.Channels());
  for (const std::string& wanted : options_.channels) {
    if (std::ranges::find(all, wanted) == all.end())
      return Status(Code::kInvalid, "the store has no channel named " + wanted);
  }
  ATREST_ASSIGN(durables_, store_.Durables());
  for (const std::string& name : all) {
    const auto& wanted = options_.channels;
    if (!wanted.empty() && std::ranges::find(wanted, name) == wanted.end()) continue;
    ATREST_ASSIGN(plans_[name].overview, store_.Survey(name, env_.clock.NowNs()));
  }
  return Status();
}

Status Mover::CheckServer() {
  const std::string where = options_.server.Shown();
  auto info = AskApi(link_.connection(), "INFO");
  if (info.status().code() == Code::kNotFound) {
    return Status(Code::kInvalid, where +
                                      " does not have JetStream enabled; start nats-server with "
                                      "-js, or add a jetstream block to its configuration");
  }
  if (!info.ok()) return info.status().WithPrefix(where + ": ");
  if (!info.value().ok()) return info.value().refusal(where);
  uint64_t needed = 0;
  for (const auto& [name, plan] : plans_) {
    const uint64_t messages = std::max<uint64_t>(plan.overview.sequences.size(), 1);
    needed += plan.overview.stored_bytes / messages * plan.to_bring;
  }
  const nlohmann::json& body = info.value().body;
  const nlohmann::json& most = PartOf(PartOf(body, "limits"), "max_storage");
  const uint64_t used = NumberOf(body, "storage");
  if (!most.is_number_unsigned() || most.get<uint64_t>() == 0) return Status();
  const uint64_t room = most.get<uint64_t>() - std::min(used, most.get<uint64_t>());
  if (needed <= room) return Status();
  return Status(Code::kInvalid, where + " has room for " + std::to_string(room) +
                                    " more bytes in this account, but the messages need " +
                                    std::to_string(needed) + "; raise the account's storage limit");
}

// One that the server will not take is better known now than hours later.
Status Mover::CheckLargest(const std::string& channel, const Plan& plan, uint64_t payload_max) {
  constexpr uint64_t kHeadersMax = 1000;
  const Overview& overview = plan.overview;
  if (overview.largest_bytes + kHeadersMax + channel.size() < payload_max) return Status();
  Status fits;
  const Status read =
      store_.Read(channel, overview.largest, [&](const MessageToMove& message) -> Status {
        fits = CheckSize(channel, message, payload_max);
        return Status(Code::kUnsupported, "one is enough");
      });
  return read.code() == Code::kUnsupported ? fits : read;
}

Status Mover::PlanStreams() {
  for (auto& [name, plan] : plans_) {
    const SequenceRanges& sequences = plan.overview.sequences;
    ATREST_ASSIGN(plan.stream, FindStream(link_.connection(), name, sequences.last()));
    uint64_t there = 0;
    if (!plan.stream.name.empty()) {
      ATREST_ASSIGN(const StreamState state, StateOf(link_.connection(), plan.stream.name));
      there = state.last;
    }
    plan.to_bring = plan.stream.is_in_use ? 0 : sequences.CountWithin(there + 1, UINT64_MAX);
    to_bring_ += plan.to_bring;
    if (plan.to_bring == 0) continue;
    ATREST_TRY(CheckLargest(name, plan, link_.connection().payload_max()));
  }
  return Status();
}

Status Mover::BringMessages(const std::string& name, const Plan& plan, MovedChannel& moved) {
  const uint64_t brought_before = brought_;
  ChannelMove move(store_, {name, moved.stream, options_.skips_unreadable}, [&](uint64_t sent) {
    // A running server may have written more since.
    const uint64_t left = plan.overview.sequences.CountWithin(sent + 1, UINT64_MAX);
    brought_ = brought_before + plan.to_bring - std::min(left, plan.to_bring);
    watcher_.See(name, brought_, to_bring_);
  });
  Brought brought;
  uint64_t reached = 0;
  int fruitless = 0;
  bool is_careful = false;
  while (true) {
    ATREST_TRY(link_.Reach());
    const Status status = move.Bring(link_.connection(), is_careful, brought);
    if (status.ok()) break;
    fruitless = move.begun_behind() > reached ? 0 : fruitless + 1;
    reached = std::max(reached, move.begun_behind());
    const bool is_lost = IsPassing(status);
    // Behind a refused message all are refused; which it was, and why, only a careful try says.
    if (status.code() == Code::kCorrupt || (!is_lost && is_careful && fruitless > 1)) return status;
    if (fruitless > kFruitlessMax) return status;
    is_careful = true;
    if (!is_lost) continue;
    watcher_.Say("Lost the connection to " + options_.server.Shown() + " (" + status.message() +
                 "); retrying.");
    link_.Close();
    Pause(kTryEvery);
  }
  brought_ = brought_before + plan.to_bring;
  moved.skipped = brought.skipped.size();
  moved.stopped_at = brought.stopped_at;
  moved.stopped_why = brought.stopped_why;
  moved.is_locked = brought.is_locked;
  return Status();
}

// Every message that the store had when this run began.
Status Mover::Count(const Plan& plan, MovedChannel& moved, SequenceRanges& present) {
  return link_.Do([&](Connection& connection) -> Status {
    ATREST_ASSIGN(const StreamState state, StateOf(connection, moved.stream, true));
    present = SequenceRanges();
    if (state.messages > 0) present.AddRange(state.first, state.last);
    for (const uint64_t deleted : state.deleted) present.Remove(deleted);
    const SequenceRanges& sequences = plan.overview.sequences;
    moved.first_missing = sequences.Without(present, kMissingShown);
    moved.missing = sequences.size() - sequences.CountShared(present);
    return Status();
  });
}

Status Mover::MoveDurables(const std::string& name, const std::string& stream,
                           const SequenceRanges& present) {
  const auto found = durables_.find(name);
  if (found == durables_.end() || found->second.empty()) return Status();
  std::vector<MovedDurable> moved;
  ATREST_TRY(link_.Do([&](Connection& connection) -> Status {
    moved.clear();
    ATREST_ASSIGN(ConsumerMove move, ConsumerMove::Open(connection, stream, present));
    for (const Durable& durable : found->second) {
      ATREST_ASSIGN(MovedDurable one, move.Move(durable, found->second));
      one.channel = name;
      moved.push_back(std::move(one));
    }
    return connection.Flush();
  }));
  for (MovedDurable& one : moved) summary_.durables.push_back(std::move(one));
  return Status();
}

Status Mover::MoveChannel(const std::string& name, Plan& plan) {
  const SequenceRanges& sequences = plan.overview.sequences;
  if (plan.stream.name.empty()) {
    ATREST_TRY(link_.Do([&](Connection& connection) -> Status {
      // An attempt that got no answer may have made it.
      ATREST_ASSIGN(plan.stream, FindStream(connection, name, sequences.last()));
      if (!plan.stream.name.empty()) return Status();
      ATREST_ASSIGN(
          plan.stream.name,
          MakeStream(connection, name, sequences.empty() ? plan.overview.next : sequences.first(),
                     options_.replicas));
      return Status();
    }));
  }
  MovedChannel& moved = summary_.channels.emplace_back();
  moved.name = name;
  moved.stream = plan.stream.name;
  moved.first = sequences.first();
  moved.last = sequences.last();
  moved.messages = sequences.size();
  moved.is_in_use = plan.stream.is_in_use;
  const Status brought = moved.is_in_use ? Status() : BringMessages(name, plan, moved);
  SequenceRanges present;
  if (!IsPassing(brought)) ATREST_TRY(Count(plan, moved, present));
  moved.brought = plan.to_bring - std::min(plan.to_bring, moved.missing);
  if (!brought.ok()) return brought.WithPrefix("channel " + name + ": ");
  if (!moved.stopped_why.empty()) return Status();
  return MoveDurables(name, moved.stream, present);
}

Status Mover::Run() {
  ATREST_TRY(ReadStore());
  ATREST_TRY(link_.Open());
  // Without JetStream there are no streams to ask for.
  ATREST_TRY(CheckServer());
  ATREST_TRY(PlanStreams());
  ATREST_TRY(CheckServer());
  Status status;
  for (auto& [name, plan] : plans_) {
    status = MoveChannel(name, plan);
    if (!status.ok()) break;
  }
  summary_.opened_by = store_.opened_by();
  return status;
}

}  // namespace

bool MoveSummary::is_complete() const {
  return std::ranges::all_of(channels, [](const MovedChannel& channel) {
    return channel.stopped_why.empty() && channel.missing == 0;
  });
}

Status Move(const env::Env& env, stores::Store& store, const MoveOptions& options,
            MoveWatcher& watcher, MoveSummary& summary) {
  return Mover(env, store, options, watcher, summary).Run();
}

}  // namespace atrest::moving
