// Assigns the files of a directory to the streams and Raft groups whose keys may decrypt them. This
// includes the files that a server has left behind, and copies that somebody has made.
// Threads: values and pure functions.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/jetstream/stream_folders.h"
#include "harness/tools/audit/input.h"

namespace atrest::audit::jetstream {

namespace js = stores::jetstream;

struct OwnedFile {
  stores::TreeEntry entry;
  bool is_live = false;                 // A server uses it.
  std::string name = {};                // In lower case, without its directory.
  std::optional<uint64_t> number = {};  // The first one in the name, which may be that of a block.
  std::string consumer = {};            // Set for a file in a consumer's directory.
};

struct Owner {
  js::StreamFolder folder;  // Without its `files`.
  Part part;
  bool has_key_file = false;
  bool is_rotated = false;  // The current key decrypts something in the same store.
  std::vector<OwnedFile> files = {};
  // The files named like meta.inf and meta.sum, by OwnedFile::consumer.
  std::multimap<std::string, stores::TreeEntry> metafiles = {};
};

struct Ownership {
  std::vector<Owner> owners;
  Files others;
};

Ownership FindOwners(const Directory& directory, Files files, const stores::Workers& workers);

}  // namespace atrest::audit::jetstream
