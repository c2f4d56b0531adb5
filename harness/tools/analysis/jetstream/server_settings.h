// The parts of a nats-server's configuration and command line that decide what it does with a
// store. Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/sealing.h"

namespace atrest::analysis::jetstream {

// A negative number means that there is no limit.
struct AccountLimits {
  int64_t max_file = -1;
  int64_t max_streams = -1;
  int64_t max_consumers = -1;
  int64_t max_stream_bytes = -1;  // disk_max_stream_bytes
  int64_t max_ack_pending = -1;
  bool max_bytes_required = false;
};

struct ServerSettings {
  std::string refusal = {};  // Why the server rejects these settings and exits; empty if not.
  bool has_jetstream = true;
  std::string store_dir = {};  // As configured; empty for the default.
  stores::Secret key = {};     // Empty if encryption is off.
  stores::Secret previous_key = {};
  stores::Cipher cipher = stores::Cipher::kChaCha;
  int64_t max_file_store = -1;   // Negative if it is not set.
  int64_t max_ack_pending = -1;  // From `limits`; negative if it is not set.
  // The accounts that have JetStream. Without `accounts`, that is "$G" alone.
  std::map<std::string, AccountLimits> accounts = {{"$G", {}}};
  bool has_operator = false;  // The accounts and their limits are then defined elsewhere.
  std::string system_account = "$SYS";
  bool is_clustered = false;  // JetStream runs in clustered mode.
  std::string server_name = {};
  // Settings that could matter and were not understood, each as a phrase for a report.
  std::vector<std::string> not_understood = {};
};

}  // namespace atrest::analysis::jetstream
