// Properties of the merge. Each copy is the store of a server that stopped at some moment of a
// generated history, and is read as the tools read it.
#include "harness/tools/copies/jetstream/merge.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <list>
#include <memory>
#include <utility>

#include "harness/tools/copies/jetstream/settlement.h"
#include "harness/tools/copies/jetstream/testing/stream_history.h"

namespace atrest::rescue {
namespace {

using Moments = std::vector<StreamMoment>;

// What a client finds in the merged stream.
struct MergeOutcome {
  StreamMoment::Numbers messages;
  stores::jetstream::Sequences set_aside;  // The report names these as doubtful.
  stores::jetstream::Sequences diverged;   // And these, which it keeps.
  stores::jetstream::ConsumerState consumer;

  // Whether the consumer would deliver this message if its filter matches.
  bool IsDue(uint64_t sequence) const {
    return sequence > consumer.acknowledged.stream &&
           (sequence > consumer.delivered.stream || consumer.pending.contains(sequence));
  }
};

MergeOutcome MergeMoments(const Moments& moments, bool sets_older_aside = false,
                          Naming naming = Naming::kNone) {
  std::list<stores::MemoryTree> trees;
  std::list<stores::StoreToRead> inputs;
  std::list<ExaminedStore> examined;
  std::vector<StreamCopy*> copies;
  for (const StreamMoment& moment : moments) {
    stores::MemoryTree& tree = trees.emplace_back();
    moment.WriteTo(tree);
    inputs.push_back({tree, tree.List().value()});
    examined.push_back(ExamineStore(inputs.back(), std::to_string(trees.size()), {}).value());
    for (StreamCopy& copy : examined.back().copies) {
      if (!copy.folder.is_raft) copies.push_back(&copy);
    }
  }
  MergedStream merged = MergeCopies(copies, {}, true, naming);
  MergeOutcome outcome;
  SettledDoubts doubts = Conserve(merged, {sets_older_aside, true});
  outcome.set_aside = stores::jetstream::AllIn(doubts.set_aside);
  outcome.diverged = doubts.kept[stores::jetstream::Doubt::kDiverged];
  std::vector<stores::jetstream::ConsumerState> states;
  for (const StreamCopy* copy : merged.copies) {
    copy->contents.held.ForEach([&](uint64_t sequence) { outcome.messages.insert(sequence); });
    for (const auto& consumer : copy->files.consumers) {
      if (consumer.state) states.push_back(*consumer.state);
    }
  }
  outcome.consumer = states.at(0);
  return outcome;
}

// Its constructor and methods draw from RapidCheck's generators.
class GeneratedHistory {
 public:
  GeneratedHistory() {
    Deployment deployment;
    deployment.is_cluster = Draw("cluster", 4) > 0;
    deployment.has_logs = deployment.is_cluster && Draw("logs", 3) > 0;
    deployment.is_work_queue = Draw("work queue", 3) == 2;
    deployment.is_filtered = Draw("filtered", 2) == 1;
    has_logs_ = deployment.has_logs;
    // Only the Raft log shows a reset, and no release has both resets and the defect of 2.9.
    has_resets_ = deployment.has_logs && Draw("resets", 2) == 1;
    may_skip_ = deployment.is_cluster && !has_resets_;
    using enum StreamEvent;
    const auto kind = rc::gen::weightedElement<StreamEvent>({{12, kPublish},
                                                             {10, kDeliver},
                                                             {2, kRedeliver},
                                                             {5, kAck},
                                                             {1, kDelete},
                                                             {1, kPurge},
                                                             {1, kRecreate},
                                                             {4, has_resets_ ? kReset : kDeliver}});
    const auto event = rc::gen::pair(kind, rc::gen::inRange<size_t>(0, 12));
    using Events = std::vector<std::pair<StreamEvent, size_t>>;
    const Events events = *rc::gen::scale(0.4, rc::gen::container<Events>(event)).as("events");
    moments_.emplace_back(deployment);
    for (const auto& [what, choice] : events) {
      moments_.push_back(moments_.back());
      moments_.back().Apply(what, choice);
      has_forgotten_jobs_ |= deployment.is_work_queue && (what == kRecreate || what == kReset);
    }
  }

