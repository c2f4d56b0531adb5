// How `atrest run --update` makes a list of known failures from a run.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/printable.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/decide/policy/known_failures.h"
#include "harness/conformance/decide/policy/quoted_entry.h"
#include "harness/scenario/verdict/message_pattern.h"
#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::policy {

using verdict::Verdict;

namespace {

using Kind = ListEntry::Kind;
using Reach = suite::FactPattern::Reach;

bool Cites(const Failure& failure) {
  return std::ranges::contains(failure.verdict().requirements, failure.finding().requirement);
}

// A failure is certain only if the scenario is about it, and has shown it in every attempt.
Kind KindFor(const Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  if (!failure.is_primary()) return Kind::kOccasional;
  if (finding.recurrence.seen < finding.recurrence.attempts) return Kind::kRace;
  const bool is_in_passing =
      IsHeldToEnd(finding.check) || finding.oracle == verdict::Oracle::kCrash ||
      finding.oracle == verdict::Oracle::kExperiment ||
      suite::IsEnumeration(failure.verdict().scenario) ||
      (finding.oracle == verdict::Oracle::kDisk &&
       (!Cites(failure) || finding.check == verdict::Check::kRecordedWrites));
  return is_in_passing && failure.kind() == verdict::Kind::kFail ? Kind::kOccasional
                                                                 : Kind::kCertain;
}

// The stream is left open where the bound of a search or the place of a crash decides it.
ListEntry EntryFor(const Failure& failure, const std::string& scenarios, Kind kind,
                   const std::string& reason, bool has_steady_extent) {
  const verdict::Finding& finding = failure.finding();
  ListEntry entry{.scenarios = scenarios,
                  .kind = kind,
                  .requirement = kind == Kind::kOccasional ? finding.requirement : "",
                  .comment = AsComment(finding.message),
                  .reason = reason};
  if (finding.lacks_facts) {
    if (kind != Kind::kCertain) entry.comment = verdict::MessagePattern(entry.comment);
    return entry;
  }
  const bool is_anywhere = finding.oracle == verdict::Oracle::kCrash || finding.failed_case ||
                           scenarios == ListEntry::kAnyScenario;
  entry.facts = suite::FactPattern::Of(finding, is_anywhere         ? Reach::kAnyStreamAndExtent
                                                : has_steady_extent ? Reach::kThisHarm
                                                                    : Reach::kAnyExtent);
  return entry;
}

// A loss and a secret in the log do not tell their cause, so an entry for any scenario would hide
// every other such defect.
bool MayBeListedForAll(const Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  return finding.oracle == verdict::Oracle::kDisk && finding.requirement != "H-secret-in-log" &&
         !verdict::TraitsOf(finding.requirement).any_store && !Cites(failure);
}

bool HasRun(const std::string& scenarios, const std::vector<Verdict>& verdicts) {
  return std::ranges::any_of(verdicts, [&](const Verdict& verdict) {
    return suite::MatchesGlob(scenarios, verdict.scenario);
  });
}

}  // namespace

class KnownFailures::Updater {
 public:
  Updater(const KnownFailures& before, const std::vector<KnownFailures>& related,
          const std::map<std::string, std::string>& reasons, bool is_whole)
      : before_(before), related_(related), reasons_(reasons), is_whole_(is_whole), list_(before) {}

  KnownFailures From(const std::vector<Verdict>& verdicts) {
    std::vector<Failure> failures;
    for (const Verdict& verdict : verdicts) {
      DropOutdated(verdict);
      for (const Failure& failure : FailuresOf(verdict)) {
        const bool has_failed = !failure.is_primary() || verdict::IsFailure(verdict);
        if (has_failed && !IsNamed(failure.finding())) failures.push_back(failure);
      }
    }
    // The entry of an original covers its variants, so it is made first.
    std::ranges::stable_sort(failures, {}, [](const Failure& failure) {
      return suite::LineageOf(failure.verdict().scenario).size();
    });
    for (const Failure& failure : failures) Convert(failure);
    for (const Failure& failure : failures) Note(failure);
    for (const auto& [facts, alike] : occasional_) AddOccasional(alike);
    return std::move(list_);
  }

 private:
  // A finding on disk that this many scenarios show is listed for all scenarios.
  static constexpr size_t kWidespread = 5;

