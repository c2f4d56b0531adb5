#include "harness/drivers/server/server_process.h"

#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <mutex>
#include <thread>
#include <utility>

#include "harness/drivers/process/setup_error.h"
#include "harness/drivers/server/command_line.h"
#include "harness/drivers/server/hooks.h"
#include "harness/drivers/server/port_probe.h"
#include "harness/drivers/server/secured_server.h"
#include "harness/drivers/server/server_control.h"
#include "harness/drivers/server/start_limit.h"
#include "harness/drivers/server/target_security.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/settings.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

using Clock = std::chrono::steady_clock;
using Duration = ChildProcess::Duration;
using Keys = std::map<std::string, std::string>;

constexpr Duration kReadyPollPause(5);
constexpr Duration kGreetingMax(1'000);
// A log in the usual format probably has the usual line, and a probe would show in that log.
constexpr Duration kProbeDelay(1'000);
// How long a ready line may follow the first greeting.
constexpr Duration kReadyLineLagMax(8'000);
constexpr Duration kLastWordsMax(200);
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

// Returns whether `wanted` has arrived. `end` keeps as much of the stream as the next call needs.
bool HasArrived(const std::string& wanted, std::string& end, const std::string& text) {
  end += text;
  const bool has_arrived = !wanted.empty() && end.find(wanted) != std::string::npos;
  end.erase(0, end.size() - std::min(end.size(), wanted.size()));
  return has_arrived;
}

// The name of an image can have a slash too, but is no file. A link to a program keeps its name.
std::string ProgramForHooks(const std::string& program) {
  std::error_code error;
  if (program.find('/') == std::string::npos || !std::filesystem::is_regular_file(program, error))
    return program;
  return std::filesystem::absolute(program, error);
}

// A server need not have the options of other modes, and then names the one that it rejects.
Status CheckOptionsOfModes(const TargetFile& target, const scenario::Settings& settings,
                           const std::string& refusal) {
  for (const scenario::Setting& setting : scenario::AllSettings()) {
    const auto spelling = target.options.find(setting.name);
    if (std::string_view(setting.need) != scenario::kNeedsModes ||
        !scenario::IsGiven(settings, setting) || spelling == target.options.end() ||
        spelling->second.empty())
      continue;
    std::string option = spelling->second.front();
    option = option.substr(0, option.find_first_of("={"));
    const std::string name = option.substr(std::min(option.find_first_not_of('-'), option.size()));
    if (!name.empty() && refusal.find(name) != std::string::npos)
      return {Code::kUnsupported, "the server rejects the option " + option};
  }
  return {};
}

}  // namespace

uint16_t FreePort() {
  constexpr size_t kKeptMax = 64;
  static std::mutex mutex;
  static std::deque<ReservedPort> kept;
  auto port = ReservedPort::Reserve();
  if (!port.ok()) return 0;
  const std::lock_guard lock(mutex);
  if (kept.size() == kKeptMax) kept.pop_front();
  return kept.emplace_back(std::move(port).value()).number();
}

Result<std::unique_ptr<Server>> ServerProcess::Start(const TargetFile& target, const Place& place,
                                                     const scenario::Settings& settings,
                                                     const Keys& keys) {
  for (int attempt = 1;; ++attempt) {
    ATREST_ASSIGN(ReservedPort port, ReservedPort::Reserve());
    std::unique_ptr<ServerProcess> server(new ServerProcess(target, std::move(port)));
    ATREST_TRY(server->Launch(place, settings, keys));
    ATREST_TRY(server->WaitUntilReady(settings));
    if (server->refusal_) ATREST_TRY(CheckOptionsOfModes(target, settings, server->RefusalText()));
    // A program other than atrest may have taken the port in between.
    const bool port_taken = server->refusal_ && server->log_.Saw("address already in use");
    if (!port_taken || attempt == kPortTries) return std::unique_ptr<Server>(std::move(server));
  }
}

Status ServerProcess::Launch(const Place& place, const scenario::Settings& settings,
                             const Keys& keys) {
  ATREST_ASSIGN(endpoint_.access, AccessFor(target_, settings));
  patience_ = place.patience;
  only_stands_by_ = place.only_stands_by;
  control_path_ = target_.control.empty() ? "" : ControlIn(place.scratch);
  log_file_ = place.log_file;
  ATREST_ASSIGN(StartCommand start, StartCommandOf(target_, place, std::to_string(port()),
                                                   control_path_, settings, keys));
  env::PosixFileSystem files;
  const std::string config = place.scratch + "/" + kConfigFile;
  if (start.configuration)
    ATREST_TRY(env::WriteWhole(files, config, AsBytes(*start.configuration)));
  const bool has_hook = !target_.hooks.start.empty();
  expects_log_file_ = place.expects_log_file || has_hook;
  // A container engine would create a missing directory as root.
  if (has_hook || !target_.store_inside.empty()) ATREST_TRY(files.MakeDirectories(place.store));
  ChildProcess::Command command{target_.program, std::move(start.arguments),
                                EnvironmentOf(target_, settings, keys)};
  std::vector<std::string> for_hooks = HookVariablesOf(place, endpoint_.host, port());
  for_hooks.insert(for_hooks.end(), {"ATREST_CONFIG=" + config,
                                     "ATREST_PROGRAM=" + ProgramForHooks(target_.program)});
  for_hooks.insert(for_hooks.begin(), command.environment.begin(), command.environment.end());
  if (has_hook) {
    log_file_ = place.scratch + "/" + kLogFile;
    ATREST_TRY(env::WriteWhole(files, log_file_, {}));
    command = HookCommand(target_.hooks.start, for_hooks, command.arguments);
  } else {
    command.files = place.counted.value_or(SyscallTracer::Files{place.store, place.uncounted});
    command.interrupt = place.interrupt;
    command.calls = place.calls;
  }
  ATREST_ASSIGN(child_, ChildProcess::Start(command));
  control_ = std::make_unique<ServerControl>(target_, *child_, port(), patience_, for_hooks);
  secured_ =
      std::make_unique<SecuredServer>(endpoint_.access, SecurityOf(target_).secrets.Except(keys));
  return {};
}

// All that a JetStream server logs is its own.
ServerProcess::ServerProcess(const TargetFile& target, ReservedPort port)
    : target_(target),
      port_(std::move(port)),
      endpoint_{port_.number()},
      log_(IsJetstream(target) ? ServerLog("") : ServerLog()) {}

ServerProcess::~ServerProcess() {
  if (control_) control_->Kill();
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
  log_.AppendStandardOutput(output.out);
  if (target_.cluster && !has_ready_line_ && !has_standby_line_) {
    has_standby_line_ =
        HasArrived(target_.cluster->standby_line, standby_output_, output.err + output.out);
  }
  has_ready_line_ = has_ready_line_ || HasArrived(target_.ready_line, starting_err_, output.err) ||
                    HasArrived(target_.ready_line, starting_out_, output.out);
  if (!refusal_ && out_.size() < kOutMax) out_ += output.out;
  raw_ += output.err;
  raw_ += output.out;
  has_output_ = has_output_ || !raw_.empty();
}

bool ServerProcess::HasOutputWithin(Duration limit) {
  const auto until = Clock::now() + limit;
  for (ReadOutput(); !has_output_ && Clock::now() < until; ReadOutput())
    std::this_thread::sleep_for(kReadyPollPause);
  return has_output_;
}

void ServerProcess::CheckRefusal() {
  const auto end = child_->WaitFor(Duration(0));
  ReadOutput();
  if (!end) return;
  if (!control_->IsHandOver(*end)) {
    // A filter in a pipe behind the server may pass the reason on a moment later.
    const auto until = Clock::now() + kLastWordsMax * patience_;
    while (log_.Complaint().empty() && !log_.has_nats_format() && end->code &&
           Clock::now() < until) {
      std::this_thread::sleep_for(kReadyPollPause);
      ReadOutput();
    }
    refusal_ = end;
    return;
  }
  // Once the hook has returned, only the log can show that the server has given up.
  if (const ProcessEnd shown = EndShownByLog(); shown.code) refusal_ = shown;
}

// These are the exit codes of the NATS servers, which scenarios and lists of known defects quote.
ProcessEnd ServerProcess::EndShownByLog() const {
  const std::string& complaint = log_.Complaint();
  const std::string& prefix = target_.refusal_prefix;
  if (complaint.starts_with("panic: ")) return {2, {}};
  if (log_.HasFatal() || (!prefix.empty() && complaint.starts_with(prefix))) return {1, {}};
  return {};
}

std::string ServerProcess::WhyUncontrolled() {
  if (!control_->hook_failure().empty()) return control_->hook_failure();
  const auto end = control_->EndOfFailedWrapper();
  if (!end) return "";
  ReadOutput();
  const bool has_hook = !target_.hooks.start.empty();
  // A program that has logged why it ends is the server, and has chosen that code itself.
  if (!has_hook && log_.HasFatal()) return "";
  return DescribeFailure(has_hook ? "the start hook" : "the program", *end, log_.Complaint());
}

bool ServerProcess::MayBeRefusalOfHook() const {
  return refusal_ && !target_.hooks.start.empty() && !log_.shows_server();
}

bool ServerProcess::Answers(const scenario::Settings& settings, bool is_overdue) const {
  const auto link = RawNats::Open(endpoint_, kGreetingMax * patience_);
  if (!link.ok() || IsJetstream(target_)) return link.ok();
  // A streaming server opens its port before it recovers its store.
  const std::string cluster_id = settings.cluster_id.value_or(kClusterId);
  if (AnswersStreamingPing(*link.value(), cluster_id)) return true;
  if (!is_overdue || log_.has_nats_format()) return false;
  // It may know no pings.
  const auto second = RawNats::Open(endpoint_, kGreetingMax * patience_);
  return second.ok() && AnswersEmptyConnect(*second.value(), cluster_id);
}

Status ServerProcess::WaitUntilReady(const scenario::Settings& settings) {
  // Neither the port nor a line in the log file ends the wait for output.
  const bool polls = target_.probes_port || settings.log_file.value_or(false) || expects_log_file_;
  const auto began = Clock::now();
  auto until = began + StartLimit(target_, patience_);
  bool answers = false;
  while (Clock::now() < until) {
    CheckRefusal();
    if (refusal_) return secured_->CheckFailedStart(RefusalText());
    ATREST_TRY(SetupError());
    const bool is_overdue = Clock::now() >= began + kProbeDelay * patience_;
    const bool probes = target_.probes_port ? is_overdue || !log_.has_nats_format()
                                            : is_overdue && IsJetstream(target_);
    if (!has_ready_line_ && !answers && probes && Answers(settings, is_overdue)) {
      answers = true;
      until = std::min(until, Clock::now() + kReadyLineLagMax * patience_);
    }
    if (only_stands_by_ && has_standby_line_) return {};
    if (has_ready_line_ || (answers && target_.probes_port)) {
      control_->NoteReady();
      NoteEndOfStart(target_, /*has_hung=*/false);
      return {};
    }
    if (polls) {
      std::this_thread::sleep_for(kReadyPollPause);
    } else {
      child_->WaitForOutput(kProbeDelay);
    }
  }
  NoteEndOfStart(target_, /*has_hung=*/true);
  // The lists of known failures for SQL stores contain this message, so it has no path there.
  const bool is_sql = !target_.database.empty();
  std::string subject = is_sql || !target_.hooks.start.empty() ? "the server" : target_.program;
  if (!is_sql && (answers || Answers(settings, /*is_overdue=*/true)))
    subject += R"(, which accepts clients but does not print the "ready_line" of its target,)";
  return Status(Code::kTimeout, subject + " " + kLate);
}

Status ServerProcess::AwaitTakeover(const scenario::Settings& settings) {
  only_stands_by_ = false;
  return WaitUntilReady(settings);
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

std::optional<ProcessEnd> ServerProcess::End(Duration limit) {
  const auto end = control_->End(limit);
  if (end != ProcessEnd{}) return end;
  ReadOutput();
  return EndShownByLog();
}

std::optional<ProcessEnd> ServerProcess::Stop() { return control_->Stop(); }
void ServerProcess::Kill() { control_->Kill(); }
bool ServerProcess::HasSurvived() const { return control_->has_survived(); }
Server::Reach ServerProcess::FindReach() { return control_->FindReach(); }
Status ServerProcess::Reload() { return control_->Reload(); }

std::string VersionOf(const TargetFile& target) {
  if (target.version.empty() || !target.hooks.start.empty()) return kUnknownVersion;
  const auto child = ChildProcess::Start({target.program, target.version, EnvironmentWithout({})});
  if (!child.ok()) return child.status().message();
  if (!child.value()->WaitFor(kVersionMax)) return kUnknownVersion;
  const auto output = child.value()->TakeOutput();
  return SecurityOf(target).secrets.Hidden(FirstLine(output.out.empty() ? output.err : output.out));
}

std::string KnownVersionOf(const TargetFile& target) {
  static std::mutex mutex;
  static std::map<std::vector<std::string>, std::string> known;
  const std::scoped_lock lock(mutex);
  std::vector<std::string> command = target.version;
  command.insert(command.end(), {target.program, target.hooks.start});
  const auto found = known.find(command);
  if (found != known.end()) return found->second;
  return known[command] = VersionOf(target);
}

}  // namespace atrest::driver
