// Gives one scenario its verdict: runs it on a fresh target, and again for as long as the policy
// asks for that (decide/policy/attempts.h).
// Errors: those of the target and of the harness are in the verdict.
// Threads: none shared, but the processes of a run share its Lessons.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <string>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/tasks/run/run.h"

namespace atrest::runner {

// How much longer a target is waited for when a timeout is confirmed.
inline constexpr int kConfirmingPatience = 3;

// What the jobs of a run have learned about the target.
struct Lessons {
  // A timeout was confirmed, so the next one is believed.
  std::atomic<bool> has_blamed = false;
  std::atomic<bool> has_formed_cluster = false;
  std::atomic<bool> has_failed_to_form = false;

  bool FormsNoCluster() const { return has_failed_to_form && !has_formed_cluster; }

  // The known defects that the target has shown and that the baseline has lacked.
  void NoteReturn(const std::string& defect);
  bool HasReturned(const std::string& defect) const;

 private:
  // Hashes of their ids, since the processes share no heap. Any further one is not noted.
  static constexpr size_t kReturnsMax = 32;
  std::array<std::atomic<size_t>, kReturnsMax> returns_ = {};
};

// What is the same for all scenarios of a run.
struct RunContext {
  const Suite& suite;
  const RunOptions& options;
  env::FileSystem& files;
  env::Clock& clock;
  Lessons& lessons;
  policy::Mode mode = {};
  int patience = 1;
  bool record = true;
  // If it is set, the one scenario is being confirmed alone, and this is its verdict so far.
  const verdict::Verdict* doubtful = nullptr;
  bool may_be_first_regression = false;  // It then decides whether the run is a false alarm.
};

// The verdicts of these three are settled.
verdict::Verdict RunScenario(const scenario::Scenario& scenario, const RunContext& context);
// The target is one that is not ready for any scenario.
verdict::Verdict JudgeTrouble(driver::Driver& target, const scenario::Scenario& scenario,
                              const RunContext& context);
// The process that ran the scenario has not answered.
verdict::Verdict LostVerdict(const scenario::Scenario& scenario, const std::string& why,
                             const RunOptions& options);

// Whether RunOptions::examine gives its verdict.
bool IsExamined(const scenario::Scenario& scenario, const RunOptions& options);

}  // namespace atrest::runner
