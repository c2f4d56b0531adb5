#include "harness/conformance/tasks/exhaustive/saved_store.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/conformance/decide/generated/recognition.h"
#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/print.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/failed_case.h"
#include "harness/scenario/verdict/weight.h"
#include "reference/base/assign.h"

namespace atrest::enumeration {
namespace {

constexpr uint64_t kSavedFileMax = uint64_t{1} << 30;

std::string TextOfStore(const ExhaustiveTest& test, const CourseRecord& record,
                        const Deviation& deviation) {
  // A correct server may accept a start that this one has refused, so each stop stays.
  std::vector<const RecordedStep*> steps = record.steps;
  std::erase_if(steps, [](const RecordedStep* it) {
    return it->seen.empty() && !scenario::Is<scenario::Stop>(it->step->action);
  });
  scenario::Scenario saved = ScenarioOf(test, deviation.harm->failed_case->is_of_control, steps);
  if (deviation.expectation) {
    const auto index =
        static_cast<size_t>(std::ranges::find(steps, deviation.step) - steps.begin());
    saved.expectations = {*deviation.expectation};
    saved.expectations.front().step = saved.steps.at(index).label = "compared";
  }
  return scenario::PrintScenario(saved);
}

std::string FreePathFor(std::string history, const std::string& folder, env::FileSystem& files) {
  std::erase_if(history, [](char c) { return c == ':' || c == ','; });
  std::ranges::replace(history, ' ', '-');
  const std::string stem = folder + "/" + history;
  std::string path = stem + ".json";
  for (int number = 2; files.Exists(path); ++number)
    path = stem + "-" + std::to_string(number) + ".json";
  return path;
}

// Without a printer, the case is the one that an earlier call has saved.
Status SaveCase(const verdict::FailedCase& failed, size_t attempts, const std::string& folder,
                env::FileSystem& files, verdict::HistoryGroup& group) {
  if (!failed.print && group.file.empty()) return {};
  std::string text;
  if (failed.print) {
    text = failed.print();
  } else {
    ATREST_ASSIGN(const Bytes saved, env::ReadWhole(files, group.file, kSavedFileMax));
    text = AsText(saved);
  }
  ATREST_TRY(ParseJsonMessage(text).status());
  nlohmann::ordered_json json = ParseOrderedJson(text);
  if (attempts > 1) json["attempts"] = attempts;
  const std::string path =
      group.file.empty() ? FreePathFor(group.history, folder, files) : group.file;
  ATREST_TRY(files.MakeDirectories(folder));
  ATREST_TRY(env::ReplaceWhole(files, path, AsBytes(JsonText(json, 2) + "\n")));
  group.file = path;
  return {};
}

// A repetition may have met harm that the whole test has not.
verdict::HistoryGroup& GroupOf(const verdict::Finding& finding, verdict::Enumeration& enumeration,
                               std::vector<bool>& is_taken) {
  std::vector<verdict::HistoryGroup>& groups = enumeration.groups;
  size_t index = 0;
  while (index < groups.size() && (is_taken[index] || groups[index].cause != finding.cause))
    ++index;
  if (index == groups.size()) {
    groups.push_back({.summary = verdict::Summary(finding),
                      .history = "a repeated case",
                      .count = 1,
                      .is_harm = true,
                      .defect = finding.defect,
                      .cause = finding.cause});
  }
  is_taken.resize(groups.size());
  is_taken[index] = true;
  return groups[index];
}

}  // namespace

std::function<std::string()> StorePrinter::For(const CourseRecord& record,
                                               const Deviation& deviation,
                                               const std::string& history) {
  const verdict::Finding& harm = *deviation.harm;
  auto& shared = texts_[harm.failed_case->is_of_control];
  auto text = deviation.expectation ? nullptr : shared;
  if (!text) text = std::make_shared<const std::string>(TextOfStore(test_, record, deviation));
  if (!deviation.expectation) shared = text;
  // New harm must be absent from a stock server whose known defects also show in these histories.
  const bool accepts_defects =
      harm.defect.empty() && (!deviation.expectation || store_.histories.size() > 1);
  return [text, history, accepts_defects, requirement = harm.requirement] {
    nlohmann::ordered_json json = ParseOrderedJson(*text);
    json["title"] = json["title"].get<std::string>() + " (" + history + ")";
    if (!requirement.empty() && json["requirement"].front() != requirement)
      json["requirement"].push_back(requirement);
    if (accepts_defects) json[campaign::kAcceptKnownDefects] = true;
    return JsonText(json, 2);
  };
}

void ReportCases(const SavingOptions& options, env::FileSystem& files, verdict::Verdict& verdict) {
  verdict.replay = options.command + options.target_arguments;
  if (!verdict.enumeration) return;
  verdict::Enumeration enumeration = *verdict.enumeration;
  std::vector<bool> is_taken(enumeration.groups.size());
  const auto report = [&](verdict::Finding& finding) {
    verdict::HistoryGroup& group = GroupOf(finding, enumeration, is_taken);
    verdict::FailedCase failed = *finding.failed_case;
    const verdict::Recurrence& counts = finding.recurrence;
    // Among so many histories, even lesser harm may have shown twice by chance.
    const size_t attempts =
        options.may_race ? policy::AttemptsToRepeat(/*counts_once=*/true, counts) : 1;
    const std::string folder = options.keep + "/" + verdict.scenario;
    const Status saved =
        options.keep.empty() ? Status() : SaveCase(failed, attempts, folder, files, group);
    if (!saved.ok()) verdict.unchecked.push_back("A history was not saved: " + saved.message());
    failed.print = nullptr;
    failed.replay = group.file.empty()
                        ? options.command + options.target_arguments +
                              runner::AttemptsArgument(counts.is_race() ? attempts : 1)
                        : "atrest replay " + runner::Quoted(group.file) + options.target_arguments;
    finding.failed_case = std::make_shared<const verdict::FailedCase>(std::move(failed));
  };
  if (verdict.kind == verdict::Kind::kFail) {
    report(verdict.primary);
    const verdict::FailedCase& first = *verdict.primary.failed_case;
    verdict.trace = first.steps.trace;
    verdict.replay = first.replay;
  }
  std::ranges::for_each(verdict.findings, report);
  verdict.enumeration = std::make_shared<const verdict::Enumeration>(std::move(enumeration));
}

}  // namespace atrest::enumeration
