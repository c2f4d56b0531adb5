// All that the files of one stream or Raft group say but its messages, opened with the given keys:
// configuration, key files, indexes, consumers. What cannot be read is left out, and said.
// Memory: what the files say; none is read that is larger than any server's.
// Errors: an Unread for each file. Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/jetstream/consumer_state.h"
#include "harness/stores/jetstream/index.h"
#include "harness/stores/jetstream/keyring.h"
#include "harness/stores/jetstream/side_files.h"
#include "harness/stores/jetstream/stream_folders.h"

namespace atrest::stores::jetstream {

struct KeyFile {
  std::string path;              // within the store
  std::optional<Cipher> cipher;  // by its size; nullopt for a file that is damaged or missing
  std::optional<OpenedKeyFile> opened;
};

// meta.key and what it seals.
struct Metafile {
  std::optional<KeyFile> key;
  std::string json;              // the configuration; "" where it could not be read
  bool is_of_other_key = false;  // sealed, and not with the seed that is in the key file now
};

struct ConsumerFiles {
  std::string name;
  Metafile meta;
  std::optional<ConsumerState> state;
};

struct StreamFiles {
  Metafile meta;
  std::map<uint64_t, KeyFile> block_keys;
  std::optional<StreamIndex> index;
  bool is_index_clear = false;  // although the stream is encrypted
  std::map<uint64_t, BlockIndex> block_indexes;
  std::map<std::string, std::vector<SideEntry>> side_files;  // by path
  std::vector<ConsumerFiles> consumers;
  std::set<uint64_t> missing_blocks;  // of which other files, or the index, speak
  std::vector<Unread> damage;

  // Whether an index says that this message was deleted or purged.
  bool IsRemoved(uint64_t block, uint64_t sequence) const;
};

StreamFiles ReadStreamFiles(Tree& tree, const StreamFolder& folder, Keyring& keys);
// Reads only StreamFiles::consumers.
std::vector<ConsumerFiles> ReadConsumerFiles(Tree& tree, const StreamFolder& folder, Keyring& keys);

}  // namespace atrest::stores::jetstream
