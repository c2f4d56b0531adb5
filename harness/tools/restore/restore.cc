#include "harness/tools/restore/restore.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/base/text.h"
#include "harness/nats/settings.h"
#include "harness/tools/common/deletion_advice.h"
#include "harness/tools/common/message_selection.h"
#include "harness/tools/rescue/jetstream/losses.h"
#include "harness/tools/restore/consumer_check.h"
#include "harness/tools/restore/server_messages.h"
#include "harness/tools/restore/snapshot_reader.h"
#include "harness/tools/restore/transfer.h"
#include "reference/base/assign.h"

namespace atrest::restore {
namespace {

using client::Answered;
using client::AskApi;
using client::Connection;
using client::NumberOf;
using client::PartOf;
using Outcome = StreamOutcome::Result;

constexpr int kNoSuitablePeers = 10005;
constexpr int kSubjectsOverlap = 10065;
constexpr int kReplicasNeedCluster = 10074;
constexpr int kMaxBytesRequired = 10113;
constexpr int kNameTakenAtRestore = 10130;
constexpr int64_t kNsPerMs = 1'000'000;
constexpr client::Duration kPollInterval{50};
constexpr char kRefusedStream[] = "the server refused the stream";

std::string AdviceFor(const Answered& refusal) {
  switch (refusal.error) {
    case kReplicasNeedCluster:
      return ". Leave out --replicas, or name a node of the cluster in --to";
    case kNoSuitablePeers:
      return ". If the cluster has only just started, run the command again. Otherwise start the "
             "missing nodes, lower --replicas, or add --set placement=null";
    case kSubjectsOverlap:
      return ". Give this stream other subjects with --set subjects=SUBJECT";
    case kMaxBytesRequired:
      return ". Add --set max_bytes=SIZE";
    default:
      return "";
  }
}

Status OtherStreamExists(
    const std::string& name, const std::string& how,
    const std::string& alternative = std::string("Or, unless a client has created it again, ") +
                                     kHowToMerge) {
  return {Code::kUnsupported, "the server already has a stream " + name + ", which " + how +
                                  ". It was not changed. Restore under another name with --as. " +
                                  alternative};
}

// What the server's clock is ahead of NOW_NS, if INFO says so.
int64_t ClockOffset(const nlohmann::json& info, int64_t now_ns) {
  const auto time = selection::ParseTime(client::TextOf(info, "ts"), now_ns);
  return time.ok() ? time.value() - now_ns : 0;
}

// Whether INFO describes the empty stream that a cluster has made for an upload at BEGAN_NS.
bool IsPlaceholder(const nlohmann::json& info, int64_t began_ns, int64_t now_ns) {
  constexpr int64_t kCreationDelayMaxNs = 30'000 * kNsPerMs;
  const auto created = selection::ParseTime(client::TextOf(info, "created"), now_ns);
  const nlohmann::json& state = PartOf(info, "state");
  return created.ok() && NumberOf(state, "messages") == 0 &&
         NumberOf(state, "consumer_count") == 0 &&
         nats::StreamSettings(PartOf(info, "config")).is_replicated() &&
         std::abs(created.value() - ClockOffset(info, now_ns) - began_ns) < kCreationDelayMaxNs;
}

bool IsReplicated(const backup::StreamImage& image) {
  return nats::StreamSettings(image.config).is_replicated();
}

void Describe(const MessageDifferences& found, StreamOutcome& outcome) {
  outcome.verified_messages = found.identical.size();
  outcome.expired_messages = found.expired.size();
  if (!found.expired.empty()) {
    outcome.problems.push_back(
        Counted(found.expired.size(), "message") +
        " had expired, so the server removed them. To keep them, restore the stream again under "
        "another name with --as and --set max_age=0, or read them with `atrest export`");
  }
  if (!found.acknowledged.empty()) {
    outcome.notes.push_back("the server removed " + Counted(found.acknowledged.size(), "message") +
                            " that the consumers had acknowledged");
  }
  if (found.newer > 0)
    outcome.notes.push_back("the stream also has " + Counted(found.newer, "newer message"));
  if (!found.missing.empty()) {
    outcome.problems.push_back(
        "the server lacks " + rescue::LostRangesText(found.missing.Ranges()) +
        (found.newer > 0 ? ". Newer messages may have replaced them"
                         : ". The stream's limits or its clients may have removed them"));
  }
  if (!found.foreign.empty()) {
    outcome.problems.push_back("the server has " + rescue::LostRangesText(found.foreign.Ranges()) +
                               ", that the source lacks or has with other contents");
  }
}

}  // namespace

Restorer::Restorer(const RestoreOptions& options, env::Clock& clock, stores::Workers workers,
                   RestoreWatcher& watcher)
    : options_(options),
      clock_(clock),
      workers_(std::move(workers)),
      watcher_(watcher),
      link_(
          clock, options.server, options.patience,
          [this](const Status& failure) {
            watcher_.Say(options_.server.Shown() + " is not available (" + failure.message() +
                         "); trying again for up to " +
                         std::to_string(options_.patience.count() / 1000) + " s");
          },
          "atrest restore"),
      journal_(options.journal_directory, options.server) {}

Status Restorer::Connect() {
  ATREST_TRY(link_.Open());
  return link_.Do([&](Connection& connection) -> Status {
    const Result<Answered> info = AskApi(connection, "INFO");
    if (info.status().code() == Code::kNotFound) {
      return {Code::kInvalid, options_.server.Shown() +
                                  " has no JetStream for this login. If JetStream is behind a leaf "
                                  "node, name its --domain"};
    }
    ATREST_TRY(info.status());
    if (!info.value().ok()) return info.value().refusal(options_.server.Shown());
    server_ = TargetServerOf(info.value().body);
    return {};
  });
}

stores::Workers Restorer::WorkersFor(const std::string& what, std::function<void()> on_block) {
  stores::Workers workers = workers_;
  watcher_.ShowBlocks(0, 1, what, 0);
  workers.on_progress = [this, what, on_block = std::move(on_block)](size_t done, size_t all,
                                                                     uint64_t bytes) {
    watcher_.ShowBlocks(done, all, what, bytes);
    if (on_block) on_block();
  };
  return workers;
}

// A cluster keeps the name of a stream whose upload broke off. With one replica the stream is "not
// found", and with more it is empty.
Status Restorer::RemoveUnfinished(Connection& connection, const Job& job, bool may_be_running) {
  // Until the server has given up on the old upload, its failure could delete the new stream.
  constexpr client::Duration kServerGivesUpAfter{6'000};
  const std::string& name = job.image.name;
  const std::optional<int64_t> began_ns = journal_.Unfinished(name);
  if (!began_ns) return {};
  ATREST_ASSIGN(const Answered names, client::ListAll(connection, "STREAM.NAMES", "streams"));
  if (!names.ok()) return names.refusal("listing the streams");
  if (std::ranges::contains(PartOf(names.body, "streams"), nlohmann::json(name))) {
    if (may_be_running) client::Pause(kServerGivesUpAfter);
    ATREST_ASSIGN(const Answered info, AskUntilAnswered(connection, "STREAM.INFO." + name));
    const bool is_absent = info.error == client::kStreamNotFound;
    if (!info.ok() && !is_absent) return info.refusal("stream " + name);
    if (is_absent || IsPlaceholder(info.body, *began_ns, clock_.NowNs())) {
      watcher_.Say("Removing the empty stream " + name + " that an interrupted restore has left");
      ATREST_ASSIGN(const Answered removed, AskApi(connection, "STREAM.DELETE." + name));
      if (!removed.ok() && removed.error != client::kStreamNotFound)
        return removed.refusal("removing what an interrupted restore has left");
    }
  }
  journal_.End(name);
  return {};
}

// A cluster makes the empty replicas of a stream when it gets the request, which it answers only
// after an election. A name that was taken before must never get into the journal.
Status Restorer::BeginJournalEarly(Connection& connection, const Job& job) {
  if (!IsReplicated(job.image)) return {};
  if (!names_before_) {
    ATREST_ASSIGN(const Answered names, client::ListAll(connection, "STREAM.NAMES", "streams"));
    if (!names.ok()) return names.refusal("listing the streams");
    std::set<std::string>& before = names_before_.emplace();
    for (const nlohmann::json& name : PartOf(names.body, "streams")) {
      if (name.is_string()) before.insert(name.get<std::string>());
    }
  }
  if (!names_before_->contains(job.image.name)) journal_.Begin(job.image.name, clock_.NowNs());
  return {};
}

// Returns whether ANSWER says that there is no cluster, and JOB was changed for a second attempt.
bool Restorer::FallBackToOneReplica(const Answered& answer, Job& job) const {
  // nats-server 2.9 may give this refusal the code of any invalid configuration.
  const bool needs_cluster =
      answer.error == kReplicasNeedCluster || answer.why.ends_with("non-clustered mode");
  if (!needs_cluster || options_.changes.replicas > 0 || !IsReplicated(job.image)) return false;
  SetReplicas(1, job.image);
  job.outcome->notes.emplace_back("the server is not in a cluster, so the stream has one replica");
  return true;
}

Result<Answered> Restorer::RequestRestore(Connection& connection, Job& job) {
  const std::string endpoint = "STREAM.RESTORE." + job.image.name;
  ATREST_ASSIGN(Answered answer, AskApi(connection, endpoint, backup::DescriptionOf(job.image)));
  if (!FallBackToOneReplica(answer, job)) return answer;
  return AskApi(connection, endpoint, backup::DescriptionOf(job.image));
}

Status Restorer::SendArchive(Connection& connection, Job& job, const std::string& subject) {
  const std::string& name = job.image.name;
  Upload upload(connection, clock_, subject);
  const int64_t began_ns = clock_.NowNs();
  journal_.Begin(name, began_ns);
  const stores::Workers workers =
      WorkersFor("blocks of " + name + " sent", [&] { upload.KeepAlive(); });
  job.sent = {};
  const auto output = [&](ByteView chunks) { return upload.Add(chunks); };
  const auto visit = [&](const stores::FoundMessage& message) { job.sent.Add(message); };
  const auto totals = backup::WriteArchive(job.image, workers, output, visit);
  const Status sent = totals.ok() ? upload.Drain() : totals.status();
  if (sent.code() == Code::kInvalid && !connection.IsClosed())
    ATREST_TRY(RemoveUnfinished(connection, job, true));
  ATREST_TRY(sent);
  // From here on the server completes the stream, even if this process dies.
  journal_.End(name);
  job.was_sent = true;
  job.bytes = totals.value().bytes;
  const Result<Answered> created = upload.Finish(options_.patience, [&](uint64_t seconds) {
    watcher_.ShowWaiting("the server is unpacking " + name + ", " + std::to_string(seconds) + " s");
  });
  watcher_.ShowWaiting("");
  ATREST_TRY(created.status());
  if (created.value().ok()) return {};
  job.was_sent = false;
  // nats-server 2.9 checks the configuration only once it has the whole archive.
  if (FallBackToOneReplica(created.value(), job)) return Send(connection, job);
  if (created.value().error != kNameTakenAtRestore) {
    journal_.Begin(name, began_ns);
    ATREST_TRY(RemoveUnfinished(connection, job, false));
  }
  return {Code::kInvalid,
          std::string(kRefusedStream) + ": " + created.value().why + AdviceFor(created.value())};
}

Status Restorer::RaiseOriginsOf(std::vector<Job>& jobs) {
  if (jobs.empty()) return {};
  ImagesByName images;
  for (Job& job : jobs) images[job.image.name] = &job.image;
  std::vector<Follower> followers;
  const Status asked = link_.Do([&](Connection& connection) -> Status {
    ATREST_ASSIGN(followers, FollowersOnServer(connection, images));
    return {};
  });
  if (moving::IsPassing(asked)) return asked.WithPrefix(options_.server.Shown() + ": ");
  if (!asked.ok())
    watcher_.Say("The server's mirrors and sources were not examined (" + asked.message() + ")");
  for (Job& job : jobs) {
    std::ranges::copy_if(followers, std::back_inserter(job.followers),
                         [&](const Follower& it) { return it.origin.stream == job.image.name; });
  }
  for (Job& job : jobs) {
    job.follows = FollowerOf(job.image, images);
    followers.insert(followers.end(), job.follows.begin(), job.follows.end());
  }
  auto notes = RaiseOrigins(followers, images);
  for (Job& job : jobs) job.raised = notes[job.image.name];
  // A mirror or a stream with sources finds its origins at once if they come first.
  auto depths = DepthsOf(images);
  std::ranges::stable_sort(jobs, {}, [&](const Job& job) { return depths[job.image.name]; });
  return {};
}

Status Restorer::Send(Connection& connection, Job& job) {
  const std::string& name = job.image.name;
  ATREST_TRY(RemoveUnfinished(connection, job, true));
  ATREST_TRY(ForgetOldIdentities(connection, job.image, job.follows));
  ATREST_ASSIGN(const Answered info, AskUntilAnswered(connection, "STREAM.INFO." + name));
  if (!info.ok() && info.error != client::kStreamNotFound) return info.refusal("stream " + name);
  if (info.ok()) {
    job.bytes = std::max(job.bytes, NumberOf(PartOf(info.body, "state"), "bytes"));
  } else {
    ATREST_TRY(BeginJournalEarly(connection, job));
    ATREST_ASSIGN(const Answered request, RequestRestore(connection, job));
    if (!request.ok()) journal_.End(name);
    if (request.error == kNameTakenAtRestore) {
      return {job.was_sent ? Code::kIo : Code::kInvalid,
              "the name " + name +
                  " is taken by a stream that the server does not show. Either a restore of it is "
                  "still running or was interrupted, or a node could not load it. Restore under "
                  "another name with --as. To free the name instead, run `atrest inspect` on the "
                  "store of each node. If one has that stream, " +
                  advice::SaveAndDelete(name) + ". If none has it, there is nothing to save"};
    }
    if (!request.ok()) {
      const Status refusal = request.refusal(kRefusedStream);
      return {refusal.code(), refusal.message() + AdviceFor(request)};
    }
    const std::string subject = client::TextOf(request.body, "deliver_subject");
    if (subject.empty()) {
      // A node with an empty replica has won the election. The next attempt removes that stream.
      journal_.Begin(name, clock_.NowNs());
      return {Code::kIo, "the cluster elected a leader for " + name + " that cannot restore it"};
    }
    ATREST_TRY(SendArchive(connection, job, subject));
  }
  job.outcome->result = Outcome::kUnverified;
  return {};
}

Result<std::optional<StorageBalance>> Restorer::BalanceFor(const std::vector<Job>& jobs) {
  std::optional<StorageBalance> balance;
  if (std::ranges::none_of(jobs, IsReplicated, &Job::image)) return balance;
  const Status asked = link_.Do([&](Connection& connection) -> Status {
    ATREST_ASSIGN(balance, AskStorageBalance(connection));
    return {};
  });
  if (!asked.ok()) return asked.WithPrefix(options_.server.Shown() + ": ");
  return balance;
}

Status Restorer::AwaitCatchUp(const std::vector<Job>& jobs,
                              const std::optional<StorageBalance>& before) {
  using State = CatchUpWatch::State;
  constexpr client::Duration kBalanceInterval{250};
  if (std::ranges::none_of(jobs, IsReplicated, &Job::image)) return {};
  CatchUpWatch watch(before, clock_.NowNs(), options_.patience.count() * kNsPerMs);
  State state = State::kWaiting;
  std::string missing;
  for (;; client::Pause(kBalanceInterval)) {  // The watch bounds the wait.
    ATREST_ASSIGN(const auto balance, BalanceFor(jobs));
    state = watch.Take(balance, clock_.NowNs());
    if (state != State::kWaiting) break;
    if (!balance || balance->missing() < 0) continue;
    missing = Counted(static_cast<uint64_t>(balance->missing()), "byte");
    watcher_.ShowWaiting("the replicas are catching up, " + missing + " to go");
  }
  watcher_.ShowWaiting("");
  for (const Job& job : jobs) {
    if (state == State::kComplete || !IsReplicated(job.image)) continue;
    if (state == State::kStalled) {
      job.outcome->problems.push_back(
          "the replicas in this account lack " + missing +
          " and have stopped catching up. Keep the source and look at the logs of the nodes");
    } else if (!watch.HasEveryReplicaBegun(job.bytes, job.was_sent)) {
      job.outcome->problems.emplace_back(
          "it is unknown whether every replica has the messages, because the account is too busy "
          "to measure that. Keep the source until `nats server stream-check` shows them in sync");
      ++job.outcome->doubts;
    }
  }
  return {};
}

// Returns the last STREAM.INFO. The wait goes on for as long as the replicas make progress.
Result<Answered> Restorer::AwaitReplicas(Connection& connection, const Job& job) {
  const std::string& name = job.image.name;
  uint64_t last_lag = UINT64_MAX;
  for (int64_t until_ns = 0;; client::Pause(kPollInterval)) {
    ATREST_ASSIGN(Answered info, AskUntilAnswered(connection, "STREAM.INFO." + name));
    if (!info.ok() && info.error != client::kStreamNotFound) return info.refusal("stream " + name);
    if (!info.ok()) return Status(Code::kIo, "the server no longer shows the stream " + name);
    const std::string behind = ReplicasBehind(info.body);
    uint64_t lag = 0;
    for (const nlohmann::json& replica : PartOf(PartOf(info.body, "cluster"), "replicas"))
      lag += NumberOf(replica, "lag");
    // A replica reports its real lag only once it has begun to catch up.
    if (lag != std::exchange(last_lag, lag) && (job.was_sent || until_ns == 0))
      until_ns = clock_.NowNs() + options_.patience.count() * kNsPerMs;
    const bool is_over = behind.empty() || clock_.NowNs() >= until_ns;
    watcher_.ShowWaiting(is_over ? "" : name + " " + behind);
    if (is_over) return info;
  }
}

// Compares digests, which saves reading the source once more.
Result<bool> Restorer::HasWhatWasSent(Connection& connection, Job& job) {
  const std::string what = "messages of " + job.image.name + " compared";
  const uint64_t all = job.sent.messages();
  MessageDigest received;
  uint64_t stated = 0;
  uint64_t bytes = 0;
  SnapshotReader reader(job.image.name, [&](const stores::FoundMessage& record) {
    received.Add(record);
    bytes += record.payload.size();
    return Status();
  });
  watcher_.ShowBlocks(0, all, what, 0);
  ATREST_TRY(ReceiveSnapshot(
      connection, job.image.name, [&](const client::StreamState& it) { stated = it.messages; },
      [&](ByteView piece) {
        if (received.messages() > 0 && received.messages() < all)
          watcher_.ShowBlocks(received.messages(), all, what, bytes);
        return reader.Add(piece);
      }));
  watcher_.ShowBlocks(all, all, what, bytes);
  ATREST_TRY(reader.Finish());
  job.block_starts = reader.block_starts();
  return stated == all && received == job.sent;
}

Result<MessageDifferences> Restorer::CompareMessages(Connection& connection, Job& job,
                                                     const nlohmann::json& info) {
  const std::string& name = job.image.name;
  const uint64_t messages = client::StateIn(info).messages;
  if (job.was_sent && messages > 0 && messages == job.sent.messages()) {
    ATREST_ASSIGN(const bool is_same, HasWhatWasSent(connection, job));
    if (is_same) return MessageDifferences{job.image.source->contents.messages};
  }
  const int64_t offset_ns = ClockOffset(info, clock_.NowNs());
  const stores::Workers workers = WorkersFor("blocks of " + name + " compared");
  const auto now_ns = [&] { return clock_.NowNs() + offset_ns; };
  ATREST_ASSIGN(ServerMessages found,
                CompareWithServer(connection, job.image, workers, now_ns, !job.was_sent));
  if (found.has_conflict && !job.was_sent) return OtherStreamExists(name, "has other messages");
  job.block_starts = std::move(found.block_starts);
  return std::move(found.differences);
}

Status Restorer::CheckConsumers(Connection& connection, const Job& job, const Sequences& messages,
                                StreamOutcome& outcome) {
  // A cluster assigns the consumers after it has confirmed the stream, and their positions follow.
  constexpr client::Duration kSettlingMax{20'000};
  const client::Duration settling =
      job.is_clustered ? std::min(kSettlingMax, options_.patience) : client::Duration(0);
  int64_t until_ns = clock_.NowNs() + settling.count() * kNsPerMs;
  for (const backup::ConsumerImage& consumer : job.image.consumers) {
    ConsumerCheck check;
    for (;; client::Pause(kPollInterval)) {
      ATREST_ASSIGN(check, CheckConsumer(connection, job.image.name, consumer, messages));
      if (check.result != ConsumerCheck::Result::kDiffers || clock_.NowNs() >= until_ns) break;
      watcher_.ShowWaiting("consumer " + consumer.name + " of " + job.image.name + " is not ready");
    }
    watcher_.ShowWaiting("");
    const std::string line = "consumer " + consumer.name + " " + check.difference;
    if (check.result == ConsumerCheck::Result::kDiffers) {
      outcome.problems.push_back(line);
      outcome.needs_merge |= !job.was_sent && check.is_missing;
      continue;
    }
    until_ns = clock_.NowNs() + settling.count() * kNsPerMs;
    if (check.result == ConsumerCheck::Result::kSame) {
      ++outcome.verified_consumers;
    } else {
      outcome.notes.push_back(line);
    }
  }
  return {};
}

// Releases 2.10 to 2.14 unpack a stream in plaintext, and encrypt a block only when they load it. A
// snapshot does not load blocks. The API does not tell whether a server has a key, so this is done
// for every server. If a message is gone, the server has loaded its block to remove it.
Status Restorer::TouchBlocks(Connection& connection, const Job& job) {
  const std::string what = "blocks of " + job.image.name + " read";
  const size_t all = job.block_starts.size();
  for (size_t i = 0; i < all; ++i) {
    watcher_.ShowBlocks(i, all, what, 0);
    const auto read = client::MessageOf(connection, job.image.name, {{"seq", job.block_starts[i]}});
    ATREST_TRY(read.status().WithPrefix("blocks may be in plaintext until the server restarts: "));
  }
  if (all > 0) watcher_.ShowBlocks(all, all, what, 0);
  return {};
}

Status Restorer::CheckOrigins(Connection& connection, const Job& job,
                              StreamOutcome& outcome) const {
  for (const Follower& follower : job.follows) {
    ATREST_ASSIGN(std::string problem,
                  CheckOrigin(connection, follower, job.image, server_.notices_replaced_origins()));
    if (!problem.empty()) outcome.problems.push_back(std::move(problem));
  }
  return {};
}

Status Restorer::Verify(Connection& connection, Job& job) {
  const std::string& name = job.image.name;
  StreamOutcome outcome = *job.outcome;  // An attempt that fails must leave no remarks.
  ATREST_ASSIGN(const Answered info, AwaitReplicas(connection, job));
  const uint64_t last = client::StateIn(info.body).last;
  const bool is_raised = job.was_sent && !job.raised.empty();
  const uint64_t source_last =
      is_raised ? job.image.last_sequence : job.image.source->contents.last_sequence;
  if (is_raised) outcome.notes.push_back(job.raised);
  if (last < source_last) {
    const std::string how =
        last == 0 ? "is empty, as if a client or an interrupted restore had created it"
                  : "ends at sequence " + std::to_string(last) + " instead of " +
                        std::to_string(source_last);
    if (!job.was_sent && last == 0)
      return OtherStreamExists(name, how, "To replace it instead, " + advice::SaveAndDelete(name));
    if (!job.was_sent) return OtherStreamExists(name, how);
    outcome.problems.push_back("the stream " + how);
  }
  ATREST_ASSIGN(const MessageDifferences found, CompareMessages(connection, job, info.body));
  if (!job.was_sent && found.identical.empty() && !(found.missing.empty() && found.foreign.empty()))
    return OtherStreamExists(name, "has none of the source's messages");
  ATREST_TRY(TouchBlocks(connection, job));
  Describe(found, outcome);
  outcome.needs_merge = !job.was_sent && !found.missing.empty();
  const nlohmann::json& config = PartOf(info.body, "config");
  if (const auto settings = SettingsNotKept(job.image.config, config); !settings.empty())
    outcome.problems.push_back("the stream has other settings than the source: " + Join(settings));
  outcome.replicas = nats::StreamSettings(config).replicas();
  job.is_clustered = !client::TextOf(PartOf(info.body, "cluster"), "name").empty();
  const int replicas = options_.changes.replicas;
  if (replicas > 0 && outcome.replicas != static_cast<uint64_t>(replicas)) {
    outcome.problems.push_back("the stream has " + Counted(outcome.replicas, "replica") +
                               "; change that with `nats stream edit --replicas`");
  }
  if (const std::string behind = ReplicasBehind(info.body); !behind.empty()) {
    outcome.problems.push_back("the stream " + behind + ". Run the command again to check later");
    ++outcome.doubts;
  }
  ATREST_TRY(CheckConsumers(connection, job, found.identical, outcome));
  if (std::string risk = RiskAtNextStart(job.image, server_); !risk.empty())
    outcome.problems.push_back(std::move(risk));
  ATREST_TRY(CheckOrigins(connection, job, outcome));
  for (const Follower& follower : job.followers) {
    std::string problem = CheckFollower(follower, job.image, info.body);
    if (!problem.empty() && server_.notices_replaced_origins())
      outcome.problems.push_back(std::move(problem));
  }
  if (outcome.problems.empty())
    outcome.result = job.was_sent ? Outcome::kRestored : Outcome::kAlreadyThere;
  *job.outcome = std::move(outcome);
  return {};
}

// Runs STEP for each job, and removes the jobs for which the server refuses it.
Status Restorer::ForEachJob(std::vector<Job>& jobs, Step step, const std::string& what) {
  for (size_t i = 0; i < jobs.size(); ++i) {
    watcher_.ShowStreams(i, jobs.size(), what);
    Job& job = jobs[i];
    bool is_connected = false;
    const Status done = link_.Do([&](Connection& connection) {
      Status status = (this->*step)(connection, job);
      is_connected = !connection.IsClosed();
      return status;
    });
    if (done.ok()) continue;
    // A denied permission closes the connection, and would concern the next stream too.
    const bool is_refusal =
        done.code() == Code::kUnsupported || (done.code() == Code::kInvalid && is_connected);
    if (!is_refusal)
      return done.WithPrefix("stream " + job.image.name + " on " + options_.server.Shown() + ": ");
    if (done.code() == Code::kUnsupported || job.outcome->result == Outcome::kPending)
      job.outcome->result = Outcome::kRefused;
    job.outcome->problems.push_back(done.message());
  }
  watcher_.ShowStreams(jobs.size(), jobs.size(), what);
  std::erase_if(jobs, [](const Job& job) { return job.outcome->result == Outcome::kRefused; });
  return {};
}

Status Restorer::Run(const std::vector<rescue::RecoveredStream>& streams,
                     std::vector<StreamOutcome>& outcomes) {
  outcomes.assign(streams.size(), {});
  std::vector<Job> jobs;
  for (size_t i = 0; i < streams.size(); ++i) {
    StreamOutcome& outcome = outcomes[i];
    outcome.source = streams[i].shown();
    outcome.name = options_.changes.name.empty() ? streams[i].name : options_.changes.name;
    auto image = ImageFor(streams[i], options_.changes, server_, outcome.notes);
    if (image.ok()) {
      jobs.push_back({std::move(image).value(), &outcome});
    } else {
      outcome.result = Outcome::kRefused;
      outcome.problems.push_back(image.status().message());
    }
  }
  ATREST_TRY(RaiseOriginsOf(jobs));
  ATREST_ASSIGN(const auto before, BalanceFor(jobs));
  // Replicas catch up and consumers elect leaders while the other streams are sent.
  ATREST_TRY(ForEachJob(jobs, &Restorer::Send, "streams sent"));
  ATREST_TRY(AwaitCatchUp(jobs, before));
  return ForEachJob(jobs, &Restorer::Verify, "streams compared");
}

}  // namespace atrest::restore
