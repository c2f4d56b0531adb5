#include "harness/tools/tasks/raft_inspection.h"

#include <utility>

#include "harness/base/paragraphs.h"
#include "harness/stores/archive/mounts.h"
#include "harness/stores/keys/key_readings.h"
#include "harness/stores/raftlog/inspect.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/inspect/raftlog/json.h"
#include "harness/tools/inspect/raftlog/text.h"
#include "harness/tools/source/analysis.h"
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

}  // namespace

Ending InspectRaftLogs(const std::vector<std::string>& directories, const Inspection& inspection,
                       const Console& console) {
  // The analysis comes first, so that no log is mapped twice at a time.
  ATREST_ASSIGN(const auto found,
                Analyze({directories.front(), source::Kind::kRaftLog, directories},
                        inspection.source, source::Purpose::kServer));
  const analysis::Findings& findings = found.analysis.findings;
  // Without its store, a Raft directory is either intact or not.
  const auto outcome = [&](bool is_intact) {
    const analysis::Answer answer =
        is_intact ? found.analysis.answer() : analysis::Answer::kNotSafe;
    const Outcome checked = CompleteIf(!inspection.check || answer == analysis::Answer::kSafe);
    return inspection.exits_with_answer ? OutcomeOfAnswer(answer, checked) : checked;
  };
  stores::archive::SourceFileSystem files;
  const std::vector<stores::Secret> keys = source::ExactKeys(inspection.source.keys);
  std::vector<inspect::NamedLog> nodes;
  for (const std::string& directory : directories) {
    ATREST_ASSIGN(auto log, inspect::RaftReader::Open(files, directory, keys, inspection.payloads));
    nodes.push_back({directory, std::move(log)});
  }
  if (nodes.size() > 1) {
    const std::string differences = inspect::RaftDifferences(nodes);
    console.Print((differences.empty() ? "The nodes' logs agree on the entries that they share.\n"
                                       : "The nodes' logs DIFFER:\n") +
                  differences);
    console.out << analysis::FindingsText(findings);
    return outcome(differences.empty());
  }
  inspect::RaftReader& log = nodes[0].log;
  const uint64_t decrypted = log.CountDecrypted(keys);
  if (inspection.json) {
    inspect::PrintRaftJson(log, console.out);
  } else {
    console.Print(RaftHead(nodes[0], !keys.empty(), decrypted));
    console.out << analysis::FindingsText(findings) << (findings.empty() ? "" : "\n");
    inspect::PrintRaftText(log, console.out);
  }
  ATREST_TRY(log.status());
  if (!keys.empty() && log.encrypted_count() > 0 && decrypted == 0)
    return {inspection.exits_with_answer ? Outcome::kUndecided : Outcome::kBadInput,
            RaftKeyComplaint(inspection.source.keys, nodes[0])};
  return outcome(log.summary().damage.empty());
}

}  // namespace atrest::tasks
