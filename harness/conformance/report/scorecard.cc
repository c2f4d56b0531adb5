#include "harness/conformance/report/scorecard.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <tuple>

#include "harness/base/text.h"
#include "harness/conformance/report/contrast.h"
#include "harness/conformance/report/crash_summary.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/suite/choose.h"
#include "harness/conformance/suite/glob.h"
#include "harness/conformance/suite/known_failures.h"
#include "harness/scenario/verdict/causes.h"
#include "harness/scenario/verdict/enum_names.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/skip_reasons.h"
#include "harness/scenario/verdict/weight.h"

namespace atrest::report {
namespace {

using suite::DefectCost;
using verdict::Kind;
using verdict::RunSummary;
using verdict::Verdict;

constexpr verdict::Named<RowResult> kRowResults[] = {
    {RowResult::kHolds, "holds"},
    {RowResult::kKnownDefects, "known-defects"},
    {RowResult::kFails, "fails"},
    {RowResult::kUndecided, "undecided"},
    {RowResult::kPartlyTested, "partly-tested"},
    {RowResult::kNotTested, "not-tested"},
};
constexpr verdict::Named<DefectCost> kCostHeadings[] = {
    {DefectCost::kDataLost, "Known defects that lose data"},
    {DefectCost::kExposed, "Known defects that expose plaintext or keys"},
    {DefectCost::kUnrated, "Known defects that only your list describes"},
    {DefectCost::kOther, "Other known defects"},
};

bool HasPassed(const Verdict& verdict) {
  return verdict::IsPass(verdict) && !verdict::PassedDespiteRace(verdict);
}

bool HasFailed(const Verdict& verdict) {
  return verdict.kind == Kind::kFail || verdict.kind == Kind::kCrashed;
}

bool IsOfOwnFormat(const RunSummary& summary) {
  const auto format = summary.configuration.find("format");
  return format != summary.configuration.end() && format->second == "own";
}

// The requirement decides, because a compatibility scenario can also find plaintext on disk.
bool MayDifferFrom(const std::string& requirement, const RunSummary& summary) {
  return IsOfOwnFormat(summary) && verdict::SuiteOf(requirement) == verdict::Suite::kCompatibility;
}

size_t& CounterFor(const Verdict& verdict, bool is_difference, ScenarioCounts& counts) {
  if (is_difference) return counts.differs;
  if (!verdict.known.empty()) return counts.known;
  if (HasPassed(verdict)) return counts.passed;
  if (HasFailed(verdict)) return counts.failed;
  if (verdict.kind == Kind::kSkipped) return counts.skipped;
  return verdict.kind == Kind::kDisputed ? counts.disputed : counts.undecided;
}

std::string FailureSentence(const std::string& message) {
  const Contrast contrast = ContrastOf(message);
  if (contrast.expected.empty()) return contrast.seen;
  return "Expected: " + contrast.expected + "; seen: " + contrast.seen;
}

// A name that the user chose stays in the title, because it tells several targets apart.
std::string ScorecardTitle(const RunSummary& summary) {
  // An adapter's command may contain the user's secrets.
  if (summary.target.starts_with("stdio:")) return summary.own_name + " " + summary.target_version;
  constexpr std::string_view kBanner = "nats-server: v";
  std::string version = summary.target_version;
  if (version.starts_with(kBanner)) {
    version = "nats-server " + version.substr(kBanner.size());
    if (summary.target == "jetstream") return version;
  }
  // NATS Streaming also names the NATS server that it embeds, which makes the title too long.
  constexpr std::string_view kStreamingBanner = "nats-streaming-server version ";
  if (version.starts_with(kStreamingBanner)) {
    const std::string release = version.substr(kStreamingBanner.size());
    version = "nats-streaming-server " + release.substr(0, release.find(", nats-server: "));
    if (summary.target == "reference") version = "(" + version + ")";
  }
  return version.starts_with(summary.target + " ") ? version : summary.target + " " + version;
}

bool IsCompleteRun(const RunSummary& summary, const ScorecardRules& rules) {
  const auto is_jetstream = [](const std::string& id) { return id.starts_with("jetstream/"); };
  std::set<std::string_view> done;
  std::set<bool> kinds;
  for (const Verdict& verdict : summary.verdicts) {
    done.insert(verdict.scenario);
    if (!verdict.is_for_other_server && !suite::IsWorkload(verdict.scenario))
      kinds.insert(is_jetstream(verdict.scenario));
  }
  return summary.interrupted == 0 && !kinds.empty() &&
         std::ranges::all_of(rules.scenario_ids, [&](const std::string& id) {
           return done.contains(id) || !kinds.contains(is_jetstream(id));
         });
}

// The id of the row whose feature the target lacks, if a skipped scenario shows that; else "".
std::string RowOfMissingFeature(const Verdict& verdict, const RunSummary& summary) {
  if (verdict.kind != Kind::kSkipped) return "";
  const std::string& why = verdict.message;
  if (why == verdict::LacksCapability("key_rotation") || why.ends_with(verdict::kWhyNoPreviousKey))
    return "key-rotation";
  // These two ask for nothing but both ciphers.
  const bool is_plain_switch = verdict.scenario == "crypto/cipher_switch/aes_to_chacha" ||
                               verdict.scenario == "crypto/cipher_switch/chacha_to_aes";
  if (is_plain_switch && why.starts_with(verdict::kUnimplemented)) return "cipher-switch";
  // A server program may be able to form a cluster although its target file does not say how.
  const bool describes_itself = summary.target.starts_with("stdio:") || summary.target == "inproc";
  return describes_itself && why == verdict::LacksCapability("nodes") ? "cluster" : "";
}

// The cost, the position in the register, and for a defect outside it, what identifies it.
using DefectKey = std::tuple<DefectCost, size_t, std::string>;

// What the verdicts say about a row, apart from its counts.
struct RowEvidence {
  bool is_shown = false;         // A scenario that can prove the row has passed.
  bool is_contradicted = false;  // Such a scenario has run and has not passed.
  bool lacks_feature = false;
  std::set<std::string> failing;
  std::set<verdict::Suite> failing_suites;
  std::set<size_t> failing_subjects;  // The rows of the violated requirements.
  std::set<DefectKey> defects;

