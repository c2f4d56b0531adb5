// What the options of a NATS Streaming server mean for its SQL store. The data source among them is
// never contacted, and nothing here holds its password.
// Errors: kInvalid, why the server would refuse its options.
// Threads: pure but for the source of configuration files.
#pragma once

#include <cstdint>
#include <string>

#include "harness/tools/common/dry_run/server_limits.h"

namespace atrest::forecast {

struct SqlServer {
  std::string cluster_id = {};
  bool has_other_store = false;  // The options name a store type other than SQL.
  bool is_clustered = false;
  std::string cluster_log_path = {};
  bool proceeds_on_restore_failure = false;
  bool encrypts = false;
  std::string key = {};  // Empty unless the options themselves hold it.
  LimitsByChannel limits = {};
  bool has_caching = true;
  int64_t open_connections_max = 0;
  // From the parameters of the data source.
  bool lacks_autocommit = false;
  bool has_timeout = false;
};

Result<SqlServer> SqlServerOf(Settings settings);

}  // namespace atrest::forecast
