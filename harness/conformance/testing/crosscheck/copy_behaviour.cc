#include "harness/conformance/testing/crosscheck/copy_behaviour.h"

#include <algorithm>
#include <string>

namespace atrest::crosscheck {
namespace {

// A stream without some messages has more room, so its limits leave its consumers more of the old
// ones. Their positions show what they had left to deliver.
Use OnlyAfter(uint64_t last, Use use) {
  for (auto& [consumer, sequences] : use.delivered)
    std::erase_if(sequences, [&](uint64_t sequence) { return sequence <= last; });
  return use;
}

}  // namespace

Truth WithoutMessages(Truth truth, const MessageIds& messages) {
  for (const auto& [name, sequence] : messages) {
    for (Served* served : {&truth.before, &truth.source.first}) {
      if (served->Find(name) != nullptr) served->streams.at(name).Remove(sequence);
    }
  }
  return truth;
}

Changes RaisedSequences(const Truth& truth, const Served& output) {
  Changes changes;
  for (const auto& [name, stream] : truth.source.first.streams) {
    const Stream* const copy = output.Find(name);
    const Stream* const before = truth.before.Find(name);
    if (copy == nullptr || stream.appends || stream.is_moving || stream.has_consumer_ahead)
      continue;
    uint64_t used = std::max(stream.last, before == nullptr ? 0 : before->last);
    // `restore` lets an origin go on after the last sequence that was copied from it.
    for (const auto& [follower, other] : truth.source.first.streams) {
      if (other.copied.contains(name)) used = std::max({used, other.copied.at(name), other.last});
    }
    if (copy->last <= used) continue;
    changes.push_back({Change::Kind::kMoved, name, 0,
                       "the last sequence is " + std::to_string(copy->last) + " instead of " +
                           std::to_string(stream.last)});
  }
  return changes;
}

Changes ChangesInUse(const Truth& truth, const MessageIds& set_aside, const Starts& output,
                     UseCounts& counts) {
  const Starts& source = truth.source;
  const Changes at_first = ChangesBetween(source.first, output.first);
  const auto is_steady = [](const Stream* it) {
    return it != nullptr && !it->appends && !it->is_moving && !it->expires_soon;
  };
  Changes changes;
  for (const auto& [name, use] : source.uses) {
    const Stream* const original = source.first.Find(name);
    const Stream* const copy = output.first.Find(name);
    const bool has_more_room =
        std::ranges::contains(set_aside, name, &MessageIds::value_type::first);
    const bool is_skipped = !is_steady(original) || !is_steady(copy) ||
                            original->last != copy->last || original->hides_subject ||
                            Concerns(at_first, name) || Concerns(source.at_second, name) ||
                            Concerns(source.at_third, name) ||
                            (has_more_room && std::ranges::contains(use.published, 0U));
    ++(is_skipped ? counts.skipped : counts.compared);
    if (is_skipped) continue;
    if (!output.uses.contains(name)) {
      changes.push_back({Change::Kind::kMoved, name, 0, "the stream could not be used"});
      continue;
    }
    const Use& of_copy = output.uses.at(name);
    const auto repaired = truth.undamaged_uses.find(name);
    if (repaired != truth.undamaged_uses.end() &&
        DifferenceInUse(repaired->second, of_copy).empty())
      continue;
    const uint64_t from = has_more_room ? original->last : 0;
    const std::string difference = DifferenceInUse(OnlyAfter(from, use), OnlyAfter(from, of_copy));
    if (!difference.empty()) changes.push_back({Change::Kind::kMoved, name, 0, difference});
  }
  return changes;
}

}  // namespace atrest::crosscheck
