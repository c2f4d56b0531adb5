#include "harness/tools/rescue/stan/one_key.h"

#include <algorithm>

#include "harness/stores/stan/contents.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rescue {

OneKey::OneKey(const std::vector<stores::Secret>& keys, stores::KeyNumber standing,
               const std::string& channel)
    : keys_(keys, channel), standing_(standing) {
  if (standing == 0) return;
  derived_ =
      stores::Derive(stores::Derivation::kChannel, AsText(keys[standing - 1].view()), channel);
}

Result<bool> OneKey::Bring(const std::vector<stores::KeyNumber>& opened_by, Bytes& record) {
  if (opened_by.empty() || opened_by.front() == standing_) return false;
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
  std::ranges::copy(stores::Sealed(static_cast<stores::Cipher>(data[0]), derived_, nonce, *plain),
                    record.begin() + (data.data() - record.data()));
  return true;
}

}  // namespace atrest::rescue
