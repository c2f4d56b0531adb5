#include "reference/tls/pem.h"

#include <openssl/core_names.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "reference/base/assign.h"

namespace atrest::tls {
namespace {

struct PemBlock {
  std::string label;
  bool has_headers = false;
  Bytes content;
};

Status KeyPairError(const std::string& text) { return {Code::kInvalid, "tls: " + text}; }

// Replaces the base64 digits in CONTENT by their bytes, and returns whether they are valid.
bool DecodeBase64(Bytes& content) {
  std::erase_if(content, [](uint8_t c) { return c == ' ' || c == '\t' || c == '\r'; });
  const std::string_view text = AsText(content);
  const size_t digits = std::min(text.find_first_of("=-"), text.size());
  const std::string_view padding = text.substr(digits);
  if (text.size() % 4 != 0 || !std::string_view("==").starts_with(padding)) return false;
  Bytes bytes(text.size());
  const int size = EVP_DecodeBlock(bytes.data(), content.data(), static_cast<int>(text.size()));
  if (size < 0 || static_cast<size_t>(size) != text.size() / 4 * 3) return false;
  bytes.resize(static_cast<size_t>(size) - padding.size());
  content = std::move(bytes);
  return true;
}

std::vector<PemBlock> PemBlocks(std::string_view file) {
  constexpr std::string_view kBegin = "-----BEGIN ";
  constexpr std::string_view kDashes = "-----";
  std::vector<PemBlock> blocks;
  PemBlock open;  // It has no label between blocks.
  while (!file.empty()) {
    std::string_view line = file.substr(0, file.find('\n'));
    if (line.size() < file.size() && line.ends_with('\r')) line.remove_suffix(1);
    file.remove_prefix(std::min(file.find('\n'), file.size() - 1) + 1);
    line = line.substr(0, line.find_last_not_of(" \t") + 1);
    if (line.starts_with(kBegin)) {
      line.remove_prefix(kBegin.size());
      open = PemBlock();
      if (line.ends_with(kDashes)) open.label = line.substr(0, line.size() - kDashes.size());
    } else if (line.starts_with("-----END ")) {
      if (line == "-----END " + open.label + "-----" && DecodeBase64(open.content))
        blocks.push_back(open);
      open = PemBlock();
    } else if (open.content.empty() && line.contains(':')) {
      open.has_headers = true;
    } else {
      Append(open.content, AsBytes(line));
    }
  }
  return blocks;
}

Result<Owned<X509>> DecodeCertificate(const Bytes& der) {
  const uint8_t* at = der.data();
  Owned<X509> certificate(d2i_X509(nullptr, &at, static_cast<long>(der.size())));
  if (!certificate || at != der.data() + der.size()) return X509Error("malformed certificate");
  ATREST_TRY(CheckReadable(certificate.get()));
  return certificate;
}

Result<Owned<EVP_PKEY>> DecodeKey(const Bytes& der, const X509* leaf, KeyTest test) {
  const uint8_t* at = der.data();
  Owned<EVP_PKEY> key(d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(der.size())));
  const int type = key ? EVP_PKEY_get_base_id(key.get()) : EVP_PKEY_NONE;
  int is_unnamed_curve = 0;
  EVP_PKEY_get_int_param(key.get(), OSSL_PKEY_PARAM_EC_DECODED_FROM_EXPLICIT_PARAMS,
                         &is_unnamed_curve);
  if ((type != EVP_PKEY_RSA && type != EVP_PKEY_EC && type != EVP_PKEY_ED25519) ||
      is_unnamed_curve != 0)
    return KeyPairError("failed to parse private key");
  const EVP_PKEY* const certified = X509_get0_pubkey(leaf);
  if (certified == nullptr || EVP_PKEY_get_base_id(certified) != type)
    return KeyPairError("private key type does not match public key type");
  if (EVP_PKEY_eq(certified, key.get()) != 1)
    return KeyPairError("private key does not match public key");
  if (test == KeyTest::kThorough) {
    const Owned<EVP_PKEY_CTX> context(EVP_PKEY_CTX_new(key.get(), nullptr));
    if (!context || EVP_PKEY_pairwise_check(context.get()) != 1)
      return KeyPairError("failed to parse private key");
  }
  return key;
}

}  // namespace

Certificates ReadAuthorities(std::string_view pem) {
  Certificates authorities;
  for (const PemBlock& block : PemBlocks(pem)) {
    if (block.label != "CERTIFICATE" || block.has_headers) continue;
    Result<Owned<X509>> decoded = DecodeCertificate(block.content);
    if (decoded.ok()) authorities.push_back(std::move(decoded).value());
  }
  return authorities;
}

Result<KeyPair> ReadKeyPair(std::string_view certificate_pem, std::string_view key_pem,
                            KeyTest test) {
  KeyPair pair;
  for (const PemBlock& block : PemBlocks(certificate_pem)) {
    if (block.label != "CERTIFICATE") continue;
    Result<Owned<X509>> decoded = DecodeCertificate(block.content);
    if (decoded.ok()) {
      pair.chain.push_back(std::move(decoded).value());
    } else if (pair.chain.empty()) {
      return decoded.status();
    } else {
      pair.flaw = decoded.status();
    }
  }
  if (pair.chain.empty()) return KeyPairError("failed to find any PEM data in certificate input");
  for (const PemBlock& block : PemBlocks(key_pem)) {
    if (!(" " + block.label).ends_with(" PRIVATE KEY")) continue;
    ATREST_ASSIGN(pair.key, DecodeKey(block.content, pair.chain[0].get(), test));
    if (pair.flaw.ok()) pair.flaw = CheckSigningKey(pair.chain[0].get(), Signed::kHandshake);
    return pair;
  }
  return KeyPairError("failed to find any PEM data in key input");
}

}  // namespace atrest::tls
