// The embedded server's part of a configuration file. Every key of nats-server 2.9 is here or in
// option_table.cc: it works, or it does nothing in the real server either, or it is refused by
// name unless its value says "off". A key that locks is never passed over.
#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "reference/base/go_duration.h"
#include "reference/base/go_quote.h"
#include "reference/base/host_port.h"
#include "reference/base/percent_coding.h"
#include "reference/base/utf8.h"
#include "reference/options/config_value.h"
#include "reference/options/go_values.h"
#include "reference/options/nats_config_reader.h"
#include "reference/options/option_table.h"
#include "reference/options/options.h"
#include "reference/wire/nats_subject.h"

namespace atrest::server {
namespace {

constexpr int64_t kNsPerSecond = 1'000'000'000;
constexpr int64_t kMinLameDuckNs = 30 * kNsPerSecond;
constexpr int64_t kSubjectTokensMax = 255;

bool IsEmptyMap(const ConfigValue& value) {
  const auto* map = std::get_if<ConfigMap>(&value.data);
  return map != nullptr && map->empty();
}

bool IsEmptyList(const ConfigValue& value) {
  const auto* array = std::get_if<ConfigArray>(&value.data);
  return array != nullptr && array->empty();
}

bool IsEmptyText(const ConfigValue& value) {
  const auto* text = std::get_if<std::string>(&value.data);
  return text != nullptr && text->empty();
}

bool IsFalse(const ConfigValue& value) {
  const auto* truth = std::get_if<bool>(&value.data);
  return truth != nullptr && !*truth;
}

bool IsNoJetStream(const ConfigValue& value) {
  if (const auto* text = std::get_if<std::string>(&value.data)) {
    const std::string word = ToLower(*text);
    return word == "disabled" || word == "disable";
  }
  const auto* map = std::get_if<ConfigMap>(&value.data);
  if (map == nullptr) return IsFalse(value);
  return std::ranges::any_of(*map, [](const ConfigMember& member) {
    const std::string key = ToLower(member.key);
    return (key == "enable" || key == "enabled") && IsFalse(member.value);
  });
}

bool IsEmpty(const ConfigValue& value) {
  return IsEmptyMap(value) || IsEmptyList(value) || IsEmptyText(value);
}

bool IsNever(const ConfigValue&) { return false; }

// What there is not here, and which value of it switches nothing on.
struct RefusedKeys {
  std::string_view keys;
  bool (*is_off)(const ConfigValue& value);
};

constexpr RefusedKeys kRefused[] = {
    {"accounts", IsEmpty},
    {"default_js_domain gateway leaf leafnodes mqtt resolver_preload websocket ws", IsEmptyMap},
    {"resolver_pinned_accounts trusted trusted_keys", IsEmptyList},
    {"operator operators root roots root_operator root_operators", IsNever},
    {"resolver account_resolver accounts_resolver resolver_tls", IsNever},
    {"jetstream", IsNoJetStream},
    {"no_header_support", IsFalse},
};

// The same within `cluster`.
constexpr RefusedKeys kRefusedInCluster[] = {
    {"advertise cluster_advertise", IsEmptyText},
    {"accounts permissions", IsEmpty},
    {"no_advertise", IsFalse},
    {"connect_retries", IsNever},
};

// Numbers of the embedded server of which 0 is the default.
constexpr int64_t Options::*kZeroIsDefault[] = {
    &Options::max_control_line_bytes, &Options::max_payload_bytes, &Options::max_pending_bytes,
    &Options::max_connections,        &Options::max_pings,         &Options::ping_interval_ns,
    &Options::write_deadline_ns,      &Options::auth_timeout_ns,   &Options::lame_duck_ns,
    &Options::lame_duck_grace_ns,
};

class Reader : private NatsConfigReader {
 public:
  Reader(std::string file, Options& options)
      : NatsConfigReader(std::move(file)), options_(options) {}

  NatsConfigFindings Read(const ConfigMap& config);

 private:
  using Handler = void (Reader::*)(const ConfigMember& member);
  struct HandledKeys {
    std::string_view keys;
    Handler handler;
  };

