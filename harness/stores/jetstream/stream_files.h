// All that the files of one stream or Raft group say but its messages, opened with the given keys:
// configuration, key files, indexes, consumers. What cannot be read is left out, and said.
// Memory: what the files say, but only the first subjects and entries of side files.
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
  bool is_plaintext = false;     // Although there is a key file: encryption was interrupted.
};

struct ConsumerFiles {
  std::string name;
  Metafile meta;
  std::optional<ConsumerState> state;
  Bytes state_bytes = {};           // The plaintext of o.dat, if it is valid.
  bool is_state_plaintext = false;  // Although there is a key file.
  bool is_checksum_right = false;   // Of meta.inf.
};

struct StreamFiles {
  Metafile meta;
  std::map<uint64_t, KeyFile> block_keys;  // Of the encrypted blocks.
  // A server leaves the key file when it removes a block that was there at its start.
  std::map<uint64_t, KeyFile> retired_keys;
  // These lie beside plaintext blocks: the server was stopped before it encrypted them.
  std::map<uint64_t, KeyFile> plaintext_block_keys;
  bool has_index_file = false;
  std::optional<StreamIndex> index;
  bool is_index_intact = false;  // It was read, and its checksum is right.
  bool is_index_clear = false;   // although the stream is encrypted
  std::map<uint64_t, BlockIndex> block_indexes;
  std::map<std::string, std::vector<SideEntry>> side_files;  // by path
  std::vector<ConsumerFiles> consumers;
  std::vector<Unread> damage;
  // The files in `damage` that seem intact, but have a format version that atrest does not know.
  std::set<std::string> unknown_versions;

  // Null for a plaintext block.
  const KeyFile* KeyOfBlock(uint64_t block) const;
  // Whether an index says that this message was deleted or purged.
  bool IsRemoved(uint64_t block, uint64_t sequence) const;
};

// Explains why the block of KEY, which is not opened, cannot be read.
std::string WhyLocked(const KeyFile& key, bool has_keys);

StreamFiles ReadStreamFiles(Tree& tree, const StreamFolder& folder, Keyring& keys);
// Reads only StreamFiles::consumers.
std::vector<ConsumerFiles> ReadConsumerFiles(Tree& tree, const StreamFolder& folder, Keyring& keys);

}  // namespace atrest::stores::jetstream