  bool IsNamed(const verdict::Finding& finding) const {
    return !finding.known.empty() && finding.beyond_defect.empty() &&
           list_.named_.contains(AcceptedDefectOf(finding));
  }

  // In the corpus, in variants and in short histories, signatures accept findings.
  static bool NeedsNoEntry(const Failure& failure) {
    if (failure.is_new()) return failure.is_flaky();
    const std::string& id = failure.verdict().scenario;
    const bool is_derived = suite::IsEnumeration(id) || suite::OriginalOf(id) != id;
    return suite::IsCorpus(id) ||
           (is_derived && failure.finding().accepted_by == verdict::Rule::kKnownDefect);
  }

  void Insert(const ListEntry& entry) { list_.entries_.try_emplace(entry.Key(), entry); }

  void DropOutdated(const Verdict& verdict) {
    const ListEntry* const entry = before_.FindOfKind(Kind::kCertain, verdict.scenario);
    if (entry != nullptr && !before_.Shows(*entry, verdict) && !IsUnasked(verdict) &&
        !entry->MayBeUnseen(verdict))
      list_.entries_.erase(entry->Key());
  }

  void Convert(const Failure& failure) {
    const ListEntry* const quoted = before_.Find(failure);
    if (quoted == nullptr || quoted->facts || failure.finding().lacks_facts) return;
    const bool has_all_forms = suite::HasWildcard(quoted->scenarios)
                                   ? is_whole_
                                   : quoted->scenarios == failure.verdict().scenario ||
                                         !list_.entries_.contains(quoted->Key());
    if (!has_all_forms) return;
    const bool is_first = list_.entries_.erase(quoted->Key()) > 0;
    if ((quoted->kind == Kind::kCertain && !is_first) || list_.Find(failure) != nullptr) return;
    Insert(EntryFor(failure, quoted->scenarios, quoted->kind, quoted->reason,
                    quoted->kind == Kind::kCertain || !suite::HasWildcard(quoted->comment)));
  }

  void Note(const Failure& failure) {
    const std::string& id = failure.verdict().scenario;
    const ListEntry* const reviewed = ReviewedEntryFor(failure);
    if (const ListEntry* own = list_.Find(failure)) {
      if (own->reason == kUnreviewed && reviewed != nullptr)
        list_.entries_.at(own->Key()).reason = reviewed->reason;
      return;
    }
    if (NeedsNoEntry(failure)) return;
    const std::string reason = ReasonFor(failure);
    // One run cannot show that a failure is certain, so a scenario keeps its may-pass mark.
    const bool was_race = list_.FindOfKind(Kind::kRace, id) != nullptr ||
                          (reviewed != nullptr && reviewed->kind == Kind::kRace);
    Kind kind = failure.is_primary() && was_race ? Kind::kRace : KindFor(failure);
    if (list_.FindOfKind(Kind::kCertain, id) != nullptr) kind = Kind::kOccasional;
    // A related list may have a pattern that somebody has adjusted.
    const bool is_copied = reviewed != nullptr && reviewed->facts &&
                           (reviewed->kind == Kind::kOccasional ||
                            (kind == Kind::kRace && reviewed->kind == kind &&
                             list_.FindOfKind(Kind::kCertain, reviewed->scenarios) == nullptr));
    if (is_copied && list_.Matches(*reviewed, failure)) {
      Insert(*reviewed);
    } else if (kind != Kind::kOccasional) {
      Insert(EntryFor(failure, id, kind, reason, kind == Kind::kCertain));
    } else {
      const auto facts = suite::FactPattern::Of(failure.finding(), Reach::kAnyStreamAndExtent);
      occasional_[facts.Print()].push_back(failure);
    }
  }

  void AddOccasional(const std::vector<Failure>& alike) {
    std::set<std::string> in_passing;
    for (const Failure& failure : alike) {
      if (MayBeListedForAll(failure)) in_passing.insert(failure.verdict().scenario);
    }
    for (const Failure& failure : alike) {
      // Which scenario shows a weakness of a Raft log depends on the elections.
      const verdict::Finding& finding = failure.finding();
      const bool is_widespread =
          in_passing.size() >= kWidespread ||
          (finding.suite == verdict::Suite::kHardening && finding.file.contains("/_js_/"));
      const bool is_for_all = is_widespread && MayBeListedForAll(failure);
      if (list_.Find(failure) != nullptr) continue;
      Insert(EntryFor(failure, is_for_all ? ListEntry::kAnyScenario : failure.verdict().scenario,
                      Kind::kOccasional, ReasonFor(failure), /*has_steady_extent=*/true));
    }
  }