  bool Costs(DefectCost cost) const {
    return std::ranges::any_of(defects, [&](const auto& key) { return std::get<0>(key) == cost; });
  }
};

RowResult ResultOfRow(const RowEvidence& evidence, const ScenarioCounts& counts) {
  if (!evidence.failing.empty()) return RowResult::kFails;
  if (counts.undecided > 0) return RowResult::kUndecided;
  if (!evidence.defects.empty()) return RowResult::kKnownDefects;
  if (counts.run() == 0) return RowResult::kNotTested;
  return evidence.is_shown ? RowResult::kHolds : RowResult::kPartlyTested;
}

// One mistake often has many causes under one requirement. Those after the first move back, so that
// a short list still names every kind of failure.
void PostponeRepeats(std::vector<ScoredFailure>& failures) {
  std::set<std::string> seen;
  std::multimap<std::pair<bool, bool>, ScoredFailure> ordered;
  for (ScoredFailure& failure : failures) {
    const std::pair rank(!failure.fails_run, !seen.insert(failure.requirement).second);
    ordered.emplace(rank, std::move(failure));
  }
  failures.clear();
  for (auto& [rank, failure] : ordered) failures.push_back(std::move(failure));
}

class Scorer {
 public:
  Scorer(const ScorecardRules& rules, const RunSummary& summary, Scorecard& card)
      : rules_(rules), summary_(summary), card_(card), evidence_(rules.rows.size()) {
    for (const suite::ScorecardRow& row : rules.rows) card.rows.push_back({row.id, row.title});
  }

  void Add(const Verdict& verdict) {
    ++CounterFor(verdict, IsMereDifference(verdict, summary_), card_.counts);
    std::optional<size_t> own;
    if (!rules_.rows.empty()) own = CountInRow(verdict);
    if (HasFailed(verdict) || !verdict.known.empty()) {
      AddViolation(verdict, own,
                   {verdict.suite, verdict.oracle, verdict.requirement,
                    verdict::ShownMessage(verdict), verdict.known},
                   true);
    }
    for (const verdict::Finding& finding : verdict.findings) {
      // The comparison with an unencrypted store restates another failure of the same workload.
      // Lists give it one reason for all workloads, so only that other failure names the defect.
      if (!finding.known.empty() && finding.crash && finding.crash->is_comparison) continue;
      AddViolation(verdict, own, finding, finding.suite == verdict::Suite::kConformance);
    }
  }

  void Finish() {
    // The scenarios for another kind of server count here, as they do nowhere else.
    for (const Verdict& verdict : summary_.verdicts) {
      if (const auto row = rules_.RowNamed(RowOfMissingFeature(verdict, summary_)))
        evidence_[*row].lacks_feature = true;
    }
    for (size_t row = 0; row < card_.rows.size(); ++row) Conclude(row);
    for (auto& [key, defect] : defects_) card_.defects.push_back(std::move(defect));
  }

