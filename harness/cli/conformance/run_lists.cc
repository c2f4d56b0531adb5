#include "harness/cli/conformance/run_lists.h"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <system_error>
#include <utility>

#include "harness/base/printable.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/list_update.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/execute/targets/registry.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {

namespace {

Status WriteList(const std::string& path, const std::string& text) {
  env::PosixFileSystem files;
  const size_t slash = path.rfind('/');
  if (slash != std::string::npos) ATREST_TRY(files.MakeDirectories(path.substr(0, slash)));
  // A link stays one.
  std::error_code error;
  const auto linked = std::filesystem::canonical(path, error);
  return env::ReplaceWhole(files, error ? path : linked.string(), AsBytes(text));
}

}  // namespace

policy::DefectRecord RecordOf(const suite::Suite& suite, const std::string& target,
                              const RunLists::Describe& describe) {
  env::PosixFileSystem files;
  return ValueOr(
      policy::RecordOf({target, describe, driver::IsTargetFile}, RowRulesOf(suite), suite, files));
}

RunLists::RunLists(const suite::Suite& suite, const std::string& target, const Describe& describe,
                   const std::string& file, bool is_update, Of of)
    : suite_(suite),
      register_(RowRulesOf(suite)),
      request_{target, describe, driver::IsTargetFile, file, is_update, of} {
  std::error_code error;
  if (is_update && std::filesystem::is_other(file, error))
    throw CommandError{ExitCode::kUsage,
                       file + " cannot be updated, because it is no regular file"};
  env::PosixFileSystem files;
  disputes_ = ValueOr(policy::Disputes::Load(files, suite.root()), ExitCode::kHarnessFailed);
  lists_ = ValueOr(Choose(request_));
  if (!is_update || !IsOfUser()) return;
  // The run itself is decided as usual, so that it does not try its known failures again.
  policy::ListRequest usual = request_;
  usual.is_update = false;
  if (!files.Exists(file)) usual.file.clear();
  lists_ = ValueOr(Choose(usual));
}

Result<policy::Lists> RunLists::Choose(const policy::ListRequest& request) const {
  env::PosixFileSystem files;
  ATREST_ASSIGN(policy::Lists lists, policy::ChooseLists(request, register_, suite_, files));
  lists.disputes = disputes_;
  return lists;
}

std::string RunLists::Fingerprint() const {
  return lists_.known ? suite::HashOf(lists_.known->Print()) : "";
}

void RunLists::Update(verdict::RunSummary& summary, bool is_whole, bool is_quiet) {
  const auto choose = [&](bool is_update) {
    policy::ListRequest request = request_;
    request.is_update = is_update;
    return Choose(request);
  };
  auto updated = policy::UpdateList({choose, WriteList, register_, IsOfUser(), is_whole}, summary);
  if (!updated.ok()) {
    summary.late_error = updated.status().message();
    std::cerr << "atrest: " << summary.late_error << '\n';
    return;
  }
  lists_ = std::move(updated.value().lists);
  if (is_quiet) return;
  const std::vector<std::string>& changes = updated.value().changes;
  for (const std::string& line : changes) std::cout << report::Printable(line) << '\n';
  if (changes.empty()) std::cout << "The list of known defects is unchanged.\n";
}

std::string AdviceToRecordList(const std::string& command) {
  return "To record a list of your own, and accept all failures of this run, use: " + command +
         " --known-failures known.txt --update";
}

}  // namespace atrest::cli
