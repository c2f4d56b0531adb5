#include "harness/conformance/report/console_reporter.h"

#include <algorithm>
#include <iomanip>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/report/console_scorecard.h"
#include "harness/conformance/report/console_text.h"
#include "harness/conformance/report/crash_report.h"
#include "harness/conformance/report/difference.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/outcome.h"
#include "harness/conformance/report/steps_of_harm.h"

namespace atrest::report {
namespace {

using policy::Cause;
using verdict::RunSummary;
using verdict::Verdict;

constexpr int kKindWidth = 11;       // A longer word gets one space.
constexpr size_t kFew = 20;          // so many scenarios are told one by one
constexpr size_t kCausesInFull = 8;  // the next ones have a line each
constexpr size_t kCausesMax = 20;    // so many are told at all
constexpr size_t kStepsMax = 12;     // of each section of a crash
constexpr size_t kStepColumnsMax = 240;
constexpr size_t kReasonsMax = 5;      // for skipped scenarios
constexpr size_t kDeparturesMax = 20;  // beside failures
constexpr size_t kLabelWidth = 14;     // of the lines below a cause
constexpr double kQuietSeconds = 60;   // between two lines of progress in a log
constexpr double kEstimateAfterSeconds = 10;
// Work that has begun does not count until it ends, so an earlier estimate would be far too high.
constexpr double kEstimateAfterShare = 0.25;

std::string TimeOf(const verdict::Progress& progress) {
  if (progress.seconds < kEstimateAfterSeconds) return "";
  if (progress.share < kEstimateAfterShare) return ", after " + DurationText(progress.seconds);
  const double left = progress.seconds * (1 - progress.share) / progress.share;
  return ", about " + DurationText(left) + " left";
}

// What is behind the id of a scenario in its line.
std::string Aside(const Verdict& verdict, const policy::Mode& mode) {
  std::string reason = OutcomeOf(policy::Failure(verdict), mode).reason;
  if (verdict.primary.is_harmless) reason = OutcomeOf(verdict, mode).reason;
  if (verdict.kind == verdict::Kind::kSkipped) reason = verdict.primary.message;
  if (verdict.kind == verdict::Kind::kDisputed) reason += ": " + verdict.primary.message;
  if (reason.starts_with("known")) reason += ": " + verdict.primary.known;
  return reason.empty() ? "" : "  (" + Printable(reason) + ')';
}

// The requirements of the further findings that are new, for the end of a scenario's line.
std::string FurtherAside(const Verdict& verdict, const policy::Mode& mode) {
  std::set<std::string> requirements;
  for (const verdict::Finding& finding : verdict.findings) {
    if (finding.known.empty() && !finding.recurrence.is_outvoted &&
        !policy::IsTolerated({verdict, finding}, mode) && (!finding.is_harmless || verdict.self))
      requirements.insert(finding.requirement);
  }
  std::string text;
  for (const std::string& id : requirements) text += (text.empty() ? "" : ", ") + Printable(id);
  return text.empty() ? "" : "  (also fails: " + text + ')';
}

Colour ColourOf(const policy::Failure& failure) {
  const verdict::Kind kind = failure.kind();
  const bool is_bad =
      kind == verdict::Kind::kHarnessError || kind == verdict::Kind::kCrashed ||
      (kind == verdict::Kind::kFail && failure.suite() == verdict::Suite::kConformance);
  return is_bad ? Colour::kRed : Colour::kYellow;
}

// "crypto/a, and in 3 more: crypto/b, crypto/c, ...".
std::string PlacesOf(const Cause& cause, const RunSummary& summary) {
  constexpr size_t kNamedMax = 3;
  std::string text = summary.verdicts[cause.members[0]].scenario;
  const size_t more = cause.members.size() - 1;
  if (more == 0) return text;
  text += ", and in " + std::to_string(more) + " more: ";
  for (size_t i = 1; i <= std::min(more, kNamedMax); ++i)
    text += (i > 1 ? ", " : "") + summary.verdicts[cause.members[i]].scenario;
  return text + (more > kNamedMax ? ", ..." : "");
}

class CausePrinter {
 public:
  CausePrinter(const RunSummary& summary, const ConsoleStyle& style, std::ostream& out)
      : summary_(summary), style_(style), width_(style.is_terminal ? style.width : 0), out_(out) {}

