#include "reference/broker/login.h"

#include <algorithm>

#include "reference/broker/password.h"
#include "reference/crypto/nkey.h"

namespace atrest::broker {
namespace {

constexpr size_t kGrantsMax = 1 << 20;

const wire::User* FindUser(const BrokerOptions& server, std::string wire::User::* member,
                           const std::string& value) {
  const auto found = std::ranges::find(server.users, value, member);
  return value.empty() || found == server.users.end() || !found->may_connect ? nullptr : &*found;
}

}  // namespace

bool RequiresLogin(const BrokerOptions& server) {
  return !server.user.empty() || !server.token.empty() || !server.users.empty();
}

bool HasNkeyUsers(const BrokerOptions& server) {
  return std::ranges::any_of(server.users, [](const auto& user) { return !user.nkey.empty(); });
}

std::optional<const wire::User*> Authenticate(const BrokerOptions& server,
                                              const LoginEvidence& evidence,
                                              ConnectOptions& connect) {
  if (!RequiresLogin(server)) return nullptr;
  const auto accept_if = [](bool is_proven, const wire::User* user) {
    return is_proven ? std::optional(user) : std::nullopt;
  };
  if (!connect.nkey.empty() && HasNkeyUsers(server)) {
    const wire::User* user = FindUser(server, &wire::User::nkey, connect.nkey);
    return accept_if(user && crypto::VerifyNkey(user->nkey, evidence.nonce, connect.sig), user);
  }
  if (std::ranges::any_of(server.users, [](const auto& user) { return user.nkey.empty(); })) {
    if (server.tls_maps_users) {
      if (evidence.certified_user.empty()) return std::nullopt;
      connect.user = evidence.certified_user;
    } else if ((connect.user + connect.pass + connect.auth_token).empty()) {
      if (const wire::User* guest = FindUser(server, &wire::User::name, server.no_auth_user)) {
        connect.user = guest->name;
        connect.pass = guest->password;
      }
    }
    if (!connect.user.empty()) {
      const wire::User* user = FindUser(server, &wire::User::name, connect.user);
      return accept_if(user && PasswordMatches(user->password, connect.pass), user);
    }
  }
  if (server.user.empty() && server.token.empty()) return std::nullopt;
  return accept_if(MayEnter({server.user, server.password, server.token},
                            {connect.user, connect.pass, connect.auth_token}),
                   nullptr);
}

void ResponseGrants::Grant(std::string_view reply, int64_t now_ns,
                           const wire::ResponseLimits& limits) {
  Expire(now_ns, limits);
  if (const auto old = entries_.find(reply); old != entries_.end()) Erase(old);
  ++granted_;
  by_age_[granted_] = entries_.emplace(reply, Entry{granted_, now_ns}).first;
}

bool ResponseGrants::Use(std::string_view subject, int64_t now_ns,
                         const wire::ResponseLimits& limits) {
  Expire(now_ns, limits);
  const auto entry = entries_.find(subject);
  if (entry == entries_.end()) return false;
  if (++entry->second.used == limits.count) Erase(entry);
  return true;
}

void ResponseGrants::Expire(int64_t now_ns, const wire::ResponseLimits& limits) {
  while (!by_age_.empty()) {
    const auto oldest = by_age_.begin()->second;
    const bool has_expired =
        limits.expiry_ns > 0 && now_ns - oldest->second.granted_ns > limits.expiry_ns;
    if (!has_expired && entries_.size() <= kGrantsMax) return;
    Erase(oldest);
  }
}

void ResponseGrants::Erase(Entries::iterator entry) {
  by_age_.erase(entry->second.number);
  entries_.erase(entry);
}

}  // namespace atrest::broker
