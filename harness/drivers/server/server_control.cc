#include "harness/drivers/server/server_control.h"

#include <csignal>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include "harness/drivers/process/reserved_port.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/drivers/server/port_probe.h"
#include "harness/drivers/server/target_security.h"

namespace atrest::driver {
namespace {

constexpr char kLoopbackHost[] = "127.0.0.1";
constexpr ChildProcess::Duration kOrderlyStopMax(10'000);
constexpr ChildProcess::Duration kKillEffectMax(5'000);
// The time for a wrapper to pass on the last output, and for a start to be given up.
constexpr ChildProcess::Duration kWrapperEndMax(2'000);

// Returns whether any server of the target has been seen outside, including this one. That is all
// that can be known of a server without a port.
bool HasRunOutside(const TargetFile& target, bool runs_outside) {
  static std::mutex mutex;
  static std::set<std::pair<std::string, std::string>> seen;
  const std::lock_guard lock(mutex);
  if (runs_outside) seen.emplace(target.name, target.program);
  return seen.contains({target.name, target.program});
}

}  // namespace

ServerControl::ServerControl(const TargetFile& target, ChildProcess& child, uint16_t port,
                             int patience, std::vector<std::string> environment)
    : target_(target),
      hooks_(target.hooks),
      child_(child),
      port_(port),
      patience_(patience),
      environment_(std::move(environment)) {}

void ServerControl::NoteReady() {
  is_ready_ = true;
  has_port_ = !hooks_.start.empty() && !AwaitClosed({});
}

bool ServerControl::IsHandOver(const ProcessEnd& end) const {
  return !hooks_.start.empty() && end.code == 0;
}

const Listener& ServerControl::FoundListener() {
  static const Listener kNone;
  if (!is_ready_ || !hooks_.start.empty()) return kNone;
  if (!listener_) listener_ = FindListener(port_, child_.pid());
  return *listener_;
}

bool ServerControl::IsOutside() {
  if (!hooks_.start.empty()) return true;
  const Listener::Owner owner = FoundListener().owner;
  if (owner == Listener::Owner::kChild || owner == Listener::Owner::kDescendant) return false;
  return HasRunOutside(target_, owner == Listener::Owner::kOther);
}

Server::Reach ServerControl::FindReach() {
  const bool is_outside = IsOutside();
  return {.can_trace = !is_outside,
          .can_pause = !is_outside && !FoundListener().has_own_group,
          .can_kill = !is_outside || !hooks_.kill.empty()};
}

std::optional<ProcessEnd> ServerControl::EndOfFailedWrapper() {
  const auto end = child_.WaitFor({});
  if (!end || !CouldNotRun(*end)) return std::nullopt;
  if (FoundListener().owner == Listener::Owner::kChild) return std::nullopt;
  // A script that waits twice for a server that it has ended gets 127 from its shell.
  return is_over_ && end->code != kEngineFailed ? std::nullopt : end;
}

std::optional<HookFailure> ServerControl::Run(const char* name, const std::string& hook,
                                              bool ends_server) {
  const bool is_starting = !hooks_.start.empty() && !child_.WaitFor({});
  auto failure = TryHook(name, hook, environment_, SecurityOf(target_).secrets);
  const bool can_see_effect = ends_server && has_port_;
  if (!is_starting || (!failure && !can_see_effect)) return failure;
  const auto end = child_.WaitFor(kWrapperEndMax * patience_);
  if (!end || !IsHandOver(*end) || (can_see_effect && AwaitClosed({}))) return failure;
  return TryHook(name, hook, environment_, SecurityOf(target_).secrets);
}

bool ServerControl::HasFailedToEnd(const std::optional<HookFailure>& failure) {
  if (!failure || !is_ready_) return false;
  if (!failure->could_not_run) {
    const auto limit = kWrapperEndMax * patience_;
    const auto end = child_.WaitFor(limit);
    if (end && (has_port_ || !IsHandOver(*end)) && AwaitClosed(limit)) return false;
  }
  if (hook_failure_.empty()) hook_failure_ = failure->why;
  return true;
}

bool ServerControl::AwaitClosed(ChildProcess::Duration limit) const {
  return AwaitClosedPort(kLoopbackHost, port_, limit);
}

bool ServerControl::AwaitDescendant(ChildProcess::Duration limit) {
  constexpr ChildProcess::Duration kPause(2);
  const auto until = std::chrono::steady_clock::now() + limit;
  while (FoundListener().descendant.Runs()) {
    if (std::chrono::steady_clock::now() >= until) return false;
    std::this_thread::sleep_for(kPause);
  }
  return true;
}

std::optional<ProcessEnd> ServerControl::End(ChildProcess::Duration limit) {
  const auto end = child_.WaitFor(limit);
  if (!end || !IsHandOver(*end)) return end;
  // Trying to bind the port, unlike connecting to it, leaves no line in the server's log.
  const bool may_have_ended = has_port_ && (limit.count() > 0 || IsFreePort(port_));
  if (is_over_ || (may_have_ended && AwaitClosed(limit))) return ProcessEnd{};
  return std::nullopt;
}

ChildProcess::Duration ServerControl::RequestStop() {
  const auto failure =
      hooks_.stop.empty() ? std::nullopt : Run("stop", hooks_.stop, /*ends_server=*/true);
  const bool has_failed = HasFailedToEnd(failure);
  // A wrapper may pass the signal on, so that the store is closed and no server is left behind.
  if (hooks_.stop.empty() || has_failed) child_.Signal(SIGTERM);
  return (has_failed ? kWrapperEndMax : kOrderlyStopMax) * patience_;
}

std::optional<ProcessEnd> ServerControl::Stop() {
  const bool is_child = FoundListener().owner == Listener::Owner::kChild;
  const ChildProcess::Duration limit = RequestStop();
  const auto end = child_.WaitFor(limit);
  // A shell ends without passing the signal on.
  if (end) FoundListener().descendant.Signal(SIGTERM);
  is_over_ = end && AwaitDescendant(limit) && (is_child || AwaitClosed(limit));
  if (is_over_) return end;
  Kill();
  return std::nullopt;
}

void ServerControl::Kill() {
  if (std::exchange(is_over_, true)) return;
  const bool is_outside = IsOutside();
  const auto end = child_.WaitFor({});
  const bool has_refused = !is_ready_ && end && hooks_.start.empty();
  const bool uses_hook = !hooks_.kill.empty() && !has_refused;
  if (uses_hook) {
    has_survived_ = HasFailedToEnd(Run("kill", hooks_.kill, /*ends_server=*/true)) ||
                    (is_ready_ && !AwaitClosed(kKillEffectMax * patience_));
  }
  // A wrapper can pass on any signal but SIGKILL. Before a server is ready, any child may be one.
  if (!has_refused && (uses_hook ? has_survived_ : is_outside || !is_ready_)) {
    const auto limit = RequestStop();
    if (is_ready_) AwaitClosed(limit);
  }
  if (is_outside || uses_hook || !is_ready_) child_.WaitFor(kWrapperEndMax * patience_);
  FoundListener().descendant.Signal(SIGKILL);
  child_.Kill();
  if (!is_ready_ || FoundListener().owner == Listener::Owner::kChild) return;
  const auto limit = kKillEffectMax * patience_;
  if (AwaitDescendant(limit) && AwaitClosed(limit)) return;
  has_survived_ = true;
  NoteSetupError("the server on port " + std::to_string(port_) +
                 " still runs, because neither a signal nor a hook has ended it; end it yourself, "
                 "and correct \"hooks.stop\" and \"hooks.kill\" (docs/reference/targets.md)" +
                 (hook_failure_.empty() ? "" : "; " + hook_failure_));
}

Status ServerControl::Reload() {
  if (!hooks_.reload.empty()) {
    const auto failure = Run("reload", hooks_.reload, /*ends_server=*/false);
    if (!failure) return {};
    hook_failure_ = failure->why;
    return {Code::kIo, hook_failure_};
  }
  // A wrapper that does not catch the signal would end instead of passing it on.
  if (!hooks_.start.empty() || (IsOutside() && !ProcessHandle(child_.pid()).Catches(SIGHUP)))
    return {Code::kUnsupported, "no signal reaches the server, and it has no \"hooks.reload\""};
  if (FoundListener().owner == Listener::Owner::kDescendant) {
    FoundListener().descendant.Signal(SIGHUP);
  } else {
    child_.Signal(SIGHUP);
  }
  return {};
}

}  // namespace atrest::driver
