// Runs atrest's NATS Streaming server inside a test. Link the CMake target atrest::embedded.
//
// Each server has its own thread, so a blocking client works, and any number of servers can run in
// one process. A server installs no signal handler and prints nothing. Only a bug in atrest itself
// can end the process.
//
// Errors are returned. log(), WaitForLog(), running() and failure() may be called from any thread
// at any time, and the other methods from one thread at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atrest {

class __attribute__((visibility("default"))) EmbeddedServer {
 public:
  struct Options {
    // The flags of atrest-server. Unless they name an address, the server listens on a free port of
    // 127.0.0.1. Heartbeats and periodic pings are off unless they set -hb_interval or
    // ping_interval, because clients would miss them during Advance.
    std::vector<std::string> arguments = {};
    // A key that is not empty enables encryption, and replaces any key in the arguments. The server
    // keeps a copy, which it wipes when it is destroyed.
    std::optional<std::string> key = {};
    // Makes IDs and nonces reproducible. Each restart continues with the next seed.
    std::optional<int64_t> seed = {};
    // Whether to read NATS_STREAMING_ENCRYPTION_KEY, which then overrides `key`, and the variables
    // in configuration files. The default is false, because parallel tests share the environment.
    std::optional<bool> read_environment = {};
  };

  // Success, or the reason for a failure.
  class Outcome {
   public:
    explicit Outcome(std::string error) : error_(std::move(error)) {}
    bool ok() const { return error_.empty(); }
    explicit operator bool() const { return ok(); }
    const std::string& error() const { return error_; }

   private:
    std::string error_;
  };

  // Owns a server. After a failed start, its log can be read and it can be restarted.
  class Started : public Outcome {
   public:
    Started(Outcome outcome, std::unique_ptr<EmbeddedServer> server)
        : Outcome(std::move(outcome)), server_(std::move(server)) {}
    EmbeddedServer* operator->() const { return server_.get(); }
    EmbeddedServer& operator*() const { return *server_; }

   private:
    std::unique_ptr<EmbeddedServer> server_;
  };

  // Returns once clients can connect. A standby server or a cluster node depends on other servers,
  // so it returns once it has joined them; it logs "Streaming Server is ready" when it takes over.
  [[nodiscard]] static Started Start(const Options& options);
  [[nodiscard]] static Started Start();
  // Stops the server.
  ~EmbeddedServer();  // NOLINT(bugprone-exception-escape)

  // Shuts the server down cleanly. Does nothing if it is not running.
  void Stop();
  // Ends the server without flushing its buffers, as SIGKILL does.
  void Kill();
  // Stops the server if it is running, and starts it again with the same port and clock. The
  // members that CHANGES leaves out keep their values. An empty key removes the key.
  Outcome Restart(const Options& changes);
  Outcome Restart();

  // Returns once everything that had reached the server's sockets has been processed.
  Outcome Barrier();
  // Moves the server's clock forward and fires its timers in order, without waiting for clients.
  // It also works while the server is stopped. The clock keeps running by itself, unless the
  // arguments include "--clock", "virtual".
  Outcome Advance(std::chrono::nanoseconds duration);

  // Returns the address for clients, such as "nats://127.0.0.1:40123".
  const std::string& url() const;
  const std::string& cluster_id() const;
  bool running() const;
  // Returns why the latest start failed or why the server ended by itself; otherwise "".
  std::string failure() const;
  // Returns the log of all starts. Beyond 16 MiB, its older half is dropped.
  std::string log() const;
  // Returns whether TEXT has been logged since the latest start, waiting for up to TIMEOUT.
  bool WaitForLog(const std::string& text,
                  std::chrono::milliseconds timeout = std::chrono::seconds(30)) const;

 private:
  struct State;
  EmbeddedServer();

  const std::unique_ptr<State> state_;
};

}  // namespace atrest
