#include "harness/conformance/report/crash_report.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <pugixml.hpp>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/report/crash_summary.h"
#include "harness/conformance/report/html_detail.h"

namespace atrest::report {
namespace {

using verdict::CrashExample;
using verdict::CrashPoint;
using verdict::CrashTimeline;

// The rest of a longer timeline is only in the JSON report.
constexpr size_t kPointsShownMax = 1'000;

std::string StatesAt(const CrashPoint& point) {
  if (point.bad == 0) return point.states == 0 ? "" : std::to_string(point.states) + " good";
  return std::to_string(point.bad) + " of " + std::to_string(point.states) + " bad (" +
         NameOf(point.weakest) + ")";
}

// The style of a point. With an example, bad states of other findings are marked less strongly.
std::string MarkOf(const CrashTimeline& timeline, size_t index, const CrashExample* example) {
  const CrashPoint& point = timeline.points[index];
  if (example != nullptr && std::ranges::contains(example->points, index))
    return example->points.front() == index ? "bad shown" : "bad";
  if (point.bad > 0) return example == nullptr ? "bad" : "unsure";
  return point.states > 0 ? "good" : "none";
}

void AddTimeline(pugi::xml_node parent, const CrashTimeline& timeline,
                 const CrashExample* example) {
  AddElement(parent, "h4", "",
             "Timeline: " + std::to_string(timeline.bad) + " of " +
                 Counted(timeline.states, "crash state") + " are bad");
  pugi::xml_node strip = AddElement(parent, "div", "timeline");
  pugi::xml_node legend = AddElement(parent, "p", "timeline legend");
  const auto explain = [&](const char* mark, const char* text) {
    AddElement(legend, "i", mark);
    AddElement(legend, "span", "", text);
  };
  if (example != nullptr) explain("bad shown", "the state described here");
  explain("bad", example != nullptr ? "this failure" : "a bad state");
  if (example != nullptr) explain("unsure", "another failure");
  explain("good", "only good states");
  explain("none", "no new state");
  pugi::xml_node all = AddElement(parent, "details");
  AddElement(all, "summary", "", "All calls of the workload");
  pugi::xml_node rows = AddElement(AddElement(all, "div", "wide"), "table", "calls");
  pugi::xml_node step;
  for (size_t i = 0; i < std::min(timeline.points.size(), kPointsShownMax); ++i) {
    const CrashPoint& point = timeline.points[i];
    if (i == 0 || point.step != timeline.points[i - 1].step) {
      step = AddElement(strip, "span");
      AddElement(AddElement(rows, "tr"), "th", "", point.step).append_attribute("colspan") = 2;
    }
    const std::string mark = MarkOf(timeline, i, example);
    AddElement(step, "i", mark).append_attribute("title") =
        Printable(point.step + "\n" + point.call + "\n" + StatesAt(point), true).c_str();
    pugi::xml_node row = AddElement(rows, "tr", mark);
    AddElement(AddElement(row, "td"), "code", "", point.call);
    AddElement(row, "td", "", StatesAt(point));
  }
  if (timeline.points.size() > kPointsShownMax)
    AddElement(all, "p", "", "The JSON report has the remaining calls.");
}

}  // namespace

std::vector<CrashSection> SectionsOf(const CrashExample& example) {
  std::vector<CrashSection> sections = {
      {"step", "Steps up to the crash", example.workload},
      {"call", "The last calls that reached the disk", example.calls},
      {"dropped", "Unsynced data that was dropped", example.dropped},
      {"acked", "What was acknowledged and had to survive", example.acknowledged},
      {"served", "What the server did afterwards", example.served},
      {"log", "What it logged", example.log},
      {"unencrypted", "The same workload without encryption", {}}};
  if (!example.unencrypted.empty()) sections.back().lines = {example.unencrypted};
  if (example.is_comparison) sections.erase(sections.begin(), sections.end() - 1);
  if (!example.is_comparison && !example.report.empty())
    sections.push_back({"report", "The report for the server's maintainers", {example.report}});
  std::erase_if(sections, [](const CrashSection& section) { return section.lines.empty(); });
  return sections;
}

std::vector<std::string> CrashNotices(const verdict::RunSummary& summary) {
  CrashTimeline total;
  size_t workloads = 0;
  size_t bounded = 0;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (!verdict.timeline) continue;
    ++workloads;
    total.states += verdict.timeline->states;
    total.bad += verdict.timeline->bad;
    total.left_out += verdict.timeline->left_out;
    total.unencrypted += verdict.timeline->unencrypted;
    bounded += verdict.timeline->left_out > 0 ? 1 : 0;
  }
  if (workloads == 0) return {};
  std::vector<std::string> notices = {
      "The server was started on " + Counted(total.states, "crash state") + " of " +
      Counted(workloads, "workload") + ", of which " + std::to_string(total.bad) +
      (total.bad == 1 ? " breaks" : " break") + " a requirement."};
  if (total.unencrypted > 0) {
    notices.push_back("For comparison, it was started on " +
                      Counted(total.unencrypted, "crash state") + " of unencrypted stores.");
  }
  if (bounded > 0) {
    notices.push_back("The bound --max-states left out " + Counted(total.left_out, "state") +
                      " of " + Counted(bounded, "workload") + ".");
  }
  if (summary.configuration.contains("ci")) return notices;  // Its scorecard names the defects.
  for (const auto& [reason, example] : KnownCrashExamples(summary)) {
    notices.push_back("Known defect: " + example->summary +
                      (example->report.empty() ? "" : " Report: " + example->report));
  }
  return notices;
}

nlohmann::ordered_json CrashJson(const CrashExample& example) {
  return {{"cause", example.cause},
          {"model", NameOf(example.model)},
          {"states", example.states},
          {"points", example.points},
          {"steps", example.workload},
          {"calls", example.calls},
          {"dropped", example.dropped},
          {"acknowledged", example.acknowledged},
          {"served", example.served},
          {"log", example.log},
          {"unencrypted", example.unencrypted},
          {"replay", example.replay},
          {"summary", example.summary},
          {"report", example.report}};
}

nlohmann::ordered_json CrashJson(const CrashTimeline& timeline) {
  nlohmann::ordered_json points = nlohmann::ordered_json::array();
  for (const CrashPoint& point : timeline.points) {
    points.push_back({{"step", point.step},
                      {"call", point.call},
                      {"states", point.states},
                      {"bad", point.bad},
                      {"model", point.bad > 0 ? NameOf(point.weakest) : ""}});
  }
  return {{"states", timeline.states},
          {"bad", timeline.bad},
          {"left_out", timeline.left_out},
          {"unencrypted", timeline.unencrypted},
          {"points", points}};
}

void AddCrashDetail(pugi::xml_node parent, const verdict::CrashTimeline* timeline,
                    const verdict::CrashExample* example) {
  if (timeline != nullptr) AddTimeline(parent, *timeline, example);
  if (example == nullptr) return;
  for (const CrashSection& section : SectionsOf(*example)) {
    AddElement(parent, "h4", "", section.heading);
    AddElement(parent, "pre", "", Join(section.lines, "\n"));
  }
}

}  // namespace atrest::report
