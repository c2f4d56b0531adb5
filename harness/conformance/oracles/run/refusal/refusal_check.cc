#include "harness/conformance/oracles/run/refusal/refusal_check.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/oracles/run/refusal/file_sweep.h"
#include "harness/conformance/oracles/run/refusal/refusal_trial.h"
#include "harness/conformance/oracles/stan/stored_channels.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "harness/scenario/verdict/identity.h"
#include "harness/scenario/verdict/known_race.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

constexpr size_t kEpisodesMax = 8;

bool IsOnWholeTarget(const scenario::Step& step) { return step.node.empty() || step.node == "all"; }

// A rollback is no damage: the server cannot tell it from its own earlier state.
bool PutsFilesBack(const scenario::Action& action) {
  const auto* tamper = scenario::As<scenario::Tamper>(action);
  return scenario::Is<scenario::UseGolden>(action) ||
         (tamper != nullptr && std::ranges::any_of(tamper->operations, [](const auto& operation) {
            return std::holds_alternative<scenario::RestoreCopy>(operation);
          }));
}

// NATS Streaming looks up every sequence below that of a forged record, which can take hours.
bool HasDistantSequence(const StoreImage& image) {
  constexpr uint64_t kGapMax = 1'000'000;
  return std::ranges::any_of(judge::ChannelsIn(image.files), [](const auto& channel) {
    const std::set<uint64_t>& listed = channel.second.listed;
    return !listed.empty() && *listed.rbegin() - *listed.begin() > listed.size() + kGapMax;
  });
}

bool IsStartedOrDone(const verdict::Observation& seen) {
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  return started != nullptr ? started->ok : !std::holds_alternative<verdict::Crashed>(seen.outcome);
}

bool CitesRefusalRule(const scenario::Scenario& scenario) {
  return std::ranges::contains(scenario.requirements, kRefusalRequirement);
}

// The damage of a variant on old stores is undone in its original.
bool MayUndo(const scenario::Scenario& scenario) { return !suite::IsOldVariant(scenario.id); }

}  // namespace

RefusalCheck::RefusalCheck(const scenario::Scenario& scenario, bool may_sweep)
    : is_cited_(CitesRefusalRule(scenario) && MayUndo(scenario)) {
  const bool tampers = std::ranges::any_of(scenario.steps, [](const scenario::Step& step) {
    return scenario::Is<scenario::Tamper>(step.action);
  });
  // Each start of a cluster takes seconds.
  if (!is_cited_ && (!tampers || scenario.cluster || !MayUndo(scenario))) return;
  performed_ = scenario;
  for (size_t i = 0; i < scenario.steps.size() && !tampers && may_sweep; ++i) {
    if (scenario::Is<scenario::Start>(scenario.steps[i].action)) swept_start_ = i;
  }
  if (swept_start_ && scenario::HasNeeded(scenario, scenario::kOwnFormat)) writes_.emplace();
}

std::optional<StoreImage> RefusalCheck::FilesOf(driver::Driver& driver) {
  if (!scenario::DatabaseAmong(driver.Info().capabilities).empty()) {
    why_unchecked_ = "an SQL store has no files of its own";
    return std::nullopt;
  }
  auto image = ReadStoreImage(driver.files(), driver.directory());
  if (image.ok() && !image.value().files.empty()) return std::move(image).value();
  why_unchecked_ = image.ok() || image.status().code() == Code::kNotFound
                       ? "the target has no files in the directory that it was given"
                       : image.status().message();
  return std::nullopt;
}

Status RefusalCheck::Before(size_t index, driver::Driver& driver) {
  if (!performed_ || runs_ || episodes_.size() == kEpisodesMax) return {};
  const scenario::Step& step = performed_->steps[index];
  if (!intact_ && (scenario::Is<scenario::Tamper>(step.action) || index == swept_start_))
    intact_ = FilesOf(driver);
  if (!intact_ || !scenario::Is<scenario::Start>(step.action)) return {};
  Episode episode{index, *std::exchange(intact_, std::nullopt), std::nullopt};
  if (!IsOnWholeTarget(step)) return {};
  if (index != swept_start_) {
    auto damaged = ReadStoreImage(driver.files(), driver.directory());
    if (!damaged.ok() || (damaged.value().files == episode.intact.files &&
                          damaged.value().directories == episode.intact.directories))
      return {};
    episode.damaged = std::move(damaged).value();
  }
  episodes_.push_back(std::move(episode));
  return {};
}

