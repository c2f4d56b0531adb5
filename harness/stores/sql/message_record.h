// Interprets a row of Messages: whether its blob is intact, and what it holds (sql.md 2). The rows
// have no checksum, so damage shows only where the blob disagrees with itself or with the columns.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/inner_layers.h"
#include "harness/stores/sql/rows.h"
#include "harness/stores/store.h"

namespace atrest::stores::sql {

enum class RecordState {
  kIntact,
  kTimestampCut,   // The column has cut off only the timestamp, which the row also has (N32).
  kOtherSequence,  // The blob is a whole message, but with another sequence than its row.
  kPayloadCut,     // N32.
  kUndecodable,    // Also NULL (N41).
};

struct MessageRecord {
  RecordState state = RecordState::kUndecodable;
  std::string subject = {};
  std::string reply = {};
  ByteView stored = {};  // The payload as it is stored. It refers to the row.
  int64_t timestamp_ns = 0;
  uint64_t sequence = 0;  // Of its row.

  // Whether the payload is that of the row's message.
  bool is_whole() const {
    return state == RecordState::kIntact || state == RecordState::kTimestampCut;
  }
};

MessageRecord DecodeRecord(const MessageRow& row);
// Whether the row has another timestamp or size than the intact message in it.
bool ContradictsColumns(const MessageRow& row, const MessageRecord& record);
Bytes EncodeRecord(uint64_t sequence, const MessageRecord& record);
// Why the message of a record that is not whole cannot be read.
const char* DamageOf(RecordState state);

// Whether a server with encryption tries to decrypt the payload (standalone.md 2.3).
inline bool HasCipherCode(ByteView stored) {
  return !stored.empty() && (stored[0] == 1 || stored[0] == 2);
}

struct OpenedPayload {
  bool is_encrypted = false;
  const NamedKey* key = nullptr;  // The key that decrypted it.
  // The key was derived from the subject in the blob, because the channel's name did not work.
  bool needs_subject = false;
  ByteView plaintext = {};  // The stored bytes if is_locked().
  InnerLayer inner_layer = InnerLayer::kNone;

  bool is_locked() const { return is_encrypted && key == nullptr; }
};

// Decrypts the payloads of one channel.
class RecordOpener {
 public:
  // KEYS are borrowed. Only a node's payloads lose their inner layers.
  RecordOpener(const NamedKeys& keys, std::string channel, bool is_of_node = false)
      : keys_(keys), channel_(std::move(channel)), is_of_node_(is_of_node) {}

  // The result is valid until the next call, and no longer than RECORD.
  OpenedPayload Open(const MessageRecord& record);

 private:
  const NamedKey* TryKeys(const std::string& name, ByteView stored);

  const NamedKeys& keys_;
  const std::string channel_;
  const bool is_of_node_;
  std::map<std::string, std::vector<Opener>> openers_;  // By the name that they derive from.
  size_t last_key_ = 0;
  Bytes plaintext_;
};

}  // namespace atrest::stores::sql
