#include "harness/conformance/tasks/compare/findings.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/tasks/fuzz/reduce_failure.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::compare {
namespace {

using policy::Gravity;
using verdict::Rule;

std::string KindOfDivergence(const Divergence& suspect) {
  const Fault& fault = suspect.difference.fault;
  return fault.kind.empty() ? suspect.difference.kind
                            : fault.kind + " of side " + std::to_string(fault.side);
}

}  // namespace

std::string KeyOf(const Divergence& suspect) {
  const bool is_result = suspect.is_end && !suspect.is_dense;
  return is_result ? "seed " + std::to_string(suspect.seed) : KindOfDivergence(suspect);
}

Result<const Divergence*> Findings::Add(Divergence divergence) {
  const auto same = std::ranges::find_if(all_, [&](const Divergence& it) {
    return (it.counts() ? divergence.counts() : it.rule == divergence.rule) &&
           KeyOf(it) == KeyOf(divergence);
  });
  if (same != all_.end()) {
    ++same->count;
    return nullptr;
  }
  ATREST_TRY(Save(all_.emplace_back(std::move(divergence))));
  return &all_.back();
}

Divergence* Findings::FailureLike(const Divergence& suspect) {
  const std::string key = KeyOf(suspect);
  const auto same = std::ranges::find_if(
      all_, [&](const Divergence& it) { return it.counts() && KeyOf(it) == key; });
  return same == all_.end() ? nullptr : &*same;
}

size_t Findings::CountFailures() const {
  return static_cast<size_t>(std::ranges::count_if(all_, &Divergence::counts));
}

Status Findings::Save(Divergence& divergence) {
  ATREST_ASSIGN(Case one,
                LoadCase("a difference", divergence.case_text, pair_.suite.requirements()));
  divergence.steps = campaign::StepLines(one.scenario);
  const bool may_be_rare = divergence.gravity != Gravity::kAnswer;
  divergence.attempts =
      plan_.is_deterministic ? 1 : policy::AttemptsToRepeat(may_be_rare, divergence.recurrence);
  if (plan_.keep.empty()) return {};
  one.shows = divergence.shows;
  one.scenario.attempts = divergence.attempts;
  std::string folder = plan_.keep;
  if (!divergence.counts() && divergence.rule != Rule::kUnanswered) {
    folder += "/accepted";
  } else if (plan_.has_baseline) {
    folder += "/new";
  }
  if (divergence.file.empty()) {
    const std::string stem =
        folder + (divergence.is_dense ? "/round-" : "/seed-") + std::to_string(divergence.seed);
    const int number = ++saved_[stem];
    divergence.file = stem + (number > 1 ? "-" + std::to_string(number) : "") + ".json";
  }
  env::PosixFileSystem files;
  ATREST_TRY(files.MakeDirectories(folder));
  return env::WriteWhole(files, divergence.file, AsBytes(PrintCase(one)));
}

void Findings::BeginShrinking(int64_t limit_ms, policy::Kinship kinship) {
  kinship_ = kinship;
  for (Divergence& it : all_) {
    if (it.counts()) reductions_.push_back({&it});
  }
  for (Divergence& it : all_) {
    if (it.rule == Rule::kImprovement) reductions_.push_back({&it});
  }
  const auto turns = static_cast<int64_t>((reductions_.size() + plan_.jobs - 1) / plan_.jobs);
  // The last quarter of the time is for examining the results.
  if (limit_ms > 0 && turns > 0) search_ms_ = std::max<int64_t>(1, 3 * limit_ms / (4 * turns));
}

Task Findings::Search(Reduction& reduction) {
  const auto search = [this, found = reduction.divergence] {
    env::SystemClock clock;
    const int64_t until_ns = clock.NowNs() + search_ms_ * 1'000'000;
    Pair pair = pair_;
    if (search_ms_ > 0) pair.is_over = [&] { return clock.NowNs() >= until_ns; };
    const auto one = LoadCase("a difference", found->case_text, pair.suite.requirements());
    const shrink::Limits limits{
        .executions_max = plan_.shrink_runs,
        .time_ms = search_ms_,
        .clock = search_ms_ > 0 ? &clock : nullptr,
        .confirm_of = found->recurrence.is_race() ? campaign::kTriesOfRace : 1};
    return one.ok() ? ShrunkCases(*found, one.value(), pair, limits) : std::vector<Divergence>();
  };
  return TaskOf(search, [this, &reduction](std::vector<Divergence> cases) {
    reduction.cases = std::move(cases);
    Advance(reduction);
  });
}

// A smaller case must show the difference again, and be decided alike. The model may know too
// little about it to repeat its objection.
void Findings::Advance(Reduction& reduction) {
  Divergence& found = *reduction.divergence;
  if (reduction.examination) {
    Divergence smaller = reduction.examination->Outcome();
    reduction.examination.reset();
    if (smaller.has_recurred && (found.counts() ? smaller.counts() : smaller.rule == found.rule)) {
      smaller.count = found.count;
      smaller.file = found.file;
      found = std::move(smaller);
      reduction.cases.clear();
    }
  }
  if (reduction.cases.empty()) return void(++shrunk_);
  reduction.examination.emplace(std::move(reduction.cases.front()), nullptr,
                                /*needs_others=*/false, pair_, kinship_);
  reduction.cases.erase(reduction.cases.begin());
}

std::optional<Task> Findings::NextShrinkingTask() {
  for (Reduction& reduction : reductions_) {
    while (reduction.examination && reduction.examination->IsOver()) Advance(reduction);
    if (!reduction.examination) continue;
    if (auto task = reduction.examination->Next()) return task;
  }
  for (Reduction& reduction : reductions_) {
    if (!std::exchange(reduction.is_begun, true)) return Search(reduction);
  }
  return std::nullopt;
}

Result<std::vector<Divergence>> Findings::Conclude() {
  for (Reduction& reduction : reductions_) {
    if (reduction.examination && reduction.examination->IsOver()) Advance(reduction);
    ATREST_TRY(Save(*reduction.divergence));
  }
  std::vector<Divergence> kept(all_.begin(), all_.end());
  // The order does not depend on which job was the first.
  std::ranges::stable_sort(kept, {}, [](const Divergence& it) {
    return std::tuple(!it.counts(), it.rule != Rule::kUnanswered, it.rule,
                      !it.difference.fault.is_harm, it.recurrence.is_race(), it.steps.size(),
                      it.seed);
  });
  std::set<std::pair<Rule, std::string>> seen;
  std::erase_if(kept, [&](const Divergence& it) {
    return !seen.emplace(it.counts() ? Rule::kNew : it.rule, KindOfDivergence(it)).second;
  });
  return kept;
}

}  // namespace atrest::compare
