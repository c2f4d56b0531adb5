#include "reference/store/fresh_messages.h"

#include <utility>

namespace atrest::store {
namespace {

size_t RoomFor(const Bytes& plaintext) { return sizeof(Message) + plaintext.size(); }

}  // namespace

bool FreshMessages::Keep(MessagePtr sealed, Bytes plaintext) {
  const size_t room = RoomFor(plaintext);
  if (room > kBytesMax - bytes_) return false;
  const uint64_t sequence = sealed->sequence;
  const auto place = plaintexts_.try_emplace(plaintexts_.end(), {sequence, std::move(sealed)});
  place->second = std::move(plaintext);
  bytes_ += room;
  return true;
}

std::optional<Bytes> FreshMessages::Take(const MessagePtr& sealed) {
  if (sealed == nullptr) return std::nullopt;
  auto found = plaintexts_.extract({sealed->sequence, sealed});
  if (found.empty()) return std::nullopt;
  bytes_ -= RoomFor(found.mapped());
  return std::move(found.mapped());
}

void FreshMessages::Clear() {
  plaintexts_.clear();
  bytes_ = 0;
}

}  // namespace atrest::store
