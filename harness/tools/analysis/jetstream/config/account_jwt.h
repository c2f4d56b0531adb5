// What the JWT of an account says about the account's name, its validity and its use of JetStream.
// Errors: a token that a server would reject is data (AccountJwt::defect).
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/tools/analysis/jetstream/config/server_config.h"

namespace atrest::analysis {

struct AccountJwt {
  std::string token = {};
  // False if the token is malformed or its signature is wrong. Then only `defect` is set below.
  bool is_decoded = false;
  std::string defect = {};  // Why no server accepts the token, as a clause; "" if one may.

  std::string id = {};
  std::string issuer = {};
  std::string subject = {};  // The public key of the account.
  std::string name = {};
  // These three are Unix times. Zero means that the token has no such time.
  int64_t issued_s = 0;
  int64_t not_before_s = 0;
  int64_t expires_s = 0;

  // The limits for each tier, such as "R3", or for all streams under "". Empty without JetStream.
  std::map<std::string, AccountConfig> tiers = {};
  // The sums of the tiers' limits, which a single server sets aside for the account.
  int64_t reserved_disk = 0;
  int64_t reserved_memory = 0;
  bool admits_clients = false;  // False if it allows no connection, subscription or payload.

  // Returns null if the account has no limits for streams with so many replicas.
  const AccountConfig* TierFor(int64_t replicas) const;
};

// ACCOUNT is the public key under which a resolver holds TOKEN.
AccountJwt ReadAccountJwt(const std::string& account, std::string token);

}  // namespace atrest::analysis
