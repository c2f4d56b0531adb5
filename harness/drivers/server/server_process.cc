#include "harness/drivers/server/server_process.h"

#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "harness/drivers/server/command_line.h"
#include "harness/drivers/server/secured_server.h"
#include "harness/drivers/server/target_security.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

using Clock = std::chrono::steady_clock;
using Duration = ChildProcess::Duration;
using Keys = std::map<std::string, std::string>;

constexpr Duration kStopMax(10'000);
constexpr Duration kVersionMax(5'000);
constexpr int kPortTries = 5;
constexpr size_t kOutMax = 1 << 16;

// The socket of a control channel. Its path may have 107 bytes, and TMPDIR alone may have more.
std::string ControlIn(const std::string& scratch) {
  std::string path = scratch + "/control";
  if (path.size() < sizeof(sockaddr_un::sun_path)) return path;
  return "/tmp/" + scratch.substr(scratch.rfind('/') + 1) + ".control";
}

std::vector<std::string> EnvironmentOf(const TargetFile& target, const scenario::Settings& settings,
                                       const Keys& keys) {
  std::vector<std::string> own = {target.key_variable};
  for (const auto& [name, unused] : target.environment) own.push_back(name);
  auto environment = EnvironmentWithout(own);
  // The user's settings for PostgreSQL could redirect the server, or make its driver panic.
  if (!target.database.empty())
    std::erase_if(environment, [](const std::string& entry) { return entry.starts_with("PG"); });
  for (const auto& [name, value] : target.environment) environment.push_back(name + "=" + value);
  if (settings.key_variable)
    environment.push_back(target.key_variable + "=" + keys.at(*settings.key_variable));
  return environment;
}

std::string FirstLine(const std::string& text) { return text.substr(0, text.find('\n')); }

}  // namespace

uint16_t FreePort() {
  const auto port = ReservedPort::Reserve();
  return port.ok() ? port.value().number() : 0;
}

Result<std::unique_ptr<Server>> ServerProcess::Start(const TargetFile& target, const Place& place,
                                                     const scenario::Settings& settings,
                                                     const Keys& keys) {
  ATREST_ASSIGN(const auto access, AccessFor(target, settings));
  const Secrets secrets = SecurityOf(target).secrets.Except(keys);
  for (int attempt = 1;; ++attempt) {
    auto port = ReservedPort::Reserve();
    if (!port.ok()) return port.status();
    std::unique_ptr<ServerProcess> server(new ServerProcess(target, std::move(port).value()));
    server->secured_ = std::make_unique<SecuredServer>(server->port(), access, secrets);
    server->patience_ = place.patience;
    server->control_path_ = target.control.empty() ? "" : ControlIn(place.scratch);
    ATREST_ASSIGN(StartCommand start, StartCommandOf(target, place, std::to_string(server->port()),
                                                     server->control_path_, settings, keys));
    if (start.configuration) {
      env::PosixFileSystem files;
      ATREST_TRY(
          env::WriteWhole(files, place.scratch + "/" + kConfigFile, AsBytes(*start.configuration)));
    }
    ChildProcess::Command command{target.program, std::move(start.arguments),
                                  EnvironmentOf(target, settings, keys)};
    command.files = place.counted.value_or(SyscallTracer::Files{place.store, place.uncounted});
    command.interrupt = place.interrupt;
    command.calls = place.calls;
    auto child = ChildProcess::Start(command);
    if (!child.ok()) return child.status();
    server->child_ = std::move(child).value();
    server->log_file_ = place.log_file;
    // A line in the log file does not end the wait for output.
    ATREST_TRY(server->WaitUntilReady(Duration(settings.log_file.value_or(false) ? 5 : 1000)));
    // A program other than atrest may have taken the port in between.
    const bool port_taken = server->refusal_ && server->log_.Saw("address already in use");
    if (!port_taken || attempt == kPortTries) return std::unique_ptr<Server>(std::move(server));
  }
}

// All that a JetStream server logs is its own.
ServerProcess::ServerProcess(const TargetFile& target, ReservedPort port)
    : target_(target),
      port_(std::move(port)),
      log_(IsJetstream(target) ? ServerLog("") : ServerLog()) {}

ServerProcess::~ServerProcess() {
  if (child_) child_->Kill();
  if (!control_path_.empty()) ::unlink(control_path_.c_str());
}

std::string ServerProcess::TakeLogFileLines() {
  if (log_file_.empty()) return "";
  const auto file = env::PosixFileSystem().Open(log_file_, env::FileSystem::Mode::kRead);
  if (!file.ok()) return "";
  const auto size = file.value()->Size();
  if (!size.ok() || size.value() <= log_file_taken_) return "";
  Bytes bytes(std::min<uint64_t>(size.value() - log_file_taken_, ChildProcess::kOutputMax));
  const auto read = file.value()->ReadAt(log_file_taken_, bytes);
  if (!read.ok()) return "";
  std::string_view lines = AsText(bytes).substr(0, read.value());
  // An unfinished line is left for the next call, unless it fills the buffer.
  if (lines.size() < ChildProcess::kOutputMax) lines = lines.substr(0, lines.rfind('\n') + 1);
  log_file_taken_ += lines.size();
  return std::string(lines);
}

void ServerProcess::ReadOutput() {
  const bool has_ended = child_->WaitFor(Duration(0)).has_value();
  ChildProcess::Output output = child_->TakeOutput();
  output.err.insert(0, TakeLogFileLines());
  output = secured_->Filtered(std::move(output), has_ended);
  log_.Append(output.err);
  if (!refusal_ && out_.size() < kOutMax) out_ += output.out;
  raw_ += output.err;
  raw_ += output.out;
}

Status ServerProcess::WaitUntilReady(Duration poll_interval) {
  const auto until = Clock::now() + target_.ready_max * patience_;
  while (Clock::now() < until) {
    const auto end = child_->WaitFor(Duration(0));
    ReadOutput();
    if (end) {
      refusal_ = end;
      return secured_->CheckFailedStart(RefusalText());
    }
    if (log_.Saw(target_.ready_line)) return Status();
    child_->WaitForOutput(poll_interval);
  }
  child_->Kill();
  // The lists of known failures for SQL stores contain this message, so it has no path there.
  return Status(Code::kIo,
                (target_.database.empty() ? target_.program : "the server") + " " + kLate);
}

std::string ServerProcess::RefusalText() const {
  std::string text = log_.Complaint();
  if (text.empty()) text = FirstLine(out_);
  if (text.starts_with(target_.refusal_prefix)) text.erase(0, target_.refusal_prefix.size());
  return text;
}

std::vector<verdict::LogLine> ServerProcess::TakeLog() {
  ReadOutput();
  return log_.Take();
}

std::string ServerProcess::TakeOutput() { return std::exchange(raw_, {}); }

std::optional<ProcessEnd> ServerProcess::Stop() {
  child_->Signal(SIGTERM);
  const auto end = child_->WaitFor(kStopMax * patience_);
  if (!end) child_->Kill();
  return end;
}

std::string VersionOf(const TargetFile& target) {
  if (target.version.empty()) return kUnknownVersion;
  const auto child = ChildProcess::Start({target.program, target.version, EnvironmentWithout({})});
  if (!child.ok()) return child.status().message();
  if (!child.value()->WaitFor(kVersionMax)) return kUnknownVersion;
  const auto output = child.value()->TakeOutput();
  return SecurityOf(target).secrets.Hidden(FirstLine(output.out.empty() ? output.err : output.out));
}

}  // namespace atrest::driver
