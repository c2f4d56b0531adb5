#include "reference/tls/pem.h"

#include <botan/base64.h>
#include <botan/data_src.h>
#include <botan/ecdsa.h>
#include <botan/pkcs8.h>
#include <botan/rsa.h>

#include <algorithm>
#include <exception>
#include <string>
#include <vector>

#include "reference/base/assign.h"
#include "reference/base/saved_text.h"

namespace atrest::tls {
namespace {

constexpr char kMustStapleOid[] = "1.3.6.1.5.5.7.1.24";

struct PemBlock {
  std::string label;
  std::string base64;
};

std::vector<PemBlock> PemBlocks(std::string_view file) {
  constexpr std::string_view kBegin = "-----BEGIN ";
  constexpr std::string_view kDashes = "-----";
  const Result<std::string> clean = SavedText(file);
  std::string_view rest = clean.ok() ? std::string_view(clean.value()) : file;
  std::vector<PemBlock> blocks;
  for (size_t at = rest.find(kBegin); at != std::string_view::npos; at = rest.find(kBegin)) {
    rest.remove_prefix(at + kBegin.size());
    const size_t label_end = rest.find(kDashes);
    if (label_end == std::string_view::npos) break;
    const std::string label(rest.substr(0, label_end));
    rest.remove_prefix(label_end + kDashes.size());
    const size_t end = std::min(rest.find(kDashes), rest.size());
    if (rest.substr(end).starts_with("-----END " + label + "-----")) {
      blocks.push_back({label, std::string(rest.substr(0, end))});
    }
  }
  return blocks;
}

Result<Certificate> DecodeCertificate(const PemBlock& block) try {
  const auto der = Botan::base64_decode(block.base64);
  return Certificate(der.data(), der.size());
} catch (const std::exception& error) {
  // Go reads some certificates that Botan does not, such as those that expire in the year 9999.
  return Status(Code::kUnsupported, std::string("x509: malformed certificate: ") + error.what());
}

// Botan reads no traditional files, but their content is what PKCS #8 wraps. The certificate
// supplies the wrapper's algorithm and curve.
std::shared_ptr<Botan::Private_Key> DecodeKey(const PemBlock& block, const Certificate& leaf) {
  const auto der = Botan::base64_decode(block.base64);
  if (block.label == "RSA PRIVATE KEY") {
    return std::make_shared<Botan::RSA_PrivateKey>(leaf.subject_public_key_algo(), der);
  }
  if (block.label == "EC PRIVATE KEY") {
    return std::make_shared<Botan::ECDSA_PrivateKey>(leaf.subject_public_key_algo(), der);
  }
  Botan::DataSource_Memory source(der);
  return Botan::PKCS8::load_key(source);
}

Status CheckKeyPair(const Certificate& leaf, const Botan::Private_Key& key) {
  const std::unique_ptr<Botan::Public_Key> certified(leaf.subject_public_key());
  if (certified->algo_name() != key.algo_name()) {
    return Status(Code::kInvalid, "tls: private key type does not match public key type");
  }
  if (certified->public_key_bits() != key.public_key_bits()) {
    return Status(Code::kInvalid, "tls: private key does not match public key");
  }
  if (key.algo_name() != "RSA" && key.algo_name() != "ECDSA") {
    return Status(Code::kUnsupported, "a certificate with a key of type " + key.algo_name() +
                                          " is not supported here; use RSA or ECDSA");
  }
  if (leaf.v3_extensions().extension_set(Botan::OID(kMustStapleOid))) {
    return Status(Code::kUnsupported,
                  "a certificate that requires OCSP stapling is not supported here");
  }
  return Status();
}

}  // namespace

Certificates ReadAuthorities(std::string_view pem) {
  Certificates authorities;
  for (const PemBlock& block : PemBlocks(pem)) {
    if (block.label != "CERTIFICATE") continue;
    const Result<Certificate> decoded = DecodeCertificate(block);
    if (decoded.ok()) authorities.push_back(decoded.value());
  }
  return authorities;
}

Result<KeyPair> ReadKeyPair(std::string_view certificate_pem, std::string_view key_pem) try {
  KeyPair pair;
  for (const PemBlock& block : PemBlocks(certificate_pem)) {
    if (block.label != "CERTIFICATE") continue;
    ATREST_ASSIGN(pair.chain.emplace_back(), DecodeCertificate(block));
  }
  if (pair.chain.empty()) {
    return Status(Code::kInvalid, "tls: failed to find any PEM data in certificate input");
  }
  for (const PemBlock& block : PemBlocks(key_pem)) {
    if (!block.label.ends_with("PRIVATE KEY")) continue;
    pair.key = DecodeKey(block, pair.chain[0]);
    ATREST_TRY(CheckKeyPair(pair.chain[0], *pair.key));
    return pair;
  }
  return Status(Code::kInvalid, "tls: failed to find any PEM data in key input");
} catch (const std::exception&) {
  return Status(Code::kInvalid, "tls: failed to parse private key");
}

}  // namespace atrest::tls
