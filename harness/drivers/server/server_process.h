// One start of a server program as a target file describes it: its command line from a scenario's
// settings, its way to readiness or refusal, its log and its end.
// Errors: kIo when the program cannot be run; kTimeout if it neither gets ready nor refuses in
// time; kUnsupported for settings that the target has no option for.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/client/endpoint.h"
#include "harness/drivers/process/child_process.h"
#include "harness/drivers/process/reserved_port.h"
#include "harness/drivers/server/server_log.h"
#include "harness/drivers/server/target_file.h"
#include "harness/scenario/scenario.h"

namespace atrest::driver {

// What the error of a start ends with that came to no end in time.
inline constexpr char kLate[] = "was neither ready nor refused in time";

// The configuration file of a start, in its scratch folder.
inline constexpr char kConfigFile[] = "server.conf";
// The log file of a start that asks for one, in its scratch folder.
inline constexpr char kLogFile[] = "server.log";

// The cluster that a server serves where nobody chooses one.
inline constexpr char kClusterId[] = "test-cluster";

// A port that is neither used nor reserved; 0 if there is none. The latest 64 of these ports stay
// reserved until the process ends, so that no other atrest takes one while its server is down.
uint16_t FreePort();

// Where one start takes place.
struct Place {
  std::string store;    // its directory
  std::string scratch;  // a directory for whatever else is needed
  uint64_t seed = 1;
  int64_t now_ns = 0;                                 // where a virtual clock begins
  std::optional<scenario::Interrupt> interrupt = {};  // armed from the start on
  std::string uncounted = {};    // what in the store an interrupt does not count, with all below
  bool keeps_uncounted = false;  // also when the server has ended
  int patience = 1;              // a factor on how long a server is waited for
  std::shared_ptr<CallLog> calls = {};  // If it is set, file system calls are recorded there.
  std::string log_file = {};            // If it exists, it is read like the standard error.
  std::string data_source = {};         // That of the database, if the target has an SQL store.
  // The files whose writes an interrupt counts, if they are not just those of the store.
  std::optional<SyscallTracer::Files> counted = {};
  std::string node = {};  // Its name in a cluster.
  bool only_stands_by = false;  // The start is complete once the server says that it stands by.
  bool expects_log_file = false;  // Its configuration sends the log there.
};

// A server after its start, or after it refused to.
class Server {
 public:
  // What the harness can do to a running server. A container or a service manager takes that away.
  struct Reach {
    bool can_trace = true;
    bool can_pause = true;
    bool can_kill = true;
  };

  virtual ~Server() = default;
  // Set when it refused to start: how it ended. Otherwise it was ready for clients.
  virtual const std::optional<ProcessEnd>& refusal() const = 0;
  // Why, without the target's prefix.
  virtual std::string RefusalText() const = 0;

  virtual const client::Endpoint& endpoint() const = 0;
  uint16_t port() const { return endpoint().port; }
  virtual const std::string& control_path() const = 0;  // "" for none
  // What it logged since the last call, all of it that it logged before this call.
  virtual std::vector<verdict::LogLine> TakeLog() = 0;
  // All that TakeLog read since the last call, as it was written.
  virtual std::string TakeOutput() { return ""; }
  virtual std::optional<int> process() const { return std::nullopt; }
  // How it ended, if it has within LIMIT and that can be known.
  virtual std::optional<ProcessEnd> End(
      ChildProcess::Duration limit = ChildProcess::Duration(0)) = 0;
  // In order, within a bound; nullopt if it had to be killed.
  virtual std::optional<ProcessEnd> Stop() = 0;
  // A server that cannot be killed is stopped instead.
  virtual void Kill() = 0;
  // Whether its port stayed open after Kill.
  virtual bool HasSurvived() const { return false; }
  // Describes a failure of a hook, a wrapper or a container engine, after which the server's state
  // says nothing about the server. It is empty if there was none.
  virtual std::string WhyUncontrolled() { return ""; }
  // Whether a start hook has reported the refusal, and nothing shows that a server ran.
  virtual bool MayBeRefusalOfHook() const { return false; }
  virtual Reach FindReach() { return {}; }
  // Whether it has written anything since its start, or does so within the limit.
  virtual bool HasOutputWithin(ChildProcess::Duration /*limit*/) { return true; }
  // From now on INTERRUPT is armed, until the server has ended.
  virtual Status Interrupt(const scenario::Interrupt&) {
    return Status(Code::kInvalid, "the server cannot be interrupted");
  }
  // Whether an interrupt has killed it.
  virtual bool WasInterrupted() const { return false; }
  // Whether an interrupt has failed one of its writes.
  virtual bool HasFailedWrite() const { return false; }
};

// Starts a server; fails as ServerProcess::Start does.
using ServerStarter = std::function<Result<std::unique_ptr<Server>>(
    const TargetFile& target, const Place& place, const scenario::Settings& settings,
    const std::map<std::string, std::string>& keys)>;

class SecuredServer;
class ServerControl;

class ServerProcess : public Server {
 public:
  static Result<std::unique_ptr<Server>> Start(const TargetFile& target, const Place& place,
                                               const scenario::Settings& settings,
                                               const std::map<std::string, std::string>& keys);
  ~ServerProcess() override;

