#include "harness/conformance/oracles/disk/text_search.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "reference/base/check.h"

namespace atrest::disktruth {
namespace {

constexpr unsigned kBitmapBits = 18;
// Whichever way a pattern lies, it contains a whole sample that begins at a multiple of the stride.
constexpr size_t kSampleBytes = 4;
constexpr size_t kStride = TextSearch::kPatternMin - kSampleBytes + 1;
constexpr uint64_t kMultiplier = 0x9E3779B97F4A7C15;
constexpr size_t kSlotsMin = 64;

uint64_t WindowAt(const uint8_t* at) {
  uint64_t window;
  std::memcpy(&window, at, sizeof(window));
  return window;
}

size_t BitOfSampleAt(const uint8_t* at) {
  uint32_t sample;
  static_assert(sizeof(sample) == kSampleBytes);
  std::memcpy(&sample, at, sizeof(sample));
  return sample * kMultiplier >> (64 - kBitmapBits);
}

size_t SlotOf(uint64_t window, size_t slots) { return (window * kMultiplier >> 20) & (slots - 1); }

}  // namespace

TextSearch::TextSearch() : slots_(kSlotsMin), seen_((size_t{1} << kBitmapBits) / 64) {}

void TextSearch::Add(std::string pattern, size_t tag) {
  ATREST_CHECK(pattern.size() >= kPatternMin);
  longest_ = std::max(longest_, pattern.size());
  patterns_.push_back({std::move(pattern), tag});
  if (patterns_.size() * 2 > slots_.size()) Grow();
  const std::string& text = patterns_.back().text;
  for (size_t at = 0; at < kStride; ++at) {
    const size_t bit = BitOfSampleAt(AsBytes(text).data() + at);
    seen_[bit / 64] |= uint64_t{1} << bit % 64;
  }
  Insert(WindowAt(AsBytes(text).data()), static_cast<uint32_t>(patterns_.size()));
}

void TextSearch::Insert(uint64_t window, uint32_t pattern) {
  size_t at = SlotOf(window, slots_.size());
  while (slots_[at].pattern != 0) at = (at + 1) & (slots_.size() - 1);
  slots_[at] = {window, pattern};
}

void TextSearch::Grow() {
  const std::vector<Slot> old = std::exchange(slots_, std::vector<Slot>(slots_.size() * 4));
  for (const Slot& slot : old) {
    if (slot.pattern != 0) Insert(slot.window, slot.pattern);
  }
}

void TextSearch::Find(ByteView bytes, size_t from,
                      const std::function<void(size_t, size_t)>& hit) const {
  if (patterns_.empty() || bytes.size() < kPatternMin) return;
  const size_t last = bytes.size() - kPatternMin;
  for (size_t first = from; first <= last; first += kStride) {
    const size_t sample = first + kStride - 1;
    const size_t bit = BitOfSampleAt(bytes.data() + sample);
    if ((seen_[bit / 64] >> bit % 64 & 1) == 0) continue;
    for (size_t at = first; at <= std::min(sample, last); ++at) FindAt(bytes, at, hit);
  }
}

void TextSearch::FindAt(ByteView bytes, size_t at,
                        const std::function<void(size_t, size_t)>& hit) const {
  const uint64_t window = WindowAt(bytes.data() + at);
  size_t slot = SlotOf(window, slots_.size());
  for (; slots_[slot].pattern != 0; slot = (slot + 1) & (slots_.size() - 1)) {
    if (slots_[slot].window != window) continue;
    const Pattern& pattern = patterns_[slots_[slot].pattern - 1];
    if (AsText(bytes.subspan(at)).starts_with(pattern.text)) hit(pattern.tag, at);
  }
}

}  // namespace atrest::disktruth
