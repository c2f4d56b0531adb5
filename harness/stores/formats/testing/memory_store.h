// For tests: a Store without any files. It holds NATS Streaming messages as rows, as a database
// would, and implements only the methods that the interface requires.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/stan/channel_reading.h"
#include "harness/stores/store.h"

namespace atrest::stores {

struct MemoryTables {
  struct Row {
    Bytes data;  // As stored: plaintext or ciphertext.
    int64_t timestamp_ns = 0;
    bool is_damaged = false;
  };
  std::map<std::string, std::map<uint64_t, Row>> messages;  // By channel and sequence.
  ConsumerList consumers;
};

class MemoryStore : public Store {
 public:
  explicit MemoryStore(MemoryTables tables, NamedKeys keys = {})
      : tables_(std::move(tables)), keys_(std::move(keys)) {}

  Result<std::vector<StreamInfo>> ListStreams() override {
    std::vector<StreamInfo> streams;
    streams.reserve(tables_.messages.size());
    for (const auto& [channel, rows] : tables_.messages) streams.push_back({channel, channel});
    return streams;
  }

  Status ReadMessages(const ReadRequest& request, MessageVisitor& visitor) override {
    const bool is_salvage = request.mode == ReadMode::kSalvage;
    for (const std::string& channel : request.streams) {
      PayloadDecrypter decrypter(keys_, channel);
      for (const auto& [sequence, row] : tables_.messages.at(channel)) {
        if (!is_salvage && sequence < request.first_sequence) continue;
        if (!is_salvage && row.is_damaged) {
          Unread unread{channel, kTable, 0, row.data.size(), "the row is damaged"};
          unread.kind = UnreadKind::kMessage;
          unread.sequence = sequence;
          ATREST_TRY(visitor.See(unread));
          continue;
        }
        FoundMessage message;
        message.stream = message.subject = channel;
        message.file = kTable;
        message.sequence = sequence;
        message.timestamp_ns = row.timestamp_ns;
        message.is_right = !row.is_damaged;
        decrypter.SetPayload(row.data, message);
        ATREST_TRY(visitor.See(message));
      }
    }
    return Status();
  }

  Result<ConsumerList> ListConsumers() override { return tables_.consumers; }

 private:
  static constexpr char kTable[] = "messages";

  const MemoryTables tables_;
  const NamedKeys keys_;
};

}  // namespace atrest::stores
