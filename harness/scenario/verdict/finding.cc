#include "harness/scenario/verdict/finding.h"

#include <algorithm>
#include <string_view>

#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/enum_names.h"
#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::verdict {
namespace {

constexpr Named<Oracle> kOracleNames[] = {
    {Oracle::kNone, ""},
    {Oracle::kExpectation, "expectation"},
    {Oracle::kTampering, "tampering"},
    {Oracle::kModel, "model"},
    {Oracle::kIdeal, "ideal"},
    {Oracle::kDisk, "disk"},
    {Oracle::kReference, "reference"},
    {Oracle::kReplicas, "replicas"},
    {Oracle::kMeasured, "measured"},
    {Oracle::kCrash, "crash"},
    {Oracle::kExperiment, "experiment"},
    {Oracle::kControl, "twin"},
    {Oracle::kUnchecked, "unchecked"},
};

Harm StatedHarmOf(const Finding& finding) {
  const bool reads_files = finding.oracle == Oracle::kDisk || finding.oracle == Oracle::kCrash ||
                           finding.oracle == Oracle::kExperiment;
  return finding.harm.value_or(reads_files ? TraitsOf(finding.requirement).harm : Harm::kNone);
}

}  // namespace

Finding Contrast(Oracle oracle, const std::string& requirement, const std::string& place,
                 const std::string& expected, const std::string& seen) {
  return {
      .oracle = oracle,
      .requirement = requirement,
      .message = place + (place.empty() ? "" : ": ") + "expected " + expected + ", seen " + seen,
      .place = place,
      .expected = expected,
      .seen = seen};
}

Finding OtherFormatAt(const std::string& place) {
  Finding finding = Contrast(Oracle::kDisk, kKnownFormatRequirement, "",
                             "records in the format of NATS Streaming",
                             "records that atrest cannot parse, without plaintext in them");
  finding.check = Check::kFiles;
  finding.place = place;
  finding.cause = "the records have another format";
  finding.suite = Suite::kConformance;
  return finding;
}

Finding OtherKeyAt(const std::string& place) {
  Finding finding = Contrast(Oracle::kDisk, kConfiguredKeyRequirement, "",
                             "records that open with the configured key",
                             "intact records that do not open with the configured key");
  finding.check = Check::kFiles;
  finding.place = place;
  finding.cause = "the records are encrypted with another key";
  finding.suite = Suite::kConformance;
  return finding;
}

std::string DefectLabel(const Finding& finding) {
  if (!finding.is_of_other_releases) return finding.defect;
  return finding.defect + ", which this release should not have: it has returned, or a new fault " +
         "looks like it";
}

// The message of a crash is terse, so people get a sentence instead.
const std::string& SeenOf(const Finding& finding) {
  if (finding.crash && !finding.crash->summary.empty()) return finding.crash->summary;
  return finding.seen.empty() ? finding.message : finding.seen;
}

std::string Summary(const Finding& finding) {
  if (finding.expected.empty()) return SeenOf(finding);
  return "Expected: " + finding.expected + "; seen: " + SeenOf(finding);
}

Harm HarmOf(const Finding& finding) {
  const Harm stated = StatedHarmOf(finding);
  return stated == Harm::kNone && std::ranges::any_of(finding.impacts, IsLoss) ? Harm::kLoss
                                                                               : stated;
}

// Observations hold the end of a process as text. Go exits with 2 after a panic, and Rust with 101.
bool IsPanic(const Finding& finding) {
  constexpr std::string_view kEnds[] = {"exit 2",   "exit 101", "signal 4", "signal 6",
                                        "signal 7", "signal 8", "signal 11"};
  const std::string text = ": " + finding.evidence + ' ';
  const auto has = [&](const std::string& part) { return text.contains(part); };
  if (has("out of memory")) return false;
  return has(" panic: ") || has(" fatal error: ") ||
         std::ranges::any_of(kEnds, [&](auto end) { return has(": " + std::string(end) + ' '); });
}

bool HasEffect(const Finding& finding) {
  return std::ranges::any_of(finding.impacts,
                             [](const Impact& impact) { return impact.effect != Effect::kNone; });
}

bool IsReadablePayload(const Finding& finding) {
  return HarmOf(finding) == Harm::kExposure &&
         TraitsOf(finding.requirement).searches_for == Sought::kPayloads;
}

void CiteByDefault(const std::string& requirement, Finding& finding) {
  if (!finding.requirement.empty()) return;
  finding.harm = StatedHarmOf(finding);
  finding.requirement = requirement;
}

const char* NameOf(Oracle oracle) { return NameIn(kOracleNames, oracle); }

bool Parse(const std::string& text, Oracle& oracle) { return FindIn(kOracleNames, text, oracle); }

}  // namespace atrest::verdict
