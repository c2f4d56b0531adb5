// A connection to a NATS server through libnats. Every wait is bounded, and a connection that
// breaks is never reopened. The JetStream API on top of it is in jetstream/api.h.
// Errors: kNotFound if nobody listens on a subject; kTimeout; kInvalid if the address, a file or a
// request cannot be used; kRefused as in access.h; kIo for everything else. The messages of
// OpenLocal's connections are those of libnats, and lists of known failures match them.
// Threads: an open connection may be used by several at once, and each Answers by one.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/drivers/client/credentials.h"
#include "harness/drivers/client/endpoint.h"
#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::client {

using Duration = std::chrono::milliseconds;

struct ServerAddress {
  std::string url;           // Several URLs are separated by commas.
  std::string domain;        // The JetStream domain; empty for the server's own JetStream.
  std::string inbox_prefix;  // Empty for "_INBOX".
  Credentials credentials;
  bool is_tls_first = false;  // If false, a server that needs this is detected after a delay.
  // The remaining members are paths of files, and may be empty.
  std::string trusted;  // The certificates of trusted authorities.
  std::string certificate;
  std::string private_key;

  bool is_secure() const;
  // Returns the URLs without user names and passwords.
  std::string Shown() const;
};

struct Login {
  std::string user;  // Empty if the server requires no login.
  std::string password;
};

struct Header {
  const char* name;
  std::string value;
};

struct Received {
  std::string subject;
  std::string reply;
  std::string status;  // Empty for an ordinary message; otherwise a code such as "404".
  std::string payload;
  std::map<std::string, std::string> headers = {};  // Repeated values are joined by ", ".
};

// The error for an answer that does not arrive in time.
Status NoAnswerInTime();
// Returns kNotFound if `answer` is the server's notice that nobody listens.
Status CheckResponders(const Received& answer);

// A subscription to a unique reply subject.
class Answers {
 public:
  virtual ~Answers() = default;
  virtual const std::string& subject() const = 0;
  // Returns nullopt if nothing arrives within `max`.
  virtual Result<std::optional<Received>> Next(Duration max) = 0;
  // Like Next, but a timeout and the notice that nobody listens are errors.
  Result<Received> Require(Duration max);
};

class Connection {
 public:
  // Connects to a server that the user has named, which lists the client as `client_name`.
  // `answer_max` limits the wait for each answer. If the server denies a permission, the connection
  // is closed, and every later operation fails with kRefused and the server's message.
  static Result<std::unique_ptr<Connection>> Open(const ServerAddress& address,
                                                  const std::string& client_name,
                                                  Duration answer_max);
  // Connects to a server that this program has started on the loopback interface. The user has
  // supplied nothing that could be invalid, so this connection reports kIo in place of kInvalid.
  // `login` replaces that of the endpoint, and must need no escapes in JSON.
  static Result<std::unique_ptr<Connection>> OpenLocal(const Endpoint& server, Duration answer_max,
                                                       const Login& login = {});
  virtual ~Connection() = default;

  virtual bool IsClosed() const = 0;
  // The JetStream domain that API requests address.
  virtual const std::string& domain() const = 0;
  // The size limit of a message, including its headers.
  virtual uint64_t payload_max() const = 0;

  // Sends a request and returns the payload of the answer.
  virtual Result<std::string> Ask(const std::string& subject, const std::string& payload,
                                  std::span<const Header> headers = {}) = 0;
  // Sends all requests before it waits, and returns the answers in the order of the requests.
  virtual Result<std::vector<std::string>> AskAll(const std::string& subject,
                                                  const std::vector<std::string>& payloads) = 0;

  // The subscription must not outlive the connection. It is to its subject followed by `suffix`.
  virtual Result<std::unique_ptr<Answers>> Listen(const std::string& suffix = "") = 0;
  // `reply_to` is empty if no answer is wanted.
  virtual Status Send(const std::string& subject, const std::string& reply_to,
                      std::span<const Header> headers, ByteView payload) = 0;
  // Waits until everything that was sent has reached the server.
  virtual Status Flush() = 0;
};

void Pause(Duration duration);

}  // namespace atrest::client
