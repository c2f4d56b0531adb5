#include "harness/tools/analysis/judgement.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/paragraphs.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/report.h"

namespace atrest::analysis {
namespace {

Findings RemainingFindings(const Judgement& judgement) {
  Findings findings = judgement.carried_over;
  if (!judgement.output) return findings;
  for (const Finding& finding : judgement.output->findings) {
    if (finding.effect != Effect::kHarmless) findings.push_back(finding);
  }
  return findings;
}

}  // namespace

void Judgement::SetInput(Analysis analysis) {
  for (const Finding& finding : analysis.findings) {
    if (finding.effect == Effect::kNotUnderstood) carried_over.push_back(finding);
    NoteKeptMessages(finding);
  }
  input = std::move(analysis);
}

void Judgement::NoteKeptMessages(const Finding& finding) {
  if (finding.id != ids::kDisplacedMessages) return;
  Finding& doubt = carried_over.emplace_back(
      Finding{"kept-displaced-messages", Effect::kUnpredictable, finding.stream});
  doubt.cause =
      "The new store keeps messages that a server would have deleted from the old one. If the "
      "stream has had other limits, those may have removed them before.";
  doubt.messages = finding.messages;
}

bool Judgement::is_safe() const { return AnswerOf(RemainingFindings(*this)) == Answer::kSafe; }

bool Judgement::IsOutputNotSafe() const { return output && output->answer() == Answer::kNotSafe; }

const Finding* Judgement::FindInOutput(const char* id) const {
  if (!output) return nullptr;
  const auto found = std::ranges::find(output->findings, id, &Finding::id);
  return found == output->findings.end() ? nullptr : &*found;
}

std::string Judgement::Text(bool is_verbose) const {
  diagnosis::Paragraphs head;
  if (!is_safe()) head.Add("CHECK", "These findings apply to the new store:");
  // The commands that findings suggest are about the input.
  const std::string text = head.text() + FindingsWithin(RemainingFindings(*this), is_verbose);
  if (!output || output->answer() == Answer::kSafe) return text;
  return text + AnswerText(*output, "New store") + AssumptionsText(output->assumptions);
}

void Judgement::AddTo(nlohmann::ordered_json& report) const {
  for (const Finding& finding : RemainingFindings(*this)) {
    if (!IsSafe(finding.effect)) report["to_check"].push_back(WorstFindingText({finding}));
  }
  report["carried_over"] = FindingsJson(carried_over);
  if (input) report["analysis"] = AnalysisJson(*input);
  if (output) report["output_analysis"] = AnalysisJson(*output);
}

}  // namespace atrest::analysis
