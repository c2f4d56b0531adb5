#include "harness/conformance/decide/policy/list_entry.h"

#include <algorithm>
#include <sstream>
#include <string_view>

#include "harness/base/printable.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/decide/policy/quoted_entry.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"

namespace atrest::policy {
namespace {

using Kind = ListEntry::Kind;

// The position of the sign that begins the comment, or else the end. A quoted value may hold one.
size_t CommentIn(const std::string& line) {
  bool is_quoted = false;
  for (size_t at = 1; at < line.size(); ++at) {
    if (is_quoted && line[at] == '\\') {
      ++at;
    } else if (line[at] == '"') {
      is_quoted = !is_quoted;
    } else if (!is_quoted && line[at] == '#' && (line[at - 1] == ' ' || line[at - 1] == '\t')) {
      return at;
    }
  }
  return line.size();
}

// Removes the word that gives the kind from the end of the facts.
Kind TakeKind(std::string& facts) {
  const size_t last = facts.find_last_of(" \t") + 1;
  const std::string word = ToLower(facts.substr(last));
  if (word != ListEntry::kMayPass && word != ListEntry::kMustFail) return Kind::kOccasional;
  facts.resize(last);
  return word == ListEntry::kMayPass ? Kind::kRace : Kind::kCertain;
}

}  // namespace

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

std::string AsComment(const std::string& message) {
  return WithoutBlankEnd(report::Printable(message));
}

Result<ListEntry> ListEntry::Parse(const std::string& line, const std::string& reason) {
  const size_t sign = CommentIn(line);
  ListEntry entry{.comment = line.substr(std::min(sign + 1, line.size())), .reason = reason};
  if (entry.comment.starts_with(' ')) entry.comment.erase(0, 1);
  std::istringstream words(line.substr(0, sign));
  std::string facts;
  std::getline(words >> entry.scenarios >> std::ws, facts);
  facts = WithoutBlankEnd(facts);
  if (facts.find_first_of(" \t") != std::string::npos) {
    entry.kind = TakeKind(facts);
    ATREST_ASSIGN(entry.facts, suite::FactPattern::Parse(facts));
    if (entry.kind == Kind::kOccasional) entry.requirement = entry.facts->requirement();
  } else if (sign == line.size()) {
    return Status(Code::kInvalid,
                  "an entry is the id of a defect, such as js-21, or \"SCENARIOS REQUIREMENT "
                  "EFFECT\"");
  } else {
    ReadQuotedEntry(facts, entry);
  }
  const bool needs_id = entry.kind == Kind::kRace || (entry.kind == Kind::kCertain && entry.facts);
  if (needs_id && suite::HasWildcard(entry.scenarios)) {
    return Status(Code::kInvalid, std::string("a ") +
                                      (entry.kind == Kind::kRace ? kMayPass : kMustFail) +
                                      " entry names one scenario, without * or ?");
  }
  return entry;
}

std::string ListEntry::Key() const {
  if (!facts) return QuotedLine(*this);
  const std::string key = scenarios + ' ' + facts->Print();
  if (kind == Kind::kOccasional) return key;
  return key + ' ' + (kind == Kind::kRace ? kMayPass : kMustFail);
}

std::string ListEntry::Line() const {
  return facts && !comment.empty() ? Key() + " # " + comment : Key();
}

bool ListEntry::AppliesTo(const verdict::Verdict& verdict) const {
  return std::ranges::any_of(suite::LineageOf(verdict.scenario), [&](const std::string& id) {
    return kind == Kind::kOccasional ? suite::MatchesGlob(scenarios, id) : scenarios == id;
  });
}

bool ListEntry::Matches(const Failure& failure, suite::FactPattern::Latitude latitude) const {
  const verdict::Verdict& verdict = failure.verdict();
  if (failure.is_primary() && !verdict::IsFailure(verdict)) return false;
  if (kind == Kind::kOccasional && failure.kind() != verdict::Kind::kFail) return false;
  // A scenario that cites the requirement shows a case in which the server meets it. If an entry
  // for any scenario applied there too, nothing would notice that the defect has become worse.
  if (scenarios == kAnyScenario &&
      std::ranges::contains(verdict.requirements, failure.finding().requirement))
    return false;
  latitude.any_extent = latitude.any_extent && kind == Kind::kCertain;
  if (!facts || failure.finding().lacks_facts) return MatchesQuotation(*this, failure);
  latitude.any_requirement = kind != Kind::kOccasional && scenarios != verdict.scenario;
  return facts->Matches(failure.finding(), latitude);
}

bool ListEntry::MayBeUnseen(const verdict::Verdict& verdict) const {
  return verdict.has_recording_gaps && (facts ? facts->Has("file") : QuotesDiskOracle(*this));
}

}  // namespace atrest::policy