  // The steps and the log of a scenario are shown only with the first cause of each step.
  void InFull(const Cause& cause) {
    const Verdict& verdict = cause.example.verdict();
    const verdict::Finding& finding = cause.example.finding();
    out_ << '\n';
    Head(cause.example, PlacesOf(cause, summary_));
    if (!verdict.title.empty()) Line("about", verdict.title);
    if (!finding.defect.empty())
      Line("defect", "on record as " + verdict::DefectLabel(finding));
    const auto claim = summary_.claims.find(finding.requirement);
    if (!finding.requirement.empty()) {
      Line("required",
           finding.requirement + (claim == summary_.claims.end() ? "" : ": " + claim->second));
    }
    if (!finding.place.empty()) Line("where", finding.place);
    if (!finding.expected.empty()) Line("expected", finding.expected);
    Line(finding.expected.empty() ? "why" : "seen", verdict::SeenOf(finding));
    if (finding.recurrence.baseline_attempts > 0)
      Line("attempts", policy::CountsText(finding.recurrence));
    if (!finding.beyond_baseline.empty()) Line("only here", finding.beyond_baseline);
    if (!finding.on_baseline.empty())
      Line("baseline", Shortened(finding.on_baseline, 2 * kStepColumnsMax));
    if (finding.is_without_change)
      Line("control", "It fails in the same way without the change of encryption.");
    if (finding.crash) return Crash(cause.example);
    const std::string moment = MomentOfHarm(verdict, finding);
    if (!moment.empty() && !finding.is_without_change) Line("when", moment);
    if (!finding.failed_case && !shown_.emplace(&verdict, moment).second)
      return Line("steps", "as above for " + verdict.scenario);
    for (const ShownStep& step : StepsOfHarm(verdict, finding)) {
      Line(step.number == 0 ? "" : "step " + std::to_string(step.number),
           Shortened(step.text, kStepColumnsMax));
    }
    for (const std::string& line : LogWorthReading(verdict, finding)) Line("log", line);
    Repetition(cause.example);
  }

  void InALine(const Cause& cause) const {
    const verdict::Finding& finding = cause.example.finding();
    const size_t more = cause.members.size() - 1;
    const std::string label = verdict::DefectLabel(finding);
    Head(cause.example, cause.example.verdict().scenario +
                            (more > 0 ? " and " + std::to_string(more) + " more" : "") +
                            (label.empty() ? "" : " (" + label + ")") +
                            ": " + Printable(verdict::Summary(finding)));
  }

 private:
  void Crash(const policy::Failure& failure) {
    const verdict::Finding& finding = failure.finding();
    for (const CrashSection& section : SectionsOf(*finding.crash)) {
      const std::string_view label = section.label;
      if (label == "report" && !finding.replay.empty()) continue;
      if (label == "step" && !finding.replay.empty() && !workloads_.insert(section.lines).second) {
        Line("steps", "as above");
        continue;
      }
      const size_t first = section.lines.size() - std::min(section.lines.size(), kStepsMax);
      if (first > 0) Line(section.label, "(" + std::to_string(first) + " before these)");
      for (size_t i = first; i < section.lines.size(); ++i)
        Line(i == 0 ? section.label : "", Shortened(section.lines[i], kStepColumnsMax));
    }
    if (finding.crash->is_comparison) return;
    Line("message", finding.message);
    Repetition(failure);
  }
  // Somebody copies these lines, so they are never wrapped.
  void Repetition(const policy::Failure& failure) const {
    const verdict::Finding& finding = failure.finding();
    if (!finding.folder.empty())
      out_ << Label("report") << Printable(finding.folder) << "/REPORT.md\n";
    const std::string& replay = failure.replay();
    if (replay.empty()) return;
    const bool would_be_accepted = replay.starts_with("atrest run ") && finding.replay.empty() &&
                                   !finding.defect.empty() && failure.is_new();
    out_ << Label("repeat") << Printable(replay)
         << (would_be_accepted ? " --known-failures none\n" : "\n");
  }
  void Head(const policy::Failure& failure, const std::string& text) const {
    const std::string kind = OutcomeOf(failure, policy::ModeOf(summary_)).Text();
    out_ << Paragraph(Painted(kind, ColourOf(failure), style_.has_colours) + "  ", text,
                      kind.size() + 2, width_);
  }
  std::string Label(const std::string& label) const {
    std::string head = "  " + label;
    head.resize(std::max(kLabelWidth, head.size() + 1), ' ');
    return Painted(head, Colour::kFaint, style_.has_colours);
  }
  void Line(const std::string& label, const std::string& text) const {
    out_ << Paragraph(Label(label), Printable(text), kLabelWidth, width_);
  }

