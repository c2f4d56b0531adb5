#include "harness/conformance/oracles/run/opaque/trial_target.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include "harness/conformance/oracles/disk/canary_check.h"
#include "harness/drivers/process/interruption.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/sql.h"
#include "harness/stores/content_digest.h"
#include "reference/base/assign.h"
#include "reference/base/random.h"

namespace atrest::runner {
namespace {

// A timeout is not repeated as that of a scenario is, so the first wait is already long.
constexpr int kTrialPatience = 3;

Status CannotCheck(std::string why) { return {Code::kUnsupported, std::move(why)}; }

bool IsRepeatable(const scenario::Step& step) {
  return step.node.size() <= 1 &&
         scenario::Is<scenario::Elect, scenario::Start, scenario::Stop, scenario::Kill,
                      scenario::Publish, scenario::Wait, scenario::MakeStream>(step.action);
}

// `unique` numbers the blocks if they must all differ, and is null otherwise.
std::string BlocksFor(const std::string& words, uint64_t* unique) {
  std::string payload;
  std::istringstream stream(words);
  Bytes block(kTrialBlockBytes);
  for (std::string word; stream >> word;) {
    const uint64_t seed = disktruth::ContentDigest(AsBytes(word));
    Random(unique == nullptr ? seed : Random(seed + ++*unique).Next()).Fill(block);
    payload += AsText(block);
  }
  return payload;
}

bool HasSucceeded(const scenario::Action& action, const verdict::Outcome& outcome) {
  if (const auto* started = std::get_if<verdict::Started>(&outcome)) return started->ok;
  if (const auto* answered = std::get_if<verdict::Answered>(&outcome))
    return answered->error.empty();
  if (const auto* published = std::get_if<verdict::Published>(&outcome))
    return published->acked == std::get<scenario::Publish>(action).payloads.size();
  return std::holds_alternative<verdict::Done>(outcome);
}

Result<verdict::Observation> DoTrialStep(driver::Driver& driver, const scenario::Step& step,
                                         const TrialPlan& plan) {
  if (step.node.empty()) return driver::Do(driver, step.action, plan.keys);
  ATREST_ASSIGN(auto seen, driver.ActOn({step.node}, step.action, plan.keys));
  return std::move(seen.front());
}

Status CheckNotInterrupted() {
  return Interruption::Signal() == 0 ? Status() : CannotCheck("the run was ended early");
}

}  // namespace

bool HasComplaint(const verdict::Observation& seen) {
  return std::ranges::any_of(seen.log, [](const verdict::LogLine& line) {
    return line.level == "WRN" || line.level == "ERR" || line.level == "FTL";
  });
}

std::vector<std::string> TrialPlan::Payloads(size_t first_step) const {
  std::vector<std::string> payloads;
  for (size_t i = first_step; i < steps.size(); ++i) {
    const auto* publish = scenario::As<scenario::Publish>(steps[i].action);
    if (publish != nullptr && publish->channel != scenario::kBacklogChannel)
      payloads.insert(payloads.end(), publish->payloads.begin(), publish->payloads.end());
  }
  return payloads;
}

std::vector<uint64_t> TrialPlan::Digests(size_t first_step) const {
  std::vector<uint64_t> digests;
  for (const std::string& payload : Payloads(first_step)) digests.push_back(PayloadDigest(payload));
  return digests;
}

const scenario::Settings& TrialPlan::FirstSettings() const {
  return std::get<scenario::Start>(steps.front().action).settings;
}

Result<TrialPlan> PlanTrial(const scenario::Scenario& scenario, TrialVariant variant) {
  TrialPlan plan;
  plan.seed = 100 + (variant.has_other_keys ? 1 : 0) + (variant.has_other_payloads ? 2 : 0);
  plan.keys = scenario.keys;
  for (auto& [name, key] : plan.keys) {
    if (variant.has_other_keys) key = disktruth::MakeCanary(disktruth::ContentDigest(AsBytes(key)));
  }
  uint64_t blocks = 0;
  size_t needed = 0;
  bool has_published = false;
  for (scenario::Step step : scenario.steps) {
    if (scenario::Is<scenario::Read>(step.action)) continue;
    if (!IsRepeatable(step)) return CannotCheck("it cannot repeat " + Describe(step.action));
    auto* publish = std::get_if<scenario::Publish>(&step.action);
    if (publish != nullptr && publish->channel != scenario::kBacklogChannel) {
      for (std::string& payload : publish->payloads)
        payload = BlocksFor(payload, variant.has_other_payloads ? &blocks : nullptr);
      plan.read.channel = publish->channel;
      has_published = true;
    }
    if (scenario::Is<scenario::Stop, scenario::Kill>(step.action) && step.node.empty() &&
        std::exchange(has_published, false))
      needed = plan.steps.size() + 1;
    plan.steps.push_back(std::move(step));
  }
  plan.steps.resize(needed);
  if (needed == 0 || has_published || !scenario::Is<scenario::Start>(plan.steps.front().action))
    return CannotCheck("the scenario must start the target, publish, and stop or kill it");
  return plan;
}

Status TrialTarget::MakeDriver() {
  if (driver_) return {};
  driver::DriverOptions options;
  options.seed = plan_.seed;
  options.patience = kTrialPatience;
  ATREST_ASSIGN(driver_, setup_.make_driver(options));
  if (const auto trouble = driver_->Trouble()) {
    const bool is_late = std::holds_alternative<verdict::TimedOut>(trouble->outcome);
    return {is_late ? Code::kTimeout : Code::kUnsupported,
            "a second instance of the target did not get ready"};
  }
  if (setup_.scenario.cluster) ATREST_TRY(driver_->MakeNodes(*setup_.scenario.cluster));
  ATREST_ASSIGN(const StoreImage present, Files());
  if (present.files.empty()) return {};
  Discard();
  return CannotCheck("the target has no second, empty store");
}

Result<StoreImage> TrialTarget::Files() {
  return ReadStoreImage(driver_->files(), driver_->directory());
}

Result<StoreImage> TrialTarget::Play(const std::function<Status(size_t)>& after) {
  ATREST_TRY(MakeDriver());
  for (size_t i = 0; i < plan_.steps.size(); ++i) {
    ATREST_TRY(CheckNotInterrupted());
    const scenario::Action& action = plan_.steps[i].action;
    ATREST_ASSIGN(const auto seen, DoTrialStep(*driver_, plan_.steps[i], plan_));
    ATREST_TRY(CheckAnswered(action, seen.outcome));
    if (const auto* crashed = std::get_if<verdict::Crashed>(&seen.outcome))
      return Status(Code::kIo, "a second instance of the target ended by itself: " + crashed->how);
    if (!HasSucceeded(action, seen.outcome))
      return CannotCheck("a second instance of the target did not do the step: " +
                         Describe(action));
    ATREST_TRY(after(i));
  }
  ATREST_ASSIGN(StoreImage image, Files());
  if (image.files.empty())
    return CannotCheck("the target has no files in the directory that it was given");
  return image;
}

Result<driver::Driver*> TrialTarget::Load(const StoreImage& image, const Alteration& alteration) {
  ATREST_TRY(CheckNotInterrupted());
  ATREST_TRY(MakeDriver());
  ATREST_TRY(WriteStoreImage(image, alteration, driver_->files(), driver_->directory()));
  return driver_.get();
}

Result<TrialAnswer> TrialTarget::Serve(const StoreImage& image, const Alteration& alteration,
                                       const scenario::Settings& settings) {
  ATREST_TRY(Load(image, alteration).status());
  ATREST_ASSIGN(verdict::Observation seen, driver_->Start(settings, plan_.keys));
  ATREST_TRY(CheckAnswered(scenario::Start{settings}, seen.outcome));
  const bool has_warned = HasComplaint(seen);
  if (const auto* started = std::get_if<verdict::Started>(&seen.outcome)) {
    if (!started->ok) return TrialAnswer{ServedOf(seen.outcome), true};
    ATREST_ASSIGN(seen, driver_->Read(plan_.read));
    ATREST_TRY(CheckAnswered(plan_.read, seen.outcome));
  }
  TrialAnswer answer{ServedOf(seen.outcome)};
  answer.has_complained = has_warned || HasComplaint(seen) || !answer.served.error.empty();
  if (std::holds_alternative<verdict::Read>(seen.outcome)) {
    ATREST_ASSIGN(seen, driver_->Stop());
    ATREST_TRY(CheckAnswered(scenario::Stop{}, seen.outcome));
  }
  if (std::holds_alternative<verdict::Crashed>(seen.outcome)) Discard();
  return answer;
}

Result<Served> TrialTarget::CheckServes(const StoreImage& image,
                                        const scenario::Settings& settings) {
  ATREST_ASSIGN(const TrialAnswer answer, Serve(image, {}, settings));
  if (answer.served.digests == plan_.Digests()) return answer.served;
  return CannotCheck("the target does not deliver its messages from an intact copy of its files");
}

size_t AlterationBudget(const ExperimentSetup& setup, const StoreImage& image) {
  constexpr size_t kCopiedBytesMax = size_t{1} << 30;
  // In a known format, the disk oracle has already decrypted each file with the expected key.
  constexpr size_t kKnownFormatMax = 6;
  if (setup.finished.Info().observables().knows_layout) return kKnownFormatMax;
  return std::clamp<size_t>(kCopiedBytesMax / (image.TotalBytes() + 1), 12,
                            setup.scenario.cluster ? 36 : 96);
}

ExperimentResult RunIfCited(
    std::string_view requirement, const ExperimentSetup& setup,
    const std::function<Result<std::vector<verdict::Finding>>(const ExperimentSetup&)>& find) {
  if (!std::ranges::contains(setup.scenario.requirements, requirement)) return {};
  auto findings = scenario::DatabaseAmong(setup.finished.Info().capabilities).empty()
                      ? find(setup)
                      : CannotCheck("an SQL store has no files of its own");
  ExperimentResult result;
  if (findings.ok()) {
    result.findings = std::move(findings).value();
  } else {
    NoteNoEvidence(requirement, findings.status(), result);
  }
  return result;
}

}  // namespace atrest::runner
