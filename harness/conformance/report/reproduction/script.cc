#include "harness/conformance/report/reproduction/script.h"

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/report/reproduction/client_commands.h"
#include "harness/conformance/report/reproduction/server_commands.h"
#include "harness/conformance/report/reproduction/shell_functions.h"
#include "harness/drivers/jetstream/requests.h"
#include "harness/drivers/server/cluster_driver.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/server/target_security.h"
#include "harness/drivers/stdio/messages.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/settings.h"
#include "reference/base/assign.h"

namespace atrest::reproduction {
namespace {

constexpr char kScriptHead[] = R"sh(#!/usr/bin/env bash
# Repeats the steps of REPORT.md in a temporary directory. After each step, `seen`, `failure` or
# `reported` gives the answer of the reported run.
# Exit codes: 1 if the failure is reproduced, 0 if it is not, and 2 if that is unknown.
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd) && source "$here/functions.sh" || exit 2
)sh";

constexpr char kByHand[] =
    " To see the failure, perform all of the report's steps by hand on an empty store, and look "
    "for what it lists under \"Seen\". Running the server under strace -f -y -s 4096 also shows "
    "what it writes to temporary files.";

std::string CommandWith(const std::string& name, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), name);
  return BashCommand(std::move(arguments));
}

// Depending on its release, a server either refuses an unknown option or silently ignores it.
std::string FeatureChecks(const scenario::Action& action) {
  nlohmann::json config = nlohmann::json::object();
  if (const auto* step = scenario::As<scenario::MakeStream>(action))
    config = driver::StreamConfig(*step);
  if (const auto* step = scenario::As<scenario::UpdateStream>(action))
    config = driver::StreamConfig(*step);
  if (const auto* step = scenario::As<scenario::MakeConsumer>(action))
    config = driver::ConsumerConfig(*step);
  std::string text;
  for (const driver::JetstreamFeature& feature : driver::FeaturesIn(config)) {
    text += BashCommand(
        {"require_feature", feature.name, std::to_string(feature.since), feature.member});
  }
  return text;
}

class ScriptWriter {
 public:
  ScriptWriter(const Failure& failure, const Launcher& launcher)
      : failure_(failure),
        launcher_(launcher),
        target_(driver::WithoutSecurity(launcher.program.value_or(driver::TargetFile()))),
        is_jetstream_(driver::IsJetstream(target_)),
        servers_(target_, failure, script_.files) {}

  Script Write() {
    std::string steps;
    for (size_t i = 0; i < failure_.transcript.size() && script_.limit.empty(); ++i)
      steps += Step(i);
    steps += Ending();
    const std::string setup =
        launcher_.program ? PublishedHashes() + ServerSetup() : AdapterSetup();
    script_.files[ScriptName()] = kScriptHead + HiddenKeys() + setup + steps;
    script_.files.merge(payloads_);
    return std::move(script_);
  }

 private:
  std::string ScriptName() const { return script_.limit.empty() ? kScriptFile : kStepsFile; }

  std::string HiddenKeys() const {
    constexpr size_t kHiddenMin = 4;  // Shorter keys occur in ordinary words.
    std::vector<std::string> words;
    for (const auto& [name, key] : failure_.keys) {
      if (key.size() >= kHiddenMin) words.push_back(BashWord(key));
    }
    std::ranges::stable_sort(words, std::greater(), &std::string::size);
    return "keys=(" + Join(words, " ") + ")  # They are hidden in the output.\n";
  }

  // Without this list, all payloads come from the saved store, and their hashes do not vary.
  std::string PublishedHashes() const {
    std::set<std::string> hashes;
    bool publishes = false;
    for (size_t i = 0; i < failure_.transcript.size(); ++i) {
      const auto* step = scenario::As<scenario::Publish>(failure_.transcript[i].action);
      if (step == nullptr) continue;
      publishes = i >= failure_.first_step;
      for (const std::string& payload : step->payloads) hashes.insert(ShownHashOf(payload));
    }
    hashes.erase("");
    return publishes ? CommandWith("published_hashes", {hashes.begin(), hashes.end()}) : "";
  }

