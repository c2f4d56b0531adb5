// The names in a certificate, matched by the rules of Go and nats-server (secured.md 2). Botan's
// own matching falls back to the common name and knows no IPv6 addresses.
// Errors: kInvalid with Go's text.
#pragma once

#include <string>
#include <vector>

#include "reference/base/status.h"
#include "reference/tls/botan.h"

namespace atrest::tls {

// Checks that CERTIFICATE is for HOST, which is a name or an IP address.
Status CheckHost(const Certificate& certificate, const std::string& host);

// Returns the one of USERS whom CERTIFICATE names, or "".
std::string MappedUser(const Certificate& certificate, const std::vector<std::string>& users);

}  // namespace atrest::tls
