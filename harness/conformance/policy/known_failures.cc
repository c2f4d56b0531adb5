#include "harness/conformance/policy/known_failures.h"

#include <algorithm>
#include <optional>
#include <regex>
#include <sstream>
#include <tuple>
#include <utility>

#include "harness/base/printable.h"
#include "harness/conformance/suite/choose.h"
#include "harness/conformance/suite/glob.h"
#include "harness/conformance/suite/variants.h"
#include "harness/scenario/library_wording.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/message_pattern.h"
#include "reference/base/saved_text.h"
#include "reference/base/utf8.h"

namespace atrest::policy {
namespace {

using suite::IsWorkload;
using suite::MatchesGlob;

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

// TEXT without the blanks and no-break spaces at its end, which nobody sees and editors take away.
std::string WithoutBlankEnd(std::string text) {
  constexpr std::string_view kNoBreakSpace = "\xC2\xA0";
  for (;;) {
    if (text.ends_with(' ') || text.ends_with('\t')) {
      text.pop_back();
    } else if (text.ends_with(kNoBreakSpace)) {
      text.resize(text.size() - kNoBreakSpace.size());
    } else {
      return text;
    }
  }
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

// The message of a variant in a cluster, without the directories of its nodes.
std::string AsOnSingleServer(std::string message, const verdict::Verdict& verdict) {
  if (!suite::VariantsIn(verdict.scenario).contains(suite::Variant::kCluster)) return message;
  for (const std::string_view node : {" a/", " b/", " c/"}) {
    for (size_t at = message.find(node); at != message.npos; at = message.find(node, at + 1))
      message.replace(at, node.size(), " ");
  }
  return message;
}

// A trial of short histories puts the place of the harm before the message that it has had there.
std::string WithoutHistory(std::string message) {
  constexpr std::string_view kEnd = "\": ";
  for (const std::string_view place : {verdict::kInTwin, verdict::kInWholeStore}) {
    if (message.starts_with(place)) message.erase(0, place.size());
  }
  const size_t end = message.starts_with("after \"") ? message.find(kEnd) : message.npos;
  return end == message.npos ? message : message.substr(end + kEnd.size());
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
    const size_t between = line.find(kBetween);
    if (const std::string id = line.substr(0, line.find_first_of(" \t#")); IsDefectId(id)) {
      const size_t next = line.find_first_not_of(" \t", id.size());
      if (next != std::string::npos && line[next] != '#')
        return fail("only a comment may follow the id of a defect");
      const std::string remark = next == std::string::npos ? "" : Uncommented(line.substr(next));
      known.named_.try_emplace(ToLower(id), Entry{remark, comment});
      continue;
    }
    if (between == std::string::npos)
      return fail("an entry is the id of a defect, such as js-21, or \"SCENARIO # MESSAGE\"");
    if (comment.empty()) return fail("no reason stands above the entry");
    if (comment != kUnreviewed && !HasLink(comment))
      return fail("the reason above has no link (a URL, or the path of a document)");
    const Status added =
        known.Add(line.substr(0, between), line.substr(between + sizeof kBetween - 1), comment);
    if (!added.ok()) return fail(added.message());
  }
  if (known.empty() && known.head_.empty()) known.head_ = comment;
  return known;
}

Status KnownFailures::Add(const std::string& subject, const std::string& message,
                          const std::string& reason) {
  std::istringstream words(subject);
  FindingEntry finding{"", "", message, reason};
  bool is_new = true;
  if (!(words >> finding.scenarios >> finding.requirement)) {
    is_new = entries_.emplace(subject, Entry{message, reason}).second;
  } else if (std::string more; words >> more) {
    return {Code::kInvalid, "an entry for a finding is \"SCENARIOS REQUIREMENT # PATTERN\""};
  } else if (finding.requirement == kMayPass && subject.find_first_of("*?") != std::string::npos) {
    return {Code::kInvalid, "a may-pass entry names one scenario, without * or ?"};
  } else {
    is_new = findings_.emplace(finding.Line(), finding).second;
  }
  const std::string race = finding.scenarios + ' ' + kMayPass + kBetween;
  const auto next = findings_.lower_bound(race);
  if (entries_.contains(finding.scenarios) && next != findings_.end() &&
      next->first.starts_with(race))
    return {Code::kInvalid, finding.scenarios + " is listed both with and without may-pass"};
  return is_new ? Status() : Status(Code::kInvalid, subject + " is listed twice");
}

std::string KnownFailures::Listed(const std::string& message) {
  return WithoutBlankEnd(report::Printable(message));
}

bool KnownFailures::IsUnasked(const verdict::Verdict& verdict) {
  return verdict.kind == verdict::Kind::kSkipped &&
         (verdict.needs_older_server || verdict.obstacle == verdict::Obstacle::kSetup);
}

// Only the messages of the disk oracle have this form.
bool KnownFailures::MayBeUnseen(const Entry& entry, const verdict::Verdict& verdict) {
  return verdict.has_recording_gaps && MatchesGlob("* (?-*)*: expected *, seen *", entry.message);
}

std::string KnownFailures::FindingEntry::Line() const {
  return scenarios + ' ' + requirement + kBetween + pattern;
}

// A scenario that cites the requirement shows a case in which the server meets it. If an entry for
// any scenario applied there too, nothing would notice that the defect has become worse.
bool KnownFailures::FindingEntry::Matches(const verdict::Verdict& verdict,
                                          const verdict::Finding& finding) const {
  const auto& cited = verdict.requirements;
  const auto is_named = [&](const std::string& id) { return MatchesGlob(scenarios, id); };
  if (finding.requirement != requirement ||
      std::ranges::none_of(suite::LineageOf(verdict.scenario), is_named))
    return false;
  if (scenarios == kAnyScenario && std::ranges::find(cited, requirement) != cited.end())
    return false;
  // The pattern for a defect, such as "*: messages are missing", must not accept its excess too.
  if (!finding.beyond_defect.empty() && pattern != "*" &&
      pattern.find("beyond") == std::string::npos)
    return false;
  const bool has_bare =
      finding.crash && !finding.crash->is_comparison && !finding.crash->bare_message.empty();
  return MatchesGlob(pattern, Listed(finding.message)) ||
         MatchesGlob(pattern, Listed(AsOnSingleServer(finding.message, verdict))) ||
         (suite::IsEnumeration(verdict.scenario) &&
          MatchesGlob(pattern, Listed(WithoutHistory(finding.message)))) ||
         (has_bare && MatchesGlob(pattern, Listed(finding.crash->bare_message)));
}

bool KnownFailures::FindingEntry::IsRaceOf(const verdict::Verdict& verdict) const {
  if (requirement != kMayPass) return false;
  if (verdict::IsPass(verdict)) return scenarios == verdict.scenario;
  return verdict::IsFailure(verdict) &&
         std::ranges::count(suite::LineageOf(verdict.scenario), scenarios) > 0 &&
         MatchesGlob(pattern, Listed(verdict.primary.message));
}

const KnownFailures::FindingEntry* KnownFailures::FindRace(const verdict::Verdict& verdict) const {
  for (const auto& [line, entry] : findings_) {
    if (entry.IsRaceOf(verdict)) return &entry;
  }
  return nullptr;
}

const KnownFailures::Entry* KnownFailures::FindFailure(const std::string& scenario,
                                                       const std::string& message) const {
  const auto found = entries_.find(scenario);
  if (found == entries_.end()) return nullptr;
  const std::string& listed = found->second.message;
  const auto matches = [&](const std::string& seen) {
    return origin_ == Origin::kOtherRelease
               ? verdict::MessagePattern(seen) == verdict::MessagePattern(listed)
               : seen == listed;
  };
  const bool is_same =
      matches(Listed(message)) || matches(scenario::WithLibraryWordingOf(listed, Listed(message)));
  return is_same ? &found->second : nullptr;
}

const KnownFailures::Entry* KnownFailures::FindFailure(const verdict::Verdict& verdict) const {
  const verdict::Finding& finding = verdict.primary;
  if (entries_.contains(verdict.scenario)) return FindFailure(verdict.scenario, finding.message);
  // Another cipher or a kill moves the bytes in a file. All else must be the same.
  const std::string offset = " at " + std::to_string(finding.offset.value_or(0)) + ':';
  const std::string single = AsOnSingleServer(finding.message, verdict);
  std::string moved = Listed(single);
  const size_t at = finding.offset ? moved.find(offset) : moved.npos;
  if (at != moved.npos) moved.replace(at, offset.size(), " at *:");
  for (const std::string& id : suite::LineageOf(verdict.scenario)) {
    const auto entry = entries_.find(id);
    if (entry == entries_.end()) continue;
    if (FindFailure(id, finding.message) != nullptr || FindFailure(id, single) != nullptr ||
        (at != moved.npos && MatchesGlob(moved, entry->second.message)))
      return &entry->second;
  }
  return nullptr;
}

const KnownFailures::FindingEntry* KnownFailures::FindFinding(
    const verdict::Verdict& verdict, const verdict::Finding& finding) const {
  for (const auto& [line, entry] : findings_) {
    if (entry.Matches(verdict, finding)) return &entry;
  }
  return nullptr;
}

void KnownFailures::ResolveDefects(const suite::ScorecardRules& rules) {
  for (const auto& [id, entry] : entries_) defects_.try_emplace(entry.reason);
  for (const auto& [line, entry] : findings_) defects_.try_emplace(entry.reason);
  for (auto& [reason, id] : defects_) {
    if (const suite::Defect* defect = rules.DefectOf(InOneLine(reason))) id = defect->id;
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

std::set<std::string> KnownFailures::DefectsLeftOutBy(const KnownFailures& users) const {
  const std::set<std::string> named = users.NamedScenarios();
  std::set<std::string> shown;
  std::set<std::string> accepted = users.CitedDefects();
  accepted.insert("");
  const auto note = [&](const std::string& id, const std::string& reason, bool is_race) {
    if (named.contains(id)) accepted.insert(ListingFor(reason).defect);
    if (!is_race && id.find("/upgrade/") == std::string::npos)
      shown.insert(ListingFor(reason).defect);
  };
  for (const auto& [id, entry] : entries_) note(id, entry.reason, /*is_race=*/false);
  for (const auto& [line, entry] : findings_)
    note(entry.scenarios, entry.reason, entry.requirement == kMayPass);
  std::erase_if(shown, [&](const std::string& defect) { return accepted.contains(defect); });
  return shown;
}

verdict::Listing KnownFailures::ListingOf(const Failure& failure) const {
  const verdict::Verdict& verdict = failure.verdict();
  if (failure.is_primary()) {
    const Entry* listed = FindFailure(verdict);
    if (listed != nullptr && verdict::IsFailure(verdict)) return ListingFor(listed->reason);
    if (const FindingEntry* race = FindRace(verdict)) return ListingFor(race->reason);
  }
  if (failure.kind() != verdict::Kind::kFail) return {};
  const FindingEntry* entry = FindFinding(verdict, failure.finding());
  return entry == nullptr ? verdict::Listing() : ListingFor(entry->reason);
}

bool KnownFailures::Names(const verdict::Verdict& verdict) const {
  return verdict::IsFailure(verdict) &&
         (FindFailure(verdict) != nullptr || FindRace(verdict) != nullptr);
}

bool KnownFailures::MayPass(const Entry& entry, const verdict::Verdict& verdict) const {
  // A shipped list knows nothing of the user's older server, wrapper or target file.
  const bool depends_on_user =
      verdict.needs_older_server || verdict.kind == verdict::Kind::kSkipped;
  return IsUnasked(verdict) || MayBeUnseen(entry, verdict) || origin_ == Origin::kOtherRelease ||
         (origin_ == Origin::kShipped && depends_on_user);
}

std::set<std::string> KnownFailures::NamedScenarios() const {
  std::set<std::string> named;
  for (const auto& [id, entry] : entries_) named.insert(id);
  for (const auto& [line, entry] : findings_) {
    if (entry.scenarios.find_first_of("*?") == std::string::npos) named.insert(entry.scenarios);
  }
  std::erase_if(named, IsWorkload);
  std::erase_if(named, suite::IsEnumeration);
  return named;
}

std::vector<verdict::ListedFailure> KnownFailures::Entries() const {
  std::vector<verdict::ListedFailure> all;
  for (const auto& [id, entry] : entries_)
    all.push_back({id, "", ListingFor(entry.reason).defect, true});
  for (const auto& [line, entry] : findings_) {
    all.push_back({entry.scenarios, entry.requirement == kMayPass ? "" : entry.requirement,
                   ListingFor(entry.reason).defect, false});
  }
  return all;
}

bool KnownFailures::HasWorkloads() const {
  return std::ranges::any_of(entries_, [](const auto& item) { return IsWorkload(item.first); }) ||
         std::ranges::any_of(findings_, [](const auto& item) { return IsWorkload(item.first); });
}

std::map<std::string, std::string> KnownFailures::Fixed(
    const std::vector<verdict::Verdict>& verdicts) const {
  std::map<std::string, std::string> fixed;
  for (const verdict::Verdict& verdict : verdicts) {
    const auto entry = entries_.find(verdict.scenario);
    if (entry != entries_.end() && verdict::IsPass(verdict) && !MayBeUnseen(entry->second, verdict))
      fixed[verdict.scenario] = ListingFor(entry->second.reason).defect;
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
  const auto entry = entries_.find(verdict.scenario);
  const bool is_listed = entry != entries_.end();
  const std::string kind = verdict::ShownKind(verdict);
  const auto departure = [&](const std::string& text) {
    return verdict::Departure{verdict.scenario, verdict.scenario + ": " + text};
  };
  if (verdict::IsFailure(verdict)) {
    return departure(kind + (is_listed ? " otherwise than listed: " : ", but not listed: ") +
                     Listed(verdict.primary.message));
  }
  if (!is_listed || MayPass(entry->second, verdict)) return std::nullopt;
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
    if (!before.named_.contains(id)) lines.push_back("added: " + id + kBetween + entry.message);
  }
  for (const auto& [id, entry] : before.named_) {
    if (!named_.contains(id)) lines.push_back("dropped: " + id + kBetween + entry.message);
  }
  for (const auto& [id, entry] : entries_) {
    const auto was = before.entries_.find(id);
    if (was == before.entries_.end()) {
      lines.push_back("added: " + id + kBetween + entry.message);
    } else if (was->second.message != entry.message) {
      lines.push_back("changed: " + id + kBetween + entry.message +
                      ", it was: " + was->second.message);
    }
  }
  for (const auto& [id, entry] : before.entries_) {
    if (!entries_.contains(id)) lines.push_back("dropped: " + id + kBetween + entry.message);
  }
  for (const auto& [line, entry] : findings_) {
    if (!before.findings_.contains(line)) lines.push_back("added: " + line);
  }
  for (const auto& [line, entry] : before.findings_) {
    if (!findings_.contains(line)) lines.push_back("dropped: " + line);
  }
  return lines;
}

std::string KnownFailures::Print() const {
  std::map<std::string, std::string> blocks;  // reason -> lines
  for (const auto& [id, entry] : entries_)
    blocks[entry.reason] += id + kBetween + entry.message + '\n';
  for (const auto& [line, entry] : findings_) blocks[entry.reason] += line + '\n';
  std::vector<std::pair<std::string, std::string>> ordered;  // lines, reason
  for (const auto& [reason, lines] : blocks) ordered.emplace_back(lines, reason);
  std::ranges::sort(ordered, {}, [](const auto& block) {
    return std::pair(block.second == kUnreviewed, block.first);
  });
  std::string text = Commented(head_);
  std::vector<std::pair<std::string, Entry>> named(named_.begin(), named_.end());
  std::ranges::sort(named, {}, [](const auto& it) {
    const std::string& id = it.first;
    return std::tuple(it.second.reason, id.substr(0, id.find('-')), id.size(), id);
  });
  for (size_t i = 0; i < named.size(); ++i) {
    const auto& [id, entry] = named[i];
    if (i == 0 || entry.reason != named[i - 1].second.reason)
      text += (text.empty() ? "" : "\n") + Commented(entry.reason);
    text += id + (entry.message.empty() ? "" : kBetween + entry.message) + '\n';
  }
  for (const auto& [lines, reason] : ordered)
    text += (text.empty() ? "" : "\n") + Commented(reason) + lines;
  return text;
}

}  // namespace atrest::policy
