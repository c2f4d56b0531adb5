#include "harness/tools/rehearse/rehearsal.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "harness/tools/analysis/conclusion.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

constexpr size_t kLogMax = 20;

// The worst of each stream stands; of equals the last.
void Add(std::vector<Difference> differences, size_t start, Outcome& outcome) {
  if (outcome.differences.empty()) {
    outcome.differences.resize(differences.size());
    outcome.since.resize(differences.size());
  }
  for (size_t i = 0; i < differences.size(); ++i) {
    if (differences[i].IsBad() && outcome.since[i] == 0) outcome.since[i] = start;
    Difference& worst = outcome.differences[i];
    const bool is_unanswered = worst.is_unanswered || differences[i].is_unanswered;
    if (differences[i].Weight() >= worst.Weight()) worst = std::move(differences[i]);
    worst.is_unanswered = is_unanswered;
  }
}

void AddNewFindings(analysis::Findings findings, size_t start, Outcome& outcome) {
  for (analysis::Finding& finding : findings) {
    const auto is_same = [&](const analysis::Finding& known) {
      return known.id == finding.id && known.stream == finding.stream &&
             known.consumer == finding.consumer;
    };
    finding.start = start == 1 ? 1 : 2;
    if (std::ranges::none_of(outcome.findings, is_same))
      outcome.findings.push_back(std::move(finding));
  }
}

Result<Outcome> Open(Plan& plan, const Folders& copies, const Contents& stored,
                     std::optional<size_t> trial) {
  Outcome outcome;
  ReadTime time;
  for (size_t start = 1; start <= kStarts; ++start) {
    ATREST_ASSIGN(Seen seen, plan.Start(copies, trial, start));
    for (std::string& line : seen.log) {
      const bool is_new = std::ranges::find(outcome.log, line) == outcome.log.end();
      if (is_new && outcome.log.size() < kLogMax) outcome.log.push_back(std::move(line));
    }
    if (!seen.refusal.empty()) {
      outcome.refusal = seen.refusal;
      outcome.refused_at = start;
      break;
    }
    AddNewFindings(std::move(seen.findings), start, outcome);
    time = {seen.time.now_ns, std::max(time.uptime_ns, seen.time.uptime_ns)};
    for (const Contents& view : seen.views) {
      ATREST_ASSIGN(auto differences, Compare(stored, view, time));
      Add(std::move(differences), start, outcome);
    }
  }
  return outcome;
}

// Settings are taken back until one of them explains all.
Result<Cause> FindCause(const Copier& copy, Plan& plan, const Contents& stored,
                        const Outcome& outcome) {
  Cause cause;
  cause.evidence = plan.Look();
  uint64_t least = outcome.Weight();
  const std::vector<Trial> trials = plan.Trials();
  for (size_t i = 0; i < trials.size(); ++i) {
    ATREST_ASSIGN(const Folders folders, copy());
    ATREST_ASSIGN(const Outcome tried, Open(plan, folders, stored, i));
    if (tried.Weight() >= least || tried.HasUnanswered()) continue;
    least = tried.Weight();
    cause.setting = trials[i].setting;
    cause.instead = trials[i].instead;
    cause.reseal_options = trials[i].reseal_options;
    cause.is_whole = !tried.IsBad();
    if (cause.is_whole) break;
  }
  return cause;
}

}  // namespace

bool Outcome::IsBad() const {
  return !refusal.empty() || std::ranges::any_of(differences, &Difference::IsBad);
}

bool Outcome::HasUnanswered() const {
  return std::ranges::any_of(differences, &Difference::is_unanswered);
}

uint64_t Outcome::Weight() const {
  if (!refusal.empty()) return std::numeric_limits<uint64_t>::max();
  uint64_t weight = 0;
  for (const Difference& difference : differences) weight += difference.Weight();
  return weight;
}

bool Rehearsal::Starts() const {
  return outcome.refusal.empty() && std::ranges::none_of(findings, [](const analysis::Finding& it) {
           return it.effect == analysis::Effect::kNoStart && Has(it, analysis::kNotRehearsed);
         });
}

uint64_t Rehearsal::messages() const { return CountMessages(stored); }

uint64_t Rehearsal::unread() const {
  uint64_t sum = 0;
  for (const auto& [name, stream] : stored) sum += stream.unread;
  return sum;
}

Conclusion Rehearsal::conclusion() const {
  Conclusion result = analysis::ConclusionOf(findings);
  const auto add = [](bool holds, const char* clause, std::vector<std::string>& clauses) {
    if (holds) clauses.emplace_back(clause);
  };
  add(!outcome.refusal.empty(), "the server does not start", result.failures);
  add(outcome.refusal.empty() && outcome.IsBad(), "clients would not get what the store holds",
      result.failures);
  add(!use.in_clear.empty(), "data would be stored in plaintext", result.failures);
  add(!use.destroyed.empty(), "the server could delete messages", result.failures);
  add(!was_started, "no server was started", result.doubts);
  add(unread() > 0, "parts of the store could not be read", result.doubts);
  add(outcome.HasUnanswered(), "the server left a question unanswered", result.doubts);
  return result;
}

analysis::Answer Rehearsal::answer() const {
  const Conclusion result = conclusion();
  if (!result.failures.empty()) return analysis::Answer::kNotSafe;
  return result.doubts.empty() ? analysis::Answer::kSafe : analysis::Answer::kUnknown;
}

Result<Rehearsal> Rehearse(const Copier& copy, Plan& plan) {
  Rehearsal rehearsal;
  ATREST_ASSIGN(const Folders folders, copy());
  ATREST_ASSIGN(rehearsal.stored, plan.Read(folders));
  rehearsal.server = plan.server();
  rehearsal.findings = plan.Findings();
  rehearsal.was_started = plan.CanBeStarted();
  if (!rehearsal.was_started) return rehearsal;
  ATREST_ASSIGN(rehearsal.outcome, Open(plan, folders, rehearsal.stored, std::nullopt));
  for (const analysis::Finding& finding : rehearsal.outcome.findings)
    rehearsal.findings.push_back(finding);
  if (rehearsal.outcome.refusal.empty() && !rehearsal.outcome.HasUnanswered()) {
    std::vector<std::string> absent;
    for (const Difference& difference : rehearsal.outcome.differences) {
      if (difference.is_absent) absent.push_back(difference.stream);
    }
    ATREST_ASSIGN(rehearsal.use, plan.TryUse(folders, absent, copy));
    for (const analysis::Finding& finding : rehearsal.use.findings)
      rehearsal.findings.push_back(finding);
  }
  if (rehearsal.outcome.IsBad()) {
    ATREST_ASSIGN(rehearsal.cause, FindCause(copy, plan, rehearsal.stored, rehearsal.outcome));
  }
  rehearsal.notes = plan.Notes();
  return rehearsal;
}

}  // namespace atrest::rehearse
