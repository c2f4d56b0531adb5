#include "harness/conformance/tasks/compare/pair_cases.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <utility>

#include "harness/base/machine.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/report/console_text.h"
#include "harness/conformance/tasks/compare/tasks.h"
#include "harness/conformance/tasks/fuzz/reduce_failure.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/own_users.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::compare {
namespace {

using verdict::Rule;

// However short the time is, the first round may go on for so much longer.
constexpr int64_t kFirstRoundOvertimeMs = 20'000;
constexpr char kEarlySuffix[] = ".failure";
constexpr int64_t kNanosecondsPerMs = 1'000'000;

std::array<std::string, 2> NamesOfSides(bool has_baseline) {
  return {has_baseline ? "baseline" : "left", has_baseline ? "build" : "right"};
}

std::string WhyUnexamined(const Suspect& suspect) {
  return "it could not be examined" +
         (suspect.doubt.empty() ? std::string(" in the time left") : ": " + suspect.doubt);
}

campaign::Failure FailureOfSuspect(const Suspect& suspect, bool has_baseline) {
  constexpr size_t kValueMax = 80;
  const Difference& difference = suspect.difference;
  const Fault& fault = difference.fault;
  const auto names = NamesOfSides(has_baseline);
  const auto& [field, left, right] = difference.mismatch;
  std::string message = field + " differs (" + names[0] + ": " +
                        report::Shortened(left, kValueMax) + "; " + names[1] + ": " +
                        report::Shortened(right, kValueMax) + ")";
  std::string label = difference.kind;
  if (fault.is_harm) {
    message.insert(0, fault.kind + " on the " + names[fault.side] + ": ");
    label += " (" + fault.kind + " on the " + names[fault.side] + ")";
  }
  for (const policy::Blame& blame : difference.blames) {
    for (const std::string& defect : blame.defects)
      label += " (" + defect.substr(0, defect.find(':')) + ")";
  }
  const bool is_open = suspect.rule == Rule::kUnanswered;
  if (is_open) message += ", and " + WhyUnexamined(suspect);
  const shrink::Fingerprint fingerprint{
      .kind = verdict::NameOf(is_open ? verdict::Kind::kUndecided : verdict::Kind::kFail),
      .oracle = verdict::Oracle::kReference,
      .requirement = "",
      .about = difference.kind};
  auto failure = campaign::Failure::Of(fingerprint, suspect.rule, message, suspect.seed);
  failure.about = difference.kind;  // --accept-difference needs all of it.
  failure.step = difference.step;
  failure.recurrence = suspect.recurrence;
  failure.difference = {.cause = CauseOf(difference),
                        .fault = fault.kind,
                        .is_harm = fault.is_harm,
                        .is_of_round = suspect.is_dense,
                        .label = label,
                        .suspect = PackedJson(suspect)};
  return failure;
}

std::string AttemptsText(const Suspect& suspect, bool has_baseline) {
  verdict::Recurrence counts = suspect.recurrence;
  if (!counts.is_race() && suspect.rule != Rule::kUnanswered) return "";
  if (has_baseline || counts.baseline_attempts == 0) return policy::CountsText(counts);
  const std::string other = ", and in " + std::to_string(counts.baseline_seen) + " of " +
                            std::to_string(counts.baseline_attempts) + " on the other server";
  counts.baseline_attempts = 0;
  return policy::CountsText(counts) + other;
}

campaign::Reduced::Lines LinesOfSuspect(const Suspect& suspect, bool has_baseline) {
  const Difference& difference = suspect.difference;
  const auto names = NamesOfSides(has_baseline);
  campaign::Reduced::Lines lines = {
      {"differs", difference.mismatch.field + ", in step " + std::to_string(difference.step + 1)},
      {names[0], difference.mismatch.left},
      {names[1], difference.mismatch.right}};
  for (size_t side = 0; side < names.size(); ++side) {
    const policy::Blame& blame = difference.blames[side];
    if (!blame.finding.empty())
      lines.emplace_back("wrong", "the " + names[side] + ": " + blame.finding);
    for (const std::string& defect : blame.defects) lines.emplace_back("defect", defect);
  }
  lines.emplace_back("attempts", AttemptsText(suspect, has_baseline));
  if (suspect.rule == Rule::kUnanswered)
    lines.emplace_back("note", "This may be a failure, but " + WhyUnexamined(suspect) + ".");
  if (suspect.counts() && difference.blames[0].finding.empty() &&
      difference.blames[1].finding.empty()) {
    lines.emplace_back("hint",
                       "If you intend this, add --accept-difference '" + difference.kind + "'.");
  }
  return lines;
}

// The tally of the whole case has the failure too, so an error here loses nothing by itself.
void LeaveEarly(const campaign::Failure& failure, const std::string& folder) {
  env::PosixFileSystem files;
  campaign::Tally one;
  one.Note(failure);
  const std::string stem =
      folder + "/" + std::to_string(failure.seed) + "-" + std::to_string(failure.difference.number);
  if (env::WriteWhole(files, stem, AsBytes(one.Packed())).ok())
    (void)files.Rename(stem, stem + kEarlySuffix);
}

Suspect SuspectOfFailure(const campaign::Failure& failure) {
  return UnpackedJson(failure.difference.suspect).get<Suspect>();
}

}  // namespace

