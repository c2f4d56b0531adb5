// The records of server.dat, clients.dat and subs.dat: bytes of the real server, and what library
// protobuf makes of the same values.
#include "reference/store/journal.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "reference/base/crc32.h"
#include "reference/wire/store_records.pb.h"
#include "reference/wire/testing/any_message.h"

namespace atrest::store {
namespace {

template <typename T>
Bytes Encoded(const T& value) {
  Bytes bytes;
  Encode(value, bytes);
  return bytes;
}

// Specification, standalone.md 1.3: size and checksum of the record of every "test-cluster".
TEST(JournalTest, ServerInfoOfTheSpecification) {
  const Bytes encoded = Encoded(MakeServerInfo("test-cluster"));
  EXPECT_EQ(encoded.size(), 196u);
  EXPECT_EQ(Hex32(Crc32(Crc32::kIeee).Of(encoded)), "0xff8728f4");
  const Result<ServerInfo> decoded = DecodeServerInfo(encoded);
  ASSERT_TRUE(decoded.ok());
  EXPECT_EQ(decoded.value(), MakeServerInfo("test-cluster"));
  EXPECT_EQ(decoded.value().acks_subs, "_STAN.ack.test-cluster");
}

// The first record of clients.dat in fixtures/stores/subscriptions.
TEST(JournalTest, ClientInfoOfTheRealServer) {
  const Bytes stored = FromHex(
                           "0a0a7375622d636c69656e74121d5f494e424f582e46425431374159464f5550575339"
                           "37375538413933371a1646425431374159464f55505753393737553841394944200128"
                           "053003")
                           .value();
  const Result<ClientInfo> client = DecodeClientInfo(stored);
  ASSERT_TRUE(client.ok());
  EXPECT_EQ(client.value().id, "sub-client");
  EXPECT_EQ(client.value().heartbeat_inbox, "_INBOX.FBT17AYFOUPWS977U8A937");
  EXPECT_EQ(AsText(client.value().connection_id), "FBT17AYFOUPWS977U8A9ID");
  EXPECT_EQ(client.value().protocol, 1);
  EXPECT_EQ(client.value().ping_interval_s, 5);
  EXPECT_EQ(client.value().ping_max_out, 3);
  EXPECT_EQ(Encoded(client.value()), stored);
}

// The second update record of subs.dat in fixtures/stores/subscriptions: a durable that was closed.
TEST(JournalTest, SubscriptionOfTheRealServer) {
  const Bytes stored =
      FromHex(
          "0802120a7375622d636c69656e74221d5f494e424f582e46425431374159464f555057533937375538414"
          "24d372a1d5f494e424f582e6f4e59684d64644947666d483255736e574562386569308080013801420b64"
          "75722d70656e64696e67480450015801")
          .value();
  const Result<SubscriptionState> decoded = DecodeSubscriptionState(stored);
  ASSERT_TRUE(decoded.ok());
  const SubscriptionState& subscription = decoded.value();
  EXPECT_EQ(subscription.id, 2u);
  EXPECT_EQ(subscription.client_id, "sub-client");
  EXPECT_EQ(subscription.queue_group, "");
  EXPECT_EQ(subscription.inbox, "_INBOX.FBT17AYFOUPWS977U8ABM7");
  EXPECT_EQ(subscription.ack_inbox, "_INBOX.oNYhMddIGfmH2UsnWEb8ei");
  EXPECT_EQ(subscription.max_in_flight, 16384);
  EXPECT_EQ(subscription.ack_wait_s, 1);
  EXPECT_EQ(subscription.durable_name, "dur-pending");
  EXPECT_EQ(subscription.last_sent, 4u);
  EXPECT_TRUE(subscription.is_durable);
  EXPECT_TRUE(subscription.is_closed);
  EXPECT_EQ(Encoded(subscription), stored);
}

// Specification, standalone.md 1.5: the payload of its records of type 4 and 5, and its checksum.
TEST(JournalTest, PendingAndAckOfTheSpecification) {
  const Bytes encoded = Encoded(SubscriptionUpdate{1, 1});
  EXPECT_EQ(ToHex(encoded), "08011001");
  EXPECT_EQ(Crc32(Crc32::kIeee).Of(encoded), 0xd8f7bf03);
  EXPECT_EQ(DecodeSubscriptionUpdate(encoded).value().sequence, 1u);
  // A delete record has the id alone; a sequence would be an unknown field.
  EXPECT_EQ(DecodeSubscriptionDelete(encoded).value().id, 1u);
  EXPECT_EQ(DecodeSubscriptionDelete(encoded).value().sequence, 0u);
}

// Fields may come in any order, and with some of a later version.
TEST(JournalTest, FieldsOfOtherWriters) {
  const auto read = [](const std::string& hex, auto decode) {
    return decode(FromHex(hex + "920307756e6b6e6f776e980303").value()).value();  // 50 and 51
  };
  const auto again = [&](const std::string& hex, auto decode) {
    return ToHex(Encoded(read(hex, decode)));
  };
  EXPECT_EQ(again("4a01621201630a0161", DecodeServerInfo), "0a01611201634a0162");
  EXPECT_EQ(again("300328051a01620a0161", DecodeClientInfo), "0a01611a016228053003");
  EXPECT_EQ(again("580148071a016108ac02", DecodeSubscriptionState), "08ac021a016148075801");
  EXPECT_EQ(again("100708ac02", DecodeSubscriptionUpdate), "08ac021007");
  EXPECT_EQ(read("100708ac02", DecodeSubscriptionDelete).id, 300u);
  EXPECT_EQ(read("0a0163", DecodeClientDelete), "c");
}

TEST(JournalTest, ErrorsNameTheMessage) {
  const Bytes end_group = {0x0c};
  const auto text = [](const auto& result) { return result.status().message(); };
  constexpr char kTail[] = ": wiretype end group for non-group";
  EXPECT_EQ(text(DecodeServerInfo(end_group)), std::string("proto: ServerInfo") + kTail);
  EXPECT_EQ(text(DecodeClientInfo(end_group)), std::string("proto: ClientInfo") + kTail);
  EXPECT_EQ(text(DecodeClientDelete(end_group)), std::string("proto: ClientDelete") + kTail);
  EXPECT_EQ(text(DecodeSubscriptionState(end_group)), std::string("proto: SubState") + kTail);
  EXPECT_EQ(text(DecodeSubscriptionUpdate(end_group)),
            std::string("proto: SubStateUpdate") + kTail);
  EXPECT_EQ(text(DecodeSubscriptionDelete(end_group)),
            std::string("proto: SubStateDelete") + kTail);
}

// Each field under every wire type but its own: the texts carry the upstream field names.
TEST(JournalTest, ErrorsNameTheField) {
  const auto wrong = [](uint32_t field, auto decode) {
    const Bytes tag = {static_cast<uint8_t>(field << 3 | 5)};
    return decode(ByteView(tag)).status().message();
  };
  const std::string prefix = "proto: wrong wireType = 5 for field ";
  const char* server[] = {"ClusterID", "Discovery", "Publish",  "Subscribe", "Unsubscribe",
                          "Close",     "SubClose",  "AcksSubs", "NodeID"};
  for (uint32_t i = 0; i < 9; ++i) EXPECT_EQ(wrong(i + 1, DecodeServerInfo), prefix + server[i]);
  const char* client[] = {"ID", "HbInbox", "ConnID", "Protocol", "PingInterval", "PingMaxOut"};
  for (uint32_t i = 0; i < 6; ++i) EXPECT_EQ(wrong(i + 1, DecodeClientInfo), prefix + client[i]);
  const char* subscription[] = {"ID",       "ClientID",    "QGroup",        "Inbox",
                                "AckInbox", "MaxInFlight", "AckWaitInSecs", "DurableName",
                                "LastSent", "IsDurable",   "IsClosed"};
  for (uint32_t i = 0; i < 11; ++i) {
    EXPECT_EQ(wrong(i + 1, DecodeSubscriptionState), prefix + subscription[i]);
  }
  EXPECT_EQ(wrong(1, DecodeClientDelete), prefix + "ID");
  EXPECT_EQ(wrong(1, DecodeSubscriptionDelete), prefix + "ID");
  EXPECT_EQ(wrong(1, DecodeSubscriptionUpdate), prefix + "ID");
  EXPECT_EQ(wrong(2, DecodeSubscriptionUpdate), prefix + "Seqno");
}

#define ATREST_SAME_AS_LIBRARY(message, decode, encode)       \
  RC_GTEST_PROP(JournalLibraryTest, message, ()) {            \
    wire::ExpectSameAsLibrary<test::message>(decode, encode); \
  }

constexpr auto kEncode = [](const auto& value, Bytes& to) { Encode(value, to); };
ATREST_SAME_AS_LIBRARY(ServerInfo, DecodeServerInfo, kEncode)
ATREST_SAME_AS_LIBRARY(ClientInfo, DecodeClientInfo, kEncode)
ATREST_SAME_AS_LIBRARY(ClientDelete, DecodeClientDelete, EncodeClientDelete)
ATREST_SAME_AS_LIBRARY(SubState, DecodeSubscriptionState, kEncode)
ATREST_SAME_AS_LIBRARY(SubStateUpdate, DecodeSubscriptionUpdate, kEncode)
ATREST_SAME_AS_LIBRARY(SubStateDelete, DecodeSubscriptionDelete, kEncode)

}  // namespace
}  // namespace atrest::store
