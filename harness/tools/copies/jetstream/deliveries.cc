#include "harness/tools/copies/jetstream/deliveries.h"

#include <algorithm>
#include <compare>
#include <ranges>
#include <utility>
#include <vector>

#include "harness/nats/settings.h"
#include "harness/nats/subjects.h"
#include "harness/tools/copies/jetstream/copy_view.h"
#include "harness/tools/copies/jetstream/stream_limits.h"

namespace atrest::rescue {
namespace {

using analysis::jetstream::BySubject;
using stores::jetstream::ConsumerFiles;
using stores::jetstream::ConsumerState;
using stores::jetstream::Retention;
using stores::jetstream::SequenceRange;
using stores::jetstream::Sequences;

// What one consumer has done between the two copies.
struct DeliveryCount {
  std::string name = {};
  std::vector<std::string> filters = {};
  SequenceRange passed = {};
  uint64_t deliveries = 0;
  uint64_t known = 0;       // The passed messages that a record shows to be meant for it.
  Sequences at_stake = {};  // The later copy lacks these, and the consumer seems done with them.
  Sequences dead_letters = {};  // Those among the passed ones that it had failed at before.
  bool is_changed = false;
  bool has_one_attempt = false;
  // It stands amid the removed messages, which a consumer that skips them leaves behind at once.
  bool is_unmoved = false;
};

class DeliveryAudit {
 public:
  DeliveryAudit(const StreamCopy* older, const StreamCopy& later, Retention retention,
                Sequences lacking)
      : later_(later),
        retention_(retention),
        end_(older != nullptr ? older->contents.last.sequence : 0),
        lacking_(std::move(lacking)) {
    const stores::Workers alone;
    if (older != nullptr) {
      for (CopyCursor cursor(*older, alone); cursor.Next();) Note(cursor.message());
    }
    for (CopyCursor cursor(later, alone); cursor.NextRecord();) {
      if (!cursor.is_repeat() && cursor.message().sequence > end_) Note(cursor.message());
    }
  }

  // BEFORE is null for a new consumer. REQUIRES: CONSUMER has a state.
  void Add(const ConsumerFiles& consumer, const ConsumerFiles* before) {
    const ConsumerState& now = *consumer.state;
    const ConsumerState start =
        before != nullptr && before->state ? *before->state : ConsumerState();
    DeliveryCount& count = counts_.emplace_back(
        DeliveryCount{consumer.name, nats::ConsumerSettings(consumer.meta.json).filters()});
    count.passed = {start.delivered.stream + 1, now.position()};
    count.deliveries = analysis::jetstream::FirstDeliveries(start, now);
    const Sequences due =
        count.filters.empty() ? all_ : analysis::jetstream::MatchingAny(count.filters, by_subject_);
    count.known = due.Within(count.passed).size();
    count.at_stake =
        due.Within({start.acknowledged.stream + 1, count.passed.last}).SharedWith(lacking_);
    // No further delivery shows what became of a job that the consumer had given up on.
    const nats::ConsumerSettings settings(consumer.meta.json);
    const bool may_give_up = retention_ == Retention::kWorkQueue && settings.max_deliveries() > 0;
    count.has_one_attempt = retention_ != Retention::kLimits && settings.max_deliveries() == 1 &&
                            settings.ack_policy() != nats::AckPolicy::kNone;
    due.Within({0, start.delivered.stream}).SharedWith(lacking_).ForEach([&](uint64_t sequence) {
      if (start.redelivered.contains(sequence) ||
          (may_give_up && !start.pending.contains(sequence)))
        count.dead_letters.Add(sequence);
    });
    auto retried = std::ranges::to<std::vector<uint64_t>>(std::views::keys(now.redelivered));
    count.dead_letters =
        count.dead_letters.With(Sequences::Of(std::move(retried)).SharedWith(count.at_stake));
    const SequenceRange around{count.at_stake.first(), count.passed.last + 1};
    count.is_unmoved = retention_ == Retention::kLimits && due.Contains(around.last) &&
                       later_.contents.held.Within(around).empty();
    count.is_changed = before != nullptr && !ChangedSettings(*before, consumer).empty();
  }

