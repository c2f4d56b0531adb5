#include "harness/conformance/decide/policy/categories.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/decide/policy/category_needs.h"
#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/decide/policy/known_failures.h"
#include "harness/conformance/decide/policy/listed_failures.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/requirement_traits.h"
#include "harness/scenario/verdict/weight.h"

namespace atrest::policy {
namespace {

using suite::DefectCost;
using verdict::Kind;
using verdict::Verdict;

bool HasPassed(const Verdict& verdict) {
  return verdict::IsPass(verdict) && !verdict::PassedDespiteRace(verdict);
}

// The target only behaves unlike NATS Streaming 0.25.6, which contradicts the claim of no category.
bool IsHarmlessDifference(const Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  if (finding.is_harmless && failure.is_new()) return true;
  return failure.kind() == Kind::kFail && finding.defect.empty() &&
         verdict::SuiteOf(finding.requirement) == verdict::Suite::kCompatibility &&
         verdict::TraitsOf(finding.requirement).harm == verdict::Harm::kNone &&
         verdict::HarmOf(finding) == verdict::Harm::kNone && !verdict::HasEffect(finding);
}

bool IsOfOtherBehaviour(const Failure& failure) {
  return failure.is_new() && failure.finding().is_without_change;
}

size_t& CounterFor(const Verdict& verdict, const Mode& mode, ScenarioCounts& counts) {
  const Failure primary(verdict);
  if (CountsAsFailed(verdict, mode)) return counts.failed;
  if (IsDifference(primary, mode)) return counts.differs;
  if (!primary.is_new()) return counts.known;
  if (HasPassed(verdict)) return counts.passed;
  if (verdict.kind == Kind::kSkipped) return counts.skipped;
  return verdict.kind == Kind::kDisputed ? counts.disputed : counts.undecided;
}

// The id of the category whose feature the target lacks, if a skipped scenario shows that; else "".
std::string CategoryOfMissingFeature(const Verdict& verdict, const verdict::RunSummary& summary) {
  if (verdict.has_refused_conversion) return "plaintext-store";
  if (verdict.kind != Kind::kSkipped) return "";
  // These two ask for nothing but both ciphers.
  const bool is_plain_switch = verdict.scenario == "crypto/cipher_switch/aes_to_chacha" ||
                               verdict.scenario == "crypto/cipher_switch/chacha_to_aes";
  if (is_plain_switch && verdict.obstacle == verdict::Obstacle::kUnimplemented)
    return "cipher-switch";
  if (verdict.obstacle != verdict::Obstacle::kMissingFeature) return "";
  if (verdict.feature == scenario::kNeedsKeyRotation) return "key-rotation";
  // A target that names no ciphers of its own may still switch between those of NATS.
  if (verdict.feature == scenario::kNeedsCipherSwitch && !verdict.is_for_other_server)
    return "cipher-switch";
  // A server program may be able to form a cluster although its target file does not say how.
  const bool describes_itself = summary.target.starts_with("stdio:") || summary.target == "inproc";
  return describes_itself && verdict.feature == "nodes" ? "cluster" : "";
}

// The cost, the position in the register, and for a defect outside it, what identifies it.
using DefectKey = std::tuple<DefectCost, size_t, std::string>;

// What the verdicts say about a category, apart from what its Category holds.
struct CategoryEvidence {
  bool lacks_feature = false;
  bool lacks_experiment = false;
  std::set<DefectKey> defects;
  // The listed defects that the run has neither seen nor ruled out, and a scenario of the first.
  std::vector<std::string> omitted;
  std::string omitted_scenario;

