#include "reference/stan/publish_queue.h"

#include "reference/base/appender.h"
#include "reference/store/store.h"

namespace atrest::stan {
namespace {

// What is kept of the buffer for the next publishes.
constexpr size_t kKeptTextBytesMax = 16 << 20;

}  // namespace

[[gnu::flatten]] void PublishQueue::Push(const wire::StanPubMsgView& message,
                                         const Incoming& incoming) {
  const std::array<std::string_view, kTexts> texts = {message.client_id, message.guid,
                                                      message.subject,   message.reply,
                                                      incoming.subject,  incoming.reply};
  Entry& entry = entries_.emplace_back();
  Appender appender(texts_);
  entry.bounds[0] = appender.size();
  for (size_t i = 0; i < kTexts; ++i) {
    appender.Put(texts[i]);
    entry.bounds[i + 1] = entry.bounds[i] + texts[i].size();
  }
  if (!message.data) return;
  entry.data.emplace().reserve(message.data->size() + store::kRoomToSeal);
  Append(*entry.data, *message.data);
}

void PublishQueue::DropFront(size_t count) {
  if (count == entries_.size()) return Clear();
  const size_t dropped = entries_[count].bounds[0];
  entries_.erase(entries_.begin(), entries_.begin() + static_cast<ptrdiff_t>(count));
  texts_.erase(texts_.begin(), texts_.begin() + static_cast<ptrdiff_t>(dropped));
  for (Entry& entry : entries_) {
    for (size_t& bound : entry.bounds) bound -= dropped;
  }
}

void PublishQueue::Clear() {
  entries_.clear();
  texts_.clear();
  if (texts_.capacity() > kKeptTextBytesMax) texts_.shrink_to_fit();
}

}  // namespace atrest::stan
