// A connection to the server that a store is moved to: libnats, with bounded waits. What the
// server's answers mean is for jetstream_api.h.
// Errors: kNotFound where nobody listens to a subject; kInvalid where the address, a file or the
// server's own rules forbid a connection, so that trying again is no use; kIo for all else.
// Threads: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::moving {

using Duration = std::chrono::milliseconds;

struct ServerAddress {
  std::string url;          // several are separated by commas
  std::string credentials;  // a file, as are those of TLS
  std::string trusted;      // certificates
  std::string certificate;
  std::string private_key;

  // The URL without user and password.
  std::string Shown() const;
};

struct Header {
  const char* name;
  std::string value;
};

struct Received {
  std::string reply;
  std::string status;  // "404", in place of a payload; "" of a message
  std::string payload;
};

// What comes to a subject of its own.
class Answers {
 public:
  virtual ~Answers() = default;
  virtual const std::string& subject() const = 0;
  // nullopt: nothing came within MAX.
  virtual Result<std::optional<Received>> Next(Duration max) = 0;
};

class Connection {
 public:
  // ANSWER_MAX: how long each answer is waited for.
  static Result<std::unique_ptr<Connection>> Open(const ServerAddress& address,
                                                  Duration answer_max);
  virtual ~Connection() = default;

  virtual uint64_t payload_max() const = 0;  // of a message, with its headers
  // The payload of the answer.
  virtual Result<std::string> Ask(const std::string& subject, const std::string& payload) = 0;
  // Must not outlive the connection.
  virtual Result<std::unique_ptr<Answers>> Listen() = 0;
  // REPLY_TO: where the answer goes; "" for none.
  virtual Status Send(const std::string& subject, const std::string& reply_to,
                      std::span<const Header> headers, ByteView payload) = 0;
  // All that was sent has reached the server.
  virtual Status Flush() = 0;
};

void Pause(Duration duration);

}  // namespace atrest::moving
