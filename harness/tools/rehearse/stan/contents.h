// What is in the files of a NATS Streaming store before a server opens it: what clients should get,
// and how it lies on the disk.
// Errors: those of reading files. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/stan/contents.h"
#include "harness/tools/rehearse/store_contents.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

struct StanStored {
  Contents contents;
  std::vector<std::string> nodes;          // of each store the id of its node; "" where it is none
  std::vector<std::string> main_keys;      // of each store the key that opens most; "" for none
  uint64_t sealed = 0;                     // messages, as they look
  uint64_t in_clear = 0;                   // messages that have something to seal
  std::map<std::string, uint64_t> opened;  // by the name of the key
  uint64_t largest_message = 0;            // The size of its payload.

  std::string MainKey() const;  // the one that opens most; "" for none
};

// Of several nodes, what any of them has.
Result<StanStored> ReadStan(const std::vector<std::string>& stores, const stores::NamedKeys& keys,
                            const stores::Workers& workers);
// Reads server.dat of the file store in DIRECTORY.
std::optional<stores::ServerInfo> ServerInfoIn(const std::string& directory);
// Gives each channel of SEEN the durable subscriptions that the store in DIRECTORY has now. A
// client that asked the server for one would move it on.
void AddDurables(const std::string& directory, Contents& seen);

}  // namespace atrest::rehearse
