#include "harness/cli/conformance/smoke_jetstream.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/conformance/execute/workspace.h"
#include "harness/scenario/settings.h"

namespace atrest::cli {
namespace {

constexpr char kSmokeStream[] = "SMOKE";
constexpr char kHowToStart[] =
    R"("program", "arguments", "config" or "hooks.start"; a program must stay in the foreground)";
constexpr char kHowToGetReady[] =
    R"("ready_line", which may be left out, or the {port} in "arguments")";
constexpr char kHowToEnable[] = R"("config" or "arguments", one of which must enable JetStream)";
constexpr char kHowToStore[] =
    R"("file_store", "config" or "store_inside", one of which must lead to {store})";
constexpr char kHowToPassKey[] =
    R"("options.key_option", "config" or "key_variable", one of which must pass the key on)";
constexpr char kHowToCluster[] =
    R"("config" and the network between the nodes, or leave out the capability "nodes")";

class JetstreamSmoke {
 public:
  JetstreamSmoke(const driver::DriverFactory& make, Checks& checks)
      : make_(make), checks_(checks), driver_(ValueOr(make({}))), info_(driver_->Info()) {}

  void Run() {
    checks_.That("starts on an empty directory", [&] { StartFirst(); });
    std::cout << "         " << info_.name << ' ' << report::Printable(info_.version)
              << ", capabilities: " << Join(info_.capabilities, " ") << '\n';
    CheckMessages();
    CheckKill();
    CheckEncryption();
    CheckSettings();
    CheckReload();
    CheckCluster();
  }

 private:
  using Change = std::pair<const char*, scenario::SettingValue>;

  bool Can(const char* capability) const {
    return std::ranges::contains(info_.capabilities, capability);
  }

  void UseEmptyStore() {
    driver_.reset();
    driver_ = ValueOr(make_({}));
    published_.clear();
  }

  // `change` names what to correct if the step ends the checks.
  verdict::Observation Perform(const scenario::Action& action, const char* change) {
    const auto seen = driver::Do(*driver_, action, keys_);
    if (seen.ok() && IsEnding(seen.value().outcome))
      checks_.Fail(
          {"an answer", SeenText(seen.value()), ChangeAfter(seen.value().outcome, change)});
    verdict::Observation observed = checks_.Seen(seen);
    if (const auto* lacking = std::get_if<verdict::Unimplemented>(&observed.outcome))
      throw *lacking;
    return observed;
  }

  // Returns why the server has refused to start, or nullopt if it runs.
  std::optional<std::string> TryStart(const scenario::Settings& settings) {
    const verdict::Observation seen = Perform(scenario::Start{settings}, kHowToGetReady);
    if (std::get<verdict::Started>(seen.outcome).ok) return std::nullopt;
    return SeenText(seen);
  }

  void Start(const scenario::Settings& settings, const char* change) {
    if (const auto refusal = TryStart(settings)) throw Wrong{"a start", *refusal, change};
  }

  void Stop() { Perform(scenario::Stop{}, R"("hooks.stop", if SIGTERM does not stop the server)"); }

  static scenario::Settings WithKey(const char* name) {
    scenario::Settings settings;
    settings.key_option = name;
    return settings;
  }

  // A server may insist on a key.
  void StartFirst() {
    const auto refusal = TryStart(usual_);
    if (!refusal) return;
    usual_ = WithKey("right");
    try {
      if (!TryStart(usual_)) return;
    } catch (const verdict::Unimplemented&) {
      checks_.Fail({"a start", *refusal, std::string(kHowToStart) + "; no key can be passed"});
    }
    checks_.Fail({"a start", *refusal, kHowToStart});
  }

  void CreateStream(uint64_t replicas, const char* change) {
    scenario::MakeStream stream{kSmokeStream};
    stream.replicas = replicas;
    const verdict::Observation seen = Perform(scenario::JetstreamStep(stream), change);
    if (!std::get<verdict::Answered>(seen.outcome).error.empty())
      checks_.Fail({"a new stream", SeenText(seen), change});
  }

  void Publish(const std::string& payload, const char* change) {
    const verdict::Observation seen = Perform(scenario::Publish{kSmokeStream, {payload}}, change);
    if (std::get<verdict::Published>(seen.outcome).acked != 1)
      throw Wrong{"an acknowledgement", SeenText(seen), change};
    published_.push_back(payload);
  }

  void ExpectDelivered(const std::vector<std::string>& payloads, const char* change) {
    const verdict::Observation seen = Perform(scenario::Read{kSmokeStream}, change);
    const auto& deliveries = std::get<verdict::Read>(seen.outcome).deliveries;
    if (!std::ranges::equal(deliveries, payloads, {}, &verdict::Delivery::payload))
      throw Wrong{Counted(payloads.size(), "message"), SeenText(seen), change};
  }

  verdict::Disk SearchStore() {
    verdict::Disk disk;
    if (!driver_->files().Exists(driver_->directory())) return disk;
    const Status scanned = runner::Scan(driver_->files(), driver_->directory(), published_, disk);
    if (!scanned.ok())
      throw Wrong{"a store that atrest can read", scanned.message(), "the server's user"};
    return disk;
  }

