// Appends many small pieces to Bytes as one. They gather on the stack, since a vector's insert
// costs several times what it takes to copy a few bytes.
// Ownership: borrows the Bytes, which have all pieces after Flush, or when this ends.
// Threads: none shared.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "reference/base/bytes.h"

namespace atrest {

class Appender {
 public:
  static constexpr size_t kGatheredMax = 512;

  explicit Appender(Bytes& to) : to_(to) {}
  ~Appender() { Flush(); }
  Appender(const Appender&) = delete;
  Appender& operator=(const Appender&) = delete;

  void Put(ByteView bytes) {
    if (bytes.size() > kGatheredMax - used_) return PutLarge(bytes);
    if (!bytes.empty()) std::memcpy(gathered_.data() + used_, bytes.data(), bytes.size());
    used_ += bytes.size();
  }
  void Put(std::string_view text) { Put(AsBytes(text)); }
  void PutDecimal(uint64_t number);

  // WRITE gets a place for MOST bytes, and returns the end of what it has put there.
  template <size_t Most, typename Write>
  void PutAtMost(Write write) {
    static_assert(Most <= kGatheredMax);
    if (Most > kGatheredMax - used_) Flush();
    used_ = static_cast<size_t>(write(gathered_.data() + used_) - gathered_.data());
  }

  void Flush() {
    if (used_ > 0) Append(to_, {gathered_.data(), used_});
    used_ = 0;
  }
  // Of the Bytes, once they have all pieces.
  size_t size() const { return to_.size() + used_; }

 private:
  void PutLarge(ByteView bytes);

  Bytes& to_;
  size_t used_ = 0;
  std::array<uint8_t, kGatheredMax> gathered_;
};

}  // namespace atrest