PairCases::PairCases(const Plan& plan, Found found)
    : plan_(plan), pair_(plan.pair), found_(std::move(found)) {
  pair_.left.options.directory = pair_.right.options.directory = "";
  // A round was saved for its difference, which counts between any two releases.
  lessons_.knows_blocks = !plan.options.capabilities.contains(scenario::kNeedsJetstream) ||
                          (plan.saved && plan.saved->is_dense);
  if (lessons_.knows_blocks) kinship_ = {.has_baseline = plan.has_baseline};
}

Result<Bench> PairCases::BenchFor(const Pair& pair) const {
  if (!kinship_) {
    ATREST_ASSIGN(const auto left, pair.left.make(pair.left.options));
    ATREST_ASSIGN(const auto right, pair.right.make(pair.right.options));
    kinship_ = {.has_baseline = plan_.has_baseline,
                .is_same_release = generate::ReleaseIn(left->Info().version) ==
                                   generate::ReleaseIn(right->Info().version)};
  }
  return Bench{pair, *kinship_, plan_.jobs};
}

std::unique_ptr<campaign::JobsOutcome> PairCases::RunCases(const campaign::JobOptions& jobs,
                                                           const campaign::Watch& watch) {
  env::SystemClock clock;
  jobs_ = jobs;
  began_ns_ = clock.NowNs();
  const auto folder = driver::TemporaryFolder::Make();
  if (!folder.ok()) {
    auto outcome = std::make_unique<campaign::JobsOutcome>();
    outcome->failed = folder.status();
    return outcome;
  }
  early_folder_ = folder.value().path();
  std::map<std::string, campaign::Failure> early;
  auto outcome = campaign::RunJobs(*this, jobs, clock, [&](const campaign::JobsOutcome& now) {
    TakeEarlyFailures(early);
    if (watch) watch(now);
  });
  for (size_t i = 0; i < outcome->tally.failure_count(); ++i) {
    const campaign::Failure& failure = outcome->tally.failure(i);
    if (failure.blames_target()) early.erase(failure.difference.cause);
  }
  for (const auto& [cause, failure] : early) outcome->tally.Note(failure);
  return outcome;
}

void PairCases::TakeEarlyFailures(std::map<std::string, campaign::Failure>& by_cause) const {
  env::PosixFileSystem files;
  const auto names = env::ListFiles(files, early_folder_);
  if (!names.ok()) return;
  for (const std::string& name : names.value()) {
    if (!name.ends_with(kEarlySuffix)) continue;
    const std::string path = early_folder_ + "/" + name;
    const auto packed = env::ReadWhole(files, path, UINT32_MAX);
    if (!packed.ok() || !files.RemoveAll(path).ok()) continue;
    campaign::Tally one;
    one.AddPacked(std::string(AsText(packed.value())));
    const campaign::Failure& failure = one.failure(0);
    if (by_cause.emplace(failure.difference.cause, failure).second && found_)
      found_(failure, *this);
  }
}

