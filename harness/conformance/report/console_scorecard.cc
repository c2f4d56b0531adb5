#include "harness/conformance/report/console_scorecard.h"

#include <algorithm>
#include <map>
#include <sstream>
#include <string>

#include "harness/base/printable.h"
#include "harness/base/terminal.h"
#include "harness/conformance/report/console_text.h"
#include "harness/conformance/report/difference.h"

namespace atrest::report {
namespace {

using suite::DefectCost;
using terminal::ColumnsOf;

// Each layout needs fewer lines below the top of the table than the one before it.
enum class CardLayout { kFull, kOthersFolded, kExposureFolded, kFoldedAboveTable };

constexpr size_t kCardItemsMax = 5;

class ScorecardPrinter {
 public:
  ScorecardPrinter(const std::vector<Scorecard>& cards, const ConsoleStyle& style, size_t items_max,
                   std::ostream& out)
      : cards_(cards), style_(style), items_max_(items_max), out_(out) {}

  void Print(const ScorecardRules& rules, CardLayout layout) const {
    std::vector<ScoredDefect> listed;
    std::vector<ScoredDefect> folded;
    for (const ScoredDefect& one : DefectsOf(cards_)) {
      const bool folds =
          (one.defect.cost == DefectCost::kOther && layout >= CardLayout::kOthersFolded) ||
          (one.defect.cost == DefectCost::kExposed && layout >= CardLayout::kExposureFolded);
      (folds ? folded : listed).push_back(one);
    }
    if (rules.rows.empty() && listed.empty() && folded.empty()) return;
    const bool names_page = !listed.empty() && !listed.front().defect.id.empty();
    const std::string aside = names_page ? "" : " (" + rules.page + ")";
    out_ << '\n';
    if (layout == CardLayout::kFoldedAboveTable) Anchors(folded, aside);
    if (!rules.rows.empty()) {
      Table();
      for (size_t target = 0; target < cards_.size(); ++target) {
        Failures("Failures", cards_[target].failures, target);
        Failures(cards_[target].differences_heading, cards_[target].differences, target);
      }
    }
    Defects(listed, rules.page);
    if (layout != CardLayout::kFoldedAboveTable) Anchors(folded, aside);
  }

  // What the category lacks follows in the same line.
  void BriefCategory(const ScoredRow& category) const {
    const CategoryResult result = category.comparison == "worse" || category.comparison.empty()
                                      ? category.result
                                      : CategoryResult::kHolds;
    const std::string head =
        Left(Printable(category.title), kTitleWidth) + Cell(result, category.state, 0);
    const bool is_open = category.result == CategoryResult::kPartlyTested ||
                         category.has_skipped_evidence || category.id == "cluster";
    if (!is_open || category.missing.empty() || category.is_unsupported) {
      out_ << head << '\n';
      return;
    }
    out_ << Paragraph(head + ". ", Printable(category.missing.front()),
                      kTitleWidth + 2 + ColumnsOf(category.state) + 2,
                      style_.is_terminal ? style_.width : 0);
  }

 private:
  void Table() const {
    if (cards_.size() == 1) {
      OneTarget(cards_[0]);
    } else if (!cards_.empty()) {
      for (size_t i = 0; i < cards_.size(); ++i) Item(Mark(i) + " ", cards_[i].target);
      const size_t room = std::max(style_.width, kTitleWidth + kColumnWidthMin) - kTitleWidth;
      const size_t columns =
          style_.is_terminal ? std::min(room / kColumnWidthMin, cards_.size()) : cards_.size();
      size_t width = LongestResult();
      if (style_.is_terminal) width = std::min(width, room / columns - 2 - kCountWidth);
      for (size_t first = 0; first < cards_.size(); first += columns)
        Columns(first, std::min(first + columns, cards_.size()), width);
    }
    for (const std::string& note : CategoryNotes(cards_)) Item("", note);
  }

  void Failures(const std::string& heading, const std::vector<ScoredFailure>& failures,
                size_t target) const {
    if (failures.empty()) return;
    Heading(cards_.size() == 1 ? heading : heading + " of " + Mark(target));
    const size_t shown = Shown(failures.size());
    for (size_t i = 0; i < shown; ++i) {
      Item("  - ",
           Shortened(failures[i].summary, kSummaryMax) + " (" + PlaceText(failures[i]) + ")");
    }
    More(failures.size() - shown);
  }

  void Anchors(const std::vector<ScoredDefect>& defects, const std::string& aside) const {
    std::map<DefectCost, std::string> anchors;
    for (const ScoredDefect& one : defects)
      anchors[one.defect.cost] += " #" + one.defect.id + Marks(one);
    for (const auto& [cost, text] : anchors) Item("", HeadingOf(cost) + aside + ":" + text);
  }

