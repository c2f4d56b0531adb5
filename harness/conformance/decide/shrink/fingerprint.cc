#include "harness/conformance/decide/shrink/fingerprint.h"

namespace atrest::shrink {

using verdict::Kind;
using verdict::Oracle;

namespace {

// Several checks read the same files, and each may be the first to see one fault.
std::string SymptomOf(const verdict::Finding& finding) {
  return finding.oracle == Oracle::kDisk ? "" : finding.symptom;
}

}  // namespace

std::optional<Fingerprint> FingerprintOf(const verdict::Verdict& verdict) {
  switch (verdict.kind) {
    case Kind::kPass:
    case Kind::kRejectedAsExpected:
    case Kind::kSkipped:
      return std::nullopt;
    case Kind::kFail:
    case Kind::kDisputed:
      return Fingerprint{verdict.suite, verdict::NameOf(verdict.kind), verdict.primary.oracle,
                         verdict.primary.requirement, SymptomOf(verdict.primary)};
    case Kind::kCrashed:
      // How it ended is part of which failure it is.
      return Fingerprint{verdict.suite, verdict::NameOf(verdict.kind), Oracle::kNone, "",
                         verdict.primary.evidence};
    case Kind::kTimeout:
    case Kind::kUndecided:
    case Kind::kHarnessError:
      break;
  }
  return Fingerprint{verdict.suite, verdict::NameOf(verdict.kind), Oracle::kNone, "", ""};
}

Fingerprint FingerprintOf(verdict::Suite suite, const oracle::Finding& finding) {
  return {suite, verdict::NameOf(Kind::kFail), finding.oracle, finding.requirement,
          SymptomOf(finding)};
}

std::string Show(const Fingerprint& fingerprint) {
  std::string text = std::string(verdict::NameOf(fingerprint.suite)) + ": " + fingerprint.kind;
  if (!fingerprint.requirement.empty()) text += " " + fingerprint.requirement;
  if (fingerprint.oracle != Oracle::kNone)
    text += std::string(" (") + NameOf(fingerprint.oracle) + ")";
  if (!fingerprint.about.empty()) text += ", " + fingerprint.about;
  return text;
}

}  // namespace atrest::shrink
