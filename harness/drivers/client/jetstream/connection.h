// A connection to a JetStream server: libnats, with bounded waits. What the server's answers mean
// is known to jetstream_clients.h.
// Errors: kNotFound where nobody listens to a subject; kIo for all else: no answer in time, a
// connection that broke.
// Threads: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "reference/base/status.h"

namespace atrest::driver {

class JetstreamConnection {
 public:
  using Duration = std::chrono::milliseconds;

  struct Message {
    std::string subject;
    std::string reply;  // where it is to be acked
    std::string payload;
  };

  struct Login {
    std::string user;  // "" for a server that asks for none
    std::string password;
  };

  // To PORT of this machine. ANSWER_MAX: how long each answer is waited for.
  static Result<std::unique_ptr<JetstreamConnection>> Open(uint16_t port, Duration answer_max,
                                                           const Login& login = {});
  virtual ~JetstreamConnection() = default;

  // It never opens again.
  virtual bool IsClosed() const = 0;

  // The payload of the answer.
  virtual Result<std::string> Ask(const std::string& subject, const std::string& payload) = 0;
  // The same for many payloads, all sent before the first answer is waited for.
  virtual Result<std::vector<std::string>> AskAll(const std::string& subject,
                                                  const std::vector<std::string>& payloads) = 0;
  // The messages that are sent in answer, until there are MAX, or one comes that has a status in
  // place of a payload: there are no more.
  virtual Result<std::vector<Message>> AskForMessages(const std::string& subject,
                                                      const std::string& payload, size_t max) = 0;
};

}  // namespace atrest::driver