  const std::optional<ProcessEnd>& refusal() const override { return refusal_; }
  std::string RefusalText() const override;
  const client::Endpoint& endpoint() const override { return endpoint_; }
  int patience_ = 1;
  const std::string& control_path() const override { return control_path_; }
  std::vector<verdict::LogLine> TakeLog() override;
  std::string TakeOutput() override;
  std::optional<int> process() const override { return child_->pid(); }
  std::optional<ProcessEnd> End(ChildProcess::Duration limit) override;
  std::optional<ProcessEnd> Stop() override;
  void Kill() override;
  bool HasSurvived() const override;
  std::string WhyUncontrolled() override;
  bool MayBeRefusalOfHook() const override;
  Reach FindReach() override;
  bool HasOutputWithin(ChildProcess::Duration limit) override;
  // Makes the server read its configuration again. It is kUnsupported if that cannot be asked.
  Status Reload();
  // Whether it has said that it stands by, and whether it has been ready for clients.
  bool has_stood_by() const { return has_standby_line_; }
  bool was_ready() const { return has_ready_line_; }
  // Completes the start of a server that stands by. It is then ready, or has refused.
  Status AwaitTakeover(const scenario::Settings& settings);
  bool has_nats_log_format() const { return log_.has_nats_format(); }
  Status Interrupt(const scenario::Interrupt& interrupt) override {
    return child_->Interrupt(interrupt);
  }
  bool WasInterrupted() const override { return child_->WasInterrupted(); }
  bool HasFailedWrite() const override { return child_->HasFailedWrite(); }

 private:
  ServerProcess(const TargetFile& target, ReservedPort port);
  Status Launch(const Place& place, const scenario::Settings& settings,
                const std::map<std::string, std::string>& keys);
  Status WaitUntilReady(const scenario::Settings& settings);
  // Sets refusal_ if the start has failed.
  void CheckRefusal();
  // For a server that a start hook has left in the background, whose exit code nobody sees.
  ProcessEnd EndShownByLog() const;
  bool Answers(const scenario::Settings& settings, bool is_overdue) const;
  std::string TakeLogFileLines();
  void ReadOutput();

  const TargetFile& target_;
  ReservedPort port_;
  client::Endpoint endpoint_;
  std::unique_ptr<SecuredServer> secured_;
  std::string control_path_;
  std::unique_ptr<ChildProcess> child_;
  std::unique_ptr<ServerControl> control_;
  ServerLog log_;
  std::string log_file_;
  uint64_t log_file_taken_ = 0;  // The number of bytes that have been read.
  std::string out_;              // the beginning of what it wrote to its standard output
  std::string raw_;              // of both streams, since it was taken
  std::string starting_err_;     // Until the server is ready, the end of each stream is kept here.
  std::string starting_out_;
  std::string standby_output_;
  bool only_stands_by_ = false;
  bool expects_log_file_ = false;
  bool has_standby_line_ = false;
  bool has_ready_line_ = false;
  bool has_output_ = false;
  std::optional<ProcessEnd> refusal_;
};

// The first line that the program prints when asked for its version, or why there is none;
// kUnknownVersion where it cannot be asked, or takes too long.
inline constexpr char kUnknownVersion[] = "unknown";
std::string VersionOf(const TargetFile& target);
// The same, but the program is asked only once in the life of this process.
std::string KnownVersionOf(const TargetFile& target);

}  // namespace atrest::driver
