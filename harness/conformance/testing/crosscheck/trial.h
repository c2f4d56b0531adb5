// A trial: a generated history, the servers that run it, and the store that it leaves. Its history
// is a function of the seed and the releases. The damage also depends on the files of the store.
// Errors: a Status if the history could not be run to its end.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/deployment.h"
#include "harness/conformance/testing/crosscheck/jetstream/ending.h"
#include "harness/conformance/testing/crosscheck/served.h"
#include "harness/drivers/server/target_file.h"
#include "harness/nats/release.h"
#include "harness/scenario/scenario.h"

namespace atrest::crosscheck {

// The server programs of a run.
struct Servers {
  driver::TargetFile jetstream;  // Its program is replaced by one of `releases`.
  driver::TargetFile stan;       // Its program is empty if there is none.
  struct Release {
    std::string name;  // Such as "2.14.5".
    std::string program;

    nats::Release numbers() const { return nats::ParseRelease(name, 1).value_or(nats::Release()); }
  };
  std::vector<Release> releases = {};  // Of nats-server, the oldest first.

  // Asks `program` for its release. Fails if it is no nats-server.
  Status Add(const std::string& program);
};

enum class Family { kSingle, kCluster, kStan };
inline constexpr const char* kFamilyNames[] = {"single", "cluster", "stan"};

// NOLINTNEXTLINE(bugprone-exception-escape): a scenario is moved without allocating
struct Trial {
  Family family = Family::kSingle;
  uint64_t seed = 0;
  // Indexes in Servers::releases. For NATS Streaming, `release` is the target of `move`.
  size_t release = 0;
  size_t older = 0;  // For the starts that ask for an older server.
  size_t other = 0;  // The upgrade or downgrade that may be rehearsed.
  // It ends with a stop or a kill of all servers, and possibly with damage.
  scenario::Scenario scenario = {};
  bool awaits_damage = false;  // Record chooses damage and adds it to the scenario.

  std::string Name() const;  // Such as "single-17".
  bool IsKilled() const;
  bool IsDamaged() const;
  // Whether that damage is in the directory of the JetStream stream ACCOUNT/STREAM.
  bool Damages(std::string stream) const;
  // Whether Record leaves a copy from an earlier stop in "older", beside the store.
  bool KeepsOlderCopy() const;
  // Whether the store was damaged after that copy, and servers have run on it since.
  bool HasRunOnDamage() const;
  // The node of a cluster that was down while the history went on to its end; empty if none was.
  std::string StaleNode() const;
  // The release and the settings of the last start.
  size_t LastRelease() const;
  Setup LastSetup(const Servers& servers) const;
};

// `steps` is the approximate length of the history. It gets `ending` if its servers can run that,
// and otherwise ends as the seed decides.
Trial MakeTrial(Family family, uint64_t seed, size_t steps, const Servers& servers,
                std::optional<Ending> ending = {});

// Runs the history on an empty store in `directory`, and returns what was served before its end.
// Whether the server answers each step correctly is not checked.
Result<Served> Record(Trial& trial, const Servers& servers, const std::string& directory);

}  // namespace atrest::crosscheck
