#include "harness/conformance/report/github_reporter.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/outcome.h"

namespace atrest::report {
namespace {

using verdict::RunSummary;

constexpr size_t kAnnotationsMax = 10;  // GitHub shows no more of a step

// TEXT with the characters of MARKS as GitHub reads them in a command: "%0A".
std::string Escaped(const std::string& text, std::string_view marks) {
  constexpr char kDigits[] = "0123456789ABCDEF";
  std::string escaped;
  for (const char c : text) {
    if (marks.find(c) == std::string_view::npos) {
      escaped += c;
    } else {
      escaped += {'%', kDigits[static_cast<uint8_t>(c) >> 4], kDigits[c & 15]};
    }
  }
  return escaped;
}

void Annotate(const char* command, const std::string& title, const std::string& text,
              std::ostream& out) {
  out << "::" << command << " title=" << Escaped(Printable(title), "%:,")
      << "::" << Escaped(Printable(text, true), "%\n") << '\n';
}

// Errors are what fails the run.
const char* CommandFor(const policy::Cause& cause) {
  const verdict::Kind kind = cause.example.kind();
  if (kind == verdict::Kind::kUndecided || kind == verdict::Kind::kTimeout) return "warning";
  return cause.fails_run ? "error" : "notice";
}

}  // namespace

void GithubReporter::RunStarting(const RunSummary& summary) {
  out_ << "::stop-commands::" << token_ << '\n';
  below_->RunStarting(summary);
}

void GithubReporter::RunEnded(const RunSummary& summary) {
  below_->RunEnded(summary);
  out_ << "::" << token_ << "::\n";
  const auto causes = policy::CausesOf(summary);
  for (size_t i = 0; i < std::min(causes.size(), kAnnotationsMax); ++i) {
    const policy::Failure& first = causes[i].example;
    const size_t more = causes[i].members.size() - 1;
    std::string text = verdict::Summary(first.finding());
    const auto claim = summary.claims.find(first.finding().requirement);
    if (claim != summary.claims.end()) text += "\n" + claim->first + ": " + claim->second;
    if (more > 0) text += "\nand in " + Counted(more, "more scenario");
    if (!first.replay().empty()) text += "\n" + first.replay();
    const std::string outcome = OutcomeOf(first, policy::ModeOf(summary)).Text();
    Annotate(CommandFor(causes[i]), outcome + " " + first.verdict().scenario, text,
             out_);
  }
  for (const std::string& line : OtherDepartures(summary))
    Annotate("error", "does not match " + summary.known_failures, line, out_);
}

}  // namespace atrest::report
