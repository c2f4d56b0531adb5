// Chooses the removals of a stream that a recovery undoes: those that the user has named, or else
// the last one that can have been an accident.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/tools/copies/jetstream/removals.h"

namespace atrest::rescue {

struct ChosenRemovals {
  // Each is a removal, or the part of it that was chosen.
  std::vector<Removal> parts = {};
  // The last removal may have been wanted, and another one may just as well be the accident.
  bool is_ambiguous = false;

  stores::jetstream::Sequences Messages() const;
  stores::jetstream::Sequences Markers() const;
};

// A single sequence in NAMED stands for the whole removal that has it.
ChosenRemovals NamedRemovals(const Removals& removals,
                             const std::vector<stores::jetstream::SequenceRange>& named);

// RECENT are the messages and delete markers that the older copy does not show to be gone already.
// The routine work of a limit is chosen only with MAY_BE_LIMIT, and only if nothing else is.
ChosenRemovals LastRemoval(const Removals& removals, const stores::jetstream::Sequences& recent,
                           bool may_be_limit);

}  // namespace atrest::rescue
