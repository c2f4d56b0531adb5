#include "reference/tls/certificate.h"

#include <openssl/core_names.h>

#include <algorithm>
#include <cctype>
#include <climits>
#include <string_view>

#include "reference/base/bytes.h"

namespace atrest::tls {
namespace {

constexpr int kRsaBitsMin = 1024;
constexpr int kRsaBitsMax = 8192;
constexpr int kCurveBitsMinInHandshake = 256;
constexpr int kNistCurves[] = {NID_secp224r1, NID_X9_62_prime256v1, NID_secp384r1, NID_secp521r1};
constexpr int kNeverCritical[] = {NID_subject_key_identifier, NID_authority_key_identifier,
                                  NID_info_access};

std::string_view ContentOf(const ASN1_STRING* text) {
  return AsText({ASN1_STRING_get0_data(text), static_cast<size_t>(ASN1_STRING_length(text))});
}

bool IsAscii(std::string_view text) {
  return std::ranges::all_of(text, [](unsigned char c) { return c < 0x80; });
}

bool IsReadableAttribute(const ASN1_STRING* value) {
  const int type = ASN1_STRING_type(value);
  const auto is_printable = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view(" '()+,-./:=?*&").contains(static_cast<char>(c));
  };
  if (type == V_ASN1_PRINTABLESTRING) return std::ranges::all_of(ContentOf(value), is_printable);
  if (type == V_ASN1_IA5STRING || type == V_ASN1_NUMERICSTRING) return IsAscii(ContentOf(value));
  return type == V_ASN1_UTF8STRING || type == V_ASN1_T61STRING || type == V_ASN1_BMPSTRING;
}

bool IsReadableUri(const std::string& uri) {
  const std::string host = HostOfUri(uri);
  const size_t colon = host.ends_with(']') ? std::string::npos : host.rfind(':');
  return host.empty() || (("." + host + ".").find("..") == std::string::npos &&
                          host.find_first_of(" \\^`{|}%") == std::string::npos &&
                          (colon == std::string::npos ||
                           host.find_first_not_of("0123456789", colon + 1) == std::string::npos));
}

Status CheckNames(const X509* certificate) {
  for (const auto* name : {X509_get_issuer_name(certificate), X509_get_subject_name(certificate)}) {
    for (int i = 0; i < X509_NAME_entry_count(name); ++i) {
      if (!IsReadableAttribute(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, i))))
        return X509Error("invalid RDNSequence: invalid attribute value");
    }
  }
  for (const int type : {GEN_DNS, GEN_EMAIL, GEN_URI, GEN_IPADD}) {
    for (const std::string& name : AlternativeNames(certificate, type)) {
      const bool is_valid = type == GEN_IPADD
                                ? name.size() == 4 || name.size() == 16
                                : IsAscii(name) && (type != GEN_URI || IsReadableUri(name));
      if (!is_valid) return X509Error("invalid subject alternative name");
    }
  }
  return Status();
}

Status CheckCurve(const X509* certificate) {
  const uint8_t* point = nullptr;
  int size = 0;
  X509_ALGOR* algorithm = nullptr;
  X509_PUBKEY_get0_param(nullptr, &point, &size, &algorithm, X509_get_X509_PUBKEY(certificate));
  const ASN1_OBJECT* kind = nullptr;
  int type = 0;
  const void* curve = nullptr;
  X509_ALGOR_get0(&kind, &type, &curve, algorithm);
  if (OBJ_obj2nid(kind) != NID_X9_62_id_ecPublicKey) return Status();
  if (type != V_ASN1_OBJECT) return X509Error("invalid ECDSA parameters");
  if (!std::ranges::contains(kNistCurves, OBJ_obj2nid(static_cast<const ASN1_OBJECT*>(curve))))
    return X509Error("unsupported elliptic curve");
  if (size > 0 && point[0] == POINT_CONVERSION_UNCOMPRESSED) return Status();
  return X509Error("failed to unmarshal elliptic curve point");
}

}  // namespace

