#include "harness/tools/analysis/jetstream/config/operator_config.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <sstream>
#include <system_error>
#include <utility>

#include "harness/base/input_file.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/release.h"
#include "harness/tools/analysis/jetstream/config/jwt.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::analysis {
namespace {

using client::IsPublicNkey;
using client::NkeyKind;

constexpr size_t kResolverFilesMax = 200'000;

// The tool nsc writes a JWT between two lines of dashes.
std::string WithoutDecoration(const std::string& text) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.contains("---BEGIN") && std::getline(lines, line)) return line;
  }
  return text;
}

class OperatorReader {
 public:
  OperatorReader(const OperatorSettings& settings, ServerConfig& config, OperatorConfig& result)
      : settings_(settings), config_(config), result_(result) {}

  // Returns the first reason why a server would not start.
  std::string Read() {
    result_.resolver = settings_.resolver;
    result_.trusted_keys = {settings_.trusted_keys.begin(), settings_.trusted_keys.end()};
    result_.pinned_accounts = settings_.pinned_accounts;
    for (const std::string& given : settings_.operators) ReadOperator(given);
    if (result_.resolver == Resolver::kFull || result_.resolver == Resolver::kCache)
      ReadDirectory();
    for (const auto& [account, token] : settings_.preloads) Preload(account, token);
    CheckKeys();
    if (result_.knows_operators) {
      CheckResolver();
      CheckSystemAccount();
    }
    return refusal_;
  }

 private:
  void Refuse(std::string why) {
    if (refusal_.empty()) refusal_ = std::move(why);
  }

  void Doubt(std::string cause, std::string advice) {
    if (!result_.doubt.empty()) return;
    result_.doubt = std::move(cause);
    result_.advice = std::move(advice);
  }

  void ReadOperator(const std::string& given) {
    std::string token = given;
    // A JWT begins with the base64 form of a JSON object.
    if (!given.starts_with("eyJ")) {
      const auto bytes = input::ReadFile(config_.Locate(given), kJwtBytesMax);
      if (!bytes.ok()) {
        result_.knows_operators = false;
        return Doubt("The operator's JWT cannot be read here (" + bytes.status().message() + ").",
                     "Make the operator's file available under the path in the configuration.");
      }
      token = WithoutDecoration(std::string(AsText(bytes.value())));
    }
    const auto claims = VerifiedClaims(token, "operator");
    if (!claims.ok()) return Refuse("the operator's JWT is invalid: " + claims.status().message());
    if (!IsPublicNkey(client::TextOf(claims.value(), "iss"), NkeyKind::kOperator))
      return Refuse("the operator's JWT was not issued by an operator");
    Trust(claims.value());
  }

  void Trust(const nlohmann::json& claims) {
    const nlohmann::json& nats = client::PartOf(claims, "nats");
    if (client::PartOf(nats, "strict_signing_key_usage") != true)
      result_.trusted_keys.insert(client::TextOf(claims, "sub"));
    for (const nlohmann::json& key : client::PartOf(nats, "signing_keys"))
      result_.trusted_keys.insert(key.is_string() ? key.get<std::string>() : "");
    const auto asserted = nats::ParseRelease(client::TextOf(nats, "assert_server_version"));
    if (asserted) result_.oldest_release = std::max(result_.oldest_release, *asserted);
    const std::string system = client::TextOf(nats, "system_account");
    if (!system.empty()) system_accounts_.insert(system);
    // A sole operator supplies the defaults of two settings.
    if (settings_.operators.size() != 1) return;
    if (config_.system_account.empty()) config_.system_account = system;
    if (result_.resolver == Resolver::kNone && !client::TextOf(nats, "account_server_url").empty())
      result_.resolver = Resolver::kUrl;
  }

  void ReadDirectory() {
    if (settings_.directory.empty()) return Refuse("the resolver has no dir");
    auto accounts = ReadResolverDirectory(config_.Locate(settings_.directory));
    if (accounts.ok()) {
      result_.accounts = std::move(accounts).value();
    } else {
      Doubt("The resolver's directory cannot be read here (" + accounts.status().message() +
                "). It holds the JWTs that decide which accounts a server serves.",
            "Make the resolver's directory available, or set its `dir` to a copy. If the server is "
            "to begin with an empty directory, create that directory.");
    }
  }

  // A preloaded JWT replaces the one in the directory, unless that one is newer.
  void Preload(const std::string& account, const std::string& token) {
    AccountJwt jwt = ReadAccountJwt(account, token);
    if (!jwt.is_decoded)
      return Refuse("the JWT of " + account + " in resolver_preload is invalid: " + jwt.defect);
    AccountJwt& held = result_.accounts[account];
    if (held.is_decoded && (held.id == jwt.id || held.issued_s > jwt.issued_s ||
                            jwt.subject != account || held.subject != account))
      return;
    held = std::move(jwt);
  }

