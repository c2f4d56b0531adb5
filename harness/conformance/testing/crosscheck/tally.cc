#include "harness/conformance/testing/crosscheck/tally.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/base/table.h"
#include "harness/base/text.h"

namespace atrest::crosscheck {

NLOHMANN_JSON_SERIALIZE_ENUM(Disagreement::Kind,
                             {{Disagreement::Kind::kFalseSafe, kKindNames[0]},
                              {Disagreement::Kind::kWrongMessage, kKindNames[1]},
                              {Disagreement::Kind::kToolFailed, kKindNames[2]},
                              {Disagreement::Kind::kFalseAlarm, kKindNames[3]},
                              {Disagreement::Kind::kCaution, kKindNames[4]}})
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Disagreement, kind, what, verb)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(UseCounts, compared, skipped)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Examination, is_served_in_full, has_loss, disagreements, judged,
                                   undecided, audits, uses)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(TrialResult, name, group, is_killed, is_damaged, error,
                                   examination, saved)

namespace {

using Counts = std::map<std::string, uint64_t>;
using CountTable = std::map<std::string, Counts>;

constexpr uint64_t kFalseAlarmPercentMax = 1;
constexpr uint64_t kInconclusivePercentMax = 10;
constexpr uint64_t kFewSkipped = 20;  // A single unlucky store can account for as many.
constexpr char kTotalRow[] = "total";

// Counts stores, so a store on which several commands are wrong in one way counts once.
CountTable CountByGroup(const std::vector<TrialResult>& results) {
  CountTable table = {{kTotalRow, {}}};
  for (const TrialResult& result : results) {
    const Examination& examined = result.examination;
    std::set<std::string> facts = {"trials"};
    if (!result.error.empty() || !examined.undecided.empty()) facts.insert("undecided");
    if (result.is_killed) facts.insert("killed");
    if (result.is_damaged) facts.insert("damaged");
    if (examined.has_loss) facts.insert("with_loss");
    if (examined.is_served_in_full) facts.insert(result.is_damaged ? "full_damaged" : "full");
    for (const Disagreement& each : examined.disagreements) facts.insert(NameOf(each.kind));
    for (const std::string& fact : facts) {
      ++table[result.group][fact];
      ++table[kTotalRow][fact];
    }
  }
  return table;
}

CountTable CountByVerb(const std::vector<TrialResult>& results) {
  CountTable table;
  for (const TrialResult& result : results) {
    for (const std::string& verb : result.examination.judged) ++table[verb]["judged"];
    for (const Disagreement& each : result.examination.disagreements)
      ++table[each.verb][NameOf(each.kind)];
  }
  return table;
}

CountTable CountAudits(const std::vector<TrialResult>& results) {
  CountTable table;
  for (const TrialResult& result : results) {
    for (const auto& [name, code] : result.examination.audits)
      ++table[name]["exit_" + std::to_string(code)];
  }
  return table;
}

Counts CountUses(const std::vector<TrialResult>& results) {
  Counts counts = {{"compared", 0}, {"skipped", 0}};
  for (const TrialResult& result : results) {
    counts["compared"] += result.examination.uses.compared;
    counts["skipped"] += result.examination.uses.skipped;
  }
  return counts;
}

uint64_t CountAlarmedStores(const std::vector<TrialResult>& results, bool by_audit) {
  const auto is_alarm = [&](const Disagreement& each) {
    return each.kind == Disagreement::Kind::kFalseAlarm && (each.verb == "audit") == by_audit;
  };
  return static_cast<uint64_t>(std::ranges::count_if(results, [&](const TrialResult& result) {
    return std::ranges::any_of(result.examination.disagreements, is_alarm);
  }));
}

std::vector<std::string> WithKindNames(std::vector<std::string> names) {
  names.insert(names.end(), std::begin(kKindNames), std::end(kKindNames));
  return names;
}

std::string PrintCounts(const CountTable& counts, const char* title,
                        const std::vector<std::string>& names) {
  if (counts.empty()) return "";
  std::vector<inspect::Column> columns = {{title}};
  for (const std::string& name : names) columns.push_back({name, inspect::Align::kRight});
  inspect::Table table(std::move(columns));
  for (const auto& [row, values] : counts) {
    std::vector<std::string> cells = {row};
    for (const std::string& name : names)
      cells.push_back(values.contains(name) ? std::to_string(values.at(name)) : "0");
    table.Add(std::move(cells));
  }
  return table.Print(0) + "\n";
}

}  // namespace

