#include "harness/tools/copies/jetstream/removal_choice.h"

#include <algorithm>
#include <utility>

namespace atrest::rescue {
namespace {

using stores::jetstream::SequenceRange;
using stores::jetstream::Sequences;
using Kind = Removal::Kind;

Sequences UnionOf(const std::vector<Removal>& removals, Sequences Removal::* member) {
  std::vector<const Sequences*> sets;
  sets.reserve(removals.size());
  for (const Removal& it : removals) sets.push_back(&(it.*member));
  return Sequences::UnionOf(sets);
}

// Deleted keys return together, because a value is of no use below its marker.
Removal PartOf(Removal removal, const Sequences& wanted) {
  if (removal.kind != Kind::kKeys) {
    removal.messages = removal.messages.SharedWith(wanted);
  } else if (removal.markers.SharedWith(wanted).empty()) {
    return {};
  }
  return removal;
}

}  // namespace

Sequences ChosenRemovals::Messages() const { return UnionOf(parts, &Removal::messages); }
Sequences ChosenRemovals::Markers() const { return UnionOf(parts, &Removal::markers); }

ChosenRemovals NamedRemovals(const Removals& removals, const std::vector<SequenceRange>& named) {
  ChosenRemovals chosen;
  for (const Removal& removal : removals.all) {
    const Sequences& own = removal.sequences();
    Sequences wanted;
    for (const SequenceRange& range : named)
      wanted =
          wanted.With(range.size() == 1 && own.Contains(range.first) ? own : own.Within(range));
    if (!wanted.empty()) chosen.parts.push_back(PartOf(removal, wanted));
  }
  return chosen;
}

ChosenRemovals LastRemoval(const Removals& removals, const Sequences& recent, bool may_be_limit) {
  Removal last;
  Removal routine;
  uint64_t later_deletions = 0;
  bool is_order_open = false;  // No message has followed the removal before the last.
  uint64_t largest = removals.vanished;
  for (const Removal& removal : removals.all) {
    Removal part = PartOf(removal, recent);
    if (part.size() == 0) continue;
    if (part.is_routine) {
      if (part.kind == Kind::kLimit && may_be_limit) routine = std::move(part);
    } else if (part.kind == Kind::kDeletion) {
      later_deletions += part.size();
    } else {
      largest = std::max(largest, last.size());
      is_order_open = last.size() > 0 && last.before_ns == 0;
      later_deletions = 0;
      last = std::move(part);
    }
  }
  const bool may_be_wanted = last.may_be_erasure || last.kind == Kind::kPurgeOrAcknowledgement;
  if ((may_be_wanted && std::max(largest, later_deletions) >= last.size()) ||
      (last.is_dated_by_update && is_order_open))
    return {.is_ambiguous = true};
  const Removal& chosen = last.size() > 0 ? last : routine;
  return chosen.size() > 0 ? ChosenRemovals{{chosen}} : ChosenRemovals();
}

}  // namespace atrest::rescue
