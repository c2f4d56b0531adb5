#include "harness/tools/move/move.h"

#include <algorithm>
#include <utility>

#include "harness/tools/move/channel_move.h"
#include "harness/tools/move/server_link.h"
#include "harness/tools/move/target_account.h"
#include "harness/tools/move/target_stream.h"
#include "reference/base/assign.h"

namespace atrest::moving {
namespace {

constexpr size_t kMissingShown = 5;
constexpr uint64_t kManyOneByOne = 100'000;

// A channel and where it goes.
struct Plan {
  Overview overview;  // when this run began
  TargetStream stream;
  uint64_t to_bring = 0;
  uint64_t max_bytes = 0;  // The limit that the account requires of a new stream.

  uint64_t BytesToBring(const std::string& channel) const {
    const uint64_t each = overview.stored_bytes / std::max<uint64_t>(overview.sequences.size(), 1);
    return BytesInJetStream(channel, to_bring, each * to_bring);
  }
};

class Mover {
 public:
  Mover(const env::Env& env, stores::Store& store, const MoveOptions& options, MoveWatcher& watcher,
        MoveSummary& summary)
      : env_(env),
        options_(options),
        watcher_(watcher),
        summary_(summary),
        link_(env.clock, options.server, options.patience,
              [this](const Status& status) {
                watcher_.Say("Waiting for " + options_.server.Shown() + " (" + status.message() +
                             ").");
              }),
        store_(store, options.source) {}

  Status Run();

