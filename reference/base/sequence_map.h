// A map whose keys are sequence numbers, which mostly come and go in runs. Neighbours share a page,
// so that few changes allocate or rebalance anything. No order of keys makes a call cost more than
// one of std::map.
// Threads: a value.
#pragma once

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

namespace atrest {

template <typename T>
class SequenceMap {
 public:
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  // Null if it is not there. Valid until SEQUENCE is erased.
  T* Find(uint64_t sequence) {
    const auto page = PageOf(sequence);
    if (page == pages_.end() || !page->second.has[sequence % kPageSize]) return nullptr;
    return &page->second.values[sequence % kPageSize];
  }

  // Adds T() if it is not there.
  T& operator[](uint64_t sequence) {
    const auto found = PageOf(sequence);
    Page& page = found != pages_.end() ? found->second : pages_[sequence / kPageSize];
    if (!page.has[sequence % kPageSize]) ++size_;
    page.has[sequence % kPageSize] = true;
    return page.values[sequence % kPageSize];
  }

  // False if it was not there.
  bool Erase(uint64_t sequence) {
    const auto page = PageOf(sequence);
    if (page == pages_.end() || !page->second.has[sequence % kPageSize]) return false;
    page->second.has[sequence % kPageSize] = false;
    page->second.values[sequence % kPageSize] = T();
    if (page->second.has.none()) pages_.erase(page);
    --size_;
    return true;
  }

  // A copy, in ascending order.
  std::vector<std::pair<uint64_t, T>> Entries() const {
    std::vector<std::pair<uint64_t, T>> entries;
    entries.reserve(size_);
    for (const auto& [number, page] : pages_) {
      for (size_t i = 0; i < kPageSize; ++i) {
        if (page.has[i]) entries.emplace_back(number * kPageSize + i, page.values[i]);
      }
    }
    return entries;
  }

 private:
  static constexpr size_t kPageSize = 32;
  struct Page {
    std::bitset<kPageSize> has;
    std::array<T, kPageSize> values{};
  };

  // Sequences mostly go at the front and come at the back.
  auto PageOf(uint64_t sequence) {
    const uint64_t number = sequence / kPageSize;
    if (pages_.empty() || pages_.begin()->first == number) return pages_.begin();
    const auto last = std::prev(pages_.end());
    return last->first == number ? last : pages_.find(number);
  }

  std::map<uint64_t, Page> pages_;  // by sequence / kPageSize; none is empty
  size_t size_ = 0;
};

}  // namespace atrest
