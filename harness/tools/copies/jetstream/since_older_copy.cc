#include "harness/tools/copies/jetstream/since_older_copy.h"

#include <algorithm>
#include <optional>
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

namespace atrest::rescue {
namespace {

using analysis::jetstream::CopyDifferences;
using analysis::jetstream::Proofs;
using stores::Proof;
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

}  // namespace

SinceOlderCopy::SinceOlderCopy(MergedStream& merged, const UndeleteWish& wish,
                               const CopyDifferences& differences, OlderAccount& account)
    : merged_(merged), undeletes_(wish.undeletes && merged.is_named()), account_(account) {
  const std::vector<StreamCopy*>& copies = merged.copies;
  has_older_copy_ = undeletes_ ? !merged.has_only_replicas : merged.has_older_copies;
  applies_ =
      (has_older_copy_ || merged.is_named()) && !copies.empty() && !merged.is_only_in_older_copies;
  if (!applies_) return;
  const auto end_of = [](const StreamCopy* copy) { return copy->contents.last.sequence; };
  if (has_older_copy_) since_ = end_of(std::ranges::min(copies, {}, end_of));
  if (merged.is_named() || RecordedByAny(copies).Without(HeldByAny(copies)).last() > since_)
    Choose(wish, differences);
}

void SinceOlderCopy::Choose(const UndeleteWish& wish, const CopyDifferences& differences) {
  const std::vector<StreamCopy*>& copies = merged_.copies;
  const uint64_t since = merged_.has_only_replicas ? 0 : since_;
  Proofs regular;
  for (const Proof proof : {Proof::kAcknowledgement, Proof::kLimit, Proof::kReplacement})
    regular.Add(proof, differences.removed.By(proof));
  removals_ = FindRemovals({copies.begin(), copies.end()}, regular, since);
  Sequences removed;
  Sequences recent = RecordedByAny(copies).Within({since + 1, UINT64_MAX}).With(HeldByAny(copies));
  for (const Removal& it : removals_.all) {
    removed = removed.With(it.messages);
    if (it.may_be_erasure) possibly_erased_ = possibly_erased_.With(it.messages);
    // A marker hides its key only while the stream has it.
    recent = recent.Without(it.markers.Within({0, since}))
                 .Without(it.markers.Without(copies.front()->contents.held));
  }
  // If a copy has another history, or messages that no removal explains, that is the accident.
  const Sequences unexplained = AllIn(differences.doubts).Without(removed);
  if (!wish.removals.empty()) {
    chosen_ = NamedRemovals(removals_, wish.removals);
  } else if (merged_.earlier.empty() && merged_.deleted.empty()) {
    chosen_ = LastRemoval(removals_, recent, since == 0 || unexplained.empty());
  }
  const Sequences chosen = chosen_.Messages();
  const bool is_selective = undeletes_ && !chosen_.parts.empty();
  if (undeletes_) undone_ = chosen;
  staying_out_ = (is_selective ? removed.With(regular.All()) : possibly_erased_).Without(chosen);
}

void SinceOlderCopy::Warn(std::string text) { merged_.remarks.to_check.push_back(std::move(text)); }

Sequences SinceOlderCopy::Recover(bool may_change) {
  if (!applies_) return {};
  const std::vector<StreamCopy*>& copies = merged_.copies;
  const bool has_keys = HasKeys(*copies.front());
  Sequences present = HeldByAny(copies);
  Sequences intact = chosen_.Messages().Without(present);
  if (has_keys && !intact.empty()) intact = NewestValuesAmong(intact, copies);
  Sequences undeleted;
  if (undeletes_ && may_change) {
    undeleted = std::exchange(intact, {});
    for (StreamCopy* copy : copies)
      copy->contents.HoldAgain(undeleted.SharedWith(copy->contents.recorded));
    account_.undeleted = undeleted.size();
    ReportUndone();
  }
  if (has_keys && (has_older_copy_ || undeletes_)) RecoverKeys(merged_.is_named() && may_change);
  if (merged_.is_named()) ListRemovals();
  intact = intact.Within({since_ + 1, UINT64_MAX});
  account_.intact = intact.Ranges();
  if (!has_older_copy_) return undeleted;
  if (merged_.is_named() && may_change && !intact.empty()) {
    Warn(
        "left out " + LostRangesText(intact.Ranges()) +
        ", which are newer than the older copy and still intact. To get them back, add --undelete");
  }
  present = present.With(undeleted);
  for (const StreamCopy* copy : copies) present = present.With(AllIn(copy->contents.set_aside));
  account_.missing = GapsIn(present, {since_ + 1, copies.front()->contents.last.sequence});
  return undeleted;
}

void SinceOlderCopy::ReportUndone() {
  if (chosen_.is_ambiguous) {
    Warn(
        "undid no removal, because the files do not show which one was the accident. Choose one of "
        "those under Removed");
  }
  uint64_t lost = 0;
  uint64_t traceless_up_to = 0;
  for (const Removal& it : chosen_.parts) {
    merged_.remarks.mended.push_back("undid " + it.Text());
    if (const Sequences beside = it.beside.Without(undone_); !beside.empty()) {
      Warn("did not undelete " + LostRangesText(beside.Ranges()) +
           ". That removal may have taken them too, but so may an erasure");
    }
    lost += it.lost;
    traceless_up_to = std::max(traceless_up_to, it.traceless_up_to);
  }
  if (lost > 0) Warn("no file has " + Counted(lost, "further message") + " of that removal");
  if (traceless_up_to > 0) {
    merged_.remarks.doubts.push_back(
        "some messages up to sequence " + std::to_string(traceless_up_to) +
        " have left no trace, so the files do not show whether that removal has taken them too");
  }
  if (std::ranges::any_of(chosen_.parts, &Removal::may_hide_erasure)) {
    Warn(
        "that removal has destroyed the traces of earlier ones. If a client had erased messages "
        "since the older copy, they are back too");
  }
  if (has_older_copy_ || undone_.empty() || HasKeys(*merged_.copies.front())) return;
  for (const stores::jetstream::ConsumerFiles& consumer : merged_.copies.front()->files.consumers) {
    // Only an older copy shows where such a consumer has begun.
    if (!consumer.state || consumer.state->delivered.stream < undone_.first() ||
        nats::ConsumerSettings(consumer.meta.json).deliver_policy() == nats::DeliverPolicy::kAll)
      continue;
    Warn("consumer " + consumer.name +
         " has passed undeleted messages. If it needs them, add --rewind to `atrest rescue`");
  }
}

void SinceOlderCopy::ListRemovals() {
  const Sequences held = HeldByAny(merged_.copies);
  account_.removals = std::move(removals_.all);
  for (Removal& it : account_.removals) {
    it.is_undone = it.markers.empty()
                       ? it.messages.Without(held).empty()
                       : it.markers.SharedWith(held).empty() && it.messages.Without(held).empty();
  }
}

void SinceOlderCopy::RecoverKeys(bool drops_markers) {
  const stores::jetstream::StreamFolder& folder = merged_.copies.front()->folder;
  const char* noun = folder.stream.starts_with("OBJ_") ? "object" : "key";
  const KeyChanges changes = ChangesOfKeys(
      merged_.copies, since_, undeletes_ ? std::optional(chosen_.Markers()) : std::nullopt);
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
    (undeletes_ ? merged_.remarks.mended : merged_.remarks.to_check)
        .push_back("clients get " + KeysText(changes.deleted, noun) + " again" +
                   (undeletes_ ? "" : ", even if the deletion was wanted") +
                   ". For that, the delete markers were dropped: " +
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
