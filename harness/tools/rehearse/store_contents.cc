#include "harness/tools/rehearse/store_contents.h"

#include <algorithm>
#include <functional>
#include <tuple>

#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

class ContentsCollector : public stores::MessageVisitor {
 public:
  explicit ContentsCollector(const ContentsOptions& options) : options_(options) {}

  // NAME is the name of the stream within the store.
  void Register(const std::string& name, Stream& stream) { streams_[name] = &stream; }
  Stream& StreamNamed(const std::string& name) { return *streams_.at(name); }

  Status See(const stores::FoundMessage& found) override {
    if (found.kind != stores::FoundKind::kMessage || found.is_deleted) return Status();
    options_.on_message(found);
    Stream& stream = StreamNamed(found.stream);
    // Of several records with one sequence in a slice, the one that was written last counts.
    const auto identity = std::tuple(&stream, found.slice, found.sequence);
    const bool is_salvage = options_.mode == stores::ReadMode::kSalvage;
    if (is_salvage && identity == last_identity_ && found.offset < last_offset_) return Status();
    last_identity_ = identity;
    last_offset_ = found.offset;

    Message& message = stream.messages.emplace_back();
    message.sequence = found.sequence;
    message.ends_ns = found.expires_ns;
    message.is_known = !found.is_locked();
    if (message.is_known) {
      const std::string_view subject = found.subject;
      message.sum = SumOf(options_.compares_subjects ? subject : std::string_view(),
                          AsText(found.header), AsText(found.payload));
    }
    if (!found.ciphertext.empty()) message.sealed_sum = SumOf("", "", AsText(found.ciphertext));
    return Status();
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

 private:
  const ContentsOptions& options_;
  std::map<std::string, Stream*> streams_;
  std::tuple<Stream*, uint64_t, uint64_t> last_identity_;
  uint64_t last_offset_ = 0;
};

}  // namespace

uint64_t SumOf(std::string_view subject, std::string_view header, std::string_view payload) {
  constexpr uint64_t kFactor = 0x9e3779b97f4a7c15;
  const std::hash<std::string_view> hash;
  uint64_t sum = payload.size();
  for (const std::string_view part : {subject, header, payload})
    sum = (sum ^ hash(part)) * kFactor + (sum >> 29);
  return sum;
}

void Sort(std::vector<Message>& messages) {
  std::ranges::stable_sort(messages, {}, &Message::sequence);
  size_t kept = 0;
  for (size_t i = 0; i < messages.size(); ++i) {
    const bool is_last =
        i + 1 == messages.size() || messages[i + 1].sequence != messages[i].sequence;
    if (is_last) messages[kept++] = messages[i];
  }
  messages.resize(kept);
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
  for (const stores::StreamInfo& stream : streams) Sort(contents[stream.served_as].messages);
  ATREST_ASSIGN(const stores::ConsumerList list, store.ListConsumers());
  for (const stores::Consumer& consumer : list.consumers)
    AddConsumer(consumer, collector.StreamNamed(consumer.stream));
  for (const stores::Unread& damage : list.damage) ATREST_TRY(collector.See(damage));
  return Status();
}

void AddConsumer(const stores::Consumer& consumer, Stream& stream) {
  Consumer& known = stream.consumers[consumer.id];
  if (known.is_known && consumer.last_sent <= known.delivered) return;
  known = {consumer.has_position, consumer.ack_floor, consumer.last_sent,
           consumer.unacknowledged.size(), consumer.is_temporary};
}

}  // namespace atrest::rehearse
