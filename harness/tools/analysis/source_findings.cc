#include "harness/tools/analysis/source_findings.h"

#include <algorithm>
#include <filesystem>

#include "harness/base/text.h"
#include "harness/stores/jetstream/stream_folders.h"
#include "harness/tools/analysis/finding_ids.h"

namespace atrest::analysis {
namespace {

using stores::jetstream::BackupNote;

Finding& AddOfBackup(const char* id, Effect effect, const BackupNote& backup,
                     const StreamOutcome& stream, Findings& findings) {
  Finding& finding = findings.emplace_back(Finding{id, effect, stream.name});
  finding.folder = backup.folder;
  return finding;
}

void ReportEncryptedBlocks(const BackupNote& backup, const StreamOutcome& stream,
                           Findings& findings) {
  // These would only say that the ciphertext is no record.
  uint64_t messages = 0;
  std::erase_if(findings, [&](const Finding& it) {
    const bool is_same = it.folder == backup.folder && it.id == ids::kDamagedBlock;
    if (is_same) messages += it.messages;
    return is_same;
  });
  Finding& finding =
      AddOfBackup("ciphertext-in-backup", Effect::kMissing, backup, stream, findings);
  finding.messages = messages;
  finding.cause =
      "The backup has message blocks that are still encrypted, and not their key files, so no key "
      "can decrypt them. Releases 2.10 to 2.14 do this to the blocks of an encrypted stream that "
      "they have not read since their start. `nats stream restore` may report success, but the "
      "messages are lost.";
  finding.advice =
      "Make the backup again with `nats stream backup --check`, or from the server's store with "
      "`atrest backup`.";
}

// An archive with valid checksums may still differ from the stream that it was made of.
void CompareWithBackedUpState(const BackupNote& backup, const StreamOutcome& stream,
                              Findings& findings) {
  const stores::jetstream::BackedUpState& state = *backup.state;
  const std::string counts = "The stream had " + Counted(state.messages, "message") +
                             " when the backup began, and the backup has " +
                             std::to_string(stream.held) + ".";
  if (backup.has_message_archive && stream.held < state.messages) {
    AddOfBackup("backup-count-differs",
                backup.may_shrink ? Effect::kHarmless : Effect::kNotUnderstood, backup, stream,
                findings)
        .cause = counts + (backup.may_shrink
                               ? " The stream's own rules can have removed the others meanwhile."
                               : " Unless a client deleted the others meanwhile, they are lost.");
  } else if (!backup.has_message_archive && stream.held > state.messages &&
             stream.last_held <= state.last_sequence) {
    AddOfBackup("backup-count-differs", Effect::kNotUnderstood, backup, stream, findings).cause =
        counts + " The others had been deleted, and a restore brings them back.";
  }
  if (stream.consumers.size() >= state.consumers) return;
  Finding& finding =
      AddOfBackup("backup-lacks-consumers", Effect::kUnpredictable, backup, stream, findings);
  finding.cause =
      "The backup has fewer consumers than the stream had. A server leaves them out on request "
      "(--no-consumers), and before 2.15 also those that it keeps in memory or that live on other "
      "nodes.";
}

}  // namespace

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
  if (backup.encrypted_blocks > 0) ReportEncryptedBlocks(backup, stream, findings);
  if (backup.state && !backup.is_incomplete) CompareWithBackedUpState(backup, stream, findings);
  if (backup.damage.empty()) return;
  // The state tells what the lost end of the archive held.
  std::erase_if(findings, [&](const Finding& it) {
    return backup.state && it.id == ids::kUnreadableFile &&
           it.file == backup.folder + backup.lost_block;
  });
  for (Finding& other : findings) {
    if (other.folder != backup.folder || other.effect != Effect::kMissing) continue;
    if (other.id == ids::kTruncatedBlock) other.cause = "The backup ends within a message.";
    other.advice = other.command = "";
  }
  Finding& finding = AddOfBackup("damaged-backup", Effect::kNotServed, backup, stream, findings);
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
    if (!backup.has_message_archive)
      finding.cause += " Messages that had been deleted may be among them.";
  }
  finding.advice =
      "`atrest backup` writes an intact backup of what is left, and `atrest rescue` a store. Name "
      "any other copies of the stream too, to fill the gaps.";
  finding.command = commands.Of("backup", "--out REPAIRED");
}

void AddEmptyBackupFinding(const stores::jetstream::BackupNote& backup, Findings& findings) {
  // The folder is jetstream/ACCOUNT/streams/STREAM/.
  const std::filesystem::path stream = std::filesystem::path(backup.folder).parent_path();
  Finding& finding = findings.emplace_back(Finding{"empty-backup", Effect::kNotUnderstood});
  finding.stream = stores::jetstream::QualifiedName(
      stream.parent_path().parent_path().filename().string(), stream.filename().string());
  finding.folder = backup.folder;
  finding.cause =
      backup.is_incomplete
          ? "The stream's folder in the backup has neither a configuration nor a message that can "
            "be read, so no stream is made from it: " +
                Join(backup.damage, "; ") + "."
          : "The stream's folder in the backup holds nothing, so no stream is made from it. `nats "
            "account backup` leaves such a folder for each stream in memory storage, which it "
            "skips. A backup that fails at its beginning does the same.";
  finding.advice =
      "If the stream was kept in memory, move its folder out of the backup and let its application "
      "create it again. Otherwise back it up again.";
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
