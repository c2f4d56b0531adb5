// The configuration of a nats-server: its file and its command line, parsed and validated as the
// server does it, and reduced to the settings that decide what becomes of a store.
// A value that begins with digits, a unit and another digit is a string only from 2.15 on. Without
// --server-version, such a configuration is taken for one of 2.15, and the answer is unknown if
// only an earlier release can have written the store.
// Errors: a Status only if the main file cannot be read. A configuration that the server would
// reject is data (ServerConfig::refusal). No message contains a key.
// Threads: none may change the environment meanwhile.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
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
  std::string tier = {};  // In operator mode, "R3" if the limits apply only to three replicas.
};

// An environment variable that the file refers to, and that is not set where atrest runs. The
// server's own environment may well have it.
struct UnsetVariable {
  // What depends on its value, in ascending order.
  enum class Reach {
    kNothing,   // No setting that affects a store.
    kNodeName,  // The server_name of a cluster's node, which is then empty.
    kSettings,  // Other members of ServerConfig, which are then unreliable.
  };
  std::string name;
  std::string placeholder;  // The string that was parsed in place of its value.
  Reach reach = Reach::kNothing;
  bool affects_limits = false;  // It decides which accounts there are, or what they may store.
};

struct OperatorConfig;  // See operator_config.h.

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
  // Why a server could not load its certificates here (security_settings.h), or refuses another
  // setting (setting_check.h). Unlike a refusal, this does not hinder a tool that only needs keys.
  Status security = {};
  // The names of unknown settings, and of known ones whose effect on the store atrest cannot tell.
  std::vector<std::string> not_understood = {};
  std::vector<RecentSetting> recent_settings = {};
  // Whether only releases from 2.15 on can parse it; see ConfigSource::unit_and_digit_is_text.
  bool has_recent_syntax = false;
  std::vector<UnsetVariable> unset_variables = {};

  bool has_jetstream = false;
  std::string store_dir = {};  // as written; "" makes the server use a temporary directory
  EncryptionConfig encryption = {};
  bool has_tpm_key = false;  // The server gets its key from a TPM, and not from `encryption`.
  std::optional<int64_t> max_memory_store = {};
  std::optional<int64_t> max_file_store = {};  // The default is 3/4 of the disk's free space.
  std::optional<int64_t> max_payload = {};
  std::optional<int64_t> max_pending = {};
  std::optional<bool> syncs_always = false;  // Empty if sync_interval is an unset variable.
  // From `jetstream { limits }`. Zero means that there is no limit.
  int64_t max_ack_pending = 0;
  int64_t max_request_batch = 0;
  int64_t max_ha_assets = 0;
  int64_t max_duplicate_window_ns = 0;

  std::map<std::string, AccountConfig> accounts = {};
  std::string system_account = {};  // "" for the default, $SYS
  // In operator mode, JWTs that a resolver supplies define the accounts and their limits.
  bool is_operator_mode = false;
  std::shared_ptr<const OperatorConfig> operators = {};  // Null outside operator mode.

  std::string server_name = {};
  std::string cluster_name = {};
  bool has_cluster_port = false;
  bool has_gateway_port = false;
  bool may_have_port = false;                   // Either of the two depends on an unset variable.
  bool extends_domain = false;                  // `extension_hint: will_extend`
  std::vector<std::string> leaf_accounts = {};  // the local accounts of the leaf node remotes

  // False if a value that decides what becomes of a store is not available here: that of a
  // variable, the key in a TPM, or the JWT of an operator. No loss may then be inferred from the
  // other members.
  bool IsComplete() const;
  // Returns PATH, which the configuration names, as a path on this machine. A relative one is taken
  // from the working directory, or else from the directory of the file.
  std::string Locate(const std::string& path) const;
  // The setting that puts JetStream into clustered mode, such as "the gateway"; "" if none does.
  std::string ClusteredBy() const;
  // The limits under which the server loads the streams of ACCOUNT. If has_jetstream is false, it
  // does not load them. In operator mode the limits can depend on a stream's number of REPLICAS,
  // and the result is empty if the account's JWT is not available here.
  std::optional<AccountConfig> AccountNamed(const std::string& account, int64_t replicas = 1) const;
  // Why nats-server 2.MINOR does not start with this configuration; "" if it does.
  std::string RefusalBy(int minor) const;
};

// The checks that a server makes only when it starts, and not with -t. ServerConfig::refusal
// includes them unless a variable is missing.
std::string RefusalAtStart(const ServerConfig& config);

// OPTIONS are the server's command-line arguments, which override its file. FILE, unless it is "",
// replaces the file that they name with -c. IS_LENIENT selects ConfigSyntax::kLenient.
Result<ServerConfig> ReadServerConfig(const std::vector<std::string>& options,
                                      const std::string& file = "", bool is_lenient = false);

enum class StoreDirMatch {
  kSame,
  kUnset,    // The server uses a temporary directory.
  kOther,    // It is another directory of this machine, such as the one above the store.
  kMissing,  // It does not exist here; the store may be a copy, or mounted elsewhere.
};

// Compares the configured store_dir with STORE, the directory that contains "jetstream".
StoreDirMatch MatchStoreDir(const ServerConfig& config, const std::string& store);

}  // namespace atrest::analysis
