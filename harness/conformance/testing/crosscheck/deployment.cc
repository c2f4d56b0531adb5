#include "harness/conformance/testing/crosscheck/deployment.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "harness/conformance/testing/crosscheck/jetstream/deployment.h"
#include "harness/conformance/testing/crosscheck/stan/deployment.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

// A server looks for orphaned streams 30 seconds after its start.
constexpr std::chrono::milliseconds kOrphanCheck(32'000);
constexpr int64_t kCrashWaitMs = 300;

// Returns `served`, or the crash that has kept the server from answering.
Result<Served> OrCrash(Deployment& deployment, Result<Served> served) {
  if (served.ok()) return served;
  ATREST_ASSIGN(const verdict::Observation seen, deployment.driver().Wait({kCrashWaitMs}));
  const std::string failure = FailureIn(seen);
  if (failure.empty()) return served;
  return Served{{}, failure};
}

Result<Served> StartAndRead(Deployment& deployment, const Setup& setup, int64_t wait_ms) {
  ATREST_ASSIGN(verdict::Observation seen, deployment.driver().Start(setup.settings, setup.keys));
  if (FailureIn(seen).empty() && !std::holds_alternative<verdict::Started>(seen.outcome))
    return Status(Code::kIo, "the server was neither ready nor refused in time");
  if (FailureIn(seen).empty() && wait_ms > 0) {
    ATREST_ASSIGN(seen, deployment.driver().Wait({wait_ms}));
  }
  if (!FailureIn(seen).empty()) return Served{{}, FailureIn(seen)};
  return OrCrash(deployment, deployment.Read(setup.settings));
}

}  // namespace

std::vector<std::string> Setup::StoresIn(const std::string& directory) const {
  if (nodes == 0) return {directory};
  std::vector<std::string> stores;
  stores.reserve(nodes);
  for (uint64_t node = 0; node < nodes; ++node)
    stores.push_back(directory + "/" + static_cast<char>('a' + node));
  return stores;
}

Result<std::unique_ptr<Deployment>> Deployment::Make(const Setup& setup,
                                                     const std::string& directory,
                                                     const std::string& older) {
  if (!driver::IsJetstream(setup.target)) return DeployStan(setup, directory);
  ATREST_ASSIGN(std::unique_ptr<Deployment> made, DeployJetstream(setup, directory, older));
  return made;
}

Result<Served> StartOnce(const Setup& setup, const std::string& directory) {
  ATREST_ASSIGN(const auto deployment, Deployment::Make(setup, directory));
  return StartAndRead(*deployment, setup, 0);
}

Result<Starts> StartThreeTimes(const Setup& setup, const std::string& directory) {
  ATREST_ASSIGN(const auto deployment, Deployment::Make(setup, directory));
  ATREST_ASSIGN(Served first,
                StartAndRead(*deployment, setup, setup.nodes == 0 ? 0 : kOrphanCheck.count()));
  return RestartTwice(*deployment, setup, std::move(first));
}

Result<Starts> RestartTwice(Deployment& deployment, const Setup& setup, Served first) {
  Starts starts{std::move(first)};
  if (!starts.first.refusal.empty()) return starts;
  ATREST_TRY(deployment.driver().Stop().status());
  ATREST_ASSIGN(const Served second, StartAndRead(deployment, setup, 0));
  starts.at_second = ChangesBetween(starts.first, second);
  if (!second.refusal.empty()) return starts;

  const Status published = deployment.PublishToEach(second);
  ATREST_ASSIGN(const Served extended,
                OrCrash(deployment, published.ok() ? deployment.Read(setup.settings)
                                                   : Result<Served>(published)));
  if (!extended.refusal.empty()) {
    starts.at_third = ChangesBetween(second, extended);
    return starts;
  }
  ATREST_TRY(deployment.driver().Stop().status());
  ATREST_ASSIGN(const Served third, StartAndRead(deployment, setup, 0));
  starts.at_third = ChangesBetween(extended, third);
  ATREST_ASSIGN(starts.uses, deployment.UseEach(third));
  return starts;
}

Result<std::vector<Served>> ReadEachReplica(const Setup& setup, const std::string& directory) {
  ATREST_ASSIGN(const auto deployment, Deployment::Make(setup, directory));
  ATREST_ASSIGN(const Served first, StartAndRead(*deployment, setup, 0));
  std::vector<Served> replicas = {first};
  for (uint64_t node = 0; node < setup.nodes && first.refusal.empty(); ++node) {
    const std::string name(1, static_cast<char>('a' + node));
    const auto seen = deployment->driver().ActOn({name}, scenario::Elect{}, setup.keys);
    if (!seen.ok() || !std::holds_alternative<verdict::Done>(seen.value().front().outcome))
      continue;
    if (auto served = deployment->Read(setup.settings); served.ok())
      replicas.push_back(std::move(served).value());
  }
  return replicas;
}

Result<std::map<std::string, bool>> RepeatingStreams(const Setup& setup,
                                                     const std::string& directory,
                                                     const Served& before) {
  constexpr int64_t kSourcesResumeMs = 15'000;
  const auto copies = [](const auto& named) { return !named.second.copied.empty(); };
  std::map<std::string, bool> repeating;
  if (std::ranges::none_of(before.streams, copies)) return repeating;
  ATREST_ASSIGN(const auto deployment, Deployment::Make(setup, directory));
  ATREST_ASSIGN(const Served later, StartAndRead(*deployment, setup, kSourcesResumeMs));
  for (const auto& named : before.streams) {
    const Stream* const now = later.Find(named.first);
    if (!copies(named) || now == nullptr) continue;
    uint64_t last_max = named.second.last;
    for (const auto& [origin, sequence] : now->copied) {
      const auto old = named.second.copied.find(origin);
      last_max +=
          sequence - (old == named.second.copied.end() ? 0 : std::min(sequence, old->second));
    }
    if (now->last <= last_max) continue;
    // A new message that is gone again no longer shows how far its source has advanced.
    const auto kept =
        std::distance(now->messages.upper_bound(named.second.last), now->messages.end());
    repeating[named.first] = !now->has_timers && !named.second.is_moving &&
                             static_cast<uint64_t>(kept) == now->last - named.second.last;
  }
  return repeating;
}

int64_t NextSecond() { return env::SystemClock().NowNs() / 1'000'000'000 + 1; }

std::string FailureIn(const verdict::Observation& seen) {
  if (const auto* crashed = std::get_if<verdict::Crashed>(&seen.outcome)) return crashed->how;
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  return started == nullptr || started->ok ? "" : "refused: " + started->refusal;
}

}  // namespace atrest::crosscheck
