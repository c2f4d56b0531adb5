// A NATS connection of plain bytes, for what no client library sends: frames, malformed or not, and
// requests with any payload. Knows of the protocol just enough to make and answer a request.
// Errors: kIo when the server cannot be reached, does not greet in time, or stops in the middle of
// a reply.
// Threads: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "reference/base/status.h"

namespace atrest::driver {

class RawNats {
 public:
  using Duration = std::chrono::milliseconds;
  // Connects to PORT of HOST, a numeric address, and reads the server's INFO line. kNotFound if
  // nobody listens there.
  static Result<std::unique_ptr<RawNats>> Open(uint16_t port,
                                               const std::string& host = "127.0.0.1");
  // Like Open, but expects no greeting, for a port that speaks another protocol.
  static Result<std::unique_ptr<RawNats>> Dial(uint16_t port,
                                               const std::string& host = "127.0.0.1");
  struct Page {
    int status = 0;
    std::string body;
  };
  // Fetches a page over HTTP from a port of this machine, whatever its status is.
  static Result<Page> Get(uint16_t port, const std::string& path, Duration limit);
  // The body of the page at PATH of a server's monitoring, on PORT of this machine.
  static Result<std::string> Monitored(uint16_t port, const std::string& path, Duration limit);
  ~RawNats();
  RawNats(const RawNats&) = delete;
  RawNats& operator=(const RawNats&) = delete;

  // The INFO line that Open has read.
  const std::string& greeting() const { return greeting_; }

  Status Send(const std::string& bytes);
  // What the server sent until TEXT stood in it, it closed the connection, or LIMIT was over.
  struct Received {
    std::string bytes;
    bool closed = false;
    bool timed_out = false;
  };
  Received ReadUntil(const std::string& text, Duration limit);
  // Likewise, until there are `size` bytes.
  Received Read(size_t size, Duration limit);
  // Likewise, until there is at least one byte. Returns all that has arrived.
  Received ReadSome(Duration limit);

  // The payload of the reply to one request, nullopt if none came within LIMIT. Only as the first
  // thing said on the connection.
  Result<std::optional<std::string>> Request(const std::string& subject, const std::string& payload,
                                             Duration limit);

 private:
  using Clock = std::chrono::steady_clock;
  enum class Come { kMore, kLate, kEnd };

  explicit RawNats(int fd) : fd_(fd) {}
  // Appends what comes next to BYTES.
  Come ReadMore(Clock::time_point until, std::string& bytes);
  // What comes behind LINE, which announces a reply.
  Result<std::optional<std::string>> ReplyOf(const std::string& line, Clock::time_point until);

  int fd_;
  std::string greeting_;
  std::string unread_;
};

}  // namespace atrest::driver
