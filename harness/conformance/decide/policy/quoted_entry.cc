#include "harness/conformance/decide/policy/quoted_entry.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/library_wording.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/enumeration.h"

namespace atrest::policy {
namespace {

using Kind = ListEntry::Kind;

// The message of a variant in a cluster, without the directories of its nodes.
std::string AsOnSingleServer(std::string message, const verdict::Verdict& verdict) {
  if (!suite::VariantsIn(verdict.scenario).contains(suite::Variant::kCluster)) return message;
  for (const std::string_view node : {" a/", " b/", " c/"}) {
    for (size_t at = message.find(node); at != message.npos; at = message.find(node, at + 1))
      message.replace(at, node.size(), " ");
  }
  return message;
}

// An exhaustive test puts the place of the harm before the message that it has had there.
std::string WithoutHistory(std::string message) {
  constexpr std::string_view kEnd = "\": ";
  for (const std::string_view place : {verdict::kInControl, verdict::kInWholeStore}) {
    if (message.starts_with(place)) message.erase(0, place.size());
  }
  const size_t end = message.starts_with("after \"") ? message.find(kEnd) : message.npos;
  return end == message.npos ? message : message.substr(end + kEnd.size());
}

std::vector<std::string> MessagesOf(const Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  std::vector<std::string> all = {finding.message,
                                  AsOnSingleServer(finding.message, failure.verdict())};
  if (suite::IsEnumeration(failure.verdict().scenario))
    all.push_back(WithoutHistory(finding.message));
  if (finding.crash && !finding.crash->is_comparison && !finding.crash->bare_message.empty())
    all.push_back(finding.crash->bare_message);
  std::ranges::transform(all, all.begin(), AsComment);
  return all;
}

// In a variant, another cipher or a kill moves the bytes in a file. All else must be the same.
bool IsQuotedExactly(const ListEntry& entry, const Failure& failure, std::string message) {
  if (scenario::WithLibraryWordingOf(entry.comment, message) == entry.comment) return true;
  const std::optional<uint64_t> offset = failure.finding().offset;
  if (!offset || entry.scenarios == failure.verdict().scenario) return false;
  const std::string place = " at " + std::to_string(*offset) + ':';
  const size_t at = message.find(place);
  return at != message.npos &&
         suite::MatchesGlob(message.replace(at, place.size(), " at *:"), entry.comment);
}

}  // namespace

void ReadQuotedEntry(const std::string& word, ListEntry& entry) {
  if (word.empty() || word == ListEntry::kMayPass) {
    entry.kind = word.empty() ? Kind::kCertain : Kind::kRace;
  } else {
    entry.requirement = word;
  }
}

std::string QuotedLine(const ListEntry& entry) {
  const std::string word = entry.kind == Kind::kRace ? ListEntry::kMayPass : entry.requirement;
  return entry.scenarios + (word.empty() ? "" : ' ' + word) + " # " + entry.comment;
}

bool MatchesQuotation(const ListEntry& entry, const Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  if (entry.kind == Kind::kOccasional && finding.requirement != entry.requirement) return false;
  if (entry.kind == Kind::kRace && !failure.is_primary()) return false;
  // The pattern for a defect, such as "*: messages are missing", must not accept its excess too.
  if (!finding.beyond_defect.empty() && entry.comment != "*" && !QuotesHarmBeyondDefect(entry))
    return false;
  return std::ranges::any_of(MessagesOf(failure), [&](const std::string& message) {
    return entry.kind == Kind::kCertain ? IsQuotedExactly(entry, failure, message)
                                        : suite::MatchesGlob(entry.comment, message);
  });
}

bool QuotesDiskOracle(const ListEntry& entry) {
  return suite::MatchesGlob("* (?-*)*: expected *, seen *", entry.comment);
}

bool QuotesHarmBeyondDefect(const ListEntry& entry) {
  return suite::MatchesGlob("*beyond the known defect*", entry.comment) ||
         entry.comment.starts_with("beyond");
}

}  // namespace atrest::policy
