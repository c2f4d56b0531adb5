#include "harness/tools/analysis/jetstream/account_findings.h"

#include <algorithm>
#include <utility>

#include "harness/base/text_parts.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/config/account_names.h"

namespace atrest::analysis::jetstream {
namespace {

constexpr char kRefusesUsers[] =
    " A server refuses the account's users, and serves none of its streams.";
constexpr char kReissueJwt[] =
    "Issue the account's JWT again with a key of the operator, and give it to the resolver with "
    "`nsc push` or in resolver_preload.";

Finding AccountFinding(const char* id, Effect effect, std::string cause, std::string advice) {
  Finding finding{id, effect};
  finding.cause = std::move(cause);
  finding.advice = std::move(advice);
  return finding;
}

std::string JwtOfAccount(const AccountJwt& jwt, const std::string& account) {
  return "The JWT of the account " +
         (jwt.name.empty() || jwt.subject != account ? account : jwt.name);
}

std::string UnixTimeText(int64_t seconds) {
  constexpr int64_t kNsPerSecond = 1'000'000'000;
  return inspect::Utc(std::clamp<int64_t>(seconds, 0, INT64_MAX / kNsPerSecond) * kNsPerSecond);
}

std::optional<Finding> WhyNotAccepted(const OperatorConfig& operators, const std::string& account) {
  const AccountJwt none;
  const auto found = operators.accounts.find(account);
  const AccountJwt& jwt = found == operators.accounts.end() ? none : found->second;
  const std::string its_jwt = JwtOfAccount(jwt, account);
  switch (operators.StateOf(account)) {
    case AccountState::kAccepted:
    case AccountState::kUnknown:  // One finding covers all accounts.
      break;
    case AccountState::kElsewhere:
      return AccountFinding("account-jwt-elsewhere", Effect::kUnpredictable,
                            its_jwt +
                                " is not in this server's resolver. The account's streams are "
                                "served only if another server has it.",
                            "Copy the account's JWT from another server into the resolver's "
                            "directory, or send it with `nsc push`.");
    case AccountState::kMissing:
      return AccountFinding(
          "account-jwt-missing", Effect::kNotServed,
          "The resolver has no JWT for the account " + account + "." + kRefusesUsers,
          "Give the account's JWT to the resolver, with `nsc push` or in resolver_preload. If the "
          "streams are to move to another account, start the server on an empty directory and run "
          "`atrest restore STORE --to URL --target-config CONFIG_FILE` with a login of that "
          "account.");
    case AccountState::kInvalid:
      return AccountFinding("account-jwt-invalid", Effect::kNotServed,
                            its_jwt + " is invalid: " + jwt.defect + "." + kRefusesUsers,
                            kReissueJwt);
    case AccountState::kUntrusted:
      return AccountFinding(
          "account-jwt-untrusted", Effect::kNotServed,
          its_jwt + " was issued by " + jwt.issuer +
              ", which is not a key that the configured operator allows for this." + kRefusesUsers,
          kReissueJwt);
    case AccountState::kExpired:
      return AccountFinding(
          "account-jwt-expired", Effect::kNotServed,
          its_jwt + " expired at " + UnixTimeText(jwt.expires_s) + "." + kRefusesUsers,
          kReissueJwt);
    case AccountState::kNotYetValid:
      return AccountFinding(
          "account-jwt-not-yet-valid", Effect::kNotServed,
          its_jwt + " is not valid before " + UnixTimeText(jwt.not_before_s) + "." + kRefusesUsers,
          kReissueJwt);
    case AccountState::kNotPinned:
      return AccountFinding(
          "account-not-pinned", Effect::kNotServed,
          its_jwt + " is valid, but resolver_pinned_accounts does not list the account." +
              kRefusesUsers,
          "Add " + account + " to resolver_pinned_accounts.");
  }
  return std::nullopt;
}

// EXCEEDED is the setting that leaves no room for the account, or "".
std::optional<Finding> WhyNotLoaded(const AccountJwt& jwt, const StoredSettings& settings,
                                    const std::string& exceeded) {
  const std::string its_jwt = JwtOfAccount(jwt, jwt.subject);
  if (jwt.tiers.empty()) {
    return AccountFinding(
        "account-without-jetstream", Effect::kNotServed,
        its_jwt + " does not enable JetStream. A server starts without the account's streams.",
        "Give the account disk storage with `nsc edit account --js-disk-storage`, and give the new "
        "JWT to the resolver.");
  }
  if (!exceeded.empty()) {
    return AccountFinding(ids::kAccountOverServerLimit, Effect::kNotServed,
                          its_jwt + " reserves more storage than " + exceeded +
                              " leaves for it. A server starts without the account's streams.",
                          "Raise " + exceeded + ", or lower the storage limits of the accounts.");
  }
  // The number of replicas is unknown if the stream's configuration could not be read.
  if (!settings.name.empty() && jwt.TierFor(settings.replicas) == nullptr) {
    const std::string tier = "R" + std::to_string(std::max<int64_t>(settings.replicas, 1));
    return AccountFinding(
        ids::kAccountTierMissing, Effect::kNotServed,
        its_jwt + " has no limits for the tier " + tier +
            ". A server starts without the streams that have this number of replicas.",
        "Add the tier " + tier +
            " with `nsc edit account --js-tier`, and give the new JWT to the resolver.");
  }
  if (jwt.admits_clients) return std::nullopt;
  return AccountFinding(
      "account-admits-no-clients", Effect::kUnpredictable,
      its_jwt +
          " allows no connections, no subscriptions or no payload, so its own clients cannot read "
          "its streams.",
      "Raise these limits, unless the streams are used only through leaf nodes or other accounts.");
}

}  // namespace

std::optional<Finding> OperatorAccountCheck::Check(const ServerConfig& config,
                                                   const stores::jetstream::StreamFolder& folder,
                                                   const StoredSettings& settings,
                                                   int64_t stream_bytes) {
  const OperatorConfig& operators = *config.operators;
  std::optional<Finding> finding = WhyNotAccepted(operators, folder.account);
  if (operators.StateOf(folder.account) == AccountState::kAccepted) {
    const AccountJwt& jwt = operators.accounts.at(folder.account);
    const auto [exceeded, is_new] = exceeded_.try_emplace(folder.account);
    if (is_new) exceeded->second = Reserve(config, jwt, stream_bytes);
    finding = WhyNotLoaded(jwt, settings, exceeded->second);
  }
  if (finding) {
    finding->stream = folder.shown;
    finding->folder = folder.path;
  }
  return finding;
}

std::string OperatorAccountCheck::Reserve(const ServerConfig& config, const AccountJwt& jwt,
                                          int64_t stream_bytes) {
  // The node of a cluster cannot know what the others offer, and sets nothing aside.
  if (!config.ClusteredBy().empty()) return "";
  const int64_t memory = config.max_memory_store.value_or(INT64_MAX);
  const int64_t disk = config.max_file_store.value_or(INT64_MAX);
  if (config.max_memory_store && jwt.reserved_memory > memory - reserved_memory_)
    return "max_memory_store";
  if (config.max_file_store && jwt.reserved_disk > disk - std::max(reserved_disk_, stream_bytes))
    return "max_file_store";
  reserved_memory_ += std::min(jwt.reserved_memory, memory - reserved_memory_);
  reserved_disk_ += std::min(jwt.reserved_disk, disk - reserved_disk_);
  return "";
}

void AddAccountNames(const stores::StoreToRead& store,
                     const std::vector<stores::jetstream::StreamFolder>& folders,
                     const ServerConfig* config, Findings& findings) {
  for (const auto& [account, name] : NamesOfAccounts(store, folders, config)) {
    if (name.empty()) continue;
    findings.push_back(AccountFinding("account-name", Effect::kHarmless,
                                      "The account " + name + " has the key " + account + ".", ""));
  }
}

}  // namespace atrest::analysis::jetstream
