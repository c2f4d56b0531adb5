// Who leads: elections, votes, terms, and the lease.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "reference/raft/testing/script_network.h"

namespace atrest::raft {
namespace {

using ::testing::IsEmpty;

constexpr int64_t kMs = kMillisecondNs;

Message VoteRequestFrom(const ServerId& from, uint64_t term, uint64_t index, uint64_t log_term) {
  return {from, "a", term, VoteRequest{index, log_term, false, "tc." + from + ".tc"}};
}

// What the node answers to a request for its vote.
struct Answer {
  bool granted = false;
  uint64_t term = 0;
};
Answer AnswerOf(ScriptNetwork& network, const Message& message) {
  const Message reply = network.Hand(message).at(0);
  return {std::get<VoteReply>(reply.body).granted, reply.term};
}

TEST(RaftElectionTest, OneLeaderAfterAStart) {
  ScriptNetwork network;
  const ServerId leader = network.RunUntilLeader();
  ASSERT_NE(leader, "");
  network.Run(10 * kSecondNs);
  EXPECT_EQ(network.Leader(), leader);
  for (const ServerId& id : network.ids()) {
    EXPECT_EQ(network.raft(id).leader(), leader);
    EXPECT_EQ(network.raft(id).term(), network.raft(leader).term());
  }
  EXPECT_THAT(network.violations(), IsEmpty());
}

TEST(RaftElectionTest, NobodyIsACandidateWithinTheTimeout) {
  ScriptNetwork network;
  network.Run(2 * kSecondNs - 1);
  for (const ServerId& id : network.ids()) EXPECT_EQ(network.raft(id).term(), 1u);
}

// A start takes as long as with real nodes (cluster.md 5: 2.56 s from 2.08 to 3.34). After a loss
// they need 5 to 7 s, since a follower refuses its vote until its own timer has looked.
TEST(RaftElectionTest, ALostLeaderIsReplacedByTheFirstCampaign) {
  std::vector<int64_t> first;
  std::vector<int64_t> next;
  for (uint64_t seed = 1; seed <= 99; ++seed) {
    ScriptNetwork network({.seed = seed * 7919});
    const int64_t start = network.now_ns();
    network.RunUntilLeader();
    first.push_back(network.now_ns() - start);
    network.Run(10 * kSecondNs);
    const int64_t loss = network.now_ns();
    network.Crash(network.Leader());
    network.RunUntilLeader();
    next.push_back(network.now_ns() - loss);
  }
  std::sort(first.begin(), first.end());
  std::sort(next.begin(), next.end());
  EXPECT_NEAR(static_cast<double>(first[49]), 2.4e9, 0.3e9);
  EXPECT_NEAR(static_cast<double>(next[49]), 2.7e9, 0.3e9);
}

TEST(RaftElectionTest, BeforeItsDeadlineATickDoesNothing) {
  ScriptNetwork network;
  ASSERT_TRUE(network.Elect("a"));
  for (int i = 0; i < 100; ++i) {
    for (const ServerId& id : network.ids()) {
      Output output;
      Raft& raft = network.raft(id);
      raft.Tick(raft.deadline_ns() - 1, output);
      EXPECT_TRUE(output.messages.empty() && output.writes.empty() && output.roles.empty());
    }
    network.Run(37 * kMs);
  }
}

TEST(RaftElectionTest, TimeoutsLieBetweenOnceAndTwiceTheOption) {
  std::set<int64_t> seen;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    ScriptNetwork network({.nodes = 1, .seed = seed});
    const int64_t timeout = network.raft("a").deadline_ns() - network.now_ns();
    EXPECT_GE(timeout, 2 * kSecondNs);
    EXPECT_LT(timeout, 4 * kSecondNs);
    seen.insert(timeout);
  }
  EXPECT_GT(seen.size(), 190u);
}

TEST(RaftElectionTest, TheSameSeedTheSameTimes) {
  ScriptNetwork one({.seed = 7});
  ScriptNetwork other({.seed = 7});
  EXPECT_EQ(one.RunUntilLeader(), other.RunUntilLeader());
  EXPECT_EQ(one.now_ns(), other.now_ns());
}

TEST(RaftElectionTest, AClusterOfOneLeadsItselfAndCommits) {
  ScriptNetwork network({.nodes = 1});
  EXPECT_EQ(network.RunUntilLeader(), "a");
  EXPECT_EQ(network.Terms("a"), "1 2");
  EXPECT_EQ(network.Propose("a", "x"), 3u);
  EXPECT_EQ(network.raft("a").commit_index(), 3u);
  EXPECT_EQ(network.node("a").applied, std::vector<std::string>{"x"});
}

TEST(RaftElectionTest, ANodeThatKnowsNobodyWaits) {
  ScriptNetwork network({.nodes = 1, .bootstrap = false});
  network.Run(60 * kSecondNs);
  EXPECT_EQ(network.raft("a").role(), Role::kFollower);
  EXPECT_EQ(network.raft("a").term(), 0u);
  EXPECT_FALSE(network.raft("a").has_state());
}

TEST(RaftElectionTest, ACandidateVotesForItselfFirst) {
  ScriptNetwork network;
  network.TickAtDeadline("a");
  const ScriptDisk& disk = network.node("a").disk;
  EXPECT_EQ(disk.current_term, 2u);
  EXPECT_EQ(disk.last_vote_term, 2u);
  EXPECT_EQ(disk.last_vote_candidate, "tc.a.tc");
  EXPECT_EQ(network.Waiting("a", "b"), 1u);
  EXPECT_EQ(network.Waiting("a", "c"), 1u);
}

TEST(RaftElectionTest, ASplitVoteIsVotedOnAgain) {
  ScriptNetwork network({.nodes = 4});
  network.TickAtDeadline("a");
  network.TickAtDeadline("b");
  // c is for a, d is for b: two votes each of the three that are needed.
  ASSERT_TRUE(network.DeliverNext("a", "c"));
  ASSERT_TRUE(network.DeliverNext("b", "d"));
  network.DeliverAll();
  EXPECT_EQ(network.Leader(), "");
  EXPECT_EQ(network.raft("a").term(), 2u);
  EXPECT_EQ(network.raft("b").term(), 2u);
  EXPECT_NE(network.RunUntilLeader(), "");
  EXPECT_THAT(network.violations(), IsEmpty());
}

TEST(RaftElectionTest, AnotherLeaderAfterALoss) {
  ScriptNetwork network;
  const ServerId first = network.RunUntilLeader();
  const uint64_t term = network.raft(first).term();
  network.Crash(first);
  const ServerId second = network.RunUntilLeader();
  EXPECT_NE(second, "");
  EXPECT_NE(second, first);
  EXPECT_GT(network.raft(second).term(), term);
  network.Restart(first);
  network.Run(5 * kSecondNs);
  EXPECT_EQ(network.Leader(), second);
  EXPECT_EQ(network.raft(first).leader(), second);
  EXPECT_THAT(network.violations(), IsEmpty());
}

TEST(RaftElectionTest, AMinorityElectsNobody) {
  ScriptNetwork network;
  network.Crash("b");
  network.Crash("c");
  network.Run(60 * kSecondNs);
  EXPECT_EQ(network.raft("a").role(), Role::kCandidate);
  EXPECT_GT(network.raft("a").term(), 10u);
}

TEST(RaftElectionTest, AnOlderTermGetsNoVote) {
  ScriptNetwork network;
  ASSERT_TRUE(network.Elect("b"));
  network.Crash("a");
  network.Restart("a");
  const Answer answer = AnswerOf(network, VoteRequestFrom("c", 1, 100, 100));
  EXPECT_FALSE(answer.granted);
  EXPECT_EQ(answer.term, network.raft("b").term());
}

TEST(RaftElectionTest, ALogThatEndsEarlierGetsNoVote) {
  ScriptNetwork network({.nodes = 3});
  ASSERT_TRUE(network.Elect("b"));  // the log ends with entry 2 of term 2
  network.Crash("a");
  network.Restart("a");
  EXPECT_FALSE(AnswerOf(network, VoteRequestFrom("c", 7, 9, 1)).granted);  // longer, but older
  EXPECT_FALSE(AnswerOf(network, VoteRequestFrom("c", 8, 1, 2)).granted);  // shorter
  EXPECT_TRUE(AnswerOf(network, VoteRequestFrom("c", 9, 2, 2)).granted);
  EXPECT_EQ(network.raft("a").term(), 9u);
}

TEST(RaftElectionTest, OneVoteATermAlsoAfterARestart) {
  ScriptNetwork network;
  EXPECT_TRUE(AnswerOf(network, VoteRequestFrom("b", 5, 1, 1)).granted);
  EXPECT_FALSE(AnswerOf(network, VoteRequestFrom("c", 5, 9, 1)).granted);
  network.Crash("a");
  network.Restart("a");
  EXPECT_FALSE(AnswerOf(network, VoteRequestFrom("c", 5, 9, 1)).granted);
  EXPECT_TRUE(AnswerOf(network, VoteRequestFrom("b", 5, 1, 1)).granted) << "asked twice";
  EXPECT_TRUE(AnswerOf(network, VoteRequestFrom("c", 6, 9, 1)).granted);
}

TEST(RaftElectionTest, AVoteIsWrittenBeforeItIsGiven) {
  for (int writes = 0; writes < 3; ++writes) {
    ScriptNetwork network;
    network.CrashAfterWrites("a", writes);
    network.wire().push_back(VoteRequestFrom("b", 5, 1, 1));
    network.Deliver(0);
    EXPECT_FALSE(network.IsUp("a"));
    EXPECT_EQ(network.Waiting("a", "b"), 0u);
    network.Restart("a");
    EXPECT_TRUE(AnswerOf(network, VoteRequestFrom("b", 5, 1, 1)).granted) << writes;
  }
}

TEST(RaftElectionTest, WhoHasALeaderVotesForNobodyElse) {
  ScriptNetwork network;
  ASSERT_TRUE(network.Elect("b"));
  const uint64_t term = network.raft("a").term();
  const Answer answer = AnswerOf(network, VoteRequestFrom("c", term + 5, 100, 100));
  EXPECT_FALSE(answer.granted);
  EXPECT_EQ(network.raft("a").term(), term) << "not even the term is taken over";
  Message transfer = VoteRequestFrom("c", term + 5, 100, 100);
  std::get<VoteRequest>(transfer.body).leadership_transfer = true;
  EXPECT_TRUE(AnswerOf(network, transfer).granted);
}

TEST(RaftElectionTest, ALeaderVotesForNobody) {
  ScriptNetwork network;
  ASSERT_TRUE(network.Elect("a"));
  EXPECT_FALSE(AnswerOf(network, VoteRequestFrom("c", 50, 100, 100)).granted);
  EXPECT_EQ(network.raft("a").role(), Role::kLeader);
}

TEST(RaftElectionTest, AStrangerGetsNoVote) {
  ScriptNetwork network;
  EXPECT_FALSE(AnswerOf(network, VoteRequestFrom("z", 50, 100, 100)).granted);
  EXPECT_EQ(network.raft("a").term(), 1u);
}

TEST(RaftElectionTest, ANodeOfNoClusterVotesForWhoeverAsks) {
  ScriptNetwork network({.nodes = 1, .bootstrap = false});
  EXPECT_TRUE(AnswerOf(network, VoteRequestFrom("z", 3, 1, 1)).granted);
}

TEST(RaftElectionTest, ACandidateGivesWayToALeaderOfItsTerm) {
  ScriptNetwork network;
  network.TickAtDeadline("a");
  network.TickAtDeadline("b");
  ASSERT_TRUE(network.DeliverNext("b", "c"));
  ASSERT_TRUE(network.DeliverNext("c", "b"));
  ASSERT_EQ(network.raft("b").role(), Role::kLeader);
  EXPECT_EQ(network.raft("a").role(), Role::kCandidate);
  network.DeliverAll();
  EXPECT_EQ(network.raft("a").role(), Role::kFollower);
  EXPECT_EQ(network.raft("a").leader(), "b");
  EXPECT_THAT(network.violations(), IsEmpty());
}

TEST(RaftElectionTest, LateAndDoubledVotesDoNotCount) {
  ScriptNetwork network({.nodes = 5});
  network.TickAtDeadline("a");
  ASSERT_TRUE(network.DeliverNext("a", "b"));
  for (size_t i = 0; i < 3; ++i) network.Duplicate(network.wire().size() - 1);
  while (network.DeliverNext("b", "a")) {
  }
  EXPECT_EQ(network.raft("a").role(), Role::kCandidate) << "two votes of five";
  ASSERT_TRUE(network.DeliverNext("a", "c"));
  network.TickAtDeadline("a");  // the next term; what c says is about the one before
  ASSERT_TRUE(network.DeliverNext("c", "a"));
  EXPECT_EQ(network.raft("a").role(), Role::kCandidate);
}

TEST(RaftElectionTest, ALeaderWithoutAMajorityStepsDownWithinTheLease) {
  ScriptNetwork network;
  ASSERT_TRUE(network.Elect("a"));
  network.Run(5 * kSecondNs);
  ASSERT_EQ(network.raft("a").role(), Role::kLeader);
  network.Isolate("a");
  network.Run(1900 * kMs);  // the lease, and as much until it is looked at again
  EXPECT_NE(network.raft("a").role(), Role::kLeader);
  EXPECT_EQ(network.Propose("a", "x"), 0u);
}

TEST(RaftElectionTest, AnotherTermDoesNotWindUpAFollowersTimer) {
  ScriptNetwork network;
  const int64_t deadline = network.raft("a").deadline_ns();
  network.Pass(kSecondNs);
  EXPECT_FALSE(AnswerOf(network, VoteRequestFrom("b", 7, 0, 0)).granted);
  EXPECT_EQ(network.raft("a").term(), 7u);
  EXPECT_EQ(network.raft("a").deadline_ns(), deadline);
}

TEST(RaftElectionTest, ALeaderKeepsTheLeaseWithAMajority) {
  ScriptNetwork network;
  ASSERT_TRUE(network.Elect("a"));
  network.Isolate("c");
  network.Run(30 * kSecondNs);
  EXPECT_EQ(network.raft("a").role(), Role::kLeader);
}

TEST(RaftElectionTest, ALeaderStepsDownBeforeAnotherOneIsElected) {
  ScriptNetwork network;
  ASSERT_TRUE(network.Elect("a"));
  network.Run(3 * kSecondNs);
  network.Isolate("a");
  while (network.raft("a").role() == Role::kLeader) {
    EXPECT_NE(network.raft("b").role(), Role::kLeader);
    EXPECT_NE(network.raft("c").role(), Role::kLeader);
    network.Run(10 * kMs);
  }
  EXPECT_NE(network.RunUntilLeader(), "");
}

// What b sends is lost; what a sends arrives.
TEST(RaftElectionTest, AFollowerThatIsNotHeardDoesNotDisturb) {
  ScriptNetwork network;
  ASSERT_TRUE(network.Elect("a"));
  network.Cut("b", "a");
  network.Cut("b", "c");
  const uint64_t term = network.raft("a").term();
  network.Run(30 * kSecondNs);
  EXPECT_EQ(network.Leader(), "a");
  EXPECT_EQ(network.raft("a").term(), term);
}

// What a sends is lost, but it hears: it is a candidate again and again in ever higher terms, and
// nobody notices until the network is whole. Then its term unseats the leader.
TEST(RaftElectionTest, AFollowerThatDoesNotHearTheLeaderComesBackWithAHigherTerm) {
  ScriptNetwork network;
  ASSERT_TRUE(network.Elect("a"));
  network.Isolate("b");
  const uint64_t term = network.raft("a").term();
  network.Run(30 * kSecondNs);
  EXPECT_EQ(network.raft("a").term(), term);
  const uint64_t higher = network.raft("b").term();
  EXPECT_GT(higher, term + 3);
  network.Heal();
  network.Run(20 * kSecondNs);
  ASSERT_NE(network.Leader(), "");
  EXPECT_GE(network.raft(network.Leader()).term(), higher);
  EXPECT_THAT(network.violations(), IsEmpty());
}

TEST(RaftElectionTest, OnlyALeaderTakesProposals) {
  ScriptNetwork network;
  Output output;
  const Result<uint64_t> refused = network.raft("a").Propose(1, {ToBytes("x")}, output);
  EXPECT_EQ(refused.status().message(), "node is not the leader");
  EXPECT_THAT(output.writes, IsEmpty());
  EXPECT_EQ(network.raft("a").ProposeBarrier(1, output).status().message(),
            "node is not the leader");
}

TEST(RaftElectionTest, RolesAreSaidInOrder) {
  ScriptNetwork network({.nodes = 1});
  Output output;
  Raft& raft = network.raft("a");
  raft.Tick(raft.deadline_ns() - 1, output);
  EXPECT_THAT(output.roles, IsEmpty());
  raft.Tick(raft.deadline_ns(), output);
  EXPECT_THAT(output.roles, ::testing::ElementsAre(Role::kCandidate, Role::kLeader));
  EXPECT_EQ(raft.leader(), "a");
}

// The bucket `conf` was emptied: the terms of the log are not given out a second time.
TEST(RaftElectionTest, TermsGoOnFromTheLog) {
  ScriptNetwork network({.nodes = 1});
  network.RunUntilLeader();
  network.Crash("a");
  network.node("a").disk.current_term = 0;
  network.node("a").disk.last_vote_term = 0;
  network.node("a").disk.last_vote_candidate.reset();
  network.Restart("a");
  network.RunUntilLeader();
  EXPECT_EQ(network.Terms("a"), "1 2 3");
}

}  // namespace
}  // namespace atrest::raft
