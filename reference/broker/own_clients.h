// The streaming part as a client of the embedded server. In the real server it opens connections to
// its own port, so that whatever keeps a client out keeps it out, and the server does not start:
// passwords that it cannot present, limits that are too low for it, times that are over at once.
// Here nothing is sent, and this says what would have come of it. Not for an outside server
// (external_nats.h).
// Errors: kInvalid with the text of the real server's NATS library, which follows "Failed to start:
// ". Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "reference/base/status.h"
#include "reference/broker/broker.h"
#include "reference/broker/login.h"
#include "reference/broker/password.h"

namespace atrest::broker {

struct OwnLogin {
  Credentials credentials;     // These are as the configuration has them.
  std::string key_proof = {};  // This comes from Secrets::ProveKey.
  LoginEvidence evidence = {};
};

// The connections "send", "general", "acks" and "hb", one after the other, and the subscriptions
// that "general" needs. Returns their user, which is empty if it is not a listed one.
Result<wire::User> AdmitOwnClients(const BrokerOptions& server, const std::string& cluster_id,
                                   const OwnLogin& login);

// Whether one more subscription fits a connection that has COUNT: 0 and -1 are unlimited.
bool FitsSubscriptions(const BrokerOptions& server, int64_t count);
bool FitsSubjectTokens(const BrokerOptions& server, std::string_view subject);
// What the server says of a subject that has too many.
std::string TooManyTokens(std::string_view subject);

}  // namespace atrest::broker
