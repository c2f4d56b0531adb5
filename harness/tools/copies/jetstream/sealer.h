// Seals what a store is made of with the key that the server is to be configured with from now on.
// Nonces and seeds are new ones: nothing is encrypted twice with the same.
// Ownership: the entropy is borrowed. Threads: as many as may share the entropy.
#pragma once

#include <string>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/sealed_file.h"
#include "harness/tools/common/file_sink.h"
#include "reference/env/env.h"

namespace atrest::rescue {

class JetstreamSealer {
 public:
  JetstreamSealer(stores::Secret key, env::Entropy& entropy)
      : key_(std::move(key)), entropy_(entropy) {}

  stores::jetstream::Seed NewSeed(stores::Cipher cipher);
  // A key file with the nonce that SEED has: a block's has to stay. INFO and CONTEXT as for
  // stores::jetstream::KeyOfKeyFile.
  Bytes KeyFile(const stores::jetstream::Seed& seed, const std::string& info,
                const std::string& context) const;
  // The same with a new nonce.
  Bytes NewKeyFile(const stores::jetstream::Seed& seed, const std::string& info,
                   const std::string& context);
  // PLAIN behind its nonce.
  Bytes Seal(const stores::jetstream::Seed& seed, ByteView plain);

 private:
  Bytes Random(size_t size);

  const stores::Secret key_;
  env::Entropy& entropy_;
};

// meta.inf as it is stored, and the meta.sum that belongs to it. FOLDER ends with '/'; HASHED is
// the name that its checksum is keyed with: "STREAM", or "STREAM/CONSUMER".
Status PutMetafile(FileSink& out, const std::string& folder, const std::string& hashed,
                   ByteView stored);

}  // namespace atrest::rescue
