// The streams and Raft groups of a store by the names of their files:
//     jetstream/ACCOUNT/streams/STREAM/  meta.* msgs/ obs/CONSUMER/
//     jetstream/$SYS/_js_/GROUP/         meta.* msgs/ peers.idx tav.idx snapshots/
// or any folder below down to that of one stream, or one above with the stores of several nodes.
// Copies by way of other systems can have names in capitals: the files are found all the same.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/leftovers.h"

namespace atrest::stores::jetstream {

struct StreamFolder {
  std::string path;     // with '/' at its end; "" for the top
  std::string name;     // of the folder: a stream, or a Raft group
  std::string stream;   // its name when the folder was not renamed, as far as that can be told
  std::string account;  // "" where no folder says so
  std::string shown;   // what people call it: ACCOUNT/STREAM; its path where several have that name
  std::string called;  // as SHOWN, also where several have that name
  bool is_raft = false;
  std::map<std::string, TreeEntry> files;  // by path within, as a server writes it
  std::set<uint64_t> blocks;               // that have a file
  std::set<uint64_t> indexed_blocks;       // that have an N.idx
  std::set<std::string> consumers;
  // A purge was cut short. `files` shows the stream as a server finishes it, so the path of an
  // entry may differ from its key.
  bool has_interrupted_purge = false;

  const TreeEntry* Find(const std::string& file) const {
    const auto found = files.find(file);
    return found == files.end() ? nullptr : &found->second;
  }
  // REQUIRES: NUMBER is in `blocks`.
  const TreeEntry& BlockEntry(uint64_t number) const {
    return files.at("msgs/" + std::to_string(number) + ".blk");
  }
  // In the store, also of a file that is missing.
  std::string PathOf(const std::string& file) const {
    const TreeEntry* entry = Find(file);
    return entry == nullptr ? path + file : entry->path;
  }
};

// A file of the store that is in no StreamFolder::files.
struct OtherFile {
  TreeEntry entry;
  std::optional<Leftover> leftover;        // Empty if atrest does not know what the file is.
  std::optional<std::string> folder = {};  // StreamFolder::path of the stream that contains it.
};

struct StoreLayout {
  std::vector<StreamFolder> folders;
  std::vector<OtherFile> leftovers;
  std::vector<OtherFile> unknown;  // This includes links that were not followed, and devices.
};

StoreLayout LayoutOf(const StoreToRead& store);
std::vector<StreamFolder> FoldersOf(const StoreToRead& store);

// The name that the files in WITHIN ("" or "obs/C/") of FOLDER were written for, which is NAME or,
// in a copy, a part of it or the same in small letters: their checksum is made with it, behind
// PREFIX. NAME, as far as that can be told, where none fits.
std::string OriginalName(Tree& tree, const StreamFolder& folder, const std::string& within,
                         const std::string& prefix, const std::string& name);

// Returns "ACCOUNT/STREAM". An empty ACCOUNT means the default account.
inline std::string QualifiedName(const std::string& account, const std::string& stream) {
  return (account.empty() ? "$G" : account) + "/" + stream;
}

bool IsStore(const std::vector<TreeEntry>& files);

}  // namespace atrest::stores::jetstream
