// Builds the shell command that turns a NATS Streaming store into one that passes the audit. It may
// have several steps, because `rescue` does not encrypt such a store, and `reseal` reads neither a
// damaged store nor an archive.
// Threads: pure, except that it looks at the paths.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/tools/audit/ledger.h"

namespace atrest::tasks {

struct StanRewrite {
  std::string store;  // As the ledger names it.
  std::string path;   // As the command names it.
  bool is_sql = false;
  bool needs_rescue = false;
  std::vector<keys::GivenKey> keys = {};
  // The quoted options for the new key, and those for reading, each of which follows a space.
  std::string key_options = {};
  std::string read_options = {};
};

// Returns nothing if the store is not one of NATS Streaming.
std::optional<std::string> StanRewriteCommand(const audit::Ledger& ledger,
                                              const StanRewrite& rewrite);

}  // namespace atrest::tasks
