// The messages of one slice: what its records say, whether the index agrees, which keys open them.
// docs/reference/json.md; specification, standalone.md 1.6 and 2.
// Memory: one record, 56 bytes for each message, and some 250 more for each that is kept.
// Threads: none shared; a ChannelKeys keeps keyed cipher objects.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/inner_layers.h"
#include "harness/stores/sealing.h"
#include "harness/stores/stan/record_walk.h"
#include "harness/stores/stan/store_files.h"

namespace atrest::stores {

struct Slice {
  uint64_t number = 0;
  uint64_t data_size = 0;              // bytes of the files
  std::optional<uint64_t> index_size;  // nullopt without an index file
  uint64_t records = 0;
  uint64_t index_records = 0;
  uint64_t data_padding = 0;  // bytes
  uint64_t index_padding = 0;
  std::vector<uint64_t> lost;  // sequences by the index at whose offsets no record was read
  // The records that cannot be decoded, or have a wrong checksum and contradict their index entry.
  std::vector<uint64_t> garbled;  // The sequences that the index gives them.
  uint64_t garbled_without_index = 0;
};

enum class IndexState { kAgrees, kMissing, kDiffers };

// Where a message is stored.
struct Place {
  uint64_t slice = 0;
  uint64_t offset = 0;  // of the record's header in the data file
  uint64_t sequence = 0;
};

// The numbers, from 1, of the given keys.
using KeyNumber = size_t;

struct StoredMessage {
  Place place;
  uint32_t record_size = 0;  // bytes of the payload of the framing
  std::string subject;
  std::string reply;
  int64_t timestamp_ns = 0;
  std::optional<uint64_t> data_size;  // nullopt where the data field is absent
  bool crc_ok = false;
  IndexState index = IndexState::kMissing;
  std::optional<Cipher> cipher;  // as the data looks; only a key can tell
  NonceBytes nonce{};            // zeros without a cipher
  std::vector<KeyNumber> opened_by;
  std::optional<uint64_t> plaintext_size;
  std::optional<Bytes> payload;  // kept on demand: opened, or stored where it is not sealed
  InnerLayer inner_layer = InnerLayer::kNone;  // It stays in `payload`.
};

// The given keys, as they open the messages of one channel.
class ChannelKeys {
 public:
  ChannelKeys(const std::vector<Secret>& keys, const std::string& channel);

  // Sets what docs/reference/json.md says of DATA in MESSAGE: cipher to payload.
  void Look(std::optional<ByteView> data, bool keep_payload, StoredMessage& message);

  // DATA opened by any key, whose place among the given ones is then in BY. The one that opened the
  // last is tried first, as neighbours mostly share it.
  std::optional<Bytes> Open(ByteView data, size_t& by);
  // The same for a node's message, of which it also removes the inner layers.
  std::optional<Bytes> OpenAllLayers(ByteView data, size_t& by);

 private:
  std::vector<Opener> openers_;
  size_t last_ = 0;
  Bytes plain_;  // kept for its memory
};

struct SliceFiles {
  uint64_t number = 0;
  Source& data;
  Source* index;  // null: there is none
};

// What reading a slice adds to.
struct SliceFindings {
  std::vector<Slice>& slices;
  std::vector<StoredMessage>& messages;
  DamageList data_damage = {};
  DamageList index_damage = {};
  // Is shown each message, and says whether MESSAGES is to have it. Empty: it has all.
  std::function<bool(const StoredMessage&)> keeps = {};
};

void ReadSlice(const SliceFiles& files, const Checksum& checksum, ChannelKeys& keys,
               bool keep_payloads, SliceFindings& findings);

// The data of MESSAGE, which was read from FILE; empty where it has none.
Bytes DataOf(Source& file, const StoredMessage& message);

}  // namespace atrest::stores
