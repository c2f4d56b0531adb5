#include "harness/conformance/decide/policy/intended.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <regex>
#include <set>
#include <sstream>
#include <tuple>

#include "harness/base/text.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/scenario/verdict/identity.h"
#include "harness/scenario/verdict/message_pattern.h"

namespace atrest::policy {
namespace {

constexpr size_t kItemBytesMax = 300;
// Harm other than a loss is accepted everywhere if so many scenarios have it.
constexpr size_t kWidespreadMin = 5;

// A scenario ends at such harm, which therefore stands for all that the later reads have found.
bool IsHarmInStep(const verdict::Finding& finding) {
  return verdict::HasEffect(finding) && !finding.crash && !finding.failed_case;
}

// The scenario, with the step of the latest change if the harm follows from that.
std::string PlaceOfRegression(const Failure& failure) {
  const verdict::Verdict& verdict = failure.verdict();
  if (!IsHarmInStep(failure.finding())) return verdict.scenario;
  const auto next = verdict.changes.upper_bound(failure.finding().step + 1);
  const size_t step = next == verdict.changes.begin() ? 1 : *std::prev(next);
  return verdict.scenario + '@' + std::to_string(step);
}

// For each harm that the failure stands for, how many messages, consumers, streams or kinds of file
// have it. Known defects do not count, because their races would change the number.
std::map<std::string, size_t> SizesOfRegression(const Failure& failure) {
  const verdict::Finding& own = failure.finding();
  std::map<std::string, std::set<std::tuple<std::string, std::string, uint64_t>>> by_harm;
  const auto add = [&](const verdict::Finding& finding) {
    auto& harmed = by_harm[WordOfHarm(finding)];
    const std::string file = verdict::MessagePattern(verdict::FileOf(finding));
    if (finding.impacts.empty()) harmed.emplace(file, "", 0);
    for (const verdict::Impact& impact : finding.impacts) {
      if (impact.sequences.empty()) harmed.emplace(impact.stream + file, impact.consumer, 0);
      for (const uint64_t sequence : impact.sequences)
        harmed.emplace(impact.stream, impact.consumer, sequence);
    }
  };
  add(own);
  for (const verdict::Finding& seen : failure.verdict().survey) {
    const bool is_other_defect = !seen.defect.empty() && seen.defect != own.defect;
    const bool is_hidden = failure.is_primary() && !own.failed_case && IsHarmInStep(seen);
    if (!is_other_defect && (is_hidden || WordOfHarm(seen) == WordOfHarm(own))) add(seen);
  }
  std::map<std::string, size_t> sizes;
  for (const auto& [word, harmed] : by_harm) sizes[word] = harmed.size();
  return sizes;
}

}  // namespace

Result<std::vector<IntendedHarm>> ParseIntended(const std::string& line) {
  static const std::regex kItem("([^:]+):([^=]+)=([0-9]{1,9})");
  const size_t mark = std::min(line.find('#'), line.size());
  const size_t begin = line.find_first_not_of("# \t\r\n", mark);
  if (begin == std::string::npos)
    return Status(Code::kInvalid, "the line must end with # and the reason");
  const std::string reason = line.substr(begin, line.find_last_not_of(" \t\r\n") + 1 - begin);
  if (reason == "REASON") return Status(Code::kInvalid, "replace REASON with your reason");
  std::vector<IntendedHarm> all;
  std::istringstream items(line.substr(0, mark));
  for (std::string item; items >> item;) {
    std::smatch parts;
    if (item.size() > kItemBytesMax || !std::regex_match(item, parts, kItem))
      return Status(Code::kInvalid, item + " does not have the form SCENARIO[@STEP]:HARM=SIZE");
    all.push_back({parts[1], parts[2], std::stoul(parts[3]), reason});
  }
  if (all.empty())
    return Status(Code::kInvalid, "the line must begin with SCENARIO[@STEP]:HARM=SIZE");
  return all;
}

std::string WordOfHarm(const verdict::Finding& finding) {
  for (const verdict::Impact& impact : finding.impacts) {
    if (impact.effect != verdict::Effect::kNone) return NameIn(verdict::kEffects, impact.effect);
  }
  if (verdict::IsPanic(finding)) return "crashed";
  return finding.requirement.empty() ? "failed" : finding.requirement;
}

void AcceptIntended(const std::vector<IntendedHarm>& intended, const Mode& mode,
                    verdict::Verdict& verdict) {
  if (intended.empty()) return;
  verdict::Verdict accepted = verdict;
  for (const Failure& failure : RegressionsOf(verdict, mode)) {
    std::string reason;
    const auto is_accepted = [&](const auto& harm) {
      const auto item = std::ranges::find_if(intended, [&](const IntendedHarm& it) {
        return (suite::MatchesGlob(it.scenarios, verdict.scenario) ||
                suite::MatchesGlob(it.scenarios, PlaceOfRegression(failure))) &&
               it.harm == harm.first && harm.second <= it.size;
      });
      if (item != intended.end()) reason = item->reason;
      return item != intended.end();
    };
    if (std::ranges::all_of(SizesOfRegression(failure), is_accepted))
      CopyOf(failure, accepted).intent = reason;
  }
  verdict = Decide(accepted, {}, {.kind = Question::Kind::kRepetition});
}

std::string LineToAccept(const verdict::RunSummary& summary) {
  std::map<std::string, std::map<std::string, size_t>> sizes;  // By harm and by scenario.
  std::set<std::string> losses;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    for (const Failure& failure : RegressionsOf(verdict, ModeOf(summary))) {
      for (const auto& [word, size] : SizesOfRegression(failure)) {
        size_t& largest = sizes[word][PlaceOfRegression(failure)];
        largest = std::max(largest, size);
        if (verdict::HarmOf(failure.finding()) == verdict::Harm::kLoss ||
            word != WordOfHarm(failure.finding()))
          losses.insert(word);
      }
    }
  }
  std::vector<std::string> items;
  for (auto& [word, scenarios] : sizes) {
    if (scenarios.size() >= kWidespreadMin && !losses.contains(word))
      scenarios = {{"*", std::ranges::max(scenarios | std::views::values)}};
    for (const auto& [scenario, size] : scenarios)
      items.push_back(Join(std::vector{scenario, word + '=' + std::to_string(size)}, ":"));
  }
  return Join(items, " ");
}

}  // namespace atrest::policy
