#include "harness/tools/tasks/inspect.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/base/paragraphs.h"
#include "harness/base/print_json.h"
#include "harness/stores/archive/mounts.h"
#include "harness/tools/analysis/conclusion.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/jetstream/key_use.h"
#include "harness/tools/analysis/next_step.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/analysis/tables.h"
#include "harness/tools/inspect/diagnosis/diagnosis_text.h"
#include "harness/tools/inspect/found_messages.h"
#include "harness/tools/inspect/stan/json.h"
#include "harness/tools/inspect/stan/text.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/source/configuration.h"
#include "harness/tools/source/node_configs.h"
#include "harness/tools/source/store_access.h"
#include "harness/tools/tasks/audit.h"
#include "harness/tools/tasks/raft_inspection.h"
#include "harness/tools/tasks/removal_list.h"
#include "harness/tools/tasks/sql/inspection.h"
#include "reference/base/assign.h"

namespace atrest::tasks {
namespace {

using source::Kind;
using source::Source;

constexpr char kUnlessAccident[] =
    "If a removal above was an accident, undo it before a server overwrites its messages. "
    "Otherwise the store needs no change.";

bool NoKeyFits(const analysis::Analysis& found) {
  return std::ranges::contains(found.findings, analysis::ids::kNoKeyFits, &analysis::Finding::id);
}

// The report stands, but the caller cannot have meant to give keys that decrypt nothing. A
// configured key that does not fit is a finding about the server, not a mistake of the caller.
std::string KeyComplaint(const Inspection& inspection, const analysis::Analysis& found) {
  if (inspection.source.keys.empty() || !AnyHas(found.findings, analysis::kUselessKey)) return "";
  return NoKeyFits(found) ? "no given key decrypts anything in the store"
                          : "the keys, exactly as given, decrypt nothing in the store";
}

// Only the verdict on an intact JetStream store has a line of its own.
void PrintAnalysis(const std::string& what, const analysis::Analysis& found, bool says_intact,
                   bool is_verbose, const Console& console) {
  diagnosis::Paragraphs head;
  head.Add("Store", report::Printable(what));
  for (const analysis::Remark& remark : found.remarks)
    head.Add(remark.label, report::Printable(remark.text));
  if (says_intact && found.answer() == analysis::Answer::kSafe &&
      !AnyHas(found.findings, analysis::kDamage))
    head.Add("Damage", "No damage found.");
  console.Print(analysis::AnswerText(found) + analysis::FindingsWithin(found.findings, is_verbose) +
                analysis::AssumptionsText(found.assumptions) + head.text());
  console.out << "\n"
              << analysis::StreamsTable(found, is_verbose)
              << analysis::ConsumersTable(found, is_verbose);
}

Status PrintJetStream(const Source& store, const analysis::Analysis& found,
                      const std::vector<rescue::ListedRemoval>& removals,
                      const Inspection& inspection, const Console& console) {
  if (!inspection.json) {
    PrintAnalysis(store.name + " is a JetStream store.", found, true, inspection.is_verbose,
                  console);
    diagnosis::Paragraphs text;
    AddRemovals(removals, inspection.is_verbose, text);
    if (!removals.empty()) console.Print("\n" + text.text());
  }
  if (!inspection.json && !inspection.messages) return Status();
  source::ListedStore listed(store, inspection.source, true);
  ATREST_TRY(listed.List());
  analysis::jetstream::Request servers;
  ATREST_TRY(ConfigureJetStream(store, listed.store(), inspection.source, servers));
  listed.store().keys = analysis::jetstream::WithConfiguredKeys(listed.store().keys, servers);
  if (!inspection.json)
    return inspect::ListRecords(listed.store(), inspection.payloads, console.out);
  const std::string member = "\"analysis\": " + JsonText(analysis::AnalysisJson(found)) +
                             ",\n  \"removals\": " + JsonText(RemovalsJson(removals));
  return inspect::PrintStoreAsJson(listed.store(), inspection.payloads, member, console.out);
}

Status PrintSql(const Source& store, const analysis::Analysis& found, const Inspection& inspection,
                const Console& console) {
  if (inspection.json) return PrintSqlJson(store, inspection, found, console.out);
  PrintAnalysis(
      store.name + " is " + store.rows->tables().description + " with a NATS Streaming store.",
      found, false, inspection.is_verbose, console);
  return inspection.messages ? PrintSqlMessages(store, inspection, console.out) : Status();
}

Status PrintStanFiles(const Source& store, const source::Analyzed& found,
                      const Inspection& inspection, const Console& console) {
  if (!inspection.json)
    console.Print(diagnosis::PrintDiagnosis(*found.diagnosis, inspection.is_verbose));
  if (!inspection.json && !inspection.messages) return Status();
  stores::archive::SourceFileSystem files;
  inspect::InspectOptions options{inspection.source.crc_polynomial, inspection.payloads};
  options.workers = source::FileWorkers(inspection.source);
  const inspect::MessageLister lister =
      inspect::ListerOf(files, store.name, source::ExactKeys(inspection.source.keys), options);
  inspect::Inspection& contents = found.diagnosis->summary.found;
  contents.payloads_kept = inspection.payloads;
  if (inspection.json) {
    const nlohmann::ordered_json analysis = analysis::AnalysisJson(found.analysis);
    return inspect::PrintJson(contents, lister, console.out, &analysis);
  }
  console.out << "\n";
  return inspect::PrintText(contents, lister, console.out);
}

// Prints an error that does not end the task, because further nodes may follow.
void Complain(const std::string& message, const Console& console) {
  console.out.flush();
  console.err << "atrest: " << report::Printable(message) << "\n";
}

Ending EndingOfStanFiles(const Source& store, const diagnosis::Diagnosis& found,
                         Conclusion conclusion, const Inspection& inspection,
                         const Console& console) {
  const uint64_t sealed = found.summary.sealed();
  const bool has_useless_keys =
      inspection.json ? !inspection.source.keys.empty() && sealed > 0 && found.summary.opened() == 0
                      : found.no_key_fits();
  if (has_useless_keys) {
    conclusion.doubts.push_back("the keys, exactly as given, decrypt 0 of " +
                                std::to_string(sealed) + " encrypted messages");
    Complain(conclusion.doubts.back(), console);
    return conclusion;
  }
  ATREST_ASSIGN(const auto access, source::StoreAccess::Of(store.name));
  for (const std::string& link : access.SkippedLinks()) Complain("not checked: " + link, console);
  return conclusion;
}

// Without the server's options, a forgotten or wrong key proves nothing about the server.
void DoubtAssumedKeys(const source::Request& request, source::Analyzed& found) {
  if (!request.server_options.empty()) return;
  const auto decrypts = [](const auto& key) { return key.best_opens() > 0; };
  const bool has_wrong_keys =
      found.diagnosis ? found.diagnosis->no_key_fits() && !found.diagnosis->is_damaged() &&
                            std::ranges::none_of(found.diagnosis->keys, decrypts)
                      : NoKeyFits(found.analysis);
  for (analysis::Finding& finding : found.analysis.findings) {
    if ((request.keys.empty() && finding.id == analysis::ids::kDeliveredAsCiphertext) ||
        (has_wrong_keys && finding.id == analysis::ids::kUndeliverableMessages))
      finding.effect = analysis::Effect::kUnpredictable;
  }
  if (found.diagnosis) found.diagnosis->analysis.findings = found.analysis.findings;
}

// Lets data that is meant to be encrypted, and is not, decide the answer.
void AddExposures(const Source& store, const source::Request& request,
                  const audit::Statement& statement, source::Analyzed& found) {
  analysis::Analysis& result = found.analysis;
  const bool was_safe = result.answer() == analysis::Answer::kSafe;
  const analysis::NextStep reseal{
      "Stop the server, and write a store in which everything is encrypted under a secret key:",
      QuestionAbout(store, request).commands.Reseal("--new-key-file KEY_FILE --out NEW_DIR")};
  const auto is_certain = [](const analysis::Finding& it) {
    return it.effect == analysis::Effect::kExposed && !it.depends_on_release;
  };
  for (analysis::Finding& finding : result.findings) {
    if (Has(finding, analysis::kExposes) && IsSafe(finding.effect))
      finding.effect = analysis::Effect::kExposed;
  }
  const auto reveals = [](const inspect::NonceReuse& reuse) { return !reuse.same_bytes; };
  if (found.diagnosis && std::ranges::any_of(found.diagnosis->summary.found.nonce_reuse, reveals))
    result.findings.push_back(ReusedNonceFinding());
  if (statement.kind == audit::Statement::Kind::kExposed &&
      std::ranges::none_of(result.findings, is_certain)) {
    result.findings.push_back({.id = analysis::ids::kPartlyEncrypted,
                               .effect = analysis::Effect::kExposed,
                               .cause = "Some messages can be read without a secret key.",
                               .advice = reseal.advice,
                               .command = reseal.command});
  }
  if (statement.kind == audit::Statement::Kind::kFailed) {
    result.findings.push_back(
        {.id = analysis::ids::kPlaintextNotChecked,
         .effect = analysis::Effect::kUnpredictable,
         .cause = "The store could not be searched for plaintext.",
         .advice = "Correct the cause that is named in the line \"At rest\", and run the audit:",
         .command = QuestionAbout(store, request).commands.Of("audit", "")});
  }
  if (was_safe && result.answer() != analysis::Answer::kSafe) {
    const auto worst = std::ranges::find_if(result.findings, is_certain);
    result.next = worst == result.findings.end() ? std::optional<analysis::NextStep>()
                  : worst->advice.empty() ? reseal
                                          : analysis::NextStep{worst->advice, worst->command};
  }
  if (found.diagnosis) {
    found.diagnosis->analysis.findings = result.findings;
    if (was_safe) found.diagnosis->analysis.next = result.next;
  }
  (found.diagnosis ? found.diagnosis->analysis : result)
      .remarks.push_back({"At rest", statement.text});
}

Ending InspectStore(const Source& store, const Inspection& inspection, const Console& console) {
  // What a server would do with an empty directory is a question that can be meant.
  const bool is_store = store.kind == Kind::kEmpty
                            ? !inspection.source.server_options.empty()
                            : store.kind != Kind::kNoStore && store.kind != Kind::kRaftLog &&
                                  store.kind != Kind::kOtherStore;
  // A script gets a JSON document about any directory.
  const bool is_listed = inspection.json && store.trouble.ok() && !store.is_file() &&
                         store.kind != Kind::kOtherStore && store.kind != Kind::kRaftLog;
  if (!is_store && !is_listed) return store.Refusal();
  RemovalList list(inspection.is_verbose || inspection.json);
  const auto observe = [&](const auto&... stream) { list.Observe(stream...); };
  ATREST_ASSIGN(auto found, Analyze(store, inspection.source, source::Purpose::kServer, observe));
  const auto removals = list.Take(QuestionAbout(store, inspection.source).commands);
  DoubtAssumedKeys(inspection.source, found);
  const audit::Statement statement = EncryptionStatement(store, inspection.source, found);
  AddExposures(store, inspection.source, statement, found);
  if (found.diagnosis) {
    ATREST_TRY(PrintStanFiles(store, found, inspection, console));
  } else if (store.kind == Kind::kStanSql) {
    ATREST_TRY(PrintSql(store, found.analysis, inspection, console));
  } else {
    ATREST_TRY(PrintJetStream(store, found.analysis, removals, inspection, console));
  }
  analysis::NextStep next = NextStepOf(found.analysis);
  if (!removals.empty() && next.advice == analysis::kNothingToDo) next.advice = kUnlessAccident;
  if (!inspection.json) console.Print("\n" + NextStepText(next));
  console.out.flush();
  if (!is_store) return store.Refusal();
  Conclusion conclusion = ConclusionOf(found.analysis);
  if (statement.kind == audit::Statement::Kind::kUnproved)
    conclusion.unchecked.emplace_back("encryption is not proved for every file");
  if (found.diagnosis)
    return EndingOfStanFiles(store, *found.diagnosis, conclusion, inspection, console);
  const std::string complaint = KeyComplaint(inspection, found.analysis);
  if (!complaint.empty()) conclusion.doubts.push_back(complaint);
  return {conclusion, complaint};
}

// Reports on each node of a NATS Streaming cluster in turn. The worst answer prevails.
Ending InspectNodes(const std::vector<Source>& nodes, const Inspection& inspection,
                    const Console& console) {
  if (nodes.size() > 1 && inspection.json)
    return Status(Code::kInvalid, "--json reports on one node; name only one store");
  std::vector<std::string> directories;
  directories.reserve(nodes.size());
  for (const Source& node : nodes) directories.push_back(node.name);
  ATREST_ASSIGN(const auto requests, ForEachNode(inspection.source, directories));
  Conclusion all{.words = kSafetyWords};
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (i > 0) console.out << "\n";
    Inspection own = inspection;
    own.source = requests[i];
    // The node is compared with the Raft logs of the others, which have their own keys.
    for (const source::Request& other : requests) {
      if (other.config_file == own.source.config_file) continue;
      if (const auto key = ConfiguredStanKey(other)) own.source.keys.push_back(*key);
    }
    Ending ending = InspectStore(nodes[i], own, console);
    if (!ending.error.empty()) return ending;
    all.Add(ending.conclusion);
  }
  return all;
}

}  // namespace

