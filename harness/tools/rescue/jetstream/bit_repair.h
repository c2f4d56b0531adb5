// Repairs small files that are encrypted or have a checksum, and in which one bit is wrong. It
// tries each bit: a key file of 64 bytes takes 512 tries, and can give back a whole block.
// Ownership: trees are borrowed. Threads: several may read while none repairs.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/stores/file_tree.h"
#include "harness/stores/format.h"
#include "harness/stores/jetstream/source_notes.h"
#include "harness/stores/jetstream/stream_files.h"
#include "harness/stores/jetstream/stream_folders.h"

namespace atrest::rescue {

// A tree with other contents for some of its files. Its listing does not change.
class RepairedTree : public stores::jetstream::NotedTree {
 public:
  explicit RepairedTree(stores::Tree& tree) : tree_(tree) {}

  void Repair(const std::string& path, Bytes bytes) { repaired_[path] = std::move(bytes); }
  bool IsRepaired(const std::string& path) const { return repaired_.contains(path); }
  Result<std::vector<stores::TreeEntry>> List() override { return tree_.List(); }
  Result<Bytes> Read(const stores::TreeEntry& entry, uint64_t from) override;
  const stores::jetstream::SourceNotes& notes() const override {
    return stores::jetstream::NotesOf(tree_);
  }

 private:
  stores::Tree& tree_;
  std::map<std::string, Bytes> repaired_;
};

// Repairs in TREE what it can of FOLDER, whose FILES were read with the same keys. KEYS: those that
// open other key files. Returns the paths of repaired files.
std::vector<std::string> RepairBits(const stores::jetstream::StreamFolder& folder,
                                    const stores::jetstream::StreamFiles& files,
                                    const stores::NamedKeys& keys, RepairedTree& tree);

// The same for the snapshots of a Raft group, which have a checksum and need no key.
std::vector<std::string> RepairSnapshotBits(const stores::jetstream::StreamFolder& folder,
                                            RepairedTree& tree);

}  // namespace atrest::rescue
