#include <algorithm>
#include <iostream>
#include <memory>

#include "harness/base/print_json.h"
#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/smoke_checks.h"
#include "harness/cli/conformance/smoke_jetstream.h"
#include "harness/cli/conformance/smoke_categories.h"
#include "harness/cli/conformance/target.h"
#include "harness/conformance/cases/suite/evidence.h"
#include "harness/conformance/execute/disk.h"
#include "harness/drivers/stdio/adapter.h"
#include "harness/drivers/stdio/driver.h"
#include "harness/drivers/stdio/messages.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/settings.h"
#include "reference/base/nearest.h"

namespace atrest::cli {
namespace {

using driver::Driver;
using verdict::Observation;

// Enough for what is asked here, and little enough to be told soon.
constexpr int64_t kAnswerMs = 2'000;
constexpr char kStdio[] = "stdio:";
constexpr char kRight[] = "right";
constexpr char kWrong[] = "wrong";
constexpr char kSecret[] = "a secret that no file may hold";

struct SmokeArguments {
  TargetArguments target;
  std::string root;
};

std::string EveryByte() {
  std::string bytes;
  for (int i = 0; i < 256; ++i) bytes += static_cast<char>(i);
  return bytes;
}

// A value that every target with SETTING should take; none for what is no single value.
std::optional<scenario::SettingValue> ValueToTry(const scenario::Setting& setting) {
  using Form = scenario::Setting::Form;
  switch (setting.form) {
    case Form::kSwitch:
      return true;
    case Form::kAmount:
      return uint64_t{1'000'000};
    case Form::kMilliseconds:
      return uint64_t{3'600'000};
    case Form::kCode:
      return uint64_t{0xEDB88320};
    case Form::kText:
      return setting.of_encryption ? "CHACHA" : "test-cluster";
    case Form::kKey:
      return kRight;
    case Form::kTextWithKeys:
      // The harness gives every start on an SQL store a source, and no other would connect.
      if (setting.name == std::string_view("sql_source")) return std::nullopt;
      return "streaming: {}\n";
    case Form::kStore:
    case Form::kServer:
    case Form::kArguments:
    case Form::kChannels:
    case Form::kWord:
    case Form::kName:
    case Form::kAccounts:
      break;
  }
  return std::nullopt;
}

class Smoke {
 public:
  Smoke(Driver& driver, Checks& checks) : driver_(driver), checks_(checks), info_(driver.Info()) {}

  void All() {
    Hello();
    settings_.store = Can("file") ? "file" : "memory";
    Messages();
    if (Can("file")) Restart();
    Kill();
    Refusal();
    Sealed();
    Options();
    OwnCiphers();
    Clients();
  }

  bool always_encrypts() const { return settings_.key_variable.has_value(); }

  // Of a new target.
  void Nodes(bool always_encrypts) {
    checks_.That("three nodes agree on a leader, which acknowledges a message", [&] {
      const Status made = driver_.MakeNodes({});
      if (!made.ok())
        checks_.Fail({"three nodes", made.message(), "\"cluster\" in the target file"});
      if (always_encrypts) UseKey();
      Start(settings_);
      Publish("smoke", {"to three nodes"});
    });
    checks_.That("two nodes continue without the leader, and keep the acknowledged messages", [&] {
      const auto leader = driver_.NodesOf("leader");
      if (!leader.ok())
        checks_.Fail({"a leader", leader.status().message(), "\"leads\" in the target file"});
      const auto stopped = driver_.ActOn(leader.value(), scenario::Stop{}, keys_);
      checks_.Seen(stopped.ok() ? Result<Observation>(stopped.value().front()) : stopped.status());
      Publish("smoke", {"to two"});
      ExpectRead({"smoke"}, {{1, "to three nodes", "smoke"}, {2, "to two", "smoke"}});
      Stop();
    });
  }

 private:
  using Deliveries = std::vector<verdict::Delivery>;

  bool Can(const std::string& capability) const {
    const auto has = [&](const std::string& name) {
      return std::ranges::find(info_.capabilities, name) != info_.capabilities.end();
    };
    return has(capability) || (capability == "file" && has("nodes"));  // each node has one
  }