  UnprovenDeliveries Unproven() const {
    const std::strong_ordering of_filtered = CompareFilteredDeliveries();
    UnprovenDeliveries unproven;
    Sequences implausible;
    for (const DeliveryCount& it : counts_) {
      const uint64_t due = it.known + UnknownIn(it.passed);
      // The consumer of a hot copy can lag behind the messages that its stream has removed.
      const bool is_exact =
          it.deliveries == due ||
          (it.filters.empty() ? it.deliveries == it.passed.size() : std::is_eq(of_filtered));
      const bool has_enough =
          it.deliveries >= due || (!it.filters.empty() && std::is_gteq(of_filtered));
      const bool is_proven =
          (is_exact || (has_enough && it.is_unmoved)) && !it.is_changed && !it.has_one_attempt;
      const Sequences own = it.dead_letters.With(is_proven ? Sequences() : it.at_stake);
      if (!own.empty()) unproven.passed[it.name] = own;
      unproven.plausible = unproven.plausible.With(own);
      implausible = implausible.With(has_enough && !it.is_changed ? it.dead_letters : own);
    }
    // Only a queue removes a message because it was finished.
    unproven.plausible =
        retention_ == Retention::kLimits ? Sequences() : unproven.plausible.Without(implausible);
    return unproven;
  }

 private:
  void Note(const stores::FoundMessage& message) {
    all_.Add(message.sequence);
    by_subject_[message.subject].Add(message.sequence);
  }

  // Counts the messages that came after the older copy and have left no record in the later one.
  uint64_t UnknownIn(SequenceRange range) const {
    range.first = std::max(range.first, end_ + 1);
    range.last = std::min(range.last, later_.contents.last.sequence);
    return range.size() - all_.Within(range).size();
  }

  // The subjects of unknown messages are lost. But if no two consumers can share a message, each
  // must account for one delivery among them all. This compares the deliveries with that number.
  std::strong_ordering CompareFilteredDeliveries() const {
    uint64_t surplus = 0;
    SequenceRange passed{0, 0};
    for (const DeliveryCount& it : counts_) {
      if (it.filters.empty()) continue;
      if (it.deliveries < it.known) return std::strong_ordering::less;
      surplus += it.deliveries - it.known;
      passed.last = std::max(passed.last, it.passed.last);
    }
    if (surplus > 0 && retention_ != Retention::kWorkQueue && DoFiltersOverlap())
      return std::strong_ordering::less;
    return surplus <=> UnknownIn(passed);
  }

  bool DoFiltersOverlap() const {
    std::vector<std::string_view> seen;
    for (const DeliveryCount& count : counts_) {
      for (const std::string& filter : count.filters) {
        if (std::ranges::any_of(seen, [&](auto it) { return nats::SubjectsOverlap(it, filter); }))
          return true;
        seen.emplace_back(filter);
      }
    }
    return false;
  }

  const StreamCopy& later_;
  const Retention retention_;
  const uint64_t end_;  // Of the older copy.
  const Sequences lacking_;
  Sequences all_;  // The messages of the older copy, and the later records of the other one.
  BySubject by_subject_;
  std::vector<DeliveryCount> counts_;
};

}  // namespace

UnprovenDeliveries CountDeliveries(const StreamCopy* older, const StreamCopy& later,
                                   const OlderConsumer& older_consumer) {
  if (later.files.consumers.empty()) return {};
  const Retention retention = stores::jetstream::RulesOf(later.files.meta.json).retention;
  const uint64_t end = older != nullptr ? older->contents.last.sequence : 0;
  Sequences lacking = later.contents.recorded.Within({end + 1, UINT64_MAX});
  if (older != nullptr) lacking = lacking.With(older->contents.held);
  lacking = lacking.Without(later.contents.held).Within({0, later.contents.last.sequence});
  if (lacking.empty()) return {};
  DeliveryAudit audit(older, later, retention, std::move(lacking));
  for (const ConsumerFiles& consumer : later.files.consumers) {
    const ConsumerFiles* before = older != nullptr ? older_consumer(consumer.name) : nullptr;
    // A new consumer of an interest stream begins after what the others have finished with.
    const bool reads_all =
        nats::ConsumerSettings(consumer.meta.json).deliver_policy() == nats::DeliverPolicy::kAll &&
        (retention != Retention::kInterest || older == nullptr);
    if (consumer.state && (before != nullptr || reads_all)) audit.Add(consumer, before);
  }
  return audit.Unproven();
}

Sequences GivenUp(const StreamCopy& older, const ConsumerFiles& consumer,
                  const ConsumerFiles* changed) {
  Sequences owed = OwedTo(consumer, ViewOf(older));
  if (changed == nullptr || nats::ConsumerSettings(changed->meta.json).max_deliveries() !=
                                nats::ConsumerSettings(consumer.meta.json).max_deliveries())
    return owed;
  ConsumerFiles refiltered = consumer;
  refiltered.meta.json = changed->meta.json;
  return owed.Without(OwedTo(refiltered, ViewOf(older)));
}

}  // namespace atrest::rescue
