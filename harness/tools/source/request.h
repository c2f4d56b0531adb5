// What a store tool is told about its input: where it is, its keys, and the server that opens it.
// Threads: values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/keys/given_key.h"
#include "harness/stores/stan/frames.h"
#include "harness/stores/workers.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/common/dry_run/server_choice.h"
#include "harness/tools/common/dry_run/server_limits.h"
#include "harness/tools/common/older_account.h"

namespace atrest::stores::live {
class View;
}  // namespace atrest::stores::live

namespace atrest::source {

// WHAT names the things that are counted. BYTES is the amount read so far, or 0.
using Progress = std::function<void(size_t done, size_t all, const char* what, uint64_t bytes)>;

struct Request {
  // Directories, archives, backups, dumps or the data source of a database.
  std::vector<std::string> paths = {};
  // For a NATS Streaming node: its own Raft directory, followed by those of other nodes.
  std::vector<std::string> raft_logs = {};
  std::vector<keys::GivenKey> keys = {};
  uint32_t crc_polynomial = stores::Checksum::kIeee;
  std::string password_file = {};  // Of a live database.
  std::string schema = {};         // Of an SQL store.

  std::vector<std::string> server_options = {};
  std::string config_file = {};  // The file of --config, if its keys have not been added to KEYS.
  // The files of --config if there are several. The two members above then have the first.
  std::vector<std::string> node_configs = {};
  // The last of KEYS is the server's configured key. No other form of it may encrypt a new store.
  bool has_configured_key = false;
  std::optional<stores::Cipher> jetstream_cipher = {};  // From the server's configuration.
  std::optional<bool> syncs_always = {};                // Likewise.
  std::shared_ptr<const analysis::ServerConfig> jetstream_config = {};  // The first of --config.
  std::optional<analysis::Releases> releases = {};
  bool has_same_limits = false;           // The server has already run with its planned limits.
  forecast::LimitsByChannel limits = {};  // If set, they replace the limits in an SQL store.
  rescue::OlderChoice older = {};

  Progress progress = {};
  // If it is set, Open takes this view of the stores, so that their servers may be running.
  std::shared_ptr<stores::live::View> view = {};

  // Whether one server has had different keys among those that were given.
  bool has_earlier_key() const {
    return node_configs.empty() &&
           std::ranges::any_of(keys, [&](const auto& it) { return it.key != keys.front().key; });
  }
};

// A thread for each processor, with progress counted in files.
stores::Workers FileWorkers(const Request& request);
// The calling thread, with progress counted in rows.
stores::Workers RowWorkers(const Request& request);

// The bytes of KEYS, without any other form that they may stand for.
std::vector<stores::Secret> ExactKeys(const std::vector<keys::GivenKey>& keys);

// A NATS Streaming server that is started with OPTIONS, in this process's environment.
forecast::Settings StartedHere(const std::vector<std::string>& options);

}  // namespace atrest::source
