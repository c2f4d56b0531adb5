// Undoes damage in the files that a server has left after meeting it. An undo gives back what the
// damage took, and never what the server took, so it cannot hide that something was destroyed.
// Ownership: the images are borrowed. Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/oracles/run/opaque/store_image.h"
#include "harness/scenario/verdict/impact.h"

namespace atrest::runner {

enum class StoreKind { kOpaque, kStan, kJetstream };

// The messages that a server may give up because the damage itself has hit them.
struct DamageAllowance {
  size_t bytes = 0;  // The damage has taken this many from the files.
  // One more record is torn or changed, and the server may cut it off.
  bool has_torn_record = false;
  bool has_trimmed_file = false;  // The server has kept a damaged file, but not all of it.
};

class DamageUndo {
 public:
  DamageUndo(const StoreImage& intact, const StoreImage& damaged, const StoreImage& left,
             StoreKind kind);

  // False if the intact store can be put together again from what the server has left.
  bool MayHaveDestroyed() const { return !changed_.empty(); }

  // The stores that an operator could make by undoing the damage, the most promising first. A
  // server may rebuild an index or record a loss, so data is destroyed only if none of them has it.
  std::vector<StoreImage> Repairs() const;

  DamageAllowance Allowance() const;

  // Adds the damage to the impact's own files as its facts, and what was spared as its bounds.
  void AddCircumstances(verdict::Impact& impact) const;

  // An example is "a change in ORDERS/msgs/1.key".
  std::string DescribeDamage() const;
  // An example is "removed 2 files (ORDERS/msgs/1.blk, ORDERS/msgs/1.key)".
  std::string DescribeDestruction() const;
  // The first byte that the damage has changed in place, as in " (byte 17)", or nothing.
  std::string DescribeChangedByte() const;

 private:
  bool IsDamaged(const std::string& path) const;
  bool IsTaken(const std::string& path) const;
  bool IsIndex(const std::string& path) const;
  bool HasSurvived(const std::string& path) const;
  bool IsRewritten(const std::string& path) const;
  StoreImage Undone() const;
  std::string Shown(const std::string& path) const;

  const StoreImage& intact_;
  const StoreImage& damaged_;
  const StoreImage& left_;
  const StoreKind kind_;
  std::vector<std::string> damaged_paths_;
  StoreImage undone_;                 // The files as they were left, with the damage undone.
  std::vector<std::string> changed_;  // The intact store's files that cannot be had back.
};

}  // namespace atrest::runner
