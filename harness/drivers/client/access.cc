#include "harness/drivers/client/access.h"

#include <strings.h>

#include <algorithm>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/client/nkey.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/stores/base64.h"
#include "reference/base/assign.h"

namespace atrest::client {
namespace {

nlohmann::json InfoInGreeting(std::string_view line) {
  line = line.substr(0, line.find('\n'));
  auto info = ParseJsonMessage(line.substr(std::min(line.find('{'), line.size())));
  return info.ok() ? std::move(info).value() : nlohmann::json::object();
}

std::string LoginAdvice(const Access& access) {
  const bool has_file = !access.file.empty();
  if (!access.has_login()) {
    return has_file ? R"(add "user" and "password", "token", "nkey" or "creds" to "login")"
                    : "set NATS_USER and NATS_PASSWORD or NATS_TOKEN, or add --creds or --nkey";
  }
  const Credentials& credentials = access.address.credentials;
  if (!credentials.empty())
    return "correct " + access.Spelling(credentials.jwt.empty() ? "nkey" : "creds");
  const bool is_token = !access.token.empty();
  if (has_file && !access.is_login_optional)
    return is_token ? R"(correct "token" in "login")"
                    : R"(correct "user" and "password" in "login")";
  return is_token ? "correct the token (NATS_TOKEN)"
                  : "correct the user and the password (NATS_USER and NATS_PASSWORD)";
}

// Completes `access`, which has its address, for one of the URLs.
Result<Access> WithUrl(Access access, const ServerUrl& url) {
  access.host = url.host().empty() ? "localhost" : url.host();
  if (url.password) {
    access.user = {url.user, *url.password};
  } else {
    access.token = url.user;
  }
  const ServerAddress& address = access.address;
  const bool has_stray_key = !address.private_key.empty() && !access.is_users_server;
  if (address.certificate.empty() ? has_stray_key : address.private_key.empty()) {
    return Status(Code::kInvalid, "a client certificate needs both " + access.Spelling("tls_cert") +
                                      " and " + access.Spelling("tls_key"));
  }
  if (!address.is_secure()) return access;
  if (address.private_key.contains("-----BEGIN"))
    return Status(Code::kInvalid, access.Spelling("tls_key") + " must be the path of a file");
  Result<TlsContext> context = LoadTlsContext(address);
  if (!context.ok()) return context.status().WithPrefix("a file for TLS cannot be used: ");
  access.tls = std::move(context).value();
  return access;
}

}  // namespace

Result<Access> Access::From(const LoginSettings& settings, const std::string& file) {
  ATREST_ASSIGN(const ServerAddress address, AddressOf(settings));
  const std::vector<ServerUrl> urls = ParseServerUrls(address.url);
  if (urls.size() != 1) return Status(Code::kInvalid, "exactly one server must be named");
  return WithUrl({.file = file, .address = address}, urls.front());
}

Result<Access> Access::ForUsersServer(const ServerAddress& address, const ServerUrl& url) {
  return WithUrl({.address = address, .is_users_server = true}, url);
}

Result<Access> Access::WithEnvironment(const LoginSettings& settings, const std::string& file) {
  LoginSettings variables = SettingsOfEnvironment();
  variables.unsupported.clear();
  // The URL of a server under test has no real port, so NATS_URL cannot be compared with it.
  if (!settings.url.empty()) variables.url.clear();
  if (settings.certificate.empty() && variables.certificate.empty()) variables.private_key.clear();
  ATREST_ASSIGN(Access access, From(Overlay(settings, variables), file));
  ATREST_ASSIGN(const ServerAddress given, AddressOf(settings));
  access.is_tls_optional = !given.is_secure();
  access.is_login_optional = given.credentials.empty() && !given.url.contains('@');
  return access;
}

bool Access::has_login() const {
  return !user.user.empty() || !token.empty() || !address.credentials.empty();
}

Result<TlsContext> Access::TlsOrDefault() const {
  if (tls) return tls;
  return LoadTlsContext({});
}

Result<bool> Access::NeedsTls(std::string_view greeting) const {
  if (!tls && !greeting.contains("tls_required")) return false;
  const nlohmann::json info = InfoInGreeting(greeting);
  if (PartOf(info, "tls_required") != true) {
    if (!tls || is_tls_optional) return false;
    if (PartOf(info, "tls_available") == true) return true;
    return Refuse(server + " does not offer TLS; enable it " +
                  (file.empty() ? "there" : "in \"security\"") + ", or remove " +
                  Spelling("tls_ca") + " and the other TLS settings");
  }
  const bool lacks_certificate = PartOf(info, "tls_verify") == true && address.certificate.empty();
  if ((tls || is_users_server) && !lacks_certificate) return true;
  if (!lacks_certificate) return Refuse(server + " requires TLS; add " + Spelling("tls_ca"));
  return Refuse(server + " requires TLS with a client certificate; add " +
                (tls ? "" : Spelling("tls_ca") + ", ") + Spelling("tls_cert") + " and " +
                Spelling("tls_key"));
}

Result<std::string> Access::LoginMembers(std::string_view greeting) const {
  if (!has_login()) return std::string();
  const nlohmann::json info = InfoInGreeting(greeting);
  if (is_login_optional && PartOf(info, "auth_required") != true) return std::string();
  nlohmann::json members = nlohmann::json::object();
  if (!user.user.empty()) members = {{"user", user.user}, {"pass", user.password}};
  if (!token.empty()) members["auth_token"] = token;
  const Credentials& key = address.credentials;
  if (!key.empty())
    members[key.jwt.empty() ? "nkey" : "jwt"] = key.jwt.empty() ? key.public_key : key.jwt;
  if (!key.seed.empty()) {
    const NkeyPair pair{key.seed, key.public_key};
    ATREST_ASSIGN(const Bytes signature, pair.Sign(TextOf(info, "nonce")));
    members["sig"] = stores::ForUrls(stores::ToBase64(signature));
  }
  const std::string object = JsonText(members);
  return object.substr(1, object.size() - 2);
}

Status Access::CheckTls(const Transport& transport) const {
  if (transport.tls_failure().code() != Code::kInvalid) return {};
  const std::string cause = " (" + transport.tls_failure().message() + "); ";
  if (transport.DistrustsServer()) {
    return Refuse("the certificate of " + server + " is not accepted" + cause +
                  "it must be valid, come from the authority in " + Spelling("tls_ca") +
                  ", and name " + host + (file.empty() ? "" : " or \"login.tls_name\""));
  }
  return Refuse(server + " refused the handshake" + cause + "check " +
                (address.is_tls_first ? Spelling("tls_first") + ", " : "") + Spelling("tls_cert") +
                " and " + Spelling("tls_key"));
}

Status Access::CheckServerError(std::string_view error) const {
  const auto has = [&](std::string_view text) { return error.contains(text); };
  if (has("Permissions Violation")) return RefusePermission(std::string(error));
  // The rest of the server's text is left out, because it could quote the login.
  for (const char* refusal :
       {"Authorization Violation", "Authentication Expired", "Authentication Revoked"}) {
    if (!has(refusal)) continue;
    return Refuse(server + (has_login() ? " refused the login (" : " requires a login (") +
                  refusal + "); " + LoginAdvice(*this));
  }
  return {};
}

Status Access::Refuse(const std::string& why) const {
  const std::string message = file.empty() ? why : file + ": " + why;
  if (!is_users_server) driver::NoteSetupError(message);
  return {Code::kRefused, message};
}

Status Access::RefusePermission(const std::string& denial) const {
  return Refuse(server + " denied a permission (" + denial +
                "); allow the subject in the user's \"permissions\", or log in as another user");
}

std::string Access::Spelling(const std::string& member) const {
  std::string option = "--" + member;
  std::ranges::replace(option, '_', '-');
  return file.empty() ? option : "\"login." + member + "\"";
}

std::string WithLogin(std::string bytes, const std::string& members) {
  constexpr char kVerb[] = "CONNECT";
  if (members.empty()) return bytes;
  for (size_t line = 0; ::strncasecmp(bytes.c_str() + line, kVerb, sizeof kVerb - 1) == 0;) {
    const size_t brace = bytes.find_first_not_of(" \t", line + sizeof kVerb - 1);
    if (bytes.find('\n', brace) == std::string::npos || bytes[brace] != '{') break;
    const bool is_empty = bytes[bytes.find_first_not_of(" \t", brace + 1)] == '}';
    bytes.insert(brace + 1, is_empty ? members : members + ",");
    line = bytes.find('\n', brace) + 1;
  }
  return bytes;
}

}  // namespace atrest::client
