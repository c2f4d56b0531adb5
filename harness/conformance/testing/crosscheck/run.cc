#include "harness/conformance/testing/crosscheck/run.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/decide/shrink/minimise.h"
#include "harness/conformance/testing/crosscheck/saved_trial.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/drivers/process/temporary_folder.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

constexpr int64_t kTrialMsMax = int64_t{45} * 60'000;
constexpr int64_t kShrinkMsMax = int64_t{10} * 60'000;

// A trial that is still to be generated, or a saved one.
struct Piece {
  Family family = Family::kSingle;
  uint64_t seed = 0;
  std::string replay = {};
};

// A trial that has been examined, and the folder with its store.
struct Examined {
  SavedTrial saved = {};
  driver::TemporaryFolder folder = {};
  Examination examination = {};
};

// With an empty `replay`, the history is run first.
Status ExamineTrial(const RunOptions& options, const std::set<std::string>& verbs,
                    const std::string& replay, Examined& examined) {
  ATREST_ASSIGN(examined.folder, driver::TemporaryFolder::Make());
  const std::string store = examined.folder.path() + "/store";
  SavedTrial& saved = examined.saved;
  if (replay.empty()) {
    ATREST_ASSIGN(saved.before, Record(saved.trial, options.servers, store));
  } else {
    env::PosixFileSystem files;
    ATREST_TRY(env::CopyFolder(files, replay + "/store", files, store));
    if (saved.trial.KeepsOlderCopy())
      ATREST_TRY(
          env::CopyFolder(files, replay + "/older", files, examined.folder.path() + "/older"));
  }
  ATREST_ASSIGN(examined.examination, Examine(saved.trial, saved.before, options.servers,
                                              options.tool, verbs, examined.folder.path()));
  return {};
}

Status Save(const RunOptions& options, const Examined& examined, const std::string& to) {
  std::string log;
  for (const Disagreement& each : examined.examination.disagreements)
    log += each.verb + " " + NameOf(each.kind) + ": " + each.what + "\n";
  return SaveTrial(examined.saved, options.servers, log + "\n" + examined.examination.log,
                   examined.folder.path(), to);
}

bool IsError(const Disagreement& disagreement) {
  return disagreement.kind != Disagreement::Kind::kCaution;
}

Status DoPiece(const RunOptions& options, const Piece& piece, TrialResult& result) {
  Examined examined;
  if (piece.replay.empty()) {
    examined.saved.trial =
        MakeTrial(piece.family, piece.seed, options.steps, options.servers, options.ending);
  } else {
    ATREST_ASSIGN(examined.saved, LoadTrial(piece.replay, options.servers, options.requirements));
  }
  const Trial& trial = examined.saved.trial;
  result.name = trial.Name();
  result.group = kFamilyNames[static_cast<int>(trial.family)];
  if (trial.family != Family::kStan)
    result.group += " " + options.servers.releases[trial.LastRelease()].name;
  ATREST_TRY(ExamineTrial(options, options.verbs, piece.replay, examined));
  result.is_killed = trial.IsKilled();
  result.is_damaged = trial.IsDamaged() || trial.HasRunOnDamage();
  result.examination = examined.examination;
  if (std::ranges::none_of(result.examination.disagreements, IsError)) return {};
  result.saved = options.out + "/" + result.name;
  return Save(options, examined, result.saved);
}

Result<std::string> Shrink(const RunOptions& options, const std::string& folder,
                           const Disagreement& wanted) {
  ATREST_ASSIGN(const SavedTrial original,
                LoadTrial(folder, options.servers, options.requirements));
  Examined last;  // The latest candidate with the same disagreement.
  const shrink::Run run = [&](const scenario::Scenario& candidate) -> std::optional<size_t> {
    Examined examined{original};
    examined.saved.trial.scenario = candidate;
    if (runner::Interruption::Signal() != 0 ||
        !ExamineTrial(options, {wanted.verb}, "", examined).ok())
      return std::nullopt;
    const Disagreements& found = examined.examination.disagreements;
    if (std::ranges::find(found, wanted.kind, &Disagreement::kind) == found.end())
      return std::nullopt;
    last = std::move(examined);
    return candidate.steps.size() - 1;
  };
  env::SystemClock clock;
  shrink::Fingerprint failure;
  failure.kind = wanted.verb + " " + NameOf(wanted.kind);
  const shrink::Minimum minimum = shrink::Minimise(
      original.trial.scenario, failure, run, {options.shrink_runs, kShrinkMsMax, &clock}, nullptr);
  if (!minimum.reproduced) return "its history did not show it again; replay " + folder;
  const std::string to = options.out + "/minimal-" + wanted.verb + "-" + NameOf(wanted.kind);
  ATREST_TRY(Save(options, last, to));
  return "shrunk to " + Counted(minimum.scenario.steps.size(), "step") + " in " + to;
}

