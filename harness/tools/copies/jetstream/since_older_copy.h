// The part of a merge (settlement.h) that concerns what has happened since the older copy: the
// messages that were published and removed again, and the keys that were deleted or overwritten. It
// reports these for every stream, and undoes the removals in one that the user has named.
// Errors: none. Doubts are among the remarks. Ownership: all is borrowed. Threads: one caller.
#pragma once

#include <cstdint>
#include <string>

#include "harness/tools/common/older_account.h"
#include "harness/tools/copies/jetstream/merge.h"

namespace atrest::rescue {

class SinceOlderCopy {
 public:
  // Construct it before the merge changes what the copies hold. UNDELETES applies only to a named
  // stream.
  SinceOlderCopy(MergedStream& merged, bool undeletes, OlderAccount& account);

  // Call it once the copies hold what the merge keeps. Without MAY_CHANGE it only reports. Returns
  // the undeleted messages.
  stores::jetstream::Sequences Recover(bool may_change);

 private:
  stores::jetstream::Sequences Undelete(const stores::jetstream::Sequences& intact);
  void RecoverKeys(bool drops_markers);
  void Warn(std::string text);

  MergedStream& merged_;
  const bool undeletes_;
  OlderAccount& account_;
  bool applies_ = false;
  bool has_older_copy_ = false;
  uint64_t since_ = 0;  // The last sequence of the older copy.
  stores::jetstream::Sequences possibly_erased_;
};

}  // namespace atrest::rescue
