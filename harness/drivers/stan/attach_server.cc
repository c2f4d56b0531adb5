#include "harness/drivers/stan/attach_server.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <unistd.h>

#include <charconv>
#include <memory>
#include <thread>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/client/login_check.h"
#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/client/stan/client.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/hooks.h"
#include "harness/drivers/server/port_probe.h"
#include "harness/drivers/server/secured_server.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/stan/process_driver.h"
#include "harness/drivers/stdio/messages.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using Clock = std::chrono::steady_clock;
using Duration = ChildProcess::Duration;
using Environment = std::vector<std::string>;

constexpr Duration kReadyMax(30'000);
constexpr Duration kBetweenTries(20);
constexpr Duration kCloseMax(5'000);
constexpr char kClient[] = "atrest-start";
constexpr uint64_t kLogMax = 64u << 20;

Result<client::Endpoint> Resolve(const std::string& text) {
  const size_t colon = text.rfind(':');
  client::Endpoint address;
  const char* const end = text.data() + text.size();
  const char* const digits = colon == std::string::npos ? end : text.data() + colon + 1;
  const auto parsed = std::from_chars(digits, end, address.port);
  if (digits == end || parsed.ec != std::errc() || parsed.ptr != end || address.port == 0)
    return Status(Code::kInvalid, "attach: HOST:PORT is expected, not \"" + text + "\"");
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const std::string host = text.substr(0, colon);
  if (::getaddrinfo(host.c_str(), nullptr, &wanted, &found) != 0)
    return Status(Code::kInvalid, "attach: there is no host \"" + host + "\"");
  char numeric[INET_ADDRSTRLEN] = "";
  ::inet_ntop(AF_INET, &reinterpret_cast<sockaddr_in*>(found->ai_addr)->sin_addr, numeric,
              sizeof numeric);
  ::freeaddrinfo(found);
  address.host = numeric;
  return address;
}

std::string SettingsIn(const Place& place) { return place.scratch + "/settings.json"; }

// Our environment, with what a hook is told.
// Settings go by a file: a key may be longer than a variable.
Environment ToldTo(const client::Endpoint& address, const Place& place) {
  Environment told = EnvironmentWithout({});
  for (std::string& variable : HookVariablesOf(place, address.host, address.port))
    told.push_back(std::move(variable));
  told.push_back("ATREST_SETTINGS=" + SettingsIn(place));
  return told;
}

class AttachedServer : public Server {
 public:
  AttachedServer(client::Endpoint address, DriverOptions::Hooks hooks, const Place& place,
                 Secrets secrets)
      : address_(std::move(address)),
        hooks_(std::move(hooks)),
        told_(ToldTo(address_, place)),
        log_path_(place.scratch + "/" + kLogFile),
        settings_path_(SettingsIn(place)),
        patience_(place.patience),
        secrets_(std::move(secrets)),
        secured_(address_.access, secrets_) {}

  // SETTINGS: for the hook.
  Status Start(const TargetFile& target, const std::string& settings,
               const std::string& cluster_id) {
    env::PosixFileSystem files;
    ATREST_TRY(env::WriteWhole(files, log_path_, {}));
    ATREST_TRY(env::WriteWhole(files, settings_path_, AsBytes(settings)));
    const auto hook = RunHook(hooks_.start, told_, secrets_);
    if (!hook.ok()) return hook.status();
    if (hook.value().end == ProcessEnd{0, {}}) {
      ATREST_TRY(WaitUntilReady(target.name, cluster_id));
      if (!refusal_) return Status();
    } else {
      refusal_ = hook.value().end;
      if (CouldNotRun(*refusal_))
        hook_failure_ = DescribeFailure("the start hook", *refusal_, hook.value().errors);
    }
    ReadLog();
    log_.Append(hook.value().errors);
    refusal_text_ = log_.Complaint();
    if (refusal_text_.starts_with(target.refusal_prefix))
      refusal_text_.erase(0, target.refusal_prefix.size());
    return secured_.CheckFailedStart(refusal_text_);
  }

  const std::optional<ProcessEnd>& refusal() const override { return refusal_; }
  std::string RefusalText() const override { return refusal_text_; }
  const client::Endpoint& endpoint() const override { return address_; }
  const std::string& control_path() const override { return no_control_; }
  std::vector<verdict::LogLine> TakeLog() override {
    ReadLog();
    return log_.Take();
  }
  std::string TakeOutput() override { return std::exchange(output_, {}); }
  std::optional<ProcessEnd> End(Duration) override { return std::nullopt; }
  std::optional<ProcessEnd> Stop() override {
    if (const auto failure = TryHook("stop", hooks_.stop, told_, secrets_)) {
      hook_failure_ = failure->why;
      Kill();
      return std::nullopt;
    }
    return AwaitClosed() ? std::optional(ProcessEnd{0, {}}) : std::nullopt;
  }
  void Kill() override {
    const bool has_hook = !hooks_.kill.empty();
    const auto failure =
        TryHook(has_hook ? "kill" : "stop", has_hook ? hooks_.kill : hooks_.stop, told_, secrets_);
    has_survived_ = !AwaitClosed();
    if (failure && (failure->could_not_run || has_survived_) && hook_failure_.empty())
      hook_failure_ = failure->why;
    if (has_survived_ && has_hook) (void)RunHook(hooks_.stop, told_);
    // The next scenario would take this server for the one that it has started.
    if (has_survived_ && !hook_failure_.empty() && !AwaitClosed())
      NoteSetupError("the attached server still runs, so end it yourself: " + hook_failure_);
  }
  bool HasSurvived() const override { return has_survived_; }
  std::string WhyUncontrolled() override { return hook_failure_; }
  bool MayBeRefusalOfHook() const override {
    return refusal_ && refusal_ != ProcessEnd{} && !log_.shows_server();
  }

 private:
  bool AwaitClosed() const {
    return AwaitClosedPort(address_.host, address_.port, kCloseMax * patience_);
  }

  // A streaming server opens its port before it recovers its store, and may refuse to start after
  // that: then the port is closed again.
  Status WaitUntilReady(const std::string& name, const std::string& cluster_id) {
    const auto until = Clock::now() + kReadyMax * patience_;
    bool was_open = false;
    Status status;
    while (Clock::now() < until && SetupError().ok()) {
      const auto nats = RawNats::Open(address_);
      status = nats.status();
      if (status.is_io_error()) (void)client::CheckLogin(address_);
      was_open = was_open || nats.ok();
      if (nats.ok() && Serves(*nats.value(), cluster_id)) return Status();
      ReadLog();
      if (status.code() == Code::kNotFound && (was_open || log_.HasFatal())) {
        refusal_ = ProcessEnd{};
        return Status();
      }
      std::this_thread::sleep_for(kBetweenTries);
    }
    Kill();
    ATREST_TRY(SetupError());
    if (!was_open) return status;
    return Status(Code::kTimeout, name + ", where no streaming server with the cluster id \"" +
                                      cluster_id + "\" answers, " + kLate);
  }

  // Whether the streaming server behind NATS answers. A ping changes nothing there; one that knows
  // none must take a client.
  bool Serves(RawNats& nats, const std::string& cluster_id) const {
    if (AnswersStreamingPing(nats, cluster_id)) return true;
    const auto client = StanClient::Connect({cluster_id, address_}, kClient);
    if (client.ok()) (void)client.value()->Disconnect();
    return client.ok() || client.status().code() == Code::kInvalid;
  }

  // What the log file holds beyond what was read before.
  void ReadLog() {
    env::PosixFileSystem files;
    const auto all = env::ReadWhole(files, log_path_, kLogMax);
    ChildProcess::Output added;
    if (all.ok() && all.value().size() > log_read_)
      added.err = AsText(all.value()).substr(log_read_);
    log_read_ += added.err.size();
    const std::string text = secured_.Filtered(std::move(added), refusal_.has_value()).err;
    log_.Append(text);
    output_ += text;
  }

  const client::Endpoint address_;
  const DriverOptions::Hooks hooks_;
  const Environment told_;
  const std::string log_path_;
  const std::string settings_path_;
  const int patience_;
  const Secrets secrets_;
  SecuredServer secured_;
  const std::string no_control_;
  size_t log_read_ = 0;
  bool has_survived_ = false;
  ServerLog log_;
  std::string output_;
  std::optional<ProcessEnd> refusal_;
  std::string refusal_text_;
  std::string hook_failure_;
};

// Of a server at HOST of which nobody has said it.
std::string PlatformAt(const std::string& host) {
  return host.starts_with("127.") ? HostPlatform() : kUnknownPlatform;
}

TargetFile Described(const std::string& address, const std::string& host,
                     const DriverOptions& options) {
  const DriverOptions::Hooks& hooks = options.hooks;
  TargetFile target;
  target.name = "attach:" + address;
  target.platform = options.platform.empty() ? PlatformAt(host) : options.platform;
  target.refusal_prefix = "Failed to start: ";
  target.why_unrecorded = "atrest does not start the server itself";
  if (hooks.start.empty() || hooks.stop.empty()) return target;
  target.capabilities = {"file", "memory", "client", "raw", "explicit_empty"};
  if (!hooks.kill.empty()) target.capabilities.emplace_back("kill");
  if (!hooks.directory.empty()) target.capabilities.emplace_back("format:stan-file-1");
  return target;
}

}  // namespace

Result<client::Access> AttachedAccess(const std::string& address, client::LoginSettings login) {
  if (login.url.empty()) login.url = address;
  return client::Access::WithEnvironment(login, "");
}

Secrets AttachedSecrets(const client::Access& access, const DriverOptions::Hooks& hooks) {
  Secrets secrets;
  secrets.AddLogin(access);
  for (const std::string& hook : {hooks.start, hooks.stop, hooks.kill})
    secrets.AddFoundInShellCommand(hook);
  return secrets;
}

Result<std::unique_ptr<Driver>> MakeAttached(const std::string& address,
                                             const DriverOptions& options,
                                             const client::LoginSettings& login) {
  const bool has_scheme = address.starts_with("nats://") || address.starts_with("tls://");
  auto resolved = Resolve(has_scheme ? address.substr(address.find("//") + 2) : address);
  if (!resolved.ok()) return resolved.status();
  ATREST_ASSIGN(const client::Access access, AttachedAccess(address, login));
  resolved.value().access = std::make_shared<client::Access>(access);
  std::string store = options.directory;
  const auto parent = std::make_shared<TemporaryFolder>();  // of one scenario's store
  if (store.empty() && !options.hooks.directory.empty()) {
    auto made = TemporaryFolder::Make(options.hooks.directory);
    if (!made.ok()) return made.status();
    *parent = std::move(made).value();
    store = parent->path() + "/store";
  }
  const auto start =
      [parent, address = resolved.value(), hooks = options.hooks](
          const TargetFile& target, const Place& place, const scenario::Settings& settings,
          const std::map<std::string, std::string>& keys) -> Result<std::unique_ptr<Server>> {
    auto server = std::make_unique<AttachedServer>(
        address, hooks, place, AttachedSecrets(*address.access, hooks).Except(keys));
    const auto request = StartRequest(settings, keys, place.store, place.seed);
    ATREST_TRY(server->Start(target, JsonText(request.at("settings")),
                             settings.cluster_id.value_or(kClusterId)));
    return std::unique_ptr<Server>(std::move(server));
  };
  return ProcessDriver::Make(Described(address, resolved.value().host, options), store,
                             options.seed, options.patience, start);
}

}  // namespace atrest::driver