std::unique_ptr<campaign::JobsOutcome> PairCases::RunRounds(campaign::JobOptions jobs,
                                                            uint64_t histories,
                                                            const campaign::Watch& watch) {
  histories_ = histories;
  // A round keeps a core busy for a long time, so more of them would only all end later.
  jobs.jobs_with_parts = std::exchange(jobs.jobs, std::min<uint64_t>(jobs.jobs, Processors() + 1));
  jobs.cases = (histories + kHistoriesPerRound - 1) / kHistoriesPerRound * jobs.shards;
  return RunCases(jobs, watch);
}

uint64_t PairCases::HistoriesOfRound(uint64_t seed) const {
  const uint64_t before = (seed - campaign::SeedOf(jobs_, 0)) / jobs_.shards * kHistoriesPerRound;
  return histories_ == 0 ? 0 : std::min(histories_ - before, kHistoriesPerRound);
}

Status PairCases::Run(uint64_t seed, campaign::Tally& tally) const {
  const auto is_late = [&](int64_t overtime_ms) {
    const int64_t spent_ms = (env::SystemClock().NowNs() - began_ns_) / kNanosecondsPerMs;
    return jobs_.time_ms > 0 && spent_ms >= jobs_.time_ms + overtime_ms;
  };
  const uint64_t own_seed = plan_.saved ? plan_.saved->seed : seed;
  // The files of one seed are numbered within their folders.
  std::map<bool, std::map<std::pair<std::string, Rule>, size_t>> numbers;
  const auto decided = [&](const Suspect& suspect) {
    campaign::Failure failure = FailureOfSuspect(suspect, plan_.has_baseline);
    failure.attempts = AttemptsToRepeat(suspect);
    if (suspect.seed != own_seed) return tally.Note(failure);
    auto& in_folder = numbers[failure.fails_run()];
    const auto [entry, is_first] =
        in_folder.emplace(std::pair(failure.difference.cause, failure.rule), in_folder.size() + 1);
    failure.difference.number = entry->second;
    tally.Note(failure);
    if (is_first && failure.blames_target()) LeaveEarly(failure, early_folder_);
  };
  PairCase one{
      .seed = own_seed,
      .histories = HistoriesOfRound(seed),
      .options = plan_.options,
      .first_pair = plan_.pair,
      .attempts = std::max(plan_.attempts, plan_.saved ? plan_.saved->scenario.attempts : 1),
      .overtime_ms = seed == campaign::SeedOf(jobs_, 0) ? kFirstRoundOvertimeMs : 0,
      .is_late = is_late,
      .decided = decided};
  if (one.histories == 0) {
    const generate::Property* property = plan_.properties[seed % plan_.properties.size()];
    one.given = plan_.saved ? *plan_.saved : MakeCase(seed, plan_.options, property);
  }
  ATREST_ASSIGN(const Bench bench, BenchFor(pair_));
  ATREST_ASSIGN(campaign::Compared compared, Perform(one, bench, lessons_));
  if (!plan_.is_verbose) compared.trace.clear();
  tally.compared.Add(compared);
  return {};
}

Status PairCases::NoteLost(uint64_t /*seed*/, const std::string& how,
                           campaign::Tally& /*tally*/) const {
  return {Code::kIo, "a job of the comparison failed: " + how};
}

size_t PairCases::AttemptsToRepeat(const Suspect& suspect) const {
  const bool may_be_rare = suspect.gravity != policy::Gravity::kAnswer;
  return plan_.is_deterministic ? 1 : policy::AttemptsToRepeat(may_be_rare, suspect.recurrence);
}

std::string PairCases::FileOf(const campaign::Failure& failure,
                              const campaign::ReduceOptions& options) const {
  const char* folder = !failure.fails_run() ? "/accepted" : plan_.has_baseline ? "/new" : "";
  const size_t number = failure.difference.number;
  return options.directory + folder + (failure.difference.is_of_round ? "/round-" : "/seed-") +
         std::to_string(failure.seed) + (number > 1 ? "-" + std::to_string(number) : "") + ".json";
}

Result<campaign::Reduced> PairCases::Save(const campaign::Failure& failure,
                                          const campaign::ReduceOptions& options,
                                          env::FileSystem& files) const {
  return Save(SuspectOfFailure(failure), FileOf(failure, options), files);
}

