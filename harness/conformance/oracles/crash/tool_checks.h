// Holds atrest's own store tools to crash states (the requirement P7-tools). The tools are run in
// another process, with the command lines of an operator.
// Errors: a Status if a program cannot be run or a file cannot be written.
// Threads: as child_process.h.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/crash/image.h"
#include "harness/conformance/oracles/crash/owed.h"
#include "harness/conformance/oracles/crash/recovery.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/stores/store.h"
#include "reference/base/status.h"

namespace atrest::crash {

// The digests of payloads, by stream as in Owed.
using Held = std::map<std::string, std::set<uint64_t>>;

// The intact messages that the store readers find in DIRECTORY with the keys of PLAN. It is empty
// if the directory holds no store of a known format.
Held HeldIn(const std::string& directory, const RecoveryPlan& plan, stores::ReadMode mode);

// Adds to BOTH the messages of OWED that are in HELD.
void AddOwedAndHeld(const Owed& owed, const Held& held, Owed& both);

// A copy of one state, in a temporary folder of its own, for the tools to work on.
class ToolBench {
 public:
  // PROGRAM is the path of atrest.
  static Result<ToolBench> Make(const std::string& program, const Image& state,
                                const RecoveryPlan& plan);

  std::string store() const { return folder_.path() + "/store"; }
  std::string output() const { return folder_.path() + "/out/result"; }

  // The command lines, without the program. Rescue writes to output().
  std::vector<std::string> Inspect() const { return Arguments({"inspect"}); }
  std::vector<std::string> Rescue() const { return Arguments({"rescue", "--out", output()}); }

  // Records `rescue`, `reseal` and `export` on the store. Returns a sentence for each of them that
  // a crash under MODEL can leave with an incomplete output under its final name.
  Result<std::vector<std::string>> CrashTheTools(verdict::CrashModel model) const;

 private:
  ToolBench(std::string program, driver::TemporaryFolder folder)
      : program_(std::move(program)), folder_(std::move(folder)) {}

  std::vector<std::string> Arguments(const std::vector<std::string>& words) const;
  Result<std::string> CrashOneTool(const std::vector<std::string>& words,
                                   verdict::CrashModel model) const;

  std::string program_;
  driver::TemporaryFolder folder_;
  std::vector<std::string> key_arguments_;
};

}  // namespace atrest::crash