  void Hello() {
    checks_.That("reports its name, version and capabilities", [&] {
      if (const auto trouble = driver_.Trouble()) checks_.Seen(*trouble);
      const auto& known = scenario::Capabilities();
      for (const std::string& capability : info_.capabilities) {
        if (std::ranges::find(known, capability) == known.end())
          throw Wrong{"capabilities that scenarios can need",
                      "\"" + capability + "\"" + DidYouMean(capability, known),
                      "its spelling; docs/adapters.md lists them"};
      }
      if (!Can("file") && !Can("memory"))
        throw Wrong{"the capability \"file\" or \"memory\"", "neither", "declare one"};
      if (Can(scenario::kAlwaysEncrypts) && !scenario::HasOwnFormat(info_.capabilities))
        throw Wrong{"\"always_encrypts\" only with files in an opaque format", "no such files",
                    "leave out that capability, or the format"};
    });
    std::cout << "         " << info_.name << ' ' << info_.version << ", capabilities:";
    for (const std::string& capability : info_.capabilities) std::cout << ' ' << capability;
    std::cout << '\n';
  }

  void UseKey() {
    settings_.encrypt = true;
    settings_.key_variable = kRight;
  }
  // A store without a plaintext mode gets a key in all later checks.
  void StartFirst() {
    const auto seen = checks_.Seen(driver_.Start(settings_, keys_));
    if (std::holds_alternative<verdict::Unimplemented>(seen.outcome)) {
      checks_.Left("starts without a key", "scenarios that begin in plaintext are skipped");
      UseKey();
      return Start(settings_);
    }
    const auto* started = std::get_if<verdict::Started>(&seen.outcome);
    if (started == nullptr || !started->ok)
      checks_.Fail({"a start", SeenText(seen),
                    "start without a key, or declare the capability \"always_encrypts\""});
    is_started_ = true;
    if (Can(scenario::kAlwaysEncrypts))
      throw Wrong{"a refusal, because there is no key", "a start",
                  "refuse it, or leave out the capability \"always_encrypts\""};
  }
  void Start(const scenario::Settings& settings) {
    if (is_started_) Stop();
    const auto seen = checks_.Seen(driver_.Start(settings, keys_));
    const auto* started = std::get_if<verdict::Started>(&seen.outcome);
    if (started == nullptr || !started->ok)
      checks_.Fail(
          {"a start", SeenText(seen), "start with these settings, or declare fewer capabilities"});
    is_started_ = true;
  }
  // A store with its own format may refuse files that were written with another key, or with none.
  void EmptyOwnStore() {
    if (!scenario::HasOwnFormat(info_.capabilities)) return;
    if (is_started_) Stop();
    const auto entries = driver_.files().List(driver_.directory());
    if (!entries.ok()) return;
    for (const env::DirectoryEntry& entry : entries.value()) {
      const Status removed = driver_.files().RemoveAll(driver_.directory() + "/" + entry.name);
      if (!removed.ok()) checks_.Seen(removed);
    }
  }
  void Stop() {
    is_started_ = false;
    const auto seen = checks_.Seen(driver_.Stop());
    if (!std::holds_alternative<verdict::Done>(seen.outcome))
      throw Wrong{"that it stops", SeenText(seen), "close the store, without an error"};
  }
  void Publish(const std::string& channel, const std::vector<std::string>& payloads) {
    const auto seen = checks_.Seen(driver_.Publish({channel, payloads}));
    const auto* published = std::get_if<verdict::Published>(&seen.outcome);
    if (published == nullptr || published->acked != payloads.size())
      throw Wrong{Counted(payloads.size(), "acknowledgement"), SeenText(seen),
                  "store each payload and count it in \"acked\""};
  }
  void ExpectRead(const scenario::Read& read, const Deliveries& expected) {
    const auto seen = checks_.Seen(driver_.Read(read));
    const auto* got = std::get_if<verdict::Read>(&seen.outcome);
    const auto same = [](const verdict::Delivery& a, const verdict::Delivery& b) {
      return a.sequence == b.sequence && a.payload == b.payload && a.subject == b.subject;
    };
    if (got != nullptr && std::ranges::equal(got->deliveries, expected, same)) return;
    const std::string came = SeenText(seen);
    const std::string wanted = SeenText({verdict::Read{expected, ""}, {}});
    throw Wrong{wanted, came == wanted ? came + ", with other subjects" : came,
                "sequences count from 1 in each channel; payloads are any bytes; the subject is "
                "the channel"};
  }

