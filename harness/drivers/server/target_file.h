// A target file: how a server program is started, what it can do and how its options are spelt. One
// JSON object; docs/test-a-server.md describes its members.
// Errors: kInvalid with the file and why.
// Threads: pure functions.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/status.h"

namespace atrest::driver {

// How the program becomes a node of a cluster, over a NATS server that stands between the nodes.
struct ClusterFile {
  std::vector<std::string> nats;       // that server's program and arguments, with {port}
  std::vector<std::string> arguments;  // given besides, with {node}, {peers}, {raft}, {nats_port}
  std::vector<std::string> peers;      // likewise, to a node that is told of the others
  std::vector<std::string> alone;      // in place of these, to the only node of a cluster
  std::vector<std::string> sync;       // likewise, to one that is to sync its log
  // Likewise, to one that is to take snapshots early: when {entries} have come since the last one,
  // of which {trailing} stay in the log.
  std::vector<std::string> snapshots;
  std::vector<std::string> partition;  // All that a partition is given besides, with {nats_port}.
  std::vector<std::string> external;   // The same for a single server that uses that NATS server.
  std::vector<std::string> standby;    // These follow if it belongs to a fault-tolerance group.
  std::string standby_line;            // It is found in the output when that server stands by.
  std::string ready_line;  // as the target's, of a node; "" for the same
  std::string config;      // the contents of its configuration file, where a scenario has none
  std::string leads;       // found in a node's log line when it has come to lead
  std::string follows;     // and when it does no more
};

// Shell commands that take the place of the program and of signals. Each may be empty.
struct HookCommands {
  std::string start = {};
  std::string stop = {};
  std::string kill = {};
  std::string reload = {};
};

// What the log of nats-server says when clients can connect.
inline constexpr char kJetstreamReadyLine[] = "Listening for client connections";

struct TargetSecurity;

struct TargetFile {
  std::string name;
  std::string program;                  // a path, or a name looked up in PATH
  std::vector<std::string> version;     // arguments that make it print its version
  std::vector<std::string> arguments;   // given at every start
  std::vector<std::string> file_store;  // given besides for each store
  std::vector<std::string> memory_store;
  std::vector<std::string> sql_store;  // with {driver} and {source}
  // "postgres" or "mysql" if the SQL store takes the place of the file store. No file sets it.
  std::string database;
  std::map<std::string, std::string> environment;
  std::string key_variable;    // the environment variable of the encryption key
  std::string ready_line;      // found in its output when clients can connect
  std::string cipher_line;     // It precedes the name of the cipher in use.
  bool probes_port = false;    // It is also ready once its port answers.
  std::string refusal_prefix;  // what a refused start's last line begins with
  // Arguments that open a control channel and hold the clock; none: it has none.
  std::vector<std::string> control;
  std::vector<std::string> capabilities;
  bool is_reference = false;
  // Setting -> arguments, with {value} in them.
  std::map<std::string, std::vector<std::string>> options;
  // Arguments that give it a deliberate defect, {fault}, and the file to be made when that first
  // executes, {fault_trace}; none: it can have none.
  std::vector<std::string> fault;
  std::vector<std::string> config;  // arguments that name a configuration file, {config}
  HookCommands hooks;
  std::string store_inside;  // The path at which the server sees its store, if that is another one.
  std::optional<ClusterFile> cluster;
  std::shared_ptr<const TargetSecurity> security;  // It may be null; see target_security.h.
  // The time limit for an answer, before it is extended for a slow machine. No file sets it.
  std::chrono::milliseconds answer_max{10'000};
  std::chrono::milliseconds ready_max{30'000};  // The same for a start.
  bool is_trial = false;                        // See DriverOptions.
  bool may_use_tmpfs = false;                   // For its scratch folder (scratch_folder.h).
  std::string platform;  // where it runs (platform.h); "": where its program shows
  // Why its file system calls must not be recorded, or "" if they may.
  std::string why_unrecorded;
};

// Two targets may differ only in their arguments, as those of an interpreter or a wrapper do.
std::vector<std::string> IdentityOf(const TargetFile& target);

// Whether it is a nats-server with JetStream, and no streaming server.
bool IsJetstream(const TargetFile& target);

// Gives the target an SQL store in `database`. Where its file says nothing about SQL, the options
// are those of nats-streaming-server.
void UseSqlStore(const std::string& database, TargetFile& target);

Result<TargetFile> ParseTargetFile(const std::string& file, std::string_view json);
// Also accepts a file that extends one of the target files in the directory `supplied`.
Result<TargetFile> ParseDerivedTargetFile(const std::string& file, std::string_view json,
                                          const std::string& supplied);

}  // namespace atrest::driver
