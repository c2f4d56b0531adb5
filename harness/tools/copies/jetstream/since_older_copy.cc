#include "harness/tools/copies/jetstream/since_older_copy.h"

#include <algorithm>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "harness/base/shell_word.h"
#include "harness/base/text.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/copies/jetstream/bucket_keys.h"
#include "harness/tools/copies/jetstream/doubtful_messages.h"
#include "harness/tools/copies/jetstream/erasures.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::SequenceRange;
using stores::jetstream::Sequences;

OlderAccount::Ranges GapsIn(const Sequences& held, SequenceRange span) {
  OlderAccount::Ranges gaps;
  for (const SequenceRange& range : held.Within(span).Ranges()) {
    if (range.first > span.first) gaps.push_back({span.first, range.first - 1});
    span.first = range.last + 1;
  }
  if (span.size() > 0) gaps.push_back(span);
  return gaps;
}

// Such as "2 keys (a, b)".
std::string KeysText(const std::vector<std::string>& keys, const char* noun) {
  constexpr size_t kKeysShownMax = 20;
  const size_t shown = std::min(keys.size(), kKeysShownMax);
  return Counted(keys.size(), noun) + " (" + Join(std::span(keys).first(shown)) +
         (shown < keys.size() ? " and more)" : ")");
}

Sequences RecordedByAny(const std::vector<StreamCopy*>& copies) {
  Sequences recorded;
  for (const StreamCopy* copy : copies) recorded = recorded.With(copy->contents.recorded);
  return recorded;
}

}  // namespace

SinceOlderCopy::SinceOlderCopy(MergedStream& merged, bool undeletes, OlderAccount& account)
    : merged_(merged), undeletes_(undeletes && merged.is_named()), account_(account) {
  has_older_copy_ = undeletes_ ? !merged.has_only_replicas : merged.has_older_copies;
  applies_ = (has_older_copy_ || merged.is_named()) && !merged.copies.empty() &&
             !merged.is_only_in_older_copies;
  if (!applies_) return;
  const auto end_of = [](const StreamCopy* copy) { return copy->contents.last.sequence; };
  if (has_older_copy_) since_ = end_of(std::ranges::min(merged.copies, {}, end_of));
  for (const StreamCopy* copy : merged.copies) {
    const StreamContents& contents = copy->contents;
    const bool has_removed =
        !contents.recorded.Without(contents.held).Within({since_ + 1, UINT64_MAX}).empty();
    possibly_erased_ =
        possibly_erased_.With(has_removed ? PossiblyErasedIn(*copy) : contents.erased);
  }
}

void SinceOlderCopy::Warn(std::string text) { merged_.remarks.to_check.push_back(std::move(text)); }

Sequences SinceOlderCopy::Recover(bool may_change) {
  if (!applies_) return {};
  const std::vector<StreamCopy*>& copies = merged_.copies;
  const bool has_keys = HasKeys(*copies.front());
  const Sequences removed =
      RecordedByAny(copies).Within({since_ + 1, UINT64_MAX}).Without(HeldByAny(copies));
  Sequences intact = removed.Without(possibly_erased_);
  if (has_keys && !intact.empty()) intact = NewestValuesAmong(intact, copies);
  Sequences undeleted;
  if (undeletes_ && may_change) {
    undeleted = Undelete(std::exchange(intact, {}));
    const Sequences unsure = removed.SharedWith(possibly_erased_);
    if (!unsure.empty()) {
      Warn("did not undelete " + LostRangesText(unsure.Ranges()) +
           ". Their records are intact, but the files do not rule out that a client erased them");
    }
  }
  if (has_keys && (has_older_copy_ || undeletes_)) RecoverKeys(merged_.is_named() && may_change);
  account_.intact = intact.Ranges();
  if (!has_older_copy_) return undeleted;
  if (merged_.is_named() && may_change && !intact.empty()) {
    Warn(
        "left out " + LostRangesText(intact.Ranges()) +
        ", which are newer than the older copy and still intact. To get them back, add --undelete");
  }
  Sequences present = HeldByAny(copies);
  for (const StreamCopy* copy : copies) present = present.With(AllIn(copy->contents.set_aside));
  account_.missing = GapsIn(present, {since_ + 1, copies.front()->contents.last.sequence});
  return undeleted;
}

