#include "reference/tls/chain.h"

#include <botan/x509path.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <memory>
#include <span>
#include <string>

namespace atrest::tls {
namespace {

using TimePoint = decltype(Botan::X509_Time().to_std_timepoint());

// A peer chooses the certificates, and must not be able to occupy the server's only thread.
constexpr int kSignatureChecksMax = 32;
constexpr size_t kIssuerKeyBitsMax = 8192;

constexpr char kNameConstraintsOid[] = "2.5.29.30";
constexpr char kRsaPssOid[] = "1.2.840.113549.1.1.10";
constexpr const char* kSha2Hashes[] = {"2.16.840.1.101.3.4.2.1", "2.16.840.1.101.3.4.2.2",
                                       "2.16.840.1.101.3.4.2.3"};
// RSA and ECDSA with SHA-2, and Ed25519.
constexpr const char* kSecureSignatures[] = {"1.2.840.113549.1.1.11",
                                             "1.2.840.113549.1.1.12",
                                             "1.2.840.113549.1.1.13",
                                             "1.2.840.10045.4.3.2",
                                             "1.2.840.10045.4.3.3",
                                             "1.2.840.10045.4.3.4",
                                             "1.3.101.112"};
// Key usage, alternative names, basic and name constraints, CRL locations, policies and extended
// key usage are the extensions that may be critical.
constexpr const char* kUnderstoodExtensions[] = {"2.5.29.15", "2.5.29.17", "2.5.29.19", "2.5.29.30",
                                                 "2.5.29.31", "2.5.29.32", "2.5.29.37"};

Status BadChain(const std::string& text) { return Status(Code::kInvalid, "x509: " + text); }

bool IsAmong(const Botan::OID& oid, std::span<const char* const> oids) {
  return std::ranges::any_of(oids, [&](const char* other) { return oid == Botan::OID(other); });
}

bool Contains(const Certificates& certificates, const Certificate& wanted) {
  return std::ranges::any_of(certificates, [&](const Certificate& other) {
    return other.signed_body() == wanted.signed_body();
  });
}

// Turns "2030/01/02 03:04:05 UTC" into "2030-01-02T03:04:05Z".
std::string Rfc3339(const Botan::X509_Time& time) {
  std::string text = time.readable_string();
  std::ranges::replace(text, '/', '-');
  return text.substr(0, 10) + "T" + text.substr(11, 8) + "Z";
}

std::vector<Botan::BER_Object> ElementsOf(const Botan::BER_Object& sequence) {
  std::vector<Botan::BER_Object> elements;
  Botan::BER_Decoder decoder(sequence.bits(), sequence.length());
  while (decoder.more_items()) elements.push_back(decoder.get_next_object());
  return elements;
}

std::vector<Botan::BER_Object> ElementsOf(const std::vector<uint8_t>& encoded) {
  return ElementsOf(Botan::BER_Decoder(encoded).get_next_object());
}

bool IsSecureSignature(const Botan::AlgorithmIdentifier& algorithm) {
  if (OidOf(algorithm) != Botan::OID(kRsaPssOid))
    return IsAmong(OidOf(algorithm), kSecureSignatures);
  // RSA-PSS names its hash in the parameter with the tag 0, and uses SHA-1 without it.
  const auto parameters = ElementsOf(ElementsOf(algorithm.BER_encode()).at(1));
  if (parameters.empty() || static_cast<int>(parameters[0].type()) != 0) return false;
  Botan::AlgorithmIdentifier hash;
  Botan::BER_Decoder(parameters[0].bits(), parameters[0].length()).decode(hash);
  return IsAmong(OidOf(hash), kSha2Hashes);
}

// Botan ignores constraints on these names unless they are critical, but `verify_and_map` derives
// users from them.
bool ConstrainsEmailOrUri(const Certificate& issuer) {
  constexpr int kEmailTag = 1;
  constexpr int kUriTag = 6;
  const Botan::OID oid(kNameConstraintsOid);
  if (!issuer.v3_extensions().extension_set(oid)) return false;
  for (const auto& subtrees : ElementsOf(issuer.v3_extensions().get_extension_bits(oid))) {
    for (const auto& subtree : ElementsOf(subtrees)) {
      const int tag = static_cast<int>(ElementsOf(subtree).at(0).type());
      if (tag == kEmailTag || tag == kUriTag) return true;
    }
  }
  return false;
}

bool IsSignedBy(const Certificate& certificate, const Certificate& issuer) try {
  const std::unique_ptr<Botan::Public_Key> key(issuer.subject_public_key());
  return IsSecureSignature(certificate.signature_algorithm()) &&
         key->key_length() <= kIssuerKeyBitsMax && certificate.check_signature(*key);
} catch (const std::exception&) {
  return false;
}

// Searches depth first for a valid path from the peer's certificate to a trusted one.
class PathSearch {
 public:
  PathSearch(const Certificates& presented, const Certificates& trusted, Purpose purpose,
             TimePoint now)
      : presented_(presented), trusted_(trusted), purpose_(purpose), now_(now) {}

