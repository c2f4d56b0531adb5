// The rule of conservation: a message that one copy of a stream holds belongs to the stream until
// there is a proof of its removal (harness/stores/proof.h). No other code decides between copies.
// inspect reports the result, and the copying commands apply it (copies/jetstream/settlement.h).
// Between replicas, a purge is a proof if removals continue on both sides of the gap, or if most
// replicas show it. Against an older copy, only an acknowledgement, a replacement or a limit that
// both copies have is a proof, because any other removal may be the accident.
// Ownership: all is borrowed. Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/jetstream/doubts.h"
#include "harness/stores/jetstream/meta_group.h"
#include "harness/stores/jetstream/sequences.h"
#include "harness/tools/analysis/jetstream/removal_evidence.h"
#include "harness/tools/analysis/jetstream/stream_contents.h"

namespace atrest::analysis::jetstream {

struct CopyDifferences {
  // These are left out, and are not saved.
  Proofs removed = {};
  // A later copy has a trace of their deletion, but no proof. Clients may have erased them, so they
  // must not be saved. Those among `removed` are left out for that reason alone.
  stores::jetstream::Sequences may_be_erased = {};
  // A later copy lacks them, and has a setting that would have removed them. They are in doubt.
  stores::jetstream::Sequences by_changed_setting = {};
  // About the other messages that some copy counts as removed or doubts, with one doubt for each.
  stores::jetstream::Doubts doubts = {};
  // The messages that a replica holds, and that another one has dropped without a proof.
  stores::jetstream::Sequences divided = {};
};

// The order of COPIES does not matter.
CopyDifferences CompareCopies(const std::vector<CopyView>& copies);

// Returns the intact records that COPY, one of COPIES, has removed exactly where another replica
// has cut off a block. It has taken over that gap, so it must count as still holding them.
stores::jetstream::Sequences RemovedBySpreadGap(const CopyView& copy,
                                                const std::vector<CopyView>& copies);

// Whether the second assignment is that of another stream of the same name.
bool IsCreatedAgain(const stores::jetstream::Assignment& a, const stores::jetstream::Assignment& b);
// Whether METADATA lacks the stream NAME that is ASSIGNED, or has replaced it by another one.
bool LacksStream(const stores::jetstream::MetaGroup& metadata, const std::string& name,
                 const stores::jetstream::Assignment& assigned);
// Whether NEWER proves that a client has deleted the stream NAME, which OLDER lists.
bool ProvesDeletion(const stores::jetstream::MetaGroup& newer,
                    const stores::jetstream::MetaGroup& older, const std::string& name);
// Whether no node keeps the stream under both assignments, so that it may have begun again.
bool ShareNoPeer(const stores::jetstream::Assignment& a, const stores::jetstream::Assignment& b);

}  // namespace atrest::analysis::jetstream
