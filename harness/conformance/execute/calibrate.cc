#include "harness/conformance/execute/calibrate.h"

#include <algorithm>
#include <array>
#include <variant>

#include "harness/base/printable.h"
#include "harness/conformance/execute/perform.h"
#include "harness/drivers/process/interruption.h"
#include "harness/scenario/needs.h"

namespace atrest::runner {
namespace {

constexpr int kRounds = 3;
// A step may take this many times as long as the slowest that was measured: others do more work,
// and the machine may get busier.
constexpr int64_t kGenerous = 50;
constexpr int64_t kPatienceMax = 12;
constexpr int64_t kNsPerMs = 1'000'000;
constexpr char kTrialKeyName[] = "trial";
constexpr char kTrialKey[] = "Vb7nQx2LmT9cRw4ZkP6dHs3J";

bool HasStarted(const Result<verdict::Observation>& seen) {
  if (!seen.ok()) return false;
  const auto* started = std::get_if<verdict::Started>(&seen.value().outcome);
  return started != nullptr && started->ok;
}

bool HasStopped(const Result<verdict::Observation>& seen) {
  return seen.ok() && std::holds_alternative<verdict::Done>(seen.value().outcome);
}

// The store that needs least; nothing is published to it.
scenario::Settings SettingsFor(const driver::TargetInfo& info) {
  scenario::Settings settings;
  const auto& has = info.capabilities;
  settings.store = std::ranges::find(has, "memory") != has.end() ? "memory" : "file";
  return settings;
}

Result<verdict::Observation> StartWithKey(driver::Driver& target, scenario::Settings settings) {
  settings.key_variable = kTrialKeyName;
  if (std::ranges::count(target.Info().capabilities, scenario::kNeedsJetstream) == 0)
    settings.encrypt = true;
  return target.Start(settings, {{kTrialKeyName, kTrialKey}});
}

// Returns null if the target has no such store, or does not start.
std::unique_ptr<driver::Driver> StartedWithStore(const driver::DriverFactory& make,
                                                 const char* store) {
  auto made = make({});
  if (!made.ok() || made.value()->Trouble() ||
      !std::ranges::contains(made.value()->Info().capabilities, store))
    return nullptr;
  scenario::Settings settings;
  settings.store = store;
  return HasStarted(StartWithKey(*made.value(), settings)) ? std::move(made).value() : nullptr;
}

}  // namespace

Calibration Calibrate(driver::Driver& driver, int64_t answer_ms, env::Clock& clock) {
  Calibration calibration;
  const driver::TargetInfo info = driver.Info();
  const auto can = [&](const char* store) {
    return std::ranges::find(info.capabilities, store) != info.capabilities.end();
  };
  if (!can("memory") && !can("file")) return calibration;
  const auto measured = [&](auto step) {
    const int64_t began = clock.NowNs();
    auto seen = step();
    calibration.slowest_ns = std::max(calibration.slowest_ns, clock.NowNs() - began);
    return seen;
  };
  bool needs_key = false;
  const auto start = [&] {
    return needs_key ? StartWithKey(driver, SettingsFor(info))
                     : driver.Start(SettingsFor(info), {});
  };
  for (int round = 0; round < kRounds && Interruption::Signal() == 0; ++round) {
    auto seen = measured(start);
    if (!needs_key && seen.ok() &&
        std::holds_alternative<verdict::Unimplemented>(seen.value().outcome)) {
      needs_key = true;  // The store always encrypts.
      seen = measured(start);
    }
    if (!HasStarted(seen)) {
      calibration.has_failed_to_start = round == 0;
      break;
    }
    if (!HasStopped(measured([&] { return driver.Stop(); }))) break;
    ++calibration.rounds;
  }
  const int64_t wanted_ms = calibration.slowest_ns * kGenerous / kNsPerMs;
  const int64_t patience = (wanted_ms + answer_ms - 1) / std::max<int64_t>(answer_ms, 1);
  // What did not start says nothing of how long one that does takes.
  if (calibration.rounds > 0)
    calibration.patience = static_cast<int>(std::clamp<int64_t>(patience, 1, kPatienceMax));
  return calibration;
}

std::string Describe(const Calibration& calibration, int64_t answer_ms) {
  if (calibration.rounds == 0) return "it could not be started and stopped";
  const int64_t slowest_ms = (calibration.slowest_ns + kNsPerMs - 1) / kNsPerMs;
  return "a start or stop takes up to " + std::to_string(slowest_ms) +
         " ms; the timeout for an answer is " + std::to_string(answer_ms * calibration.patience) +
         " ms";
}

std::string WhyNotDone(const verdict::Observation& seen) {
  constexpr size_t kQuotedLinesMax = 3;
  std::string why = std::visit(
      [](const auto& outcome) -> std::string {
        if constexpr (requires { outcome.why; }) return outcome.why;
        if constexpr (requires { outcome.how; }) return outcome.how;
        if constexpr (requires { outcome.refusal; }) return outcome.refusal;
        return "it was not ready";
      },
      static_cast<const verdict::OutcomeVariant&>(seen.outcome));
  // A refusal is in the target's own words already.
  if (std::holds_alternative<verdict::Started>(seen.outcome) && !why.empty())
    return report::Printable(why);
  for (size_t i = seen.log.size() - std::min(seen.log.size(), kQuotedLinesMax); i < seen.log.size();
       ++i) {
    if (why.find(seen.log[i].text) == std::string::npos) why += "; " + seen.log[i].text;
  }
  return report::Printable(why);
}

bool ExcludeEachOther(const driver::DriverFactory& first, const driver::DriverFactory& second) {
  return std::ranges::any_of(std::array{"file", "memory"}, [&](const char* store) {
    auto running = StartedWithStore(first, store);
    if (!running || StartedWithStore(second, store)) return false;
    running.reset();
    return StartedWithStore(second, store) != nullptr;
  });
}

bool RunsOnlyOnce(const driver::DriverFactory& make) {
  const auto says_so = [&] {
    const auto probe = make({});
    return probe.ok() && probe.value()->Info().runs_alone;
  };
  return says_so() || ExcludeEachOther(make, make);
}

std::optional<std::string> WhyItNeverStarts(const driver::DriverFactory& make,
                                            bool has_tried_plain) {
  std::optional<std::string> why;
  for (const bool has_key : {true, false}) {
    if (Interruption::Signal() != 0) return std::nullopt;
    const auto made = make(driver::ForTrial());
    if (!made.ok()) return std::nullopt;
    driver::Driver& target = *made.value();
    const auto can = [&](const char* name) {
      return std::ranges::count(target.Info().capabilities, name) > 0;
    };
    if (!can("file") && !can("memory")) return std::nullopt;
    scenario::Settings settings;
    settings.store = can("file") ? "file" : "memory";
    auto seen = has_key ? StartWithKey(target, settings) : target.Start(settings, {});
    if (HasStarted(seen)) (void)target.Stop();
    // A broken protocol has a verdict and an exit code of its own.
    if (!seen.ok() || HasStarted(seen) ||
        std::holds_alternative<verdict::Violated>(seen.value().outcome))
      return std::nullopt;
    if (std::holds_alternative<verdict::Unimplemented>(seen.value().outcome)) continue;
    NameTheStore(target, seen.value());
    const std::string reason = WhyNotDone(seen.value());
    why = "the target does not start: " + (reason.empty() ? "it ends without a message" : reason);
    if (!std::holds_alternative<verdict::TimedOut>(seen.value().outcome)) continue;
    *why += "; --answer-ms gives a slow server more time";
    if (has_tried_plain) break;
  }
  return why;
}

}  // namespace atrest::runner
