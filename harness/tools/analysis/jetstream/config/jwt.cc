#include "harness/tools/analysis/jetstream/config/jwt.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/stores/base64.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"

namespace atrest::analysis {
namespace {

// The parts of a token are in base64url without padding (RFC 4648 section 5).
std::string EncodeJwtPart(ByteView bytes) {
  std::string text = stores::ToBase64(bytes);
  std::erase(text, '=');
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

std::optional<Bytes> DecodeJwtPart(std::string_view part) {
  if (part.find_first_of("+/=") != std::string_view::npos) return std::nullopt;
  std::string text(part);
  std::ranges::replace(text, '-', '+');
  std::ranges::replace(text, '_', '/');
  text.append((4 - text.size() % 4) % 4, '=');
  return stores::FromBase64(text);
}

// The result is not an object if PART does not hold one.
nlohmann::json JsonOfJwtPart(std::string_view part) {
  // Copying and printing a value are recursive, so deeper levels are dropped.
  constexpr int kDepthMax = 100;
  const auto is_shallow = [](int depth, nlohmann::json::parse_event_t, nlohmann::json&) {
    return depth <= kDepthMax;
  };
  const Bytes bytes = DecodeJwtPart(part).value_or(Bytes());
  return nlohmann::json::parse(AsText(bytes), is_shallow, false);
}

bool IsNkeyHeader(const nlohmann::json& header) {
  const std::string algorithm = ToLower(client::TextOf(header, "alg"));
  return ToLower(client::TextOf(header, "typ")) == "jwt" &&
         (algorithm == "ed25519" || algorithm == "ed25519-nkey");
}

// Version 1 has its type at the top level, and its signature does not cover the header.
bool IsFirstVersion(const nlohmann::json& claims) {
  return !client::TextOf(claims, "type").empty();
}

}  // namespace

Result<nlohmann::json> VerifiedClaims(std::string_view token, std::string_view type) {
  const Status malformed(Code::kInvalid, "it is not a well-formed JWT");
  token = token.substr(0, token.find_last_not_of("\r\n") + 1);
  if (token.size() > kJwtBytesMax || std::ranges::count(token, '.') != 2) return malformed;
  const size_t header_end = token.find('.');
  const size_t claims_end = token.rfind('.');
  const std::string_view payload = token.substr(header_end + 1, claims_end - header_end - 1);
  nlohmann::json claims = JsonOfJwtPart(payload);
  const auto signature = DecodeJwtPart(token.substr(claims_end + 1));
  if (!IsNkeyHeader(JsonOfJwtPart(token.substr(0, header_end))) || !claims.is_object() ||
      !signature)
    return malformed;
  const bool is_first = IsFirstVersion(claims);
  const nlohmann::json& nats = client::PartOf(claims, "nats");
  if (client::TextOf(is_first ? claims : nats, "type") != type)
    return Status(Code::kInvalid, "it is not the JWT of an " + std::string(type));
  if (!is_first && client::NumberOf(nats, "version") != 2)
    return Status(Code::kInvalid, "its version is neither 1 nor 2");
  if (!client::IsSignedBy(client::TextOf(claims, "iss"),
                          is_first ? payload : token.substr(0, claims_end), *signature))
    return Status(Code::kInvalid, "its signature is wrong");
  return claims;
}

Result<std::string> IssueJwt(nlohmann::json claims, const client::NkeyPair& issuer) {
  constexpr std::string_view kHeader = R"({"typ":"JWT","alg":"ed25519-nkey"})";
  claims["iss"] = issuer.public_key;
  const std::string payload = EncodeJwtPart(AsBytes(JsonText(claims)));
  const std::string text = EncodeJwtPart(AsBytes(kHeader)) + "." + payload;
  ATREST_ASSIGN(const Bytes signature, issuer.Sign(IsFirstVersion(claims) ? payload : text));
  return text + "." + EncodeJwtPart(signature);
}

}  // namespace atrest::analysis
