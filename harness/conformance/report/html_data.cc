#include "harness/conformance/report/html_data.h"

#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <pugixml.hpp>
#include <sstream>

#include "harness/base/print_json.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/html_detail.h"
#include "harness/conformance/report/outcome.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::report {
namespace {

using verdict::RunSummary;
using verdict::Verdict;
using Json = nlohmann::ordered_json;

// So many verdicts have all of their details; a page with more would be slow to open.
constexpr size_t kDetailsMax = 5'000;

// Texts that rows name by index.
class Names {
 public:
  size_t IndexOf(const std::string& name) {
    const auto [place, is_new] = places_.emplace(name, list_.size());
    if (is_new) list_.push_back(name);
    return place->second;
  }
  const Json& list() const { return list_; }

 private:
  std::map<std::string, size_t> places_;
  Json list_ = Json::array();
};

bool IsAsExpected(const Verdict& verdict) {
  return verdict::IsPass(verdict) && !verdict::PassedDespiteRace(verdict);
}

class Rows {
 public:
  explicit Rows(size_t runs) : runs_(runs) {}

  void Add(const Verdict& verdict, const RunSummary& summary, size_t run) {
    const auto [place, is_new] = places_.emplace(verdict.scenario, rows_.size());
    if (is_new) {
      Json cited = Json::array();
      for (const std::string& id : verdict.requirements) cited.push_back(requirements_.IndexOf(id));
      rows_.push_back({verdict.scenario, verdict.title,
                       suites_.IndexOf(verdict::NameOf(verdict.suite)), cited,
                       Json(runs_, Json())});
    }
    rows_[place->second][kCells][run] = Cell(verdict, summary);
  }
  Json Take() {
    return {{"kinds", kinds_.list()},
            {"suites", suites_.list()},
            {"requirements", requirements_.list()},
            {"rows", std::move(rows_)},
            {"details", details_.list()}};
  }

 private:
  static constexpr size_t kCells = 4;

  Json Cell(const Verdict& verdict, const RunSummary& summary) {
    const std::string kind = OutcomeOf(verdict, policy::ModeOf(summary)).word;
    Json cell = {kinds_.IndexOf(kind), std::round(verdict.seconds * 1e3) / 1e3};
    if (IsAsExpected(verdict) && verdict.findings.empty() && !verdict.timeline &&
        !verdict.enumeration)
      return cell;
    cell.push_back(details_.IndexOf(DetailOf(verdict, summary)));
    return cell;
  }
  std::string DetailOf(const Verdict& verdict, const RunSummary& summary) {
    pugi::xml_document document;
    const Outcome outcome = OutcomeOf(verdict, policy::ModeOf(summary));
    if (!outcome.reason.empty()) AddElement(document, "p", "known", outcome.Text());
    if (verdict.kind == verdict::Kind::kSkipped) {
      AddElement(document, "p", "", verdict.primary.message);  // shared by many
    } else if (++detailed_ <= kDetailsMax) {
      AddDetail(document, policy::Failure(verdict), summary);
    } else {
      AddElement(document, "p", "", verdict.primary.message);
      AddElement(document, "p", "", "The JSON report has its steps.");
    }
    std::ostringstream text;
    Print(document, text);
    return text.str();
  }

  const size_t runs_;
  size_t detailed_ = 0;
  std::map<std::string, size_t> places_;
  Names kinds_;
  Names suites_;
  Names requirements_;
  Names details_;
  Json rows_ = Json::array();
};

}  // namespace

std::string ScenarioData(const std::vector<RunSummary>& runs, const std::vector<Scorecard>& cards) {
  Rows rows(runs.size());
  Json targets = Json::array();
  for (size_t run = 0; run < runs.size(); ++run) {
    targets.push_back(runs[run].target);
    for (const Verdict* verdict : Applicable(runs[run])) rows.Add(*verdict, runs[run], run);
  }
  Json document = rows.Take();
  document["targets"] = targets;
  document["questions"] = Json::object();
  for (const Scorecard& card : cards) {
    for (const ScoredRow& row : card.rows) {
      Json& question = document["questions"][row.id];
      if (question.is_null()) question = {{"title", row.title}, {"scenarios", Json::array()}};
      for (const std::string& id : row.scenarios) question["scenarios"].push_back(id);
    }
  }
  const std::string text = JsonText(document);
  std::string safe;
  safe.reserve(text.size());
  for (const char c : text) {
    if (c == '<') {
      safe += "\\u003c";
    } else {
      safe += c;
    }
  }
  return safe;
}

}  // namespace atrest::report