  bool Costs(DefectCost cost) const {
    return std::ranges::any_of(defects, [&](const auto& key) { return std::get<0>(key) == cost; });
  }
};

std::string TextOfOmissions(const CategoryEvidence& evidence) {
  constexpr size_t kNamedMax = 5;
  std::vector<std::string> names = evidence.omitted;
  names.resize(std::min(names.size(), kNamedMax));
  const size_t more = evidence.omitted.size() - names.size();
  return "The run has not decided " + Counted(evidence.omitted.size(), "known defect") + " (" +
         Join(names) + (more > 0 ? " and " + std::to_string(more) + " more" : "") +
         "). For example, it has no result for " + evidence.omitted_scenario + ".";
}

CategoryResult ResultOfCategory(const Category& category, const CategoryEvidence& evidence,
                                bool is_shown) {
  if (!category.failing.empty()) return CategoryResult::kFails;
  if (category.counts.undecided > 0) return CategoryResult::kUndecided;
  if (!evidence.defects.empty()) return CategoryResult::kKnownDefects;
  if (category.counts.run() == 0) return CategoryResult::kNotTested;
  return is_shown ? CategoryResult::kHolds : CategoryResult::kPartlyTested;
}

class Scorer {
 public:
  Scorer(const suite::ScorecardRules& rules, const verdict::RunSummary& summary)
      : rules_(rules), summary_(summary), mode_(ModeOf(summary)), evidence_(rules.rows.size()) {
    score_.rows.resize(rules.rows.size());
    for (const Verdict& verdict : summary.verdicts) {
      if (rules.rows.empty() || !blames_only_cause() ||
          rules.rows[rules.RowOfScenario(verdict.scenario, verdict.requirements)].is_feature)
        continue;
      for (const Failure& failure : FailuresOf(verdict)) {
        if (!failure.is_flaky()) broken_without_features_.insert(failure.finding().requirement);
      }
    }
  }

  void Add(const Verdict& verdict) {
    ++CounterFor(verdict, mode_, score_.counts);
    std::optional<size_t> own;
    if (!rules_.rows.empty()) own = CountInCategory(verdict);
    if (own) NoteInconclusiveExperiment(verdict, *own);
    for (const Failure& failure : FailuresOf(verdict)) {
      // The comparison with an unencrypted store restates another failure of the same workload.
      // Lists give it one reason for all workloads, so only that other failure names the defect.
      const bool is_restated = failure.finding().crash && failure.finding().crash->is_comparison;
      const bool affects_categories = failure.is_new() ? failure.is_violation() : !is_restated;
      if (affects_categories && !failure.is_flaky() && !IsDifference(failure, mode_))
        AddViolation(failure, own);
    }
  }

  Score Finish() {
    // The scenarios for another kind of server count here, as they do nowhere else.
    for (const Verdict& verdict : summary_.verdicts) {
      if (const auto category = rules_.RowNamed(CategoryOfMissingFeature(verdict, summary_)))
        evidence_[*category].lacks_feature = true;
    }
    for (const ListedDefect& defect : ListedDefectsOf(summary_.listed, rules_))
      NoteOmission(defect);
    for (size_t category = 0; category < score_.rows.size(); ++category) Conclude(category);
    for (auto& [key, defect] : defects_) score_.defects.push_back(std::move(defect));
    return std::move(score_);
  }

 private:
  bool blames_only_cause() const { return summary_.evidence == verdict::Evidence::kOwnFormat; }

  size_t CountInCategory(const Verdict& verdict) {
    Category& counted = score_.rows[RowOfVerdict(verdict, mode_, rules_)];
    ++CounterFor(verdict, mode_, counted.counts);
    counted.scenarios.insert(verdict.scenario);
    return rules_.RowOfScenario(verdict.scenario, verdict.requirements);
  }

  // It keeps the categories of the scenario and of its requirement from holding. In a known format,
  // the disk oracle gives the evidence that the experiment could not.
  void NoteInconclusiveExperiment(const Verdict& verdict, size_t own) {
    if (!mode_.has_own_format || verdict.kind != Kind::kSkipped ||
        verdict.primary.oracle != verdict::Oracle::kExperiment)
      return;
    const auto matches = [&](const auto& it) { return suite::MatchesGlob(it, verdict.scenario); };
    if (std::ranges::any_of(rules_.rows[own].not_evidence, matches)) return;
    evidence_[own].lacks_experiment = true;
    for (const std::string& requirement : verdict.requirements)
      evidence_[rules_.RowOfRequirement(requirement).value_or(own)].lacks_experiment = true;
  }

  std::optional<size_t> CategoryOfSubject(const verdict::Finding& violation,
                                          const suite::Defect* defect) const {
    if (defect != nullptr && !defect->category.empty()) return rules_.RowNamed(defect->category);
    const auto category = rules_.RowOfRequirement(violation.requirement);
    if (!category) return category;
    const std::string& oracle = rules_.rows[*category].oracle;
    const bool may_speak = oracle.empty() || oracle == verdict::NameOf(violation.oracle) ||
                           violation.oracle == verdict::Oracle::kExperiment;
    return may_speak ? category : std::nullopt;
  }

