#include "harness/drivers/jetstream/start.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

#include "harness/drivers/jetstream/launch.h"
#include "harness/drivers/jetstream/leaf_hub.h"
#include "harness/drivers/jetstream/monitoring.h"
#include "harness/drivers/jetstream/version.h"
#include "harness/drivers/process/reserved_port.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/server/target_security.h"
#include "harness/nats/release.h"
#include "harness/scenario/settings.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

using Keys = std::map<std::string, std::string>;

constexpr char kPortTaken[] = "address already in use";
constexpr int kStartAttempts = 5;
constexpr std::chrono::milliseconds kLogPollInterval(10);
constexpr char kReloaded[] = "Reloaded server configuration";
constexpr char kNotReloaded[] = "Failed to reload server configuration";
constexpr std::chrono::milliseconds kSilentReloadMax(2'000);
constexpr size_t kHiddenKeyMin = 4;  // Shorter keys occur in ordinary words.

// Older releases ignore the mode.
bool KnowsFipsMode(const TargetFile& target) {
  const auto release = nats::ServerReleaseIn(JetstreamVersionOf(target));
  return release && *release >= nats::Release(2, 11, 11) && *release != nats::Release(2, 12, 0);
}

// A server process together with its configuration and its additional ports.
class JetstreamServer : public Server {
 public:
  JetstreamServer(TargetFile target, Place place, scenario::Settings settings, Keys keys,
                  std::string more)
      : target_(std::move(target)),
        place_(std::move(place)),
        settings_(std::move(settings)),
        keys_(std::move(keys)),
        more_(std::move(more)) {}

  Status Start() {
    if (target_.config.empty() && !more_.empty())
      return {Code::kUnsupported, "a node needs a configuration file, and the target takes none"};
    const bool is_fips = settings_.fips.value_or(false);
    if (is_fips && !KnowsFipsMode(target_))
      return {Code::kUnsupported, "the server is too old for the FIPS mode (2.11.11 is needed)"};
    if (settings_.leaf_node.value_or(false)) {
      ATREST_TRY(hub_.Start(target_, place_));
      more_ += hub_.ConfigurationOfLeaf();
    }
    ATREST_ASSIGN(const JetstreamLaunch launch, Configure(settings_));
    environment_ = launch.configuration.environment;
    for (const auto& [name, value] : environment_) target_.environment[name] = value;
    options_ = launch.options;
    scenario::Settings given = options_;
    if (!target_.config.empty()) {
      ATREST_TRY(Write(launch.configuration));
      given.config = launch.configuration.text + more_;
    }
    place_.log_file = LogFile();
    place_.expects_log_file = settings_.log_file.value_or(false);
    (void)files_.RemoveAll(LogFile());
    if (!launch.configuration.has_quota) quota_.emplace(place_.store);
    ATREST_ASSIGN(process_, ServerProcess::Start(target_, place_, given, keys_));
    if (quota_) quota_->NoteStart();
    if (is_fips && !refusal() && !FindReach().can_trace)
      return {Code::kUnsupported, "the variable for the FIPS mode may not have reached the server"};
    const bool wants_log = settings_.log.value_or("info") != "info";
    if (wants_log && !refusal() && !WasInterrupted() && !HasOutputWithin(answer_max()))
      return {Code::kUnsupported, "no output of the server reaches atrest"};
    const bool runs = !refusal() && !WasInterrupted();
    return runs && settings_.leaf_node.value_or(false) ? hub_.AwaitLeaf(answer_max()) : Status();
  }

  // Writes the configuration and asks the server to read it. A running process keeps its
  // environment, so new keys are written into the file.
  Status RequestReload(scenario::Settings settings) {
    ATREST_ASSIGN(JetstreamLaunch launch, Configure(settings));
    if (target_.config.empty() || launch.options != options_)
      return {Code::kUnsupported, "the target cannot reload what it takes as an option"};
    if (!std::ranges::includes(environment_, launch.configuration.environment)) {
      settings.key_source = settings.previous_key_source = std::nullopt;
      ATREST_ASSIGN(launch, Configure(settings));
    }
    settings.config = launch.configuration.text;
    ATREST_TRY(AccessFor(target_, settings).status());
    ATREST_TRY(Write(launch.configuration));
    is_reloading_ = true;
    has_reloaded_.reset();
    return Process().Reload();
  }

  // Whether the server has accepted the last reload, once it has said so.
  const std::optional<bool>& has_reloaded() const { return has_reloaded_; }
  // A server with a log of its own may never say it.
  client::Duration ReloadMax() const {
    return Process().has_nats_log_format() ? answer_max() : kSilentReloadMax * place_.patience;
  }

  Status Monitor() {
    return FetchMonitoring({endpoint(), monitoring_port_.number(), SystemAccountOf(settings_),
                            JetstreamAccountsOf(settings_), answer_max()},
                           answers_);
  }

  const std::optional<DerivedQuota>& quota() const { return quota_; }
  const scenario::Settings& settings() const { return settings_; }
  void set_settings(scenario::Settings settings) { settings_ = std::move(settings); }
  client::Duration answer_max() const { return target_.answer_max * place_.patience; }
  uint16_t mqtt_port() const { return settings_.mqtt.value_or(false) ? mqtt_port_.number() : 0; }
  uint16_t monitoring_port() const { return monitoring_port_.number(); }

  std::string RefusalText() const override {
    return WithKeysHidden(keys_, process_->RefusalText());
  }
  std::vector<verdict::LogLine> TakeLog() override {
    auto log = process_->TakeLog();
    for (verdict::LogLine& line : log) line.text = WithKeysHidden(keys_, std::move(line.text));
    return log;
  }
  std::string TakeOutput() override {
    std::string output = process_->TakeOutput();
    if (is_reloading_) FindReloadResult(output);
    if (answers_.empty()) return output;
    const Secrets secrets = SecurityOf(target_).secrets.Except(keys_);
    return output + "\n" + secrets.Hidden(std::exchange(answers_, {}));
  }

  const std::optional<ProcessEnd>& refusal() const override { return process_->refusal(); }
  const client::Endpoint& endpoint() const override { return process_->endpoint(); }
  const std::string& control_path() const override { return process_->control_path(); }
  std::optional<int> process() const override { return process_->process(); }
  std::optional<ProcessEnd> End(ChildProcess::Duration limit) override {
    return process_->End(limit);
  }
  std::optional<ProcessEnd> Stop() override { return process_->Stop(); }
  void Kill() override { process_->Kill(); }
  bool HasSurvived() const override { return process_->HasSurvived(); }
  std::string WhyUncontrolled() override {
    return WithKeysHidden(keys_, process_->WhyUncontrolled());
  }
  bool MayBeRefusalOfHook() const override { return process_->MayBeRefusalOfHook(); }
  Reach FindReach() override { return process_->FindReach(); }
  bool HasOutputWithin(ChildProcess::Duration limit) override {
    return process_->HasOutputWithin(limit);
  }
  Status Interrupt(const scenario::Interrupt& interrupt) override {
    return process_->Interrupt(interrupt);
  }
  bool WasInterrupted() const override { return process_->WasInterrupted(); }
  bool HasFailedWrite() const override { return process_->HasFailedWrite(); }

 private:
  std::string LogFile() const { return place_.scratch + "/" + kLogFile; }

  ServerProcess& Process() const { return dynamic_cast<ServerProcess&>(*process_); }

  void FindReloadResult(const std::string& output) {
    reload_line_ += output;
    if (reload_line_.find(kReloaded) != std::string::npos) has_reloaded_ = true;
    if (reload_line_.find(kNotReloaded) != std::string::npos) has_reloaded_ = false;
    is_reloading_ = !has_reloaded_.has_value();
    reload_line_.erase(0, is_reloading_ ? reload_line_.rfind('\n') + 1 : std::string::npos);
  }

  static Status ReserveIf(std::optional<bool> is_wanted, ReservedPort& port) {
    if (!is_wanted.value_or(false) || port.number() != 0) return {};
    ATREST_ASSIGN(port, ReservedPort::Reserve());
    return {};
  }

  Result<JetstreamLaunch> Configure(scenario::Settings settings) {
    // A system account alone only serves to move leaders, which restarts can do as well.
    if (SecurityOf(target_).has_users) settings.system_account.reset();
    ATREST_TRY(ReserveIf(settings.mqtt, mqtt_port_));
    ATREST_TRY(ReserveIf(settings.monitoring, monitoring_port_));
    return LaunchOf(target_, settings, keys_,
                    {place_.store, LogFile(), target_.key_variable, mqtt_port_.number(),
                     monitoring_port_.number(), sets_quota_});
  }

  Status Write(const Configuration& configuration) {
    for (const auto& [name, text] : configuration.included)
      ATREST_TRY(env::WriteWhole(files_, place_.scratch + "/" + name, AsBytes(text)));
    return env::WriteWhole(files_, place_.scratch + "/" + kConfigFile,
                           AsBytes(SecuredConfig(target_, configuration.text + more_)));
  }

  TargetFile target_;  // With the keys in its environment. The process borrows it.
  Place place_;
  scenario::Settings settings_;  // Those that the server has accepted last.
  scenario::Settings options_;   // Those that went on the command line.
  const Keys keys_;
  std::string more_;
  const bool sets_quota_ = NeedsExplicitQuota(place_.store);  // A reload must not change it.
  std::optional<DerivedQuota> quota_;
  LeafHub hub_;
  std::map<std::string, std::string> environment_;
  env::PosixFileSystem files_;
  ReservedPort mqtt_port_;
  ReservedPort monitoring_port_;
  std::string answers_;  // Of the monitoring endpoints, until TakeOutput is called.
  bool is_reloading_ = false;
  std::string reload_line_;  // The unfinished line of the output since a reload was requested.
  std::optional<bool> has_reloaded_;
  std::unique_ptr<Server> process_;
};

}  // namespace

