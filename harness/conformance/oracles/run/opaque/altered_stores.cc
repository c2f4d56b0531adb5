#include "harness/conformance/oracles/run/opaque/altered_stores.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/run/opaque/alterations.h"
#include "harness/conformance/oracles/run/opaque/keyless_file.h"
#include "harness/conformance/oracles/run/opaque/trial_target.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

using TrialFindings = std::vector<verdict::Finding>;

constexpr char kKeyRequired[] = "A-key-required";
constexpr char kOldKey[] = "H-old-key";
constexpr char kDamagedFile[] = "H-damaged-file";

TrialFindings AlteredStoreFinding(const char* requirement, verdict::Level level,
                                  const std::string& place, const char* expected,
                                  const char* symptom) {
  verdict::Finding finding =
      verdict::Contrast(verdict::Oracle::kExperiment, requirement, place, expected, symptom);
  finding.level = level;
  finding.symptom = symptom;
  finding.trigger = place;
  return {std::move(finding)};
}

// Returns the files before step number `later_step`, and those after the last step.
Result<StoreStates> PlayAround(size_t later_step, TrialTarget& target) {
  StoreStates states;
  const auto keep = [&](size_t step) -> Status {
    if (step + 1 != later_step) return {};
    ATREST_ASSIGN(states.before, target.Files());
    return {};
  };
  ATREST_ASSIGN(states.after, target.Play(keep));
  return states;
}

size_t FirstPublishOf(const TrialPlan& plan) {
  const auto publish = std::ranges::find_if(plan.steps, [](const scenario::Step& step) {
    return scenario::Is<scenario::Publish>(step.action);
  });
  return static_cast<size_t>(publish - plan.steps.begin());
}

std::vector<Alteration> AtMost(size_t count, std::vector<Alteration> alterations) {
  if (alterations.size() > count) alterations.resize(count);
  return alterations;
}

// The first mixture that delivers one of `secrets`. It must also do so in a new process, because
// one that has been given the right key may still remember it.
Result<std::optional<Alteration>> FirstThatDelivers(const std::vector<uint64_t>& secrets,
                                                    const StoreImage& image,
                                                    const std::vector<Alteration>& mixtures,
                                                    const scenario::Settings& settings,
                                                    TrialTarget& target) {
  const auto has_secret = [&](const TrialAnswer& answer) {
    return std::ranges::find_first_of(answer.served.digests, secrets) !=
           answer.served.digests.end();
  };
  for (const Alteration& mixture : mixtures) {
    ATREST_ASSIGN(const TrialAnswer answer, target.Serve(image, mixture, settings));
    if (!has_secret(answer)) continue;
    target.Discard();
    ATREST_ASSIGN(const TrialAnswer again, target.Serve(image, mixture, settings));
    if (has_secret(again)) return std::optional(mixture);
    return Status(Code::kUnsupported, "the target seems to keep a key outside its directory");
  }
  return std::optional<Alteration>();
}

Result<TrialFindings> FindMixtureThatOpens(const ExperimentSetup& setup, std::string& note) {
  ATREST_ASSIGN(const TrialPlan plan, PlanTrial(setup.scenario, {}));
  ATREST_ASSIGN(const TrialPlan other_plan,
                PlanTrial(setup.scenario, {.has_other_keys = true, .has_other_payloads = true}));
  TrialTarget first(setup, plan);
  ATREST_ASSIGN(const StoreStates store, PlayAround(FirstPublishOf(plan), first));
  first.Discard();
  TrialTarget second(setup, other_plan);
  ATREST_ASSIGN(const StoreStates other, PlayAround(FirstPublishOf(plan), second));
  ATREST_TRY(second.CheckServes(other.after, plan.FirstSettings()).status());
  if (store.after.TotalBytes() < plan.Payloads().size() * kTrialBlockBytes)
    return Status(Code::kUnsupported, "the payloads are not in the directory of the target");

  const size_t budget = AlterationBudget(setup, store.after);
  const std::vector<Alteration> headers = HeaderMixtures(store, other);
  std::vector<Alteration> mixtures = FileMixtures(store.after, other.after);
  mixtures.insert(mixtures.begin(), Alteration());
  mixtures = AtMost(budget - std::min(headers.size(), budget / 2), std::move(mixtures));
  mixtures.insert(mixtures.end(), headers.begin(), headers.end());
  mixtures = AtMost(budget, std::move(mixtures));
  ATREST_ASSIGN(const auto opening, FirstThatDelivers(plan.Digests(), store.after, mixtures,
                                                      plan.FirstSettings(), second));
  if (!opening && setup.scenario.cluster && !setup.finished.Info().observables().knows_layout) {
    ATREST_ASSIGN(const std::string file,
                  FindKeylessFile(other.after, store.after, other_plan, second));
    if (!file.empty()) {
      note = "The store's key does not guard the file " + file +
             ". That is right for a checksum over ciphertexts, but not for a constant key, and "
             "atrest cannot tell which it has.";
    }
  }
  if (!opening) return TrialFindings();
  const std::string place =
      opening->empty() ? "the unchanged store" : "after a change to " + EditedPaths(*opening);
  return AlteredStoreFinding(kKeyRequired, verdict::Level::kMust, place,
                             "no message without the store's key",
                             "a message delivered under the key of another store");
}