  // Succeeds if PATH, whose links have been verified, can be completed.
  Status Complete(const Certificates& path) {
    ATREST_TRY(CheckAlone(path.back()));
    if (Contains(trusted_, path.back())) return CheckNameConstraints(path);
    Status outcome = BadChain("certificate signed by unknown authority");
    for (const Certificates* candidates : {&trusted_, &presented_}) {
      for (const Certificate& issuer : *candidates) {
        if (Contains(path, issuer) || !HasIssued(issuer, path.back())) continue;
        Certificates longer = path;
        longer.push_back(issuer);
        outcome = path.size() - 1 > issuer.path_limit()
                      ? BadChain("too many intermediates for path length constraint")
                      : Complete(longer);
        if (outcome.ok()) return outcome;
      }
    }
    return outcome;
  }

 private:
  bool HasIssued(const Certificate& issuer, const Certificate& certificate) {
    if (issuer.raw_subject_dn() != certificate.raw_issuer_dn()) return false;
    // Only version 3 can state that a certificate is an authority.
    const bool is_authority =
        issuer.x509_version() >= 3 ? issuer.is_CA_cert() : Contains(trusted_, issuer);
    return is_authority && ++signature_checks_ <= kSignatureChecksMax &&
           IsSignedBy(certificate, issuer);
  }

  Status CheckAlone(const Certificate& certificate) const {
    const Botan::Extensions& extensions = certificate.v3_extensions();
    for (const Botan::OID& oid : extensions.get_extension_oids()) {
      if (extensions.critical_extension_set(oid) && !IsAmong(oid, kUnderstoodExtensions)) {
        return BadChain("unhandled critical extension");
      }
    }
    const Botan::X509_Time now(now_);
    const bool is_early = now < certificate.not_before();
    if (is_early || now > certificate.not_after()) {
      return BadChain("certificate has expired or is not yet valid: current time " + Rfc3339(now) +
                      (is_early ? " is before " + Rfc3339(certificate.not_before())
                                : " is after " + Rfc3339(certificate.not_after())));
    }
    const char* const wanted[] = {
        purpose_ == Purpose::kServer ? "1.3.6.1.5.5.7.3.1" : "1.3.6.1.5.5.7.3.2",
        "2.5.29.37.0"};  // This one stands for any purpose.
    const auto& usages = certificate.extended_key_usage();
    const auto fits = [&](const Botan::OID& usage) { return IsAmong(usage, wanted); };
    if (usages.empty() || std::ranges::any_of(usages, fits)) return Status();
    return BadChain("certificate specifies an incompatible key usage");
  }

  // Constraints on hosts are left to Botan's validator, which rejects more than Go's.
  Status CheckNameConstraints(const Certificates& path) const {
    const auto constrains = [](const Certificate& certificate) {
      return certificate.v3_extensions().extension_set(Botan::OID(kNameConstraintsOid));
    };
    if (std::none_of(path.begin() + 1, path.end(), constrains)) return Status();
    if (std::any_of(path.begin() + 1, path.end(), ConstrainsEmailOrUri)) {
      return Status(Code::kUnsupported,
                    "x509: name constraints on email addresses and URIs are not supported here");
    }
    const Botan::Certificate_Store_In_Memory root(path.back());
    const auto result = Botan::x509_path_validate(path, Botan::Path_Validation_Restrictions(), root,
                                                  "", Botan::Usage_Type::UNSPECIFIED, now_);
    if (result.successful_validation()) return Status();
    return Status(Code::kUnsupported,
                  "x509: a chain with name constraints was rejected: " + result.result_string());
  }

  const Certificates& presented_;
  const Certificates& trusted_;
  const Purpose purpose_;
  const TimePoint now_;
  int signature_checks_ = 0;
};

}  // namespace

Status VerifyChain(const Certificates& presented, const Certificates& trusted, Purpose purpose,
                   int64_t now_ns) try {
  const TimePoint now(std::chrono::seconds(now_ns / 1'000'000'000));
  return PathSearch(presented, trusted, purpose, now).Complete({presented.at(0)});
} catch (const std::exception& error) {
  return Status(Code::kUnsupported, std::string("x509: ") + error.what());
}

}  // namespace atrest::tls