  // Keeps, of the categories of the scenario and of the requirement, those whose cause the failure
  // is. A feature is the cause of whatever goes wrong only with it, except of a secret in the log.
  void NarrowToCause(const verdict::Finding& finding, std::optional<size_t>& own,
                     std::optional<size_t>& subject) const {
    if (!own) return;
    if (finding.oracle == verdict::Oracle::kCrash)
      subject = rules_.RowOfRequirement(finding.requirement);
    // A search for secrets has not failed if the target has crashed, for example.
    if (!rules_.rows[*own].oracle.empty() && !rules_.RowOfRequirement(finding.requirement))
      subject = rules_.rows.size() - 1;
    if (!subject || subject == own) return;
    if (!rules_.rows[*own].is_feature || subject == rules_.RowNamed("logs") ||
        broken_without_features_.contains(finding.requirement)) {
      own.reset();
    } else if (verdict::HarmOf(finding) != verdict::Harm::kExposure) {
      subject.reset();
    }
  }

  // A new failure also counts against the cluster if the same history passes on a single server.
  std::optional<size_t> ClusterCategoryOf(const Failure& failure) const {
    const std::string& id = failure.verdict().scenario;
    if (!failure.is_new() || IsOfOtherBehaviour(failure) ||
        !suite::VariantsIn(id).contains(suite::Variant::kCluster))
      return {};
    const auto original =
        std::ranges::find(summary_.verdicts, suite::OriginalOf(id), &Verdict::scenario);
    if (original != summary_.verdicts.end() && !NewFailuresOf(*original).empty()) return {};
    return rules_.RowNamed("cluster");
  }

  // A registered weakness that shows in passing, such as a reused keystream, says nothing about the
  // category of the scenario. Any other violation may, and therefore affects that category too.
  void AddViolation(const Failure& failure, std::optional<size_t> own) {
    const verdict::Finding& finding = failure.finding();
    const std::string& scenario = failure.verdict().scenario;
    const bool is_central = failure.is_primary() ? !verdict::PassedWithDefect(failure.verdict())
                                                 : finding.suite == verdict::Suite::kConformance;
    const suite::Defect* defect =
        failure.is_new() ? nullptr : rules_.DefectNamed(AcceptedDefectOf(finding));
    const DefectKey key = failure.is_new() ? DefectKey() : AddDefect(failure, defect);
    auto subject = CategoryOfSubject(finding, defect);
    if (blames_only_cause()) NarrowToCause(finding, own, subject);
    if (subject && defect != nullptr && !is_central) own.reset();
    // The probe of the format belongs to no scenario, whose category it therefore leaves alone.
    const bool is_exhaustive =
        mode_.has_own_format && finding.requirement == verdict::kKnownFormatRequirement;
    if (mode_.has_own_format && finding.requirement == verdict::kConfiguredKeyRequirement)
      own.reset();
    if (!rules_.rows.empty() && (IsHarmlessDifference(failure) || is_exhaustive ||
                                 IsDefectOfControl(finding) || IsOfOtherBehaviour(failure)))
      own = subject = rules_.rows.size() - 1;
    for (const std::optional<size_t>& index : {own, subject, ClusterCategoryOf(failure)}) {
      if (!index) continue;
      Category& category = score_.rows[*index];
      if (defect != nullptr) category.defects.insert(defect->id);
      if (is_central || failure.is_new()) category.scenarios.insert(scenario);
      if (!failure.is_new()) {
        evidence_[*index].defects.insert(key);
        continue;
      }
      category.failing.insert(scenario);
      category.failing_suites.insert(failure.suite());
      category.failing_subjects.insert(blames_only_cause() ? *index : subject.value_or(*index));
      category.fails_run = category.fails_run || FailsRun(failure, mode_);
    }
  }

