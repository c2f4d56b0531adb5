// Classifies the protobuf records of one file or table, and decrypts their payloads.
// Ownership: the settings and the nonce log are borrowed. Threads: none shared.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/stan/record_schema.h"
#include "harness/tools/audit/input.h"
#include "harness/tools/audit/stan/causes.h"
#include "harness/tools/audit/stan/nonces.h"

namespace atrest::audit::stan {

class RecordAudit {
 public:
  // CHANNEL is empty if the records belong to none.
  RecordAudit(const Settings& settings, std::string channel, const PlaceCauses& causes,
              NonceLog& nonces);

  // Adds all bytes of RECORD to the tally.
  void AddRecord(ByteView record, const stores::RecordSchema& schema);
  // Adds the messages that are found in BYTES, which have no known framing, and gives REST as the
  // cause of all else but the zeros at either end.
  void AddUnframed(ByteView bytes, const Cause& rest);
  void AddDecrypted(const stores::NamedKey& key, stores::Cipher cipher, Amount amount);

  // Returns the key that decrypts ENVELOPE into plaintext(), or null. CHANNEL is empty for an entry
  // of a Raft log. Only Decrypt records the nonce, and it requires stores::LooksSealed(ENVELOPE).
  const stores::NamedKey* Decrypt(std::string_view channel, ByteView envelope);
  const stores::NamedKey* TryKeys(std::string_view channel, ByteView envelope);
  ByteView plaintext() const { return plaintext_; }

  Tally& tally() { return tally_; }
  const Settings& settings() const { return settings_; }
  const stores::Checksum& checksum() const { return checksum_; }
  bool is_rereading() const { return nonces_.is_rereading(); }
  const PlaceCauses& causes() const { return *causes_; }
  void set_causes(const PlaceCauses& causes) { causes_ = &causes; }

 private:
  // MESSAGE is the record that holds PAYLOAD.
  void AddPayload(ByteView payload, ByteView message);
  void AddGap(ByteView bytes, const Cause& cause);

  const Settings& settings_;
  const stores::Checksum checksum_;
  const std::string channel_;
  std::optional<std::string> likely_channel_;  // The name that the first ciphertext needed.
  const PlaceCauses* causes_;
  NonceLog& nonces_;
  Tally tally_;
  stores::RecordParts parts_;
  std::map<std::string, std::vector<stores::Opener>, std::less<>> openers_;  // By channel.
  size_t last_key_ = 0;
  Bytes plaintext_;
};

}  // namespace atrest::audit::stan
