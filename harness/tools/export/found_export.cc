#include "harness/tools/export/found_export.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace atrest::exporting {
namespace {

using stores::FoundMessage;
using stores::Unread;

// Sequences that were seen, a bit for each.
class SequenceMarks {
 public:
  // Whether it is the first time.
  bool Add(uint64_t sequence) {
    constexpr uint64_t kBits = 64;
    uint64_t& word = pages_[sequence / kBits / kWords][sequence / kBits % kWords];
    const uint64_t bit = uint64_t{1} << sequence % kBits;
    const bool is_new = (word & bit) == 0;
    word |= bit;
    return is_new;
  }

 private:
  static constexpr size_t kWords = 64;
  std::map<uint64_t, std::array<uint64_t, kWords>> pages_;
};

class StreamNames : public stores::MessageVisitor {
 public:
  Status See(const FoundMessage& message) override {
    return Add(message.stream, message.replica_of);
  }
  Status See(const Unread& unread) override { return Add(unread.stream, unread.replica_of); }
  std::vector<std::string> names;

 private:
  Status Add(const std::string& stream, const std::string& replica_of) {
    for (const std::string& name : {replica_of, stream}) {
      if (!name.empty() && std::ranges::find(names, name) == names.end()) names.push_back(name);
    }
    return Status();
  }
};

class Exporter : public stores::MessageVisitor {
 public:
  Exporter(const ExportOptions& options, Sink& sink) : options_(options), sink_(sink) {}

  Status See(const FoundMessage& message) override {
    const std::string* name = NameOf(message.stream, message.replica_of);
    if (name == nullptr) return Status();
    streams_.insert(*name);
    // What one node has right, or knows to be deleted, is not asked of the next.
    const bool is_known =
        name != &message.stream && message.is_right && !written_[*name].Add(message.sequence);
    const bool is_live = message.kind == stores::FoundKind::kMessage && !message.is_deleted;
    if (is_known || (!is_live && message.is_right)) return Status();
    stores::StoredMessage stored;
    stored.place.sequence = message.sequence;
    stored.place.offset = message.offset;
    stored.subject = message.subject;
    stored.timestamp_ns = message.timestamp_ns;
    stored.crc_ok = message.is_right;
    const std::string doubt = message.is_right ? "" : "the record's checksum is wrong";
    ++summary.written;
    if (!message.is_right) ++summary.doubtful;
    if (message.opened_by != nullptr) ++summary.opened_by[message.opened_by->name];
    return sink_.Write(
        ExportedMessage{*name, stored, message.payload, false, doubt, message.header});
  }
  Status See(const Unread& unread) override {
    const std::string* name = NameOf(unread.stream, unread.replica_of);
    if (name == nullptr) return Status();
    streams_.insert(*name);
    ++(unread.is_locked ? summary.locked_files : summary.damaged);
    return sink_.Write(Unreadable{*name, 0, 0, unread.file, unread.offset,
                                  std::to_string(unread.bytes) + " bytes: " + unread.why});
  }
  uint64_t streams() const { return streams_.size(); }

  ExportSummary summary;

 private:
  // The name that a message is written under: replicas are one stream, unless somebody asks for the
  // one of a node. Null if it is not asked for.
  const std::string* NameOf(const std::string& stream, const std::string& replica_of) const {
    const auto is_named = [&](const std::string& name) {
      return std::ranges::find(options_.channels, name) != options_.channels.end();
    };
    if (is_named(stream)) return &stream;
    const std::string& name = replica_of.empty() ? stream : replica_of;
    return options_.channels.empty() || is_named(name) ? &name : nullptr;
  }

  const ExportOptions& options_;
  Sink& sink_;
  std::set<std::string> streams_;
  std::map<std::string, SequenceMarks> written_;  // of replicated streams
};

}  // namespace

Result<std::vector<std::string>> StreamsOf(const stores::Format& format,
                                           const stores::StoreToRead& store) {
  StreamNames streams;
  ATREST_TRY(format.read(store, streams));
  return std::move(streams.names);
}

Result<ExportSummary> ExportFound(const stores::Format& format, const stores::StoreToRead& store,
                                  const ExportOptions& options, Sink& sink) {
  Exporter exporter(options, sink);
  ATREST_TRY(format.read(store, exporter));
  ATREST_TRY(sink.Finish());
  exporter.summary.channels = exporter.streams();
  return std::move(exporter.summary);
}

}  // namespace atrest::exporting
