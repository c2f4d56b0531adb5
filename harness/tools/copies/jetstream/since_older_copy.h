// The part of a merge (settlement.h) that concerns what has happened since the older copy: the
// messages that were removed, and the keys that were deleted or overwritten. It reports these for
// every stream, and undoes the chosen removals in one that the user has named.
// Errors: none. Doubts are among the remarks. Ownership: all is borrowed. Threads: one caller.
#pragma once

#include <cstdint>
#include <string>

#include "harness/tools/analysis/jetstream/conservation.h"
#include "harness/tools/common/older_account.h"
#include "harness/tools/copies/jetstream/merge.h"
#include "harness/tools/copies/jetstream/removal_choice.h"

namespace atrest::rescue {

class SinceOlderCopy {
 public:
  using Sequences = stores::jetstream::Sequences;

  // Construct it before the merge changes what the copies hold. WISH applies only to a named
  // stream.
  SinceOlderCopy(MergedStream& merged, const UndeleteWish& wish,
                 const analysis::jetstream::CopyDifferences& differences, OlderAccount& account);

  // The messages of the removals that are undone.
  const Sequences& undone() const { return undone_; }
  // What must stay out of a named stream although a copy holds it, and the part of that which a
  // client may have erased.
  const Sequences& staying_out() const { return staying_out_; }
  const Sequences& possibly_erased() const { return possibly_erased_; }

  // Call it once the copies hold what the merge keeps. Without MAY_CHANGE it only reports. Returns
  // the undeleted messages.
  Sequences Recover(bool may_change);

 private:
  void Choose(const UndeleteWish& wish, const analysis::jetstream::CopyDifferences& differences);
  void ReportUndone();
  void ListRemovals();
  void RecoverKeys(bool drops_markers);
  void Warn(std::string text);

  MergedStream& merged_;
  const bool undeletes_;
  OlderAccount& account_;
  bool applies_ = false;
  bool has_older_copy_ = false;
  uint64_t since_ = 0;  // The last sequence of the older copy.
  Removals removals_;
  ChosenRemovals chosen_;
  Sequences undone_;
  Sequences staying_out_;
  Sequences possibly_erased_;
};

}  // namespace atrest::rescue
