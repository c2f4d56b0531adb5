#include "harness/tools/inspect/found_messages.h"

#include <ostream>
#include <utility>
#include <vector>

#include "harness/base/print_json.h"
#include "harness/base/table.h"
#include "harness/base/text_parts.h"
#include "harness/stores/jetstream/store.h"
#include "harness/stores/jetstream/streams.h"
#include "harness/tools/inspect/jetstream/survey_json.h"
#include "harness/tools/inspect/json_parts.h"
#include "reference/base/assign.h"
#include "reference/base/go_quote.h"

namespace atrest::inspect {
namespace {

using std::to_string;
using stores::FoundKind;
using stores::FoundMessage;
using stores::Unread;

const char* KindOf(const FoundMessage& message) {
  if (message.kind == FoundKind::kErased) return "erased";
  if (message.kind == FoundKind::kTombstone) return "tombstone";
  return message.is_deleted ? "deleted" : "message";
}

// One JSON object, written as it comes: a message a line.
class JsonPrinter : public stores::MessageVisitor {
 public:
  JsonPrinter(const char* store, bool with_payloads, std::ostream& out)
      : with_payloads_(with_payloads), out_(out) {
    out_ << "{\n \"format\": \"atrest-inspect-messages-1\",\n \"store\": " << JsonText(Json(store))
         << ",\n \"messages\": [";
  }

  Status See(const FoundMessage& message) override {
    Json json{{"stream", TextJson(message.stream)},
              {"file", TextJson(message.file)},
              {"offset", message.offset},
              {"kind", KindOf(message)},
              {"crc_ok", message.is_right},
              {"sequence", message.sequence},
              {"timestamp_ns", message.timestamp_ns},
              {"subject", TextJson(message.subject)},
              {"header_size", message.header.size()},
              {"payload_size", message.payload.size()}};
    if (with_payloads_) {
      json["header"] = ToHex(message.header);
      json["payload"] = ToHex(message.payload);
    }
    out_ << (is_first_ ? "\n  " : ",\n  ") << JsonText(json);
    is_first_ = false;
    return Status();
  }
  Status See(const Unread& unread) override {
    damage_.push_back({{"file", TextJson(unread.file)},
                       {"offset", unread.offset},
                       {"bytes", unread.bytes},
                       {"why", unread.why}});
    return Status();
  }
  void FinishMessages() { out_ << (is_first_ ? "],\n " : "\n ],\n "); }
  // MORE is further members.
  void Finish(const std::string& more) {
    out_ << ",\n \"damage\": [";
    for (size_t i = 0; i < damage_.size(); ++i) {
      out_ << (i == 0 ? "\n  " : ",\n  ") << JsonText(damage_[i]);
    }
    out_ << (damage_.empty() ? "]" : "\n ]") << ",\n " << more << "\n}\n";
  }

 private:
  const bool with_payloads_;
  std::ostream& out_;
  bool is_first_ = true;
  std::vector<Json> damage_;
};

// Prints the records as a series of tables, so that few are in memory.
class RecordLister : public stores::MessageVisitor {
 public:
  RecordLister(bool with_payloads, std::ostream& out) : with_payloads_(with_payloads), out_(out) {}

  Status See(const FoundMessage& message) override {
    const std::string payload = with_payloads_ ? ShownPayload(message.payload) : "";
    Add({GoQuote(message.stream), to_string(message.sequence),
         message.is_right ? KindOf(message) : "DAMAGED",
         message.kind == FoundKind::kErased ? "" : Utc(message.timestamp_ns),
         GoQuote(message.subject), to_string(message.payload.size()), payload});
    return Status();
  }
  Status See(const Unread& unread) override {
    Add({GoQuote(unread.stream), "", "UNREAD", "", "", to_string(unread.bytes),
         GoQuote(unread.file) + " at byte " + to_string(unread.offset) + ": " + unread.why});
    return Status();
  }

  void Flush() {
    if (rows_ > 0) out_ << table_.Print(2);
    table_ = EmptyTable();
    rows_ = 0;
  }

 private:
  static constexpr size_t kRowsPerTable = 10'000;

  static Table EmptyTable() {
    return Table({{"stream"},
                  {"sequence", Align::kRight},
                  {"kind"},
                  {"time"},
                  {"subject"},
                  {"bytes", Align::kRight},
                  {""}});
  }

  void Add(std::vector<std::string> row) {
    table_.Add(std::move(row));
    if (++rows_ == kRowsPerTable) Flush();
  }

  const bool with_payloads_;
  std::ostream& out_;
  Table table_ = EmptyTable();
  size_t rows_ = 0;
};

}  // namespace

Status PrintStoreAsJson(const stores::StoreToRead& store, bool with_payloads,
                        const std::string& more, std::ostream& out) {
  JsonPrinter json(stores::kJetStreamFormat.name, with_payloads, out);
  ATREST_TRY(stores::jetstream::ReadStore(store, json));
  json.FinishMessages();
  ATREST_ASSIGN(const std::vector<Unread> damage, stores::jetstream::PrintSurvey(store, out));
  for (const Unread& unread : damage) ATREST_TRY(json.See(unread));
  json.Finish(more);
  return Status();
}

Status ListRecords(const stores::StoreToRead& store, bool with_payloads, std::ostream& out) {
  out << "Messages:\n";
  RecordLister lister(with_payloads, out);
  ATREST_TRY(stores::jetstream::ReadStore(store, lister));
  lister.Flush();
  return Status();
}

}  // namespace atrest::inspect