  void CheckMessages() {
    checks_.That("creates a stream, and delivers what it has acknowledged", [&] {
      CreateStream(1, kHowToEnable);
      Publish("the first message", kHowToEnable);
      ExpectDelivered(published_, kHowToEnable);
    });
    checks_.That("stops, and leaves its files in the store directory", [&] {
      Stop();
      if (SearchStore().sizes.empty())
        checks_.Fail({"files in the directory {store}", "none", kHowToStore});
    });
    checks_.That("delivers the same after a restart", [&] {
      Start(usual_, kHowToStart);
      ExpectDelivered(published_, kHowToStore);
    });
  }

  void CheckKill() {
    constexpr char kHowToKill[] = R"("hooks.kill", or leave out the capability "kill")";
    if (!Can("kill")) return checks_.Left("can be killed", "needs the capability kill");
    checks_.That("can be killed, and starts again", [&] {
      UseEmptyStore();
      Start(usual_, kHowToStart);
      try {
        Perform(scenario::Kill{}, kHowToKill);
      } catch (const verdict::Unimplemented& lacking) {
        throw Wrong{"a kill", lacking.why, kHowToKill};
      }
      Start(usual_, kHowToKill);
    });
  }

  void CheckEncryption() {
    bool has_secret = false;
    checks_.That("stores no plaintext if it has a key", [&] {
      UseEmptyStore();
      try {
        Start(WithKey("right"), kHowToPassKey);
      } catch (const verdict::Unimplemented& lacking) {
        throw Wrong{"a start with a key", lacking.why, kHowToPassKey};
      }
      CreateStream(1, kHowToPassKey);
      Publish("a secret that no file may hold", kHowToPassKey);
      Stop();
      for (const verdict::ScanHit& hit : SearchStore().hits) {
        if (!hit.contents.empty())
          throw Wrong{"no file with the payload", hit.contents.front(), kHowToPassKey};
      }
      has_secret = true;
    });
    if (!has_secret) return;
    checks_.That("delivers the same after a restart with that key", [&] {
      Start(WithKey("right"), kHowToPassKey);
      ExpectDelivered(published_, kHowToPassKey);
    });
    checks_.That("delivers nothing under another key", [&] {
      Stop();
      if (!TryStart(WithKey("wrong"))) ExpectDelivered({}, kHowToPassKey);
    });
  }

  void CheckSettings() {
    const Change changes[] = {
        {"cipher", "AES"},         {"cipher", "CHACHA"}, {"previous_key", "wrong"},
        {"system_account", "SYS"}, {"mqtt", true},       {"monitoring", true},
        {"log", "debug"},          {"log_file", true},   {"sync_interval", "always"},
        {"domain", "hub"}};
    std::vector<std::string> lacking;
    checks_.That("starts with each setting that scenarios have", [&] {
      std::vector<std::string> refusals;
      for (const auto& [name, value] : changes) {
        scenario::Settings settings = WithKey("right");
        for (const scenario::Setting& setting : scenario::AllSettings()) {
          if (std::string_view(setting.name) == name) scenario::Set(settings, setting, value);
        }
        UseEmptyStore();
        try {
          if (const auto refusal = TryStart(settings)) refusals.push_back(name + (": " + *refusal));
        } catch (const verdict::Unimplemented&) {
          if (lacking.empty() || lacking.back() != name) lacking.emplace_back(name);
        }
      }
      if (!refusals.empty())
        throw Wrong{"a start", Join(refusals, "; "), R"(these members of "options", or "config")"};
    });
    if (!lacking.empty())
      checks_.Left("does not support " + Join(lacking, " "),
                   "scenarios with these settings are skipped");
  }

  // A new account shows whether the reload has had an effect, whatever the server logs.
  void CheckReload() {
    constexpr char kHowToReload[] = R"("hooks.reload", if SIGHUP does not reload the server)";
    checks_.That("reloads its configuration", [&] {
      UseEmptyStore();
      scenario::Settings settings = usual_;
      settings.accounts = {"FIRST"};
      Start(settings, R"("config", whose file may define accounts)");
      scenario::Reload reload;
      reload.changes.accounts = {"SECOND"};
      Perform(scenario::JetstreamStep(reload), kHowToReload);
      Perform(scenario::JetstreamStep(scenario::UseAccount{"SECOND"}), kHowToReload);
      CreateStream(1, kHowToReload);
    });
  }

  void CheckCluster() {
    if (!Can("nodes")) return checks_.Left("forms a cluster", "needs the capability nodes");
    checks_.That("forms a cluster of three nodes, which replicates a stream", [&] {
      UseEmptyStore();
      const scenario::Cluster cluster{3, {}, {}};
      const Status made = driver_->MakeNodes(cluster);
      if (!made.ok()) checks_.Fail({"three nodes", made.message(), kHowToCluster});
      Start(usual_, kHowToCluster);
      CreateStream(cluster.nodes, kHowToCluster);
      Publish("to three nodes", kHowToCluster);
      ExpectDelivered(published_, kHowToCluster);
      Stop();
    });
  }

  const driver::DriverFactory& make_;
  Checks& checks_;
  std::unique_ptr<driver::Driver> driver_;
  const driver::TargetInfo info_;
  const std::map<std::string, std::string> keys_ = {{"right", "the key of the smoke test"},
                                                    {"wrong", "not the key of that test"}};
  scenario::Settings usual_;
  std::vector<std::string> published_;  // Since the store was empty.
};

}  // namespace

void SmokeJetstream(const driver::DriverFactory& make, Checks& checks) {
  JetstreamSmoke(make, checks).Run();
}

}  // namespace atrest::cli