Status RefusalCheck::After(size_t index, const scenario::Step& step,
                           const std::vector<verdict::Observation>& seen, driver::Driver& driver) {
  if (!performed_) return {};
  if (writes_ && index < swept_start_) NoteWriteStarts(seen.front(), driver, *writes_);
  performed_->steps[index] = step;  // A target with an opaque format may have got another.
  const bool is_done = std::ranges::any_of(seen, IsStartedOrDone);
  steps_done_ = index + 1;
  if (PutsFilesBack(step.action)) intact_.reset();
  if (scenario::Is<scenario::Start>(step.action) && is_done) runs_ = true;
  if (IsOnWholeTarget(step) &&
      (!is_done || scenario::Is<scenario::Stop, scenario::Kill>(step.action)))
    runs_ = false;
  return {};
}

Status RefusalCheck::Examine(const ExperimentSetup& setup, const Episode& episode,
                             ExperimentResult& result) {
  RefusalTrial trial(setup, episode.start, episode.intact);
  if (is_cited_) ATREST_TRY(trial.CheckServes());
  Status tried;
  if (episode.damaged) {
    ATREST_TRY(trial.Try(*episode.damaged));
  } else {
    // A target that hangs would cost its time limit for each file, so an error ends the sweep.
    for (const SweptFile& damage :
         writes_ ? SweepOfWrites(episode.intact, *writes_) : SweepOfFiles(episode.intact)) {
      const bool judges_answers = writes_ && damage.damage == SweptFile::Damage::kFlip;
      tried = trial.Try(WithSweptFile(episode.intact, damage), judges_answers);
      if (!tried.ok()) break;
    }
  }
  ATREST_ASSIGN(auto findings, trial.Conclude());
  // Several places in one file often have the same effect.
  const auto first = static_cast<std::ptrdiff_t>(result.findings.size());
  for (verdict::Finding& finding : findings) {
    const auto is_same = [&](const verdict::Finding& other) { return IsSameHarm(other, finding); };
    if (!writes_ || std::none_of(result.findings.begin() + first, result.findings.end(), is_same))
      result.findings.push_back(std::move(finding));
  }
  return tried;
}

void RefusalCheck::Conclude(driver::Driver& finished, const driver::DriverFactory& make_driver,
                            const verdict::Verdict& verdict, ExperimentResult& result) {
  using verdict::Kind;
  const bool was_answered = verdict::IsPass(verdict) || verdict.kind == Kind::kFail ||
                            verdict.kind == Kind::kCrashed || verdict.kind == Kind::kDisputed;
  if (!performed_ || !was_answered) return;
  // Hooks start every instance on the same port.
  if (runs_ && !episodes_.empty() && !performed_->cluster) (void)finished.Kill();
  if (episodes_.empty() && is_cited_)
    NoteNoEvidence(kRefusalRequirement, {Code::kUnsupported, why_unchecked_}, result);
  for (const Episode& episode : episodes_) {
    if (episode.start >= steps_done_) continue;
    if (!is_cited_ && episode.damaged && HasDistantSequence(*episode.damaged)) {
      result.unchecked.emplace_back(
          "The damage was not undone, because a forged sequence puts a whole read out of reach.");
      continue;
    }
    const Status examined = Examine({*performed_, finished, make_driver}, episode, result);
    const bool hangs = examined.code() == Code::kTimeout;
    if (hangs || (!examined.ok() && is_cited_))
      NoteNoEvidence(kRefusalRequirement, examined, result);
  }
}

}  // namespace atrest::runner
