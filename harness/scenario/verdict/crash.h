// What `atrest crash` adds to a verdict: the calls of a workload with the crash states that they
// leave, and for each finding the state that shows it. Reports are made from this data.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/scenario/verdict/enum_names.h"

namespace atrest::verdict {

// What a crash can do to files. Each model allows all states of the models before it.
// docs/crash-testing.md defines them.
enum class CrashModel { kKill, kTorn, kExt4, kXfs };
inline constexpr Named<CrashModel> kCrashModels[] = {{CrashModel::kKill, "kill"},
                                                     {CrashModel::kTorn, "torn"},
                                                     {CrashModel::kExt4, "ext4"},
                                                     {CrashModel::kXfs, "xfs"}};
inline const char* NameOf(CrashModel model) { return NameIn(kCrashModels, model); }

// A recorded call, and the crash states in which it is the last call that reached the disk.
struct CrashPoint {
  std::string step = {};  // The step of the workload during which the call was made.
  std::string call = {};
  uint64_t states = 0;
  uint64_t bad = 0;
  CrashModel weakest = CrashModel::kXfs;  // The weakest model that allows one of the bad states.
};

struct CrashTimeline {
  std::vector<CrashPoint> points = {};
  uint64_t states = 0;       // The distinct states on which the server was started.
  uint64_t bad = 0;          // Those of them that break a requirement.
  uint64_t left_out = 0;     // The distinct states beyond the bound.
  uint64_t unencrypted = 0;  // The states of the same workload without encryption, for comparison.
};

// The simplest of the states that show one finding.
struct CrashExample {
  std::string cause = {};  // The same for findings of one defect, in any workload and model.
  CrashModel model = CrashModel::kKill;
  uint64_t states = 0;                         // How many states of the workload show the finding.
  std::vector<size_t> points = {};             // Indices into the timeline; the example's is first.
  std::vector<std::string> workload = {};      // The steps up to the crash.
  std::vector<std::string> calls = {};         // The last calls that reached the disk.
  std::vector<std::string> dropped = {};       // The unsynced data that was lost.
  std::vector<std::string> acknowledged = {};  // What the server had to keep.
  std::vector<std::string> served = {};        // What it did when it was started on the state.
  std::vector<std::string> log = {};           // Its warnings and errors meanwhile.
  std::string unencrypted = {};                // How an unencrypted store fares, as a sentence.
  std::string replay = {};                     // The command that tests the saved state again.
  std::string summary = {};                    // The crash and its effect, in one sentence.
  std::string report = {};                     // The path of the saved report, if there is one.
  // The example is that of another finding, and only its comparison with no encryption is new.
  bool is_comparison = false;
  // The finding's message without what the store tools have said, as older lists may quote it.
  std::string bare_message = {};
  std::string group = {};  // It is the same for all states that one finding reports.
};

}  // namespace atrest::verdict
