// Verifies a peer's certificate chain by Go's rules. Botan's validator alone would reject what
// deployments rely on: in Go, any trusted certificate ends a path, even an intermediate authority
// or the peer's own certificate. Revocation is not checked, as in Go.
// Errors: kInvalid with Go's text, or kUnsupported if Go might accept the chain.
#pragma once

#include <cstdint>

#include "reference/base/status.h"
#include "reference/tls/botan.h"

namespace atrest::tls {

enum class Purpose { kServer, kClient };

// PRESENTED begins with the peer's own certificate, and must not be empty.
Status VerifyChain(const Certificates& presented, const Certificates& trusted, Purpose purpose,
                   int64_t now_ns);

}  // namespace atrest::tls
