// The settings with which a scenario starts a server. settings.h has the functions on them.
// Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atrest::scenario {

// The first of each list is the default.
inline constexpr const char* kKeySources[] = {"escaped",
                                              "double_quoted",
                                              "single_quoted",
                                              "bare",
                                              "environment",
                                              "quoted_environment",
                                              "config_variable",
                                              "include",
                                              "missing_environment",
                                              "shadowed_environment"};
inline constexpr const char* kEncryptionPlaces[] = {"file", "both"};
inline constexpr const char* kLogLevels[] = {"info", "debug", "trace"};
inline constexpr const char* kTunings[] = {"limits", "snapshots", "queues"};

// Limits of one channel by name (settings.h); one that is not there inherits.
using ChannelLimits = std::map<std::string, uint64_t>;

// How a server is started. An absent member is an option that is not given at all. Each has a row
// in settings.cc, from which all that is done with every setting follows.
struct Settings {
  std::optional<bool> encrypt;
  std::optional<std::string> cipher;
  std::optional<std::string> key_variable;  // name of the key given in the environment variable
  std::optional<std::string> key_option;    // name of the key given as an option
  std::string store = "file";               // or "memory"
  std::optional<uint64_t> max_messages;
  std::optional<uint64_t> max_bytes;
  std::optional<int64_t> max_age_ms;
  std::optional<uint64_t> slice_max_messages;
  std::optional<uint64_t> slice_max_bytes;
  std::optional<uint64_t> buffer_size;
  std::optional<uint64_t> read_buffer_size;
  std::optional<bool> check_crc;
  std::optional<uint32_t> crc_polynomial;
  std::optional<bool> truncate_bad_eof;
  std::optional<std::string> cluster_id;
  // What only a server program has; needs the capability "program".
  std::optional<uint64_t> max_channels;
  std::optional<uint64_t> max_subscriptions;
  std::optional<int64_t> max_inactivity_ms;
  std::map<std::string, ChannelLimits> channels;  // by name or wildcard
  // More arguments, behind all others, and the text of a configuration file. {key:NAME} stands for
  // the bytes of a key in both, so that reports can print them.
  std::vector<std::string> arguments;
  std::optional<std::string> config;
  std::optional<std::string> partition;  // See partition.h.
  // The other ways to run a NATS Streaming program; they need the capability "modes".
  // One of kEncryptionPlaces. With "file", the configuration file has `encrypt`, `cipher` and
  // `key_option`. With "both", it has the same key and the opposite of the others, which the
  // command line overrides.
  std::optional<std::string> encryption_in;
  std::optional<bool> external_nats;  // It uses another NATS server than its embedded one.
  // It belongs to a fault-tolerance group on such a server. If the previous run did too, this
  // server has stood by during that run, and now takes over.
  std::optional<bool> standby;
  std::optional<uint64_t> parallel_recovery;
  std::optional<uint64_t> max_open_files;
  std::optional<uint64_t> trailing_logs;  // So many entries stay when a Raft log is compacted.
  // What only a node of a cluster has; needs the capability "nodes".
  std::optional<bool> cluster_sync;
  std::optional<bool> cluster_peers;  // false: it names no peers, and joins where it has no log
  // What only an SQL store has; needs the capability "sql".
  std::optional<bool> sql_no_caching;
  std::optional<uint64_t> sql_bulk_insert_limit;
  std::optional<uint64_t> sql_max_open_conns;
  // The data source, in which {source} stands for that of the private database.
  std::optional<std::string> sql_source;
  // What only a JetStream server has. KEY_OPTION is its present key.
  std::optional<std::string> previous_key;  // name of the key that it had before
  // "older": the older program of two, for upgrades; needs the capability "older_server".
  std::optional<std::string> server;
  // The names under which the configuration has the two keys, such as "ek" and "prev_ek".
  std::optional<std::string> key_spelling;
  std::optional<std::string> previous_key_spelling;
  // How the configuration supplies `key_option` and `previous_key`; one of kKeySources.
  std::optional<std::string> key_source;
  std::optional<std::string> previous_key_source;
  std::vector<std::string> accounts;  // They have JetStream, and the global account has none.
  std::optional<std::string> system_account;
  std::optional<bool> mqtt;
  std::optional<bool> monitoring;
  std::optional<std::string> log;  // One of kLogLevels.
  std::optional<bool> log_file;
  std::optional<std::string> sync_interval;  // "always", or a duration such as "100ms".
  std::optional<std::string> domain;
  // One of kTunings: further options of the section "jetstream" that change no answer to a client.
  std::optional<std::string> tuning;
  std::optional<bool> fips;       // The server runs in Go's FIPS 140 mode.
  std::optional<bool> leaf_node;  // It is the leaf node of a second server without JetStream.

  bool operator==(const Settings&) const = default;
};

}  // namespace atrest::scenario
