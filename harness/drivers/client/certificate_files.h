// Checks of certificates and private keys in PEM form, without a connection.
// Threads: pure functions, apart from the system's clock.
#pragma once

#include <string>

namespace atrest::client {

// All of these look at the first certificate in the text.
bool HasCertificate(const std::string& certificate);
bool IsCertificateCurrent(const std::string& certificate);
// Returns whether its extended key usage, if it has one, lets a TLS server use it.
bool IsServerCertificate(const std::string& certificate);
// False also if the key is malformed or needs a passphrase.
bool IsKeyOfCertificate(const std::string& key, const std::string& certificate);

}  // namespace atrest::client
