// Raft entries, operations and configurations that a test makes, read back; and what is none.
#include "harness/stores/raftlog/raft_records.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "harness/stores/raftlog/operation_details.h"
#include "harness/stores/raftlog/testing/doctored_node.h"

namespace atrest::stores {
namespace {

using testing::IsEmpty;
using testing::SizeIs;

TEST(RaftRecordsTest, EntriesOfAllSizes) {
  for (const size_t size : std::vector<size_t>{0, 1, 31, 32, 65535, 65536, 200000}) {
    DoctoredEntry made;
    made.index = 1 + size * size;
    made.term = size;
    made.data = Bytes(size, 'd');
    Bytes bytes = made.Encoded();
    const auto entry = ReadRaftEntry(bytes);
    ASSERT_TRUE(entry.has_value()) << size;
    EXPECT_EQ(entry->index, made.index);
    EXPECT_EQ(entry->term, made.term);
    EXPECT_EQ(entry->type, EntryType::kCommand);
    EXPECT_EQ(entry->data.size(), size);
    EXPECT_EQ(entry->size, bytes.size());
    EXPECT_EQ(entry->at, made.at);
  }
}

TEST(RaftRecordsTest, TimesInEveryForm) {
  const Bytes made = DoctoredEntry().Encoded();
  const size_t begin = 12;  // behind the first name
  const auto with = [&](const std::string& hex) {
    Bytes bytes(made.begin(), made.begin() + begin);
    Append(bytes, *FromHex(hex));
    Append(bytes, ByteView(made).subspan(begin + 9));
    return ReadRaftEntry(bytes);
  };
  EXPECT_EQ(with("c0")->at, std::nullopt);
  EXPECT_EQ(with("a400000007")->at, (EntryTime{7, 0}));
  EXPECT_EQ(with("a8db3809bc6b01f1bb")->at, (EntryTime{1795289531, 919470703}));
  EXPECT_EQ(with("ac00000005ffffffffffffffff")->at, (EntryTime{-1, 5}));
  EXPECT_EQ(with("d6ff00000007").value().at, (EntryTime{7, 0}));
  EXPECT_EQ(with("af010000000e7791f70700000005ffff").value().at, (EntryTime{7, 5}));
  EXPECT_EQ(with("b0020000000e7791f70700000005003c01").value().at, (EntryTime{7, 5}));
  EXPECT_EQ(with("af01000000000000000000000000ffff").value().at, std::nullopt);
  EXPECT_EQ(with("af030000000e7791f70700000005ffff"), std::nullopt);
  EXPECT_EQ(with("a3000000"), std::nullopt);
  EXPECT_EQ(with("ac3b9aca00ffffffffffffffff"), std::nullopt);
}

TEST(RaftRecordsTest, FieldsAreMatchedByName) {
  const std::string data = "\244Data\241d";
  const std::string rest = "\245Index\7\244Term\2\244Type\1";
  const auto describe = [](const std::string& text) -> std::string {
    const auto entry = ReadRaftEntry(AsBytes(text));
    if (!entry) return "damaged";
    EXPECT_EQ(entry->size, text.size());
    EXPECT_THAT(FindRaftEntries(AsBytes("\204\205" + text + text)), SizeIs(2));
    return std::to_string(entry->index) + std::string(AsText(entry->data)) +
           (entry->has_extensions ? " and more" : "");
  };
  EXPECT_EQ(describe("\204" + data + rest), "7d");
  EXPECT_EQ(describe("\205" + data + "\252Extensions\300" + rest), "7d");
  EXPECT_EQ(describe("\204" + rest + "\244Data\304\1d"), "7d");
  EXPECT_EQ(describe("\205" + data + "\243New\222\201\1\303\315ab" + rest), "7d and more");
  EXPECT_EQ(describe("\205\244Data\246secret" + data + rest), "7d and more");
  EXPECT_EQ(describe("\205" + data + rest + "\243New\335\377\377\377\377"), "damaged");
  EXPECT_EQ(describe("\205" + data + rest + "\244Term\320\377"), "damaged");
  EXPECT_EQ(describe("\204\244Dbta\241d" + rest), "damaged");
  EXPECT_EQ(describe("\205" + data + rest), "damaged");
}

TEST(RaftRecordsTest, EntriesAreFoundAnywhere) {
  DoctoredEntry made;
  Bytes bytes = ToBytes(
      "\x86\xaa"
      "AppendedAt and then something else");
  made.index = 7;
  Append(bytes, made.Encoded());
  made.index = 8;
  Append(bytes, made.Encoded());
  const auto found = FindRaftEntries(bytes);
  ASSERT_THAT(found, SizeIs(2));
  EXPECT_EQ(found[0].entry.index, 7U);
  EXPECT_EQ(found[1].entry.index, 8U);
  EXPECT_EQ(bytes[found[1].offset], 0x86);
  bytes.pop_back();
  EXPECT_THAT(FindRaftEntries(bytes), SizeIs(1));
}

TEST(RaftRecordsTest, Operations) {
  const Bytes publish = PublishOperation({{1, "foo", "one", 11}, {2, "foo", "two", 12}}, 4);
  const auto operation = ReadOperation(publish);
  ASSERT_TRUE(operation.has_value());
  EXPECT_EQ(operation->operation, Operation::kPublish);
  EXPECT_EQ(operation->channel_id, 4U);
  ASSERT_THAT(operation->messages, SizeIs(2));
  EXPECT_EQ(operation->messages[1].sequence, 2U);
  EXPECT_EQ(operation->messages[1].channel, "foo");
  EXPECT_EQ(AsText(operation->messages[1].payload), "two");
  EXPECT_EQ(operation->messages[1].timestamp, 12);
  const auto disconnect = ReadOperation(*FromHex("080742040a026d65"));
  ASSERT_TRUE(disconnect.has_value());
  EXPECT_EQ(disconnect->operation, Operation::kDisconnect);
  EXPECT_THAT(disconnect->messages, IsEmpty());
}

// What DetailsOf gives, of what is not empty: the numbers are those of the fields.
std::string DetailsText(const std::string& hex) {
  const auto found = DetailsOf(FromHex(hex).value());
  if (!found) return "none";
  std::string text = found->type;
  for (const std::string& one : {found->channel, found->client_id, found->inbox, found->ack_inbox,
                                 found->queue_group, found->durable_name}) {
    text += one.empty() ? " -" : " " + one;
  }
  text += " " + std::to_string(found->channel_id) + " " + std::to_string(found->subscription_id);
  for (const auto& numbers : {found->sequences, found->payload_sizes, found->sent, found->acked}) {
    text += " [";
    for (const uint64_t number : numbers) text += std::to_string(number) + ",";
    text += "]";
  }
  return text;
}

TEST(RaftRecordsTest, EachTypeOfOperationHasItsDetails) {
  const std::string no_lists = " [] [] [] []";
  const std::pair<const char*, std::string> cases[] = {
      {"120d0a0b08021203666f6f220268695004", "Publish foo - - - - - 4 0 [2,] [2,] [] []"},
      {"08011a160a0f0a01631201661a01712201693a01641201611809",
       "Subscribe f c i a q d 0 9" + no_lists},
      {"0802220c0a01631201661a0169220164", "RemoveSubscription f c i - - d 0 0" + no_lists},
      {"0803220c0a01631201661a0169220164", "CloseSubscription f c i - - d 0 0" + no_lists},
      {"08042a0f0a01661201611a03ac020522020701",
       "SendAndAck f - - a - - 0 0 [] [] [5,300,] [1,7,]"},
      {"08042a050a01661a0180", "none"},
      {"08063a080a060a0163120169", "Connect - c i - - - 0 0" + no_lists},
      {"080742030a0163", "Disconnect - c - - - - 0 0" + no_lists},
      {"08084a01665004", "DeleteChannel f - - - - - 4 0" + no_lists},
      {"0805", "5 - - - - - - 0 0" + no_lists},
      {"0a00", "none"}};
  for (const auto& [hex, expected] : cases) EXPECT_EQ(DetailsText(hex), expected) << hex;
  EXPECT_EQ(ReadOperation(*FromHex("08084a01665004"))->deleted, "f");
  EXPECT_EQ(NameOf(EntryType{9}) + TypeName(EntryType{9}) + TypeName(EntryType::kNoop),
            "type 99Noop");
}

TEST(RaftRecordsTest, SealedDataIsNoOperation) {
  EXPECT_EQ(ReadOperation(*FromHex("01f17746ac0000000000000002")), std::nullopt);
  EXPECT_EQ(ReadOperation(*FromHex("02f17746ac0000000000000002")), std::nullopt);
}

TEST(RaftRecordsTest, WhatASnapshotHolds) {
  const auto state = ReadSnapshotState(*FromHex("11000000120f0a03666f6f22080a02080712020305"));
  ASSERT_TRUE(state.has_value());
  const Subscription& subscription = state->channels.at(0).subscriptions.at(0);
  EXPECT_EQ(subscription.state.id, 7U);
  EXPECT_EQ(subscription.pending, (std::set<uint64_t>{3, 5}));
  const auto odd = ReadSnapshotState(*FromHex("0d0000000a050a016338011a0200012001"));
  ASSERT_TRUE(odd.has_value());
  EXPECT_EQ(odd->oddities,
            (std::vector<std::string>{"a snapshot with field 4", "a client with field 7",
                                      "padding of other bytes than zeros"}));
  for (const char* hex : {"020000000801", "0900000012070a03666f6f2001"}) {
    EXPECT_FALSE(ReadSnapshotState(*FromHex(hex)).has_value()) << hex;
  }
}

TEST(RaftRecordsTest, AConfigurationIsASetOfServers) {
  const Bytes first = Configuration({"a", "b"});
  const Bytes second = Configuration({"b", "a"});
  EXPECT_FALSE(Equal(first, second));
  EXPECT_EQ(ReadConfiguration(first), ReadConfiguration(second));
  EXPECT_THAT(ReadConfiguration(first).value(), SizeIs(2));
  EXPECT_NE(ReadConfiguration(first), ReadConfiguration(Configuration({"a", "c"})));
  EXPECT_EQ(ReadConfiguration(ByteView(first).first(first.size() - 1)), std::nullopt);
}

}  // namespace
}  // namespace atrest::stores
