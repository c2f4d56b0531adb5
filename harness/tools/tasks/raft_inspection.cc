#include "harness/tools/tasks/raft_inspection.h"

#include <algorithm>
#include <utility>

#include "harness/base/paragraphs.h"
#include "harness/stores/archive/mounts.h"
#include "harness/stores/keys/key_readings.h"
#include "harness/stores/raftlog/inspect.h"
#include "harness/tools/analysis/conclusion.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/next_step.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/inspect/raftlog/json.h"
#include "harness/tools/inspect/raftlog/text.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/source/store_in_use.h"
#include "reference/base/assign.h"

namespace atrest::tasks {
namespace {

// Says what the directory is, and how much of the log the keys decrypt.
std::string RaftHead(const inspect::NamedLog& node, bool has_keys, uint64_t decrypted) {
  using std::to_string;
  const uint64_t sealed = node.log.encrypted_count();
  diagnosis::Paragraphs head;
  head.AddLine("Raft log", node.name);
  head.Add("Raft log", "This is the log of one node of a NATS Streaming cluster. It has " +
                           to_string(node.log.entry_count()) + " entries, " + to_string(sealed) +
                           " of them encrypted.");
  if (sealed > 0) {
    head.Add("Keys", has_keys ? "The given keys decrypt " + to_string(decrypted) + " of " +
                                    to_string(sealed) + " encrypted entries."
                              : "No key was given. Use --key-file FILE to decrypt the entries.");
  }
  return head.text() + "\n";
}

// Without its store, a Raft directory is either intact or not, and is never called safe. A log that
// its server is writing can look damaged.
Conclusion ConclusionOfLogs(const analysis::Findings& findings, bool is_intact) {
  Conclusion conclusion = analysis::ConclusionOf(findings);
  conclusion.words.good = "INTACT";
  if (!is_intact && !source::HasChangedWhileRead(findings) && conclusion.failures.empty())
    conclusion.failures.emplace_back("a log is damaged, or the logs differ");
  conclusion.unchecked.emplace_back("no store was checked");
  return conclusion;
}

// The answer, which ends with SCOPE, and the findings.
std::string RaftAnswerText(const analysis::Findings& findings, const Conclusion& conclusion,
                           const std::string& scope) {
  diagnosis::Paragraphs text;
  text.Add("Answer", Conclude(conclusion).word + ". " + scope);
  return text.text() + analysis::FindingsText(findings, false);
}

std::string RaftStepText(const analysis::Findings& findings) {
  const analysis::NextStep whole_node = {
      "To see what a server would do, inspect the node's store and add --raft-log."};
  return "\n" + analysis::NextStepText(analysis::NextStepOf(findings).value_or(whole_node));
}

// The error for keys that decrypt no entry of a Raft log.
std::string RaftKeyComplaint(const std::vector<keys::GivenKey>& given_keys,
                             inspect::NamedLog& node) {
  const uint64_t sealed = node.log.encrypted_count();
  const std::string of = " of the " + std::to_string(sealed) + " encrypted entries";
  for (const keys::GivenKey& given : given_keys) {
    for (const keys::KeyReading& reading : keys::OtherReadings(given.key)) {
      const uint64_t opened = node.log.CountDecrypted({reading.key});
      if (opened == 0) continue;
      return "the key (" + given.source + ") decrypts none" + of + ". The same key " + reading.how +
             " decrypts " + std::to_string(opened) +
             " of them. A server treats every byte as part of the key";
    }
  }
  return "no given key decrypts any" + of;
}

void AddExposuresOfLog(inspect::NamedLog& node, analysis::Findings& findings) {
  if (node.log.encrypted_count() == 0) return;
  bool has_plaintext = false;
  const auto examine = [&](const inspect::StoredEntry& entry) {
    has_plaintext |= entry.type == stores::EntryType::kCommand && !entry.cipher;
  };
  node.log.ForEachEntry(examine);
  node.log.ForEachFreePage(
      [&](const inspect::RaftFreePage& page) { std::ranges::for_each(page.entries, examine); });
  if (has_plaintext) {
    findings.push_back({.id = analysis::ids::kPartlyEncrypted,
                        .effect = analysis::Effect::kExposed,
                        .file = node.name,
                        .cause = "The log is encrypted, but also holds commands in plaintext."});
  }
  if (!node.log.summary().nonce_reuse.empty())
    findings.emplace_back(ReusedNonceFinding()).file = node.name;
}

}  // namespace

analysis::Finding ReusedNonceFinding() {
  return {.id = analysis::ids::kReusedNonce,
          .effect = analysis::Effect::kExposed,
          .cause = "A nonce is used twice under one key, which reveals plaintext."};
}

Ending InspectRaftLogs(const std::vector<std::string>& directories, const Inspection& inspection,
                       const Console& console) {
  // The analysis comes first, so that no log is mapped twice at a time.
  ATREST_ASSIGN(const auto found,
                Analyze({directories.front(), source::Kind::kRaftLog, directories},
                        inspection.source, source::Purpose::kServer));
  analysis::Findings findings = found.analysis.findings;
  stores::archive::SourceFileSystem files;
  const std::vector<stores::Secret> keys = source::ExactKeys(inspection.source.keys);
  std::vector<inspect::NamedLog> nodes;
  for (const std::string& directory : directories) {
    ATREST_ASSIGN(auto log, inspect::RaftReader::Open(files, directory, keys, inspection.payloads));
    nodes.push_back({directory, std::move(log)});
    AddExposuresOfLog(nodes.back(), findings);
  }
  if (nodes.size() > 1) {
    const std::string differences = inspect::RaftDifferences(nodes);
    const Conclusion conclusion = ConclusionOfLogs(findings, differences.empty());
    console.Print(RaftAnswerText(findings, conclusion,
                                 differences.empty()
                                     ? "The nodes' logs agree on the entries that they share."
                                     : "The nodes' logs DIFFER.") +
                  differences + RaftStepText(findings));
    return conclusion;
  }
  inspect::RaftReader& log = nodes[0].log;
  const uint64_t decrypted = log.CountDecrypted(keys);
  Conclusion conclusion = ConclusionOfLogs(findings, log.summary().damage.empty());
  const bool is_locked = decrypted < log.encrypted_count();
  if (is_locked) conclusion.doubts.emplace_back("some entries were not decrypted");
  if (inspection.json) {
    inspect::PrintRaftJson(log, console.out);
  } else {
    const std::string scope = "Only the Raft log was checked, without its store.";
    console.Print(RaftAnswerText(findings, conclusion,
                                 (is_locked ? "Some entries were not decrypted. " : "") + scope) +
                  RaftHead(nodes[0], !keys.empty(), decrypted));
    inspect::PrintRaftText(log, console.out, inspection.messages);
    console.Print(RaftStepText(findings));
  }
  ATREST_TRY(log.status());
  if (!keys.empty() && log.encrypted_count() > 0 && decrypted == 0)
    return {conclusion, RaftKeyComplaint(inspection.source.keys, nodes[0])};
  return conclusion;
}

}  // namespace atrest::tasks
