#include "harness/tools/analysis/report.h"

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/base/paragraphs.h"
#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "reference/base/utf8.h"

namespace atrest::analysis {
namespace {

using OrderedJson = nlohmann::ordered_json;

constexpr size_t kPlacesShownMax = 8;
constexpr size_t kGroupsShownMax = 10;  // For each id.

// The effects in the order of a report, with their labels.
constexpr std::array<std::pair<Effect, const char*>, 9> kLabels = {{
    {Effect::kNoStart, "NO START"},
    {Effect::kDeleted, "AT RISK"},
    {Effect::kMissing, "LOST"},
    {Effect::kNotServed, "HIDDEN"},
    {Effect::kServedWrongly, "WRONG"},
    {Effect::kNotUnderstood, "UNKNOWN"},
    {Effect::kUnpredictable, "UNKNOWN"},
    {Effect::kExpired, "Expired"},
    {Effect::kHarmless, "Note"},
}};

size_t RankOf(Effect effect) {
  const auto found = std::ranges::find(kLabels, effect, &std::pair<Effect, const char*>::first);
  return static_cast<size_t>(found - kLabels.begin());
}

std::string PlaceText(const Finding& finding) {
  std::vector<std::string> parts;
  if (!finding.stream.empty()) parts.push_back(finding.stream);
  if (!finding.consumer.empty()) parts.push_back("consumer " + finding.consumer);
  if (!finding.file.empty()) parts.push_back(finding.file);
  std::string text = Join(parts);
  if (finding.messages > 0) {
    text += (text.empty() ? "" : ": ") + Counted(finding.messages, "message");
  }
  return text;
}

using FindingGroup = std::vector<const Finding*>;

// Groups the findings that differ only in their place, the worst first.
std::vector<FindingGroup> GroupsOf(const Findings& findings) {
  std::vector<FindingGroup> groups;
  std::map<std::tuple<Effect, std::string_view, std::string_view>, size_t> known;
  for (const Finding& finding : findings) {
    const auto [at, is_new] =
        known.try_emplace({finding.effect, finding.id, finding.cause}, groups.size());
    if (is_new) groups.emplace_back();
    groups[at->second].push_back(&finding);
  }
  std::ranges::stable_sort(groups, {},
                           [](const FindingGroup& group) { return RankOf(group[0]->effect); });
  return groups;
}

void AddGroup(const FindingGroup& group, diagnosis::Paragraphs& out) {
  const char* label = kLabels.at(RankOf(group[0]->effect)).second;
  out.Add(label, report::Printable(group[0]->cause));
  for (size_t i = 0; i < std::min(group.size(), kPlacesShownMax); ++i) {
    const std::string place = PlaceText(*group[i]);
    if (!place.empty()) out.AddLine(label, "- " + report::Printable(place));
  }
  if (group.size() > kPlacesShownMax) {
    out.AddLine(label, "- and " + std::to_string(group.size() - kPlacesShownMax) + " more");
  }
}

// Each command is printed once, after all the advice that leads to it.
void AddNextSteps(const std::vector<FindingGroup>& groups, diagnosis::Paragraphs& out) {
  std::vector<std::pair<std::string, std::vector<std::string>>> steps;
  std::set<std::string> advised;
  for (const FindingGroup& group : groups) {
    const Finding& finding = *group[0];
    if (finding.advice.empty() && finding.command.empty()) continue;
    auto step = std::ranges::find_if(steps, [&](auto& it) { return it.first == finding.command; });
    if (step == steps.end()) step = steps.insert(step, {finding.command, {}});
    if (!finding.advice.empty() && advised.insert(finding.advice).second) {
      step->second.push_back(finding.advice);
    }
  }
  for (const auto& [command, advice] : steps) {
    for (const std::string& text : advice) out.Add("Next", report::Printable(text));
    if (!command.empty()) out.AddLine("Next", "  " + report::Printable(command));
  }
}

OrderedJson TextOrNull(const std::string& text) {
  return text.empty() ? OrderedJson(nullptr) : OrderedJson(ReplaceBadUtf8(text));
}

OrderedJson CountOrNull(const std::optional<uint64_t>& count) {
  return count ? OrderedJson(*count) : OrderedJson(nullptr);
}

}  // namespace

std::string FindingsText(const Findings& findings, bool with_next) {
  std::vector<FindingGroup> shown;
  std::map<std::string, size_t> counts;
  size_t omitted = 0;
  for (FindingGroup& group : GroupsOf(findings)) {
    if (++counts[group[0]->id] <= kGroupsShownMax) {
      shown.push_back(std::move(group));
    } else {
      omitted += group.size();
    }
  }
  diagnosis::Paragraphs out;
  for (const FindingGroup& group : shown) AddGroup(group, out);
  if (omitted > 0) {
    out.Add("Note", "`atrest inspect --json` also lists " + Counted(omitted, "further finding") +
                        " of these kinds.");
  }
  if (with_next) AddNextSteps(shown, out);
  return out.text();
}

std::string AnswerText(const Analysis& analysis) {
  const std::string server =
      analysis.server + (analysis.releases == Releases() ? "" : " " + ToText(analysis.releases));
  const bool has_expired = std::ranges::any_of(
      analysis.findings, [](const Finding& it) { return it.effect == Effect::kExpired; });
  std::string text;
  switch (analysis.answer()) {
    case Answer::kSafe:
      text = "SAFE. " + server + " serves every message" +
             (has_expired ? " that has not expired" : "") +
             " and every consumer, at its first and its second start.";
      break;
    case Answer::kNotSafe:
      text = "NOT SAFE with " + server + ". Do not start a server on the only copy of this store.";
      break;
    case Answer::kUnknown:
      text = "UNKNOWN. It is not certain that " + server + " serves everything.";
      if (std::ranges::any_of(analysis.findings, &Finding::depends_on_release)) {
        text += " It depends on the release; name yours with --server-version.";
      }
      break;
  }
  diagnosis::Paragraphs out;
  out.Add("Answer", text);
  return out.text();
}

std::string WorstFindingText(const Findings& findings) {
  const Finding* worst = nullptr;
  uint64_t count = 0;
  for (const Finding& finding : findings) {
    if (IsSafe(finding.effect)) continue;
    ++count;
    if (worst == nullptr || RankOf(finding.effect) < RankOf(worst->effect)) worst = &finding;
  }
  if (worst == nullptr) return "";
  const std::string place = PlaceText(*worst);
  const std::string more = count == 1 ? "" : " (" + Counted(count - 1, "further finding") + ")";
  return report::Printable((place.empty() ? "" : place + ": ") + worst->cause + more);
}

OrderedJson FindingsJson(const Findings& findings) {
  OrderedJson list = OrderedJson::array();
  for (const Finding& finding : findings) {
    list.push_back({{"id", finding.id},
                    {"effect", NameOf(finding.effect)},
                    {"stream", TextOrNull(finding.stream)},
                    {"consumer", TextOrNull(finding.consumer)},
                    {"file", TextOrNull(finding.file)},
                    {"messages", finding.messages},
                    {"start", finding.start},
                    {"depends_on_release", finding.depends_on_release},
                    {"cause", TextOrNull(finding.cause)},
                    {"advice", TextOrNull(finding.advice)},
                    {"command", TextOrNull(finding.command)}});
  }
  return list;
}

OrderedJson AnalysisJson(const Analysis& analysis) {
  OrderedJson streams = OrderedJson::array();
  for (const StreamOutcome& stream : analysis.streams) {
    streams.push_back({{"name", ReplaceBadUtf8(stream.name)},
                       {"held", stream.held},
                       {"expired", stream.expired},
                       {"first_sequence", stream.first_sequence},
                       {"last_sequence", stream.last_sequence},
                       {"served_at_first_start", CountOrNull(stream.served_at_first_start)},
                       {"served_at_second_start", CountOrNull(stream.served_at_second_start)}});
  }
  return {{"answer", NameOf(analysis.answer())},
          {"server", analysis.server},
          {"releases", ToText(analysis.releases)},
          {"streams", std::move(streams)},
          {"findings", FindingsJson(analysis.findings)}};
}

}  // namespace atrest::analysis
