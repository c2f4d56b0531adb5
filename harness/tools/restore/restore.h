// Puts recovered streams into a running server or cluster through its restore API:
//  1. Each stream that the server does not have is sent as an archive. An existing stream is never
//     changed. An origin gets a higher last sequence if a mirror or source is ahead of it.
//  2. In a cluster, the replicas get time to catch up.
//  3. Each stream is read back from the server and compared with its source, whether this run or an
//     earlier one has sent it. So are its settings, its consumers and the state of its replicas.
//  4. A message of each block is read, which makes a server with a key encrypt that block.
// If the snapshot of step 3 has blocks that the server has not decrypted (js-39), a message of each
// is read and another snapshot is taken. What is still unreadable is unknown.
// Errors: kIo or kNotFound if the server stays away; kInvalid if it cannot be used at all; kCorrupt
// if the source has changed meanwhile. What concerns one stream is in its outcome.
// Ownership: all is borrowed. Threads: one caller; the workers decrypt and compress.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/tools/move/server_link.h"
#include "harness/tools/restore/comparison.h"
#include "harness/tools/restore/followers.h"
#include "harness/tools/restore/replica_storage.h"
#include "harness/tools/restore/target_image.h"
#include "harness/tools/restore/upload_journal.h"

namespace atrest::restore {

// How to complete a stream that a server already has, as a clause.
inline constexpr char kHowToMerge[] =
    "stop the server, and merge its store with the source by `atrest rescue STORE_DIR SOURCE --out "
    "NEW_DIR`, which changes neither of them";

struct RestoreOptions {
  client::ServerAddress server = {};
  client::Duration patience{
      60'000};  // For a server that is away, and for replicas that stand still.
  Changes changes = {};
  std::string journal_directory = {};
};

// Is told how far a restore is.
class RestoreWatcher {
 public:
  virtual ~RestoreWatcher() = default;
  // WHAT is the unit and what happens to it, such as "blocks of ORDERS sent". Each step begins with
  // DONE = 0 and ends with DONE = ALL.
  virtual void ShowStreams(size_t done, size_t all, const std::string& what) = 0;
  virtual void ShowBlocks(size_t done, size_t all, const std::string& what, uint64_t bytes) = 0;
  // LINE says what is being waited for, and replaces the previous one. It is empty at the end.
  virtual void ShowWaiting(const std::string& line) = 0;
  virtual void Say(const std::string& line) = 0;
};

struct StreamOutcome {
  enum class Result {
    kPending,      // The run ended before the stream was sent.
    kRefused,      // It was not sent, or the server did not take it.
    kUnverified,   // It is on the server, and was not compared or differs.
    kRestored,     // This run has sent it, and it is verified.
    kAlreadyThere  // It was there before this run, and it is verified.
  };

  std::string source = {};  // ACCOUNT/STREAM
  std::string name = {};    // On the server.
  Result result = Result::kPending;
  uint64_t replicas = 0;
  uint64_t verified_messages = 0;
  uint64_t expired_messages = 0;
  uint64_t verified_consumers = 0;
  bool needs_merge = false;  // It was there before this run, without some messages or consumers.
  std::vector<std::string> problems = {};  // Sentences without their full stop, like the notes.
  size_t doubts = 0;  // So many of the problems say only that something could not be checked.
  std::vector<std::string> notes = {};

  bool is_unknown() const {
    return result == Result::kUnverified && doubts > 0 && doubts == problems.size();
  }
  bool is_verified() const {
    return result == Result::kRestored || result == Result::kAlreadyThere;
  }
};

class Restorer {
 public:
  Restorer(const RestoreOptions& options, env::Clock& clock, stores::Workers workers,
           RestoreWatcher& watcher);

  // Makes one attempt to reach JetStream, so that a wrong address fails before the source is read.
  Status Connect();
  // Sets OUTCOMES to one for each of STREAMS, even if it fails.
  Status Run(const std::vector<rescue::RecoveredStream>& streams,
             std::vector<StreamOutcome>& outcomes);

 private:
  struct Job {
    backup::StreamImage image = {};
    StreamOutcome* outcome = nullptr;
    bool was_sent = false;  // Completely, by this run.
    bool is_clustered = false;
    MessageDigest sent = {};
    uint64_t bytes = 0;  // Of the messages that were sent or were there, as the server counts them.
    std::vector<uint64_t> block_starts = {};  // As SnapshotReader has seen them on the server.
    std::vector<Follower> follows = {};
    std::vector<Follower> followers = {};  // Those that the server had before this run.
    std::string raised = {};               // The note if the last sequence of the image was raised.
  };
  using Step = Status (Restorer::*)(client::Connection&, Job&);

  Status ForEachJob(std::vector<Job>& jobs, Step step, const std::string& what);
  stores::Workers WorkersFor(const std::string& what, std::function<void()> on_block = {});

  Status RaiseOriginsOf(std::vector<Job>& jobs);
  Status Send(client::Connection& connection, Job& job);
  Status RemoveUnfinished(client::Connection& connection, const Job& job, bool may_be_running);
  Status BeginJournalEarly(client::Connection& connection, const Job& job);
  bool FallBackToOneReplica(const client::Answered& answer, Job& job) const;
  Result<client::Answered> RequestRestore(client::Connection& connection, Job& job);
  Status SendArchive(client::Connection& connection, Job& job, const std::string& subject);

  // These do nothing unless one of JOBS is replicated.
  Result<std::optional<StorageBalance>> BalanceFor(const std::vector<Job>& jobs);
  Status AwaitCatchUp(const std::vector<Job>& jobs, const std::optional<StorageBalance>& before);

  Status Verify(client::Connection& connection, Job& job);
  Result<client::Answered> AwaitReplicas(client::Connection& connection, const Job& job);
  Result<bool> HasWhatWasSent(client::Connection& connection, Job& job);
  Result<MessageDifferences> CompareMessages(client::Connection& connection, Job& job,
                                             const nlohmann::json& info);
  Status CheckConsumers(client::Connection& connection, const Job& job, const Sequences& messages,
                        StreamOutcome& outcome);
  Status CheckOrigins(client::Connection& connection, const Job& job, StreamOutcome& outcome) const;
  Status TouchBlocks(client::Connection& connection, const Job& job);

  const RestoreOptions& options_;
  env::Clock& clock_;
  const stores::Workers workers_;
  RestoreWatcher& watcher_;
  moving::Link link_;
  UploadJournal journal_;
  TargetServer server_;
  std::optional<std::set<std::string>> names_before_;  // Of the streams that the server had.
};

}  // namespace atrest::restore
