#include "harness/conformance/decide/policy/known_failures.h"

#include <algorithm>
#include <optional>
#include <regex>
#include <tuple>
#include <utility>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/verdict/known_race.h"
#include "reference/base/saved_text.h"
#include "reference/base/utf8.h"

namespace atrest::policy {
namespace {

using suite::IsWorkload;
using Kind = ListEntry::Kind;

constexpr char kBetween[] = " # ";
constexpr size_t kIdBytesMax = 64;

std::vector<std::string> LinesOf(std::string_view text) {
  std::vector<std::string> lines;
  for (size_t at = 0; at < text.size();) {
    const size_t end = std::min(text.find('\n', at), text.size());
    lines.emplace_back(text.substr(at, end - at));
    at = end + 1;
  }
  return lines;
}

// A line of comment without its sign.
std::string Uncommented(const std::string& line) {
  return line.substr(line.starts_with("# ") ? 2 : 1);
}

// Lists of the older format have this comment, which is no part of a reason.
bool IsSuiteMark(const std::string& line) {
  static const std::regex kMark(R"(#[# \t]*suite version:[ \t]*[0-9.]+)", std::regex::icase);
  return line.size() < kIdBytesMax && std::regex_match(line, kMark);
}

bool IsDefectId(const std::string& word) {
  static const std::regex kId("[a-z]+-[0-9]+", std::regex::icase);
  return word.size() < kIdBytesMax && std::regex_match(word, kId);
}

std::string Commented(const std::string& text) {
  std::string lines;
  for (const std::string& line : LinesOf(text)) lines += (line.empty() ? "#" : "# " + line) + '\n';
  return lines;
}

std::string InOneLine(std::string text) {
  std::ranges::replace(text, '\n', ' ');
  return text;
}

// A reader must be able to look it up.
bool HasLink(const std::string& reason) {
  return reason.find("://") != std::string::npos || reason.find(".md") != std::string::npos;
}

void AddLine(std::string& text, const std::string& line) {
  if (!text.empty()) text += '\n';
  text += line;
}

}  // namespace

Result<KnownFailures> KnownFailures::Parse(const std::string& file, std::string_view text) {
  KnownFailures known;
  std::string comment;   // what was last commented
  bool is_open = false;  // that comment goes on in the next line
  size_t number = 0;
  const auto saved = SavedText(text);
  if (!saved.ok()) return Status(Code::kInvalid, file + ": " + saved.status().message());
  const auto fail = [&](const std::string& why) {
    return Status(Code::kInvalid, file + ":" + std::to_string(number) + ": " + why);
  };
  for (const std::string& saved_line : LinesOf(saved.value())) {
    const std::string line = WithoutBlankEnd(saved_line);
    ++number;
    if (line.starts_with('#')) {
      if (IsSuiteMark(line)) {
        known.has_suite_mark_ = true;
        continue;
      }
      if (!is_open) comment.clear();
      AddLine(comment, Uncommented(line));
      is_open = true;
      continue;
    }
    is_open = false;
    if (line.empty()) {
      if (known.empty() && known.head_.empty()) known.head_ = comment;
      comment.clear();
      continue;
    }
    if (const std::string id = line.substr(0, line.find_first_of(" \t#")); IsDefectId(id)) {
      const size_t next = line.find_first_not_of(" \t", id.size());
      if (next != std::string::npos && line[next] != '#')
        return fail("only a comment may follow the id of a defect");
      const std::string remark = next == std::string::npos ? "" : Uncommented(line.substr(next));
      known.named_.try_emplace(ToLower(id), NamedDefect{remark, comment});
      continue;
    }
    auto entry = ListEntry::Parse(line, comment);
    if (!entry.ok()) return fail(entry.status().message());
    if (comment.empty()) return fail("no reason stands above the entry");
    if (comment != kUnreviewed && !HasLink(comment))
      return fail("the reason above has no link (a URL, or the path of a document)");
    const Status added = known.Add(std::move(entry).value());
    if (!added.ok()) return fail(added.message());
  }
  if (known.empty() && known.head_.empty()) known.head_ = comment;
  return known;
}

Status KnownFailures::Add(ListEntry entry) {
  const std::string id = entry.scenarios;
  if (entry.kind == Kind::kCertain && FindOfKind(Kind::kCertain, id) != nullptr)
    return {Code::kInvalid, id + " is listed twice"};
  if (entry.kind != Kind::kOccasional &&
      FindOfKind(entry.kind == Kind::kRace ? Kind::kCertain : Kind::kRace, id) != nullptr)
    return {Code::kInvalid, id + " is listed both with and without may-pass"};
  const std::string key = entry.Key();
  const bool is_new = entries_.emplace(key, std::move(entry)).second;
  return is_new ? Status() : Status(Code::kInvalid, key + " is listed twice");
}

bool KnownFailures::IsUnasked(const verdict::Verdict& verdict) {
  return verdict.kind == verdict::Kind::kSkipped &&
         (verdict.needs_older_server || verdict.obstacle == verdict::Obstacle::kSetup ||
          verdict.obstacle == verdict::Obstacle::kUnreached);
}

bool KnownFailures::Matches(const ListEntry& entry, const Failure& failure) const {
  return entry.Matches(failure, {.any_extent = origin_ == Origin::kOtherRelease,
                                 .any_further_effect = bounded_.contains(entry.reason)}) &&
         entry.AppliesTo(failure.verdict());
}

bool KnownFailures::Shows(const ListEntry& entry, const verdict::Verdict& verdict) const {
  return std::ranges::any_of(FailuresOf(verdict),
                             [&](const Failure& failure) { return Matches(entry, failure); });
}

// An entry for this very scenario comes first. The kind that says most about a scenario is for its
// own failure, and the one that says least for the others.
const ListEntry* KnownFailures::Find(const Failure& failure) const {
  const auto rank = [&](const ListEntry& entry) {
    const int kind = static_cast<int>(entry.kind);
    return std::pair(entry.scenarios == failure.verdict().scenario,
                     failure.is_primary() ? kind : -kind);
  };
  const ListEntry* best = nullptr;
  for (const auto& [key, entry] : entries_) {
    if ((best == nullptr || rank(entry) > rank(*best)) && Matches(entry, failure)) best = &entry;
  }
  return best;
}

const ListEntry* KnownFailures::FindOfKind(Kind kind, const std::string& scenario) const {
  for (auto at = entries_.lower_bound(scenario + ' ');
       at != entries_.end() && at->second.scenarios == scenario; ++at) {
    if (at->second.kind == kind) return &at->second;
  }
  return nullptr;
}

void KnownFailures::ResolveDefects(const suite::ScorecardRules& rules) {
  for (const auto& [key, entry] : entries_) defects_.try_emplace(entry.reason);
  for (auto& [reason, id] : defects_) {
    const suite::Defect* const defect = rules.DefectOf(InOneLine(reason));
    if (defect == nullptr) continue;
    id = defect->id;
    if (defect->BoundsHarm()) bounded_.insert(reason);
  }
}

verdict::Listing KnownFailures::ListingFor(const std::string& reason) const {
  const auto cited = defects_.find(reason);
  return {InOneLine(reason), cited == defects_.end() ? "" : cited->second,
          origin_ != Origin::kUser};
}

std::set<std::string> KnownFailures::NamedDefects() const {
  std::set<std::string> ids;
  for (const auto& [id, entry] : named_) ids.insert(id);
  return ids;
}

std::set<std::string> KnownFailures::CitedDefects() const {
  std::set<std::string> cited;
  for (const auto& [reason, defect] : defects_) cited.insert(defect);
  cited.erase("");
  return cited;
}

bool KnownFailures::has_older_format() const {
  const auto quotes_defect = [&](const auto& item) {
    return !item.second.facts && !ListingFor(item.second.reason).defect.empty();
  };
  return named_.empty() && (has_suite_mark_ || std::ranges::any_of(entries_, quotes_defect));
}

size_t KnownFailures::CountUnconverted() const {
  return static_cast<size_t>(std::ranges::count_if(entries_, [&](const auto& item) {
    return !item.second.facts && ListingFor(item.second.reason).defect.empty();
  }));
}

std::set<std::string> KnownFailures::DefectsLeftOutBy(const KnownFailures& users) const {
  const std::set<std::string> named = users.NamedScenarios();
  std::set<std::string> shown;
  std::set<std::string> accepted = users.CitedDefects();
  accepted.insert("");
  for (const auto& [key, entry] : entries_) {
    const std::string defect = ListingFor(entry.reason).defect;
    if (named.contains(entry.scenarios)) accepted.insert(defect);
    if (entry.kind != Kind::kRace && entry.scenarios.find("/upgrade/") == std::string::npos)
      shown.insert(defect);
  }
  std::erase_if(shown, [&](const std::string& defect) { return accepted.contains(defect); });
  return shown;
}

verdict::Listing KnownFailures::ListingOf(const Failure& failure) const {
  const verdict::Verdict& verdict = failure.verdict();
  const ListEntry* const entry = failure.is_primary() && verdict::IsPass(verdict)
                                     ? FindOfKind(Kind::kRace, verdict.scenario)
                                     : Find(failure);
  return entry == nullptr ? verdict::Listing() : ListingFor(entry->reason);
}

bool KnownFailures::MayPass(const ListEntry& entry, const verdict::Verdict& verdict) const {
  // A shipped list knows nothing of the user's older server, wrapper or target file.
  const bool depends_on_user =
      verdict.needs_older_server || verdict.kind == verdict::Kind::kSkipped;
  return IsUnasked(verdict) || entry.MayBeUnseen(verdict) || origin_ == Origin::kOtherRelease ||
         (origin_ == Origin::kShipped && depends_on_user);
}

std::set<std::string> KnownFailures::NamedScenarios() const {
  std::set<std::string> named;
  for (const auto& [key, entry] : entries_) {
    if (!suite::HasWildcard(entry.scenarios)) named.insert(entry.scenarios);
  }
  std::erase_if(named, IsWorkload);
  std::erase_if(named, suite::IsEnumeration);
  return named;
}

std::vector<verdict::ListedFailure> KnownFailures::Entries() const {
  std::vector<verdict::ListedFailure> all;
  for (const auto& [key, entry] : entries_) {
    all.push_back({entry.scenarios, entry.requirement, ListingFor(entry.reason).defect,
                   entry.kind == Kind::kCertain});
  }
  return all;
}

bool KnownFailures::HasWorkloads() const {
  return std::ranges::any_of(entries_, [](const auto& item) { return IsWorkload(item.first); });
}

std::map<std::string, std::string> KnownFailures::Fixed(
    const std::vector<verdict::Verdict>& verdicts) const {
  std::map<std::string, std::string> fixed;
  for (const verdict::Verdict& verdict : verdicts) {
    const ListEntry* const entry = FindOfKind(Kind::kCertain, verdict.scenario);
    if (entry != nullptr && verdict::IsPass(verdict) && !Shows(*entry, verdict) &&
        !entry->MayBeUnseen(verdict))
      fixed[verdict.scenario] = ListingFor(entry->reason).defect;
  }
  return fixed;
}

std::optional<verdict::Departure> KnownFailures::DepartureOf(
    const verdict::Verdict& verdict) const {
  if (!verdict.primary.known.empty() || verdict.kind == verdict::Kind::kHarnessError)
    return std::nullopt;
  // Nobody has promised that another release decides every scenario, or that a hook can run.
  const bool is_undecided =
      verdict.kind == verdict::Kind::kTimeout || verdict.kind == verdict::Kind::kUndecided;
  if (is_undecided &&
      (origin_ == Origin::kOtherRelease || verdict.obstacle == verdict::Obstacle::kSetup))
    return std::nullopt;
  const ListEntry* const entry = FindOfKind(Kind::kCertain, verdict.scenario);
  const bool is_listed = entry != nullptr;
  const std::string kind = verdict::ShownKind(verdict);
  const auto departure = [&](const std::string& text) {
    return verdict::Departure{verdict.scenario, verdict.scenario + ": " + text};
  };
  if (verdict::IsFailure(verdict)) {
    return departure(kind + (is_listed ? " otherwise than listed: " : ", but not listed: ") +
                     AsComment(verdict.primary.message));
  }
  if (!is_listed || Shows(*entry, verdict) || MayPass(*entry, verdict)) return std::nullopt;
  return departure("listed, but its verdict is " + kind);
}

std::vector<verdict::Departure> KnownFailures::UnknownScenarios(
    const std::set<std::string>& all) const {
  std::vector<verdict::Departure> departures;
  for (const std::string& id : NamedScenarios()) {
    if (!all.contains(suite::OriginalOf(id)) && origin_ != Origin::kOtherRelease)
      departures.push_back({id, id + ": listed, but there is no such scenario"});
  }
  return departures;
}

std::vector<std::string> KnownFailures::ChangesFrom(const KnownFailures& before) const {
  std::vector<std::string> lines;
  for (const auto& [id, entry] : named_) {
    if (!before.named_.contains(id)) lines.push_back("added: " + id + kBetween + entry.comment);
  }
  for (const auto& [id, entry] : before.named_) {
    if (!named_.contains(id)) lines.push_back("dropped: " + id + kBetween + entry.comment);
  }
  const auto counterpart = [](const ListEntry& entry, const KnownFailures& other) {
    return entry.kind == Kind::kCertain ? other.FindOfKind(entry.kind, entry.scenarios) : nullptr;
  };
  for (const auto& [key, entry] : entries_) {
    if (before.entries_.contains(key)) continue;
    const ListEntry* const was = counterpart(entry, before);
    lines.push_back(was == nullptr ? "added: " + entry.Line()
                                   : "changed: " + entry.Line() + ", it was: " + was->Line());
  }
  for (const auto& [key, entry] : before.entries_) {
    if (!entries_.contains(key) && counterpart(entry, *this) == nullptr)
      lines.push_back("dropped: " + entry.Line());
  }
  return lines;
}

std::string KnownFailures::Print() const {
  std::map<std::string, std::string> blocks;  // reason -> lines
  for (const auto& [key, entry] : entries_) blocks[entry.reason] += entry.Line() + '\n';
  std::vector<std::pair<std::string, std::string>> ordered;  // lines, reason
  for (const auto& [reason, lines] : blocks) ordered.emplace_back(lines, reason);
  std::ranges::sort(ordered, {}, [](const auto& block) {
    return std::pair(block.second == kUnreviewed, block.first);
  });
  std::string text = Commented(head_);
  std::vector<std::pair<std::string, NamedDefect>> named(named_.begin(), named_.end());
  std::ranges::sort(named, {}, [](const auto& it) {
    const std::string& id = it.first;
    return std::tuple(it.second.reason, id.substr(0, id.find('-')), id.size(), id);
  });
  for (size_t i = 0; i < named.size(); ++i) {
    const auto& [id, entry] = named[i];
    if (i == 0 || entry.reason != named[i - 1].second.reason)
      text += (text.empty() ? "" : "\n") + Commented(entry.reason);
    text += id + (entry.comment.empty() ? "" : kBetween + entry.comment) + '\n';
  }
  for (const auto& [lines, reason] : ordered)
    text += (text.empty() ? "" : "\n") + Commented(reason) + lines;
  return text;
}

}  // namespace atrest::policy
