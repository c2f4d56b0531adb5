// The publishes that wait for their batch, in order. The texts of all lie in one buffer, which is
// kept; a payload has memory of its own, which goes on into the store.
// Ownership: copies what it is given. Views are valid until the next Push, DropFront or Clear.
// Threads: one. Nothing can fail; the bound is the caller's.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/stan/bus.h"
#include "reference/wire/stan_protocol.h"

namespace atrest::stan {

class PublishQueue {
 public:
  // kChannel and kReply are fields of the message; kNatsSubject and kAckInbox say how it came.
  enum Text : size_t { kClientId, kGuid, kChannel, kReply, kNatsSubject, kAckInbox, kTexts };

  // MESSAGE is what INCOMING holds.
  void Push(const wire::StanPubMsgView& message, const Incoming& incoming);
  void DropFront(size_t count);
  void Clear();

  size_t size() const { return entries_.size(); }
  std::string_view text(size_t index, Text which) const {
    const auto& bounds = entries_[index].bounds;
    return AsText(texts_).substr(bounds[which], bounds[which + 1] - bounds[which]);
  }
  std::optional<Bytes>& data(size_t index) { return entries_[index].data; }
  // False at first; for the caller to set.
  bool& is_stored(size_t index) { return entries_[index].is_stored; }

 private:
  struct Entry {
    std::array<size_t, kTexts + 1> bounds;  // in texts_
    std::optional<Bytes> data;
    bool is_stored = false;
  };

  std::vector<Entry> entries_;
  Bytes texts_;
};

}  // namespace atrest::stan
