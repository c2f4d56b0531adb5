// atrest-load: a load on a STAN server with every message accounted for, its throughput, or how
// soon its program starts and stops. Prints one line of JSON; the stages go to stderr. SIGTERM ends
// a load early: what is under way is still waited for and judged.
// Exit codes: 0; 1 if anything was lost or failed; 64 usage.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cmath>
#include <csignal>
#include <cstdio>
#include <exception>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/base/options/options_json.h"
#include "harness/base/printable.h"
#include "harness/conformance/tasks/bench/load/load_run.h"
#include "harness/conformance/tasks/bench/load/start_stop.h"
#include "harness/conformance/tasks/bench/load/throughput.h"
#include "harness/drivers/client/access.h"
#include "harness/drivers/process/setup_error.h"

namespace {

using atrest::load::Latency;
using atrest::load::Ledger;
using atrest::load::LoadOptions;
using nlohmann::json;

constexpr int kUsage = 64;

constexpr char kDescription[] = R"(Generate load on a NATS Streaming server and verify every message

By default, many clients publish and subscribe at a fixed rate, and every
message must be acknowledged and delivered unchanged and in order. With
--throughput or --start-stop, the server is benchmarked instead.

The result is printed as one line of JSON. Progress goes to standard error.
A login is taken from NATS_USER and NATS_PASSWORD, NATS_TOKEN or --creds.
)";

constexpr char kFooter[] = R"(Examples:
  atrest-load --port 4222 --connections 100 --rate 10000 --seconds 30
      Publish 10,000 messages per second from 100 clients for 30 seconds.
  atrest-load --port 4222 --start-stop 20 -- atrest-server -p 4222
      Measure how long the server takes to start and to stop.

Exit codes:
  0   Nothing was lost, and nothing failed.
  1   A message was lost or changed, or a client or the server failed.
  64  The command line is invalid, or the login or the handshake was refused.)";

volatile std::sig_atomic_t g_stopped = 0;

void OnSignal(int) { g_stopped = 1; }

struct Options {
  LoadOptions load;
  atrest::client::LoginSettings login;
  bool throughput = false;
  uint64_t messages = 200000;
  uint32_t starts = 0;
  std::vector<std::string> command;
};

// To the microsecond.
double Milliseconds(int64_t duration_ns) {
  return std::round(static_cast<double>(duration_ns) / 1e3) / 1e3;
}

json ToJson(const Latency& latency) {
  return {{"p50", Milliseconds(latency.Percentile(0.5))},
          {"p90", Milliseconds(latency.Percentile(0.9))},
          {"p99", Milliseconds(latency.Percentile(0.99))},
          {"max", Milliseconds(latency.max_ns())}};
}

json ToJson(const atrest::load::LoadRun& run, bool passed) {
  const Ledger& ledger = run.ledger();
  const Ledger::Counts& counts = ledger.counts();
  const double seconds = std::max(run.load_seconds(), 1e-9);
  return {{"ok", passed},
          {"trouble", run.trouble()},
          {"remarks", ledger.remarks()},
          {"seconds", run.load_seconds()},
          {"published_per_s", static_cast<double>(counts.published) / seconds},
          {"published", counts.published},
          {"acked", counts.acked},
          {"unacked", ledger.unacked()},
          {"delivered", counts.delivered},
          {"undelivered", ledger.undelivered()},
          {"redelivered", counts.redelivered},
          {"refused", counts.refused},
          {"acked_strangely", counts.acked_strangely},
          {"sequence_errors", counts.sequence_errors},
          {"number_errors", counts.number_errors},
          {"payload_errors", counts.payload_errors},
          {"ack_ms", ToJson(ledger.ack_latency())},
          {"delivery_ms", ToJson(ledger.delivery_latency())}};
}

void Print(const json& result) {
  if (!atrest::driver::SetupError().ok()) return;  // The result would blame the server.
  std::printf("%s\n", result.dump(-1, ' ', false, json::error_handler_t::replace).c_str());
}

