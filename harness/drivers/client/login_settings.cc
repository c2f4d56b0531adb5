#include "harness/drivers/client/login_settings.h"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/base/parse_json.h"
#include "harness/base/text.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/client/same_server.h"
#include "harness/drivers/client/server_url.h"
#include "reference/base/assign.h"
#include "reference/base/saved_text.h"

namespace atrest::client {
namespace {

constexpr std::string_view kFileReference = "file://";
constexpr std::string_view kVariableReference = "env://";

Result<std::string> ReadSmallFile(const std::string& path) {
  const Result<Bytes> bytes = input::ReadFile(path, limits::kSmallFileBytes);
  if (!bytes.ok()) return Status(Code::kInvalid, bytes.status().message());
  return std::string(AsText(bytes.value()));
}

// Returns the text of a file without the line ends that follow it.
Result<std::string> ReadLine(const std::string& path) {
  ATREST_ASSIGN(const std::string bytes, ReadSmallFile(path));
  const Result<std::string> text = SavedText(bytes);
  if (!text.ok()) return text.status().WithPrefix(path + ": ");
  return text.value().substr(0, text.value().find_last_not_of('\n') + 1);
}

// Returns "" if the user has no home directory.
std::string NatsDirectory() {
  const std::string config = VariableOrEmpty("XDG_CONFIG_HOME");
  if (!config.empty()) return config + "/nats";
  const std::string home = VariableOrEmpty("HOME");
  return home.empty() ? "" : home + "/.config/nats";
}

// Replaces $NAME, ${NAME} and a leading tilde.
std::string ExpandedPath(std::string_view path) {
  const auto is_of_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  std::string expanded;
  while (!path.empty()) {
    const bool has_braces = path.starts_with("${");
    const std::string_view rest = path.substr(has_braces ? 2 : 1);
    const std::string name(rest.begin(), std::ranges::find_if_not(rest, is_of_name));
    const bool is_variable = path.front() == '$' && !name.empty() &&
                             (!has_braces || rest.substr(name.size()).starts_with('}'));
    expanded += is_variable ? VariableOrEmpty(name) : std::string(1, path.front());
    path = is_variable ? rest.substr(name.size() + (has_braces ? 1 : 0)) : path.substr(1);
  }
  return expanded.starts_with('~') ? VariableOrEmpty("HOME") + expanded.substr(1) : expanded;
}

std::string PathIn(const std::string& reference) {
  return reference.starts_with(kFileReference)
             ? ExpandedPath(std::string_view(reference).substr(kFileReference.size()))
             : reference;
}

// WHAT is the name of the secret in messages.
Result<std::string> ResolveSecret(const std::string& what, const std::string& value) {
  if (value.starts_with(kFileReference)) return ReadLine(PathIn(value));
  if (value.starts_with(kVariableReference)) {
    const std::string name = value.substr(kVariableReference.size());
    std::string secret = VariableOrEmpty(name);
    if (!secret.empty()) return secret;
    return Status(Code::kInvalid, "the variable " + name + " with the " + what + " is not set");
  }
  for (const std::string scheme : {"op://", "nsc://", "data:"}) {
    if (!value.starts_with(scheme)) continue;
    return Status(Code::kInvalid, "atrest cannot read the " + what + " from a reference of the " +
                                      "kind " + scheme + "; use env://VARIABLE or file://PATH");
  }
  return value;
}

Result<Credentials> CredentialsOf(const LoginSettings& settings) {
  std::string text;
  std::string place = "the JWT and the seed";
  if (!settings.credentials.empty()) {
    const std::string path = PathIn(settings.credentials);
    ATREST_ASSIGN(text, ResolveSecret("credentials", path));
    place = "the credentials";
    if (text == path) {
      // Secrets are often put into the variable in place of a path.
      if (ParseCredentials(path).ok())
        return Status(Code::kInvalid, "the credentials must be given as the path of a file");
      ATREST_ASSIGN(text, ReadSmallFile(path));
      place = path;
    }
  } else if (!settings.jwt.empty()) {
    ATREST_ASSIGN(const std::string jwt, ResolveSecret("JWT", settings.jwt));
    ATREST_ASSIGN(const std::string seed, ResolveSecret("seed", settings.seed));
    if (seed.empty()) return Credentials{"", "", jwt};
    text = jwt + "\n" + seed;
  } else {
    return Credentials();
  }
  Result<Credentials> credentials = ParseCredentials(text);
  if (!credentials.ok()) return credentials.status().WithPrefix(place + ": ");
  return credentials;
}

std::string PercentEncoded(const std::string& text) {
  std::string encoded;
  for (const char letter : text) {
    const bool is_plain = std::isalnum(static_cast<unsigned char>(letter)) != 0;
    encoded += is_plain ? std::string(1, letter) : "%" + ToHex(AsBytes({&letter, 1}));
  }
  return encoded;
}

// Returns USER:PASSWORD or TOKEN as a URL has it, or "".
Result<std::string> WrittenLoginOf(const LoginSettings& settings) {
  if (settings.user.empty()) {
    ATREST_ASSIGN(const std::string token, ResolveSecret("token", settings.token));
    return PercentEncoded(token);
  }
  ATREST_ASSIGN(const std::string password, ResolveSecret("password", settings.password));
  return PercentEncoded(settings.user) + ":" + PercentEncoded(password);
}

// Returns URLS with the scheme tls:// and, if TAKES_LOGIN is set, with the logins that the same
// servers have in the list OTHERS.
std::string WithSettingsOfUrls(const std::string& urls, const std::string& others,
                               bool takes_login) {
  std::vector<std::string> completed;
  bool has_changed = false;
  for (ServerUrl url : ParseServerUrls(urls)) {
    for (const ServerUrl& other : ParseServerUrls(others)) {
      const bool adds_tls = other.scheme == "tls://" && url.scheme != other.scheme;
      const bool adds_login =
          takes_login && url.written_login.empty() && !other.written_login.empty();
      if (!(adds_tls || adds_login) || IsSameServer(url, other) != SameServer::kYes) continue;
      if (adds_tls) url.scheme = other.scheme;
      if (adds_login) url.written_login = other.written_login;
      has_changed = true;
    }
    completed.push_back(url.scheme + url.written_login + (url.written_login.empty() ? "" : "@") +
                        url.endpoint);
  }
  return has_changed ? Join(completed, ",") : urls;
}

}  // namespace

bool LoginSettings::has_login() const {
  return !user.empty() || !token.empty() || !credentials.empty() || !jwt.empty() ||
         url.contains('@');
}

std::string VariableOrEmpty(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value == nullptr ? "" : value;
}

LoginSettings SettingsOfEnvironment() {
  LoginSettings settings{.url = VariableOrEmpty("NATS_URL"),
                         .user = VariableOrEmpty("NATS_USER"),
                         .password = VariableOrEmpty("NATS_PASSWORD"),
                         .token = VariableOrEmpty("NATS_TOKEN"),
                         .credentials = VariableOrEmpty("NATS_CREDS"),
                         .jwt = VariableOrEmpty("NATS_JWT"),
                         .seed = VariableOrEmpty("NATS_SEED"),
                         .trusted = VariableOrEmpty("NATS_CA"),
                         .certificate = VariableOrEmpty("NATS_CERT"),
                         .private_key = VariableOrEmpty("NATS_KEY")};
  if (settings.credentials.empty()) settings.credentials = VariableOrEmpty("NATS_NKEY");
  // The variable may hold the key of a store instead, which an error about the file would print.
  std::error_code error;
  if (!std::filesystem::exists(settings.private_key, error)) settings.private_key.clear();
  // For `nats`, a user without a password is a token.
  if (!settings.user.empty() && settings.password.empty())
    settings.token = std::exchange(settings.user, "");
  if (!VariableOrEmpty("NATS_SOCKS_PROXY").empty()) settings.unsupported = "NATS_SOCKS_PROXY";
  return settings;
}

Result<std::string> SelectedContext() {
  const std::string directory = NatsDirectory();
  std::error_code error;
  if (directory.empty() || !std::filesystem::exists(directory + "/context.txt", error))
    return std::string();
  ATREST_ASSIGN(std::string name, ReadLine(directory + "/context.txt"));
  name.erase(name.find_last_not_of(" \t") + 1);
  return name.erase(0, name.find_first_not_of(" \t\n"));
}

Result<LoginSettings> ReadContext(const std::string& name) {
  std::error_code error;
  std::string path = name;
  if (!name.ends_with(".json") || !std::filesystem::exists(name, error)) {
    path = NatsDirectory() + "/context/" + name + ".json";
    if (NatsDirectory().empty() || name.contains('/') || !std::filesystem::exists(path, error)) {
      return Status(Code::kNotFound,
                    "there is no context " + name + "; `nats context ls` lists the contexts");
    }
  }
  ATREST_ASSIGN(const std::string bytes, ReadSmallFile(path));
  // The parser's message could quote a password.
  const Result<nlohmann::json> parsed = ParseJsonFile(path, bytes);
  if (!parsed.ok() || !parsed.value().is_object())
    return Status(Code::kInvalid, "the context " + path + " is not a valid JSON object");
  const auto text = [&](const char* member) { return TextOf(parsed.value(), member); };
  LoginSettings settings{
      .url = text("url"),
      .user = text("user"),
      .password = text("password"),
      .token = text("token"),
      .credentials = ExpandedPath(text(text("creds").empty() ? "nkey" : "creds")),
      .jwt = text("user_jwt"),
      .seed = text("user_seed"),
      .trusted = ExpandedPath(text("ca")),
      .certificate = ExpandedPath(text("cert")),
      .private_key = ExpandedPath(text("key")),
      .domain = text("jetstream_domain"),
      .inbox_prefix = text("inbox_prefix"),
      .is_tls_first = PartOf(parsed.value(), "tls_first") == true};
  for (const char* member : {"nsc", "socks_proxy", "jetstream_api_prefix", "windows_cert_store"}) {
    if (!text(member).empty()) settings.unsupported = member + (" in the context " + name);
  }
  return settings;
}

LoginSettings Overlay(LoginSettings upper, const LoginSettings& lower) {
  using Text = std::string LoginSettings::*;
  using Settings = LoginSettings;
  const auto fill = [&](std::initializer_list<Text> members) {
    for (const Text member : members) {
      if ((upper.*member).empty()) upper.*member = lower.*member;
    }
  };
  const bool has_login = upper.has_login();
  upper.url = WithSettingsOfUrls(upper.url, lower.url, !has_login);
  if (!has_login) {
    fill({&Settings::user, &Settings::password, &Settings::token, &Settings::credentials,
          &Settings::jwt, &Settings::seed});
  }
  fill({&Settings::url, &Settings::trusted, &Settings::certificate, &Settings::private_key,
        &Settings::domain, &Settings::inbox_prefix, &Settings::unsupported});
  upper.is_tls_first = upper.is_tls_first || lower.is_tls_first;
  return upper;
}

LoginSettings RelativeTo(const std::string& directory, LoginSettings settings) {
  const auto resolved = [&](const std::string& value) {
    const std::string path =
        value.starts_with(kFileReference) ? PathIn(value) : ExpandedPath(value);
    return (std::filesystem::path(directory) / path).string();
  };
  for (std::string* secret : {&settings.password, &settings.token}) {
    if (secret->starts_with(kFileReference))
      *secret = std::string(kFileReference) + resolved(*secret);
  }
  for (std::string* path :
       {&settings.credentials, &settings.trusted, &settings.certificate, &settings.private_key}) {
    // A seed in place of a path stays as it is, so that it is refused without being printed.
    if (!path->empty() && !path->starts_with(kVariableReference) && !ParseCredentials(*path).ok())
      *path = resolved(*path);
  }
  return settings;
}

Result<ServerAddress> AddressOf(const LoginSettings& settings) {
  if (!settings.unsupported.empty())
    return Status(Code::kInvalid, "atrest does not support " + settings.unsupported);
  ServerAddress address;
  address.url = settings.url;
  address.domain = settings.domain;
  address.inbox_prefix = settings.inbox_prefix;
  address.is_tls_first = settings.is_tls_first;
  address.trusted = PathIn(settings.trusted);
  address.certificate = PathIn(settings.certificate);
  address.private_key = PathIn(settings.private_key);
  // `nats` prefers a user to credentials.
  if (settings.user.empty()) {
    ATREST_ASSIGN(address.credentials, CredentialsOf(settings));
  }
  ATREST_ASSIGN(const std::string login, WrittenLoginOf(settings));
  if (login.empty()) return address;
  address.url.clear();
  for (const ServerUrl& url : ParseServerUrls(settings.url)) {
    address.url += (address.url.empty() ? "" : ",") + url.scheme +
                   (url.written_login.empty() ? login : url.written_login) + "@" + url.endpoint;
  }
  return address;
}

}  // namespace atrest::client
