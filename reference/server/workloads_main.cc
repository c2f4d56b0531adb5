// atrest-workloads NAME: fixed work for one hot part of the server, whose instructions
// ci/instructions.py counts. It is built with the tests and not installed.
#include <cstdio>
#include <deque>
#include <string>
#include <string_view>

#include "reference/base/check.h"
#include "reference/base/crc32.h"
#include "reference/broker/subject_index.h"
#include "reference/crypto/envelope.h"
#include "reference/env/fixed_env.h"
#include "reference/env/mem_file_system.h"
#include "reference/raftlog/raft_log.h"
#include "reference/store/record.h"
#include "reference/store/record_format.h"
#include "reference/wire/msg_proto.h"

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
  broker::Matches matches;
  for (uint64_t i = 0; i < 10 * kRepeats; ++i) {
    matches.Clear();
    index.Match(subject(i) + ".new", matches);
    ATREST_CHECK(matches.plain.size() == 1);
  }
}

constexpr std::pair<std::string_view, void (*)()> kWorkloads[] = {{"envelope", SealAndOpen},
                                                                  {"record", FrameAndDecode},
                                                                  {"crc", Checksum},
                                                                  {"raft-log", AppendToRaftLog},
                                                                  {"subjects", MatchSubjects}};

}  // namespace
}  // namespace atrest

int main(int argc, char** argv) {
  for (const auto& [name, work] : atrest::kWorkloads) {
    if (argc != 2 || name != argv[1]) continue;
    work();
    return 0;
  }
  std::fputs("usage: atrest-workloads envelope|record|crc|raft-log|subjects\n", stderr);
  return 64;
}