  void Messages() {
    using From = scenario::Read::From;
    checks_.That("starts on an empty directory, store \"" + settings_.store + "\"",
                 [&] { StartFirst(); });
    checks_.That("acknowledges a text, an empty payload and a binary payload",
                 [&] { Publish("smoke", payloads_); });
    stored_ = {{1, payloads_[0], "smoke"}, {2, "", "smoke"}, {3, payloads_[2], "smoke"}};
    checks_.That("delivers them from the first message", [&] { ExpectRead({"smoke"}, stored_); });
    checks_.That("delivers from a sequence, and no more than asked for", [&] {
      ExpectRead({"smoke", From::kSequence, 2, 1}, {stored_[1]});
    });
    checks_.That("delivers from the last message", [&] {
      ExpectRead({"smoke", From::kLast}, {stored_[2]});
    });
    checks_.That("delivers no old messages to a new subscription", [&] {
      ExpectRead({"smoke", From::kNew}, {});
    });
    checks_.That("completes a wait", [&] { checks_.Seen(driver_.Wait({1})); });
    checks_.That("stops", [&] { Stop(); });
  }

  void Restart() {
    checks_.That("delivers the same after a stop and a start", [&] {
      Start(settings_);
      ExpectRead({"smoke"}, stored_);
    });
    checks_.That("continues with the next sequence", [&] {
      Publish("smoke", {"four"});
      stored_.push_back({4, "four", "smoke"});
      ExpectRead({"smoke"}, stored_);
    });
    checks_.That("stops again", [&] { Stop(); });
    Disk("stores its messages in the file format of NATS Streaming", "smoke", stored_.size());
  }

  verdict::Disk Look(const std::vector<std::string>& texts) {
    auto disk = scenario::HasOwnFormat(info_.capabilities)
                    ? runner::SearchFiles(driver_.files(), driver_.directory(), texts)
                    : runner::LookAtDisk(driver_.files(), driver_.directory(), {kRight, kWrong},
                                         keys_, texts, driver_.barrier_channel());
    if (disk.ok()) return std::move(disk).value();
    throw Wrong{"a store that can be read", disk.status().message(), "what is in the directory"};
  }

  void Disk(const std::string& what, const std::string& channel, size_t count) {
    if (!Can("format:stan-file-1"))
      return checks_.Left(what, "needs the capability format:stan-file-1");
    if (Can("sql")) return checks_.Left(what, "the store is in a database");
    checks_.That(what, [&] {
      const auto disk = Look({});
      const auto found = std::ranges::count(disk.messages, channel, &verdict::DiskMessage::channel);
      if (!disk.damage.empty())
        throw Wrong{"no damage", disk.damage[0].file + ": " + disk.damage[0].why,
                    "what is written; `atrest inspect` shows it"};
      if (static_cast<size_t>(found) != count)
        throw Wrong{std::to_string(count) + " messages of channel " + channel,
                    std::to_string(found), "flush before you acknowledge and before you stop"};
    });
  }

  void Kill() {
    if (!Can("kill") || !Can("file"))
      return checks_.Left("survives a kill", "needs the capability kill");
    checks_.That("keeps acknowledged messages after a kill", [&] {
      Start(settings_);
      Publish("killed", {"before the kill"});
      const auto killed = checks_.Seen(driver_.Kill());
      is_started_ = false;
      if (const auto* lacking = std::get_if<verdict::Unimplemented>(&killed.outcome))
        throw Wrong{"a kill", lacking->why, R"("hooks.kill", or leave out the capability "kill")"};
      Start(settings_);
      ExpectRead({"killed"}, {{1, "before the kill", "killed"}});
      Stop();
    });
  }

  void Refusal() {
    checks_.That("refuses encryption without a key", [&] {
      scenario::Settings settings = settings_;
      settings.encrypt = true;
      settings.key_variable.reset();
      if (is_started_) Stop();
      const auto seen = checks_.Seen(driver_.Start(settings, keys_));
      const auto* lacking = std::get_if<verdict::Unimplemented>(&seen.outcome);
      encrypts_ = lacking == nullptr || always_encrypts();
      if (lacking != nullptr) throw *lacking;
      const auto* started = std::get_if<verdict::Started>(&seen.outcome);
      if (started == nullptr || started->ok || started->refusal.empty())
        checks_.Fail({"a refusal with its reason", SeenText(seen),
                      "respond with \"error\"; an adapter must keep running"});
    });
  }

  void Sealed() {
    if (!encrypts_) {
      return checks_.Left("stores and delivers with encryption on",
                          "scenarios with it are skipped");
    }
    scenario::Settings settings = settings_;
    settings.encrypt = true;
    settings.key_variable = kRight;
    checks_.That("stores and delivers with encryption on", [&] {
      EmptyOwnStore();
      Start(settings);
      Publish("encrypted", {kSecret});
      ExpectRead({"encrypted"}, {{1, kSecret, "encrypted"}});
      Stop();
    });
    if (!Can("file")) return;
    Secret();
    checks_.That("delivers nothing under another key", [&] {
      settings.key_variable = kWrong;
      const auto seen = checks_.Seen(driver_.Start(settings, keys_));
      const auto* started = std::get_if<verdict::Started>(&seen.outcome);
      if (started != nullptr && !started->ok) return;  // also a way not to deliver it
      is_started_ = true;
      ExpectRead({"encrypted"}, {});
      Stop();
    });
  }

