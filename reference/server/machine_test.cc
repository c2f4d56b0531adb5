#include "reference/server/machine.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "reference/env/fixed_env.h"
#include "reference/env/mem_file_system.h"

namespace atrest::server {
namespace {

using Kind = Event::Kind;

// A machine with files in memory and its own time.
class Machines : public testing::Test {
 protected:
  void Make(const Options& options) {
    machine_ = std::make_unique<Machine>(options, "", files_, entropy_, nats_log_, log_);
  }
  Status Happen(Event event) {
    event.now_ns = ++now_ns_;
    return machine_->Apply(event);
  }
  void Start() {
    for (const Kind kind : {Kind::kOpen, Kind::kStartNats, Kind::kListening, Kind::kStart}) {
      ASSERT_TRUE(Happen({.kind = kind}).ok());
    }
    ASSERT_TRUE(Happen({.kind = Kind::kRound}).ok());
  }

  env::MemFileSystem files_;
  env::SeededEntropy entropy_{1};
  LogBuffer nats_log_;
  LogBuffer log_;
  int64_t now_ns_ = 1'000'000'000;
  std::unique_ptr<Machine> machine_;
};

TEST_F(Machines, ServesClients) {
  Make({});
  Start();
  EXPECT_TRUE(machine_->ready());
  ASSERT_TRUE(
      Happen({.kind = Kind::kAccepted, .connection = 1, .number = 80, .bytes = AsBytes("::1")})
          .ok());
  ASSERT_TRUE(Happen({.kind = Kind::kReceived,
                      .connection = 1,
                      .bytes = AsBytes("CONNECT {\"verbose\":false}\r\nSUB r 1\r\n"
                                       "PUB _STAN.close.test-cluster r 0\r\n\r\nPING\r\n")})
                  .ok());
  ASSERT_TRUE(Happen({.kind = Kind::kRound}).ok());
  const std::vector<Output> outputs = machine_->TakeOutputs();
  ASSERT_EQ(outputs.size(), 1U);
  const std::string_view text = AsText(outputs[0].bytes);
  EXPECT_TRUE(text.starts_with("INFO {")) << text;
  EXPECT_TRUE(text.ends_with("PONG\r\nMSG r 1 24\r\n\n\x16stan: unknown clientID\r\n")) << text;
  EXPECT_FALSE(outputs[0].close);
}

TEST_F(Machines, APartAnswersTheFirstMessagesAndLeavesTheRestToTheRound) {
  Make({});
  Start();
  ASSERT_TRUE(Happen({.kind = Kind::kAccepted, .connection = 1, .bytes = AsBytes("::1")}).ok());
  std::string sent = "CONNECT {\"verbose\":false}\r\nSUB r.* 1\r\n";
  for (const char* reply : {"r.a", "r.b", "r.c"})
    sent += std::string("PUB _STAN.close.test-cluster ") + reply + " 0\r\n\r\n";
  ASSERT_TRUE(Happen({.kind = Kind::kReceived, .connection = 1, .bytes = AsBytes(sent)}).ok());
  const auto answered_by = [this](const Event& event) {
    EXPECT_TRUE(Happen(event).ok());
    const std::string text(AsText(machine_->TakeOutputs().at(0).bytes));
    std::string replies;
    for (const char reply : {'a', 'b', 'c'}) {
      if (text.find(std::string("MSG r.") + reply) != std::string::npos) replies += reply;
    }
    return replies;
  };
  EXPECT_EQ(machine_->waiting(), 3U);
  EXPECT_EQ(answered_by({.kind = Kind::kPart, .number = 2}), "ab");
  EXPECT_EQ(machine_->waiting(), 1U);
  EXPECT_EQ(machine_->NextDeadlineNs(), now_ns_);
  EXPECT_EQ(answered_by({.kind = Kind::kRound}), "c");
}

TEST_F(Machines, TellsRequestsFromMessagesThatNeedNoReply) {
  Make({});
  Start();
  ASSERT_TRUE(Happen({.kind = Kind::kAccepted, .connection = 1, .bytes = AsBytes("::1")}).ok());
  const auto send = [this](std::string_view text) {
    ASSERT_TRUE(Happen({.kind = Kind::kReceived, .connection = 1, .bytes = AsBytes(text)}).ok());
  };
  const std::string notice = "PUB _STAN.close.test-cluster 0\r\n\r\n";
  send("CONNECT {\"verbose\":false}\r\n" + notice);
  EXPECT_FALSE(machine_->HasWaitingRequest());
  send("PUB _STAN.close.test-cluster reply 0\r\n\r\n" + notice);
  for (const bool is_request_left : {true, true, false}) {
    ASSERT_GT(machine_->waiting(), 0U);
    EXPECT_EQ(machine_->HasWaitingRequest(), is_request_left);
    ASSERT_TRUE(Happen({.kind = Kind::kPart, .number = 1}).ok());
  }
}

TEST_F(Machines, ANodeTalksToOthersByAConnectionOfItsOwn) {
  Options options;
  options.nats_url = "nats://127.0.0.1:61001";
  options.clustered = true;
  options.store_type = "FILE";
  options.directory = "d";
  Make(options);
  for (const Kind kind : {Kind::kOpen, Kind::kStartNats, Kind::kStart}) {
    ASSERT_TRUE(Happen({.kind = kind}).ok());
  }
  std::string said;
  for (const broker::ConnectionId id : {1U, 2U}) {
    ASSERT_TRUE(machine_->TakeDial());
    EXPECT_FALSE(machine_->TakeDial()) << "one after the other";
    ASSERT_TRUE(Happen({.kind = Kind::kDialed, .connection = id}).ok());
    ASSERT_TRUE(Happen({.kind = Kind::kReceived,
                        .connection = id,
                        .bytes = AsBytes("INFO {\"max_payload\":1048576}\r\n")})
                    .ok());
    for (const Output& output : machine_->TakeOutputs()) said += AsText(output.bytes);
  }
  EXPECT_NE(said.find("_NSS-test-cluster-general"), std::string::npos) << said;
  EXPECT_NE(said.find("_NSS-test-cluster-raft"), std::string::npos) << said;
}

// As in a record that is replayed with other options.
TEST_F(Machines, EventsThatCannotBeAreRefused) {
  Make({});
  for (const Kind kind : {Kind::kStartNats, Kind::kListening, Kind::kStart, Kind::kAccepted,
                          Kind::kReceived, Kind::kWritten, Kind::kClosed, Kind::kDialed,
                          Kind::kDialFailed, Kind::kEntropy, static_cast<Kind>(200)}) {
    EXPECT_EQ(Happen({.kind = kind}).code(), Code::kInvalid) << static_cast<int>(kind);
  }
  EXPECT_TRUE(Happen({.kind = Kind::kRound}).ok());
  Start();
  for (const Kind kind : {Kind::kOpen, Kind::kStartNats, Kind::kStart, Kind::kDialed}) {
    EXPECT_EQ(Happen({.kind = kind}).code(), Code::kInvalid) << static_cast<int>(kind);
  }
  EXPECT_TRUE(Happen({.kind = Kind::kStop}).ok());
}

}  // namespace
}  // namespace atrest::server
