// How `atrest run --update` makes a list of known failures from a run.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/printable.h"
#include "harness/conformance/policy/known_failures.h"
#include "harness/conformance/suite/choose.h"
#include "harness/conformance/suite/glob.h"
#include "harness/conformance/suite/variants.h"
#include "harness/scenario/verdict/message_pattern.h"
#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::policy {

using verdict::Verdict;

namespace {

bool HasRun(const std::string& scenarios, const std::vector<Verdict>& verdicts) {
  return std::ranges::any_of(verdicts, [&](const Verdict& verdict) {
    return suite::MatchesGlob(scenarios, verdict.scenario);
  });
}

}  // namespace

class KnownFailures::Updater {
 public:
  Updater(const KnownFailures& before, const std::vector<KnownFailures>& related,
          const std::map<std::string, std::string>& reasons)
      : before_(before), sources_{&before}, reasons_(reasons) {
    for (const KnownFailures& list : related) sources_.push_back(&list);
    list_.head_ = before.head_;
    list_.named_ = before.named_;
  }

  KnownFailures From(const std::vector<Verdict>& verdicts) {
    KeepFindings(verdicts);
    list_.entries_ = before_.entries_;
    for (const Verdict& verdict : verdicts) list_.entries_.erase(verdict.scenario);
    for (const Verdict& verdict : verdicts) {
      AddFailure(verdict);
      for (const verdict::Finding& finding : verdict.findings) NoteFinding(verdict, finding);
    }
    for (const auto& [defect, scenarios] : unlisted_) AddFinding(defect, scenarios);
    return std::move(list_);
  }

 private:
  // A finding on disk that this many scenarios show is listed for all scenarios.
  static constexpr size_t kWidespread = 5;

  using Defect = std::pair<std::string, std::string>;  // the requirement and the message pattern
  struct Scenarios {
    std::map<std::string, std::string> ids;  // with the reason that the register gives
    std::set<std::string> incidental;  // those of them that an entry for any scenario may cover
    bool depends_on_timing = false;
  };

  static bool Cites(const Verdict& verdict, const std::string& requirement) {
    return std::ranges::find(verdict.requirements, requirement) != verdict.requirements.end();
  }

  bool IsNamed(const verdict::Finding& finding) const {
    return !finding.known.empty() && finding.beyond_defect.empty() &&
           list_.named_.contains(AcceptedDefectOf(finding));
  }

  // In the corpus, in variants and in short histories, signatures accept findings.
  bool NeedsNoEntry(const Verdict& verdict, const verdict::Finding& finding) const {
    if (IsNamed(finding)) return true;
    if (finding.known.empty()) return Failure(verdict, finding).is_flaky();
    const std::string& id = verdict.scenario;
    const bool is_derived = suite::IsEnumeration(id) || suite::OriginalOf(id) != id;
    return suite::IsCorpus(id) ||
           (is_derived && finding.accepted_by == verdict::Rule::kKnownDefect);
  }

  void KeepFindings(const std::vector<Verdict>& verdicts) {
    for (auto [line, entry] : before_.findings_) {
      if (entry.reason == kUnreviewed && HasRun(entry.scenarios, verdicts))
        entry.reason = ReasonFor({entry.requirement, entry.pattern});
      list_.findings_[line] = entry;
    }
  }

  // One run cannot show that a failure is certain. A scenario therefore keeps its may-pass mark, or
  // takes it from a related list. Returns whether VERDICT is a failure of such a scenario.
  bool AddRace(const Verdict& verdict) {
    if (!verdict::IsFailure(verdict) || before_.entries_.contains(verdict.scenario)) return false;
    for (const KnownFailures* source : sources_) {
      if (const FindingEntry* race = source->FindRace(verdict)) {
        // The original of a variant may have a certain failure in this list.
        if (list_.entries_.contains(race->scenarios)) continue;
        list_.findings_[race->Line()] = *race;
        return true;
      }
    }
    const bool may_pass = std::ranges::any_of(list_.findings_, [&](const auto& item) {
      return item.second.requirement == kMayPass && item.second.scenarios == verdict.scenario;
    });
    const verdict::Recurrence& counts = verdict.primary.recurrence;
    const bool is_unsteady = counts.seen < counts.attempts;
    if (!may_pass && !is_unsteady) return false;
    const std::string message = Listed(verdict.primary.message);
    const FindingEntry entry{verdict.scenario, kMayPass,
                             is_unsteady ? verdict::MessagePattern(message) : message,
                             RecordedReason(verdict.primary)};
    if (before_.FindFinding(verdict, verdict.primary) == nullptr)
      list_.findings_[entry.Line()] = entry;
    return true;
  }

