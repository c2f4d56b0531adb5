// Stops, kills and reloads one started server, with signals or with the hooks of its target. The
// child that atrest has started may be the server, its parent, or only a client of its parent. An
// end therefore counts only once the server's port has closed.
// Ownership: the target and the child are borrowed.
// Errors: a server that nothing can end is a set-up error (setup_error.h), because every further
// start would leave another one behind.
// Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/process/child_process.h"
#include "harness/drivers/process/listener.h"
#include "harness/drivers/server/hooks.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/server/target_file.h"

namespace atrest::driver {

class ServerControl {
 public:
  // The hooks run with `environment`.
  ServerControl(const TargetFile& target, ChildProcess& child, uint16_t port, int patience,
                std::vector<std::string> environment);

  // Until this is called, whoever listens on the port may be a stranger.
  void NoteReady();
  // Whether the child is a start hook that has left the server running, if it ended like this.
  bool IsHandOver(const ProcessEnd& end) const;
  // Describes the first hook that has failed to end or to reload the server. It may be empty.
  const std::string& hook_failure() const { return hook_failure_; }
  // How the child has ended, if it may be a wrapper and its exit code is one for its own failure.
  std::optional<ProcessEnd> EndOfFailedWrapper();

  // These are described in the class Server.
  Server::Reach FindReach();
  std::optional<ProcessEnd> End(ChildProcess::Duration limit);
  std::optional<ProcessEnd> Stop();
  void Kill();
  bool has_survived() const { return has_survived_; }
  Status Reload();

 private:
  const Listener& FoundListener();
  bool IsOutside();
  // A server can be ready before its start hook has recorded what the other hooks need, such as a
  // process ID. A hook that had no effect at that time is repeated after the start hook's return.
  std::optional<HookFailure> Run(const char* name, const std::string& hook, bool ends_server);
  // Returns whether a hook has left the server running, and notes that as the hook's failure.
  bool HasFailedToEnd(const std::optional<HookFailure>& failure);
  // Asks the server to stop, and returns how long that is worth waiting for.
  ChildProcess::Duration RequestStop();
  bool AwaitClosed(ChildProcess::Duration limit) const;
  bool AwaitDescendant(ChildProcess::Duration limit);

  const TargetFile& target_;
  const HookCommands& hooks_;
  ChildProcess& child_;
  const uint16_t port_;
  const int patience_;
  const std::vector<std::string> environment_;
  std::optional<Listener> listener_;  // It is looked up on first use.
  bool is_ready_ = false;
  bool has_port_ = false;  // A node of a NATS Streaming cluster has none.
  bool is_over_ = false;   // A stop or a kill has been completed.
  bool has_survived_ = false;
  std::string hook_failure_;
};

}  // namespace atrest::driver
