#include "harness/drivers/stdio/driver.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <mutex>
#include <system_error>
#include <thread>

#include "harness/drivers/process/absolute_path.h"
#include "harness/drivers/process/call_log.h"
#include "harness/drivers/server/server_or_cluster.h"
#include "harness/drivers/stdio/cluster_driver.h"
#include "harness/drivers/stdio/messages.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using verdict::Observation;
using verdict::Outcome;
using Json = StdioAdapter::Json;

// Of the lines of its standard error, which are no log of the target's.
constexpr char kStderrLevel[] = "stderr";

}  // namespace

StdioDriver::StdioDriver(std::string command, const DriverOptions& options, TemporaryFolder scratch)
    : command_(std::move(command)),
      options_(options),
      scratch_(std::move(scratch)),
      store_(options.directory.empty() ? scratch_.path() + "/store"
                                       : AsAbsolutePath(options.directory)) {}

std::string StdioDriver::KitFolder(const std::string& root) {
  return AsAbsolutePath(root + "/adapters/kit");
}

Result<std::unique_ptr<Driver>> StdioDriver::Make(const std::string& command,
                                                  const DriverOptions& options) {
  ATREST_ASSIGN(std::unique_ptr<Driver> single, MakeSingle(command, options));
  if (std::ranges::count(single->Info().capabilities, "nodes") == 0) return single;
  const auto make_cluster = [command, options]() -> Result<std::unique_ptr<Driver>> {
    ATREST_ASSIGN(auto adapter, MakeSingle(command, options));
    return std::unique_ptr<Driver>(
        std::make_unique<StdioClusterDriver>(std::move(adapter), options.seed));
  };
  return std::unique_ptr<Driver>(
      std::make_unique<ServerOrCluster>(std::move(single), make_cluster));
}

Result<std::unique_ptr<StdioDriver>> StdioDriver::MakeSingle(const std::string& command,
                                                             const DriverOptions& options) {
  auto scratch = TemporaryFolder::Make();
  if (!scratch.ok()) return scratch.status();
  std::unique_ptr<StdioDriver> driver(
      new StdioDriver(command, options, std::move(scratch).value()));
  static std::mutex mutex;
  static std::map<std::string, TargetInfo> known;
  const std::scoped_lock lock(mutex);
  if (const auto found = known.find(command); found != known.end()) {
    driver->info_ = found->second;
    return driver;
  }
  // Several parts of a command ask what the adapter is, and one that hangs is waited for only once.
  static std::map<std::pair<std::string, int64_t>, Observation> silent;
  const std::pair attempt(command, options.answer_ms * options.patience);
  auto trouble = silent.contains(attempt) ? std::optional(silent.at(attempt)) : driver->Launch();
  if (!trouble.ok()) return trouble.status();
  driver->trouble_ = std::move(trouble).value();
  if (driver->trouble_) driver->info_ = {"stdio", "unknown", {}, false};
  if (driver->trouble_ && std::holds_alternative<verdict::TimedOut>(driver->trouble_->outcome))
    silent.emplace(attempt, *driver->trouble_);
  if (!driver->trouble_) known[command] = driver->info_;
  return driver;
}

std::string StdioDriver::TakeOutput() {
  if (has_output_ && adapter_) output_ += adapter_->TakeErrors();
  return std::exchange(output_, {});
}

void StdioDriver::StartRecording() {
  calls_ = std::make_shared<CallLog>(store_, scratch_.path());
  is_recorded_ = calls_->Permits(options_.may_record ? "" : CallLog::kSwitchedOff);
  // An adapter that was launched only to greet it is launched again for the first step.
  if (is_recorded_) adapter_.reset();
}

Status StdioDriver::StartCrashRecording() {
  StartRecording();
  return calls_->RecordForCrashes();
}

std::shared_ptr<const verdict::Recording> StdioDriver::TakeRecording() {
  return calls_ ? calls_->Take() : nullptr;
}

std::optional<Result<Observation>> StdioDriver::Wake() {
  if (adapter_) return std::nullopt;
  const auto trouble = Launch();
  if (!trouble.ok()) return trouble.status();
  if (trouble.value()) return *trouble.value();
  return std::nullopt;
}

Result<std::optional<Observation>> StdioDriver::Launch() {
  adapter_.reset();
  auto adapter =
      StdioAdapter::Launch(command_, StdioAdapter::Duration(options_.answer_ms * options_.patience),
                           store_, is_recorded_ ? calls_ : nullptr,
                           KitFolder(options_.targets + "/../.."));
  if (!adapter.ok()) return adapter.status();
  adapter_ = std::move(adapter).value();
  const Observation seen = Asked(HelloRequest(), false, [this](const Json& answer) -> Outcome {
    info_ = HelloAnswer(answer);
    scenario::AddImpliedFormat(info_.capabilities);
    if (!options_.platform.empty()) info_.platform = options_.platform;
    const Status traceable = SyscallTracer::Availability();
    if (!traceable.ok() && std::erase(info_.capabilities, "interrupt") > 0)
      info_.lacks["interrupt"] = traceable.message();
    return verdict::Done{};
  });
  if (std::holds_alternative<verdict::Done>(seen.outcome)) return std::optional<Observation>();
  return std::optional(seen);
}

