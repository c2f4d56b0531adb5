// The users of a NATS server and the subjects that they may use (secured.md 3).
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atrest::wire {

struct SubjectRule {
  std::string subject;  // A valid subscription.
  std::string queue;    // If this is set, the rule is about queue subscriptions only.
};

struct SubjectRules {
  std::optional<std::vector<SubjectRule>> allow;  // Without a list, everything is allowed.
  std::vector<SubjectRule> deny;
};

// How often and for how long a user may answer a request. A negative value is unlimited.
struct ResponseLimits {
  int64_t count = 1;
  int64_t expiry_ns = 120'000'000'000;
};

struct Permissions {
  // This ignores `responses`, which depend on what a connection has received.
  bool MayPublish(std::string_view subject) const;
  bool MaySubscribe(std::string_view subject, std::string_view queue = {}) const;
  // Once a connection has a subscription that wholly covers a denied subject, its messages are
  // filtered by MayReceive. As in the real server, a partial overlap does not start the filter.
  bool StartsFilter(std::string_view subscription) const;
  bool MayReceive(std::string_view subject) const;

  SubjectRules publish;
  SubjectRules subscribe;
  std::optional<ResponseLimits> responses;
};

// A user has either a name and a password, or an NKey.
struct User {
  std::string name;
  std::string password;
  std::string nkey;
  std::optional<Permissions> permissions;
  bool may_connect = true;  // This is false if the user is limited to other types of connection.
};

}  // namespace atrest::wire
