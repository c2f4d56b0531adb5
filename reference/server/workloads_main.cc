// atrest-workloads NAME: fixed work for one hot part of the server, whose instructions
// ci/lint/instructions.py counts. It is built with the tests and not installed.
#include <cstdio>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reference/base/check.h"
#include "reference/base/crc32.h"
#include "reference/broker/subject_index.h"
#include "reference/crypto/envelope.h"
#include "reference/env/fixed_env.h"
#include "reference/env/mem_file_system.h"
#include "reference/raftlog/raft_log.h"
#include "reference/server/machine.h"
#include "reference/store/record.h"
#include "reference/store/record_format.h"
#include "reference/wire/msg_proto.h"
#include "reference/wire/nats_server_parser.h"
#include "reference/wire/stan_protocol.h"

namespace atrest {
namespace {

constexpr uint64_t kRepeats = 2'000;
constexpr size_t kPayloadSize = 1'024;

void SealAndOpen() {
  const Bytes payload(kPayloadSize, 'x');
  for (const crypto::Cipher cipher : {crypto::Cipher::kAes, crypto::Cipher::kChaCha}) {
    crypto::Envelope envelope(cipher, crypto::Secret(Bytes(crypto::kKeySize)), {{}, 1});
    for (uint64_t i = 0; i < kRepeats; ++i)
      ATREST_CHECK(envelope.Open(envelope.Seal(payload)).ok());
  }
}

void FrameAndDecode() {
  const Crc32 crc(Crc32::kIeee);
  wire::Message message;
  message.subject = "orders";
  message.data = Bytes(kPayloadSize, 'x');
  Bytes record;
  for (message.sequence = 1; message.sequence <= 10 * kRepeats; ++message.sequence) {
    record.resize(store::kRecordHeaderSize);
    wire::Encode(message, record);
    store::FinishRecord(crc, record);
    ATREST_CHECK(wire::DecodeMessage(ByteView(record).subspan(store::kRecordHeaderSize)).ok());
  }
}

void Checksum() {
  const Crc32 crc(Crc32::kIeee);
  Bytes bytes(16 * kPayloadSize);
  for (uint64_t i = 0; i < 2 * kRepeats; ++i) StoreLe32(bytes.data(), crc.Of(bytes));
}

void AppendToRaftLog() {
  env::MemFileSystem files;
  env::FixedClock clock(0);
  env::SeededEntropy entropy(1);
  LogBuffer said;
  const auto log = raftlog::RaftLog::Open({files, clock, entropy}, said, "raft.log", {}).value();
  raftlog::LogEntry entry;
  entry.data = Bytes(kPayloadSize, 'x');
  for (entry.index = 1; entry.index <= kRepeats / 4; ++entry.index)
    ATREST_CHECK(log->StoreLogs({&entry, 1}).ok());
}

void MatchSubjects() {
  std::deque<broker::Subscription> subscriptions(kRepeats);
  broker::SubjectIndex index(1);
  const auto subject = [](uint64_t i) { return "orders." + std::to_string(i % kRepeats); };
  for (uint64_t i = 0; i < kRepeats; ++i) {
    subscriptions[i].subject = subject(i) + (i % 2 == 0 ? ".new" : ".*");
    index.Insert(&subscriptions[i]);
  }
  for (uint64_t i = 0; i < 10 * kRepeats; ++i)
    ATREST_CHECK(index.Match(subject(i) + ".new").plain.size() == 1);
}

// A whole server, with an encrypted store in memory, and one connection to it.
class Served {
 public:
  Served() {
    options_.store_type = "FILE";
    options_.directory = "d";
    options_.command_line_key = "key";
    machine_.emplace(options_, "", files_, entropy_, said_, said_);
    for (const Kind kind :
         {Kind::kOpen, Kind::kStartNats, Kind::kListening, Kind::kStart, Kind::kRound})
      Happen(kind);
    Happen(Kind::kAccepted, AsBytes("::1"));
  }

  template <typename M>
  void Send(const std::string& subject, const M& message) {
    Bytes encoded;
    wire::EncodeStan(message, encoded);
    input_ += "PUB " + subject + " in " + std::to_string(encoded.size()) + "\r\n";
    input_.append(AsText(encoded)).append("\r\n");
  }

  // The payloads that come back for what was sent; valid until the next call.
  std::vector<ByteView> Answers() {
    Happen(Kind::kReceived, AsBytes(std::exchange(input_, {})));
    Happen(Kind::kRound);
    output_ = std::move(machine_->TakeOutputs().at(0).bytes);
    std::vector<ByteView> payloads;
    wire::NatsServerParser parser;
    for (ByteView rest = output_; !rest.empty();) {
      const auto message = parser.NextWholeMessage(&rest);
      if (message) payloads.push_back(message->payload());
      if (!message) parser.Next(&rest);
    }
    return payloads;
  }

 private:
  using Kind = server::Event::Kind;
  void Happen(Kind kind, ByteView bytes = {}) {
    ATREST_CHECK(machine_->Apply({kind, 1, /*connection=*/1, 0, bytes}).ok());
  }

  env::MemFileSystem files_;
  env::SeededEntropy entropy_{1};
  LogBuffer said_;
  server::Options options_;
  std::optional<server::Machine> machine_;
  std::string input_ = "CONNECT {\"verbose\":false}\r\nSUB in 1\r\n";
  Bytes output_;
};

void PublishAndDeliver() {
  constexpr uint64_t kWindow = 200;
  Served served;
  wire::StanConnectRequest connect;
  connect.client_id = connect.heartbeat_inbox = "me";
  served.Send("_STAN.discover.test-cluster", connect);
  const auto subjects = wire::DecodeStan<wire::StanConnectResponse>(served.Answers().at(0)).value();
  served.Send(subjects.sub_requests,
              wire::StanSubscriptionRequest{"me", "orders", "", "in", kWindow, 30, ""});
  const auto subscribed = wire::DecodeStan<wire::StanSubscriptionResponse>(served.Answers().at(0));
  const wire::StanPubMsg publish{"me", "guid", "orders", "", Bytes(128, 'x'), {}, {}};
  for (uint64_t sequence = 1; sequence <= 2 * kRepeats; ++sequence) {
    if (sequence > kWindow)
      served.Send(subscribed.value().ack_inbox, wire::StanAck{"orders", sequence - kWindow});
    served.Send(subjects.pub_prefix + ".orders", publish);
    if (sequence % kWindow == 0) ATREST_CHECK(served.Answers().size() == 2 * kWindow);
  }
}

constexpr std::pair<std::string_view, void (*)()> kWorkloads[] = {
    {"envelope", SealAndOpen},     {"record", FrameAndDecode},  {"crc", Checksum},
    {"raft-log", AppendToRaftLog}, {"subjects", MatchSubjects}, {"messages", PublishAndDeliver}};

}  // namespace
}  // namespace atrest

int main(int argc, char** argv) {
  for (const auto& [name, work] : atrest::kWorkloads) {
    if (argc != 2 || name != argv[1]) continue;
    work();
    return 0;
  }
  std::fputs("usage: atrest-workloads envelope|record|crc|raft-log|subjects|messages\n", stderr);
  return 64;
}
