// The lists of known defects of one run of a command, which harness/conformance/decide/policy
// chooses and applies. This file reads and writes them on the real file system.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/cli/command.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/list_choice.h"

namespace atrest::cli {

using policy::ListNameOf;

class RunLists {
 public:
  using Describe = std::function<driver::TargetInfo()>;
  using Of = policy::ListsOf;

  // The arguments are those of a policy::ListRequest. `suite` and `describe` must stay usable.
  RunLists(const suite::Suite& suite, const std::string& target, const Describe& describe,
           const std::string& file, bool is_update = false, Of of = Of::kScenarios);

  // For runner::RunOptions::settle.
  void Settle(verdict::Verdict& verdict) const { verdict = policy::Decide(verdict, lists_); }
  const policy::DefectRecord& record() const { return policy::RecordOfBuild(lists_); }
  // For a verdict that other lists have decided.
  void SettleAgain(verdict::Verdict& verdict) const { verdict = policy::Relisted(verdict, lists_); }
  // Whether the build is unmeasured, and the user has no list for it.
  bool LacksOwnList() const { return policy::IsLeftToRegister(lists_); }
  // Changes with the contents of the list in use.
  std::string Fingerprint() const;
  // The name of the list in use; empty if there is none.
  std::string name() const { return lists_.known ? lists_.name : ""; }
  const std::vector<verdict::ListedFailure>& listed() const { return lists_.listed; }
  void Conclude(verdict::RunSummary& summary) const { policy::CompareWithLists(lists_, summary); }
  // Writes the list that SUMMARY agrees with, takes it from now on, and prints the changes. If no
  // list may be made of SUMMARY, the file stays as it was, and the summary gets a late error.
  void Update(verdict::RunSummary& summary, bool is_whole, bool is_quiet);

 private:
  bool IsOfUser() const { return !request_.file.empty() && request_.of != Of::kCrashes; }
  Result<policy::Lists> Choose(const policy::ListRequest& request) const;

  const suite::Suite& suite_;
  suite::ScorecardRules register_;
  policy::ListRequest request_;
  policy::Disputes disputes_;
  policy::Lists lists_;
};

// All that the supplied lists say about the kind of server that TARGET is. An adapter has none.
policy::DefectRecord RecordOf(const suite::Suite& suite, const std::string& target,
                              const RunLists::Describe& describe);

// The notice that tells how to get a list. `command` runs the scenarios, or reads their results.
std::string AdviceToRecordList(const std::string& command);

}  // namespace atrest::cli
