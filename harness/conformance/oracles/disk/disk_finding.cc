#include "harness/conformance/oracles/disk/disk_finding.h"

namespace atrest::disktruth {
namespace {

// What is no file, such as "(output)", has no places that are the same in two runs.
bool HasOffset(const Finding& finding) { return !finding.file.empty() && finding.file[0] != '('; }

std::string FileAndOffsetOf(const Finding& finding) {
  return finding.file + (HasOffset(finding) ? " at " + std::to_string(finding.offset) : "");
}

}  // namespace

const char* NameOf(Check check) {
  switch (check) {
    case Check::kCanary:
      return "canary";
    case Check::kRecords:
      return "records";
    case Check::kCipher:
      return "cipher";
    case Check::kNonces:
      return "nonces";
    case Check::kClear:
      return "clear";
    case Check::kStructure:
      return "structure";
    case Check::kHistory:
      return "history";
  }
  return "";
}

std::string Describe(const Finding& finding) {
  std::string text = NameOf(finding.check);
  if (!finding.requirement.empty()) text += " (" + finding.requirement + ")";
  if (!finding.file.empty()) text += " " + FileAndOffsetOf(finding);
  return text + ": expected " + finding.expected + ", seen " + finding.seen;
}

verdict::Finding ForVerdict(const Finding& finding) {
  std::optional<verdict::Harm> harm;
  if (finding.is_harmless) harm = verdict::Harm::kNone;
  if (finding.is_exposure) harm = verdict::Harm::kExposure;
  std::string place = finding.file == "(output)" ? "the server's output" : FileAndOffsetOf(finding);
  if (!finding.written_to.empty()) place = finding.written_to;
  const char* const kind = finding.written_to.empty() ? NameOf(finding.check) : "passing write";
  return {.oracle = verdict::Oracle::kDisk,
          .check = finding.reported_as,
          .requirement = finding.requirement,
          .level = finding.level,
          .message = Describe(finding),
          .place = place,
          .expected = finding.expected,
          .seen = finding.seen,
          .symptom = finding.symptom.empty() ? kind : finding.symptom,
          .evidence = finding.evidence.empty() ? finding.secret : finding.evidence,
          .count = finding.count,
          .harm = harm,
          .cause = finding.cause,
          .file = finding.file,
          .offset = HasOffset(finding) ? std::optional(finding.offset) : std::nullopt,
          .impacts = finding.impact ? std::vector{*finding.impact} : std::vector<verdict::Impact>(),
          .unparsed = finding.unparsed,
          .is_layout = finding.is_layout};
}

}  // namespace atrest::disktruth
