#include "harness/base/text.h"

#include <algorithm>
#include <tuple>

#include "harness/base/paragraphs.h"
#include "harness/base/printable.h"
#include "harness/base/table.h"
#include "harness/tools/audit/report/formats.h"
#include "harness/tools/audit/report/wording.h"

namespace atrest::audit {
namespace {

constexpr size_t kConsoleRowsMax = 12;
constexpr size_t kConsoleExamplesMax = 3;

// The rows with the most exposed bytes, and then the largest streams, in their original order.
std::vector<const Row*> RowsToShow(const Report& audit) {
  std::vector<size_t> chosen(audit.rows.size());
  for (size_t i = 0; i < chosen.size(); ++i) chosen[i] = i;
  std::ranges::stable_sort(chosen, std::greater(), [&](size_t i) {
    const ByClass& it = audit.rows[i].classes;
    return std::tuple(it[ByteClass::kPlaintextPayload].bytes, it[ByteClass::kRetiredKey].bytes,
                      it[ByteClass::kUnknown].bytes, audit.rows[i].part.kind == Part::Kind::kStream,
                      it.Sum().bytes);
  });
  chosen.resize(std::min(chosen.size(), kConsoleRowsMax));
  std::ranges::sort(chosen);
  std::vector<const Row*> rows;
  rows.reserve(chosen.size());
  for (const size_t i : chosen) rows.push_back(&audit.rows[i]);
  return rows;
}

void AddClassRows(std::string title, const ByClass& classes, inspect::Table& table) {
  for (const ByteClass which : kByteClasses) {
    const Amount& amount = classes[which];
    if (amount.bytes == 0) continue;
    table.Add({title, NamesOf(which).title, SizeText(amount.bytes),
               amount.messages == 0 ? "" : std::to_string(amount.messages)});
    title.clear();
  }
}

std::string ClassTables(const Report& audit) {
  const inspect::Table empty({{"stream"},
                              {"class"},
                              {"size", inspect::Align::kRight},
                              {"messages", inspect::Align::kRight}});
  std::map<std::string, inspect::Table> tables;  // By store.
  const std::vector<const Row*> rows = RowsToShow(audit);
  for (const Row* row : rows) {
    AddClassRows(report::Printable(TitleOf(*row)), row->classes,
                 tables.try_emplace(row->part.store, empty).first->second);
  }
  const bool has_one_store =
      rows.empty() || audit.rows.front().part.store == audit.rows.back().part.store;
  if (has_one_store && rows.size() > 1)
    AddClassRows("(total)", audit.total, tables.begin()->second);
  std::string text;
  for (const auto& [store, table] : tables)
    text += "\n" + (has_one_store ? "" : report::Printable(store) + "\n") + table.PrintFitted(2);
  if (!has_one_store) {
    inspect::Table total = empty;
    AddClassRows("(total)", audit.total, total);
    text += "\nAll stores\n" + total.PrintFitted(2);
  }
  if (rows.size() < audit.rows.size()) {
    text +=
        "  Only --json and --html list the other " +
        Counted(audit.rows.size() - rows.size(), "stream or Raft log", "streams and Raft logs") +
        ".\n";
  }
  return rows.empty() ? text : text + "  " + kMeaningOfCounts + "\n";
}

std::string ExposureText(const Exposure& exposure) {
  const bool is_note = exposure.answer == Answer::kPass;
  const std::string label = is_note ? "Note" : NamesOf(exposure.answer).title;
  diagnosis::Paragraphs text;
  text.Add(label, HeadlineOf(exposure) + " " + ExplanationOf(exposure));
  size_t shown = 0;
  for (const std::string& file : exposure.occurrence.examples) {
    if (shown == (is_note ? 1 : kConsoleExamplesMax)) break;
    text.AddLine(label, "  " + report::Printable(file));
    ++shown;
  }
  if (shown < exposure.occurrence.files)
    text.AddLine(label, "  and " + std::to_string(exposure.occurrence.files - shown) + " more");
  return text.text();
}

}  // namespace

std::string AsConsoleText(const Report& report) {
  diagnosis::Paragraphs head;
  head.Add("Answer", NamesOf(report.answer).title + (". " + report::Printable(report.summary)));
  std::string text = head.text();
  for (const Exposure& exposure : report.exposures) text += ExposureText(exposure);
  diagnosis::Paragraphs details;
  for (const std::string& line : ExcludedLines(report))
    details.AddLine("Excluded", report::Printable(line));
  details.Add("Not seen", report::Printable(Join(report.limits, " ")));
  details.Add("Store", report::Printable(Join(report.sources)) + ": " +
                           SizeText(report.total.Sum().bytes) + " in " +
                           Counted(report.files, "file") + ".");
  for (const std::string& sentence : KeySentences(report))
    details.Add("Keys", report::Printable(sentence));
  text += details.text() + ClassTables(report) + (report.steps.empty() ? "" : "\n");
  diagnosis::Paragraphs foot;
  for (const Step& step : report.steps) {
    foot.Add("Next", step.advice);
    for (const std::string& command : step.commands)
      foot.AddCommand("Next", report::Printable(command));
  }
  return text + foot.text();
}

}  // namespace atrest::audit