 private:
  size_t CountInRow(const Verdict& verdict) {
    const size_t row = rules_.RowOfScenario(verdict.scenario, verdict.requirements);
    ++CounterFor(verdict, IsMereDifference(verdict, summary_), card_.rows[row].counts);
    card_.rows[row].scenarios.insert(verdict.scenario);
    // A compatibility scenario proves nothing, because it also passes by reproducing a weakness.
    const auto& patterns = rules_.rows[row].evidence;
    const auto matches = [&](const auto& it) { return suite::MatchesGlob(it, verdict.scenario); };
    if (verdict.suite != verdict::Suite::kCompatibility && verdict.kind != Kind::kSkipped &&
        std::ranges::none_of(rules_.rows[row].not_evidence, matches) &&
        (patterns.empty() || std::ranges::any_of(patterns, matches)))
      (HasPassed(verdict) ? evidence_[row].is_shown : evidence_[row].is_contradicted) = true;
    return row;
  }

  std::optional<size_t> RowOfSubject(const verdict::Finding& violation,
                                     const suite::Defect* defect) const {
    if (defect != nullptr && !defect->row.empty()) return rules_.RowNamed(defect->row);
    const auto row = rules_.RowOfRequirement(violation.requirement);
    if (!row) return row;
    const std::string& oracle = rules_.rows[*row].oracle;
    return oracle.empty() || oracle == violation.oracle ? row : std::nullopt;
  }

  // A registered weakness that shows in passing, such as a reused keystream, says nothing about the
  // row of the scenario. Any other violation may, and therefore affects that row too.
  void AddViolation(const Verdict& verdict, std::optional<size_t> own,
                    const verdict::Finding& violation, bool is_central) {
    if (MayDifferFrom(violation.requirement, summary_)) return;
    const bool is_known = !violation.known.empty();
    const suite::Defect* defect = is_known ? rules_.DefectOf(violation.known) : nullptr;
    const DefectKey key = is_known ? AddDefect(verdict, violation, defect) : DefectKey();
    const auto subject = RowOfSubject(violation, defect);
    if (subject && defect != nullptr && !is_central) own.reset();
    for (const std::optional<size_t>& row : {own, subject}) {
      if (!row) continue;
      if (defect != nullptr) card_.rows[*row].defects.insert(defect->id);
      if (is_central || !is_known) card_.rows[*row].scenarios.insert(verdict.scenario);
      if (is_known) {
        evidence_[*row].defects.insert(key);
      } else {
        evidence_[*row].failing.insert(verdict.scenario);
        evidence_[*row].failing_suites.insert(violation.suite);
        evidence_[*row].failing_subjects.insert(subject.value_or(*row));
      }
    }
  }

  DefectKey AddDefect(const Verdict& verdict, const verdict::Finding& violation,
                      const suite::Defect* registered) {
    suite::Defect unrated = {.id = "", .summary = violation.known};
    DefectKey key = {unrated.cost, 0, violation.known};
    if (registered != nullptr) {
      key = {registered->cost, static_cast<size_t>(registered - rules_.defects.data()), ""};
    } else if (violation.known == suite::KnownFailures::kUnreviewed) {
      key = {unrated.cost, 1, violation.requirement};
      unrated.summary = FailureSentence(violation.message) + " (unreviewed)";
    }
    const auto [entry, is_new] = defects_.try_emplace(key);
    if (is_new) entry->second.defect = registered != nullptr ? *registered : unrated;
    entry->second.scenarios.insert(verdict.scenario);
    return key;
  }

  void Conclude(size_t index) {
    const RowEvidence& evidence = evidence_[index];
    ScoredRow& row = card_.rows[index];
    row.result = ResultOfRow(evidence, row.counts);
    row.short_text = NameOf(row.result);
    std::ranges::replace(row.short_text, '-', ' ');
    if (row.result == RowResult::kHolds && !card_.is_complete) row.short_text = "holds so far";
    row.is_unsupported = evidence.lacks_feature && (row.result == RowResult::kNotTested ||
                                                    row.result == RowResult::kPartlyTested);
    if (row.is_unsupported) row.short_text = kUnsupportedText;
    row.text = row.short_text;
    // Blind damage repairs no checksum, so a CRC passes as well as a MAC.
    if (row.result == RowResult::kHolds && row.id == "tampering" && IsOfOwnFormat(summary_))
      row.text += " (damage only)";
    if (row.result == RowResult::kFails) {
      const verdict::Suite worst = *evidence.failing_suites.begin();
      row.short_text = "FAILS";
      row.text = "FAILS in " + Counted(evidence.failing.size(), "scenario");
      if (worst != verdict::Suite::kConformance && evidence.failing_suites.size() == 1)
        row.text = std::string("FAILS (") + verdict::NameOf(worst) + " only)";
      const size_t subject = *evidence.failing_subjects.begin();
      if (evidence.failing_subjects.size() == 1 && subject != index) {
        row.text = "FAILS (see " + rules_.rows[subject].id + ")";
        std::ranges::replace(row.text, '-', ' ');
      }
    } else if (row.result == RowResult::kKnownDefects) {
      row.text = row.short_text = Counted(evidence.defects.size(), "known defect");
      const bool is_proved = !rules_.rows[index].evidence.empty() && evidence.is_shown &&
                             !evidence.is_contradicted && !evidence.Costs(DefectCost::kUnrated);
      if (is_proved) {
        row.text = "holds, except for " + row.text;
      } else if (evidence.Costs(DefectCost::kDataLost)) {
        row.text += " (data loss)";
      }
    }
  }

