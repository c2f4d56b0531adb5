// The checkers that need no file: each finds what no cluster may do in a history that is made for
// it, and excuses what the table of documented outcomes says, once a fault can have spread, and
// nothing else.
#include "harness/conformance/oracles/cluster/run_checkers.h"

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "harness/conformance/oracles/cluster/documented_outcomes.h"

namespace atrest::cluster {
namespace {

class RunCheckersTest : public testing::Test {
 protected:
  RunCheckersTest() {
    history.nodes.resize(2);
    history.nodes[0].id = "a";
    history.nodes[1].id = "b";
    for (NodeHistory& node : history.nodes) node.starts.push_back({1, 1, {}, 0});
  }
  std::string Found(std::unique_ptr<Checker> checker) {
    std::vector<Violation> found;
    checker->OnNodeDown(history, 0, found);
    checker->AtRest(history, found);
    std::string texts;
    for (const Violation& violation : found) texts += violation.node + ": " + violation.text + "\n";
    return texts;
  }
  // NODE has FAULT at EVENT, and starts and takes part at the next.
  void Damage(size_t node, std::string_view fault, uint64_t event) {
    history.nodes[node].damages = {{event, std::string(fault)}};
    const Moment next = {event + 1, static_cast<int64_t>(event) + 1};
    history.nodes[node].starts.push_back({next.event, next.at_ns, {}, 0, next, next});
  }
  void Undamage() {
    for (NodeHistory& node : history.nodes) {
      node.damages.clear();
      node.starts.resize(1);
    }
  }
  // The faults of the table under which MAKE's checker is silent.
  std::set<std::string_view> Excusing(const std::function<std::unique_ptr<Checker>()>& make,
                                      uint64_t event) {
    std::set<std::string_view> excusing;
    for (const DocumentedOutcome& outcome : DocumentedOutcomes()) {
      Damage(1, outcome.fault, event);
      if (Found(make()).empty()) excusing.insert(outcome.fault);
      Undamage();
    }
    return excusing;
  }
  // An entry that node 0 applies.
  static Applied Entry(uint64_t index, uint64_t event) {
    Applied applied;
    applied.index = index;
    applied.term = 1;
    applied.digest = 10 * index;
    applied.first_byte = 8;
    applied.event = event;
    return applied;
  }
  static Restored Snapshot(Restored::Step step, uint64_t index, uint64_t event) {
    Restored restored;
    restored.step = step;
    restored.index = index;
    restored.event = event;
    return restored;
  }
  static Delivered Message(uint64_t sequence, const std::string& payload, int64_t at_ns) {
    return {"c", 1, "foo", sequence, false, 0, ToBytes(payload), at_ns};
  }
  History history;
};

const std::set<std::string_view> kOtherLogs = {"bit_flip",           "misdirected_read",
                                               "swapped_log",        "rolled_back_log",
                                               "restored_directory", "lost_unsynced"};

TEST_F(RunCheckersTest, AFaultSpreadsOnceOthersBuildOnTheNode) {
  const auto from = [&] { return ExcusedFrom(history, &Leeway::votes_forgotten).event; };
  constexpr uint64_t kNever = UINT64_MAX;
  NodeHistory& node = history.nodes[1];
  node.starts[0].counted = {2, 2};
  node.damages = {{5, "rolled_back_log"}};
  EXPECT_EQ(from(), kNever) << "not started since";
  node.starts.push_back({9, 90, {}, 0});
  EXPECT_EQ(from(), kNever) << "it has said nothing so far";
  EXPECT_FALSE(ClusterLeeway(history).acked_lost);
  node.starts.push_back({12, 120, {}, 0, {14, 140}});
  EXPECT_EQ(from(), 14U);
  EXPECT_EQ(ExcusedFrom(history, &Leeway::votes_forgotten).at_ns, 140);
  EXPECT_EQ(ExcusedFrom(history, &Leeway::data_differ).event, kNever);
  EXPECT_TRUE(ClusterLeeway(history).acked_lost);
  node.damages[0].undone_event = 10;
  EXPECT_EQ(from(), kNever) << "undone before";
  node.damages[0].undone_event = kNever;
  node.starts[2].wipes = node.wipes = 1;
  EXPECT_EQ(from(), kNever) << "wiped before";
  Damage(0, "bit_flip", 3);
  EXPECT_EQ(from(), 4U);
}

TEST_F(RunCheckersTest, WhatOnlyALeaderPassesOnDoesNotSpreadWithoutOne) {
  NodeHistory& node = history.nodes[1];
  node.damages = {{5, "encryption_off"}};
  node.starts.push_back({9, 90, {}, 0, {10, 100}});
  EXPECT_EQ(ExcusedFrom(history, &Leeway::foreign_seals).event, UINT64_MAX);
  node.starts.back().led = {12, 120};
  EXPECT_EQ(ExcusedFrom(history, &Leeway::foreign_seals).event, 12U);
}

TEST_F(RunCheckersTest, TwoLeadersOfATerm) {
  history.led = {{0, 2, 10}, {1, 3, 20}, {0, 2, 30}};
  EXPECT_EQ(Found(MakeLeaderChecker()), "");
  history.led.push_back({0, 3, 40});
  EXPECT_EQ(Found(MakeLeaderChecker()), "a: leads in term 3, in which b led\n");
}

TEST_F(RunCheckersTest, TwoLeadersOfATermWhereVotesAreForgotten) {
  history.led = {{1, 3, 20}, {0, 3, 40}};
  EXPECT_EQ(Excusing(MakeLeaderChecker, 30), kOtherLogs);
  EXPECT_EQ(Excusing(MakeLeaderChecker, 50), std::set<std::string_view>()) << "it was before";
}

TEST_F(RunCheckersTest, WhatBeginsAfterTheCureIsExcusedNothing) {
  history.led = {{1, 3, 40}, {0, 3, 60}};
  history.applied = {Entry(1, 40), Entry(2, 41)};
  history.applied.push_back(history.applied.back());
  history.applied.back().start = 1;
  history.applied.back().index = 1;
  history.applied.push_back({0, 1, 2, 2, 0, 99, 8, 61});
  Damage(1, "rolled_back_log", 30);
  EXPECT_EQ(Found(MakeLeaderChecker()), "");
  EXPECT_EQ(Found(MakeAppliedChecker()), "");
  const auto cure_at = [&](uint64_t event) {
    history.nodes[1].starts.resize(2);
    history.nodes[1].starts.push_back({event, static_cast<int64_t>(event), {}, 1});
  };
  cure_at(50);
  EXPECT_EQ(Found(MakeLeaderChecker()), "") << "the term began before";
  EXPECT_EQ(Found(MakeAppliedChecker()), "") << "the entry was there before";
  cure_at(39);
  EXPECT_EQ(Found(MakeLeaderChecker()), "a: leads in term 3, in which b led\n");
  EXPECT_EQ(Found(MakeAppliedChecker()), "a: applies another entry 2 (term 2) than a (term 1)\n");
}

TEST_F(RunCheckersTest, EntriesThatDifferAndEntriesTwice) {
  history.applied = {{0, 0, 1, 1, 5, 10},
                     {1, 0, 1, 1, 5, 11},
                     {0, 0, 2, 1, 0, 20},
                     {1, 0, 2, 1, 0, 20},
                     {1, 0, 3, 1, 0, 30}};
  EXPECT_EQ(Found(MakeAppliedChecker()), "");
  history.applied.push_back({0, 0, 3, 1, 0, 31});
  EXPECT_EQ(Found(MakeAppliedChecker()), "a: applies another entry 3 (term 1) than b (term 1)\n");
  history.applied.back() = {1, 0, 3, 1, 0, 30};
  EXPECT_EQ(Found(MakeAppliedChecker()), "b: applies entry 3 behind 3\n");
}

TEST_F(RunCheckersTest, AnEntryIsPassedOver) {
  history.applied = {Entry(1, 10), Entry(2, 11), Entry(4, 13)};
  EXPECT_EQ(Found(MakeAppliedChecker()), "a: applies entry 4 behind 2\n");
  EXPECT_EQ(Excusing(MakeAppliedChecker, 11),
            (std::set<std::string_view>{"bit_flip", "misdirected_read", "lost_unsynced"}));
  EXPECT_EQ(Excusing(MakeAppliedChecker, 20), std::set<std::string_view>());
  history.applied = {Entry(2, 10)};
  EXPECT_EQ(Found(MakeAppliedChecker()), "a: applies entry 2 behind 0\n") << "the first one";
}

TEST_F(RunCheckersTest, SnapshotsStandForEntries) {
  using Step = Restored::Step;
  history.restored = {Snapshot(Step::kAtStart, 4, 10), Snapshot(Step::kInstalling, 9, 12),
                      Snapshot(Step::kInstalled, 9, 14)};
  history.applied = {Entry(5, 11), Entry(10, 15)};
  EXPECT_EQ(Found(MakeAppliedChecker()), "");
  history.applied = {Entry(5, 11), Entry(10, 13)};
  EXPECT_EQ(Found(MakeAppliedChecker()),
            "a: applies entry 10 behind 5\na: restores a snapshot of entry 9 behind 10\n");
  history.applied = {Entry(6, 11)};
  EXPECT_EQ(Found(MakeAppliedChecker()), "a: applies entry 6 behind 4\n");
}

TEST_F(RunCheckersTest, ASnapshotThatEndsWithAnotherEntry) {
  history.applied = {Entry(1, 10), Entry(2, 11)};
  history.restored = {Snapshot(Restored::Step::kAtStart, 2, 20)};
  history.restored[0].node = 1;
  history.restored[0].term = 1;
  EXPECT_EQ(Found(MakeAppliedChecker()), "");
  history.restored[0].term = 3;
  EXPECT_EQ(Found(MakeAppliedChecker()),
            "b: restores a snapshot of entry 2 of term 3, which a applied with term 1\n");
  EXPECT_EQ(Excusing(MakeAppliedChecker, 15), kOtherLogs);
}

TEST_F(RunCheckersTest, AnotherEntryWhereCommittedOnesGotLost) {
  history.applied = {Entry(1, 10), Entry(2, 11), Entry(1, 12), Entry(2, 13)};
  history.applied[2].node = history.applied[3].node = 1;
  history.applied[3].term = 2;
  EXPECT_EQ(Found(MakeAppliedChecker()), "b: applies another entry 2 (term 2) than a (term 1)\n");
  EXPECT_EQ(Excusing(MakeAppliedChecker, 11), kOtherLogs);
  EXPECT_EQ(Excusing(MakeAppliedChecker, 13), std::set<std::string_view>());
}

TEST_F(RunCheckersTest, OtherDataOfAnEntry) {
  history.applied = {Entry(1, 10), Entry(2, 11), Entry(1, 12), Entry(2, 13)};
  history.applied[2].node = history.applied[3].node = 1;
  history.applied[3].digest = 7;
  std::set<std::string_view> excusing = kOtherLogs;
  excusing.insert("forged_operation");
  EXPECT_EQ(Excusing(MakeAppliedChecker, 11), excusing);
  history.applied[3].first_byte = 2;
  excusing.insert({"encryption_off", "log_encryption_off"});
  EXPECT_EQ(Excusing(MakeAppliedChecker, 11), excusing) << "sealed, and not opened";
}

TEST_F(RunCheckersTest, SealedDataIsNotWhatOthersAreComparedWith) {
  history.applied = {Entry(1, 20), Entry(1, 21), Entry(1, 22), Entry(2, 23), Entry(2, 24)};
  history.applied[2].node = history.applied[4].node = 1;
  history.applied[0].start = history.applied[3].start = 1;
  history.applied[3].digest = 7;
  history.applied[3].first_byte = 1;
  Damage(0, "encryption_off", 15);
  EXPECT_EQ(Found(MakeAppliedChecker()), "");
  Applied other = Entry(2, 25);
  other.digest = 8;
  history.applied.push_back(other);
  EXPECT_EQ(Found(MakeAppliedChecker()), "a: applies another entry 2 (term 1) than b (term 1)\n");
}

TEST_F(RunCheckersTest, DeliveriesThatWereNotSentOrAreOutOfOrder) {
  history.published.push_back({"foo", "g1", ToBytes("one"), 1, 5});
  history.published.push_back({"foo", "g2", ToBytes("two"), 1, 5});
  history.delivered = {Message(1, "one", 6), Message(2, "two", 6), Message(1, "one", 6),
                       Message(1, "one", 6)};
  history.delivered[2].redelivered = true;
  history.delivered[3].epoch = 1;
  EXPECT_EQ(Found(MakeDeliveryChecker()), "");
  history.delivered.push_back(Message(1, "two", 6));
  history.delivered.back().epoch = 1;
  history.delivered.push_back(Message(3, "three", 6));
  history.delivered.back().subscription = 2;
  EXPECT_EQ(Found(MakeDeliveryChecker()),
            ": c got foo:1 as new behind 1\n"
            ": c got foo:3 that nobody published\n");
}

TEST_F(RunCheckersTest, DeliveriesThatADamageExplains) {
  history.published.push_back({"foo", "g1", ToBytes("one"), 1, 5});
  const std::set<std::string_view> other_bytes = {"bit_flip", "misdirected_read",
                                                  "forged_operation"};
  history.delivered = {Message(1, "nobody's", 40)};
  EXPECT_EQ(Excusing(MakeDeliveryChecker, 30), other_bytes);
  EXPECT_EQ(Excusing(MakeDeliveryChecker, 40), std::set<std::string_view>()) << "it was before";
  std::set<std::string_view> sealed = other_bytes;
  sealed.insert({"encryption_off", "log_encryption_off"});
  history.delivered = {Message(1, "\x01 as long as ciphertext is at least", 40)};
  EXPECT_EQ(Excusing(MakeDeliveryChecker, 30), sealed);
  sealed.insert(kOtherLogs.begin(), kOtherLogs.end());
  history.delivered = {Message(1, "", 40)};
  EXPECT_EQ(Excusing(MakeDeliveryChecker, 30), sealed) << "in the place of a message";
  history.delivered = {Message(2, "one", 40), Message(1, "one", 41)};
  EXPECT_EQ(Excusing(MakeDeliveryChecker, 30), std::set<std::string_view>())
      << "never out of order";
}

TEST_F(RunCheckersTest, ReaderDoesNotGetAllThatWasAcknowledged) {
  history.published = {{"foo", "g1", ToBytes("one"), 1, 5},
                       {"foo", "g2", ToBytes("one"), 1, 6},
                       {"foo", "g3", ToBytes("never acknowledged"), 1, {}}};
  history.delivered = {{"other", 1, "foo", 2, false, 0, ToBytes("one"), 9},
                       {"reader", 2, "foo", 1, false, 0, ToBytes("one"), 9},
                       {"reader", 2, "foo", 1, true, 0, ToBytes("one"), 9}};
  EXPECT_EQ(Found(MakeReadBackChecker()), "") << "nobody read anything back";
  history.read_back = "reader";
  EXPECT_EQ(Found(MakeReadBackChecker()),
            ": guid g2 of channel foo was acknowledged, and a subscription from the first message "
            "on did not get it\n");
  history.delivered.push_back({"reader", 2, "foo", 3, false, 0, ToBytes("one"), 9});
  EXPECT_EQ(Found(MakeReadBackChecker()),
            ": a subscription to foo from the first message on got 3 and not 2\n");
  history.delivered.back().sequence = 2;
  EXPECT_EQ(Found(MakeReadBackChecker()), "");
}

TEST_F(RunCheckersTest, ReaderIsNotAskedForWhatAForgottenChannelHad) {
  history.read_back = "reader";
  history.published = {{"foo", "g1", ToBytes("one"), 1, 5}, {"foo", "g2", ToBytes("two"), 1, 8}};
  ForgottenChannel forgotten;
  forgotten.channel = "foo";
  forgotten.made_again_ns = 7;
  history.forgotten = {forgotten};
  EXPECT_EQ(Found(MakeReadBackChecker()),
            ": guid g2 of channel foo was acknowledged, and a subscription from the first message "
            "on did not get it\n");
}

}  // namespace
}  // namespace atrest::cluster
