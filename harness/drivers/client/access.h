// The login and the certificates with which clients reach a server under test. Whoever starts the
// server enters them under its port. RawNats, StanClient, Connection::OpenLocal and the load
// generator look them up there, so that no caller can forget to log in.
// Errors: a refusal is a set-up error (setup_error.h) that names the setting to correct. In a
// program that does not exit on those, it is kInvalid. No message contains a secret.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "harness/drivers/client/login_settings.h"
#include "harness/drivers/client/transport.h"

namespace atrest::client {

struct Access {
  // Reads the secrets and the certificates. The host of `settings.url` is the name that the
  // server's certificate must have. `file` is the target file, or "" if only options apply.
  static Result<Access> From(const LoginSettings& settings, const std::string& file);
  // Like From, but the variables of the `nats` command supply what `settings` leave open.
  static Result<Access> WithEnvironment(const LoginSettings& settings, const std::string& file);

  bool has_login() const;
  bool is_empty() const { return !has_login() && !tls; }

  // Whether the handshake follows this INFO line. The client and the server must agree on that.
  Result<bool> NeedsTls(std::string_view greeting) const;
  // The JSON members that log in to a server that has sent this INFO line, or "".
  Result<std::string> LoginMembers(std::string_view greeting) const;

  // Each of these fails if its argument shows a refusal.
  Status CheckTls(const Transport& transport) const;
  Status CheckServerError(std::string_view error) const;
  // These two always fail.
  Status Refuse(const std::string& why) const;
  Status RefusePermission(const std::string& denial) const;
  // How the user spells a setting, given as a member such as "tls_ca".
  std::string Spelling(const std::string& member) const;

  std::string file = {};
  std::string server = "the server";  // Its name in messages.
  std::string host = {};
  Login user = {};
  std::string token = {};
  ServerAddress address = {};
  TlsContext tls = {};  // Null without TLS.
  // The variables may be meant for another server, so they apply only if this one demands them.
  bool is_login_optional = false;
  bool is_tls_optional = false;
  std::function<void()> stop_server = {};  // Set for a server that would outlive this process.
};

// Enters `access` under `port` for as long as the object lives. A null pointer enters nothing.
class AccessEntry {
 public:
  AccessEntry(uint16_t port, std::shared_ptr<const Access> access);
  ~AccessEntry();
  AccessEntry(const AccessEntry&) = delete;
  AccessEntry& operator=(const AccessEntry&) = delete;

 private:
  const uint16_t port_;
  const std::shared_ptr<const Access> access_;
};

// Returns null if nothing is entered under the port.
std::shared_ptr<const Access> AccessAt(uint16_t port);

// Adds `members` to each of the CONNECT lines with which `bytes` begin.
std::string WithLogin(std::string bytes, const std::string& members);

}  // namespace atrest::client
