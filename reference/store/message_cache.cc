#include "reference/store/message_cache.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace atrest::store {

namespace {

// Readers go in order, through messages that have long left the processor's cache. This fetches the
// payload of NEXT and the message BEHIND it, whose payload the next call needs. Either may be null.
void Prefetch(const Message* next, const Message* behind) {
  constexpr size_t kLine = 64;
  constexpr size_t kBytesMax = 1024;  // from there on the processor sees it by itself
  const auto fetch = [](const void* from, size_t size) {
    for (size_t at = 0; at < size; at += kLine)
      __builtin_prefetch(static_cast<const char*>(from) + at);
  };
  if (behind != nullptr) fetch(behind, sizeof(Message));
  if (next != nullptr) fetch(next->payload().data(), std::min(next->payload().size(), kBytesMax));
}

}  // namespace

int64_t MessageCache::NextExpiry(int64_t since_ns) {
  constexpr int64_t kLatest = std::numeric_limits<int64_t>::max() - kTimeToLiveNs;
  last_expiry_ns_ = std::max(last_expiry_ns_, std::min(since_ns, kLatest) + kTimeToLiveNs);
  return last_expiry_ns_;
}

MessageCache::Entry* MessageCache::Find(uint64_t sequence) {
  if (last_page_ == nullptr || last_page_->first != sequence / kPageSize) {
    const auto page = pages_.find(sequence / kPageSize);
    if (page == pages_.end()) return nullptr;
    last_page_ = &*page;
  }
  return &last_page_->second[sequence % kPageSize];
}

void MessageCache::Add(uint64_t sequence, MessagePtr message, int64_t since_ns) {
  Entry* entry = Find(sequence);
  if (entry == nullptr) entry = &pages_[sequence / kPageSize][sequence % kPageSize];
  *entry = {std::move(message), NextExpiry(since_ns)};
}

MessagePtr MessageCache::Get(uint64_t sequence, int64_t now_ns) {
  Entry* const entry = Find(sequence);
  if (entry == nullptr || entry->message == nullptr) return nullptr;
  entry->expires_ns = NextExpiry(now_ns);
  if (sequence % kPageSize + 2 < kPageSize)
    Prefetch(entry[1].message.get(), entry[2].message.get());
  return entry->message;
}

void MessageCache::Used(uint64_t sequence) {
  Entry* const entry = Find(sequence);
  if (entry == nullptr || entry->message == nullptr) return;
  const size_t bytes = entry->message->payload().size();
  if (bytes < kLargeBytes || std::exchange(entry->is_used, true)) return;
  used_.push_back({sequence, bytes});
  used_bytes_ += bytes;
  for (; used_bytes_ > kUsedBytesMax; used_.pop_front()) {
    used_bytes_ -= used_.front().bytes;
    Entry* const oldest = Find(used_.front().sequence);
    if (oldest != nullptr && oldest->is_used) *oldest = {};
  }
}

void MessageCache::Evict(int64_t now_ns) {
  if (last_expiry_ns_ <= now_ns) return Clear();
  last_page_ = nullptr;
  for (auto page = pages_.begin(); page != pages_.end();) {
    bool has_any = false;
    for (Entry& entry : page->second) {
      if (entry.expires_ns <= now_ns) entry.message = nullptr;
      has_any |= entry.message != nullptr;
    }
    page = has_any ? std::next(page) : pages_.erase(page);
  }
}

void MessageCache::Clear() {
  pages_.clear();
  last_page_ = nullptr;
  last_expiry_ns_ = INT64_MIN;
  used_.clear();
  used_bytes_ = 0;
}

}  // namespace atrest::store