  void Defects(const std::vector<ScoredDefect>& all, const std::string& page) const {
    size_t id_width = 0;
    for (const ScoredDefect& one : all) id_width = std::max(id_width, one.defect.id.size());
    for (size_t first = 0, end = 0; first < all.size(); first = end) {
      const suite::DefectCost cost = all[first].defect.cost;
      while (end < all.size() && all[end].defect.cost == cost) ++end;
      const bool is_rated = cost != suite::DefectCost::kUnrated;
      Heading(HeadingOf(cost), is_rated ? page : "");
      const size_t shown = is_rated ? end - first : Shown(end - first);
      for (size_t i = first; i < first + shown; ++i) Defect(all[i], id_width);
      More(end - first - shown);
    }
  }

  static constexpr size_t kTitleWidth = 28;
  static constexpr size_t kResultWidth = 34;
  static constexpr size_t kResultWidthMin = 16;
  static constexpr size_t kCountWidth = 8;
  static constexpr size_t kColumnWidthMin = 2 + kResultWidthMin + kCountWidth;
  static constexpr size_t kSummaryMax = 200;

  static std::string Padding(const std::string& text, size_t width) {
    return std::string(width - std::min(width, ColumnsOf(text)), ' ');
  }
  static std::string Left(const std::string& text, size_t width) {
    return text + Padding(text, width);
  }
  static std::string Right(const std::string& text) { return Padding(text, kCountWidth) + text; }
  static std::string Mark(size_t target) { return "[" + std::to_string(target + 1) + "]"; }
  static std::string Passed(const ScenarioCounts& counts) {
    if (counts.run() == 0) return Right("-");
    return Right(std::to_string(counts.passed) + "/" + std::to_string(counts.run()));
  }

  std::string Paint(const std::string& text, Colour colour) const {
    return Painted(text, colour, style_.has_colours);
  }
  std::string Cell(CategoryResult result, const std::string& text, size_t width) const {
    const Colour colour = result == CategoryResult::kHolds       ? Colour::kGreen
                          : result == CategoryResult::kFails     ? Colour::kRed
                          : result == CategoryResult::kNotTested ? Colour::kFaint
                                                                 : Colour::kYellow;
    return "  " + (text.empty() ? text : Paint(text, colour)) + Padding(text, width);
  }

  void OneTarget(const Scorecard& card) const {
    const std::string title = "Scorecard of " + Printable(card.target);
    const size_t room = kTitleWidth + 2 + kResultWidth;
    const bool fits = ColumnsOf(title) <= room;
    if (!fits) Item("", title);
    out_ << Paint(Left(fits ? title : "", room) + Right("passed") +
                      (card.counts.skipped > 0 ? Right("skipped") : ""),
                  Colour::kBold)
         << '\n';
    for (const ScoredRow& category : card.rows) {
      out_ << Left(Printable(category.title), kTitleWidth)
           << Cell(category.result, category.state, kResultWidth) << Passed(category.counts)
           << (category.counts.skipped > 0 ? Right(std::to_string(category.counts.skipped)) : "")
           << '\n';
    }
  }

  size_t LongestResult() const {
    size_t longest = kResultWidthMin;
    for (const Scorecard& card : cards_) {
      for (const ScoredRow& category : card.rows)
        longest = std::max(longest, ColumnsOf(category.state));
    }
    return longest;
  }

  // A remark such as "(data loss)" gets a line of its own, so that it is not split.
  static std::vector<std::string> WrappedResult(const std::string& text, size_t width) {
    const size_t remark = ColumnsOf(text) > width ? text.find(" (") : std::string::npos;
    std::string wrapped = Paragraph("", text.substr(0, remark), 0, width);
    if (remark != std::string::npos) wrapped += Paragraph("", text.substr(remark + 1), 0, width);
    std::vector<std::string> lines;
    std::istringstream stream(wrapped);
    for (std::string line; std::getline(stream, line);) lines.push_back(line);
    return lines;
  }

  // On a narrow terminal, the number of skipped scenarios stands below the result.
  void Columns(size_t first, size_t end, size_t width) const {
    const bool is_wide =
        !style_.is_terminal ||
        kTitleWidth + (end - first) * (2 + width + 2 * kCountWidth) <= style_.width;
    const auto skipped_cell = [&](size_t target, const std::string& text) {
      return is_wide && cards_[target].counts.skipped > 0 ? Right(text) : "";
    };
    std::string head = Left("Scorecard", kTitleWidth);
    std::vector<size_t> indents;
    for (size_t i = first; i < end; ++i) {
      indents.push_back(head.size());
      head += "  " + Left(Mark(i), width) + Right("passed") + skipped_cell(i, "skipped");
    }
    Heading(head);
    for (size_t category = 0; category < cards_[first].rows.size(); ++category) {
      std::vector<std::string> lines = {
          Left(Printable(cards_[first].rows[category].title), kTitleWidth)};
      for (size_t i = first; i < end; ++i) {
        const ScoredRow& cell = cards_[i].rows[category];
        std::vector<std::string> parts = WrappedResult(cell.state, width);
        const std::string skipped =
            cell.counts.skipped > 0 ? std::to_string(cell.counts.skipped) : "";
        if (!is_wide && !skipped.empty()) parts.push_back(skipped + " skipped");
        const size_t height = std::max(lines.size(), parts.size());
        lines.resize(height, Left("", indents[i - first]));
        parts.resize(height);
        for (size_t line = 0; line < height; ++line) {
          lines[line] += Cell(cell.result, parts[line], width) +
                         (line == 0 ? Passed(cell.counts) : Right("")) +
                         skipped_cell(i, line == 0 ? skipped : "");
        }
      }
      for (const std::string& line : lines)
        out_ << line.substr(0, line.find_last_not_of(' ') + 1) << '\n';
    }
  }

