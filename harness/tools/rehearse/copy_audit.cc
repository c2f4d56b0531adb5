#include "harness/tools/rehearse/copy_audit.h"

#include <algorithm>
#include <utility>

#include "harness/base/text.h"
#include "harness/tools/audit/directories.h"
#include "harness/tools/audit/jetstream/causes.h"
#include "harness/tools/audit/sql/audit.h"
#include "harness/tools/rehearse/plan_findings.h"
#include "harness/tools/rehearse/sql/database_copy.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

constexpr char kEveryNewMessage[] = "every message that is published after the change";

Status AuditIntoLedger(const Folders& copies, const audit::Settings& settings) {
  if (env::PosixFileSystem().Exists(copies.front()))
    return audit::AuditDirectories(copies, settings);
  ATREST_ASSIGN(const auto rows, RowsOfCopy(copies.front()));
  return audit::sql::AuditRows("the copy", *rows, settings);
}

std::string NameOfPart(const audit::Part& part) {
  using enum audit::Part::Kind;
  if (part.kind == kStream) return part.name;
  if (part.kind == kJetStreamRaftGroup) return "the Raft group " + part.name;
  return part.kind == kRaftLog ? "the Raft log" : "files outside the streams";
}

bool IsOwnStream(const std::string& name) { return name.substr(name.rfind('/') + 1) == kOwnStream; }

bool ConcernsFile(const audit::Occurrence& occurrence, std::string_view ending) {
  return std::ranges::any_of(occurrence.examples,
                             [&](const std::string& file) { return file.ends_with(ending); });
}

}  // namespace

CopyAudit::CopyAudit(const Folders& copies, stores::NamedKeys keys, stores::Workers workers)
    : keys_(std::move(keys)), workers_(std::move(workers)) {
  Audit(copies, before_);
}

void CopyAudit::AuditAfterUse(const Folders& copies) { Audit(copies, after_); }

bool CopyAudit::had_plaintext_messages() const {
  return std::ranges::any_of(before_.parts, [](const auto& it) { return it.second.has_payloads; });
}

void CopyAudit::Audit(const Folders& copies, Audited& audited) const {
  using audit::ByteClass;
  const audit::Keys keys(keys_);
  audit::Ledger ledger;
  const Status status = AuditIntoLedger(copies, {keys, ledger, workers_});
  if (!status.ok()) audited.trouble = status.message();
  for (const auto& [part, account] : ledger.parts()) {
    const std::string name = NameOfPart(part);
    const bool is_stream = part.kind == audit::Part::Kind::kStream;
    audited.has_own_message |= IsOwnStream(name) && account.classes.Sum().messages > 0;
    Exposed& exposed = audited.parts[name];
    exposed.messages =
        std::max(exposed.messages, account.classes[ByteClass::kPlaintextPayload].messages);
    for (const auto& [cause, occurrence] : account.causes) {
      const bool is_payload = cause->byte_class == ByteClass::kPlaintextPayload;
      const bool is_metadata = is_stream && cause->byte_class == ByteClass::kPlaintextMetadata;
      if (is_metadata && cause->remedy == audit::Remedy::kNone) {
        exposed.has_subject_list |=
            cause == &audit::jetstream::kBlockSubjects || ConcernsFile(occurrence, "/sched.db");
        audited.unavoidable.emplace(cause->text);
        continue;
      }
      exposed.has_payloads |= is_payload;
      exposed.has_metadata |= is_metadata;
      exposed.has_no_key |= cause == &audit::jetstream::kUnencryptedStream;
      exposed.has_undecoded_block |=
          is_stream && cause->byte_class == ByteClass::kUnknown && ConcernsFile(occurrence, ".blk");
      if ((is_payload || is_metadata) && !cause->defect.empty())
        exposed.defects.emplace(cause->defect);
      if (cause == &audit::kUnreadable) audited.trouble = "unreadable files: " + name;
    }
  }
}

void CopyAudit::Report(bool was_encrypted, bool has_own_stream, Use& use) const {
  std::string trouble = after_.trouble;
  if (trouble.empty() && has_own_stream && !after_.has_own_message)
    trouble = "the test message is not in the files";
  for (const auto& [name, now] : after_.parts) {
    const auto found = before_.parts.find(name);
    const Exposed before = found == before_.parts.end() ? Exposed() : found->second;
    if (now.has_undecoded_block && !before.has_undecoded_block)
      trouble = "a block of " + name + " can be neither decrypted nor decoded";
    if (IsOwnStream(name) && now.has_payloads) use.in_clear.emplace_back(kEveryNewMessage);
    // Whoever adds a key expects it to hide the subjects.
    const bool has_metadata = now.has_metadata || (now.has_subject_list && !was_encrypted);
    if (IsOwnStream(name) || (!now.has_payloads && !has_metadata)) continue;
    std::string text = name + ": ";
    text += !now.has_payloads  ? "subjects or other metadata"
            : now.messages > 0 ? Counted(now.messages, "message")
                               : "parts of messages";
    if (!now.defects.empty()) text += " (" + Join(now.defects) + ")";
    const bool was_exposed = before.has_payloads || (before.has_metadata && !now.has_payloads);
    if (was_encrypted && was_exposed && !before.has_no_key && now.messages <= before.messages)
      text += ", as before the change";
    use.in_clear.push_back(text);
  }
  for (const std::string& sentence : after_.unavoidable) {
    if (!was_encrypted || !before_.unavoidable.contains(sentence))
      use.notes.push_back("No setting of this server encrypts all metadata. " + sentence);
  }
  use.is_audited = trouble.empty();
  if (!trouble.empty()) use.Fail(PlaintextUnknownFinding(trouble));
}

void ReportMissingKey(bool was_encrypted, Use& use) {
  if (was_encrypted) {
    use.in_clear.emplace_back(kEveryNewMessage);
  } else {
    use.notes.emplace_back("The store is not encrypted, either before or after the change.");
  }
}

}  // namespace atrest::rehearse