Ending Inspect(const Inspection& inspection, const Console& console) {
  ATREST_ASSIGN(const auto sources, Open(inspection.source, source::Reach::kNodesWithLostLog));
  if (const auto limit = source::ExceededLimitIn(ConfigFilesOf(inspection.source)))
    return Unknown(*limit);
  if (sources.is_of_cluster && sources.others.empty()) {
    return sources.nodes.empty() ? InspectRaftLogs(sources.raft_logs, inspection, console)
                                 : InspectNodes(sources.nodes, inspection, console);
  }
  if (sources.named.front().kind == Kind::kRaftLog) {
    std::vector<std::string> directories;
    directories.reserve(sources.named.size());
    for (const Source& named : sources.named) directories.push_back(named.name);
    return InspectRaftLogs(directories, inspection, console);
  }
  const auto is_jetstream = [](const Source& it) { return it.kind == Kind::kJetStream; };
  if (sources.named.size() > 1 && std::ranges::all_of(sources.named, is_jetstream)) {
    return Status(Code::kInvalid,
                  "only one store can be inspected at a time. For a JetStream cluster, name the "
                  "directory that contains the stores of all nodes");
  }
  if (sources.named.size() > 1) {
    return Status(Code::kInvalid,
                  "only one store can be inspected at a time, although several Raft directories "
                  "can be compared. Name a lost Raft directory with --raft-log. To supply a key, "
                  "use --key-file");
  }
  const Source& store = sources.named.front();
  if (store.kind != Kind::kJetStream)
    ATREST_TRY(ForEachNode(inspection.source, {store.name}).status());
  return InspectStore(store, inspection, console);
}

}  // namespace atrest::tasks
