#include "harness/tools/analysis/jetstream/config/account_jwt.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/tools/analysis/jetstream/config/jwt.h"

namespace atrest::analysis {
namespace {

class AccountClaimsReader {
 public:
  explicit AccountClaimsReader(AccountJwt& jwt) : jwt_(jwt) {}

  void Read(const nlohmann::json& claims) {
    jwt_.id = client::TextOf(claims, "jti");
    jwt_.issuer = client::TextOf(claims, "iss");
    jwt_.subject = client::TextOf(claims, "sub");
    jwt_.name = client::TextOf(claims, "name");
    jwt_.issued_s = Integer(claims, "iat");
    jwt_.not_before_s = Integer(claims, "nbf");
    jwt_.expires_s = Integer(claims, "exp");
    const nlohmann::json& nats = client::PartOf(claims, "nats");
    const nlohmann::json& limits = client::PartOf(nats, "limits");
    jwt_.admits_clients = Integer(limits, "conn") != 0 && Integer(limits, "subs") != 0 &&
                          Integer(limits, "payload") != 0;
    CheckSharing(nats, limits);
    // A token of version 1 cannot enable JetStream.
    if (client::TextOf(claims, "type").empty()) ReadTiers(limits);
  }

 private:
  // An absent member is zero, also where that is the strictest limit.
  int64_t Integer(const nlohmann::json& object, const char* name) {
    const nlohmann::json& value = client::PartOf(object, name);
    if (value.is_number_integer()) return value.get<int64_t>();
    if (!value.is_null()) jwt_.defect = "its member \"" + std::string(name) + "\" is no integer";
    return 0;
  }

  void CheckSharing(const nlohmann::json& nats, const nlohmann::json& limits) {
    for (const char* kind : {"imports", "exports"}) {
      const int64_t limit = Integer(limits, kind);
      if (limit != -1 && static_cast<int64_t>(client::PartOf(nats, kind).size()) > limit)
        jwt_.defect = "it has more " + std::string(kind) + " than its own limits allow";
    }
    if (Integer(limits, "exports") == -1 || client::PartOf(limits, "wildcards") == true) return;
    for (const nlohmann::json& exported : client::PartOf(nats, "exports")) {
      const std::string subject = "." + client::TextOf(exported, "subject") + ".";
      if (subject.contains(".*.") || subject.ends_with(".>."))
        jwt_.defect = "it exports a wildcard, which its own limits forbid";
    }
  }

  void ReadTiers(const nlohmann::json& limits) {
    const nlohmann::json& tiers = client::PartOf(limits, "tiered_limits");
    bool has_storage = false;
    if (tiers.is_object() && !tiers.empty()) {
      for (const auto& tier : tiers.items()) has_storage |= ReadTier(tier.key(), tier.value());
      if (tiers.contains("")) jwt_.defect = "one of its tiers has no name";
    } else {
      has_storage = ReadTier("", limits);
    }
    if (!has_storage) jwt_.tiers.clear();
  }

  // Returns whether the tier allows any storage.
  bool ReadTier(const std::string& name, const nlohmann::json& limits) {
    AccountConfig& tier = jwt_.tiers[name];
    tier.has_jetstream = true;
    tier.tier = name;
    tier.max_store = Integer(limits, "disk_storage");
    tier.max_streams = Integer(limits, "streams");
    tier.max_consumers = Integer(limits, "consumer");
    tier.max_stream_bytes = Integer(limits, "disk_max_stream_bytes");
    tier.max_ack_pending = Integer(limits, "max_ack_pending");
    tier.requires_max_bytes = client::PartOf(limits, "max_bytes_required") == true;
    const int64_t memory = Integer(limits, "mem_storage");
    jwt_.reserved_disk += std::clamp<int64_t>(tier.max_store, 0, INT64_MAX - jwt_.reserved_disk);
    jwt_.reserved_memory += std::clamp<int64_t>(memory, 0, INT64_MAX - jwt_.reserved_memory);
    return tier.max_store != 0 || memory != 0;
  }

  AccountJwt& jwt_;
};

}  // namespace

const AccountConfig* AccountJwt::TierFor(int64_t replicas) const {
  auto found = tiers.find("");
  if (found == tiers.end())
    found = tiers.find("R" + std::to_string(std::max<int64_t>(replicas, 1)));
  return found == tiers.end() ? nullptr : &found->second;
}

AccountJwt ReadAccountJwt(const std::string& account, std::string token) {
  AccountJwt jwt{std::move(token)};
  const auto claims = VerifiedClaims(jwt.token, "account");
  jwt.is_decoded = claims.ok();
  jwt.defect = claims.status().message();
  if (!claims.ok()) return jwt;
  AccountClaimsReader(jwt).Read(claims.value());
  if (jwt.subject != account) jwt.defect = "it was issued for another account";
  return jwt;
}

}  // namespace atrest::analysis