runner::Jobs JobsFor(const RunOptions& options, size_t pieces) {
  runner::Jobs jobs;
  jobs.jobs = options.jobs;
  jobs.pieces = pieces;
  jobs.piece_ms = kTrialMsMax;
  jobs.is_stopped = [] { return runner::Interruption::Signal() != 0; };
  jobs.is_urgent = jobs.is_stopped;
  return jobs;
}

}  // namespace

Result<std::vector<TrialResult>> RunTrials(const RunOptions& options) {
  // Clusters come first, because they mostly wait.
  std::vector<Piece> pieces;
  for (const auto& [family, count] :
       {std::pair(Family::kCluster, options.clusters), std::pair(Family::kStan, options.stans),
        std::pair(Family::kSingle, options.singles)}) {
    for (uint64_t i = 0; i < count; ++i) pieces.push_back({family, options.seed + i});
  }
  for (const std::string& folder : options.replays) {
    ATREST_ASSIGN(const SavedTrial saved, LoadTrial(folder, options.servers, options.requirements));
    pieces.push_back({saved.trial.family, saved.trial.seed, folder});
  }
  const auto unfinished = [&](size_t piece) {
    const Trial trial{pieces[piece].family, pieces[piece].seed};
    return TrialResult{trial.Name(), kFamilyNames[static_cast<int>(trial.family)]};
  };
  std::map<size_t, TrialResult> done;
  runner::Jobs jobs = JobsFor(options, pieces.size());
  jobs.work = [&](size_t piece) {
    TrialResult result = unfinished(piece);
    result.error = DoPiece(options, pieces[piece], result).message();
    return Encode(result);
  };
  jobs.done = [&](size_t piece, const std::optional<std::string>& answer, const std::string& how) {
    TrialResult& result = done[piece] = answer ? DecodeResult(*answer) : unfinished(piece);
    if (!answer) result.error = "the worker ended: " + how;
    options.print(LinesOf(result));
  };
  ATREST_TRY(runner::DoInJobs(jobs));
  std::vector<TrialResult> results;
  results.reserve(done.size());
  for (auto& [piece, result] : done) results.push_back(std::move(result));
  return results;
}

Status ShrinkDisagreements(const RunOptions& options, const std::vector<TrialResult>& results) {
  // The last trials are preferred, because those of single servers are the quickest.
  std::map<std::string, std::pair<std::string, Disagreement>> by_kind;
  for (const TrialResult& result : results) {
    for (const Disagreement& each : result.examination.disagreements) {
      if (IsError(each) && result.error.empty())
        by_kind[each.verb + " " + NameOf(each.kind)] = {result.saved, each};
    }
  }
  if (by_kind.empty() || options.shrink_runs == 0) return {};
  const auto kind_at = [&](size_t piece) {
    return std::next(by_kind.begin(), static_cast<std::ptrdiff_t>(piece));
  };
  runner::Jobs jobs = JobsFor(options, by_kind.size());
  jobs.work = [&](size_t piece) {
    const auto& [folder, disagreement] = kind_at(piece)->second;
    const auto told = Shrink(options, folder, disagreement);
    return told.ok() ? told.value() : told.status().message();
  };
  jobs.done = [&](size_t piece, const std::optional<std::string>& answer, const std::string& how) {
    options.print(kind_at(piece)->first + ": " + answer.value_or("the worker ended: " + how) +
                  "\n");
  };
  return runner::DoInJobs(jobs);
}

}  // namespace atrest::crosscheck
