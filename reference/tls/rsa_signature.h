// RSA signatures (PKCS #1 v1.5, RFC 8017) on the calling thread. Botan's own signer starts a thread
// pool, which the reference must not do, and Botan 2 has no setting to prevent that.
// Errors: Botan's exceptions, because Botan's handshake is the caller.
#pragma once

#include <string_view>

#include "reference/base/bytes.h"
#include "reference/tls/botan.h"

namespace atrest::tls {

// KEY is an RSA key. PADDING is Botan's name of the scheme, such as "EMSA_PKCS1(SHA-256)".
Bytes SignWithRsa(const Botan::Private_Key& key, std::string_view padding, ByteView message,
                  Botan::RandomNumberGenerator& random);

}  // namespace atrest::tls
