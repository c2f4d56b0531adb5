// The two ways in which the NATS Streaming file store (store.h) reads messages, one for each
// ReadMode, and what they share.
// Errors and threads: as store.h.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "harness/stores/format.h"
#include "harness/stores/stan/layout.h"
#include "harness/stores/stan/slice_messages.h"

namespace atrest::stores {

struct StanDirectory {
  std::string path;
  OpenOptions options;
  Checksum checksum;
  inspect::Layout layout;
  bool may_be_of_node = false;
};

// Decrypts the payloads of one channel.
class PayloadDecrypter {
 public:
  // KEYS are borrowed. Only a node's payloads lose their inner layers (inner_layers.h).
  PayloadDecrypter(const NamedKeys& keys, const std::string& channel, bool is_of_node = false)
      : keys_(keys), is_of_node_(is_of_node), channel_keys_(SecretsOf(keys), channel) {}

  // Sets the payload, ciphertext and key of MESSAGE from the STORED bytes. The views are valid
  // until the next call, and no longer than STORED.
  void SetPayload(ByteView stored, FoundMessage& message) {
    const bool is_encrypted = LooksSealed(stored);
    size_t key = 0;
    plaintext_.reset();
    if (is_encrypted) {
      plaintext_ =
          is_of_node_ ? channel_keys_.OpenAllLayers(stored, key) : channel_keys_.Open(stored, key);
    }
    message.ciphertext = is_encrypted ? stored : ByteView();
    message.payload = plaintext_ ? ByteView(*plaintext_) : stored;
    message.opened_by = plaintext_ ? &keys_[key] : nullptr;
  }

 private:
  const NamedKeys& keys_;
  const bool is_of_node_;
  ChannelKeys channel_keys_;
  std::optional<Bytes> plaintext_;
};

// Returns DAMAGE as an Unread whose text includes its size and offset.
inline Unread UnreadBytes(const std::string& channel, const std::string& file,
                          const DamagedBytes& damage) {
  return {channel, file, damage.offset, damage.bytes,
          std::to_string(damage.bytes) + " bytes at " + std::to_string(damage.offset) +
              " cannot be read: " + damage.why};
}

// ReadMode::kSalvage. The records of each slice are sorted by sequence. Indexes whose data files
// are missing are reported last.
Status SalvageChannels(const StanDirectory& store, const std::set<std::string>& channels,
                       MessageVisitor& visitor);

// ReadMode::kServed.
Status ReadServedChannel(const StanDirectory& store, const std::string& channel,
                         uint64_t first_sequence, MessageVisitor& visitor);

// Store::ListMessages, from the indexes where they are usable.
Status ListServedChannel(const StanDirectory& store, const std::string& channel,
                         const EntryVisitor& visit);

}  // namespace atrest::stores