 private:
  Status ReadStore();
  Result<nlohmann::json> AskAccount(Connection& connection) const;
  Status PlanStream(Connection& connection, const std::string& name, Plan& plan);
  Status PlanStreams();
  void Announce();
  uint64_t ReplicasOf(const Plan& plan) const {
    return plan.stream.name.empty() ? static_cast<uint64_t>(options_.replicas)
                                    : plan.stream.rules.replicas;
  }
  Pacing PacingOf(const Plan& plan) const {
    if (options_.guards_sequences) return Pacing::kGuardedBatches;
    return ReplicasOf(plan) > 1 ? Pacing::kOneByOne : Pacing::kBatches;
  }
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

Result<nlohmann::json> Mover::AskAccount(Connection& connection) const {
  const std::string where = options_.server.Shown();
  const std::string& domain = options_.server.domain;
  auto info = AskApi(connection, "INFO");
  if (info.status().code() == Code::kNotFound && !domain.empty())
    return Status(Code::kInvalid, where + " does not reach a JetStream domain named " + domain);
  if (info.status().code() == Code::kNotFound) {
    return Status(Code::kInvalid,
                  where +
                      " does not have JetStream enabled. If JetStream runs behind a leaf node "
                      "connection, name its domain with --domain. Otherwise start nats-server "
                      "with -js, or add a jetstream block to its configuration");
  }
  if (!info.ok()) return info.status().WithPrefix(where + ": ");
  if (!info.value().ok()) return info.value().refusal(where);
  return std::move(info.value().body);
}

// One that the server will not take is better known now than hours later.
Status Mover::CheckLargest(const std::string& channel, const Plan& plan, uint64_t payload_max) {
  constexpr uint64_t kHeadersMax = 1000;
  const Overview& overview = plan.overview;
  const uint64_t most = std::min(payload_max, plan.stream.rules.message_bytes_max);
  if (overview.largest_bytes + kHeadersMax + channel.size() < most) return Status();
  Status fits;
  const Status read =
      store_.Read(channel, overview.largest, [&](const MessageToMove& message) -> Status {
        fits = CheckSize(channel, message, payload_max, plan.stream.rules);
        return Status(Code::kUnsupported, "one is enough");
      });
  return read.code() == Code::kUnsupported ? fits : read;
}

Status Mover::PlanStream(Connection& connection, const std::string& name, Plan& plan) {
  const SequenceRanges& sequences = plan.overview.sequences;
  ATREST_ASSIGN(plan.stream, FindStream(connection, name, sequences.last()));
  const TargetStream& stream = plan.stream;
  plan.to_bring = stream.is_in_use ? 0 : sequences.CountWithin(stream.last + 1, UINT64_MAX);
  if (plan.to_bring == 0) return Status();
  if (plan.BytesToBring(name) > stream.rules.free_bytes) {
    return Status(Code::kInvalid, "stream " + stream.name + " has room for " +
                                      std::to_string(stream.rules.free_bytes) +
                                      " more bytes, but channel " + name + " needs about " +
                                      std::to_string(plan.BytesToBring(name)) +
                                      "; raise the stream's max_bytes");
  }
  return CheckLargest(name, plan, connection.payload_max());
}

Status Mover::PlanStreams() {
  nlohmann::json account;
  ATREST_TRY(link_.Do([&](Connection& connection) -> Status {
    ATREST_ASSIGN(account, AskAccount(connection));
    return Status();
  }));
  std::vector<Demand> demands;
  for (auto& entry : plans_) {
    const std::string& name = entry.first;
    Plan& plan = entry.second;
    ATREST_TRY(
        link_.Do([&](Connection& connection) { return PlanStream(connection, name, plan); }));
    to_bring_ += plan.to_bring;
    demands.push_back({name, plan.BytesToBring(name), ReplicasOf(plan), plan.stream.name.empty()});
  }
  const auto max_bytes = FitIntoAccount(account, demands);
  if (!max_bytes.ok()) return max_bytes.status().WithPrefix(options_.server.Shown() + ": ");
  for (size_t i = 0; i < demands.size(); ++i)
    plans_[demands[i].channel].max_bytes = max_bytes.value()[i];
  return Status();
}

// Tells the operator of the effects that nobody has asked for, before they happen.
void Mover::Announce() {
  if (to_bring_ > 0) {
    watcher_.Say("Note: Each message is published to the subject that has its channel's name.");
    watcher_.Say("      Plain NATS subscribers of that subject also receive the old messages.");
  }
  for (const auto& [name, plan] : plans_) {
    if (plan.max_bytes > 0) {
      watcher_.Say("Note: The account requires max_bytes, so the stream of channel " + name +
                   " gets " + std::to_string(plan.max_bytes) +
                   " bytes and refuses messages beyond them.");
    }
    if (plan.to_bring > kManyOneByOne && PacingOf(plan) == Pacing::kOneByOne) {
      watcher_.Say("Note: Channel " + name +
                   " goes into a replicated stream one message at a time; see --expect-sequences.");
    }
    const uint64_t replicas = plan.stream.rules.replicas;
    if (!plan.stream.name.empty() && std::cmp_less(replicas, options_.replicas)) {
      watcher_.Say("Note: Stream " + plan.stream.name + " already exists and keeps num_replicas " +
                   std::to_string(replicas) + "; --replicas applies only to new streams.");
    }
  }
}

Status Mover::BringMessages(const std::string& name, const Plan& plan, MovedChannel& moved) {
  const SequenceRanges& sequences = plan.overview.sequences;
  const uint64_t brought_before = brought_;
  const ChannelToMove channel = {name, moved.stream, plan.stream.rules, PacingOf(plan),
                                 options_.skips_unreadable};
  ChannelMove move(store_, channel, [&](uint64_t sent) {
    link_.NoteProgress();
    // A running server may have written more since.
    const uint64_t left = sequences.CountWithin(sent + 1, UINT64_MAX);
    brought_ = brought_before + plan.to_bring - std::min(left, plan.to_bring);
    watcher_.See(name, brought_, to_bring_);
  });
  Brought brought;
  bool is_first = true;
  Status status = link_.Do([&](Connection& connection) -> Status {
    // A failed attempt may have left messages under the wrong sequences.
    if (!std::exchange(is_first, false))
      ATREST_TRY(FindStream(connection, name, sequences.last()).status());
    return move.Bring(connection, brought);
  });
  brought_ = brought_before + plan.to_bring;
  moved.brought = sequences.CountWithin(plan.stream.last + 1, move.confirmed());
  moved.skipped = brought.skipped.size();
  moved.stopped_at = brought.stopped_at;
  moved.stopped_why = brought.stopped_why;
  moved.is_locked = brought.is_locked;
  moved.is_interrupted = !status.ok();
  return status;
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
    moved.brought = plan.to_bring - std::min(plan.to_bring, moved.missing);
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
      if (one.ack_pending_limit > 0) {
        watcher_.Say("Note: The server limits consumer " + one.consumer + " to max_ack_pending " +
                     std::to_string(one.ack_pending_limit) + ".");
      }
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
      const uint64_t first = sequences.empty() ? plan.overview.next : sequences.first();
      ATREST_ASSIGN(plan.stream.name,
                    MakeStream(connection, {name, first, options_.replicas, plan.max_bytes}));
      plan.stream.rules.replicas = static_cast<uint64_t>(options_.replicas);
      return Status();
    }));
  }
  ATREST_TRY(link_.Do(
      [&](Connection& connection) { return ForgetFirstSequence(connection, plan.stream.name); }));
  MovedChannel& moved = summary_.channels.emplace_back();
  moved.name = name;
  moved.stream = plan.stream.name;
  moved.first = sequences.first();
  moved.last = sequences.last();
  moved.messages = sequences.size();
  moved.is_in_use = plan.stream.is_in_use;
  const Status brought = moved.is_in_use ? Status() : BringMessages(name, plan, moved);
  SequenceRanges present;
  const Status counted = IsPassing(brought) ? Status() : Count(plan, moved, present);
  if (!brought.ok()) return brought.WithPrefix("channel " + name + ": ");
  ATREST_TRY(counted);
  if (!moved.stopped_why.empty()) return Status();
  const uint64_t end = std::max(present.last(), sequences.empty() ? plan.overview.next - 1 : 0);
  for (Durable& durable : durables_[name]) KeepWithinStream(durable, end);
  return MoveDurables(name, moved.stream, present);
}

Status Mover::Run() {
  ATREST_TRY(ReadStore());
  ATREST_TRY(link_.Open());
  ATREST_TRY(PlanStreams());
  Announce();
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
