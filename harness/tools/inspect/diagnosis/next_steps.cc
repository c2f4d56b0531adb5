#include "harness/tools/inspect/diagnosis/next_steps.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/text.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/next_step.h"
#include "harness/tools/inspect/diagnosis/damage_text.h"
#include "harness/tools/inspect/diagnosis/share.h"

namespace atrest::diagnosis {
namespace {

using analysis::NextStep;

std::string RemedyText(const Remedy& remedy, uint64_t stored_before) {
  const uint64_t stored = std::max(stored_before, remedy.given);
  std::string text =
      "Work on a copy of the store (`cp -a`), because a server modifies the files that it repairs.";
  std::vector<std::string> files;
  files.reserve(remedy.removed.size());
  for (const std::string& file : remedy.removed)
    files.push_back(PrintableFile(file) + WithoutIt(file));
  if (!files.empty()) text += " Remove these files from the copy: " + Join(files) + ".";
  text += " Start the server on the copy with";
  for (const std::string& option : remedy.options) text += " " + option;
  if (remedy.options.empty()) text += " its usual options";
  text += stored == 0
              ? ". It will start, but has no messages."
              : ". It will deliver " + Share(remedy.given, stored, "message", "messages") + ".";
  if (std::ranges::count(remedy.options, "-file_truncate_bad_eof") > 0) {
    text +=
        " Use -file_truncate_bad_eof only once. The server refuses to start with it twice in a "
        "row.";
  }
  if (std::ranges::count(remedy.options, "-file_crc=false") > 0) {
    text +=
        " With checksums turned off, a damaged plaintext payload is delivered without any error.";
  }
  return text;
}

std::optional<NextStep> StepForKeys(const Diagnosis& diagnosis) {
  const StoreSummary& summary = diagnosis.summary;
  if (summary.sealed() == 0) return std::nullopt;
  if (!diagnosis.used_key) {
    if (diagnosis.may_be_in_clear()) return std::nullopt;
    return NextStep{
        "Run this command again with the server's key, using --key-file FILE or --key-env "
        "NATS_STREAMING_ENCRYPTION_KEY."};
  }
  const KeyFinding& best = diagnosis.keys[*diagnosis.used_key];
  if (best.best_opens() == 0) {
    for (const KeyFinding& other : diagnosis.keys) {
      if (other.best_opens() == 0) continue;
      return NextStep{"Configure the server with the key that decrypts the messages (" +
                      other.source + "), and run this command again."};
    }
    return NextStep{
        std::string("Find the key that the server used when it wrote this store. Look in its "
                    "systemd unit, its container settings or a backup. You can try several keys at "
                    "once with --key-file A --key-file B.") +
        (diagnosis.forecast.starts
             ? " Do not run a server on this store with the wrong key. It would start, and would "
               "encrypt new messages with that key."
             : "")};
  }
  if (best.best_opens() < summary.sealed() && diagnosis.forecast.failed() > 0 &&
      !diagnosis.is_damaged()) {
    return NextStep{
        "The messages that this key does not decrypt were encrypted with another key or are "
        "damaged. A server accepts only one key, but `atrest export` accepts several:",
        diagnosis.commands.Export()};
  }
  if (best.reading.empty()) return std::nullopt;
  return NextStep{"Give the server the key " + best.reading +
                  ". The server treats every byte as part of the key, even a newline."};
}

// Whether a server loses messages even after the best remedy.
bool ServerFallsShort(const Diagnosis& diagnosis) {
  const uint64_t given = diagnosis.remedy ? diagnosis.remedy->given : diagnosis.forecast.given();
  return given + diagnosis.removed_by_limits() < diagnosis.stored() ||
         (!diagnosis.forecast.starts && !diagnosis.remedy);
}

std::optional<NextStep> StepForFiles(const Diagnosis& diagnosis) {
  if (!ServerFallsShort(diagnosis)) {
    if (diagnosis.remedy) return NextStep{RemedyText(*diagnosis.remedy, diagnosis.stored())};
  } else if (diagnosis.is_damaged()) {
    return NextStep{"To write a repaired store with every readable message, run:",
                    diagnosis.commands.Rescue()};
  }
  return std::nullopt;
}

// Whether something is not there that the original of a copy may have.
bool LooksHalfCopied(const StoreSummary& summary) {
  return summary.has_missing_files() ||
         std::ranges::any_of(summary.found.damage, [](const inspect::Damage& damage) {
           return damage.kind == inspect::DamageKind::kTruncated;
         });
}

}  // namespace

NextStep NextStepFor(const Diagnosis& diagnosis) {
  const analysis::Analysis& found = diagnosis.analysis;
  if (auto step = StepForKeys(diagnosis)) return *std::move(step);
  if (found.answer() == analysis::Answer::kSafe) {
    const bool is_key_assumed = diagnosis.summary.sealed() > 0 && diagnosis.used_key &&
                                !diagnosis.has_key_in_arguments && !diagnosis.has_arguments;
    if (is_key_assumed) return analysis::ConfirmKey(diagnosis.NameOfUsedKey(), diagnosis.commands);
    return analysis::NextStepOf(found);
  }
  // The step for a node's Raft log also repairs its store.
  analysis::Findings further = found.findings;
  std::erase_if(further, [](const analysis::Finding& it) {
    return Has(it, analysis::kInStanReport) || analysis::IsSafe(it.effect);
  });
  std::optional<NextStep> step = diagnosis.is_cluster_node ? NextStepOf(further) : std::nullopt;
  if (!step) step = StepForFiles(diagnosis);
  if (!step) step = NextStepOf(found.findings);
  if (!step && ServerFallsShort(diagnosis)) {
    step = {"To export every readable message without a server, run:", diagnosis.commands.Export()};
  }
  NextStep chosen = step ? *std::move(step) : NextStepOf(found);
  if (LooksHalfCopied(diagnosis.summary)) {
    chosen.advice =
        "If this directory is itself a copy, the original may be intact: stop the server and copy "
        "it again. If not, go on as follows. " +
        chosen.advice;
  }
  return chosen;
}

std::string LesserRemedyText(const Diagnosis& diagnosis) {
  if (!diagnosis.remedy || !ServerFallsShort(diagnosis)) return "";
  return "A server alone recovers a part of the store. " +
         RemedyText(*diagnosis.remedy, diagnosis.stored());
}

}  // namespace atrest::diagnosis
