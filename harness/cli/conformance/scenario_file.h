// What the verbs share that work on one scenario in a file, wherever it lies: reading it, and fresh
// targets to execute it on.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/cli/command.h"
#include "harness/cli/conformance/target.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/decide/shrink/reproduce.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {

struct FileArguments {
  std::string file;
  TargetArguments target;
  uint64_t seed = 1;
  std::string root;
};
void AddFileOptions(options::Verb verb, FileArguments& arguments);
// The same without the file and the target.
void AddSeedAndRootOptions(options::Verb verb, FileArguments& arguments);

// A scenario and all that it is executed with.
class ScenarioFile {
 public:
  // Without TARGET, it opens that of ARGUMENTS.
  explicit ScenarioFile(const FileArguments& arguments, const std::optional<Target>& target = {});
  ScenarioFile(const ScenarioFile&) = delete;
  ScenarioFile& operator=(const ScenarioFile&) = delete;

  const scenario::Scenario& scenario() const { return scenario_; }
  const std::string& text() const { return text_; }
  // Fresh targets as asked for, and fresh references: the simulator's nodes for a cluster, a server
  // program where the scenario needs what only one can do, else a store in this process.
  shrink::Bench bench();
  // Ends the command as inconclusive if the target starts under no settings.
  void RequireThatTargetStarts() const;
  const Target& target() const { return target_; }
  const suite::Suite& suite() const { return suite_; }
  env::FileSystem& files() { return files_; }

 private:
  const FileArguments& arguments_;
  const std::string root_;
  env::PosixFileSystem files_;
  suite::Suite suite_;
  const std::string text_;
  scenario::Scenario scenario_;
  const Target target_;
};

// FILE with ".json" replaced by ENDING.
std::string Beside(const std::string& file, const std::string& ending);

}  // namespace atrest::cli
