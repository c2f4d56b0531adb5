#include "harness/tools/rehearse/rehearsal.h"

#include <algorithm>
#include <utility>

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
    if (differences[i].Weight() >= outcome.differences[i].Weight())
      outcome.differences[i] = std::move(differences[i]);
  }
}

Result<Outcome> Open(Plan& plan, const Folders& copies, const Contents& stored,
                     std::optional<size_t> trial) {
  Outcome outcome;
  for (size_t start = 1; start <= kStarts; ++start) {
    ATREST_ASSIGN(Seen seen, plan.Start(copies, trial));
    for (std::string& line : seen.log) {
      const bool is_new = std::ranges::find(outcome.log, line) == outcome.log.end();
      if (is_new && outcome.log.size() < kLogMax) outcome.log.push_back(std::move(line));
    }
    if (!seen.refusal.empty()) {
      outcome.refusal = seen.refusal;
      outcome.refused_at = start;
      break;
    }
    for (const Contents& view : seen.views) Add(Compare(stored, view, seen.now_ns), start, outcome);
  }
  return outcome;
}

// Settings are taken back until one of them explains all.
Result<Cause> FindCause(StoreCopies& copies, Plan& plan, const Contents& stored,
                        const Outcome& outcome) {
  Cause cause;
  cause.evidence = plan.Look();
  uint64_t least = outcome.Weight();
  const std::vector<Trial> trials = plan.Trials();
  for (size_t i = 0; i < trials.size(); ++i) {
    ATREST_ASSIGN(const Folders folders, copies.Make());
    ATREST_ASSIGN(const Outcome tried, Open(plan, folders, stored, i));
    if (tried.Weight() >= least) continue;
    least = tried.Weight();
    cause.setting = trials[i].setting;
    cause.instead = trials[i].instead;
    cause.is_whole = !tried.IsBad();
    if (cause.is_whole) break;
  }
  return cause;
}

}  // namespace

bool Outcome::IsBad() const {
  return !refusal.empty() || std::ranges::any_of(differences, &Difference::IsBad);
}

uint64_t Outcome::Weight() const {
  if (!refusal.empty()) return std::numeric_limits<uint64_t>::max();
  uint64_t weight = 0;
  for (const Difference& difference : differences) weight += difference.Weight();
  return weight;
}

uint64_t Rehearsal::messages() const {
  uint64_t sum = 0;
  for (const auto& [name, stream] : stored) sum += stream.messages.size();
  return sum;
}

uint64_t Rehearsal::unread() const {
  uint64_t sum = 0;
  for (const auto& [name, stream] : stored) sum += stream.unread;
  return sum;
}

bool Rehearsal::IsSafe() const {
  return !outcome.IsBad() && unread() == 0 && use.in_clear.empty() && use.destroyed.empty();
}

Result<Rehearsal> Rehearse(StoreCopies& copies, Plan& plan) {
  Rehearsal rehearsal;
  ATREST_ASSIGN(const Folders folders, copies.Make());
  ATREST_ASSIGN(rehearsal.stored, plan.Read(folders));
  rehearsal.server = plan.server();
  ATREST_ASSIGN(rehearsal.outcome, Open(plan, folders, rehearsal.stored, std::nullopt));
  if (rehearsal.outcome.refusal.empty()) {
    std::vector<std::string> absent;
    for (const Difference& difference : rehearsal.outcome.differences) {
      if (difference.is_absent) absent.push_back(difference.stream);
    }
    ATREST_ASSIGN(rehearsal.use, plan.TryUse(folders, absent));
  }
  if (rehearsal.outcome.IsBad()) {
    ATREST_ASSIGN(rehearsal.cause, FindCause(copies, plan, rehearsal.stored, rehearsal.outcome));
  }
  rehearsal.notes = plan.Notes();
  return rehearsal;
}

}  // namespace atrest::rehearse
