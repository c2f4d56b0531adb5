// The lists of known defects of one run of a command, which harness/conformance/policy chooses and
// applies. This file reads and writes them on the real file system.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/cli/command.h"
#include "harness/conformance/policy/decision.h"
#include "harness/conformance/policy/list_choice.h"

namespace atrest::cli {

using policy::ListNameOf;

class RunLists {
 public:
  using Describe = std::function<driver::TargetInfo()>;
  using Of = policy::ListsOf;

  // The arguments are those of a policy::ListRequest.
  RunLists(const suite::Suite& suite, const std::string& target, const Describe& describe,
           const std::string& file, bool is_update = false, Of of = Of::kScenarios);

  // For runner::RunOptions::settle.
  void Settle(verdict::Verdict& verdict) const { verdict = policy::Decide(verdict, lists_); }
  // The name of the list in use; empty if there is none.
  std::string name() const { return lists_.known ? lists_.name : ""; }
  void Conclude(verdict::RunSummary& summary) const { policy::CompareWithLists(lists_, summary); }
  void NoteNewerChecks(verdict::RunSummary& summary) const;
  // Writes the list that SUMMARY, of all scenarios, agrees with, and takes it from now on. A line
  // for each change. Fails, the file as it was, where no list may be made of SUMMARY.
  Result<std::vector<std::string>> Update(verdict::RunSummary& summary);

 private:
  suite::ScorecardRules register_;
  policy::Lists lists_;
  std::string suite_version_;  // The one that Update records. Crash workloads belong to none.
};

// All that the supplied lists say about the kind of server that TARGET is. An adapter has none.
policy::DefectRecord RecordOf(const suite::Suite& suite, const std::string& target,
                              const RunLists::Describe& describe);

// Prints CHANGES, the result of RunLists::Update. Throws CommandError if the update has failed.
void TellOfUpdate(const Result<std::vector<std::string>>& changes, bool is_quiet);

}  // namespace atrest::cli
