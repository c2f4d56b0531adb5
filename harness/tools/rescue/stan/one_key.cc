#include "harness/tools/rescue/stan/one_key.h"

#include <algorithm>

#include "harness/stores/stan/contents.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rescue {

stores::KeyNumber NewestKeyOf(const inspect::Inspection& store) {
  // The time in a record with a wrong checksum may be what is damaged.
  const auto rank = [](const stores::StoredMessage& it) {
    return std::pair(it.crc_ok, it.timestamp_ns);
  };
  const stores::StoredMessage* newest = nullptr;
  for (const inspect::Channel& channel : store.channels) {
    for (const stores::StoredMessage& message : channel.messages) {
      if (message.opened_by.empty()) continue;
      if (newest == nullptr || rank(message) >= rank(*newest)) newest = &message;
    }
  }
  return newest == nullptr ? 0 : newest->opened_by.front();
}

OneKey::OneKey(const std::vector<stores::Secret>& keys, stores::KeyNumber standing,
               const std::string& channel)
    : keys_(keys, channel), standing_(standing) {
  if (standing == 0) return;
  derived_ =
      stores::Derive(stores::Derivation::kChannel, AsText(keys[standing - 1].view()), channel);
}

Result<bool> OneKey::Bring(const stores::StoredMessage& message, Bytes& record) {
  if (message.opened_by.empty() || message.opened_by.front() == standing_) return false;
  ATREST_ASSIGN(const stores::Message decoded, stores::DecodeMessage(record));
  const ByteView data = decoded.data.value_or(ByteView());
  size_t by = 0;
  const auto plain = keys_.Open(data, by);
  if (!plain)
    return Status(Code::kIo,
                  "a file changed while it was being read; is a server using the store?");
  stores::NonceBytes nonce;
  env::SystemEntropy().Fill(nonce);
  // It has the size that it had.
  std::ranges::copy(stores::Sealed(*message.cipher, derived_, nonce, *plain),
                    record.begin() + (data.data() - record.data()));
  return true;
}

}  // namespace atrest::rescue
