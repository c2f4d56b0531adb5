// Makes the saved folder of a failure ready for the server's maintainers. `run`, `fuzz` and `crash`
// each describe their failure and save its store, and this library adds a Markdown report, the
// configuration, and a bash script that repeats the steps without atrest.
// Errors: those of the file system.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/redactor.h"
#include "harness/conformance/execute/transcript.h"
#include "harness/drivers/server/target_file.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::reproduction {

inline constexpr char kReportFile[] = "REPORT.md";

// How the target is started. Without a program or an adapter, the folder gets no script.
struct Launcher {
  std::optional<driver::TargetFile> program = {};
  std::string adapter = {};  // The command of an adapter.
  Redactor secrets = {};     // They must not be saved.
};

// A paragraph of the report, which may be followed by verbatim lines. Neither is Markdown.
struct Passage {
  std::string text = {};
  std::vector<std::string> lines = {};
};

// Plaintext whose presence after the last step is the failure.
struct Leak {
  std::string text = {};
  std::string path = {};  // "store" or a file in it; empty for the server's log.
};

struct Failure {
  std::string title = {};
  std::string release = {};
  std::string found_by = {};  // The command or the scenario.
  std::string cause = {};     // One sentence.
  std::vector<Passage> expected = {};
  std::vector<Passage> seen = {};
  std::vector<Passage> history = {};  // What happened before the transcript.
  std::string command = {};  // It repeats the test in the folder, once it is given a target.

  std::map<std::string, std::string> keys = {};
  std::optional<scenario::Cluster> cluster = {};
  Transcript transcript = {};
  size_t first_step = 0;         // The script begins with this step of the transcript,
  std::string first_store = {};  // on the store in this subfolder, or on an empty store.
  std::optional<Leak> leak = {};
  bool is_silent = false;  // The lack of a warning since the last start is part of the failure.
  bool asks_for_start = false;  // IsStartInQuestion holds for the step that shows the failure.
};

// Whether a script can perform the step. If it cannot, it has to begin with a later store.
bool IsScriptable(const scenario::Action& action, const Launcher& launcher);

// Replaces what an earlier call has written to `folder`.
Status WriteFailure(const Failure& failure, const Launcher& launcher, env::FileSystem& files,
                    const std::string& folder);

// Tells the reader of the report that `atrest replay` seeks only the regression. A script that does
// not tell the two builds apart then only performs the steps, and one that calls atrest decides.
Status MarkAsRegression(const Launcher& launcher, bool has_right_script, env::FileSystem& files,
                        const std::string& folder);

// Whether `folder` has a script that can tell if the failure is reproduced.
bool HasDecidingScript(env::FileSystem& files, const std::string& folder);

// Removes what WriteFailure has written, and nothing else.
Status RemoveFailure(env::FileSystem& files, const std::string& folder);

}  // namespace atrest::reproduction
