// The analysis of a NATS Streaming store: what is in the directory, what is wrong with it, which
// key decrypts how much, what a server or a cluster node does with it, and how it could go on. The
// facts come from the inspector (harness/stores/stan), a dry run (harness/tools/common/dry_run) and
// the Raft log (harness/stores/raftlog). Diagnosis::analysis has the findings that follow from
// them.
// Errors: a folder that cannot be read is a Status. Nothing in a Diagnosis prints a key.
// Threads: none shared.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/keys/key_check.h"
#include "harness/stores/keys/store_summary.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/analysis/stan/node_findings.h"
#include "harness/tools/analysis/stan/remedies.h"
#include "harness/tools/common/dry_run/forecast.h"

namespace atrest::diagnosis {

struct Request {
  std::string directory;
  std::vector<keys::GivenKey> keys;
  inspect::InspectOptions options;
  // How the server is started. Without arguments it is taken to be started with the store's own
  // cluster id and, where a key is given, with that and -encrypt.
  forecast::Settings server;
  int64_t now_ns = 0;
  // The Raft directory of the store's node, followed by those of other nodes. If there is none, the
  // server's options may name it.
  std::vector<std::string> raft_logs = {};
  // The caller knows neither the server's limits nor, unless it is given above, the node's Raft
  // directory. Neither is then a reason for a finding, and no remedy is sought.
  bool is_store_alone = false;
  // The user confirms that the server has run with the limits of these options. The files keep
  // discarded messages, and do not record a limit (standalone.md 1.6).
  bool has_same_limits = false;
  // The index in KEYS of the server's exact key. By default, the server has the one that fits best.
  std::optional<size_t> server_key = {};
  std::optional<analysis::Releases> releases = {};  // Of the server, if the user has named them.
};

struct Diagnosis {
  std::string directory;
  StoreSummary summary;
  std::vector<KeyFinding> keys;
  bool has_arguments = false;          // the server's options were given
  std::vector<std::string> arguments;  // those it was taken to be started with
  std::optional<size_t> used_key;      // of `keys`: what the server was taken to have
  bool has_key_in_arguments = false;   // it is that one, exactly as it stands there
  forecast::Forecast forecast;
  std::optional<Remedy> remedy;
  // Set if the first start left doubt about the second.
  std::optional<forecast::Forecast> second_start;
  std::map<std::string, uint64_t> beyond_limits;  // The messages that limits remove, by channel.
  // The channels with a whole slice beyond the limits on count and size. A server that had run with
  // these limits would have deleted it.
  std::set<std::string> lowered_limits;
  bool has_same_limits = false;
  bool is_cluster_node = false;  // The server was taken to run as one.
  analysis::Commands commands;
  analysis::Analysis analysis;

  // The key that the server was taken to have, for a sentence; empty if there is none.
  std::string NameOfUsedKey() const;
  // Whether keys were given and open nothing of what is sealed.
  bool no_key_fits() const;
  // Whether what looks sealed may be in clear: no key opens it, and it is as rare as it is by
  // chance among binary payloads, of which one in 128 begins like a sealed one.
  bool may_be_in_clear() const;
  // Messages that are in the files, or that the server misses there.
  uint64_t stored() const;
  uint64_t removed_by_limits() const;
  // Whether the server gives every message that is stored and within its limits, opened.
  bool gives_all() const;
  bool is_damaged() const { return !summary.found.damage.empty() || summary.has_missing_files(); }
};

Result<Diagnosis> Diagnose(env::FileSystem& files, const Request& request);

// The channels of which the server's limits keep other messages in COPY than in the store of
// REQUEST. An encrypted message counts more toward max_bytes than a plaintext one.
Result<analysis::Findings> CompareLimits(env::FileSystem& files, Request request,
                                         const std::string& copy);

// Only the findings about the files (analysis::IsAboutFiles), for a verb that reads the messages
// itself. It predicts no server and decrypts no message, so it is much quicker.
Result<analysis::Findings> AnalyzeFiles(env::FileSystem& files, const Request& request);

}  // namespace atrest::diagnosis
