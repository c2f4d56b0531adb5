// The login of the streaming part with a user JWT, which the reference sends but does not verify.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/subjects.h"
#include "harness/tools/analysis/jetstream/config/jwt.h"
#include "harness/tools/analysis/jetstream/config/operator_config.h"
#include "harness/tools/analysis/stan/access/plan.h"
#include "reference/base/assign.h"
#include "reference/crypto/nkey.h"
#include "reference/env/posix_env.h"

namespace atrest::analysis {
namespace {

using client::PartOf;

// In this file, kInvalid means that the login is refused, and kUnsupported that this is unknown.
Result<nlohmann::json> StreamingUserClaims(const AccessPlan& plan) {
  const auto refused = [](const std::string& why) { return Status(Code::kInvalid, why); };
  if (plan.options.credentials_file.empty()) return refused("it has no credentials file");
  ATREST_ASSIGN(const std::string text, plan.outside.read_file(plan.options.credentials_file));
  ATREST_ASSIGN(const crypto::Secret seed, crypto::ReadNkeySeed(text));
  const auto claims = VerifiedClaims(crypto::ReadUserJwt(text), "user");
  if (!claims.ok()) return refused("its credentials file has no valid user JWT");
  const nlohmann::json& user = claims.value();
  const auto now_s = static_cast<uint64_t>(env::SystemClock().NowNs() / 1'000'000'000);
  const uint64_t expires_s = client::NumberOf(user, "exp");
  if (expires_s != 0 && expires_s <= now_s) return refused("its JWT has expired");
  if (client::NumberOf(user, "nbf") > now_s) return refused("its JWT is not valid yet");
  if (client::TextOf(user, "sub") != crypto::PublicNkey(seed) &&
      PartOf(PartOf(user, "nats"), "bearer_token") != true)
    return refused("the seed in its credentials file does not belong to the JWT");
  return user;
}

Result<nlohmann::json> AccountClaimsOf(const nlohmann::json& user, const OperatorConfig& config) {
  std::string account = client::TextOf(PartOf(user, "nats"), "issuer_account");
  if (account.empty()) account = client::TextOf(user, "iss");
  const AccountState state = config.StateOf(account);
  if (state == AccountState::kUnknown || state == AccountState::kElsewhere)
    return Status(Code::kUnsupported,
                  "the JWT of the operator or the account is not available here");
  if (state != AccountState::kAccepted) {
    return Status(Code::kInvalid,
                  "the JWT of its account " + account + " is missing, expired or not trusted");
  }
  const AccountJwt& jwt = config.accounts.at(account);
  if (!jwt.admits_clients) return Status(Code::kInvalid, "its account admits no clients");
  return VerifiedClaims(jwt.token, "account");
}

// Returns the user's permissions and limits. A scoped signing key replaces those in the JWT.
Result<nlohmann::json> RightsOfUser(const nlohmann::json& user, const nlohmann::json& account) {
  const nlohmann::json& settings = PartOf(account, "nats");
  for (const std::string& whom : {client::TextOf(user, "sub"), std::string("*")}) {
    const uint64_t revoked_s = client::NumberOf(PartOf(settings, "revocations"), whom.c_str());
    if (revoked_s != 0 && revoked_s >= client::NumberOf(user, "iat"))
      return Status(Code::kInvalid, "its account has revoked its JWT");
  }
  const nlohmann::json& own = PartOf(user, "nats");
  const std::string issuer = client::TextOf(user, "iss");
  if (issuer == client::TextOf(account, "sub")) return own;
  for (const nlohmann::json& key : PartOf(settings, "signing_keys")) {
    if (key == issuer) return own;
    if (client::TextOf(key, "key") != issuer) continue;
    for (const char* name : {"pub", "sub", "resp", "subs", "data", "payload"}) {
      if (!PartOf(own, name).empty() && PartOf(own, name) != 0)
        return Status(Code::kInvalid, "its JWT has its own limits despite a scoped signing key");
    }
    return PartOf(key, "template");
  }
  return Status(Code::kInvalid, "its JWT is not signed by a signing key of its account");
}

bool MapsStreamingSubjects(const nlohmann::json& mappings, const server::Options& options) {
  for (const auto& mapping : mappings.items()) {
    for (const std::string& subjects : {std::string("_STAN.>"), std::string("_INBOX.>"),
                                        std::string("raft.>"), options.discover_prefix + ".>"}) {
      if (nats::SubjectsOverlap(mapping.key(), subjects)) return true;
    }
  }
  return false;
}

// Whether a restriction depends on the traffic, the time or the network, or is a template.
bool HasUnjudgedRestriction(const nlohmann::json& rights, const nlohmann::json& settings) {
  constexpr int kAmpleCount = 100;
  constexpr int kAmpleBytes = 1 << 20;
  const auto is_below = [](const nlohmann::json& limits, const char* name, int ample) {
    const nlohmann::json& limit = PartOf(limits, name);
    return !limit.is_number() || (limit != -1 && limit < ample);
  };
  const nlohmann::json& limits = PartOf(settings, "limits");
  for (const nlohmann::json* it : {&rights, &limits}) {
    if (is_below(*it, "subs", kAmpleCount) || is_below(*it, "payload", kAmpleBytes)) return true;
  }
  const nlohmann::json& types = PartOf(rights, "allowed_connection_types");
  return is_below(limits, "conn", 10) || !PartOf(rights, "src").empty() ||
         !PartOf(rights, "times").empty() ||
         (!types.empty() && std::count(types.begin(), types.end(), "STANDARD") == 0) ||
         (PartOf(rights, "bearer_token") == true && PartOf(limits, "disallow_bearer") == true) ||
         rights.dump().contains("{{");
}

std::vector<wire::SubjectRule> RulesInJwt(const nlohmann::json& list) {
  std::vector<wire::SubjectRule> rules;
  for (const nlohmann::json& item : list) {
    std::istringstream words(item.is_string() ? item.get<std::string>() : "");
    wire::SubjectRule& rule = rules.emplace_back();
    words >> rule.subject >> rule.queue;
  }
  return rules;
}

wire::Permissions PermissionsInJwt(const nlohmann::json& rights) {
  const auto read = [](const nlohmann::json& from, wire::SubjectRules& into) {
    if (!PartOf(from, "allow").empty()) into.allow = RulesInJwt(PartOf(from, "allow"));
    into.deny = RulesInJwt(PartOf(from, "deny"));
  };
  wire::Permissions permissions;
  read(PartOf(rights, "pub"), permissions.publish);
  read(PartOf(rights, "sub"), permissions.subscribe);
  if (PartOf(rights, "resp").is_object()) {
    permissions.responses.emplace();
    if (!permissions.publish.allow) permissions.publish.allow.emplace();
  }
  return permissions;
}

Result<wire::Permissions> LogInWithJwt(const AccessPlan& plan, const OperatorConfig& config) {
  ATREST_ASSIGN(const nlohmann::json user, StreamingUserClaims(plan));
  if (user.contains("type")) return Status(Code::kUnsupported, "the user JWT has version 1");
  ATREST_ASSIGN(const nlohmann::json account, AccountClaimsOf(user, config));
  ATREST_ASSIGN(const nlohmann::json rights, RightsOfUser(user, account));
  const nlohmann::json& settings = PartOf(account, "nats");
  if (HasUnjudgedRestriction(rights, settings) ||
      MapsStreamingSubjects(PartOf(settings, "mappings"), plan.options)) {
    return Status(Code::kUnsupported,
                  "the JWT of the streaming user or its account has low limits, "
                  "mappings, templates or conditions for connections");
  }
  const wire::Permissions own = PermissionsInJwt(rights);
  const bool has_own = own.publish.allow || own.subscribe.allow || !own.publish.deny.empty() ||
                       !own.subscribe.deny.empty();
  return has_own ? own : PermissionsInJwt(PartOf(settings, "default_permissions"));
}

}  // namespace

std::optional<wire::Permissions> CheckOperatorLogin(AccessPlan& plan) {
  const Result<ServerConfig> config = ReadServerConfig({}, plan.outside.file);
  if (!config.ok() || !config.value().refusal.empty() || !config.value().operators) {
    plan.RefuseConfiguration(config.ok() ? config.value().refusal : config.status().message());
    return std::nullopt;
  }
  const Result<wire::Permissions> login = LogInWithJwt(plan, *config.value().operators);
  if (login.ok()) return login.value();
  const Status& why = login.status();
  if (why.code() == Code::kInvalid) {
    plan.Refuse("login-refused", "its streaming part cannot log in: " + why.message(),
                "Set `credentials` in the streaming section to the credentials file of a valid "
                "user, whose account the resolver has.");
  } else if (why.code() == Code::kUnsupported) {
    plan.Doubt(why.message());
  } else {
    plan.LacksFile(why);
  }
  return std::nullopt;
}

bool CheckExternalCredentials(AccessPlan& plan) {
  if (plan.options.credentials_file.empty()) return true;
  const Status valid = StreamingUserClaims(plan).status();
  if (valid.code() == Code::kInvalid) {
    plan.Doubt("a NATS server in operator mode refuses the streaming part: " + valid.message());
  } else if (!valid.ok()) {
    plan.LacksFile(valid);
  }
  return valid.ok();
}

}  // namespace atrest::analysis
