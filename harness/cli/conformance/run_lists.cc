#include "harness/cli/conformance/run_lists.h"

#include <filesystem>
#include <iostream>
#include <system_error>
#include <utility>

#include "harness/base/printable.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/cli/root.h"
#include "harness/conformance/suite/older_register.h"
#include "harness/conformance/targets/registry.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {

using verdict::ExitCode;

namespace {

suite::ScorecardRules RegisterOf(const suite::Suite& suite) {
  env::PosixFileSystem files;
  return ValueOr(suite::WithCurrentSignatures(LoadedRulesOf(suite), files, suite.root(), OwnRoot()),
                 ExitCode::kHarnessFailed);
}

}  // namespace

policy::DefectRecord RecordOf(const suite::Suite& suite, const std::string& target,
                              const RunLists::Describe& describe) {
  env::PosixFileSystem files;
  return ValueOr(
      policy::RecordOf({target, describe, driver::IsTargetFile}, RegisterOf(suite), suite, files));
}

RunLists::RunLists(const suite::Suite& suite, const std::string& target, const Describe& describe,
                   const std::string& file, bool is_update, Of of)
    : register_(RegisterOf(suite)) {
  env::PosixFileSystem files;
  auto disputes = ValueOr(policy::Disputes::Load(files, suite.root()), ExitCode::kHarnessFailed);
  lists_ = ValueOr(policy::ChooseLists(
      {target, describe, driver::IsTargetFile, file, is_update, of}, register_, suite, files));
  lists_.disputes = std::move(disputes);
  lists_.record =
      ValueOr(policy::RecordOf({target, describe, driver::IsTargetFile}, register_, suite, files));
  if (of != Of::kCrashes) suite_version_ = suite.release();
}

void RunLists::NoteNewerChecks(verdict::RunSummary& summary) const {
  policy::NoteNewerChecks(lists_, summary);
}

Result<std::vector<std::string>> RunLists::Update(verdict::RunSummary& summary) {
  const Status may = policy::KnownFailures::MayUpdateFrom(summary);
  if (!lists_.known) return Status(Code::kInvalid, "there is no list to update");
  if (!may.ok())
    return Status(may.code(), "--update left " + lists_.name +
                                  " as it was, since a list cannot be made "
                                  "of this run: " +
                                  may.message());
  env::PosixFileSystem files;
  policy::KnownFailures& known = *lists_.known;
  policy::KnownFailures updated = known.Updated(summary.verdicts, lists_.related);
  updated.set_suite_version(suite_version_.empty() ? known.suite_version() : suite_version_);
  const size_t slash = lists_.path.rfind('/');
  if (slash != std::string::npos) ATREST_TRY(files.MakeDirectories(lists_.path.substr(0, slash)));
  // A link stays one.
  std::error_code error;
  const auto linked = std::filesystem::canonical(lists_.path, error);
  ATREST_TRY(
      env::ReplaceWhole(files, error ? lists_.path : linked.string(), AsBytes(updated.Print())));
  auto changes = updated.ChangesFrom(known);
  for (const std::string& line : updated.Unseen(summary.verdicts))
    changes.push_back("kept, but not seen in this run: " + line);
  known = updated;
  known.ResolveDefects(register_);
  for (verdict::Verdict& verdict : summary.verdicts) verdict = policy::Relisted(verdict, lists_);
  return changes;
}

void TellOfUpdate(const Result<std::vector<std::string>>& changes, bool is_quiet) {
  Must(changes.status(), ExitCode::kHarnessFailed);
  if (is_quiet) return;
  for (const std::string& line : changes.value()) std::cout << report::Printable(line) << '\n';
  if (changes.value().empty()) std::cout << "The list of known defects is unchanged.\n";
}

}  // namespace atrest::cli
