// Rehearses operator mode without any secret of the real operator. A new operator signs the claims
// of each account again, after adding a signing key with which the rehearsal issues its own users.
// The accounts keep their public keys and JetStream limits, so directory names and encryption
// remain valid. Only JWTs that the planned server would accept are signed again.
// Errors: kIo if a key or a signature cannot be made. Threads: values.
#pragma once

#include <set>
#include <string>

#include "harness/drivers/client/nkey.h"
#include "harness/tools/rehearse/jetstream/config.h"

namespace atrest::rehearse {

// Whether PLANNED is in operator mode, and tells what becomes of each of the STORED accounts.
bool CanSubstituteOperator(const analysis::ServerConfig& planned,
                           const std::set<std::string>& stored);

class SubstituteOperator {
 public:
  static Result<SubstituteOperator> Make();

  // Both functions require CanSubstituteOperator(PLANNED, STORED).
  // Returns the settings that replace the operator and the resolver of PLANNED.
  Result<std::string> SettingsFor(const analysis::ServerConfig& planned,
                                  const std::set<std::string>& stored) const;
  // Returns a login for each of the STORED accounts whose users the planned server admits.
  Result<Logins> LoginsFor(const analysis::ServerConfig& planned,
                           const std::set<std::string>& stored) const;

 private:
  SubstituteOperator() = default;

  client::NkeyPair operator_;
  client::NkeyPair signer_;  // The signing key that is added to every account.
  client::NkeyPair user_;
};

}  // namespace atrest::rehearse
