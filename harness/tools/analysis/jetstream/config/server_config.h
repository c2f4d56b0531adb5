// The configuration of a nats-server: its file and its command line, parsed and validated as the
// server does it, and reduced to the settings that decide what becomes of a store.
// Errors: a Status only if the main file cannot be read. A configuration that the server would
// reject is data (ServerConfig::refusal). No message contains a key.
// Threads: none may change the environment meanwhile.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reference/base/status.h"

namespace atrest::analysis {

inline constexpr char kGlobalAccount[] = "$G";

// An empty optional means that the configuration does not have the setting.
struct EncryptionConfig {
  std::optional<std::string> key = {};
  std::optional<std::string> previous_key = {};
  std::optional<std::string> cipher = {};  // "aes" or "chacha", which is the default

  bool has_key() const { return key && !key->empty(); }
  bool operator==(const EncryptionConfig&) const = default;
};

// A negative limit means that there is none.
struct AccountConfig {
  bool has_jetstream = false;
  int64_t max_store = -1;
  int64_t max_streams = -1;
  int64_t max_consumers = -1;
  int64_t max_stream_bytes = -1;  // the largest max_bytes of a stream in files
  int64_t max_ack_pending = -1;
  bool requires_max_bytes = false;
};

// A setting that old releases reject as an unknown field.
struct RecentSetting {
  std::string name;
  int since_minor = 0;  // 10 for nats-server 2.10
};

struct ServerConfig {
  std::string file = {};  // "" if there is only a command line
  // Why no release starts with this configuration; "" if one does. If it is set, the members below
  // may be incomplete.
  std::string refusal = {};
  // The names of unknown settings, and of known ones whose effect on the store atrest cannot tell.
  std::vector<std::string> not_understood = {};
  std::vector<RecentSetting> recent_settings = {};

  bool has_jetstream = false;
  std::string store_dir = {};  // as written; "" makes the server use a temporary directory
  EncryptionConfig encryption = {};
  std::optional<int64_t> max_file_store = {};  // The default is 3/4 of the disk's free space.
  std::optional<int64_t> max_payload = {};
  std::optional<int64_t> max_pending = {};
  // From `jetstream { limits }`. Zero means that there is no limit.
  int64_t max_ack_pending = 0;
  int64_t max_request_batch = 0;
  int64_t max_duplicate_window_ns = 0;

  std::map<std::string, AccountConfig> accounts = {};
  std::string system_account = {};  // "" for the default, $SYS
  // In operator mode, JWTs that a resolver supplies define the accounts and their limits.
  bool is_operator_mode = false;

  std::string server_name = {};
  std::string cluster_name = {};
  bool has_cluster_port = false;
  bool has_gateway_port = false;
  bool extends_domain = false;                  // `extension_hint: will_extend`
  std::vector<std::string> leaf_accounts = {};  // the local accounts of the leaf node remotes

  // The setting that puts JetStream into clustered mode, such as "the gateway"; "" if none does.
  std::string ClusteredBy() const;
  // The limits under which the server loads the streams of ACCOUNT. If has_jetstream is false, it
  // does not load them. Empty in operator mode, where the configuration does not tell.
  std::optional<AccountConfig> AccountNamed(const std::string& account) const;
  // Why nats-server 2.MINOR does not start with this configuration; "" if it does.
  std::string RefusalBy(int minor) const;
};

// OPTIONS are the server's command-line arguments, which override its file. FILE, unless it is "",
// replaces the file that they name with -c.
Result<ServerConfig> ReadServerConfig(const std::vector<std::string>& options,
                                      const std::string& file = "");

enum class StoreDirMatch {
  kSame,
  kUnset,    // The server uses a temporary directory.
  kOther,    // It is another directory of this machine, or a level above or below the store.
  kMissing,  // It does not exist here; the store may be a copy, or mounted elsewhere.
};

// Compares the configured store_dir with STORE, the directory that contains "jetstream". A relative
// path is taken from the working directory, or else from the directory of the file.
StoreDirMatch MatchStoreDir(const ServerConfig& config, const std::string& store);

}  // namespace atrest::analysis
