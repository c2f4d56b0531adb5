// The JSON Web Tokens of NATS, which are signed with NKeys. Both of their versions are supported.
// Errors: kInvalid, with a clause that says what is wrong with the token.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "harness/drivers/client/nkey.h"
#include "reference/base/status.h"

namespace atrest::analysis {

inline constexpr uint64_t kJwtBytesMax = 4 << 20;

// Returns the claims of TOKEN, if it is of this TYPE ("operator" or "account") and the issuer that
// it names has signed it. Whether that issuer deserves trust is for the caller to decide. Like a
// server, this accepts line ends after the token, but no other text around it.
Result<nlohmann::json> VerifiedClaims(std::string_view token, std::string_view type);

// Returns a token with CLAIMS, in which ISSUER has replaced any earlier issuer.
Result<std::string> IssueJwt(nlohmann::json claims, const client::NkeyPair& issuer);

}  // namespace atrest::analysis
