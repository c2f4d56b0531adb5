#include "harness/cli/tools/sql/inspection.h"

#include <algorithm>
#include <iostream>
#include <nlohmann/json.hpp>

#include "harness/base/paragraphs.h"
#include "harness/base/printable.h"
#include "harness/base/text_parts.h"
#include "harness/stores/sql/channels.h"
#include "harness/stores/sql/database_rows.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/analysis/tables.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/inspect/json_parts.h"
#include "harness/tools/inspect/json_stream.h"

namespace atrest::cli {
namespace {

using inspect::Json;

// Prints each row of Messages as a line of text, or as an element of a JSON array.
class RowPrinter : public stores::MessageVisitor {
 public:
  RowPrinter(bool with_payloads, inspect::JsonStream* json)
      : with_payloads_(with_payloads), json_(json) {}

  Status See(const stores::FoundMessage& found) override {
    const auto cipher = stores::SealedWith(found.ciphertext);
    const bool shows_payload = with_payloads_ && !found.is_locked();
    if (json_ != nullptr) {
      Json row = {{"channel", inspect::TextJson(found.stream)},
                  {"sequence", found.sequence},
                  {"timestamp_ns", found.timestamp_ns},
                  {"cipher", cipher ? Json(stores::NameOf(*cipher)) : Json(nullptr)},
                  {"readable", !found.is_locked()}};
      if (!found.why_not_served.empty()) row["doubt"] = found.why_not_served;
      if (shows_payload) row["payload_hex"] = ToHex(found.payload);
      json_->Add({}, row);
      return Status();
    }
    std::string text = inspect::Utc(found.timestamp_ns) + " " +
                       (cipher ? stores::NameOf(*cipher) : "plaintext") +
                       (found.is_locked() ? ", not decrypted" : "");
    if (shows_payload) text += " " + inspect::ShownPayload(found.payload);
    if (!found.why_not_served.empty()) text += " (" + std::string(found.why_not_served) + ")";
    return PrintLine(found.stream, found.sequence, text);
  }

  Status See(const stores::Unread& unread) override {
    if (json_ == nullptr) return PrintLine(unread.stream, unread.sequence, unread.why);
    json_->Add({}, {{"channel", inspect::TextJson(unread.stream)},
                    {"sequence", unread.sequence},
                    {"readable", false},
                    {"error", unread.why}});
    return Status();
  }

 private:
  static Status PrintLine(const std::string& channel, uint64_t sequence, const std::string& text) {
    std::cout << "  " << report::Printable(channel + " " + std::to_string(sequence) + " " + text)
              << "\n";
    return Status();
  }

  const bool with_payloads_;
  inspect::JsonStream* const json_;
};

void PrintRows(const SqlInput& input, const SqlInspection& inspection, inspect::JsonStream* json) {
  env::PosixFileSystem files;
  const auto store =
      ValueOr(OpenStoreOf(input, {files, exporting::AllReadings(inspection.question.keys)}));
  stores::ReadRequest request{{}, stores::ReadMode::kSalvage};
  for (const stores::StreamInfo& stream : ValueOr(store->ListStreams()))
    request.streams.insert(stream.name);
  RowPrinter printer(inspection.payloads, json);
  Must(store->ReadMessages(request, printer));
}

void PrintSqlJson(const SqlInput& input, const SqlInspection& inspection,
                  const analysis::Analysis& found) {
  const stores::sql::Tables& tables = input.rows->tables();
  const auto server = stores::sql::ServerInfoOf(tables);
  inspect::JsonStream json(std::cout);
  json.BeginObject();
  json.Add("format", "sql");
  json.Add("driver", database::NameOf(stores::sql::DriverOf(tables.dialect)));
  json.Add("source", inspect::TextJson(input.name));
  json.Add("cluster_id", server ? inspect::TextJson(server->cluster_id) : Json(nullptr));
  json.Add("rows", {{"ServerInfo", tables.servers.size()},
                    {"Clients", tables.clients.size()},
                    {"Channels", tables.channels.size()},
                    {"Messages", tables.message_count},
                    {"Subscriptions", tables.subscriptions.size()},
                    {"SubsPending", tables.pending.size()},
                    {"StoreLock", tables.locks.size()}});
  json.BeginArray("subscriptions");
  for (const stores::sql::Channel& channel : ValueOr(stores::sql::ListChannels(*input.rows))) {
    for (const stores::sql::StoredSubscription& stored : channel.subscriptions) {
      Json subscription = inspect::SubscriptionJson(stored.subscription);
      subscription["channel"] = inspect::TextJson(channel.name);
      json.Add({}, subscription);
    }
  }
  json.End();
  if (inspection.messages) {
    json.BeginArray("messages");
    PrintRows(input, inspection, &json);
    json.End();
  }
  json.Add("analysis", analysis::AnalysisJson(found));
  json.End();
}

void PrintSqlText(const SqlInput& input, const SqlInspection& inspection,
                  const analysis::Analysis& found) {
  diagnosis::Paragraphs head;
  head.AddLine("Store", report::Printable(input.name) + " is " + input.rows->tables().description +
                            " with a NATS Streaming store.");
  for (const analysis::Remark& remark : found.remarks)
    head.Add(remark.label, report::Printable(remark.text));
  std::cout << head.text() << analysis::AnswerText(found) << analysis::FindingsText(found.findings)
            << "\n"
            << analysis::StreamsTable(found) << analysis::ConsumersTable(found);
  if (!inspection.messages) return;
  std::cout << "Messages:\n";
  PrintRows(input, inspection, nullptr);
}

}  // namespace

verdict::ExitCode InspectSql(const SqlInput& input, const SqlInspection& inspection) {
  using verdict::ExitCode;
  const analysis::Analysis found = AnalyzeSql(input, inspection.question);
  (inspection.json ? PrintSqlJson : PrintSqlText)(input, inspection, found);
  std::cout.flush();
  // The output stands, but the caller cannot have meant to give keys that decrypt nothing.
  const bool has_useless_keys = std::ranges::any_of(found.findings, [](const auto& finding) {
    return finding.id == "no-key-fits" || finding.id == "only-key-form";
  });
  if (has_useless_keys && !inspection.question.keys.empty())
    throw CommandError{ExitCode::kUsage, "the keys, exactly as given, do not decrypt the store"};
  if (!inspection.check || found.answer() == analysis::Answer::kSafe) return ExitCode::kAsExpected;
  return analysis::PreventsStart(found.findings) ? ExitCode::kUndecided
                                                 : ExitCode::kConformanceFailed;
}

}  // namespace atrest::cli