template <typename Take>
Observation StdioDriver::Asked(const Json& request, bool may_lack, Take take,
                               StdioAdapter::Duration more) {
  auto answered = adapter_->Ask(request, more);
  if (const auto* trouble = std::get_if<driver::Trouble>(&answered)) return Seen(*trouble);
  Json& answer = std::get<Json>(answered);
  const std::string what = request.value("do", "");
  try {
    Observation seen;
    seen.derived_keys = TakeDerivedKeys(answer);
    seen.log = LogOf(answer);
    seen.cipher = CipherOf(answer);
    // An application logs the errors that its store returns.
    if (const auto error = answer.find("error"); has_output_ && error != answer.end() &&
                                                 error->is_string() &&
                                                 !error->get<std::string>().empty())
      output_ += error->get<std::string>() + '\n';
    const std::string lacking = UnimplementedOf(answer);
    if (!lacking.empty() && !may_lack)
      throw BadAnswer{
          "the adapter must do this, by the capabilities that it declares, but it "
          "answered unimplemented: " +
          lacking};
    seen.outcome = lacking.empty() ? Outcome(take(answer)) : verdict::Unimplemented{lacking};
    return seen;
  } catch (const BadAnswer& bad) {
    return Seen(adapter_->Violate("in answer to \"" + what + "\": " + bad.why));
  }
}

Result<Observation> StdioDriver::Request(const Json& request, bool may_lack,
                                         const std::function<Outcome(const Json&)>& take) {
  if (auto instead = Wake()) return *std::move(instead);
  return Asked(request, may_lack, take);
}

Observation StdioDriver::Seen(const driver::Trouble& trouble) {
  Observation seen;
  seen.outcome = trouble.outcome;
  for (const std::string& line : adapter_->LastWords()) seen.log.push_back({kStderrLevel, line});
  return seen;
}

Observation StdioDriver::Unless(Observation seen, Outcome lost) const {
  if (adapter_->WasInterrupted()) seen.outcome = std::move(lost);
  return seen;
}

void StdioDriver::EndInterrupt() {
  if (is_interrupted_) adapter_->EndInterrupt();
  is_interrupted_ = false;
}

Result<Observation> StdioDriver::Start(const scenario::Settings& settings,
                                       const std::map<std::string, std::string>& keys) {
  if (auto instead = Wake()) return *std::move(instead);
  auto seen = Unless(Asked(StartRequest(settings, keys, store_, options_.seed), true, StartAnswer),
                     verdict::Started{true, ""});
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  if (started != nullptr && !started->ok) EndInterrupt();
  return seen;
}

Result<Observation> StdioDriver::Publish(const scenario::Publish& publish) {
  if (!is_interrupted_) {
    return Asked(PublishRequest(publish), false, [&](const Json& answer) {
      return PublishAnswer(answer, publish.payloads.size());
    });
  }
  Observation all{verdict::Published{}, {}};
  auto& published = std::get<verdict::Published>(all.outcome);
  for (const std::string& payload : publish.payloads) {
    scenario::Publish one = publish;
    one.payloads = {payload};
    Observation seen = Unless(Asked(PublishRequest(one), false,
                                    [](const Json& answer) { return PublishAnswer(answer, 1); }),
                              verdict::Published{0, kInterrupted});
    std::ranges::move(seen.log, std::back_inserter(all.log));
    std::ranges::move(seen.derived_keys, std::back_inserter(all.derived_keys));
    if (!seen.cipher.empty()) all.cipher = seen.cipher;
    const auto* result = std::get_if<verdict::Published>(&seen.outcome);
    if (result == nullptr) {
      all.outcome = std::move(seen.outcome);
      break;
    }
    published.acked += result->acked;
    published.error = result->error;
    if (result->acked == 0) break;
  }
  return all;
}

Result<Observation> StdioDriver::Read(const scenario::Read& read) {
  return Unless(Asked(ReadRequest(read), false, ReadAnswer), verdict::Read{{}, kInterrupted});
}

Result<Observation> StdioDriver::Stop() {
  const auto seen = Unless(Asked(StopRequest(), false, DoneAnswer), verdict::Done{});
  EndInterrupt();
  return seen;
}

Result<Observation> StdioDriver::Kill() {
  adapter_->Kill();
  output_ = TakeOutput();
  is_interrupted_ = false;
  const auto trouble = Launch();
  if (!trouble.ok()) return trouble.status();
  return trouble.value().value_or(Observation{});
}

Result<Observation> StdioDriver::Wait(const scenario::Wait& wait) {
  if (auto instead = Wake()) return *std::move(instead);
  Observation seen = Asked(WaitRequest(wait), true, DoneAnswer, StdioAdapter::Duration(wait.ms));
  // Only the adapter can advance a clock of its own.
  if (std::holds_alternative<verdict::Unimplemented>(seen.outcome) &&
      std::ranges::count(info_.capabilities, "clock") == 0) {
    std::this_thread::sleep_for(std::chrono::milliseconds(wait.ms));
    seen.outcome = verdict::Done{};
  }
  return Unless(std::move(seen), verdict::Done{});
}

Result<Observation> StdioDriver::Interrupt(const scenario::Interrupt& interrupt) {
  if (auto instead = Wake()) return *std::move(instead);
  ATREST_TRY(adapter_->Interrupt(interrupt));
  is_interrupted_ = true;
  return Observation{};
}

Result<Observation> StdioDriver::Act(const scenario::ClientStep& step) {
  return Unless(Asked(ClientRequest(step), false,
                      [&](const Json& answer) { return ClientAnswer(step, answer); }),
                OutcomeOfNobody(step));
}

}  // namespace atrest::driver
