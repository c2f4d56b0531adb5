#include <algorithm>

#include "harness/base/html_text.h"
#include "harness/base/page_assets.h"
#include "harness/base/text_parts.h"
#include "harness/base/version.h"
#include "harness/tools/audit/report/formats.h"
#include "harness/tools/audit/report/wording.h"

namespace atrest::audit {
namespace {

using report::HtmlElement;

// A segment has a minimum width, so that a few plaintext bytes show beside gigabytes.
constexpr char kAuditStyle[] = R"(
main { max-width: 60rem; }
h1, h3, h4, li { overflow-wrap: anywhere; }
ul { margin: .25rem 0; padding-left: 1.25rem; }
.part { margin: 0 0 1rem; break-inside: avoid; }
.part > p { display: flex; justify-content: space-between; gap: 1rem; }
.part > p span { white-space: nowrap; color: var(--faint); }
.shares { display: flex; gap: 1px; height: 1.1rem; border-radius: 4px; overflow: hidden; }
.shares i { min-width: 5px; flex-basis: 0; }
.amounts { display: flex; flex-wrap: wrap; gap: 0 1.25rem; padding: 0; list-style: none;
           font-size: .85rem; }
.amounts i { display: inline-block; width: .75em; height: .75em; margin-right: .4em; }
i { print-color-adjust: exact; }
i.current_key { background: #23885a; }
i.retired_key { background: #8a4fc7; }
i.plaintext_payload { background: #d6332a; }
i.plaintext_metadata { background: #e6ad2c; }
i.structure { background: #b5bdc7; }
i.unknown { background: repeating-linear-gradient(45deg, #4a5563 0 4px, #9aa4b1 4px 8px); }
.exposure { margin: 1rem 0; padding-left: 1rem; border-left: 4px solid var(--line); }
.exposure.bad { border-color: var(--bad); }
.exposure.unsure { border-color: var(--unsure); }
.exposure h3 { margin: 0; }
)";

std::string MoodOf(Answer answer) {
  return answer == Answer::kPass ? "good" : answer == Answer::kFail ? "bad" : "unsure";
}

std::string BarHtml(const std::string& title, const ByClass& classes) {
  constexpr uint64_t kResolution = 10'000;
  const uint64_t unit = classes.Sum().bytes / kResolution + 1;
  std::string shares;
  std::string amounts;
  for (const ByteClass which : kByteClasses) {
    if (classes[which].bytes == 0) continue;
    const std::string swatch = std::string("<i class=\"") + NamesOf(which).id + "\"";
    shares +=
        swatch + " style=\"flex-grow:" + std::to_string(classes[which].bytes / unit) + "\"></i>";
    amounts += "<li>" + swatch + "></i>" + NamesOf(which).title + ": " +
               AmountText(classes[which]) + "</li>";
  }
  return "<div class=\"part\"><p>" + HtmlElement("b", title) +
         HtmlElement("span", SizeText(classes.Sum().bytes)) +
         R"(</p><div class="shares" aria-hidden="true">)" + shares +
         "</div><ul class=\"amounts\">" + amounts + "</ul></div>\n";
}

std::string BarsHtml(const Report& audit) {
  std::string html = "<h2>Bytes and messages by stream</h2>\n" +
                     HtmlElement("p", kMeaningOfCounts) + BarHtml("Total", audit.total);
  const std::string* store = nullptr;
  for (const Row& row : audit.rows) {
    if (store == nullptr || *store != row.part.store) html += HtmlElement("h4", row.part.store);
    store = &row.part.store;
    html += BarHtml(TitleOf(row), row.classes);
  }
  return html;
}

std::string ExposureHtml(const Exposure& exposure) {
  const Occurrence& where = exposure.occurrence;
  const char* effect = exposure.answer == Answer::kFail ? "This fails the audit."
                       : exposure.answer == Answer::kUnknown
                           ? "This prevents a pass."
                           : "This matters only to a strict audit.";
  std::string files = Join(where.examples, "\n");
  if (where.files > where.examples.size())
    files += "\nand " + std::to_string(where.files - where.examples.size()) + " more";
  return "<div class=\"exposure " + MoodOf(exposure.answer) + "\">" +
         HtmlElement("h3", HeadlineOf(exposure)) +
         HtmlElement("p", effect + (" " + ExplanationOf(exposure))) + "<details" +
         (exposure.answer == Answer::kPass ? "" : " open") + "><summary>Files</summary>" +
         HtmlElement("pre", files) + "</details></div>\n";
}

std::string ExposuresHtml(const Report& audit, bool are_notes) {
  std::string html;
  for (const Exposure& exposure : audit.exposures) {
    if ((exposure.answer == Answer::kPass) == are_notes) html += ExposureHtml(exposure);
  }
  return html.empty() ? "" : HtmlElement("h2", are_notes ? "Notes" : "Causes") + html;
}

// Notes precede the advice only if they are all that it can be about.
std::string CausesAndAdviceHtml(const Report& audit) {
  std::string advice = audit.steps.empty() ? "" : "<h2>What to do</h2>\n";
  for (const Step& step : audit.steps) {
    advice += HtmlElement("p", step.advice);
    for (const std::string& command : step.commands) advice += HtmlElement("pre", command);
  }
  const std::string notes = ExposuresHtml(audit, true);
  if (audit.answer == Answer::kPass && audit.gaps.empty()) return notes + advice;
  return ExposuresHtml(audit, false) + advice + notes;
}

std::string ExcludedHtml(const Report& audit) {
  if (audit.excluded.empty()) return "";
  return "<h2>Excluded files</h2>\n" + HtmlElement("pre", Join(ExcludedLines(audit), "\n"));
}

std::string AnswerHtml(const Report& audit) {
  constexpr size_t kUpToSeconds = 19;
  std::string html = "<div class=\"run " + MoodOf(audit.answer) + R"("><p class="headline">)" +
                     HtmlElement("b", NamesOf(audit.answer).title) + " " +
                     HtmlElement("span", audit.summary) + "</p><div class=\"about\">";
  for (const std::string& sentence : KeySentences(audit)) html += HtmlElement("p", sentence);
  return html +
         HtmlElement("p", std::string("atrest ") + suite::kVersion + " read " +
                              Counted(audit.files, "file") + " at " +
                              inspect::Utc(audit.time_ns).substr(0, kUpToSeconds) + "Z.") +
         "</div></div>\n";
}

}  // namespace

std::string AsHtml(const Report& report) {
  const std::string title = "Encryption audit of " + Join(report.sources);
  std::string html =
      "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">" +
      HtmlElement("title", title) + "<style>" + report::kPageStyle + kAuditStyle +
      "</style></head>\n<body><main>" + HtmlElement("h1", title) + AnswerHtml(report) +
      CausesAndAdviceHtml(report) + ExcludedHtml(report) + BarsHtml(report);
  html += "<h2>What this audit cannot see</h2>\n<ul>";
  for (const std::string& limit : report.limits) html += HtmlElement("li", limit);
  return html + "</ul></main></body></html>\n";
}

}  // namespace atrest::audit
