#include "harness/conformance/report/markdown_reporter.h"

#include <algorithm>
#include <sstream>
#include <string>
#include <utility>

#include "harness/base/markdown.h"
#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/report/comparison.h"
#include "harness/conformance/report/console_reporter.h"
#include "harness/conformance/report/console_text.h"
#include "harness/conformance/report/difference.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/scorecard.h"

namespace atrest::report {
namespace {

// GitHub rejects a summary of more than 1 MiB.
constexpr size_t kMarkdownItemsMax = 50;
constexpr size_t kMarkdownTextMax = 500;
// A note may end with a command or an option that somebody copies.
constexpr size_t kMarkdownNoteMax = 10'000;

std::string ShortMarkdown(const std::string& text, size_t bytes_max = kMarkdownTextMax) {
  return EscapedMarkdown(Shortened(Printable(text), bytes_max));
}

void WriteMarkdownList(const std::string& heading, const std::vector<std::string>& items,
                       std::ostream& out, size_t bytes_max = kMarkdownTextMax) {
  if (items.empty()) return;
  out << "\n### " << ShortMarkdown(heading) << "\n\n";
  for (size_t i = 0; i < std::min(items.size(), kMarkdownItemsMax); ++i)
    out << "- " << ShortMarkdown(items[i], bytes_max) << '\n';
  if (items.size() > kMarkdownItemsMax)
    out << "- and " << items.size() - kMarkdownItemsMax << " more\n";
}

void WriteMarkdownFailures(const std::string& heading, const std::vector<ScoredFailure>& failures,
                           std::ostream& out) {
  std::vector<std::string> items;
  items.reserve(failures.size());
  for (const ScoredFailure& failure : failures)
    items.push_back(
        failure.summary + " (" + PlaceText(failure) + ")" +
        (failure.on_baseline.empty() ? "" : ". On the baseline: " + failure.on_baseline));
  WriteMarkdownList(heading, items, out);
}

// The console's explanation, as an indented block, which no contents can end.
void WriteMarkdownRegressions(const verdict::RunSummary& summary, std::ostream& out) {
  constexpr size_t kLineBytesMax = 1000;
  std::stringstream causes;
  PrintCauses(summary, {}, causes);
  const char* heading = "\n### What is worse than in the baseline\n";
  for (std::string line; std::getline(causes, line);) {
    out << std::exchange(heading, "") << (line.empty() ? "" : "    ")
        << Shortened(line, kLineBytesMax) << '\n';
  }
}

void WriteMarkdownCategories(const std::vector<Scorecard>& cards, const ScorecardRules& rules,
                             std::ostream& out) {
  out << "\n| Question |";
  for (const Scorecard& card : cards) out << ' ' << ShortMarkdown(card.target) << " |";
  out << "\n|---|";
  for (size_t i = 0; i < cards.size(); ++i) out << "---|";
  for (size_t category = 0; category < rules.rows.size(); ++category) {
    out << "\n| " << ShortMarkdown(rules.rows[category].title) << " |";
    for (const Scorecard& card : cards) {
      const std::string counts = CountsText(card.rows[category].counts);
      out << " **" << card.rows[category].state << "**" << (counts.empty() ? "" : "; ") << counts
          << " |";
    }
  }
  out << '\n';
  for (const std::string& note : CategoryNotes(cards))
    out << '\n' << EscapedMarkdown(Printable(note)) << '\n';
}

void WriteMarkdownDifferences(const std::vector<ComparedScenario>& differences,
                              const std::vector<Scorecard>& cards, std::ostream& out) {
  if (differences.empty()) return;
  out << "\n| Scenario that differs |";
  for (const Scorecard& card : cards) out << ' ' << ShortMarkdown(card.target) << " |";
  out << "\n|---|";
  for (size_t i = 0; i < cards.size(); ++i) out << "---|";
  for (size_t category = 0; category < std::min(differences.size(), kMarkdownItemsMax);
       ++category) {
    out << "\n| " << ShortMarkdown(differences[category].scenario) << " |";
    for (const std::string& result : differences[category].results)
      out << ' ' << ShortMarkdown(result) << " |";
  }
  out << '\n';
  if (differences.size() > kMarkdownItemsMax)
    out << "\nAnother " << differences.size() - kMarkdownItemsMax << " differ.\n";
}

std::string MarkdownDefectLabel(const std::string& id, const ScorecardRules& rules) {
  if (rules.page_url.empty()) return id;
  return "[" + id + "](<" + ShortMarkdown(rules.page) + "#" + id + ">)";
}

void WriteMarkdownDefects(const std::vector<Scorecard>& cards, const ScorecardRules& rules,
                          std::ostream& out) {
  const std::vector<ScoredDefect> all = DefectsOf(cards);
  for (size_t i = 0; i < all.size(); ++i) {
    const suite::Defect& defect = all[i].defect;
    if (i == 0 || defect.cost != all[i - 1].defect.cost)
      out << "\n### " << HeadingOf(defect.cost) << "\n\n";
    out << "- ";
    if (!defect.id.empty()) out << MarkdownDefectLabel(defect.id, rules) << ": ";
    out << ShortMarkdown(defect.summary);
    if (cards.size() > 1) out << " (" << ShortMarkdown(TargetsText(all[i], cards)) << ')';
    out << '\n';
  }
}

}  // namespace

void MarkdownReporter::RunEnded(const verdict::RunSummary& summary) {
  WriteMarkdown({summary}, rules(), out_);
}

void WriteMarkdown(const std::vector<verdict::RunSummary>& runs, const ScorecardRules& rules,
                   std::ostream& out) {
  const std::vector<Scorecard> cards = ScorecardsOf(runs, rules);
  const auto where = [&](size_t i) { return runs.size() > 1 ? " (" + cards[i].target + ")" : ""; };
  out << "## Encryption at rest\n";
  for (size_t i = 0; i < runs.size(); ++i) {
    const Headline headline = HeadlineOf(runs[i]);
    const bool has_defects = headline.mood == Headline::Mood::kGood && !cards[i].defects.empty();
    out << "\n**" << headline.word << (has_defects ? " with known defects" : "") << "** on "
        << ShortMarkdown(cards[i].target);
    out << ". " << CountsLine(runs[i]) << ".\n";
  }
  const bool is_comparison = runs.size() == 1 && HasBaseline(runs.front());
  if (is_comparison) {
    out << "\nIt ran " << ShortMarkdown(CircumstancesOfRun(runs.front())) << ".\n";
    WriteMarkdownRegressions(runs.front(), out);
  }
  WriteMarkdownDifferences(DifferencesOf(runs), cards, out);
  if (!rules.rows.empty()) WriteMarkdownCategories(cards, rules, out);
  for (size_t i = 0; i < runs.size(); ++i) {
    if (!is_comparison) WriteMarkdownFailures("Failures" + where(i), cards[i].failures, out);
    WriteMarkdownFailures(cards[i].differences_heading + where(i), cards[i].differences, out);
    WriteMarkdownList("Results that do not match " + runs[i].known_failures,
                      OtherDepartures(runs[i]), out);
  }
  if (!is_comparison) {
    WriteMarkdownDefects(cards, rules, out);
  } else if (!cards.front().defects.empty()) {
    out << "\nThe baseline has " << Counted(cards.front().defects.size(), "known defect")
        << " of this build too.\n";
  }
  for (size_t i = 0; i < runs.size(); ++i) {
    WriteMarkdownList("Skipped" + where(i), SkipReasons(runs[i]), out);
    WriteMarkdownList("Notes" + where(i), NoticesOf(runs[i]), out, kMarkdownNoteMax);
  }
}

}  // namespace atrest::report
