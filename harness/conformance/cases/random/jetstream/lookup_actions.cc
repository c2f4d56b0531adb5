// Actions that let the server search a stream: by subject, by time, and through filters.
#include <iterator>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/known_defects.h"

namespace atrest::generate::history {
namespace {

using scenario::LookUp;

// Returns up to `most` filters that do not overlap.
std::vector<std::string> SomeFilters(Draft& draft, const StreamState& stream, uint64_t most) {
  std::set<uint64_t> numbers;
  for (uint64_t left = draft.Between(1, most); left > 0; --left)
    numbers.insert(draft.Between(1, draft.subjects));
  std::vector<std::string> filters;
  filters.reserve(numbers.size());
  const bool are_mixed = MayMixFilters(draft) && draft.Chance(15);
  bool is_wildcard = draft.Chance(40);
  for (const uint64_t number : numbers) {
    filters.push_back(is_wildcard ? stream.WildcardFilter(number) : stream.Filter(number));
    is_wildcard = is_wildcard != are_mixed;
  }
  return filters;
}

// Returns the sequence of a message, or of a gap beside one.
uint64_t AnyPosition(Draft& draft, const StreamState& stream) {
  const uint64_t sequence = draft.AnyIn(stream.messages).first;
  return sequence + draft.random.Below(2);
}

}  // namespace

void LookUpMessages(Draft& draft, StreamState& stream) {
  if (stream.messages.empty()) return;
  LookUp step{stream.config.stream};
  // A replica or a mirror that is behind might answer.
  step.direct = (stream.config.allow_direct || stream.config.bucket) && !draft.options.cluster &&
                !draft.IsOrigin(stream) && draft.Chance(80);
  const bool may_find_several = step.direct && draft.IsAtLeast(11);
  const uint64_t choice = draft.random.Below(100);
  if (choice < 35 && may_find_several) {
    step.find = LookUp::Find::kLastPerSubject;
    if (draft.Chance(65)) step.before = AnyPosition(draft, stream) + 1;
  } else if (choice >= 75 && MayFindLast(draft, stream)) {
    step.find = LookUp::Find::kLast;
  } else {
    step.start_sequence =
        draft.options.extremes ? AnyEdge(draft, stream) : AnyPosition(draft, stream);
    if (may_find_several && draft.Chance(75)) step.max = draft.Between(2, 30);
  }
  if (draft.Chance(75))
    step.filters = SomeFilters(draft, stream, step.find == LookUp::Find::kLastPerSubject ? 4 : 1);
  // The messages of a batch may have the same time.
  step.by_time = step.start_sequence + step.before != 0 && draft.IsAtLeast(11) &&
                 !stream.is_approximate && draft.Chance(40);
  draft.AddFor(stream, std::move(step));
}

// A search by time divides a block, so a gap can hide the messages before it.
void LookUpBeforeGap(Draft& draft, StreamState& stream, uint64_t gap) {
  const auto after = stream.messages.lower_bound(gap);
  if (!draft.IsAtLeast(11) || stream.is_approximate || after == stream.messages.begin()) return;
  draft.AddFor(stream, LookUp{.stream = stream.config.stream,
                              .start_sequence = std::prev(after)->first,
                              .by_time = true});
}

void ListState(Draft& draft, StreamState& stream) {
  if (!stream.is_tracked) return;
  scenario::ListStream step{stream.config.stream};
  if (draft.Chance(50)) step.subject = SomeFilters(draft, stream, 1).front();
  draft.AddFor(stream, std::move(step));
}

void Browse(Draft& draft, StreamState& stream) {
  using Deliver = scenario::MakeConsumer::Deliver;
  if (!draft.Has(Feature::kConsumers) || stream.messages.empty() ||
      stream.config.retention != scenario::MakeStream::Retention::kLimits)
    return;
  scenario::MakeConsumer made{stream.config.stream, "browser", kAckWaitSeconds};
  made.filters = SomeFilters(draft, stream, draft.IsAtLeast(10) ? 4 : 1);
  if (!MayFindLast(draft, stream) || draft.Chance(65)) {
    made.start_sequence =
        draft.options.extremes ? AnyEdge(draft, stream) : draft.AnyIn(stream.messages).first;
  } else {
    made.deliver =
        draft.OneOf({Deliver::kLastPerSubject, Deliver::kLastPerSubject, Deliver::kLast});
  }
  draft.AddFor(stream, made);
  draft.AddFor(stream, scenario::Fetch{made.stream, made.consumer, draft.Between(1, 20)});
  draft.AddFor(stream, scenario::RemoveConsumer{made.stream, made.consumer});
}

}  // namespace atrest::generate::history