  const StreamMoment& now() const { return moments_.back(); }
  bool has_logs() const { return has_logs_; }
  bool has_resets() const { return has_resets_; }
  // Whether the only record of some acknowledgements may have gone with the consumer's position.
  bool has_forgotten_jobs() const { return has_forgotten_jobs_; }

  // Adds a copy of any moment at any place in COPIES. Half of them are only slightly stale.
  StreamMoment& AddCopy(Moments& copies) const {
    const size_t span =
        Draw("old", 2) == 1 ? moments_.size() : std::min<size_t>(moments_.size(), 4);
    const StreamMoment& moment = moments_[moments_.size() - 1 - Draw("missed events", span)];
    const auto place = static_cast<ptrdiff_t>(Draw("place", copies.size() + 1));
    return *copies.insert(copies.begin() + place, moment);
  }

  // Adds up to three copies, of which one may have the defect of 2.9.
  void AddCopies(Moments& copies) const {
    for (size_t left = Draw("sound copies", 3); left > 0; --left) AddCopy(copies);
    StreamMoment& last = AddCopy(copies);
    if (may_skip_ && Draw("skips", 3) > 0) last.SkipToEnd();
  }

 private:
  static size_t Draw(const char* what, size_t choices) {
    return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<size_t>(0, choices)).as(what);
  }

