#include "harness/conformance/execute/targets/inproc/targets.h"

#include "harness/conformance/execute/targets/inproc/canary.h"
#include "harness/conformance/execute/targets/inproc/cluster_driver.h"
#include "harness/conformance/execute/targets/inproc/driver.h"
#include "harness/conformance/execute/targets/inproc/nothing_driver.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

constexpr char kInproc[] = "inproc";

struct MadePlace {
  std::unique_ptr<env::FileSystem> files;
  std::string directory;
};

MadePlace PlaceFor(const DriverOptions& options) {
  if (options.directory.empty()) return {std::make_unique<env::MemFileSystem>(), "/store"};
  return {std::make_unique<env::PosixFileSystem>(), options.directory};
}

std::unique_ptr<Driver> MakeInproc(const DriverOptions& options) {
  MadePlace place = PlaceFor(options);
  return std::make_unique<InprocDriver>(std::move(place.files), place.directory,
                                        InprocDriver::Options{options.seed});
}

Result<std::unique_ptr<Driver>> MakeFaulty(const DriverOptions& options) {
  const fault::Row* row = fault::Find(options.fault);
  if (row == nullptr) return Status(Code::kNotFound, "no fault is named \"" + options.fault + "\"");
  if (row->place != fault::Place::kStore)
    return Status(Code::kUnsupported, "the fault " + options.fault + " is in the " +
                                          fault::NameOf(row->place) + " only");
  MadePlace place = PlaceFor(options);
  return std::unique_ptr<Driver>(std::make_unique<InprocDriver>(
      std::move(place.files), place.directory,
      InprocDriver::Options{.seed = options.seed, .fault = row->fault}));
}

std::unique_ptr<Driver> MakePlain(const DriverOptions& options) {
  MadePlace place = PlaceFor(options);
  return std::make_unique<InprocDriver>(
      std::move(place.files), place.directory,
      InprocDriver::Options{.seed = options.seed, .never_encrypt = true, .name = "canary:plain"});
}

std::unique_ptr<Driver> MakeCanary(const DriverOptions& options, const char* name, Defect defect) {
  MadePlace place = PlaceFor(options);
  return std::make_unique<InprocCanary>(
      std::move(place.files), place.directory,
      InprocDriver::Options{.seed = options.seed, .is_reference = false, .name = name}, defect);
}

std::unique_ptr<Driver> MakeCluster(const DriverOptions& options) {
  return std::make_unique<InprocClusterDriver>(options.seed);
}

std::unique_ptr<Driver> MakeNothing(const DriverOptions& options) {
  MadePlace place = PlaceFor(options);
  return std::make_unique<NothingDriver>(std::move(place.files), place.directory);
}

struct Row {
  TargetRow row;
  std::unique_ptr<Driver> (*make)(const DriverOptions&);
};

constexpr Row kRows[] = {
    {{kInproc, "the storage layer of the reference server, run inside atrest"}, MakeInproc},
    {{"sim", "a cluster of reference servers, simulated inside atrest"}, MakeCluster},
    {{"canary:nothing", "broken on purpose: acknowledges messages but stores none"}, MakeNothing},
    {{"canary:plain", "broken on purpose: never encrypts"}, MakePlain},
};

// Each of these canaries has one defect.
struct CanaryRow {
  TargetRow row;
  Defect defect;
};
constexpr CanaryRow kCanaries[] = {
    {{"canary:lazy-key",
      "broken on purpose: after a restart, stores plaintext until the first read"},
     Defect::kLazyKey},
    {{"canary:cipher-switch", "broken on purpose: ignores a change of cipher"},
     Defect::kCipherSwitch},
    {{"canary:kill-clear",
      "broken on purpose: after a kill, stores plaintext in non-empty channels"},
     Defect::kKillClear},
    {{"canary:read-leak", "broken on purpose: leaves delivered messages on disk in plaintext"},
     Defect::kReadLeak},
    {{"canary:wrong-key-loss",
      "broken on purpose: delivers nothing after one start with a wrong key"},
     Defect::kWrongKeyLoss},
};

}  // namespace

std::vector<TargetRow> InprocTargets() {
  std::vector<TargetRow> targets;
  for (const Row& row : kRows) targets.push_back(row.row);
  for (const CanaryRow& row : kCanaries) targets.push_back(row.row);
  return targets;
}

std::optional<Result<std::unique_ptr<Driver>>> MakeInprocTarget(const std::string& target,
                                                                const DriverOptions& options) {
  using Made = Result<std::unique_ptr<Driver>>;
  if (!options.fault.empty()) {
    if (target == kInproc) return MakeFaulty(options);
    return std::nullopt;
  }
  for (const Row& row : kRows) {
    if (target == row.row.name) return Made(row.make(options));
  }
  for (const CanaryRow& row : kCanaries) {
    if (target == row.row.name) return Made(MakeCanary(options, row.row.name, row.defect));
  }
  return std::nullopt;
}

}  // namespace atrest::driver
