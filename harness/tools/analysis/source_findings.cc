#include "harness/tools/analysis/source_findings.h"

#include <algorithm>

#include "harness/base/text.h"

namespace atrest::analysis {

void AddArchiveFindings(const std::vector<std::string>& problems, Findings& findings) {
  for (const std::string& problem : problems) {
    findings.push_back({.id = "damaged-archive",
                        .effect = Effect::kNotUnderstood,
                        .cause = problem + ".",
                        .advice = "Copy the volume again if it still exists."});
  }
}

void AddBackupFindings(const stores::jetstream::BackupNote& backup, const StreamOutcome& stream,
                       const Commands& commands, Findings& findings) {
  if (backup.damage.empty()) return;
  Finding finding{.id = "damaged-backup", .effect = Effect::kNotServed, .stream = stream.name};
  finding.folder = backup.folder;
  finding.cause =
      "The backup is damaged, and `nats stream restore` cannot be relied on to load "
      "it: " +
      Join(backup.damage, "; ") + ".";
  if (backup.is_incomplete && !backup.state) {
    finding.effect = Effect::kMissing;
    finding.cause += " Nothing shows how many messages the stream had.";
  } else if (backup.is_incomplete) {
    const uint64_t expected = backup.state->messages;
    finding.messages = expected - std::min(expected, stream.held);
    if (finding.messages > 0) finding.effect = Effect::kMissing;
    finding.cause += " The stream had " + Counted(expected, "message") + " up to sequence " +
                     std::to_string(backup.state->last_sequence) + " and " +
                     Counted(backup.state->consumers, "consumer") + "; the backup still has " +
                     Counted(stream.held, "intact message") + " and " +
                     Counted(stream.consumers.size(), "consumer") + ".";
  }
  finding.advice =
      "`atrest backup` writes an intact backup of what is left, and `atrest rescue` a store. Name "
      "any other copies of the stream too, to fill the gaps.";
  finding.command = commands.Rescue();
  findings.push_back(std::move(finding));
}

Remark BackupRemark(size_t backups) {
  return {"Backup",
          "This is a backup of " + Counted(backups, "stream") +
              ", shown as the store that it restores to. A backup is plaintext, even if the stream "
              "was encrypted: anyone who can read these files can read every message, without a "
              "key. Load it with `atrest restore` or `nats stream restore`, or unpack it with "
              "`atrest rescue`."};
}

}  // namespace atrest::analysis
