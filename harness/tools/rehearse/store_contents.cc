#include "harness/tools/rehearse/store_contents.h"

#include <tuple>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

class ContentsCollector : public stores::MessageVisitor {
 public:
  explicit ContentsCollector(const ContentsOptions& options) : options_(options) {}

  // NAME is the name of the stream within the store.
  void Register(const std::string& name, Stream& stream) {
    streams_.try_emplace(name, Collected{&stream, MessageListBuilder(spool_)});
  }
  Stream& StreamNamed(const std::string& name) { return *streams_.at(name).stream; }

  Status See(const stores::FoundMessage& found) override {
    if (found.kind != stores::FoundKind::kMessage || found.is_deleted) return Status();
    options_.on_message(found);
    Collected& collected = streams_.at(found.stream);
    // Of several records with one sequence in a slice, the one that was written last counts.
    const auto identity = std::tuple(collected.stream, found.slice, found.sequence);
    const bool is_salvage = options_.mode == stores::ReadMode::kSalvage;
    if (is_salvage && identity == last_identity_ && found.offset < last_offset_) return Status();
    last_identity_ = identity;
    last_offset_ = found.offset;

    Message message{found.sequence, kUnknownDigest, found.expires_ns};
    const std::string_view subject =
        options_.compares_subjects ? found.subject : std::string_view();
    if (!found.is_locked())
      message.digest = DigestOf(subject, AsText(found.header), AsText(found.payload));
    if (!found.ciphertext.empty())
      message.ciphertext_digest = ShortDigest(DigestOf("", "", AsText(found.ciphertext)));
    message.subject_digest = SubjectDigest(subject);
    collected.messages.Add(message);
    return spool_->status();
  }

  Status See(const stores::Unread& unread) override {
    if (unread.is_tolerated) return Status();
    Stream& stream = StreamNamed(unread.stream);
    if (stream.unread++ > 0) return Status();
    const std::string message =
        unread.sequence == 0 ? "" : ", message " + std::to_string(unread.sequence);
    stream.unread_why = unread.file + message + ": " + unread.why;
    return Status();
  }

  // Merges the collected messages into those that the streams had from other replicas.
  Status Finish() {
    for (auto& [name, collected] : streams_) {
      const MessageList earlier = std::move(collected.stream->messages);
      MessageListBuilder all(spool_);
      if (!earlier.empty()) all.Add(earlier);
      all.Add(collected.messages.Finish());
      collected.stream->messages = all.Finish();
      ATREST_TRY(earlier.status());
    }
    return spool_->status();
  }

 private:
  struct Collected {
    Stream* stream;
    MessageListBuilder messages;
  };

  const ContentsOptions& options_;
  std::shared_ptr<Spool> spool_ = std::make_shared<Spool>();
  std::map<std::string, Collected> streams_;
  std::tuple<Stream*, uint64_t, uint64_t> last_identity_;
  uint64_t last_offset_ = 0;
};

}  // namespace

uint64_t CountMessages(const Contents& contents) {
  uint64_t count = 0;
  for (const auto& [name, stream] : contents) count += stream.messages.size();
  return count;
}

Status AddContents(stores::Store& store, const ContentsOptions& options, Contents& contents) {
  ATREST_ASSIGN(const auto streams, store.ListStreams());
  ContentsCollector collector(options);
  stores::ReadRequest request{{}, options.mode};
  for (const stores::StreamInfo& stream : streams) {
    collector.Register(stream.name, contents[stream.served_as]);
    request.streams.insert(stream.name);
  }
  ATREST_TRY(store.ReadMessages(request, collector));
  ATREST_TRY(collector.Finish());
  ATREST_ASSIGN(const stores::ConsumerList list, store.ListConsumers());
  for (const stores::Consumer& consumer : list.consumers)
    AddConsumer(consumer, collector.StreamNamed(consumer.stream));
  for (const stores::Unread& damage : list.damage) ATREST_TRY(collector.See(damage));
  return Status();
}

void AddConsumer(const stores::Consumer& consumer, Stream& stream) {
  Consumer& known = stream.consumers[consumer.id];
  if (known.is_known && consumer.last_sent <= known.delivered) return;
  known.is_known = consumer.has_position;
  known.acknowledged = consumer.ack_floor;
  known.delivered = consumer.last_sent;
  known.pending = consumer.unacknowledged.size();
  known.pending_sequences.assign(consumer.unacknowledged.begin(), consumer.unacknowledged.end());
}

}  // namespace atrest::rehearse
