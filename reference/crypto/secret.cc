#include "reference/crypto/secret.h"

#include <botan/hash.h>
#include <botan/mem_ops.h>
#include <botan/secmem.h>

#include <cstdlib>

#include "reference/base/check.h"
#include "reference/base/fault.h"
#include "reference/crypto/key_faults.h"

namespace atrest::crypto {
struct Secret::Storage {
  Botan::secure_vector<uint8_t> bytes;
};

void LockLittleMemory() { ::setenv("BOTAN_MLOCK_POOL_SIZE", "64", /*replace=*/0); }

Secret::Secret() = default;

Secret::Secret(ByteView bytes)
    : storage_(std::make_shared<Storage>(
          Storage{Botan::secure_vector<uint8_t>(bytes.begin(), bytes.end())})) {}

ByteView Secret::view() const { return storage_ == nullptr ? ByteView() : storage_->bytes; }

bool operator==(const Secret& a, const Secret& b) {
  const ByteView x = a.view();
  const ByteView y = b.view();
  return x.size() == y.size() && Botan::constant_time_compare(x.data(), y.data(), x.size());
}

Secret Sha256(std::initializer_list<ByteView> parts) {
  const auto hash = Botan::HashFunction::create("SHA-256");
  ATREST_CHECK(hash != nullptr);
  for (const ByteView part : parts) hash->update(part.data(), part.size());
  return Secret(hash->final());
}

Secret DeriveChannelKey(const Secret& key, std::string_view channel) {
  if (fault::IsAny()) return faults::DeriveChannelKey(key, channel);
  const Secret master = Sha256({key.view()});
  const Bytes zeros(master.view().size() + 1 + channel.size());
  return Sha256({zeros, master.view(), AsBytes("."), AsBytes(channel)});
}

Secret DeriveRaftKey(const Secret& key) {
  if (fault::IsAny()) return faults::DeriveRaftKey(key);
  return Sha256({key.view()});
}

}  // namespace atrest::crypto