  const RunSummary& summary_;
  const ConsoleStyle& style_;
  const size_t width_;
  std::ostream& out_;
  std::set<std::pair<const Verdict*, std::string>> shown_;
  std::set<std::vector<std::string>> workloads_;  // The steps of the regressions that are crashes.
};

void PrintList(const std::vector<std::string>& lines, size_t lines_max, std::ostream& out) {
  for (size_t i = 0; i < std::min(lines.size(), lines_max); ++i)
    out << "  " << Printable(lines[i]) << '\n';
  if (lines.size() > lines_max) out << "  and " << lines.size() - lines_max << " more\n";
}

Colour ColourOf(ExitCode code) {
  if (code == ExitCode::kAsExpected) return Colour::kGreen;
  const bool is_open = code == ExitCode::kUndecided || code == ExitCode::kNothingRun;
  return is_open ? Colour::kYellow : Colour::kRed;
}

std::string WordOf(const RunSummary& summary, const ConsoleStyle& style) {
  return Painted(HeadlineOf(summary).word, ColourOf(policy::ExitCodeOf(summary)),
                 style.has_colours);
}

void PrintDepartures(const RunSummary& summary, std::ostream& out) {
  const auto others = OtherDepartures(summary);
  if (others.empty()) return;
  out << "\nresults that do not match " << summary.known_failures << ":\n";
  PrintList(others, kDeparturesMax, out);
}

void PrintNotices(const std::vector<std::string>& notices, size_t width, std::ostream& out) {
  for (const std::string& notice : notices) {
    // Somebody copies the command with which a notice may end, so that is never wrapped.
    const size_t colon = std::min(notice.find(": atrest "), notice.find(": --accept-regression "));
    const size_t end = colon == std::string::npos ? notice.size() : colon + 1;
    out << Paragraph("\n", Printable(notice.substr(0, end)), 0, width);
    if (end < notice.size()) out << "   " << Printable(notice.substr(end)) << '\n';
  }
}

void PrintRemarks(const RunSummary& summary, const ConsoleStyle& style, std::ostream& out) {
  const size_t width = style.is_terminal ? style.width : 0;
  const auto reasons = SkipReasons(summary);
  // The scorecard explains the skips that matter to its rows.
  const bool is_brief = summary.evidence == verdict::Evidence::kOwnFormat && !style.each &&
                        summary.planned > kFew && policy::CountsOf(summary).passed > 0;
  if (!reasons.empty() && is_brief) {
    out << "\n--verbose says why each skipped scenario does not apply to this store.\n";
  } else if (!reasons.empty()) {
    out << "\nskipped:\n";
    PrintList(reasons, kReasonsMax, out);
  }
  PrintDepartures(summary, out);
  if (std::ranges::any_of(summary.verdicts, &Verdict::self))
    out << Paragraph("\n",
                     "The target is the reference server, so this run shows only that it agrees "
                     "with the model and with the measurements of NATS Streaming 0.25.6.",
                     0, width);
  PrintNotices(NoticesOf(summary), width, out);
}

void PrintNumbers(const RunSummary& summary, const ScorecardRules& rules, const ConsoleStyle& style,
                  std::ostream& out) {
  out << Paragraph("\n", CountsLine(summary), 0, style.is_terminal ? style.width : 0);
  PrintLastLine(policy::ConclusionOf(summary, rules), style, out);
}

// Such a report has only what is new, and a line for each row.
bool IsBrief(const RunSummary& summary, const ConsoleStyle& style) {
  return !style.each && style.has_scorecard && summary.trouble.empty() &&
         (HasBaseline(summary) || summary.configuration.contains("gate"));
}

}  // namespace

ExitCode PrintLastLine(const Conclusion& conclusion, const ConsoleStyle& style, std::ostream& out) {
  const LastLine line = Conclude(conclusion);
  const std::string text = Paragraph("", line.Text(), 0, style.is_terminal ? style.width : 0);
  out << Painted(line.word, ColourOf(line.code), style.has_colours) << text.substr(line.word.size())
      << std::flush;
  return line.code;
}

void PrintRules(const RunSummary& summary, std::ostream& out) {
  constexpr int kRuleWidth = 14;
  const policy::Mode mode = policy::ModeOf(summary);
  const char* heading = "\nthe rule that decided each failure:\n";
  for (const Verdict& verdict : summary.verdicts) {
    std::map<verdict::Rule, std::set<std::string>> subjects;
    if (const auto rule = policy::RuleOf(verdict, mode)) {
      const std::string& requirement = verdict.primary.requirement;
      subjects[*rule].insert(requirement.empty() ? verdict::NameOf(verdict.kind) : requirement);
    }
    for (const verdict::Finding& finding : verdict.findings)
      subjects[policy::RuleOf({verdict, finding}, mode)].insert(finding.requirement);
    for (const auto& [rule, names] : subjects) {
      out << std::exchange(heading, "") << "  " << std::left << std::setw(kRuleWidth)
          << policy::NameOfRule(rule) << Printable(verdict.scenario + ": " + Join(names)) << '\n';
    }
  }
}

// What fails the run in full. The rest has a line each where nothing worse is told.
void PrintCauses(const RunSummary& summary, const ConsoleStyle& style, std::ostream& out) {
  auto causes = policy::CausesOf(summary);
  // A notice counts these.
  std::erase_if(causes, [&](const Cause& cause) {
    const bool is_hidden = IsBrief(summary, style) || cause.example.finding().is_layout;
    return is_hidden && !style.each && !cause.fails_run &&
           policy::IsDifference(cause.example, policy::ModeOf(summary));
  });
  CausePrinter printer(summary, style, out);
  const bool has_grave = std::ranges::any_of(causes, &Cause::fails_run);
  const bool are_few = summary.verdicts.size() <= kFew;
  size_t in_full = 0;
  std::vector<Cause> rest;
  for (const Cause& cause : causes) {
    if (in_full < kCausesInFull && (are_few || cause.fails_run)) {
      printer.InFull(cause);
      ++in_full;
    } else if (!has_grave || cause.fails_run) {
      rest.push_back(cause);
    }
  }
  if (!rest.empty()) out << '\n';
  for (size_t i = 0; i < std::min(rest.size(), kCausesMax); ++i) printer.InALine(rest[i]);
  if (rest.size() > kCausesMax)
    out << "and " << Counted(rest.size() - kCausesMax, "more cause") << '\n';
  if (in_full < causes.size())
    out << "\n--html shows each of the " << causes.size() << " causes in full\n";
}

void ConsoleReporter::RunStarting(const RunSummary& summary) {
  is_brief_ = IsBrief(summary, style_);
  tells_each_ = style_.each || (summary.planned <= kFew && summary.trouble.empty() && !is_brief_);
  mode_ = policy::ModeOf(summary);
  if (is_brief_) return;
  const std::string circumstances = CircumstancesOfRun(summary);
  out_ << Paragraph(
      "",
      Printable("atrest " + summary.harness_version + " tests " + TargetTitle(summary) +
                (circumstances.empty() ? "" : ", ") + circumstances),
      0, style_.is_terminal ? style_.width : 0);
  if (style_.each && !summary.calibration.empty()) out_ << summary.calibration << '\n';
  out_.flush();
}

void ConsoleReporter::ScenarioEnded(const Verdict& verdict) {
  if (!tells_each_ || (verdict.is_for_other_server && verdict.kind == verdict::Kind::kSkipped))
    return;
  ClearProgress();
  out_ << std::left << std::setw(kKindWidth) << OutcomeOf(verdict, mode_).word + " "
       << verdict.scenario << Aside(verdict, mode_) << FurtherAside(verdict, mode_) << '\n';
  out_.flush();
}

void ConsoleReporter::Progressed(const verdict::Progress& progress) {
  if (!progress.news.empty() && (progress.is_result || !is_brief_)) {
    ClearProgress();
    out_ << Paragraph("", Printable(progress.news), 0, style_.is_terminal ? style_.width : 0);
    out_.flush();
  }
  const bool is_due =
      style_.is_terminal || progress.seconds - told_at_ >= kQuietSeconds;
  if (progress.done >= progress.planned) return ClearProgress();
  if (!is_due) return;
  told_at_ = progress.seconds;
  std::string line = std::to_string(progress.done) + " of " + Counted(progress.planned, "scenario");
  if (progress.failed > 0) line += ", " + std::to_string(progress.failed) + " failed";
  line += TimeOf(progress);
  if (style_.is_terminal) {
    out_ << "\r\x1b[K" << line.substr(0, style_.width - 1);
    has_progress_ = true;
  } else {
    out_ << line << '\n';
  }
  out_.flush();
}

void ConsoleReporter::ClearProgress() {
  if (has_progress_) out_ << "\r\x1b[K";
  has_progress_ = false;
}

void ConsoleReporter::EndBriefly(const RunSummary& summary) {
  const size_t width = style_.is_terminal ? style_.width : 0;
  const Headline headline = HeadlineOf(summary);
  const bool is_good = headline.mood == Headline::Mood::kGood;
  if (!is_good) {
    out_ << Paragraph(WordOf(summary, style_) + ": ", headline.text, headline.word.size() + 2,
                      width);
    PrintCauses(summary, style_, out_);
    PrintDepartures(summary, out_);
    PrintNotices(summary.notices, width, out_);
    out_ << '\n';
  }
  const std::string circumstances = CircumstancesOfRun(summary);
  out_ << Paragraph("", Printable(TargetTitle(summary) + ", " + circumstances), 0, width);
  PrintBriefScorecard(ScorecardOf(summary, rules()), rules(), style_, out_);
  const size_t hidden = NoticesOf(summary).size() - (is_good ? 0 : summary.notices.size());
  out_ << Paragraph("",
                    CountsLine(summary) + "; --verbose shows the details" +
                        (hidden > 0 ? ", and " + Counted(hidden, "more notice") : ""),
                    0, width);
  PrintLastLine(policy::ConclusionOf(summary, rules()), style_, out_);
}

void ConsoleReporter::RunEnded(const RunSummary& summary) {
  ClearProgress();
  if (is_brief_) return EndBriefly(summary);
  // All scenarios then have the cause that the last line gives.
  if (!summary.trouble.empty() && policy::ExitCodeOf(summary) == ExitCode::kUndecided)
    return PrintNumbers(summary, rules(), style_, out_);
  const Headline headline = HeadlineOf(summary);
  out_ << '\n'
       << Paragraph(WordOf(summary, style_) + ": ", headline.text, headline.word.size() + 2,
                    style_.is_terminal ? style_.width : 0);
  PrintCauses(summary, style_, out_);
  if (style_.each) PrintRules(summary, out_);
  PrintRemarks(summary, style_, out_);
  if (style_.has_scorecard && !summary.verdicts.empty())
    PrintScorecards({ScorecardOf(summary, rules())}, rules(), style_, out_);
  PrintNumbers(summary, rules(), style_, out_);
}

}  // namespace atrest::report