Result<campaign::Reduced> PairCases::Save(const Suspect& suspect, const std::string& file,
                                          env::FileSystem& files) const {
  ATREST_ASSIGN(Case one, LoadCase("a difference", suspect.case_text, pair_.suite.requirements()));
  one.shows = SymptomOf(suspect.difference, plan_.has_baseline);
  one.scenario.attempts = AttemptsToRepeat(suspect);
  ATREST_TRY(files.MakeDirectories(std::filesystem::path(file).parent_path()));
  ATREST_TRY(env::WriteWhole(files, file, AsBytes(PrintCase(one))));
  campaign::Reduced saved;
  saved.reproduced = suspect.has_recurred;
  saved.file = file;
  saved.steps = one.scenario.steps.size();
  saved.step_lines = campaign::StepLines(one.scenario);
  saved.expected = suspect.difference.mismatch.left;
  saved.seen = suspect.difference.mismatch.right;
  saved.lines = LinesOfSuspect(suspect, plan_.has_baseline);
  return saved;
}

// A smaller case must show the difference again, and be decided alike. The model may know too
// little about it to repeat its objection.
Status PairCases::Reduce(const campaign::Failure& failure, const campaign::ReduceOptions& options,
                         env::FileSystem& files, env::Clock& clock,
                         campaign::Reduced& reduced) const {
  const Suspect found = SuspectOfFailure(failure);
  ATREST_ASSIGN(reduced, Save(found, FileOf(failure, options), files));
  ATREST_ASSIGN(const Case one,
                LoadCase("a difference", found.case_text, pair_.suite.requirements()));
  // The last quarter of the time is for settling the results.
  const shrink::Limits limits{
      .executions_max = options.executions_max,
      .time_ms = options.time_ms / 4 * 3,
      .clock = &clock,
      .confirm_of = found.recurrence.is_race() ? campaign::kTriesOfRace : 1};
  const int64_t until_ns = clock.NowNs() + limits.time_ms * kNanosecondsPerMs;
  Pair limited = pair_;
  limited.is_over = [&] { return clock.NowNs() >= until_ns; };
  ATREST_ASSIGN(Bench bench, BenchFor(pair_));
  bench.kinship.has_same_blocks = found.has_same_blocks;
  for (Suspect& smaller : ShrunkCases(found, one, limited, limits)) {
    smaller.gravity = GravityOf(smaller, plan_.has_baseline);
    ATREST_ASSIGN(const Settled settled, Settle(smaller, nullptr, bench));
    const Suspect& it = settled.suspect;
    if (!it.has_recurred || !(found.counts() ? it.counts() : it.rule == found.rule)) continue;
    ATREST_ASSIGN(reduced, Save(it, reduced.file, files));
    break;
  }
  return {};
}

Result<generate::GenerateOptions> CommonOptions(const Target& left, const Target& right,
                                                size_t steps) {
  ATREST_ASSIGN(const auto of_left, left.make(left.options));
  ATREST_ASSIGN(const auto of_right, right.make(right.options));
  const driver::TargetInfo one = of_left->Info();
  const driver::TargetInfo other = of_right->Info();
  const auto has = [](const driver::TargetInfo& info, const std::string& capability) {
    return std::ranges::contains(info.capabilities, capability);
  };
  if (has(one, scenario::kNeedsJetstream) != has(other, scenario::kNeedsJetstream))
    return Status(Code::kInvalid, "a JetStream server can be compared only with another one");
  generate::GenerateOptions options{steps, {}};
  for (const std::string& name : one.capabilities) {
    if (has(other, name)) options.capabilities.insert(name);
  }
  options.history.server =
      std::min(generate::ReleaseIn(one.version), generate::ReleaseIn(other.version));
  for (const driver::TargetInfo* info : {&one, &other}) {
    if (info->lacks.contains(verdict::kOwnAccounts))
      options.history.features.erase(generate::Feature::kAccounts);
    if (info->lacks.contains(verdict::kMqttLogin))
      options.history.features.erase(generate::Feature::kMqtt);
  }
  return options;
}

}  // namespace atrest::compare
