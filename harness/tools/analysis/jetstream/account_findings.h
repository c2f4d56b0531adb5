// The findings about accounts in operator mode: whether a server accepts the JWT of a stream's
// account, and whether that JWT lets it load the stream. Limits that apply to one stream or
// consumer are checked with those of other accounts, through ServerConfig::AccountNamed.
//  - A server refuses the account's users if its JWT is missing, invalid, expired or from another
//    operator, or if other accounts are pinned.
//  - It starts without a stream if JetStream is off, the stream's tier is absent, the stream lacks
//    a required max_bytes, or the account reserves more storage than a single server has left.
//  - Before 2.12.8, it starts without the consumers beyond the JWT's limit. It still serves streams
//    beyond the limits on their number and bytes.
// Ownership: the configuration is borrowed. Threads: a check belongs to one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/jetstream/stream_folders.h"
#include "harness/tools/analysis/finding.h"
#include "harness/tools/analysis/jetstream/config/operator_config.h"
#include "harness/tools/analysis/jetstream/stored_settings.h"

namespace atrest::analysis::jetstream {

// Follows one server as it loads its accounts.
class OperatorAccountCheck {
 public:
  // Returns why the stream in FOLDER is not served (kNotServed) or may not be (kUnpredictable).
  // Call it in the order of the folders. STREAM_BYTES is the sum of the max_bytes of the streams
  // that were loaded before. REQUIRES: CONFIG is in operator mode.
  std::optional<Finding> Check(const ServerConfig& config,
                               const stores::jetstream::StreamFolder& folder,
                               const StoredSettings& settings, int64_t stream_bytes);

 private:
  // Returns the setting that leaves no room for the account, or "".
  std::string Reserve(const ServerConfig& config, const AccountJwt& jwt, int64_t stream_bytes);

  std::map<std::string, std::string> exceeded_;  // What Reserve has returned, by account.
  int64_t reserved_disk_ = 0;
  int64_t reserved_memory_ = 0;
};

// Adds a harmless finding for each account of STORE whose name is known. CONFIG may be null.
void AddAccountNames(const stores::StoreToRead& store,
                     const std::vector<stores::jetstream::StreamFolder>& folders,
                     const ServerConfig* config, Findings& findings);

}  // namespace atrest::analysis::jetstream