  void CheckKeys() {
    for (const std::string& key : result_.trusted_keys) {
      if (!IsPublicNkey(key, NkeyKind::kOperator))
        Refuse("a trusted key is not the public key of an operator");
    }
    if (settings_.operators.empty()) return;
    for (const std::string& key : result_.pinned_accounts) {
      if (!IsPublicNkey(key, NkeyKind::kAccount))
        Refuse("resolver_pinned_accounts has an entry that is not the public key of an account");
    }
    if (!settings_.trusted_keys.empty()) Refuse("an operator cannot be combined with trusted keys");
    if (settings_.has_users) Refuse("an operator does not allow users to be configured directly");
  }

  void CheckResolver() {
    const Resolver resolver = result_.resolver;
    if (resolver == Resolver::kMemory || resolver == Resolver::kFull) return;
    if (resolver == Resolver::kNone && !settings_.operators.empty())
      Refuse("an operator needs a resolver");
    Doubt(
        "The server gets the JWTs of its accounts from elsewhere, and atrest does not ask for "
        "them. A stream is served only if the JWT of its account is valid and enables JetStream "
        "with sufficient limits.",
        "Get the accounts' JWTs, and check a copy of the configuration that has `resolver: MEMORY` "
        "and lists them in `resolver_preload`.");
  }

  void CheckSystemAccount() {
    const std::string& system = config_.system_account;
    const bool has_directory =
        result_.resolver == Resolver::kFull || result_.resolver == Resolver::kCache;
    if (system.empty()) {
      if (has_directory && system_accounts_.empty())
        Refuse("a resolver with a directory needs a system_account");
      return;
    }
    if (!system_accounts_.empty() && !system_accounts_.contains(system))
      Refuse("the system_account differs from the one in the operator's JWT");
    if (!result_.pinned_accounts.empty()) result_.pinned_accounts.insert(system);
    const AccountState state = result_.StateOf(system);
    if (state == AccountState::kAccepted) {
      if (config_.has_jetstream && !result_.accounts.at(system).tiers.empty())
        Refuse("JetStream cannot be enabled on the system account");
    } else if (state != AccountState::kUnknown &&
               (!has_directory || settings_.operators.size() != 1)) {
      // In the other cases, a server makes do with a provisional system account.
      Refuse("the resolver has no valid JWT of the system account");
    }
  }

  const OperatorSettings& settings_;
  ServerConfig& config_;
  OperatorConfig& result_;
  std::set<std::string> system_accounts_;  // Those that the operators name.
  std::string refusal_;
};

}  // namespace

AccountState OperatorConfig::StateOf(const std::string& account) const {
  using enum AccountState;
  if (!IsPublicNkey(account, NkeyKind::kAccount)) return kMissing;
  if (!doubt.empty()) return kUnknown;
  const auto found = accounts.find(account);
  if (found == accounts.end())
    return resolver == Resolver::kFull && has_other_servers ? kElsewhere : kMissing;
  const AccountJwt& jwt = found->second;
  if (jwt.is_decoded && !trusted_keys.contains(jwt.issuer)) return kUntrusted;
  if (!jwt.defect.empty()) return kInvalid;
  if (jwt.expires_s != 0 && jwt.expires_s <= now_s) return kExpired;
  if (jwt.not_before_s > now_s) return kNotYetValid;
  return pinned_accounts.empty() || pinned_accounts.contains(account) ? kAccepted : kNotPinned;
}

Result<std::map<std::string, AccountJwt>> ReadResolverDirectory(const std::string& directory) {
  namespace fs = std::filesystem;
  std::map<std::string, AccountJwt> accounts;
  std::error_code error;
  size_t count = 0;
  fs::directory_iterator entry(directory, error);
  for (const fs::directory_iterator end; !error && entry != end; entry.increment(error)) {
    if (++count > kResolverFilesMax) return Status(Code::kIo, directory + " has too many files");
    const std::string account = entry->path().stem();
    if (entry->path().extension() != ".jwt" || !IsPublicNkey(account, NkeyKind::kAccount)) continue;
    if (!entry->is_regular_file(error))
      return Status(Code::kIo, entry->path().string() + " is not a regular file");
    ATREST_ASSIGN(const Bytes token, input::ReadFile(entry->path(), kJwtBytesMax));
    // A server treats an empty file like a missing one.
    if (!token.empty()) accounts[account] = ReadAccountJwt(account, std::string(AsText(token)));
  }
  if (error) return Status(Code::kIo, directory + ": " + error.message());
  return accounts;
}

std::string ApplyOperatorSettings(const OperatorSettings& settings, ServerConfig& config) {
  constexpr int64_t kNsPerSecond = 1'000'000'000;
  const auto operators = std::make_shared<OperatorConfig>();
  operators->now_s = env::SystemClock().NowNs() / kNsPerSecond;
  operators->has_other_servers = !config.ClusteredBy().empty() || !config.leaf_accounts.empty();
  config.operators = operators;
  return OperatorReader(settings, config, *operators).Read();
}

}  // namespace atrest::analysis
