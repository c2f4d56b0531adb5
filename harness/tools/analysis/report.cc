#include "harness/tools/analysis/report.h"

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/base/paragraphs.h"
#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/next_step.h"
#include "reference/base/utf8.h"

namespace atrest::analysis {
namespace {

using OrderedJson = nlohmann::ordered_json;

struct TextLimits {
  size_t places = 0;
  size_t places_of_notes = 0;
  size_t groups = 0;  // For each id.
};

// By Effect.
constexpr std::array kLabels = {"Note",    "Expired", "LOST",     "UNKNOWN", "HIDDEN",
                                "AT RISK", "WRONG",   "NO START", "UNKNOWN", "EXPOSED"};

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

void AddGroup(const FindingGroup& group, const TextLimits& limits, diagnosis::Paragraphs& out) {
  const size_t places = IsSafe(group[0]->effect) ? limits.places_of_notes : limits.places;
  const char* label = kLabels.at(static_cast<size_t>(group[0]->effect));
  out.Add(label, report::Printable(group[0]->cause));
  for (size_t i = 0; i < std::min(group.size(), places); ++i) {
    const std::string place = PlaceText(*group[i]);
    if (!place.empty()) out.Add(label, "- " + report::Printable(place));
  }
  if (group.size() > places) {
    out.AddLine(label, "- and " + std::to_string(group.size() - places) + " more");
  }
}

OrderedJson TextOrNull(const std::string& text) {
  return text.empty() ? OrderedJson(nullptr) : OrderedJson(ReplaceBadUtf8(text));
}

OrderedJson CountOrNull(const std::optional<uint64_t>& count) {
  return count ? OrderedJson(*count) : OrderedJson(nullptr);
}

std::string GroupsText(const Findings& findings, const TextLimits& limits) {
  std::vector<FindingGroup> shown;
  std::map<std::string, size_t> counts;
  size_t omitted = 0;
  for (FindingGroup& group : GroupsOf(findings)) {
    if (++counts[group[0]->id] <= limits.groups) {
      shown.push_back(std::move(group));
    } else {
      omitted += group.size();
    }
  }
  diagnosis::Paragraphs out;
  for (const FindingGroup& group : shown) AddGroup(group, limits, out);
  if (omitted > 0) {
    out.Add("Note", "`atrest inspect --json` also lists " + Counted(omitted, "further finding") +
                        " of these kinds.");
  }
  return out.text();
}

}  // namespace

std::string FindingsWithin(const Findings& findings, bool is_verbose) {
  constexpr TextLimits kAll = {SIZE_MAX, SIZE_MAX, SIZE_MAX};
  constexpr TextLimits kBrief = {8, 3, 3};
  return GroupsText(findings, is_verbose ? kAll : kBrief);
}

std::string FindingsText(const Findings& findings, bool with_next) {
  const std::optional<NextStep> step = with_next ? NextStepOf(findings) : std::nullopt;
  return FindingsWithin(findings, false) + (step ? NextStepText(*step) : "");
}

std::string NextStepText(const NextStep& step) {
  diagnosis::Paragraphs out;
  if (!step.advice.empty()) out.Add("Next", report::Printable(step.advice));
  if (!step.command.empty()) out.AddCommand("Next", report::Printable(step.command));
  return out.text();
}

std::string AssumptionsText(const Assumptions& assumed) {
  diagnosis::Paragraphs out;
  for (const std::string& text : {assumed.key, assumed.release, assumed.nodes, assumed.settings}) {
    if (!text.empty()) out.Add("Assumes", report::Printable(text));
  }
  return out.text();
}

std::string AnswerText(const Analysis& analysis, const char* label) {
  const std::string server =
      analysis.server + (analysis.releases == Releases() ? "" : " " + ToText(analysis.releases));
  const bool has_expired = std::ranges::any_of(
      analysis.findings, [](const Finding& it) { return it.effect == Effect::kExpired; });
  const bool loses_nothing = std::ranges::all_of(analysis.findings, [](const Finding& it) {
    return IsSafe(it.effect) || it.effect == Effect::kExposed || Has(it, kLosesNothing);
  });
  const bool only_exposes = std::ranges::all_of(analysis.findings, [](const Finding& it) {
    return IsSafe(it.effect) || it.effect == Effect::kExposed || it.id == ids::kPlaintextNotChecked;
  });
  std::string text;
  switch (analysis.answer()) {
    case Answer::kSafe:
      text = "SAFE. " + server + " serves every message" +
             (has_expired ? " that has not expired" : "") +
             " and every consumer, at its first and its second start.";
      break;
    case Answer::kNotSafe:
      text = "NOT SAFE with " + server +
             (only_exposes ? ". It serves every message, but encryption does not protect them all."
              : loses_nothing ? ", but no message is lost. Clients can get wrong answers."
                              : ". Do not start a server on the only copy of this store.");
      break;
    case Answer::kUnknown:
      text = only_exposes ? "UNKNOWN with " + server +
                                ". It serves every message, but may not encrypt them all."
             : loses_nothing
                 ? "UNKNOWN. No message is lost, but clients may get wrong answers from " + server +
                       "."
                 : "UNKNOWN. It is not certain that " + server + " serves everything.";
      if (std::ranges::any_of(analysis.findings, &Finding::depends_on_release)) {
        text += " It depends on the release (--server-version).";
      }
      break;
  }
  diagnosis::Paragraphs out;
  out.Add(label, text);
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

OrderedJson AssumptionsJson(const Assumptions& assumed) {
  return {{"key", TextOrNull(assumed.key)},
          {"release", TextOrNull(assumed.release)},
          {"nodes", TextOrNull(assumed.nodes)},
          {"settings", TextOrNull(assumed.settings)}};
}

OrderedJson NextStepJson(const NextStep& step) {
  return {{"advice", TextOrNull(step.advice)}, {"command", TextOrNull(step.command)}};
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
          {"findings", FindingsJson(analysis.findings)},
          {"assumptions", AssumptionsJson(analysis.assumptions)},
          {"next_step", NextStepJson(NextStepOf(analysis))}};
}

}  // namespace atrest::analysis