int Fail(const std::string& why) {
  Print({{"ok", false}, {"trouble", why}});
  return 1;
}

int RunLoad(const Options& options) {
  std::signal(SIGTERM, OnSignal);
  const auto say = [](const std::string& stage) { std::fprintf(stderr, "%s\n", stage.c_str()); };
  atrest::load::LoadRun run(options.load, say, [] { return g_stopped != 0; });
  const bool passed = run.Run();
  Print(ToJson(run, passed));
  return passed ? 0 : 1;
}

int RunThroughput(const Options& options) {
  const LoadOptions& load = options.load;
  const auto rates = atrest::load::MeasureThroughput(
      {load.target, load.run, options.messages, load.size, load.window, load.patience_s});
  if (!rates.ok()) return Fail(rates.status().message());
  Print({{"ok", true},
         {"pub_per_s", rates.value().pub},
         {"sub_per_s", rates.value().sub},
         {"pubsub_per_s", rates.value().pubsub}});
  return 0;
}

json Summary(std::vector<int64_t> durations_ns) {
  std::sort(durations_ns.begin(), durations_ns.end());
  json all = json::array();
  for (const int64_t duration_ns : durations_ns) all.push_back(Milliseconds(duration_ns));
  return {{"median", all[all.size() / 2]}, {"max", all.back()}, {"all", all}};
}

int RunStartStop(const Options& options) {
  std::vector<int64_t> ready;
  std::vector<int64_t> gone;
  std::map<std::string, int> codes;
  for (uint32_t i = 0; i < options.starts; ++i) {
    const auto seen = atrest::load::MeasureStartStop(options.command, options.load.target);
    if (!seen.ok()) return Fail(seen.status().message());
    ready.push_back(seen.value().ready_ns);
    gone.push_back(seen.value().gone_ns);
    ++codes[std::to_string(seen.value().exit_code)];
  }
  Print({{"ok", true},
         {"starts", options.starts},
         {"ready_ms", Summary(ready)},
         {"gone_ms", Summary(gone)},
         {"exit_codes", codes}});
  return 0;
}

// Shows a short placeholder in place of an option's type and range, and its default after the
// description, so that the help fits in 80 columns.
class HelpFormatter : public CLI::Formatter {
 public:
  HelpFormatter() {
    column_width(kColumn);
    label("Positionals", "Arguments");
  }
  std::string make_option_opts(const CLI::Option* option) const override {
    if (option->get_positional() || option->get_items_expected_max() == 0) return "";
    const std::string type = option->get_type_name();
    return type.starts_with("UINT") ? " N" : " " + type;
  }
  std::string make_option_desc(const CLI::Option* option) const override {
    const std::string value = option->get_default_str();
    return option->get_description() + (value.empty() ? "" : " (default: " + value + ")");
  }

 private:
  static constexpr size_t kColumn = 20;
};