  Moments moments_;
  bool has_logs_ = false;
  bool has_resets_ = false;
  bool has_forgotten_jobs_ = false;
  bool may_skip_ = false;
};

RC_GTEST_PROP(MergeOfCopies, NoConsumerPassesAnUndeliveredMessage, ()) {
  const GeneratedHistory history;
  Moments copies = {history.now()};
  history.AddCopies(copies);
  const MergeOutcome merged = MergeMoments(copies);
  for (const uint64_t sequence : history.now().Owed()) {
    RC_ASSERT(merged.IsDue(sequence));
    // Without the logs, what a work queue has skipped cannot be told from what was purged.
    const bool is_in_doubt = !history.has_logs() && merged.set_aside.Contains(sequence);
    RC_ASSERT(is_in_doubt || merged.messages.contains(sequence));
  }
}

TEST(MergeOfCopies, KeepsTheJobsThatADeletedConsumerHasSkippedOnOneNode) {
  StreamMoment now({.is_cluster = true, .has_logs = true, .is_work_queue = true});
  now.Apply(StreamEvent::kPublish, 0);
  now.Apply(StreamEvent::kPublish, 0);
  StreamMoment stale = now;
  stale.SkipToEnd();
  now.Apply(StreamEvent::kRecreate, 0);
  now.Apply(StreamEvent::kDeliver, 0);
  for (const Moments& copies : {Moments{stale, now, now, now}, Moments{now, stale}}) {
    const MergeOutcome merged = MergeMoments(copies);
    EXPECT_EQ(merged.messages, (StreamMoment::Numbers{1, 2}));
    EXPECT_TRUE(merged.IsDue(1) && merged.IsDue(2));
  }
}

StreamMoment ReplicaWithSixMessages() {
  StreamMoment moment({.is_cluster = true, .has_logs = true});
  for (int i = 0; i < 6; ++i) moment.Apply(StreamEvent::kPublish, 0);
  return moment;
}

TEST(MergeOfCopies, AGapThatHasSpreadIsNoRemovalButALoggedDeletionIs) {
  const StreamMoment lagging = ReplicaWithSixMessages();
  StreamMoment damaged = lagging;
  damaged.Apply(StreamEvent::kDelete, 0);
  StreamMoment follower = damaged;
  damaged.CutOff(3, 4);
  follower.DeleteAlone({3, 4});
  for (const Moments& copies : {Moments{damaged, follower, lagging},
                                Moments{damaged, damaged, lagging}, Moments{damaged, follower}})
    EXPECT_EQ(MergeMoments(copies).messages, (StreamMoment::Numbers{2, 3, 4, 5, 6}));
}

TEST(MergeOfCopies, AConsumerReturnsToSkippedJobsOnlyInANamedStream) {
  StreamMoment lagging({.is_cluster = true, .has_logs = true, .is_work_queue = true});
  for (int i = 0; i < 8; ++i) lagging.Apply(StreamEvent::kPublish, 0);
  const auto work = [](StreamMoment& moment, int jobs) {
    for (int i = 0; i < jobs; ++i) {
      moment.Apply(StreamEvent::kDeliver, 0);
      moment.Apply(StreamEvent::kAck, 0);
    }
  };
  work(lagging, 4);
  StreamMoment healthy = lagging;
  work(healthy, 2);
  healthy.CutOff(5, 6);
  EXPECT_EQ(MergeMoments({healthy, healthy, lagging}).messages, (StreamMoment::Numbers{7, 8}));
  StreamMoment damaged = lagging;
  damaged.CutOff(5, 6);
  damaged.Apply(StreamEvent::kDeliver, 0);
  const MergeOutcome unnamed = MergeMoments({damaged, damaged, lagging});
  EXPECT_EQ(unnamed.messages, (StreamMoment::Numbers{7, 8}));
  EXPECT_EQ(unnamed.set_aside, stores::jetstream::Sequences::Of({5, 6}));
  EXPECT_FALSE(unnamed.IsDue(5));
  const MergeOutcome merged = MergeMoments({damaged, damaged, lagging}, false, Naming::kNamed);
  EXPECT_EQ(merged.messages, (StreamMoment::Numbers{5, 6, 7, 8}));
  EXPECT_TRUE(merged.IsDue(5) && merged.IsDue(6));
}

TEST(MergeOfCopies, OfEquallyNewMetadataTheCompleteOneCounts) {
  const auto whole = std::make_shared<stores::jetstream::MetaGroup>();
  const auto damaged = std::make_shared<stores::jetstream::MetaGroup>();
  damaged->log.loss = "an entry is lost";
  EXPECT_EQ(NewestOf({whole, damaged}), whole.get());
  EXPECT_EQ(NewestOf({damaged, whole}), whole.get());
}

RC_GTEST_PROP(MergeOfCopies, TheOrderOfCopiesDoesNotMatter, ()) {
  const GeneratedHistory history;
  Moments copies;
  history.AddCopy(copies);
  history.AddCopies(copies);
  const MergeOutcome first = MergeMoments(copies);
  std::reverse(copies.begin(), copies.end());
  const MergeOutcome second = MergeMoments(copies);
  RC_ASSERT(first.messages == second.messages);
  RC_ASSERT(EncodeConsumerState(first.consumer) == EncodeConsumerState(second.consumer));
}

RC_GTEST_PROP(MergeOfCopies, AStaleCopyAddsOnlyWhatCanBeSetAside, ()) {
  const GeneratedHistory history;
  // After a reset, a single node cannot be told from one with the defect of 2.9. A majority can.
  Moments copies(history.has_resets() ? 2 : 1, history.now());
  for (int added = 0; added <= 2; ++added) {
    if (added > 0) history.AddCopy(copies);
    MergeOutcome merged = MergeMoments(copies, true);
    // Without that record, a finished job cannot be told from one that a replica has lost.
    std::erase_if(merged.messages, [&](uint64_t it) {
      return history.has_forgotten_jobs() && merged.diverged.Contains(it) &&
             !history.now().messages().contains(it);
    });
    RC_ASSERT(merged.messages == history.now().messages());
    StreamMoment::Numbers owed;
    for (const uint64_t sequence : merged.messages) {
      if (merged.IsDue(sequence) && history.now().IsForConsumer(sequence)) owed.insert(sequence);
    }
    RC_ASSERT(owed == history.now().Owed());
  }
}

}  // namespace
}  // namespace atrest::rescue