  void Secret() {
    checks_.That("stores no plaintext if it has a key", [&] {
      for (const verdict::ScanHit& hit : Look({kSecret}).hits) {
        if (!hit.contents.empty())
          throw Wrong{"no file with the payload", hit.contents[0],
                      "encrypt it before it is written"};
      }
    });
    if (!Can("format:stan-file-1") || Can("sql")) return;
    checks_.That("encrypts with the key that was given", [&] {
      for (const verdict::DiskMessage& message : Look({}).messages) {
        const bool opens = message.opened_by == std::vector<std::string>{kRight};
        if (message.channel == "encrypted" && !opens)
          throw Wrong{"a message that only this key decrypts", "one that it does not decrypt",
                      "the key of the channel (docs/reference/formats.md has its derivation)"};
      }
    });
  }

  // Starts once with each setting that scenarios have: a misspelt option in a target file is seen
  // nowhere else.
  void Options() {
    std::string lacking;
    checks_.That("starts with each setting that scenarios have", [&] {
      std::string refused;
      for (const scenario::Setting& setting : scenario::AllSettings()) {
        const auto value = ValueToTry(setting);
        if (!value || (*setting.need != '\0' && !Can(setting.need))) continue;
        if (setting.name == std::string_view("cipher") && !info_.ciphers.empty()) continue;
        scenario::Settings settings = settings_;
        if (setting.of_encryption) settings.key_variable.reset();
        scenario::Set(settings, setting, *value);
        if (setting.of_encryption) settings.encrypt = true;
        if (setting.of_encryption && !settings.key_option) settings.key_variable = kRight;
        EmptyOwnStore();
        const auto seen = checks_.Seen(driver_.Start(settings, keys_));
        if (const auto* started = std::get_if<verdict::Started>(&seen.outcome)) {
          if (started->ok) Stop();
          if (!started->ok) refused += std::string("; ") + setting.name + ": " + started->refusal;
        } else {
          lacking += std::string(" ") + setting.name;
        }
      }
      if (!refused.empty())
        throw Wrong{"a start", refused.substr(2),
                    "how these settings are given to the target, or leave them out"};
    });
    if (!lacking.empty())
      checks_.Left("does not support" + lacking, "scenarios with these settings are skipped");
  }

  // In a run, the refusal of a misspelt name would look like the refusal of a switch.
  void OwnCiphers() {
    static constexpr char kCheck[] = "the names in \"ciphers\"";
    scenario::Settings settings = settings_;
    settings.encrypt = true;
    settings.key_variable = kRight;
    for (const std::string& cipher : info_.ciphers) {
      checks_.That("starts on an empty store with the cipher " + cipher, [&] {
        EmptyOwnStore();
        settings.cipher = cipher;
        const auto seen = checks_.Seen(driver_.Start(settings, keys_));
        const auto* started = std::get_if<verdict::Started>(&seen.outcome);
        if (started == nullptr) throw Wrong{"a start", "\"unimplemented\"", kCheck};
        if (started->ok) Stop();
        if (!started->ok || started->refused_switch)
          throw Wrong{"a start", started->refused_switch.value_or(started->refusal), kCheck};
      });
    }
  }

  void ExpectAccepted(const scenario::ClientStep& step) {
    const auto seen = checks_.Seen(driver_.Act(step));
    if (const auto* lacking = std::get_if<verdict::Unimplemented>(&seen.outcome)) throw *lacking;
    const auto* answered = std::get_if<verdict::Answered>(&seen.outcome);
    if (answered == nullptr || !answered->error.empty())
      throw Wrong{"that it is accepted: " + scenario::Describe(step), SeenText(seen),
                  "do it, or do not declare \"client\""};
  }

