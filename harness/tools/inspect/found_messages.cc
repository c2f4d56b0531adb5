#include "harness/tools/inspect/found_messages.h"

#include <algorithm>
#include <map>
#include <optional>
#include <ostream>

#include "harness/base/print_json.h"
#include "harness/base/table.h"
#include "harness/base/text_parts.h"
#include "harness/stores/jetstream/store.h"
#include "harness/stores/jetstream/streams.h"
#include "harness/tools/inspect/json_parts.h"
#include "reference/base/go_quote.h"

namespace atrest::inspect {
namespace {

using std::to_string;
using stores::FoundKind;
using stores::FoundMessage;
using stores::Unread;

constexpr char kWrongChecksum[] = "the record's checksum is wrong";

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
                       {"problem", unread.why}});
    return Status();
  }
  // DETAILS: more members.
  void Finish(const std::string& details) {
    out_ << (is_first_ ? "]" : "\n ]") << ",\n \"damage\": [";
    for (size_t i = 0; i < damage_.size(); ++i) {
      out_ << (i == 0 ? "\n  " : ",\n  ") << JsonText(damage_[i]);
    }
    out_ << (damage_.empty() ? "]" : "\n ]") << ",\n " << details << "\n}\n";
  }

 private:
  const bool with_payloads_;
  std::ostream& out_;
  bool is_first_ = true;
  std::vector<Json> damage_;
};

// What is known of one stream.
struct StreamSummary {
  uint64_t live = 0;
  uint64_t deleted = 0;  // and erased
  uint64_t bytes = 0;    // of payloads
  uint64_t first = 0;
  uint64_t last = 0;
  int64_t first_ns = 0;
  int64_t last_ns = 0;
  bool is_locked = false;  // some of it is opened by no given key
};

class TextPrinter : public stores::MessageVisitor {
 public:
  explicit TextPrinter(const FoundOptions& options) : options_(options) {}

  Status See(const FoundMessage& message) override {
    StreamSummary& stream = streams_[message.stream];
    if (!message.is_right) {
      damage_.Add({GoQuote(message.file), to_string(message.offset), "", kWrongChecksum});
    } else if (message.kind == FoundKind::kMessage && !message.is_deleted) {
      if (++stream.live == 1) stream.first_ns = message.timestamp_ns;
      if (stream.live == 1) stream.first = message.sequence;
      stream.last = std::max(stream.last, message.sequence);
      stream.last_ns = message.timestamp_ns;
      stream.bytes += message.payload.size();
    } else if (message.kind != FoundKind::kTombstone) {
      ++stream.deleted;
    }
    if (options_.messages || options_.payloads) {
      messages_.Add({GoQuote(message.stream), to_string(message.sequence), KindOf(message),
                     message.kind == FoundKind::kErased ? "" : Utc(message.timestamp_ns),
                     GoQuote(message.subject), to_string(message.payload.size()),
                     options_.payloads ? ShownPayload(message.payload) : ""});
    }
    return Status();
  }
  Status See(const Unread& unread) override {
    streams_[unread.stream].is_locked |= unread.is_locked;
    damage_.Add(
        {GoQuote(unread.file), to_string(unread.offset), to_string(unread.bytes), unread.why});
    return Status();
  }

  std::string text() const {
    Table table({{"stream"},
                 {"messages", Align::kRight},
                 {"deleted", Align::kRight},
                 {"bytes", Align::kRight},
                 {"sequences"},
                 {"from"},
                 {"to"}});
    for (const auto& [name, it] : streams_) {
      const bool has_any = it.live > 0;
      const bool is_unknown = it.is_locked && !has_any && it.deleted == 0;
      const auto shown = [&](uint64_t count) { return is_unknown ? "?" : to_string(count); };
      table.Add({GoQuote(name), shown(it.live), shown(it.deleted), shown(it.bytes),
                 has_any ? to_string(it.first) + " to " + to_string(it.last) : "",
                 has_any ? Utc(it.first_ns) : "", has_any ? Utc(it.last_ns) : ""});
    }
    std::string text = table.Print(2);
    text += damage_.empty() ? "No damage found.\n" : "UNREADABLE OR DAMAGED:\n" + damage_.Print(2);
    if (!messages_.empty()) text += "Messages:\n" + messages_.Print(2);
    return text;
  }

 private:
  const FoundOptions& options_;
  std::map<std::string, StreamSummary> streams_;
  Table damage_{{{"file"}, {"offset", Align::kRight}, {"bytes", Align::kRight}, {"problem"}}};
  Table messages_{{{"stream"},
                   {"sequence", Align::kRight},
                   {"kind"},
                   {"time"},
                   {"subject"},
                   {"bytes", Align::kRight},
                   {""}}};
};

std::string ConsumersText(const std::vector<stores::FoundConsumer>& consumers) {
  Table table({{"stream"},
               {"consumer"},
               {"acknowledged", Align::kRight},
               {"delivered", Align::kRight},
               {"pending", Align::kRight},
               {""}});
  for (const stores::FoundConsumer& it : consumers) {
    const bool is_known = it.remark.empty();
    table.Add({GoQuote(it.stream), GoQuote(it.name), is_known ? to_string(it.acknowledged) : "",
               is_known ? to_string(it.delivered) : "", is_known ? to_string(it.pending) : "",
               it.remark});
  }
  return table.empty() ? "" : "Consumers:\n" + table.Print(2);
}

// Counts for the exit code, and passes on.
class Counter : public stores::MessageVisitor {
 public:
  explicit Counter(stores::MessageVisitor& next) : next_(next) {}
  Status See(const FoundMessage& message) override {
    ++(message.is_right ? summary.messages : summary.damaged);
    return next_.See(message);
  }
  Status See(const Unread& unread) override {
    ++summary.damaged;
    return next_.See(unread);
  }
  FoundSummary summary;

 private:
  stores::MessageVisitor& next_;
};

}  // namespace

Result<FoundSummary> PrintFound(const stores::StoreToRead& store, const stores::Survey& survey,
                                const FoundOptions& options, std::ostream& out) {
  std::optional<JsonPrinter> json;
  if (options.json) json.emplace(stores::kJetStreamFormat.name, options.payloads, out);
  TextPrinter text(options);
  Counter counter(json ? static_cast<stores::MessageVisitor&>(*json) : text);
  for (const Unread& unread : survey.damage) ATREST_TRY(counter.See(unread));
  ATREST_TRY(stores::jetstream::ReadStore(store, counter));
  if (json) {
    json->Finish(survey.details);
  } else {
    out << text.text() << ConsumersText(survey.consumers);
  }
  return counter.summary;
}

}  // namespace atrest::inspect
