// The records of one message block of JetStream, decrypted and decompressed (block_file.h), one
// after the other. Integers are little-endian:
//     u32 size (bit 31: has headers) | u64 sequence | u64 time | u16 | subject |
//     [u32 | headers] | payload | u64 HighwayHash-64 of all but the sizes
// keyed with SHA-256 of "STREAM-N", where N is the block's number: public, so that it finds
// accidents, not edits. Bit 63 of a sequence: erased; bit 62: a tombstone.
// Behind bytes that are no record, reading goes on at the next one that is right.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/source.h"

namespace atrest::stores::jetstream {

inline constexpr uint64_t kRecordBytesMin = 30;

// Whether the first bytes of FILE could be those of a record, even of one that was cut off.
// Ciphertext almost never passes.
bool BeginsLikeRecord(Source& file);

// The size of the record that BYTES begin like, or 0.
uint64_t RecordSizeOf(ByteView bytes);

// Records that may be encoded in another way from some place on.
class RecordSource : public Source {
 public:
  // No intact record begins at or after OFFSET. Returns whether another decoding has now replaced
  // the bytes from there on. The size stays the same.
  virtual bool DecodeAgainFrom(uint64_t offset) = 0;
};

class BlockWalk {
 public:
  // FILE is borrowed. STREAM: its bare name, without the account.
  BlockWalk(Source& file, const std::string& stream, uint64_t number);
  BlockWalk(RecordSource& file, const std::string& stream, uint64_t number);

  // Sets MESSAGE but for its stream, file and is_deleted, or UNREAD likewise, and returns true;
  // false at the end. Views are valid until the next call.
  bool Next(std::optional<FoundMessage>& message, std::optional<Unread>& unread);
  // Skips the checksums. REQUIRES: another walk has found all records of these bytes intact.
  void TrustChecksums() { is_trusted_ = true; }
  // Where the next one begins.
  uint64_t at() const { return at_; }

 private:
  std::optional<FoundMessage> RecordAt(uint64_t offset, std::string& why);
  uint64_t SizeIfAny(const uint8_t* head, uint64_t offset) const;
  uint64_t NextRight(uint64_t from, uint64_t end);

  Source& file_;
  RecordSource* decoder_ = nullptr;  // FILE, if it can decode again.
  NamedHash hash_;
  Bytes hashed_;
  uint64_t at_ = 0;
  uint64_t end_of_record_ = 0;  // of the last that was read
  uint64_t last_ = 0;           // the highest sequence of a right record
  uint64_t tries_left_;         // bytes
  bool is_trusted_ = false;
};

}  // namespace atrest::stores::jetstream