  // A later start may remove the plaintext. If any start lacks a key, only the final store counts.
  std::string SearchAfterStop() const {
    const auto lacks_key = [](const Exchange& step) {
      const auto* start = scenario::As<scenario::Start>(step.action);
      return start != nullptr && !start->settings.key_option && !start->settings.key_variable;
    };
    const auto& leak = failure_.leak;
    if (!leak || leak->path.empty() || std::ranges::any_of(failure_.transcript, lacks_key))
      return "";
    return BashCommand({"note_leaks", leak->text, leak->path});
  }

  std::string StepName(size_t index) const {
    return "step " + std::to_string(index + 1) + " (" +
           report::Printable(DescribeStep(failure_.transcript[index])) + ")";
  }

  std::string WhyUndecided() const {
    std::vector<std::string> omitted;
    for (size_t i = 0; i < failure_.first_step; ++i) {
      if (!IsScriptable(failure_.transcript[i].action, launcher_)) omitted.push_back(StepName(i));
    }
    if (omitted.empty()) {
      return "The script performs the steps, but cannot check this kind of failure. To see it, "
             "look for what the report lists under \"Seen\" in the script's output, and in the "
             "logs and the store that it leaves. Encrypted files must be decrypted first.";
    }
    return "The script gives no verdict, because it cannot perform " + Join(omitted, " or ") +
           ". It only repeats the later steps." + kByHand;
  }

  // The adapter's command is left out, because it may contain the user's secrets.
  std::string AdapterSetup() {
    script_.usage = "bash " + ScriptName() + " 'COMMAND THAT STARTS THE ADAPTER'";
    script_.files[kFunctionsFile] = std::string(kStepFunctions) + kAdapterFunctions;
    return "use_adapter \"$1\"\nhello=" + BashWord(JsonText(driver::HelloRequest())) + "\n" +
           BashCommand({"begin", failure_.first_store});
  }

  std::string ServerSetup() {
    const std::string program =
        is_jetstream_ ? "nats-server" : target_.program.substr(target_.program.rfind('/') + 1);
    script_.usage = "bash " + ScriptName() + " " + BashWord("/path/to/" + program);
    script_.files[kFunctionsFile] = std::string(kStepFunctions) + kServerFunctions +
                                    (is_jetstream_ ? kJetstreamFunctions : kStanFunctions);
    std::string text = "program=${1:-" + BashWord(program) + "}\nuse_server \"$program\" " +
                       BashCommand(target_.version);
    if (!target_.key_variable.empty()) text += BashCommand({"unset", target_.key_variable});
    // The values may be secrets of the user.
    for (const auto& [name, value] : target_.environment)
      text += BashCommand({"echo", "The reported run also set the variable " + name + "."});
    if (driver::SecurityOf(target_).is_secured)
      text +=
          BashCommand({"echo", "The reported run used a login or TLS, which this script omits."});
    const bool has_broker = failure_.cluster && target_.cluster;
    const bool has_own_line = has_broker && !target_.cluster->ready_line.empty();
    text += "ready=" + BashWord(has_own_line ? target_.cluster->ready_line : target_.ready_line);
    if (is_jetstream_ && target_.probes_port) text += "\nprobes_port=yes";
    if (failure_.cluster) text += "\nnodes=(" + Join(NodeNamesOf(failure_.cluster), " ") + ")";
    for (size_t i = 0; i < commands_.size(); ++i)
      text += "\nserver_" + std::to_string(i + 1) + "() {\n  exec " + commands_[i] + "\n}";
    if (!commands_.empty() && !failure_.cluster) {
      script_.first_start =
          driver::Replaced(driver::Replaced(commands_.front(), "\"$server\"", BashWord(program)),
                           "\"$port\"", "4222");
    }
    return text + "\n" + BashCommand({"begin", failure_.first_store}) +
           (has_broker ? "start_broker\n" : "");
  }