  DefectKey AddDefect(const Failure& failure, const suite::Defect* registered) {
    const verdict::Finding& finding = failure.finding();
    suite::Defect unrated = {.id = "", .summary = finding.known};
    DefectKey key = {unrated.cost, 0, finding.known};
    if (registered != nullptr) {
      key = {registered->cost, static_cast<size_t>(registered - rules_.defects.data()), ""};
    } else if (finding.known == KnownFailures::kUnreviewed) {
      key = {unrated.cost, 1, finding.requirement};
      const bool is_race = failure.is_primary() && verdict::PassedDespiteRace(failure.verdict());
      unrated.summary =
          (is_race ? verdict::ShownMessage(failure.verdict()) : verdict::Summary(finding)) +
          " (unreviewed)";
    }
    if (!finding.intent.empty()) return key;  // It is new, and has a line of its own in reports.
    const auto [entry, is_first] = defects_.try_emplace(key);
    if (is_first) entry->second.defect = registered != nullptr ? *registered : unrated;
    entry->second.scenarios.insert(failure.verdict().scenario);
    return key;
  }

  void NoteOmission(const ListedDefect& defect) {
    if (score_.rows[defect.category].defects.contains(defect.id)) return;
    const std::string scenario = OmittedScenarioOf(defect, summary_);
    if (scenario.empty()) return;
    CategoryEvidence& evidence = evidence_[defect.category];
    if (evidence.omitted.empty()) evidence.omitted_scenario = scenario;
    evidence.omitted.push_back(defect.id.empty() ? "that of " + scenario : defect.id);
  }

  void Conclude(size_t index) {
    const suite::ScorecardRow& rule = rules_.rows[index];
    const CategoryEvidence& evidence = evidence_[index];
    const CategorySupport support = SupportOf(index, rules_, summary_);
    Category& category = score_.rows[index];
    for (const EvidenceGap& gap : support.gaps) {
      if (gap.why != EvidenceGap::Why::kNotRun || category.counts.run() > 0)
        category.missing.push_back(gap.text);
      category.has_skipped_evidence =
          category.has_skipped_evidence || gap.why <= EvidenceGap::Why::kNotObservable;
    }
    // What the target cannot show is more informative than what was not selected.
    if (!evidence.omitted.empty() && category.counts.run() > 0) {
      category.missing.insert(
          category.has_skipped_evidence ? category.missing.end() : category.missing.begin(),
          TextOfOmissions(evidence));
    }
    const bool is_shown =
        support.is_shown && !evidence.lacks_experiment && evidence.omitted.empty();
    category.result = ResultOfCategory(category, evidence, is_shown);
    const bool is_refused = rule.is_feature && summary_.target.starts_with("stdio:") &&
                            !support.gaps.empty() &&
                            support.gaps.front().why == EvidenceGap::Why::kUnsupported;
    category.is_unsupported = (evidence.lacks_feature || is_refused) && !support.has_some &&
                              (category.result == CategoryResult::kNotTested ||
                               category.result == CategoryResult::kPartlyTested);
    category.defect_count = evidence.defects.size();
    category.loses_data = evidence.Costs(DefectCost::kDataLost);
    category.holds_otherwise = rule.allows_exceptions && is_shown && !support.is_contradicted &&
                               !evidence.Costs(DefectCost::kUnrated);
  }

  const suite::ScorecardRules& rules_;
  const verdict::RunSummary& summary_;
  const Mode mode_;
  std::set<std::string> broken_without_features_;  // Requirements.
  Score score_;
  std::vector<CategoryEvidence> evidence_;
  std::map<DefectKey, ScoredDefect> defects_;
};

}  // namespace

size_t RowOfVerdict(const Verdict& verdict, const Mode& mode, const suite::ScorecardRules& rules) {
  const Failure primary(verdict);
  if (!mode.has_own_format && !IsTolerated(primary, mode) && IsHarmlessDifference(primary))
    return rules.rows.size() - 1;
  std::vector<Failure> failures = NewFailuresOf(verdict);
  std::erase_if(failures, [&](const Failure& failure) { return !FailsRun(failure, mode); });
  if (!failures.empty() && std::ranges::all_of(failures, IsOfOtherBehaviour))
    return rules.rows.size() - 1;
  return rules.RowOfScenario(verdict.scenario, verdict.requirements);
}

Score ScoreOf(const verdict::RunSummary& summary, const suite::ScorecardRules& rules) {
  Scorer scorer(rules, summary);
  for (const Verdict* verdict : Applicable(summary)) scorer.Add(*verdict);
  return scorer.Finish();
}

}  // namespace atrest::policy