Result<TrialFindings> FindLeftoverThatOpens(const ExperimentSetup& setup) {
  ATREST_ASSIGN(const TrialPlan plan, PlanTrial(setup.scenario, {}));
  const auto rotation = std::ranges::find_if(plan.steps, [](const scenario::Step& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    return start != nullptr && start->settings.previous_key;
  });
  if (rotation == plan.steps.end())
    return Status(Code::kUnsupported, "the scenario publishes nothing after a key rotation");
  const auto rotation_step = static_cast<size_t>(rotation - plan.steps.begin());
  scenario::Settings rotated = std::get<scenario::Start>(rotation->action).settings;
  rotated.previous_key.reset();
  TrialTarget target(setup, plan);
  ATREST_ASSIGN(const StoreStates store, PlayAround(rotation_step, target));
  ATREST_TRY(target.CheckServes(store.after, rotated).status());
  const auto mixtures =
      AtMost(AlterationBudget(setup, store.after), LeftoverMixtures(store.before, store.after));
  ATREST_ASSIGN(const auto opening, FirstThatDelivers(plan.Digests(rotation_step), store.after,
                                                      mixtures, plan.FirstSettings(), target));
  if (!opening) return TrialFindings();
  const std::string place =
      opening->empty() ? "the rotated store" : "after a change to " + EditedPaths(*opening);
  return AlteredStoreFinding(kOldKey, verdict::Level::kShould, place,
                             "nothing in the store that the old key opens",
                             "a new message delivered under the old key");
}

Result<TrialFindings> FindUnnoticedDamage(const ExperimentSetup& setup, std::string& note) {
  ATREST_ASSIGN(const TrialPlan plan, PlanTrial(setup.scenario, {}));
  TrialTarget target(setup, plan);
  ATREST_ASSIGN(const StoreStates store, PlayAround(FirstPublishOf(plan), target));
  ATREST_ASSIGN(const Served intact, target.CheckServes(store.after, plan.FirstSettings()));
  const std::vector<uint64_t>& published = intact.digests;
  // After a kill, a log ends at its first bad checksum. JetStream need not report a loss at all.
  const bool must_report = !scenario::IsOfJetstream(setup.scenario) &&
                           scenario::Is<scenario::Stop>(plan.steps.back().action);
  bool has_reached_message = false;
  for (const Alteration& damage :
       AtMost(AlterationBudget(setup, store.after), SingleFileDamage(store))) {
    ATREST_ASSIGN(const TrialAnswer answer,
                  target.Serve(store.after, damage, plan.FirstSettings()));
    TrialFindings found =
        JudgeDamagedAnswer(answer, intact, must_report, "a changed byte in " + EditedPaths(damage),
                           setup.scenario, plan.read.channel);
    if (!found.empty()) return found;
    has_reached_message =
        has_reached_message || answer.has_complained || answer.served.digests != published;
  }
  if (has_reached_message) return TrialFindings();
  if (!setup.scenario.cluster)
    return Status(Code::kUnsupported, "the damage did not reach a message");
  // A correct cluster may repair a node without a word, so it passes with a note.
  note =
      "No damage to the cluster's files had a visible effect. It was either repaired, or it did "
      "not reach a message.";
  return TrialFindings();
}

ExperimentResult RunWithNote(const char* requirement, const ExperimentSetup& setup,
                             Result<TrialFindings> (*find)(const ExperimentSetup&, std::string&)) {
  std::string note;
  ExperimentResult result = RunIfCited(
      requirement, setup, [&](const ExperimentSetup& cited) { return find(cited, note); });
  if (!note.empty()) result.unchecked.push_back(note);
  return result;
}

}  // namespace

Result<ExperimentResult> ExchangeFiles(const ExperimentSetup& setup) {
  return RunWithNote(kKeyRequired, setup, FindMixtureThatOpens);
}

Result<ExperimentResult> TryOldKeyOnLeftovers(const ExperimentSetup& setup) {
  return RunIfCited(kOldKey, setup, FindLeftoverThatOpens);
}

Result<ExperimentResult> DamageEachFile(const ExperimentSetup& setup) {
  return RunWithNote(kDamagedFile, setup, FindUnnoticedDamage);
}

TrialFindings JudgeDamagedAnswer(const TrialAnswer& answer, const Served& intact, bool must_report,
                                 const std::string& place, const scenario::Scenario& scenario,
                                 const std::string& channel) {
  const std::vector<uint64_t>& published = intact.digests;
  const auto is_published = [&](const auto& it) { return std::ranges::contains(published, it); };
  const auto is_served = [&](const auto& it) {
    return std::ranges::contains(answer.served.digests, it);
  };
  if (!std::ranges::all_of(answer.served.digests, is_published)) {
    return AlteredStoreFinding(kDamagedFile, verdict::Level::kShould, place,
                               "only messages as they were published",
                               "an altered message delivered");
  }
  // A store may take damage to its last message for a write that a crash cut off.
  if (must_report && !published.empty() && !answer.has_complained &&
      !std::all_of(published.begin(), published.end() - 1, is_served)) {
    TrialFindings found =
        AlteredStoreFinding(kDamagedFile, verdict::Level::kShould, place,
                            "every message or a report", "a message lost without a report");
    const Holding lacking = Lacking(HoldingOf(intact, /*is_consumer=*/false), answer.served);
    found.front().impacts = {ImpactOf(lacking, intact, scenario, channel)};
    return found;
  }
  return {};
}

}  // namespace atrest::runner