Sequences SinceOlderCopy::Undelete(const Sequences& intact) {
  for (StreamCopy* copy : merged_.copies)
    copy->contents.HoldAgain(intact.SharedWith(copy->contents.recorded));
  account_.undeleted = intact.size();
  if (intact.empty()) {
    Warn("found no removed message that can be undeleted");
    return intact;
  }
  const StreamCopy& latest = *merged_.copies.front();
  Warn("undeleted " + LostRangesText(intact.Ranges()) +
       ". Check them if clients erase messages, because an encrypted store can show " +
       (latest.contents.has_block_indexes ? "any erasure"
                                          : "the erasure of a subject's oldest message") +
       " as a part of a purge");
  for (const stores::jetstream::ConsumerFiles& consumer : latest.files.consumers) {
    // Only an older copy shows where such a consumer has begun.
    if (has_older_copy_ || !consumer.state || consumer.state->delivered.stream < intact.first() ||
        nats::ConsumerSettings(consumer.meta.json).deliver_policy() == nats::DeliverPolicy::kAll)
      continue;
    Warn("consumer " + consumer.name +
         " has passed undeleted messages. If it needs them, add --rewind to `atrest rescue`");
  }
  return intact;
}

void SinceOlderCopy::RecoverKeys(bool drops_markers) {
  const stores::jetstream::StreamFolder& folder = merged_.copies.front()->folder;
  const char* noun = folder.stream.starts_with("OBJ_") ? "object" : "key";
  const KeyChanges changes = ChangesOfKeys(merged_.copies, since_);
  account_.overwritten_keys = changes.overwrites;
  std::vector<std::string> stale = changes.stale;
  if (!drops_markers) {
    account_.deleted_keys = changes.deletions;
    const std::set<std::string> deleted(changes.deleted.begin(), changes.deleted.end());
    std::erase_if(stale, [&](const std::string& key) { return deleted.contains(key); });
  }
  if (!stale.empty())
    Warn("clients get an older value of " + KeysText(stale, noun) + " than was last written");
  uint64_t last = 0;
  for (const StreamCopy* copy : merged_.copies) last = std::max(last, copy->contents.last.sequence);
  if (changes.has_old_value_back &&
      !GapsIn(RecordedByAny(merged_.copies), {since_ + 1, last}).empty()) {
    Warn(
        "some of the writes since the older copy have left no record, so clients may get an older "
        "value than was last written");
  }
  if (!drops_markers) return;
  if (!changes.markers.empty()) {
    for (StreamCopy* copy : merged_.copies) {
      AddDoubt(stores::jetstream::Doubt::kDroppedMarker, copy->contents.Release(changes.markers),
               copy->contents.set_aside);
    }
    account_.dropped_markers = changes.markers.Ranges();
    Warn("clients get " + KeysText(changes.deleted, noun) +
         " again, even if the deletion was wanted. For that, the delete markers were dropped: " +
         LostRangesText(changes.markers.Ranges()));
  }
  if (!changes.incomplete.empty())
    Warn("clients cannot get " + KeysText(changes.incomplete, noun) + ", because chunks are gone");
  if (changes.overwritten.empty()) return;
  std::string options =
      "--drop --in-stream " + report::ShellWord(stores::jetstream::QualifiedName(
                                  folder.account.empty() ? "$G" : folder.account, folder.stream));
  for (const SequenceRange& range : changes.later_messages.Ranges()) {
    options += " --sequence " + std::to_string(range.first) +
               (range.size() > 1 ? ".." + std::to_string(range.last) : "");
  }
  Warn("the merge keeps the later value of " + KeysText(changes.overwritten, noun) +
       ". If those writes were the accident, leave them out with a selection, which --since, "
       "--before or --subject can narrow. All of them go with these further "
       "options: `" +
       options + "`");
}

}  // namespace atrest::rescue