  std::string Step(size_t index) {
    const Exchange& step = failure_.transcript[index];
    const bool is_wanted =
        index >= failure_.first_step || scenario::Is<scenario::UseAccount>(step.action);
    if (!is_wanted || scenario::Is<scenario::Inspect>(step.action)) return "";
    const std::string number = std::to_string(index + 1);
    Result<std::string> commands = Status(Code::kUnsupported, "it has no function for that step");
    if (IsScriptable(step.action, launcher_))
      commands = launcher_.program ? OnServer(step) : OnAdapter(step.action);
    if (!commands.ok()) {
      script_.limit = "The script stops before " + StepName(index) + ", because " +
                      commands.status().message() + "." + kByHand;
      return "";
    }
    const std::string text =
        "\n" + BashCommand({"step", number + ". " + report::Printable(DescribeStep(step))}) +
        commands.value() +
        (scenario::Is<scenario::Stop, scenario::Kill>(step.action) ? SearchAfterStop() : "");
    if (!launcher_.program) return text + CommandWith("reported", step.answer);
    can_decide_ = can_decide_ || step.shows_failure;
    if (step.shows_failure && scenario::Is<scenario::LookUp, scenario::CheckState>(step.action))
      script_.request = commands.value();
    return text + FeatureChecks(step.action) + (step.has_ended ? "await_end\n" : "") +
           Comparison(index);
  }

  // A node of NATS Streaming cannot start alone, so it gets no control runs.
  std::string Comparison(size_t index) {
    const Exchange& step = failure_.transcript[index];
    if (!step.shows_failure) return CommandWith("seen", step.answer);
    const auto* start = scenario::As<scenario::Start>(step.action);
    if (start == nullptr || (failure_.cluster && !is_jetstream_))
      return CommandWith("failure", step.answer);
    // If the reported run should have refused, the key itself may be what is wrong.
    scenario::Settings plain;
    plain.store = start->settings.store;
    if (step.has_ended) {
      plain.encrypt = start->settings.encrypt;
      plain.key_option = start->settings.key_option;
      plain.key_variable = start->settings.key_variable;
    }
    const auto command = servers_.For(plain, "");
    if (!command.ok()) return CommandWith("failure", step.answer);
    const bool has_run = std::any_of(
        failure_.transcript.begin(), failure_.transcript.begin() + static_cast<ptrdiff_t>(index),
        [](const Exchange& one) {
          return !one.has_ended && scenario::Is<scenario::Start>(one.action);
        });
    const char* const counts = failure_.asks_for_start ? "always"
                               : has_run               ? "if-crashed"
                                                       : "never";
    return BashCommand(
        {"start_failure", FunctionFor(command.value()), counts, step.answer.front()});
  }

  // The name of the script's function that runs the command.
  std::string FunctionFor(const ServerCommand& command) {
    const auto index = std::ranges::find(commands_, command.text) - commands_.begin();
    if (index == std::ssize(commands_)) commands_.push_back(command.text);
    return "server_" + std::to_string(index + 1);
  }

  Result<std::string> OnAdapter(const scenario::Action& action) {
    if (const auto* start = scenario::As<scenario::Start>(action))
      return AdapterCommand(driver::StartRequest(start->settings, failure_.keys, "{store}", 1));
    if (const auto* wait = scenario::As<scenario::Wait>(action))
      return AdapterCommand(driver::WaitRequest(*wait));
    if (scenario::Is<scenario::Stop>(action)) return AdapterCommand(driver::StopRequest());
    if (scenario::Is<scenario::Kill>(action)) return std::string("halt KILL adapter\n");
    return ClientCommands(action, launcher_, payloads_);
  }