  void Key(const ConfigMember& member);
  void Row(const OptionRow& row, const ConfigMember& member);
  void Duration(const OptionRow& row, const ConfigMember& member);
  void Listen(const ConfigMember& member) { Address(member, options_.host, options_.port); }
  void Http(const ConfigMember& member) { Address(member, options_.http_host, options_.http_port); }
  void Https(const ConfigMember& member) {
    Address(member, options_.http_host, options_.https_port);
  }
  void Address(const ConfigMember& member, std::string& host, int64_t& port);
  void Cluster(const ConfigMember& section);
  void ClusterKey(const ConfigMember& member, Options& given);
  void ClusterAuthorization(const ConfigMember& section, Options& given);
  void Tls(const ConfigMember& block);
  void Ocsp(const ConfigMember& member);
  void Routes(const ConfigMember& member);
  void Authorization(const ConfigMember& section);
  void CheckUsers(const ConfigMember& section, const ConfigValue& users, const Options& given);
  void Mappings(const ConfigMember& member);
  void Mapping(const ConfigMember& member);
  bool Destination(const ConfigMember& mapping, const ConfigValue& value,
                   wire::MappedDestination& into);
  bool Weight(const ConfigMember& member, wire::MappedDestination& into);
  void SubjectTokens(const ConfigMember& member);
  void LameDuckDuration(const ConfigMember& member);
  void LameDuckGrace(const ConfigMember& member);
  void SystemAccount(const ConfigMember& member);
  void NoSystemAccount(const ConfigMember& member);
  void AnyBool(const ConfigMember& member) { (void)As<bool>(member); }
  void AnyNumber(const ConfigMember& member) { (void)As<int64_t>(member); }
  void AnyText(const ConfigMember& member) { (void)As<std::string>(member); }
  void Anything(const ConfigMember&) {}

  static const HandledKeys kHandled[];

