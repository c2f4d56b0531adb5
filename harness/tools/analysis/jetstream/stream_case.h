// One stream before one release of nats-server: the facts that the rules of the analysis work
// from, and the findings that they have made. The rules are in the files *_findings.cc.
// Ownership: everything that is referred to is borrowed. Threads: a case belongs to one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/recovery.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/analysis/jetstream/known_releases.h"
#include "harness/tools/analysis/jetstream/stored_settings.h"

namespace atrest::analysis::jetstream {

// How the server's key relates to a key file.
enum class KeyFit {
  kDamaged,      // It is missing or has the wrong size, so no key decrypts it.
  kUnopened,     // None of the known keys decrypts it.
  kOtherKey,     // A given key decrypts it, which the server does not have.
  kPreviousKey,  // The server's prev_key decrypts it.
  kOtherCipher,  // The server's key decrypts it, with the other cipher.
  kFits,
};

// The server that opens the store, apart from its release.
struct AssumedServer {
  const ServerConfig* config = nullptr;  // Null if none was given.
  bool has_key = false;                  // It may have one that is not known.
  stores::Secret key = {};
  stores::Secret previous_key = {};
  stores::Cipher cipher = stores::Cipher::kChaCha;
  bool knows_keys = false;                // Whether any key was given or configured.
  bool opens_anything = false;            // Whether one of them decrypts a key file of the store.
  bool opens_own_node = false;            // The same for the files of this server's node.
  std::optional<bool> syncs_always = {};  // Empty if its sync_interval is unknown.

  KeyFit FitOf(const stores::jetstream::KeyFile& file) const;
};

// Why the other streams or the place of a stream keep a server from loading it.
struct Surroundings {
  bool is_in_cluster = false;
  bool is_misplaced = false;        // The server does not look there. This has its own finding.
  std::string rival = {};           // A stream that is loaded first and has overlapping subjects.
  std::string exceeded_limit = {};  // The setting that leaves no room for its max_bytes.
  std::vector<std::string> temporary_blocks = {};  // The files "msgs/N.blk.tmp".
};

struct StreamFacts {
  stores::Tree& tree;
  const stores::jetstream::StreamFolder& folder;
  const stores::jetstream::StreamFiles& files;
  const stores::jetstream::StreamScan& scan;
  const Surroundings& surroundings;
  StoredSettings settings = {};
  std::vector<StoredSettings> consumer_settings = {};  // In the order of files.consumers.
  // What the server's own checks yield, which use the names of the directories as they are.
  bool is_checksum_right = false;
  bool is_key_of_directories = false;  // meta.key was made for this account and stream.
  bool is_index_checksum_right = false;
  const stores::jetstream::ClusterNode* node = nullptr;  // Null if the server has no Raft groups.
  std::map<std::string, stores::jetstream::RaftLogState> consumer_logs = {};  // By consumer.

  mutable std::map<int, std::string> refusals = {};  // What RefusalBy has returned.

  // Why nats-server 2.MINOR refuses the stream's configuration; empty if it accepts it.
  const std::string& RefusalBy(int minor) const;
  // Reads the few files that the server's own checks need.
  void Complete();
  uint64_t SizeOf(const std::string& file) const;
};

// The step that a finding recommends.
enum class Step {
  kNone,
  kRescue,
  kRescueWithSettings,  // The configuration of the stream is lost.
  kRescueWithBothKeys,
  kRescueWithOlderCopy,
  kReseal,
  kFindKey,
  kExport,
};
void Recommend(Step step, const Commands& commands, Finding& finding);

struct StreamCase {
  const StreamFacts& facts;
  const AssumedServer& server;
  const Commands& commands;
  const Release release;
  const stores::jetstream::Recovery& recovery;

  Findings findings = {};
  // How many messages the server serves at each start; empty if that cannot be told.
  std::optional<uint64_t> served_first = {};
  std::optional<uint64_t> served_second = {};
  bool is_loaded = true;  // At the first start.

  // FILE is relative to the stream's directory, and may be empty.
  Finding& Add(const char* id, Effect effect, const std::string& file, std::string cause,
               Step step);
  // The same for a finding because of which the server starts without the stream.
  Finding& Refuse(const char* id, Effect effect, const std::string& file, std::string cause,
                  Step step);
  // Whether the stream is on a cluster node that starts, and whose metadata lists it. Such a node
  // creates the stream again if it cannot load it.
  bool IsRecreatedByCluster() const;
  // What becomes of a stream that a server has not loaded for lack of its key, in whole sentences.
  const char* DangerWithoutKey() const;
  // Notes that the server loses COUNT messages, from its START on.
  void Lose(uint64_t count, int start);
};

// Whether the server changes the key or the cipher of a stream when it loads it.
bool IsConverted(const stores::jetstream::StreamFiles& files, const AssumedServer& server);

// Each of these needs the results of those before it.
void AddMetafileFindings(StreamCase& stream);
void AddBlockFindings(StreamCase& stream);
void AddRecoveryFindings(StreamCase& stream);
void AddConsumerFindings(StreamCase& stream);

}  // namespace atrest::analysis::jetstream
