// Follows the execution of a scenario, so that a failure can be saved for the server's maintainers
// (report/reproduction/failure_folder.h). After a step that no script can perform, such as
// tampering, it keeps a copy of the store at the next start, and the script begins there.
// Ownership: the arguments of the constructor are borrowed.
// Errors: those of the file systems.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/report/reproduction/failure_folder.h"
#include "reference/env/mem_file_system.h"

namespace atrest::runner {

class FailureRecorder : public StepObserver {
 public:
  FailureRecorder(const scenario::Scenario& scenario, const reproduction::Launcher& launcher,
                  const Suite& suite)
      : scenario_(scenario), launcher_(launcher), suite_(suite) {}

  Status Before(size_t index, driver::Driver& driver) override;
  Status After(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen, driver::Driver& driver) override;

  // Writes nothing if the verdict blames the target for nothing. `step` is the index of the step
  // that decided the verdict. A new failure is reported in preference to a known defect.
  Status Save(const verdict::Verdict& verdict, size_t step, driver::Driver& driver,
              env::FileSystem& files, const std::string& folder);

 private:
  bool EndAtHeldFinding(const verdict::Finding& finding,
                        reproduction::Transcript& transcript) const;
  bool ShowsInAnswer(const verdict::Finding& finding, size_t step) const;
  std::optional<reproduction::Leak> LeakOf(const verdict::Finding& finding, bool is_from_empty,
                                           driver::Driver& driver) const;

  const scenario::Scenario& scenario_;
  const reproduction::Launcher& launcher_;
  const Suite& suite_;
  reproduction::Transcript transcript_;
  std::vector<size_t> indices_;  // The index in the scenario of each step of the transcript.
  size_t own_steps_ = 0;         // Those of a survey or a final check follow them.
  std::string output_;
  std::set<std::string> running_;  // The names of nodes, or "" for a single server.
  bool needs_copy_ = false;
  bool is_interrupt_armed_ = false;
  std::map<size_t, env::MemFileSystem> copies_;  // By position in the transcript.
};

}  // namespace atrest::runner
