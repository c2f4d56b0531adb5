// Decides who a client of the embedded server is, and what it may publish (secured.md 3).
// Ownership: a user is borrowed from the broker's options.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "reference/broker/broker.h"
#include "reference/broker/connect_options.h"

namespace atrest::broker {

bool RequiresLogin(const BrokerOptions& server);
bool HasNkeyUsers(const BrokerOptions& server);

// What the server knows about a connection, apart from its CONNECT.
struct LoginEvidence {
  std::string nonce;
  std::string certified_user;
};

// Returns nothing if the login is refused, and null if it is accepted without a listed user.
// If the server chooses the user, it writes the name to CONNECT.
std::optional<const wire::User*> Authenticate(const BrokerOptions& server,
                                              const LoginEvidence& evidence,
                                              ConnectOptions& connect);

// The reply subjects that a client with `allow_responses` has received and may still publish to.
// Beyond about a million, the oldest are forgotten.
class ResponseGrants {
 public:
  void Grant(std::string_view reply, int64_t now_ns, const wire::ResponseLimits& limits);
  // Returns whether SUBJECT is granted, and counts one response.
  bool Use(std::string_view subject, int64_t now_ns, const wire::ResponseLimits& limits);

 private:
  struct Entry {
    uint64_t number = 0;
    int64_t granted_ns = 0;
    int64_t used = 0;
  };
  using Entries = std::map<std::string, Entry, std::less<>>;

  void Expire(int64_t now_ns, const wire::ResponseLimits& limits);
  void Erase(Entries::iterator entry);

  Entries entries_;
  std::map<uint64_t, Entries::iterator> by_age_;
  uint64_t granted_ = 0;
};

}  // namespace atrest::broker
