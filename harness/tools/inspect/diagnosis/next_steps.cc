#include "harness/tools/inspect/diagnosis/next_steps.h"

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

#include "harness/base/shell_word.h"
#include "harness/tools/inspect/diagnosis/damage_text.h"
#include "harness/tools/inspect/diagnosis/share.h"

namespace atrest::diagnosis {
namespace {

constexpr char kNext[] = "Next";

std::string Listed(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : " ") + word;
  return text;
}

void PrintRemedy(const Diagnosis& diagnosis, Paragraphs& out) {
  const Remedy& remedy = *diagnosis.remedy;
  const uint64_t stored = std::max(diagnosis.stored(), remedy.given);
  out.Add(kNext,
          "Work on a copy of the store, because a server modifies the files that it repairs.");
  if (!remedy.removed.empty()) {
    out.Add(kNext, "Remove these files from the copy:");
    for (const std::string& file : remedy.removed) {
      out.AddLine(kNext, "  " + PrintableFile(file) + WithoutIt(file));
    }
  }
  const std::string share = Share(remedy.given, stored, "message", "messages");
  const std::string outcome =
      stored == 0 ? ". It will start, but has no messages." : ". It will deliver " + share + ".";
  if (remedy.options.empty()) {
    out.Add(kNext, "Start the server on the copy with its usual options" + outcome);
    return;
  }
  out.Add(kNext, "Start the server on the copy with " + Listed(remedy.options) + outcome);
  const auto& options = remedy.options;
  if (std::ranges::find(options, "-file_truncate_bad_eof") != options.end()) {
    out.Add(kNext,
            "Use -file_truncate_bad_eof only once. The server refuses to start with it twice in a "
            "row.");
  }
  if (std::ranges::find(options, "-file_crc=false") != options.end()) {
    out.Add(
        kNext,
        "With checksums turned off, a damaged plaintext payload is delivered without any error.");
  }
}

// The advice that concerns keys. Returns whether there was any.
bool PrintKeyAdvice(const Diagnosis& diagnosis, Paragraphs& out) {
  const StoreSummary& summary = diagnosis.summary;
  if (summary.sealed() == 0) return false;
  if (diagnosis.keys.empty() && diagnosis.may_be_in_clear()) return false;
  if (diagnosis.keys.empty()) {
    out.Add(kNext,
            "Run this command again with the server's key, using --key-file FILE or --key-env "
            "NATS_STREAMING_ENCRYPTION_KEY.");
    return true;
  }
  const KeyFinding& best = diagnosis.keys[*diagnosis.used_key];
  if (best.best_opens() == 0) {
    out.Add(kNext,
            "Find the key that the server used when it wrote this store. Look in its systemd unit, "
            "its container settings or a backup. You can try several keys at once with --key-file "
            "A --key-file B.");
    if (diagnosis.forecast.starts) {
      out.Add(kNext,
              "Do not run a server on this store with the wrong key. It would start, and would "
              "encrypt new messages with that key.");
    }
    return true;
  }
  if (!best.reading.empty()) {
    out.Add(kNext, "Give the server the key " + best.reading +
                       ". The server treats every byte as part of the key, even a newline.");
  }
  if (best.best_opens() < summary.sealed() && diagnosis.forecast.failed() > 0) {
    out.Add(kNext,
            "The messages that this key does not decrypt were encrypted with another key or are "
            "damaged. A server accepts only one key, but `atrest export` accepts several.");
  }
  return !best.reading.empty() || best.best_opens() < summary.sealed();
}

// "atrest export store --key-file k --out messages.jsonl", to be typed as it is where that can be.
std::string ExportCommand(const Diagnosis& diagnosis) {
  std::string command = "atrest export " + report::ShellWord(diagnosis.directory);
  for (const KeyFinding& key : diagnosis.keys) {
    const size_t blank = key.source.find(' ');
    const bool is_option = key.source.starts_with("--key-") && blank != std::string::npos;
    command += is_option ? " " + key.source.substr(0, blank + 1) +
                               report::ShellWord(key.source.substr(blank + 1))
                         : " --key-file FILE";
  }
  return command + " --out messages.jsonl";
}

void PrintExport(const Diagnosis& diagnosis, Paragraphs& out) {
  const StoreSummary& summary = diagnosis.summary;
  const bool opens_some =
      diagnosis.used_key && diagnosis.keys[*diagnosis.used_key].best_opens() > 0;
  if (summary.in_clear() == 0 && !opens_some) return;
  out.Add(kNext, "To export every readable message without a server, run:");
  out.AddLine(kNext, "  " + ExportCommand(diagnosis));
}

// Whether something is not there that the original of a copy may have.
bool LooksHalfCopied(const StoreSummary& summary) {
  return summary.has_missing_files() ||
         std::ranges::any_of(summary.found.damage, [](const inspect::Damage& damage) {
           return damage.kind == inspect::DamageKind::kTruncated;
         });
}

}  // namespace

void PrintNext(const Diagnosis& diagnosis, Paragraphs& out) {
  const bool is_safe = diagnosis.analysis.answer() == analysis::Answer::kSafe;
  const bool is_half_copied = !is_safe && LooksHalfCopied(diagnosis.summary);
  if (is_half_copied) {
    out.Add(kNext,
            "If this directory is itself a copy, the original may be intact. Stop the server and "
            "copy it again.");
  }
  const bool has_key_advice = PrintKeyAdvice(diagnosis, out);
  if (diagnosis.remedy) PrintRemedy(diagnosis, out);
  const uint64_t given = diagnosis.remedy ? diagnosis.remedy->given : diagnosis.forecast.given();
  if (given + diagnosis.removed_by_limits() < diagnosis.stored() ||
      (!diagnosis.forecast.starts && !diagnosis.remedy)) {
    if (diagnosis.is_damaged()) {
      out.Add(kNext, "To write a repaired store with every readable message, run:");
      out.AddLine(kNext, "  " + diagnosis.commands.Rescue());
    }
    PrintExport(diagnosis, out);
  } else if (is_safe && !has_key_advice) {
    out.Add(kNext, "Nothing has to be done.");
  } else if (diagnosis.is_damaged() && !diagnosis.remedy && !has_key_advice && !is_half_copied) {
    out.Add(kNext, "Use --messages to list each message.");
  }
}

}  // namespace atrest::diagnosis
