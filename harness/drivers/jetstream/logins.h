// How clients log in to the accounts of a server that the harness has configured.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/drivers/client/connection.h"
#include "harness/scenario/jetstream/steps.h"

namespace atrest::driver {

// Each named account has one user of its own name. The global account needs no login.
inline client::Login LoginOf(const std::string& account) {
  if (account == scenario::kGlobalAccount) return {};
  return {account, "password-of-" + account};
}

}  // namespace atrest::driver