std::string Encode(const TrialResult& result) { return JsonText(nlohmann::json(result)); }

TrialResult DecodeResult(const std::string& text) { return ParseJsonMessage(text).value(); }

std::string LinesOf(const TrialResult& result) {
  const std::string trial = result.name + " (" + result.group +
                            (result.is_killed ? ", killed" : "") +
                            (result.is_damaged ? ", damaged" : "") + "): ";
  std::string lines = result.error.empty() ? "" : trial + "undecided: " + result.error + "\n";
  for (const auto& [verb, why] : result.examination.undecided)
    lines += trial + verb + " undecided: " + why + "\n";
  for (const Disagreement& each : result.examination.disagreements) {
    if (each.kind != Disagreement::Kind::kCaution)
      lines += trial + each.verb + " " + NameOf(each.kind) + ": " + each.what + "\n";
  }
  return lines;
}

std::vector<std::string> FailuresOf(const std::vector<TrialResult>& results) {
  Counts total = CountByGroup(results)[kTotalRow];
  std::vector<std::string> failures;
  for (const Disagreement::Kind kind :
       {Disagreement::Kind::kFalseSafe, Disagreement::Kind::kWrongMessage,
        Disagreement::Kind::kToolFailed}) {
    if (total[NameOf(kind)] > 0)
      failures.push_back(NameOf(kind) + (" on " + Counted(total[NameOf(kind)], "store")));
  }
  if (const uint64_t stores = CountAlarmedStores(results, /*by_audit=*/true); stores > 0)
    failures.push_back("false_alarm of audit on " + Counted(stores, "store"));
  const uint64_t alarms = CountAlarmedStores(results, /*by_audit=*/false);
  if (100 * alarms > kFalseAlarmPercentMax * total["full"]) {
    failures.push_back("false_alarm on " + std::to_string(alarms) + " of " +
                       Counted(total["full"], "store"));
  }
  if (Counts uses = CountUses(results);
      uses["skipped"] > std::max(kFewSkipped, 2 * uses["compared"])) {
    failures.push_back("the later use of " + Counted(uses["skipped"], "stream") +
                       " was skipped, and that of only " + std::to_string(uses["compared"]) +
                       " compared");
  }
  if (results.empty() || 100 * total["undecided"] > kInconclusivePercentMax * results.size()) {
    failures.push_back("no complete result for " + std::to_string(total["undecided"]) + " of " +
                       Counted(results.size(), "trial"));
  }
  return failures;
}

std::string SummaryText(const std::vector<TrialResult>& results) {
  const std::vector<std::string> failures = FailuresOf(results);
  return PrintCounts(CountByGroup(results), "stores",
                     WithKindNames({"trials", "undecided", "killed", "damaged", "with_loss", "full",
                                    "full_damaged"})) +
         PrintCounts(CountAudits(results), "audit", {"exit_0", "exit_1", "exit_2", "exit_64"}) +
         PrintCounts(CountByVerb(results), "command", WithKindNames({"judged"})) +
         PrintCounts({{"later use", CountUses(results)}}, "streams", {"compared", "skipped"}) +
         (failures.empty() ? "Passed" : "FAILED: " + Join(failures, "; ")) + ".\n";
}

std::string SummaryJson(const std::vector<TrialResult>& results) {
  const nlohmann::json json = {
      {"failures", FailuresOf(results)},  {"stores", CountByGroup(results)},
      {"commands", CountByVerb(results)}, {"audits", CountAudits(results)},
      {"streams", CountUses(results)},    {"trials", results}};
  return JsonText(json, 1) + "\n";
}

}  // namespace atrest::crosscheck
