// The parts of Botan that this folder uses. No header that other folders include may include it.
#pragma once

#include <botan/ber_dec.h>
#include <botan/certstor.h>
#include <botan/hash.h>
#include <botan/pk_keys.h>
#include <botan/pkix_types.h>
#include <botan/rng.h>
#include <botan/x509cert.h>

#include <vector>

namespace atrest::tls {

using Certificate = Botan::X509_Certificate;
using Certificates = std::vector<Certificate>;

inline Botan::OID OidOf(const Botan::AlgorithmIdentifier& algorithm) {
#if BOTAN_VERSION_MAJOR >= 3
  return algorithm.oid();
#else
  return algorithm.get_oid();
#endif
}

}  // namespace atrest::tls