  // A failure needs an exact entry if the scenario is about it. What a further check has found is
  // listed as a finding.
  void AddFailure(const Verdict& verdict) {
    if (IsNamed(verdict.primary) || AddRace(verdict)) return;
    const bool is_failure = verdict::IsFailure(verdict);
    const bool is_further =
        is_failure && Precedes(verdict::Check::kExpectation, verdict.primary.check);
    const auto old = before_.entries_.find(verdict.scenario);
    if (old != before_.entries_.end() &&
        (IsUnasked(verdict) || is_further || MayBeUnseen(old->second, verdict)))
      list_.entries_.insert(*old);
    if (!is_failure) return;
    const verdict::Finding& own = verdict.primary;
    const bool is_listed = before_.FindFailure(verdict.scenario, own.message) != nullptr;
    // The entry of its original covers a variant, if that entry stays.
    if (!is_listed && before_.FindFailure(verdict) != nullptr &&
        list_.FindFailure(verdict) != nullptr)
      return;
    if (!is_listed && NeedsNoEntry(verdict, own)) return;
    const bool is_incidental =
        verdict.primary.oracle == verdict::Oracle::kDisk && !Cites(verdict, own.requirement);
    const bool has_pattern = std::ranges::any_of(sources_, [&](const KnownFailures* list) {
      return list->FindFinding(verdict, own) != nullptr;
    });
    const bool is_finding =
        verdict.kind == verdict::Kind::kFail && (is_further || is_incidental || has_pattern);
    if (is_finding && !is_listed) return NoteFinding(verdict, own);
    const std::string message = Listed(own.message);
    const std::string reason = ReasonFor(verdict.scenario, message);
    list_.entries_[verdict.scenario] = {
        message, reason != kUnreviewed || is_listed ? reason : RecordedReason(own)};
  }

  void NoteFinding(const Verdict& verdict, const verdict::Finding& finding) {
    if (NeedsNoEntry(verdict, finding) || list_.FindFinding(verdict, finding) != nullptr) return;
    // A related list may have a pattern that somebody has adjusted.
    for (const KnownFailures* source : sources_) {
      const FindingEntry* entry = source->FindFinding(verdict, finding);
      if (entry == nullptr || entry->reason == kUnreviewed) continue;
      list_.findings_[entry->Line()] = *entry;
      return;
    }
    Scenarios& scenarios =
        unlisted_[{finding.requirement, verdict::MessagePattern(Listed(finding.message))}];
    scenarios.ids.emplace(verdict.scenario, RecordedReason(finding));
    // The messages about lost data and about a secret in the log do not name the cause, so an entry
    // for any scenario would hide every other such defect.
    const bool names_cause = finding.oracle == verdict::Oracle::kDisk &&
                             finding.requirement != "H-secret-in-log" &&
                             !verdict::TraitsOf(finding.requirement).any_store;
    if (names_cause && !Cites(verdict, finding.requirement))
      scenarios.incidental.insert(verdict.scenario);
    // Which scenario shows a weakness of a Raft log depends on the elections.
    scenarios.depends_on_timing = finding.suite == verdict::Suite::kHardening &&
                                  finding.file.find("/_js_/") != std::string::npos;
  }

  void AddFinding(const Defect& defect, const Scenarios& scenarios) {
    const bool is_widespread =
        scenarios.depends_on_timing || scenarios.incidental.size() >= kWidespread;
    const std::string reason = ReasonFor(defect);
    for (const auto& [id, recorded] : scenarios.ids) {
      const bool is_covered = is_widespread && scenarios.incidental.contains(id);
      const FindingEntry entry{is_covered ? kAnyScenario : id, defect.first, defect.second,
                               reason != kUnreviewed ? reason : recorded};
      list_.findings_[entry.Line()] = entry;
    }
  }

  // Harm beyond a defect is not on record.
  std::string RecordedReason(const verdict::Finding& finding) const {
    const auto found = reasons_.find(finding.defect);
    return found == reasons_.end() || !finding.beyond_defect.empty() ? kUnreviewed : found->second;
  }

  // In the list itself only the same message counts: its author reviewed that one and no other.
  std::string ReasonFor(const std::string& scenario, const std::string& message) const {
    for (const KnownFailures* source : sources_) {
      const Entry* entry = source->FindFailure(scenario, message);
      if (entry != nullptr && entry->reason != kUnreviewed) return entry->reason;
    }
    return kUnreviewed;
  }