  const ScorecardRules& rules_;
  const RunSummary& summary_;
  Scorecard& card_;
  std::vector<RowEvidence> evidence_;
  std::map<DefectKey, ScoredDefect> defects_;
};

}  // namespace

bool IsMereDifference(const Verdict& verdict, const RunSummary& summary) {
  return verdict.kind == Kind::kFail && MayDifferFrom(verdict.requirement, summary);
}

Scorecard ScorecardOf(const RunSummary& summary, const ScorecardRules& rules) {
  Scorecard card;
  card.target = ScorecardTitle(summary);
  card.is_complete = IsCompleteRun(summary, rules);
  Scorer scorer(rules, summary, card);
  for (const Verdict* verdict : Applicable(summary)) scorer.Add(*verdict);
  scorer.Finish();
  for (const verdict::Cause& cause : verdict::CausesOf(summary)) {
    if (!HasFailed(cause.example)) continue;
    auto& list = IsMereDifference(cause.example, summary) ? card.differences : card.failures;
    list.push_back({CrashSummaryOr(cause.example, FailureSentence(cause.text)),
                    cause.example.requirement, cause.example.suite, FailsTheRun(cause, summary)});
    for (const size_t member : cause.members)
      list.back().scenarios.push_back(summary.verdicts[member].scenario);
    list.back().defect = cause.example.defect;
  }
  PostponeRepeats(card.failures);
  return card;
}

std::vector<Scorecard> ScorecardsOf(const std::vector<RunSummary>& runs,
                                    const ScorecardRules& rules) {
  std::vector<Scorecard> cards;
  cards.reserve(runs.size());
  std::map<std::string, size_t> uses;
  for (const RunSummary& run : runs) ++uses[cards.emplace_back(ScorecardOf(run, rules)).target];
  for (size_t i = 0; i < cards.size(); ++i) {
    if (uses[cards[i].target] > 1) cards[i].target += " (target " + std::to_string(i + 1) + ")";
  }
  return cards;
}

std::vector<ScoredDefect> DefectsOf(const std::vector<Scorecard>& cards) {
  std::vector<ScoredDefect> all;
  for (size_t target = 0; target < cards.size(); ++target) {
    for (const ScoredDefect& one : cards[target].defects) {
      auto same = std::ranges::find_if(all, [&](const ScoredDefect& other) {
        return other.defect.id == one.defect.id && other.defect.summary == one.defect.summary;
      });
      if (same == all.end()) same = all.insert(all.end(), one);
      same->scenarios.insert(one.scenarios.begin(), one.scenarios.end());
      if (std::ranges::count(same->targets, target) == 0) same->targets.push_back(target);
    }
  }
  std::ranges::stable_sort(all, {}, [](const ScoredDefect& one) { return one.defect.cost; });
  return all;
}

const char* NameOf(RowResult result) { return verdict::NameIn(kRowResults, result); }

const char* HeadingOf(DefectCost cost) { return verdict::NameIn(kCostHeadings, cost); }

std::string CountsText(const ScenarioCounts& counts) {
  std::vector<std::string> parts;
  if (counts.run() > 0)
    parts.push_back(std::to_string(counts.passed) + " of " + std::to_string(counts.run()) +
                    " passed");
  if (counts.differs > 0) parts.push_back(std::to_string(counts.differs) + " different");
  if (counts.skipped > 0) parts.push_back(std::to_string(counts.skipped) + " skipped");
  return Join(parts);
}

std::string PlaceText(const ScoredFailure& failure) {
  std::string text = failure.requirement.empty() ? "" : failure.requirement + ", ";
  text += "in " + failure.scenarios.front();
  if (failure.scenarios.size() > 1)
    text += " and " + std::to_string(failure.scenarios.size() - 1) + " more";
  if (!failure.defect.empty()) text += "; on record as " + failure.defect;
  return failure.fails_run ? text : text + "; counts only with --strict";
}

std::string TargetsText(const ScoredDefect& defect, const std::vector<Scorecard>& cards) {
  std::string text;
  for (const size_t target : defect.targets)
    text += (text.empty() ? "" : ", ") + cards[target].target;
  return text;
}

std::string SelectionNote(const std::vector<Scorecard>& cards) {
  if (std::ranges::all_of(cards, &Scorecard::is_complete)) return "";
  return "Only part of the suite was run. A full run may find more defects.";
}

}  // namespace atrest::report