  void Clients() {
    if (!Can("client"))
      return checks_.Left("keeps clients connected", "needs the capability client");
    checks_.That("keeps clients connected", [&] {
      EmptyOwnStore();
      Start(settings_);
      ExpectAccepted(scenario::Connect{"c"});
      scenario::Subscribe subscribe;
      subscribe.client = "c";
      subscribe.name = "s";
      subscribe.channel = "live";
      ExpectAccepted(subscribe);
      Publish("live", {"to the client"});
      const auto seen = checks_.Seen(driver_.Act(scenario::Receive{"s"}));
      const auto* read = std::get_if<verdict::Read>(&seen.outcome);
      if (read == nullptr || read->deliveries.size() != 1)
        throw Wrong{"one message", SeenText(seen), "deliver to open subscriptions"};
      ExpectAccepted(scenario::CloseSubscription{"s"});
      ExpectAccepted(scenario::Disconnect{"c"});
      Stop();
    });
  }

  Driver& driver_;
  Checks& checks_;
  const driver::TargetInfo info_;
  const std::map<std::string, std::string> keys_ = {{kRight, "the right key"},
                                                    {kWrong, "another key"}};
  const std::vector<std::string> payloads_ = {"a text", "", EveryByte()};
  scenario::Settings settings_;
  Deliveries stored_;
  bool is_started_ = false;
  bool encrypts_ = true;
};

// What scenarios do not ask an adapter.
void SmokeProtocol(const std::string& command, const std::string& root, int64_t answer_ms,
                   Checks& checks) {
  using driver::StdioAdapter;
  auto adapter = StdioAdapter::Launch(command, StdioAdapter::Duration(answer_ms), "", nullptr,
                                      driver::StdioDriver::KitFolder(root));
  if (!adapter.ok()) return;
  const auto ask = [&](const StdioAdapter::Json& request) {
    const auto answer = adapter.value()->Ask(request);
    if (const auto* trouble = std::get_if<driver::Trouble>(&answer))
      checks.Seen(Observation{trouble->outcome, {}});
    return std::get<StdioAdapter::Json>(answer);
  };
  checks.That("answers an unknown request with \"unimplemented\"", [&] {
    ask(driver::HelloRequest());
    const auto answer = ask({{"do", "no-such-request"}});
    if (driver::UnimplementedOf(answer).empty())
      throw Wrong{"\"unimplemented\" with a reason", JsonText(answer),
                  "the branch for unknown requests"};
  });
  checks.That("exits when its standard input is closed", [&] {
    if (!adapter.value()->EndsWithItsInput(StdioAdapter::Duration(answer_ms)))
      throw Wrong{"that the process exits", "it keeps running",
                  "leave the loop at the end of the input"};
  });
}

ExitCode SmokeTarget(const SmokeArguments& arguments) {
  const std::string& target = arguments.target.name;
  const std::string root = FindRoot(arguments.root);
  const auto make = OpenTarget(arguments.target, root, /*must_start=*/false).make;
  auto driver = ValueOr(make({}));
  const auto can = driver->Info().capabilities;
  Checks checks;
  try {
    if (std::ranges::find(can, "jetstream") != can.end()) {
      // A cluster needs more time for an answer than an adapter.
      TargetArguments patient = arguments.target;
      patient.answer_ms = std::max(patient.answer_ms, driver::DriverOptions().answer_ms);
      SmokeJetstream(OpenTarget(patient, root, /*must_start=*/false).make, checks);
    } else {
      Smoke single(*driver, checks);
      single.All();
      if (std::ranges::find(can, "nodes") != can.end())
        Smoke(*ValueOr(make({})), checks).Nodes(single.always_encrypts());
    }
    if (target.starts_with(kStdio))
      SmokeProtocol(target.substr(sizeof kStdio - 1), root, arguments.target.answer_ms, checks);
  } catch (const Over&) {
    std::cout << "       the remaining checks were skipped\n";
  }
  if (checks.failures() > 0)
    return EndWith({.failures = {Counted(checks.failures(), "check") + " failed"}});
  driver.reset();
  if (suite::EvidenceFor(can) == verdict::Evidence::kOwnFormat) {
    // Recording slows the target down, so it gets the time that a run gives it.
    TargetArguments recorded = arguments.target;
    recorded.answer_ms = std::max(recorded.answer_ms, driver::DriverOptions().answer_ms);
    PrintUntestableRows(OpenTarget(recorded, root).make, root);
  }
  return EndWith({.scope = "all checks passed, so the target is ready for `atrest run`"});
}

}  // namespace

void AddSmokeCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("smoke", "Check quickly that atrest can start and control a server");
  auto arguments = std::make_shared<SmokeArguments>();
  arguments->target.answer_ms = kAnswerMs;
  AddTargetOptions(verb, arguments->target);
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen([arguments, &chosen] {
    chosen = [arguments] {
      ResolveTarget(arguments->target, arguments->root);
      return SmokeTarget(*arguments);
    };
  });
}

}  // namespace atrest::cli
