// The messages that the files of a NATS Streaming store offer to a server. Two such views, from
// before and after tampering, show which messages the tampering itself has touched.
// Errors: a file that cannot be read counts as absent.
// Threads: pure functions, apart from the reading.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "reference/env/env.h"

namespace atrest::judge {

struct StoredChannel {
  // A digest of the place and the bytes of each intact record that its index does not leave out.
  std::map<uint64_t, uint64_t> records = {};
  std::set<uint64_t> listed = {};  // The sequences that a server looks up, whether intact or not.
  uint64_t last = 0;               // The sequence after which a server continues.
  uint64_t subscriptions = 0;      // A digest of their file.
};
using StoredChannels = std::map<std::string, StoredChannel>;

// `files` has the contents by their paths below the store's directory.
StoredChannels ChannelsIn(const std::map<std::string, std::string>& files);
StoredChannels ChannelsIn(env::FileSystem& files, const std::string& directory);

// The sequences whose records were removed, added or changed.
std::set<uint64_t> ChangedSequences(const StoredChannel& before, const StoredChannel& after);

}  // namespace atrest::judge
