#include "harness/tools/rescue/stan/one_key.h"

#include <utility>

#include "harness/stores/encode.h"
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

Result<bool> OneKey::Bring(const MessageRun& run, Bytes& record) {
  const bool has_other_key = !run.opened_by.empty() && run.opened_by.front() != standing_;
  const bool is_twice = run.inner_layer == stores::InnerLayer::kDecrypted;
  if (!has_other_key && !is_twice) return false;
  ATREST_ASSIGN(const stores::Message decoded, stores::DecodeMessage(record));
  const ByteView data = decoded.data.value_or(ByteView());
  size_t by = 0;
  const auto plain = is_twice ? keys_.OpenAllLayers(data, by) : keys_.Open(data, by);
  if (!plain)
    return Status(Code::kIo,
                  "a file changed while it was being read; is a server using the store?");
  stores::NonceBytes nonce;
  env::SystemEntropy().Fill(nonce);
  const Bytes sealed =
      stores::Sealed(static_cast<stores::Cipher>(data[0]), derived_, nonce, *plain);
  // The field's length precedes its data, and all other bytes of the record stay.
  Bytes old_length;
  stores::AppendVarint(old_length, data.size());
  const auto begin = static_cast<size_t>(data.data() - record.data());
  Bytes anew;
  Append(anew, ByteView(record).first(is_twice ? begin - old_length.size() : begin));
  if (is_twice) stores::AppendVarint(anew, sealed.size());
  Append(anew, sealed);
  Append(anew, ByteView(record).subspan(begin + data.size()));
  record = std::move(anew);
  return has_other_key;
}

}  // namespace atrest::rescue