ServerStarter JetstreamStarter(std::function<std::string()> more) {
  return [more = std::move(more)](const TargetFile& target, const Place& place,
                                  const scenario::Settings& settings,
                                  const Keys& keys) -> Result<std::unique_ptr<Server>> {
    for (int attempt = 1;; ++attempt) {
      auto server = std::make_unique<JetstreamServer>(target, place, settings, keys, more());
      ATREST_TRY(server->Start());
      const std::string refusal = server->refusal() ? server->RefusalText() : "";
      // The start that reads the version from the greeting has none of these settings.
      const bool may_be_too_new =
          settings.previous_key || settings.sync_interval || settings.config;
      if (may_be_too_new && refusal.find("unknown field") != std::string::npos) {
        const std::string option = OptionTooNewFor(JetstreamVersionOf(target), refusal);
        if (option.starts_with("prev_"))
          return Status(Code::kUnsupported, "the server knows no previous key");
        if (!option.empty())
          return Status(Code::kUnsupported, "the server has no option " + option);
      }
      const std::string unknown = UnknownOptionOfTuning(settings.tuning.value_or(""), refusal);
      if (!unknown.empty())
        return Status(Code::kUnsupported, "the server has no option " + unknown);
      if (!refusal.ends_with(kPortTaken) || attempt == kStartAttempts)
        return std::unique_ptr<Server>(std::move(server));
    }
  };
}