  // Only the messages of the disk oracle, which name their requirement, identify a defect without
  // their scenario.
  std::string ReasonFor(const Defect& defect) const {
    if (defect.second.find("(" + defect.first + ")") == std::string::npos) return kUnreviewed;
    for (const KnownFailures* source : sources_) {
      for (const auto& [line, entry] : source->findings_) {
        if (entry.reason != kUnreviewed && entry.pattern == defect.second) return entry.reason;
      }
      for (const auto& [id, entry] : source->entries_) {
        if (entry.reason != kUnreviewed && verdict::MessagePattern(entry.message) == defect.second)
          return entry.reason;
      }
    }
    return kUnreviewed;
  }

  const KnownFailures& before_;
  std::vector<const KnownFailures*> sources_;  // of reasons, the best first
  const std::map<std::string, std::string>& reasons_;
  KnownFailures list_;
  std::map<Defect, Scenarios> unlisted_;
};

KnownFailures KnownFailures::Updated(const std::vector<Verdict>& verdicts,
                                     const std::vector<KnownFailures>& related,
                                     const std::map<std::string, std::string>& reasons) const {
  return Updater(*this, related, reasons).From(verdicts);
}

// Only a person can tell a server that hangs from a slow machine, and list it.
bool KnownFailures::IsAnswer(const Verdict& verdict) {
  if (verdict.kind == verdict::Kind::kTimeout) return !verdict.primary.known.empty();
  return verdict.kind != verdict::Kind::kHarnessError && verdict.kind != verdict::Kind::kUndecided;
}

Status KnownFailures::MayUpdateFrom(const verdict::RunSummary& summary, bool needs_all_answers) {
  if (!summary.trouble.empty())
    return {Code::kInvalid, "the target was not ready for any scenario: " + summary.trouble};
  if (summary.interrupted != 0) return {Code::kInvalid, "it was ended early"};
  const auto open = std::ranges::find_if_not(summary.verdicts, IsAnswer);
  if (!needs_all_answers || open == summary.verdicts.end()) return {};
  return {Code::kInvalid, open->scenario + ": " + verdict::ShownKind(*open) + ": " +
                              report::Printable(open->primary.message)};
}

void KnownFailures::DropDefects(const std::set<std::string>& defects) {
  const auto cites_one = [&](const auto& item) {
    return defects.contains(ListingFor(item.second.reason).defect);
  };
  std::erase_if(entries_, cites_one);
  std::erase_if(findings_, cites_one);
  std::erase_if(defects_, [&](const auto& item) { return defects.contains(item.second); });
}

void KnownFailures::DropUnknown(const std::set<std::string>& all) {
  const auto is_unknown = [&](const std::string& id) {
    return id.find_first_of("*?") == std::string::npos && !suite::IsWorkload(id) &&
           !suite::IsEnumeration(id) && !all.contains(suite::OriginalOf(id));
  };
  std::erase_if(entries_, [&](const auto& item) { return is_unknown(item.first); });
  std::erase_if(findings_, [&](const auto& item) { return is_unknown(item.second.scenarios); });
}

// An entry for harm beyond a defect stays, and so does a reason in the user's own words.
void KnownFailures::NameDefects(const std::set<std::string>& ids,
                                const suite::ScorecardRules& rules) {
  std::erase_if(named_, [&](const auto& item) { return !ids.contains(item.first); });
  for (const std::string& id : ids) {
    if (const suite::Defect* defect = rules.DefectNamed(id))
      named_.try_emplace(id, Entry{defect->summary, ""});
  }
  const auto is_replaced = [&](const std::string& text, const std::string& reason) {
    const auto named = named_.find(ListingFor(reason).defect);
    if (named == named_.end() || text.find("beyond") != std::string::npos) return false;
    const std::string& summary = named->second.message;
    std::string& own = named->second.reason;
    if (!reason.starts_with(summary.substr(0, summary.rfind('.'))) && own.find(reason) == own.npos)
      own += (own.empty() ? "" : "\n") + reason;
    return true;
  };
  std::erase_if(entries_,
                [&](const auto& it) { return is_replaced(it.second.message, it.second.reason); });
  std::erase_if(findings_,
                [&](const auto& it) { return is_replaced(it.second.pattern, it.second.reason); });
}

std::vector<std::string> KnownFailures::Unseen(const std::vector<Verdict>& verdicts) const {
  std::vector<std::string> lines;
  for (const auto& item : findings_) {
    const auto shows_it = [&](const Verdict& verdict) {
      const auto matches = [&](const verdict::Finding& finding) {
        return item.second.Matches(verdict, finding);
      };
      if (item.second.IsRaceOf(verdict)) return verdict::IsFailure(verdict);
      return matches(verdict.primary) || std::ranges::any_of(verdict.findings, matches);
    };
    if (HasRun(item.second.scenarios, verdicts) && std::ranges::none_of(verdicts, shows_it))
      lines.push_back(item.first);
  }
  return lines;
}

}  // namespace atrest::policy