  std::string Marks(const ScoredDefect& one) const {
    if (cards_.size() == 1) return "";
    std::string marks;
    for (const size_t target : one.targets) marks += Mark(target);
    return marks;
  }

  void Defect(const ScoredDefect& one, size_t id_width) const {
    const std::string marks = cards_.size() == 1 ? "" : Marks(one) + " ";
    Item(one.defect.id.empty() ? "  - " : "  #" + Left(one.defect.id, id_width + 1),
         marks + one.defect.summary);
  }

  void Heading(const std::string& text, const std::string& page = "") const {
    out_ << Paint(text, Colour::kBold);
    if (!page.empty()) {
      const std::string aside = "(" + Printable(page) + ")";
      out_ << (ColumnsOf(text + aside) < style_.width ? ' ' : '\n') << aside;
    }
    out_ << '\n';
  }
  void Item(const std::string& head, const std::string& text) const {
    out_ << Paragraph(head, Printable(text), head.size(), style_.is_terminal ? style_.width : 0);
  }
  size_t Shown(size_t count) const { return style_.each ? count : std::min(count, items_max_); }
  void More(size_t count) const {
    if (count > 0) out_ << "  and " << count << " more; --verbose and --html show them\n";
  }

  const std::vector<Scorecard>& cards_;
  const ConsoleStyle& style_;
  const size_t items_max_;  // Of the failures, and of the defects that only a list describes.
  std::ostream& out_;
};

std::vector<Scorecard> WithAskedCategories(std::vector<Scorecard> cards,
                                           const ScorecardRules& rules) {
  for (size_t category = rules.rows.size(); category-- > 0;) {
    if (IsShown(category, cards, rules)) continue;
    for (Scorecard& card : cards)
      card.rows.erase(card.rows.begin() + static_cast<std::ptrdiff_t>(category));
  }
  return cards;
}

}  // namespace

void PrintBriefScorecard(const Scorecard& card, const ScorecardRules& rules,
                         const ConsoleStyle& style, std::ostream& out) {
  const std::vector<Scorecard> cards = {card};
  const ScorecardPrinter printer(cards, style, kCardItemsMax, out);
  for (size_t index = 0; index < card.rows.size(); ++index) {
    const ScoredRow& category = card.rows[index];
    const bool is_used = category.counts.total() > 0 || category.result == CategoryResult::kFails;
    if (is_used || rules.asked_rows.contains(index) || category.id == "cluster")
      printer.BriefCategory(category);
  }
  for (const std::string& line :
       {TextOfIntents(card), TextOfFixes(card), TextOfAcceptedDefects(card, rules)}) {
    if (!line.empty())
      out << Paragraph("", Printable(line), 0, style.is_terminal ? style.width : 0);
  }
}

void PrintScorecards(const std::vector<Scorecard>& cards, const ScorecardRules& rules,
                     const ConsoleStyle& style, std::ostream& out) {
  const std::vector<Scorecard> shown = WithAskedCategories(cards, rules);
  const auto text_of = [&](CardLayout layout, size_t items_max = kCardItemsMax) {
    std::ostringstream text;
    ScorecardPrinter(shown, style, items_max, text).Print(rules, layout);
    return text.str();
  };
  if (style.each || rules.rows.empty()) {
    out << text_of(CardLayout::kFull);
    return;
  }
  constexpr size_t kLinesAfter = 3;  // The totals, the exit code and the shell's prompt.
  std::string text;
  const auto fits = [&] {
    const auto lines = static_cast<size_t>(std::ranges::count(text, '\n'));
    return style.height == 0 || lines + kLinesAfter <= style.height;
  };
  for (const CardLayout layout :
       {CardLayout::kOthersFolded, CardLayout::kExposureFolded, CardLayout::kFoldedAboveTable}) {
    text = text_of(layout);
    if (fits()) break;
  }
  for (size_t items = kCardItemsMax - 1; items > 0 && !fits(); --items)
    text = text_of(CardLayout::kFoldedAboveTable, items);
  out << text;
}

}  // namespace atrest::report
