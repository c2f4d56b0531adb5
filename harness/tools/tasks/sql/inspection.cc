#include "harness/tools/tasks/sql/inspection.h"

#include <nlohmann/json.hpp>

#include "harness/base/printable.h"
#include "harness/base/text_parts.h"
#include "harness/stores/sql/channels.h"
#include "harness/stores/sql/database_rows.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/inspect/json_parts.h"
#include "harness/tools/inspect/json_stream.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::tasks {
namespace {

using inspect::Json;

// Prints each row of Messages as a line of text, or as an element of a JSON array.
class RowPrinter : public stores::MessageVisitor {
 public:
  RowPrinter(bool with_payloads, std::ostream& out, inspect::JsonStream* json)
      : with_payloads_(with_payloads), out_(out), json_(json) {}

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
  Status PrintLine(const std::string& channel, uint64_t sequence, const std::string& text) {
    out_ << "  " << report::Printable(channel + " " + std::to_string(sequence) + " " + text)
         << "\n";
    return Status();
  }

  const bool with_payloads_;
  std::ostream& out_;
  inspect::JsonStream* const json_;
};

Status PrintRows(source::Source input, const Inspection& inspection, std::ostream& out,
                 inspect::JsonStream* json) {
  env::PosixFileSystem files;
  input.raft_logs.clear();
  ATREST_ASSIGN(const auto store,
                OpenMessages(input, {files, exporting::AllReadings(inspection.source.keys)}));
  stores::ReadRequest request{{}, stores::ReadMode::kSalvage};
  ATREST_ASSIGN(const auto streams, store->ListStreams());
  for (const stores::StreamInfo& stream : streams) request.streams.insert(stream.name);
  RowPrinter printer(inspection.payloads, out, json);
  return store->ReadMessages(request, printer);
}

}  // namespace

Status PrintSqlJson(const source::Source& input, const Inspection& inspection,
                    const analysis::Analysis& found, std::ostream& out) {
  ATREST_ASSIGN(const auto channels, stores::sql::ListChannels(*input.rows));
  const stores::sql::Tables& tables = input.rows->tables();
  const auto server = stores::sql::ServerInfoOf(tables);
  inspect::JsonStream json(out);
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
  for (const stores::sql::Channel& channel : channels) {
    for (const stores::sql::StoredSubscription& stored : channel.subscriptions) {
      Json subscription = inspect::SubscriptionJson(stored.subscription);
      subscription["channel"] = inspect::TextJson(channel.name);
      json.Add({}, subscription);
    }
  }
  json.End();
  if (inspection.messages) {
    json.BeginArray("messages");
    ATREST_TRY(PrintRows(input, inspection, out, &json));
    json.End();
  }
  json.Add("analysis", analysis::AnalysisJson(found));
  json.End();
  return Status();
}

Status PrintSqlMessages(const source::Source& input, const Inspection& inspection,
                        std::ostream& out) {
  out << "Messages:\n";
  return PrintRows(input, inspection, out, nullptr);
}

}  // namespace atrest::tasks
