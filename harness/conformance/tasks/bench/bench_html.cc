#include <algorithm>

#include "harness/base/html_text.h"
#include "harness/base/page_assets.h"
#include "harness/conformance/tasks/bench/bench_report.h"

namespace atrest::bench {
namespace {

constexpr char kPlotStyle[] =
    "table { table-layout: fixed; } td:first-child { white-space: normal; }"
    "svg { display: block; width: 100%; height: 14px; overflow: visible; }"
    "rect { fill: var(--link); opacity: .45; } line { stroke: var(--text); }"
    "line.one { stroke: var(--bad); stroke-width: 2; }";

using report::HtmlElement;

// A bar to the median and a line over the spread, on a scale from 0 to END.
std::string Bar(const Spread& spread, double end, bool marks_one) {
  const auto at = [&](double value) { return "'" + std::to_string(100 * value / end) + "%'"; };
  std::string svg = "<svg aria-hidden='true'><rect y='2' height='10' width=" + at(spread.median) +
                    "/><line y1='7' y2='7' x1=" + at(spread.low) + " x2=" + at(spread.high) + "/>";
  if (marks_one) svg += "<line class='one' y1='0' y2='14' x1=" + at(1) + " x2=" + at(1) + "/>";
  return svg + "</svg>";
}

// Ratios share one scale; values have one for each row.
double ScaleOf(const Figures& figures, Metric row) {
  const bool is_ratio = figures.kind != Figures::Kind::kValues;
  double end = is_ratio ? 1 : 0;
  for (const Metric metric : is_ratio ? figures.Shown() : std::vector{row}) {
    for (const Column& column : figures.columns) end = std::max(end, column.metrics[metric].high);
  }
  return end > 0 ? end : 1;
}

std::string PlotOf(const Figures& figures) {
  std::string html = HtmlElement("h3", figures.title) + "<table><tr><th></th>";
  for (const Column& column : figures.columns) html += HtmlElement("th", column.cipher);
  for (const Metric metric : figures.Shown()) {
    html += "</tr>\n<tr>" + HtmlElement("td", kMetricNames[metric].title);
    for (const Column& column : figures.columns) {
      html += "<td>" + figures.Cell(column, metric) +
              Bar(column.metrics[metric], ScaleOf(figures, metric),
                  figures.kind != Figures::Kind::kValues) +
              "</td>";
    }
  }
  return html + "</tr></table>\n";
}

}  // namespace

std::string PrintHtml(const Report& report) {
  using enum Figures::Kind;
  std::string html = std::string(
                         "<!doctype html><html lang='en'><meta charset='utf-8'>"
                         "<meta name='viewport' content='width=device-width, initial-scale=1'>"
                         "<title>atrest bench</title><style>") +
                     report::kPageStyle + kPlotStyle + "</style><main><h1>atrest bench</h1>\n";
  for (const auto& [name, value] : report.about) html += HtmlElement("p", name + ": " + value);
  html += HtmlElement("h4", std::string(kHowToRead) + " The red mark is at 1.");
  for (const auto& [kind, title] :
       {std::pair(kToOff, "What encryption costs"),
        std::pair(kToOther, "One server against the other"), std::pair(kValues, "All figures")}) {
    std::string plots;
    for (const Figures& figures : report.figures)
      plots += figures.kind == kind ? PlotOf(figures) : "";
    if (!plots.empty()) html += HtmlElement("h2", title) + plots;
  }
  return html + "</main></html>\n";
}

}  // namespace atrest::bench