  Result<std::string> OnServer(const Exchange& step) {
    const scenario::Action& action = step.action;
    if (!step.inquiry.empty()) return step.inquiry;
    if (step.shows_numbers) return ClientCommands(action, launcher_, payloads_) + "say_numbers\n";
    const std::string settle = failure_.cluster ? "settle\n" : "";
    if (const auto* start = scenario::As<scenario::Start>(action)) {
      ATREST_ASSIGN(const std::string starts, Start(start->settings, step.nodes));
      return starts + settle;
    }
    if (scenario::Is<scenario::Stop, scenario::Kill>(action)) {
      return settle + "stop " +
             CommandWith(scenario::Is<scenario::Stop>(action) ? "TERM" : "KILL", step.nodes) +
             settle;
    }
    if (const auto* wait = scenario::As<scenario::Wait>(action))
      return "sleep " + std::to_string(wait->ms / 1000) + "." +
             std::to_string(1000 + wait->ms % 1000).substr(1) + "\n";
    if (scenario::Is<scenario::Await>(action)) return settle;
    if (scenario::Is<scenario::Elect>(action))
      return std::string("show 'The script leaves the choice of the leader to the cluster.'\n");
    if (const auto* reload = scenario::As<scenario::Reload>(action)) {
      if (failure_.cluster) return Status(Code::kUnsupported, "it cannot reload a cluster");
      ATREST_ASSIGN(const ServerCommand next,
                    servers_.For(scenario::Reloaded(settings_, *reload), ""));
      return BashCommand({"reload", next.configuration, configuration_});
    }
    return ClientCommands(action, launcher_, payloads_);
  }

  Result<std::string> Start(const scenario::Settings& settings, std::vector<std::string> nodes) {
    if (nodes.empty()) nodes = NodeNamesOf(failure_.cluster);
    if (nodes.empty()) nodes = {""};
    settings_ = settings;
    std::string text;
    if (!is_jetstream_) {
      const char* const id = failure_.cluster ? driver::kClusterOfNodes : driver::kClusterId;
      text = "cluster_id=" + BashWord(settings.cluster_id.value_or(id)) + "\n";
    }
    for (const std::string& node : nodes) {
      ATREST_ASSIGN(const ServerCommand command, servers_.For(settings, node));
      configuration_ = command.configuration;
      text += "start " + FunctionFor(command) + (node.empty() ? "" : " " + node) + "\n";
    }
    return text;
  }

  std::string Ending() {
    if (script_.limit.empty() && !can_decide_ && !failure_.leak) script_.limit = WhyUndecided();
    if (!script_.limit.empty()) return "\n" + BashCommand({"hand_over", script_.limit});
    std::string text;
    if (const auto& leak = failure_.leak) {
      text += "\nstep 'Search for plaintext'\n" +
              (leak->path.empty() ? BashCommand({"search_logs", leak->text})
                                  : BashCommand({"search", leak->text, leak->path})) +
              "failure found\n";
      // The server writes its auxiliary files in the background, and may skip a short-lived state.
      if (leak->path.starts_with("store/")) text += "depends_on_timing=yes\n";
    } else if (failure_.is_silent) {
      text += "\nstep 'Search the log for a warning'\ncheck_warnings\nfailure 'no warning'\n";
    }
    return text + "\nconclude\n";
  }

  const Failure& failure_;
  const Launcher& launcher_;
  const driver::TargetFile target_;
  const bool is_jetstream_;
  Script script_;
  FolderFiles payloads_;
  ServerCommands servers_;
  std::vector<std::string> commands_;  // The distinct commands that start a server.
  scenario::Settings settings_;        // Those of the latest start.
  std::string configuration_;          // The file of the latest start.
  bool can_decide_ = false;
};

}  // namespace

Script ScriptOf(const Failure& failure, const Launcher& launcher) {
  if (launcher.program || !launcher.adapter.empty()) return ScriptWriter(failure, launcher).Write();
  return {.limit =
              "There is no script, because this target runs inside atrest, is started by hooks, or "
              "needs a database. The keys and the settings are in scenario.json."};
}

}  // namespace atrest::reproduction