  const ListEntry* ReviewedEntryFor(const Failure& failure) const {
    for (const KnownFailures& list : related_) {
      const ListEntry* const entry = list.Find(failure);
      if (entry != nullptr && entry->reason != kUnreviewed) return entry;
    }
    return nullptr;
  }

  std::string ReasonFor(const Failure& failure) const {
    if (const ListEntry* reviewed = ReviewedEntryFor(failure)) return reviewed->reason;
    const verdict::Finding& finding = failure.finding();
    if (!finding.beyond_defect.empty()) return kUnreviewed;
    if (const auto found = reasons_.find(finding.defect); found != reasons_.end())
      return found->second;
    // Only a finding about a file identifies a defect without its scenario.
    const auto reason_in = [&](const KnownFailures& list) -> std::string {
      for (const auto& [key, entry] : list.entries_) {
        if (entry.reason != kUnreviewed && entry.facts && entry.facts->Has("file") &&
            entry.facts->Matches(finding, {}))
          return entry.reason;
      }
      return kUnreviewed;
    };
    std::string reason = reason_in(list_);
    for (const KnownFailures& list : related_) {
      if (reason == kUnreviewed) reason = reason_in(list);
    }
    return reason;
  }

  const KnownFailures& before_;
  const std::vector<KnownFailures>& related_;  // The best source of reasons comes first.
  const std::map<std::string, std::string>& reasons_;
  const bool is_whole_;
  KnownFailures list_;
  std::map<std::string, std::vector<Failure>> occasional_;  // By their facts.
};

KnownFailures KnownFailures::Updated(const std::vector<Verdict>& verdicts,
                                     const std::vector<KnownFailures>& related,
                                     const std::map<std::string, std::string>& reasons,
                                     bool is_whole) const {
  return Updater(*this, related, reasons, is_whole).From(verdicts);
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
  std::erase_if(defects_, [&](const auto& item) { return defects.contains(item.second); });
}

void KnownFailures::DropUnknown(const std::set<std::string>& all) {
  const auto is_unknown = [&](const std::string& id) {
    return !suite::HasWildcard(id) && !suite::IsWorkload(id) && !suite::IsEnumeration(id) &&
           !all.contains(suite::OriginalOf(id));
  };
  std::erase_if(entries_, [&](const auto& item) { return is_unknown(item.second.scenarios); });
}

// An entry for harm beyond a defect stays, and so does a reason in the user's own words.
void KnownFailures::NameDefects(const std::set<std::string>& ids,
                                const suite::ScorecardRules& rules) {
  std::erase_if(named_, [&](const auto& item) { return !ids.contains(item.first); });
  for (const std::string& id : ids) {
    if (const suite::Defect* defect = rules.DefectNamed(id))
      named_.try_emplace(id, NamedDefect{defect->summary, ""});
  }
  const auto is_replaced = [&](const auto& item) {
    const ListEntry& entry = item.second;
    const std::string& reason = entry.reason;
    const auto named = named_.find(ListingFor(reason).defect);
    if (named == named_.end() ||
        (entry.facts ? entry.facts->Has("beyond") : QuotesHarmBeyondDefect(entry)))
      return false;
    const std::string& summary = named->second.comment;
    std::string& own = named->second.reason;
    if (!reason.starts_with(summary.substr(0, summary.rfind('.'))) && own.find(reason) == own.npos)
      own += (own.empty() ? "" : "\n") + reason;
    return true;
  };
  std::erase_if(entries_, is_replaced);
}

std::vector<std::string> KnownFailures::Unseen(const std::vector<Verdict>& verdicts) const {
  std::vector<std::string> lines;
  for (const auto& item : entries_) {
    const ListEntry& entry = item.second;
    const auto shows_it = [&](const Verdict& verdict) { return Shows(entry, verdict); };
    if (entry.kind != Kind::kCertain && HasRun(entry.scenarios, verdicts) &&
        std::ranges::none_of(verdicts, shows_it))
      lines.push_back(entry.Line());
  }
  return lines;
}

}  // namespace atrest::policy