Status CheckReadable(X509* certificate) {
  if (X509_get_version(certificate) > X509_VERSION_3) return X509Error("invalid version");
  if (ASN1_STRING_type(X509_get0_serialNumber(certificate)) == V_ASN1_NEG_INTEGER)
    return X509Error("negative serial number");
  ATREST_TRY(CheckCurve(certificate));
  for (int i = 0; i < X509_get_ext_count(certificate); ++i) {
    X509_EXTENSION* const extension = X509_get_ext(certificate, i);
    const ASN1_OBJECT* const id = X509_EXTENSION_get_object(extension);
    if (X509_get_ext_by_OBJ(certificate, id, i) >= 0)
      return X509Error("certificate contains duplicate extension");
    if (X509_EXTENSION_get_critical(extension) != 0 &&
        std::ranges::contains(kNeverCritical, OBJ_obj2nid(id)))
      return X509Error(std::string(OBJ_nid2sn(OBJ_obj2nid(id))) + " incorrectly marked critical");
  }
  // This is the only extension that Go decodes and OpenSSL's verification does not.
  int found = 0;
  const Owned<AUTHORITY_INFO_ACCESS> access(static_cast<AUTHORITY_INFO_ACCESS*>(
      X509_get_ext_d2i(certificate, NID_info_access, &found, nullptr)));
  if ((found >= 0 && !access) || (X509_get_extension_flags(certificate) & EXFLAG_INVALID) != 0)
    return X509Error("malformed extension");
  return CheckNames(certificate);
}

Status CheckSigningKey(const X509* certificate, Signed what) {
  const EVP_PKEY* const key = X509_get0_pubkey(certificate);
  const int type = key == nullptr ? EVP_PKEY_NONE : EVP_PKEY_get_base_id(key);
  if (type != EVP_PKEY_RSA && type != EVP_PKEY_EC && type != EVP_PKEY_ED25519)
    return X509Error("the key is not of the type RSA, ECDSA or Ed25519");
  const int bits = EVP_PKEY_get_bits(key);
  const bool in_handshake = what == Signed::kHandshake;
  if (type == EVP_PKEY_EC && in_handshake && bits < kCurveBitsMinInHandshake)
    return X509Error("unsupported elliptic curve");
  if (type != EVP_PKEY_RSA) return Status();
  if (bits < kRsaBitsMin || (in_handshake && bits > kRsaBitsMax))
    return X509Error("an RSA key of " + std::to_string(bits) + " bits is not accepted");
  size_t exponent = 0;
  if (EVP_PKEY_get_size_t_param(key, OSSL_PKEY_PARAM_RSA_E, &exponent) == 1 && exponent <= INT_MAX)
    return Status();
  return X509Error("the public exponent of an RSA key is too large");
}

std::vector<std::string> AlternativeNames(const X509* certificate, int type) {
  const Owned<GENERAL_NAMES> all(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> names;
  for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
    int found = 0;
    const void* value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(all.get(), i), &found);
    if (found == type) names.emplace_back(ContentOf(static_cast<const ASN1_STRING*>(value)));
  }
  return names;
}

std::string HostOfUri(const std::string& uri) {
  const size_t scheme_end = uri.find("://");
  if (scheme_end == std::string::npos) return "";
  const size_t begin = scheme_end + 3;
  const std::string authority = uri.substr(begin, uri.find_first_of("/?#", begin) - begin);
  return authority.substr(authority.rfind('@') + 1);
}

bool IsSameName(const X509_NAME* one, const X509_NAME* other) {
  const auto encoding = [](const X509_NAME* name) {
    const uint8_t* bytes = nullptr;
    size_t size = 0;
    X509_NAME_get0_der(name, &bytes, &size);
    return ByteView(bytes, size);
  };
  return Equal(encoding(one), encoding(other));
}

}  // namespace atrest::tls
