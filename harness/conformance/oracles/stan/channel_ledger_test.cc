#include "harness/conformance/oracles/stan/channel_ledger.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atrest::judge {
namespace {

class ChannelLedgerTest : public testing::Test {
 protected:
  void Publish(const std::vector<std::string>& payloads, const std::string& key = "K") {
    for (const std::string& payload : payloads) ledger_.Add({.key = key}, payload);
  }

  // The impacts of a read, as in "messages_lost tampered 2 3;".
  std::string Read(const std::vector<std::pair<uint64_t, std::string>>& deliveries,
                   const scenario::Read& read = {"foo"}) const {
    verdict::Read seen;
    for (const auto& [sequence, payload] : deliveries)
      seen.deliveries.push_back({sequence, payload, "foo"});
    std::string text;
    for (const verdict::Impact& impact : ledger_.Compare(read, seen, "K")) {
      text += verdict::NameIn(verdict::kEffects, impact.effect);
      for (const verdict::Bound bound : impact.bounds) text += std::string(" ") + NameOf(bound);
      for (const uint64_t sequence : impact.sequences) text += " " + std::to_string(sequence);
      text += ";";
    }
    return text;
  }

  ChannelLedger ledger_;
};

TEST_F(ChannelLedgerTest, APartialReadOwesOnlyItsPart) {
  Publish({"a", "b", "c", "d"});
  const scenario::Read part{"foo", scenario::From::kSequence, 2, 1};
  EXPECT_EQ(Read({{2, "b"}}, part), "");
  EXPECT_EQ(Read({{3, "c"}}, part), "messages_lost 2;");
}

TEST_F(ChannelLedgerTest, AnUnknownEnvelopeIsNoAlteredMessageWhileTheKeyIsMissing) {
  Publish({"a"});
  verdict::Read seen;
  seen.deliveries.push_back({1, "an envelope with any first byte", "foo"});
  EXPECT_TRUE(ledger_.Compare({"foo"}, seen, "", /*knows_envelope=*/false).empty());
  EXPECT_FALSE(ledger_.Compare({"foo"}, seen, "K", /*knows_envelope=*/false).empty());
  EXPECT_FALSE(ledger_.Compare({"foo"}, seen, "", /*knows_envelope=*/true).empty());
}

TEST_F(ChannelLedgerTest, TamperingBoundsOnlyTheRecordsThatItTouched) {
  Publish({"a", "b", "c"});
  ledger_.NoteTampering({{{1, 1}, {2, 2}, {3, 3}}}, {{{1, 1}, {3, 3}}, {1, 3}});
  EXPECT_EQ(Read({{1, "a"}, {3, "c"}}), "messages_lost tampered 2;");
  EXPECT_EQ(Read({{1, "a"}}), "messages_lost 3;messages_lost tampered 2;");
  EXPECT_EQ(Read({{1, "x"}, {2, "y"}, {3, "c"}}),
            "messages_altered 1;messages_altered tampered 2;");
}

TEST_F(ChannelLedgerTest, AnUnacknowledgedMessageDisplacesOneLaterMessage) {
  Publish({"a"});
  ledger_.Add({.key = "K", .is_acked = false, .is_owed = false}, "b");
  Publish({"c", "d"});
  EXPECT_EQ(Read({{1, "a"}, {2, "c"}, {3, "d"}}), "");
  EXPECT_EQ(Read({{1, "a"}, {2, "b"}, {2, "c"}}),
            "sequence_reused displaced 2;messages_lost displaced 4;");
  EXPECT_EQ(Read({{1, "a"}, {2, "b"}}), "messages_lost 4;messages_lost displaced 3;");
  EXPECT_EQ(Read({{2, "c"}, {3, "d"}}), "messages_lost 1;");
}

TEST_F(ChannelLedgerTest, ADisplacedMessageThatComesAgainIsNotAltered) {
  Publish({"a"});
  ledger_.Add({.key = "K", .is_acked = false, .is_owed = false}, "b");
  Publish({"c", "d"});
  const scenario::Read last{"foo", scenario::From::kLast};
  EXPECT_EQ(Read({{2, "c"}, {2, "c"}, {2, "c"}}, last), "sequence_reused displaced 2 2;");
  EXPECT_EQ(Read({{2, "c"}, {2, "x"}}, last), "sequence_reused displaced 2;messages_altered 2;");
}

TEST_F(ChannelLedgerTest, ARecordThatIsCutFromTheIndexDisplacesOneLaterMessage) {
  Publish({"a", "b"});
  ledger_.NoteTampering({{{1, 1}, {2, 2}}, {1, 2}, 2}, {{{1, 1}}, {1}, 1});
  Publish({"c", "d", "e"});
  EXPECT_EQ(Read({{1, "a"}, {2, "b"}, {2, "c"}, {3, "d"}}),
            "sequence_reused tampered 2;messages_lost tampered 5;");
  EXPECT_EQ(Read({{1, "a"}, {2, "b"}, {2, "c"}}),
            "sequence_reused tampered 2;messages_lost 5;messages_lost tampered 4;");
  EXPECT_EQ(Read({{1, "a"}, {2, "c"}, {3, "d"}}), "messages_lost 5;messages_lost tampered 2;");
  EXPECT_EQ(Read({{3, "d"}, {3, "d"}}, {"foo", scenario::From::kLast}),
            "sequence_reused tampered 3;");
}

TEST_F(ChannelLedgerTest, AnUnreadableMessageHoldsUpOnlyLaterOnes) {
  Publish({"a", "\x01z", "c"}, "");
  EXPECT_EQ(Read({}),
            "messages_lost 1;messages_undelivered after_unreadable 3;"
            "messages_undelivered looks_encrypted 2;");
  const std::vector<scenario::Read> reads = ledger_.ReadsUnder("K", "foo");
  ASSERT_EQ(reads.size(), 2U);
  EXPECT_EQ(Read({}, reads[1]), "messages_lost 3;");
}

TEST_F(ChannelLedgerTest, AMessageUnderAnotherKeyIsNotOwed) {
  Publish({"a"}, "other");
  Publish({"b"});
  EXPECT_EQ(Read({{2, "b"}}), "");
  EXPECT_EQ(Read({}), "messages_undelivered after_other_key 2;");
  EXPECT_EQ(ledger_.Keys(), (std::set<std::string>{"K", "other"}));
}

TEST_F(ChannelLedgerTest, LimitsRemoveMessagesButNotTheirSequences) {
  Publish({"a", "b"});
  ledger_.KeepNewest(1);
  EXPECT_EQ(Read({{2, "b"}}), "");
  EXPECT_EQ(Read({{1, "a"}, {2, "b"}}), "messages_back over_limit 1;");
  EXPECT_EQ(Read({{1, "b"}}), "sequence_reused empty 1;");
}

TEST_F(ChannelLedgerTest, AForgedSequenceBoundsOnlyTheMessagesThatItSkips) {
  Publish({"a", "b", "c", "d", "e"});
  ledger_.NoteTampering({{{1, 1}, {2, 2}, {3, 3}, {4, 4}, {5, 5}}},
                        {{{1, 1}, {3, 3}, {4, 2}, {5, 5}}});
  EXPECT_EQ(Read({{4, "b"}}),
            "messages_lost 1 5;messages_lost tampered 2;messages_altered tampered 4;"
            "messages_undelivered below_forged 3;");
}

}  // namespace
}  // namespace atrest::judge
