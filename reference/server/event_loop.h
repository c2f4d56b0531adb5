// Connects a Machine to sockets, files, a clock and a log. The owner runs the loop: it calls Start,
// and then Work and Wait in turn until there is an ending.
//
// The loop changes nothing that belongs to the whole process, such as signal handlers, resource
// limits or the allocator, so several loops can run in one process. Destroying a loop without Stop
// discards its buffers, as killing a server does.
//
// Errors: whatever ends the server is reported by ending().
// Threads: one. Other threads can interrupt Wait by posting to io_context().
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "reference/base/status.h"
#include "reference/crypto/secret.h"
#include "reference/options/options.h"
#include "reference/server/process_log.h"
#include "reference/server/server_clock.h"

namespace boost::asio {
class io_context;  // NOLINT(readability-identifier-naming): This is Boost's name.
}  // namespace boost::asio

namespace atrest::server {

class EventLoop {
 public:
  struct Setup {
    Options options;
    crypto::Secret environment_key;  // This takes precedence over a key in the options.
    std::string program_name;        // The ports file is named after the program.
    LogSettings log;
    ServerClock* clock = nullptr;  // The clock must outlive the loop.
  };

  struct Ending {
    int exit_code = 0;
    Status failure;
    // The real server writes a panic to standard error instead of its log.
    bool is_panic = false;
  };

  // Opens the log and the recording. A failure to do so is returned, and is not logged.
  static Result<std::unique_ptr<EventLoop>> Open(Setup setup);
  virtual ~EventLoop() = default;

  // Opens the store and the listeners.
  virtual void Start() = 0;
  // Acts on the input that has arrived and on the timers that are due.
  virtual void Work() = 0;
  // Answers the control socket, and then waits for input or for the next timer.
  virtual void Wait() = 0;
  // Shuts the server down cleanly, unless it has already ended.
  virtual void Stop(int exit_code) = 0;

  // Works until no input is waiting and no timer is due. Fails if the input does not pause.
  virtual Status Barrier() = 0;
  // Moves the clock forward, firing each timer at its own time.
  virtual Status Advance(int64_t duration_ns) = 0;

  // Returns whether the start is complete. A standby server counts as started.
  virtual bool has_started() const = 0;
  virtual const std::optional<Ending>& ending() const = 0;
  virtual ProcessLog& log() = 0;
  virtual boost::asio::io_context& io_context() = 0;
};

}  // namespace atrest::server
