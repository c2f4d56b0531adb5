#include "harness/tools/export/export.h"

#include <algorithm>
#include <set>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::exporting {
namespace {

using stores::FoundMessage;
using stores::Unread;
using stores::UnreadKind;

constexpr char kLostUpdate[] =
    "the stream's settings were changed shortly before a kill, so an earlier limit may have "
    "removed it";

std::string_view DoubtAbout(const FoundMessage& message, bool is_served) {
  if (message.is_right && message.why_not_served.empty() && message.is_deleted)
    return "a server does not serve it, but nothing proves that it was removed";
  if (message.is_right && message.why_not_served.empty() && !is_served)
    return "a server does not serve its stream or file; run atrest inspect to see why";
  if (message.is_right) return message.why_not_served;
  if (message.ciphertext.empty() || message.is_locked()) return "the record's checksum is wrong";
  return "the record's checksum is wrong; its key vouches for the payload, for nothing else";
}

class Exporter : public stores::MessageVisitor {
 public:
  Exporter(const ExportOptions& options, Sink& sink) : options_(options), sink_(sink) {}

  Result<ExportSummary> Run(stores::Store& store) {
    ATREST_ASSIGN(const auto streams, store.ListStreams());
    stores::ReadRequest request{{}, stores::ReadMode::kSalvage};
    std::set<std::string> channels;
    for (const stores::StreamInfo& stream : streams) {
      const bool is_merged = !stream.replica_of.empty() && !IsRequested(stream.name);
      const std::string& channel = is_merged ? stream.replica_of : stream.name;
      if (!options_.channels.empty() && !IsRequested(channel)) continue;
      request.streams.insert(stream.name);
      channels.insert(channel);
      targets_[stream.name] = {channel, is_merged,
                               !options_.unserved_streams.contains(stream.name)};
    }
    summary_.channels = channels.size();
    ATREST_TRY(store.ReadMessages(request, *this));
    ATREST_TRY(summary_.records.Check("the export"));
    ATREST_TRY(sink_.Finish());
    return std::move(summary_);
  }

  Status See(const FoundMessage& message) override {
    const Target& target = targets_.at(message.stream);
    const bool is_message = message.kind == stores::FoundKind::kMessage;
    // What is damaged or cannot be decrypted has counters of its own.
    const uint64_t count =
        message.is_right && is_message && (!message.is_locked() || options_.as_stored) ? 1 : 0;
    rescue::RecordAccount& records = summary_.records;
    records.read += count;
    if (message.is_right && !is_message) return Status();
    const bool is_spare = target.is_merged && message.replica_of.empty();
    const bool seems_removed =
        message.is_right && (message.is_deleted || (is_spare && message.is_outdated));
    if (const auto proof =
            seems_removed && options_.proof_of ? options_.proof_of(message) : std::nullopt) {
      records.Remove(*proof, count);
      return Status();
    }
    if (seems_removed && options_.is_set_aside && options_.is_set_aside(message)) {
      records.set_aside += count;
      return Status();
    }
    if (is_spare && !message.is_outdated) {
      records.duplicates += count;
      return Status();
    }
    if (message.is_superseded) {
      ++summary_.replaced;
      records.Remove(stores::Proof::kReplacement, count);
      return Status();
    }
    if (!options_.selection.Keeps(message)) {
      ++summary_.unselected;
      records.dropped += count;
      // The damage may be in the very field that the selection has judged.
      if (message.is_right) return Status();
      return See(Unread{message.stream, message.file, message.offset, 0,
                        "a record has a wrong checksum, so the selection cannot judge it"});
    }
    if (message.is_locked() && !options_.as_stored) return WriteLocked(target.channel, message);
    ++summary_.written;
    records.written += count;
    if (message.is_locked()) ++summary_.sealed;
    if (!message.is_right) ++summary_.doubtful;
    std::string_view doubt =
        DoubtAbout(message, target.is_served && !options_.unserved_files.contains(message.file));
    if (doubt.empty() && options_.precedes_lost_update && options_.precedes_lost_update(message))
      doubt = kLostUpdate;
    if (message.is_right && !doubt.empty()) ++summary_.not_served[std::string(doubt)];
    if (message.opened_by != nullptr) ++summary_.opened_by[message.opened_by->name];
    return sink_.Write(ExportedMessage{target.channel, message.sequence, message.timestamp_ns,
                                       message.subject, message.reply, message.header,
                                       message.payload, message.is_locked(), doubt, message.slice,
                                       message.offset, message.is_right});
  }

  Status See(const Unread& unread) override {
    if (unread.kind == UnreadKind::kMetadata) return Status();
    if (unread.kind == UnreadKind::kMessage) {
      if (!options_.selection.MayKeep(unread.sequence)) return Status();
      ++summary_.unreadable;
    } else {
      ++(unread.is_locked ? summary_.locked_files : summary_.damaged);
    }
    return sink_.Write(Unreadable{targets_.at(unread.stream).channel, unread.sequence,
                                  unread.timestamp_ns, unread.file, unread.offset, unread.why});
  }

 private:
  // Where the messages of one stream of the store go.
  struct Target {
    std::string channel;
    bool is_merged = false;  // It shares the channel with the other replicas.
    bool is_served = true;
  };

  bool IsRequested(const std::string& name) const {
    return std::ranges::find(options_.channels, name) != options_.channels.end();
  }

  Status WriteLocked(const std::string& channel, const FoundMessage& message) {
    ++summary_.unreadable;
    if (message.is_right) ++summary_.locked;
    const char* why = !message.is_right   ? "its checksum is wrong, and no key opens its payload"
                      : options_.has_keys ? "it is sealed, and no given key opens it"
                                          : "it is sealed, and no key was given";
    return sink_.Write(Unreadable{channel, message.sequence, message.timestamp_ns, message.file,
                                  message.offset, why});
  }

  const ExportOptions& options_;
  Sink& sink_;
  std::map<std::string, Target> targets_;  // By StreamInfo::name.
  ExportSummary summary_;
};

}  // namespace

Result<std::vector<std::string>> ChannelNames(stores::Store& store) {
  ATREST_ASSIGN(const auto streams, store.ListStreams());
  std::vector<std::string> names;
  std::set<std::string> known;
  for (const stores::StreamInfo& stream : streams) {
    for (const std::string& name : {stream.replica_of, stream.name}) {
      if (!name.empty() && known.insert(name).second) names.push_back(name);
    }
  }
  return names;
}

Result<ExportSummary> Export(stores::Store& store, const ExportOptions& options, Sink& sink) {
  return Exporter(options, sink).Run(store);
}

}  // namespace atrest::exporting
