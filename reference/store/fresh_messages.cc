#include "reference/store/fresh_messages.h"

#include <utility>

namespace atrest::store {
namespace {

size_t RoomFor(const Bytes& plaintext) { return sizeof(Message) + plaintext.size(); }

}  // namespace

// What it replaces, after a channel was emptied, counts until Clear.
bool FreshMessages::Keep(const MessageStore& channel, MessagePtr sealed, Bytes plaintext) {
  const size_t room = RoomFor(plaintext);
  if (room > kBytesMax - bytes_) return false;
  Kept& kept = channels_[&channel][sealed->sequence];
  kept = {std::move(sealed), std::move(plaintext)};
  bytes_ += room;
  return true;
}

std::optional<Bytes> FreshMessages::Take(const MessageStore& channel, const MessagePtr& sealed) {
  const auto found = channels_.find(&channel);
  if (sealed == nullptr || found == channels_.end()) return std::nullopt;
  Kept* const kept = found->second.Find(sealed->sequence);
  if (kept == nullptr || kept->sealed != sealed) return std::nullopt;
  Bytes plaintext = std::move(kept->plaintext);
  found->second.Erase(sealed->sequence);
  bytes_ -= RoomFor(plaintext);
  return plaintext;
}

void FreshMessages::Clear() {
  channels_.clear();
  bytes_ = 0;
}

}  // namespace atrest::store
