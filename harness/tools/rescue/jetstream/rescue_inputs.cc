// The part of a rescue that examines its stores, and repairs their small files in memory.
#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/jetstream/keyring.h"
#include "harness/tools/rescue/jetstream/borrowed_keys.h"
#include "harness/tools/rescue/jetstream/rescue.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using stores::NamedKey;
using stores::NamedKeys;
using stores::jetstream::KeyFile;
using stores::jetstream::Keyring;

// The keys that decrypt something in COPIES.
NamedKeys ProvenKeys(const std::vector<StreamCopy>& copies) {
  NamedKeys proven;
  for (const StreamCopy& copy : copies) {
    for (const KeyFile* key : copy.KeyFiles()) {
      if (!key->opened) continue;
      const NamedKey& by = *key->opened->by;
      if (std::ranges::find(proven, by.name, &NamedKey::name) == proven.end()) proven.push_back(by);
    }
  }
  return proven;
}

// Returns the paths of the files that were repaired in TREE.
std::vector<std::string> RepairFlippedBits(const StreamCopy& copy, const NamedKeys& proven,
                                           RepairedTree& tree) {
  std::vector<std::string> repaired;
  if (copy.folder.is_raft) repaired = RepairSnapshotBits(copy.folder, tree);
  const std::vector<std::string> first = RepairBits(copy.folder, copy.files, proven, tree);
  if (first.empty()) return repaired;
  repaired.insert(repaired.end(), first.begin(), first.end());
  // What a repaired key file encrypts may have a flipped bit too.
  Keyring keys(copy.store->keys);
  const auto files = stores::jetstream::ReadStreamFiles(tree, copy.folder, keys);
  for (std::string& path : RepairBits(copy.folder, files, proven, tree))
    repaired.push_back(std::move(path));
  return repaired;
}

// A server that cannot read a block misses its tombstones, and has more room under its limits. It
// then serves messages from DAMAGED that are gone from REPAIRED. No new store gets them back, but
// they are saved beside it.
void SetAsideRevived(const StreamCopy& damaged, StreamCopy& repaired) {
  if (damaged.files.meta.json.empty()) return;  // No server loads such a stream.
  const stores::jetstream::Sequences revived =
      damaged.contents.held.Without(damaged.contents.expiring)
          .SharedWith(repaired.contents.proofs.All());
  const auto set_aside = [&](StreamContents& contents) {
    AddDoubt(stores::jetstream::Doubt::kRemoved, revived.SharedWith(contents.proofs.All()),
             contents.set_aside);
  };
  set_aside(repaired.contents);
  if (repaired.replayed) set_aside(*repaired.replayed);
}

// Examines STORE again if some of its copies were repaired.
Status ApplyRepairs(const stores::StoreToRead& store, const std::string& name,
                    const analysis::Question& question, ExaminedStore& examined) {
  std::map<std::string, StreamCopy> damaged;
  for (const StreamCopy& copy : examined.copies) {
    if (!copy.repaired.empty()) damaged[copy.folder.path] = copy;
  }
  if (damaged.empty()) return {};
  ATREST_ASSIGN(examined, ExamineStore(store, name, {question}));
  for (StreamCopy& copy : examined.copies) {
    const auto before = damaged.find(copy.folder.path);
    if (before == damaged.end()) continue;
    copy.repaired = before->second.repaired;
    SetAsideRevived(before->second, copy);
  }
  return {};
}

}  // namespace

Result<std::vector<ExaminedStore>> JetstreamRescue::ReadStores() {
  std::vector<ExaminedStore> all(request_.stores.size());
  std::map<Group, std::vector<const StreamCopy*>> lenders;
  for (size_t i = 0; i < all.size(); ++i) {
    const stores::StoreToRead& given = request_.stores[i];
    stores_.push_back(
        {trees_.emplace_back(given.tree), given.files, given.place, given.keys, given.workers});
    ATREST_ASSIGN(all[i], ExamineStore(stores_[i], request_.names[i], {request_.question}));
    for (const StreamCopy& copy : all[i].copies)
      lenders[{copy.folder.account, copy.folder.stream}].push_back(&copy);
  }
  // The input keeps its damage, so the answer about it must not rely on a repair.
  report_.judgement.input = all.front().analysis;
  for (size_t i = 0; i < all.size(); ++i) {
    const NamedKeys proven = ProvenKeys(all[i].copies);
    for (StreamCopy& copy : all[i].copies) {
      for (const std::string& path : RepairFlippedBits(copy, proven, trees_[i]))
        copy.repaired.push_back("corrected a flipped bit in " + path);
      for (const StreamCopy* lender : lenders[{copy.folder.account, copy.folder.stream}]) {
        if (lender == &copy) continue;
        const auto borrowed = BorrowKeyFiles(copy, *lender, trees_[i], stores_[i].files);
        copy.repaired.insert(copy.repaired.end(), borrowed.begin(), borrowed.end());
      }
    }
  }
  for (size_t i = 0; i < all.size(); ++i)
    ATREST_TRY(ApplyRepairs(stores_[i], request_.names[i], request_.question, all[i]));
  return all;
}

}  // namespace atrest::rescue
