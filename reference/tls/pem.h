// Reads certificates and private keys from PEM files, which may have a byte order mark, CRLF line
// ends, and other text or blocks in between.
// Errors: kInvalid with Go's text, or kUnsupported. No error quotes the file.
#pragma once

#include <memory>
#include <string_view>

#include "reference/base/status.h"
#include "reference/tls/botan.h"

namespace atrest::tls {

struct KeyPair {
  Certificates chain;
  std::shared_ptr<Botan::Private_Key> key;
};

// Skips certificates that are malformed, as Go does.
Certificates ReadAuthorities(std::string_view pem);
// The key may be in PKCS #8 or in the traditional RSA or EC form.
Result<KeyPair> ReadKeyPair(std::string_view certificate_pem, std::string_view key_pem);

}  // namespace atrest::tls