void CheckQuotaOf(const Node& node, const QuotaDemand& demand) {
  if (!node.runs()) return;
  const auto& quota = dynamic_cast<const JetstreamServer&>(node.server()).quota();
  if (quota) quota->Check(demand.bytes());
}

uint16_t MonitoringPortOf(const Node& node) {
  return node.runs() ? dynamic_cast<const JetstreamServer&>(node.server()).monitoring_port() : 0;
}

uint16_t MqttPortOf(const Node& node) {
  return node.runs() ? dynamic_cast<const JetstreamServer&>(node.server()).mqtt_port() : 0;
}

Result<verdict::Observation> ReloadServer(Node& node, const scenario::Reload& reload) {
  if (node.HasEnded()) return node.Seen(verdict::Answered{""});
  auto& server = dynamic_cast<JetstreamServer&>(node.server());
  scenario::Settings settings = scenario::Reloaded(server.settings(), reload);
  const Status requested = server.RequestReload(settings);
  if (requested.code() == Code::kUnsupported)
    return node.Seen(verdict::Unimplemented{requested.message()});
  if (!server.WhyUncontrolled().empty()) return node.Seen(verdict::Answered{""});
  ATREST_TRY(requested);
  const auto until = std::chrono::steady_clock::now() + server.ReloadMax();
  std::vector<verdict::LogLine> log;
  while (!server.has_reloaded().has_value() && !node.HasEnded(kLogPollInterval) &&
         std::chrono::steady_clock::now() < until) {
    std::ranges::move(node.TakeLog(), std::back_inserter(log));
  }
  if (!server.has_reloaded().has_value() && !node.HasEnded())
    node.NoteUnchecked("The server did not log the result of a reload, so it may have ignored it.");
  const bool keeps_encryption =
      reload.key_option.empty() && !reload.remove_key && !reload.changes.cipher;
  if (server.has_reloaded().value_or(keeps_encryption)) server.set_settings(std::move(settings));
  auto seen = node.Seen(verdict::Answered{""});
  seen.log.insert(seen.log.begin(), log.begin(), log.end());
  return seen;
}

Result<verdict::Observation> MonitorServer(Node& node) {
  if (node.HasEnded()) return node.Seen(verdict::Answered{""});
  auto& server = dynamic_cast<JetstreamServer&>(node.server());
  if (!server.settings().monitoring.value_or(false))
    return Status(Code::kInvalid, "the step \"monitor\" needs a start with \"monitoring\": true");
  const Status fetched = server.Monitor();
  if (fetched.code() == Code::kNotFound) return node.Seen(verdict::Answered{fetched.message()});
  return node.Seen(verdict::Answered{""}, fetched);
}

std::string WithKeysHidden(const Keys& keys, std::string text) {
  // A key that contains another one must be replaced first.
  std::vector<std::pair<std::string, std::string>> longest_first(keys.begin(), keys.end());
  std::ranges::stable_sort(longest_first, [](const auto& a, const auto& b) {
    return a.second.size() > b.second.size();
  });
  for (const auto& [name, key] : longest_first) {
    if (key.size() >= kHiddenKeyMin) text = Replaced(std::move(text), key, "<key " + name + ">");
  }
  return text;
}

}  // namespace atrest::driver