void AddOptions(CLI::App& app, Options& options) {
  LoadOptions& load = options.load;
  load.run = "load" + std::to_string(::getpid());
  app.add_option("--host", load.target.server.host, "IPv4 address of the server")
      ->type_name("ADDRESS")
      ->capture_default_str();
  app.add_option("-p,--port", load.target.server.port, "Port of the server")->capture_default_str();
  app.add_option("--cluster", load.target.cluster, "Cluster ID of the server")
      ->type_name("ID")
      ->capture_default_str();
  app.add_option("--run", load.run,
                 "Prefix for client IDs and channel names. Use a prefix\nthat this server has "
                 "not seen before (default: \"load\"\nfollowed by the process ID)")
      ->type_name("PREFIX");
  app.add_option("--connections", load.connections, "Number of clients, all of which publish")
      ->check(CLI::Range(1, 50000))
      ->capture_default_str();
  app.add_option("--channels", load.channels, "Number of channels")
      ->check(CLI::Range(1, 100000))
      ->capture_default_str();
  app.add_option("--subscribers", load.subscribers, "Number of clients that also subscribe")
      ->capture_default_str();
  app.add_option("--rate", load.rate,
                 "Total number of messages to publish per second; 0 means as\nfast as possible")
      ->capture_default_str();
  app.add_option("--seconds", load.seconds, "Duration of the load in seconds")
      ->check(CLI::Range(1, 86400))
      ->capture_default_str();
  app.add_option("--size", load.size, "Payload size in bytes, at least 24")
      ->check(CLI::Range(24, 1000000))
      ->capture_default_str();
  app.add_option("--burst", load.burst, "Messages that a client sends at a time")
      ->check(CLI::Range(1, 100000))
      ->capture_default_str();
  app.add_option("--window", load.window, "Maximum unacknowledged messages per client")
      ->check(CLI::Range(1, 1000000))
      ->capture_default_str();
  app.add_option("--patience", load.patience_s, "Fail after N seconds without progress")
      ->check(CLI::Range(1, 3600))
      ->capture_default_str();
  auto* throughput = app.add_flag(
      "--throughput", options.throughput,
      "Measure the maximum rate of one publisher, then of one\nsubscriber, then of both together");
  app.add_option("--messages", options.messages, "Messages per phase of --throughput")
      ->check(CLI::Range(1, 100000000))
      ->capture_default_str();
  auto* starts = app.add_option("--start-stop", options.starts,
                                "Start and stop the server command N times, and measure how\nlong "
                                "each start and stop takes")
                     ->check(CLI::Range(1, 100000));
  starts->excludes(throughput);
  app.add_option("command", options.command,
                 "After --: the server executable and its options, for\n--start-stop")
      ->needs(starts);
}

void AddLoginOptions(CLI::App& app, atrest::client::LoginSettings& login) {
  const auto add = [&](const char* name, std::string& path, const char* help) {
    app.add_option(name, path, help)->type_name("FILE");
  };
  add("--creds,--nkey", login.credentials, "Credentials file, or file with an NKey seed");
  add("--tls-ca", login.trusted, "File with the CA certificates to trust");
  add("--tls-cert", login.certificate, "File with the client certificate");
  add("--tls-key", login.private_key, "File with the private key of the client certificate");
  app.add_flag("--tls-first", login.is_tls_first, "Begin with the TLS handshake");
}

int Main(int argc, char** argv) {
  CLI::App app(kDescription, "atrest-load");
  app.formatter(std::make_shared<HelpFormatter>());
  app.set_help_flag("-h,--help", "Print this help and exit");
  app.footer(kFooter);
  Options options;
  AddOptions(app, options);
  AddLoginOptions(app, options.login);
  atrest::options::AddOptionsJson(app);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : kUsage;
  }
  if (options.starts > 0 && options.command.empty()) {
    std::fprintf(stderr, "atrest-load: --start-stop requires a server command after --\n");
    return kUsage;
  }
  if (options.load.subscribers > options.load.connections) {
    std::fprintf(stderr, "atrest-load: --subscribers must not exceed --connections\n");
    return kUsage;
  }
  options.login.url = options.load.target.server.host;
  const auto access = atrest::client::Access::WithEnvironment(options.login, "");
  if (!access.ok()) {
    std::fprintf(stderr, "atrest-load: %s\n", access.status().message().c_str());
    return kUsage;
  }
  options.load.target.server.access = std::make_shared<atrest::client::Access>(access.value());
  const atrest::driver::SetupErrorScope scope;
  const auto run = options.throughput ? RunThroughput : RunLoad;
  const int code = options.starts > 0 ? RunStartStop(options) : run(options);
  const atrest::Status setup = atrest::driver::SetupError();
  if (setup.ok()) return code;
  std::fprintf(stderr, "atrest-load: %s\n", atrest::report::Printable(setup.message()).c_str());
  return kUsage;
}

}  // namespace

int main(int argc, char** argv) {
  try {
    return Main(argc, argv);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "atrest-load: %s\n", error.what());
    return 1;
  }
}
