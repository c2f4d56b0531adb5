#include "harness/cli/tools/inspect_jetstream.h"

#include <algorithm>
#include <iostream>
#include <nlohmann/json.hpp>

#include "harness/base/paragraphs.h"
#include "harness/base/print_json.h"
#include "harness/base/printable.h"
#include "harness/cli/tools/analysis_options.h"
#include "harness/cli/tools/place.h"
#include "harness/cli/tools/store_access.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/analysis/jetstream/key_use.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/analysis/tables.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/inspect/found_messages.h"

namespace atrest::cli {
namespace {

void PrintAnalysis(const std::string& directory, const analysis::Analysis& found) {
  diagnosis::Paragraphs head;
  head.AddLine("Store", report::Printable(directory) + " is a JetStream store.");
  for (const analysis::Remark& remark : found.remarks) {
    head.Add(remark.label, report::Printable(remark.text));
  }
  std::cout << head.text() << analysis::AnswerText(found) << analysis::FindingsText(found.findings)
            << "\n"
            << analysis::StreamsTable(found);
  const bool is_damaged = std::ranges::any_of(
      found.findings, [](const analysis::Finding& it) { return it.id.starts_with("damaged-"); });
  if (found.answer() == analysis::Answer::kSafe && !is_damaged) std::cout << "No damage found.\n";
  std::cout << analysis::ConsumersTable(found);
}

// The output stands, but the caller cannot have meant to give keys that decrypt nothing.
void RefuseUselessKeys(const analysis::Analysis& found) {
  const auto has = [&](const char* id) {
    return std::ranges::find(found.findings, id, &analysis::Finding::id) != found.findings.end();
  };
  std::cout.flush();
  if (has("no-key-fits")) {
    throw CommandError{verdict::ExitCode::kUsage, "no given key decrypts anything in the store"};
  }
  if (has("only-key-form")) {
    throw CommandError{verdict::ExitCode::kUsage,
                       "the keys, exactly as given, decrypt nothing in the store"};
  }
}

verdict::ExitCode CodeOfCheck(const analysis::Analysis& found) {
  if (found.answer() == analysis::Answer::kSafe) return verdict::ExitCode::kAsExpected;
  const bool fails_to_start = std::ranges::any_of(found.findings, [](const analysis::Finding& it) {
    return it.effect == analysis::Effect::kNoStart && !it.depends_on_release;
  });
  return fails_to_start ? verdict::ExitCode::kUndecided : verdict::ExitCode::kConformanceFailed;
}

}  // namespace

verdict::ExitCode InspectJetStream(const JetStreamInspection& inspection) {
  const std::string& directory = inspection.directory;
  StoreAccess(directory).RefuseUnreadableFiles();
  analysis::jetstream::Request request{
      QuestionAbout(directory, inspection.keys, inspection.releases)};
  if (!inspection.server_options.empty()) {
    request.config = ValueOr(analysis::ReadServerConfig(inspection.server_options));
  }
  stores::jetstream::StoreTree tree(directory, {.follow_links = true});
  const stores::StoreToRead store{
      tree, ValueOr(tree.List()), PlaceOf(directory),
      analysis::jetstream::WithConfiguredKeys(exporting::AllReadings(inspection.keys),
                                              request.config ? &*request.config : nullptr),
      inspection.workers};
  analysis::Analysis found = ValueOr(analysis::jetstream::Analyze(store, request));
  // The other verbs use the form of a key that works, but a server does not.
  for (analysis::Finding& finding : found.findings) {
    if (finding.id == "only-key-form") finding.effect = analysis::Effect::kUnpredictable;
  }
  if (inspection.json) {
    const std::string member = "\"analysis\": " + JsonText(analysis::AnalysisJson(found));
    Must(inspect::PrintStoreAsJson(store, inspection.payloads, member, std::cout));
  } else {
    PrintAnalysis(directory, found);
    if (inspection.messages) Must(inspect::ListRecords(store, inspection.payloads, std::cout));
  }
  // A configured key that does not fit is a finding about the server, not a mistake of the caller.
  if (!inspection.keys.empty()) RefuseUselessKeys(found);
  return inspection.check ? CodeOfCheck(found) : verdict::ExitCode::kAsExpected;
}

}  // namespace atrest::cli
