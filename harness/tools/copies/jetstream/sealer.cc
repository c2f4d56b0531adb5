#include "harness/tools/copies/jetstream/sealer.h"

#include "harness/stores/jetstream/named_hash.h"

namespace atrest::rescue {

using stores::Cipher;
using stores::Secret;
using stores::jetstream::Seed;

Bytes JetstreamSealer::Random(size_t size) {
  Bytes bytes(size);
  entropy_.Fill(bytes);
  return bytes;
}

Seed JetstreamSealer::NewSeed(Cipher cipher) {
  constexpr size_t kSeedSize = 32;
  return {cipher, Secret(Random(kSeedSize)), Random(stores::jetstream::NonceSize(cipher))};
}

Bytes JetstreamSealer::KeyFile(const Seed& seed, const std::string& info,
                               const std::string& context) const {
  return stores::jetstream::SealWithNonce(seed.cipher,
                                          stores::jetstream::KeyOfKeyFile(key_, info, context),
                                          seed.nonce, seed.key.view());
}

Bytes JetstreamSealer::NewKeyFile(const Seed& seed, const std::string& info,
                                  const std::string& context) {
  return KeyFile({seed.cipher, seed.key, Random(seed.nonce.size())}, info, context);
}

Bytes JetstreamSealer::Seal(const Seed& seed, ByteView plain) {
  return stores::jetstream::SealWithNonce(seed.cipher, seed.key, Random(seed.nonce.size()), plain);
}

Status PutMetafile(FileSink& out, const std::string& folder, const std::string& hashed,
                   ByteView stored) {
  ATREST_TRY(out.Put(folder + "meta.inf", stored));
  uint8_t sum[8];
  StoreLe64(sum, stores::jetstream::NamedHash(hashed)(stored));
  return out.Put(folder + "meta.sum", AsBytes(ToHex(sum)));
}

}  // namespace atrest::rescue
