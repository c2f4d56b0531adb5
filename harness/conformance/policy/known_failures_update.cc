// How `atrest run --update` makes a list of known failures from a run.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/policy/known_failures.h"
#include "harness/conformance/suite/choose.h"
#include "harness/scenario/verdict/message_pattern.h"
#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::policy {

using suite::IsWorkload;
using verdict::Verdict;

namespace {

// A list may hold both scenarios and crash workloads, and a run may have only one of the two kinds.
bool HasKindOf(const std::string& id, const std::vector<Verdict>& verdicts) {
  return std::ranges::any_of(verdicts, [&](const Verdict& verdict) {
    return IsWorkload(verdict.scenario) == IsWorkload(id);
  });
}

}  // namespace

class KnownFailures::Updater {
 public:
  Updater(const KnownFailures& before, const std::vector<KnownFailures>& related)
      : before_(before), sources_{&before} {
    for (const KnownFailures& list : related) sources_.push_back(&list);
    list_.head_ = before.head_;
  }

  KnownFailures From(const std::vector<Verdict>& verdicts) {
    KeepFindings(verdicts);
    for (const auto& entry : before_.entries_) {
      if (!HasKindOf(entry.first, verdicts)) list_.entries_.insert(entry);
    }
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
    std::set<std::string> ids;
    std::set<std::string> incidental;  // those of them that an entry for any scenario may cover
    bool depends_on_timing = false;
  };

  static bool Cites(const Verdict& verdict, const std::string& requirement) {
    return std::ranges::find(verdict.requirements, requirement) != verdict.requirements.end();
  }

  // In the corpus, the signatures of the defects accept findings.
  static bool NeedsNoEntry(const Verdict& verdict, const verdict::Finding& finding) {
    return suite::IsCorpus(verdict.scenario) && !finding.known.empty();
  }

  // Keeps every entry for a finding, unless its scenario no longer exists.
  void KeepFindings(const std::vector<Verdict>& verdicts) {
    for (auto [line, entry] : before_.findings_) {
      const bool is_pattern = entry.scenarios.find_first_of("*?") != std::string::npos;
      if (!is_pattern && HasKindOf(entry.scenarios, verdicts) &&
          std::ranges::find(verdicts, entry.scenarios, &Verdict::scenario) == verdicts.end())
        continue;
      if (entry.reason == kUnreviewed) entry.reason = ReasonFor({entry.requirement, entry.pattern});
      list_.findings_[line] = entry;
    }
  }

  // One run cannot show that a failure is certain. A scenario therefore keeps its may-pass mark, or
  // takes it from a related list. Returns whether VERDICT is a failure of such a scenario.
  bool AddRace(const Verdict& verdict) {
    if (!verdict::IsFailure(verdict) || before_.entries_.contains(verdict.scenario)) return false;
    for (const KnownFailures* source : sources_) {
      if (const FindingEntry* race = source->FindRace(verdict)) {
        list_.findings_[race->Line()] = *race;
        return true;
      }
    }
    const bool may_pass = std::ranges::any_of(before_.findings_, [&](const auto& item) {
      return item.second.requirement == kMayPass && item.second.scenarios == verdict.scenario;
    });
    if (!may_pass) return false;
    const FindingEntry entry{verdict.scenario, kMayPass, Listed(verdict.primary.message),
                             kUnreviewed};
    if (before_.FindFinding(verdict, verdict.primary) == nullptr)
      list_.findings_[entry.Line()] = entry;
    return true;
  }

  // A failure needs an exact entry if the scenario is about it. What another check or a newer one
  // found is listed as a finding, so that the list also fits a run of an earlier suite version.
  void AddFailure(const Verdict& verdict) {
    if (AddRace(verdict)) return;
    const bool is_failure = verdict::IsFailure(verdict);
    const bool is_newer =
        is_failure && IsOlder(verdict::Check::kExpectation, verdict.primary.check);
    const auto old = before_.entries_.find(verdict.scenario);
    if (old != before_.entries_.end() &&
        (IsUnasked(verdict) || is_newer || MayBeUnseen(old->second, verdict)))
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
        verdict.kind == verdict::Kind::kFail && (is_newer || is_incidental || has_pattern);
    if (is_finding && !is_listed) return NoteFinding(verdict, own);
    const std::string message = Listed(own.message);
    list_.entries_[verdict.scenario] = {message, ReasonFor(verdict.scenario, message)};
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
    scenarios.ids.insert(verdict.scenario);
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
    for (const std::string& id : scenarios.ids) {
      const bool is_covered = is_widespread && scenarios.incidental.contains(id);
      const FindingEntry entry{is_covered ? kAnyScenario : id, defect.first, defect.second, reason};
      list_.findings_[entry.Line()] = entry;
    }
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
  KnownFailures list_;
  std::map<Defect, Scenarios> unlisted_;
};

KnownFailures KnownFailures::Updated(const std::vector<Verdict>& verdicts,
                                     const std::vector<KnownFailures>& related) const {
  return Updater(*this, related).From(verdicts);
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
    if (HasKindOf(item.first, verdicts) && std::ranges::none_of(verdicts, shows_it))
      lines.push_back(item.first);
  }
  return lines;
}

}  // namespace atrest::policy