  Options& options_;
};

const Reader::HandledKeys Reader::kHandled[] = {
    {"listen", &Reader::Listen},
    {"http", &Reader::Http},
    {"https", &Reader::Https},
    {"authorization", &Reader::Authorization},
    {"tls", &Reader::Tls},
    {"ocsp", &Reader::Ocsp},
    {"cluster", &Reader::Cluster},
    {"mappings maps", &Reader::Mappings},
    {"max_sub_tokens max_subscription_tokens", &Reader::SubjectTokens},
    {"lame_duck_duration", &Reader::LameDuckDuration},
    {"lame_duck_grace_period", &Reader::LameDuckGrace},
    {"system_account system", &Reader::SystemAccount},
    {"no_system_account no_system no_sys_acc", &Reader::NoSystemAccount},
    // These change nothing that is there.
    {"disable_sublist_cache no_sublist_cache", &Reader::AnyBool},
    {"connect_error_reports reconnect_error_reports", &Reader::AnyNumber},
    {"http_base_path store_dir storedir", &Reader::AnyText},
    {"server_tags ocsp_cache", &Reader::Anything},
};

NatsConfigFindings Reader::Read(const ConfigMap& config) {
  if (config.empty()) findings_.warnings.push_back(file_ + ": config has no values or is empty");
  for (const ConfigMember& member : config) Key(member);
  const Options defaults;
  for (const auto member : kZeroIsDefault) {
    if (options_.*member == 0) options_.*member = defaults.*member;
  }
  return std::move(findings_);
}

void Reader::Key(const ConfigMember& member) {
  const std::string key = ToLower(member.key);
  for (const RefusedKeys& refused : kRefused) {
    if (!HasWord(refused.keys, key)) continue;
    if (!refused.is_off(member.value)) Refuse(member);
    return;
  }
  for (const HandledKeys& handled : kHandled) {
    if (HasWord(handled.keys, key)) return (this->*handled.handler)(member);
  }
  // Others are the streaming part's, or nobody's.
  if (const OptionRow* row = FindKey(OptionSection::kNats, key)) Row(*row, member);
}

void Reader::Row(const OptionRow& row, const ConfigMember& member) {
  if (row.support == OptionSupport::kRefused) return Refuse(member);
  if (row.kind == OptionKind::kBool) {
    if (const auto* truth = As<bool>(member)) SetBool(row.target, *truth, options_);
  } else if (row.kind == OptionKind::kDuration) {
    Duration(row, member);
  } else if (row.kind == OptionKind::kInt) {
    const auto* number = As<int64_t>(member);
    if (number == nullptr) return;
    const bool is_small = row.keys == "max_payload" || row.keys == "max_control_line";
    if (is_small && *number > std::numeric_limits<int32_t>::max()) {
      return Fail(member, member.key + " value is too big");
    }
    options_.*std::get<int64_t Options::*>(row.target) = *number;
  } else if (const auto* text = As<std::string>(member)) {
    options_.*std::get<std::string Options::*>(row.target) = *text;
  }
}

// Text, or a number of seconds, of which there is a warning.
void Reader::Duration(const OptionRow& row, const ConfigMember& member) {
  const std::string key(row.keys);
  int64_t& target = options_.*std::get<int64_t Options::*>(row.target);
  if (const auto* text = std::get_if<std::string>(&member.value.data)) {
    const auto duration = ParseGoDuration(*text);
    if (!duration.ok()) {
      return Fail(member, "error parsing " + key + ": " + duration.status().message());
    }
    target = duration.value();
    return;
  }
  findings_.warnings.push_back(At(member) + "invalid use of field " + GoQuote(key) + ": " + key +
                               " should be converted to a duration");
  const auto* seconds = As<int64_t>(member);
  if (seconds == nullptr) return;
  constexpr int64_t kSecondsMax = std::numeric_limits<int64_t>::max() / kNsPerSecond;
  target = std::clamp(*seconds, -kSecondsMax, kSecondsMax) * kNsPerSecond;
}

void Reader::Address(const ConfigMember& member, std::string& host, int64_t& port) {
  if (const auto* number = std::get_if<int64_t>(&member.value.data)) {
    host.clear();
    port = *number;
    return;
  }
  const auto* text = std::get_if<std::string>(&member.value.data);
  if (text == nullptr) {
    return Fail(member, "expected port or host:port, got " + GoTypeOf(member.value));
  }
  const auto parts = SplitHostPort(*text);
  if (!parts.ok()) return Fail(member, "could not parse address string " + GoQuote(*text));
  const auto number = ParseDecimal(parts.value().port);
  if (!number) return Fail(member, "could not parse port " + GoQuote(parts.value().port));
  host = parts.value().host;
  port = *number;
}

void Reader::Tls(const ConfigMember& block) {
  options_.tls = ReadTlsBlock(block, *this);
  if (options_.tls->checks_known_urls) {
    Fail(block, "verify_cert_and_check_known_urls not supported in this context");
  }
}

void Reader::Ocsp(const ConfigMember& member) {
  options_.ocsp = !IsFalse(member.value) && ToLower(GoText(member.value)) != "map[mode:never]";
}

// The section gives all credentials, those that it does not name as none. Flags come later.
void Reader::Authorization(const ConfigMember& section) {
  const auto* map = As<ConfigMap>(section);
  if (map == nullptr) return;
  Options given;
  given.auth_timeout_ns = 0;
  const ConfigValue* users = nullptr;
  std::optional<wire::Permissions> defaults;
  const ConfigMember* restricting = nullptr;
  for (const ConfigMember& member : *map) {
    const std::string key = ToLower(member.key);
    if (key == "users") {
      users = &member.value;
      given.users = ReadUsers(member, *this);
    } else if (HasWord("default_permission default_permissions permissions", key)) {
      defaults = ReadPermissions(member, *this);
      if (!IsEmptyMap(member.value)) restricting = &member;
    } else if (key == "timeout") {
      given.auth_timeout_ns = SecondsIn(member.value).value_or(kNsPerSecond);
    } else if (const OptionRow* row = FindKey(OptionSection::kAuthorization, key)) {
      const auto* text = As<std::string>(member);
      if (text != nullptr) given.*std::get<std::string Options::*>(row->target) = *text;
    } else if (!member.is_variable) {
      Fail(member, "unknown field " + GoQuote(member.key));
    }
  }
  // The real server applies them to listed users only, or, within `cluster`, to routes.
  if (restricting != nullptr && given.users.empty()) {
    Refuse(*restricting, restricting->key + " is not supported here without a list of users");
  }
  for (wire::User& user : given.users) {
    if (!user.permissions) user.permissions = defaults;
    options_.users.push_back(std::move(user));
  }
  options_.has_auth_timeout = given.auth_timeout_ns != 0;
  options_.user = given.user;
  options_.password = given.password;
  options_.token = given.token;
  options_.auth_timeout_ns = given.auth_timeout_ns;
  if (!given.token.empty() && !(given.user + given.password).empty()) {
    Fail(section, "Cannot have a user/pass and token");
  } else if (users != nullptr) {
    CheckUsers(section, *users, given);
  }
}

void Reader::CheckUsers(const ConfigMember& section, const ConfigValue& users,
                        const Options& given) {
  if (!std::holds_alternative<ConfigArray>(users.data)) return;
  if (!given.user.empty()) Fail(section, "Can not have a single user/pass and a users array");
  if (!given.token.empty()) Fail(section, "Can not have a token and a users array");
}

// Where other servers reach this one, as -cluster says it, and where they are. Without a port there
// are no routes.
void Reader::Cluster(const ConfigMember& section) {
  const auto* map = As<ConfigMap>(section);
  if (map == nullptr) return;
  Options given;
  given.port = 0;
  for (const ConfigMember& member : *map) ClusterKey(member, given);
  if (given.port == 0) return;
  const std::string login =
      given.user.empty() ? ""
                         : PercentEncoded(given.user) + ":" + PercentEncoded(given.password) + "@";
  options_.cluster_url = "nats://" + login + JoinHostPort(given.host, given.port);
}

void Reader::ClusterKey(const ConfigMember& member, Options& given) {
  const std::string key = ToLower(member.key);
  for (const RefusedKeys& refused : kRefusedInCluster) {
    if (!HasWord(refused.keys, key)) continue;
    if (!refused.is_off(member.value)) Refuse(member);
    return;
  }
  if (key == "name") {
    if (const auto* name = As<std::string>(member)) options_.cluster_name = *name;
  } else if (key == "listen") {
    Address(member, given.host, given.port);
  } else if (key == "port") {
    if (const auto* port = As<int64_t>(member)) given.port = *port;
  } else if (HasWord("host net", key)) {
    if (const auto* host = As<std::string>(member)) given.host = *host;
  } else if (key == "routes") {
    Routes(member);
  } else if (key == "authorization") {
    ClusterAuthorization(member, given);
  } else if (key == "tls") {
    options_.cluster_tls = ReadTlsBlock(member, *this);
  } else if (!member.is_variable) {
    Fail(member, "unknown field " + GoQuote(member.key));
  }
}

void Reader::ClusterAuthorization(const ConfigMember& section, Options& given) {
  Reader login(file_, given);
  login.Authorization(section);
  std::ranges::move(login.findings_.errors, std::back_inserter(findings_.errors));
  std::ranges::move(login.findings_.unsupported, std::back_inserter(findings_.unsupported));
  options_.cluster_auth_timeout_ns = given.auth_timeout_ns;
  if (!given.users.empty()) Fail(section, "Cluster authorization does not allow multiple users");
  if (!given.token.empty()) Fail(section, "Cluster authorization does not support tokens");
  if (given.user.empty() && !given.password.empty()) {
    Refuse(section, "a password without a user is not supported here: it would lock nobody out");
  }
}

void Reader::Routes(const ConfigMember& member) {
  const auto* list = std::get_if<ConfigArray>(&member.value.data);
  if (list == nullptr) {
    return Fail(member, "interface conversion: interface {} is " + GoTypeOf(member.value) +
                            ", not []interface {}");
  }
  options_.routes.clear();
  for (const ConfigValue& value : *list) {
    const auto* url = std::get_if<std::string>(&value.data);
    if (url == nullptr) return Fail(member, "a route is a URL");
    options_.routes += (options_.routes.empty() ? "" : ",") + *url;
  }
}

void Reader::Mappings(const ConfigMember& member) {
  const auto* map = As<ConfigMap>(member);
  if (map == nullptr) return;
  for (const ConfigMember& mapping : *map) {
    if (wire::IsValidSubscription(mapping.key)) {
      Mapping(mapping);
    } else {
      Fail(member, "Subject " + GoQuote(mapping.key) + " is not a valid subject");
    }
  }
}

void Reader::Mapping(const ConfigMember& member) {
  std::vector<wire::MappedDestination> destinations;
  if (const auto* subject = std::get_if<std::string>(&member.value.data)) {
    destinations.push_back({*subject});
  } else if (const auto* list = std::get_if<ConfigArray>(&member.value.data)) {
    for (const ConfigValue& value : *list) {
      wire::MappedDestination destination;
      if (Destination(member, value, destination)) destinations.push_back(std::move(destination));
    }
  } else {
    wire::MappedDestination destination;
    if (!Destination(member, member.value, destination)) return;
    destinations.push_back(std::move(destination));
  }
  const Status added = options_.mappings.Add(member.key, destinations);
  if (added.ok()) return;
  const std::string to = destinations.empty() ? "" : destinations[0].subject;
  Fail(member, "Error adding mapping for " + GoQuote(member.key) + " to " + GoQuote(to) + " : " +
                   added.message());
}

bool Reader::Destination(const ConfigMember& mapping, const ConfigValue& value,
                         wire::MappedDestination& into) {
  const auto* map = std::get_if<ConfigMap>(&value.data);
  if (map == nullptr) {
    Fail(mapping, "Expected an entry for the mapping destination");
    return false;
  }
  bool has_weight = false;
  for (const ConfigMember& member : *map) {
    const std::string key = ToLower(member.key);
    if (key == "weight") {
      has_weight = Weight(member, into);
      if (!has_weight) return false;
    } else if (key == "cluster" || key == "dest" || key == "destination") {
      const auto* text = As<std::string>(member);
      if (text == nullptr) return false;
      (key == "cluster" ? into.cluster : into.subject) = *text;
    } else {
      Fail(member, "Unknown field " + GoQuote(member.key) + " for mapping destination");
      return false;
    }
  }
  if (!has_weight) {
    Fail(mapping, "Missing weight for mapping destination " + GoQuote(into.subject));
  }
  return has_weight;
}

// In percent, with or without the sign.
bool Reader::Weight(const ConfigMember& member, wire::MappedDestination& into) {
  const auto* number = std::get_if<int64_t>(&member.value.data);
  std::optional<int64_t> weight = number == nullptr ? std::nullopt : std::optional(*number);
  std::string shown = weight ? std::to_string(*weight) : "";
  if (const auto* text = std::get_if<std::string>(&member.value.data)) {
    const std::string digits = text->ends_with('%') ? text->substr(0, text->size() - 1) : *text;
    weight = ParseDecimal(digits);
    shown = weight ? digits : GoQuote(digits);
  } else if (!weight) {
    Fail(member, "Unknown entry type for weight of " + GoText(member.value) + "\n");
    return false;
  }
  if (!weight || *weight < 0 || *weight > 100) {
    Fail(member, "Invalid weight " + shown + " for mapping destination");
    return false;
  }
  into.percent = static_cast<int>(*weight);
  return true;
}

void Reader::SubjectTokens(const ConfigMember& member) {
  const auto* number = As<int64_t>(member);
  if (number == nullptr) return;
  if (*number > kSubjectTokensMax) return Fail(member, member.key + " value is too big");
  if (*number <= 0) return Fail(member, member.key + " value can not be negative");
  options_.max_subject_tokens = *number;
}

void Reader::LameDuckDuration(const ConfigMember& member) {
  const auto* text = As<std::string>(member);
  if (text == nullptr) return;
  const auto duration = ParseGoDuration(*text);
  if (!duration.ok()) {
    Fail(member, "error parsing lame_duck_duration: " + duration.status().message());
  } else if (duration.value() < kMinLameDuckNs) {
    Fail(member, "invalid lame_duck_duration of " + GoDurationText(duration.value()) +
                     ", minimum is 30 seconds");
  } else {
    options_.lame_duck_ns = duration.value();
  }
}

void Reader::LameDuckGrace(const ConfigMember& member) {
  const auto* text = As<std::string>(member);
  if (text == nullptr) return;
  const auto duration = ParseGoDuration(*text);
  if (!duration.ok()) {
    Fail(member, "error parsing lame_duck_grace_period: " + duration.status().message());
  } else if (duration.value() < 0) {
    Fail(member, "invalid lame_duck_grace_period, needs to be positive");
  } else {
    options_.lame_duck_grace_ns = duration.value();
  }
}

void Reader::SystemAccount(const ConfigMember& member) {
  const auto* name = std::get_if<std::string>(&member.value.data);
  if (name == nullptr) return Fail(member, "system account name must be a string");
  options_.system_account = *name;
}

void Reader::NoSystemAccount(const ConfigMember& member) {
  if (const auto* truth = As<bool>(member)) options_.no_system_account = *truth;
}

}  // namespace

NatsConfigFindings ApplyNatsConfig(const ConfigMap& config, const std::string& file,
                                   Options& options) {
  return Reader(file, options).Read(config);
}

}  // namespace atrest::server
