#include "harness/stores/jetstream/sequences.h"

#include <algorithm>

namespace atrest::stores::jetstream {
namespace {

constexpr uint64_t kWordBits = 64;

uint64_t BaseOf(uint64_t sequence) { return sequence - sequence % kWordBits; }

}  // namespace

Sequences Sequences::Of(std::vector<uint64_t> sequences) {
  std::ranges::sort(sequences);
  Sequences set;
  for (const uint64_t sequence : sequences) set.Add(sequence);
  return set;
}

Sequences Sequences::UnionOf(const std::vector<const Sequences*>& sets) {
  std::vector<Word> words;
  for (const Sequences* set : sets)
    words.insert(words.end(), set->words_.begin(), set->words_.end());
  std::ranges::sort(words, {}, &Word::base);
  Sequences all;
  for (const Word& word : words) all.AddWord(word);
  return all;
}

void Sequences::AddWord(const Word& word) {
  if (!words_.empty() && words_.back().base == word.base) {
    words_.back().bits |= word.bits;
  } else if (word.bits != 0) {
    words_.push_back(word);
  }
}

void Sequences::Add(uint64_t sequence) {
  AddWord({BaseOf(sequence), uint64_t{1} << sequence % kWordBits});
}

uint64_t Sequences::size() const {
  uint64_t size = 0;
  for (const Word& word : words_) size += static_cast<uint64_t>(std::popcount(word.bits));
  return size;
}

uint64_t Sequences::first() const {
  if (empty()) return 0;
  return words_.front().base + static_cast<uint64_t>(std::countr_zero(words_.front().bits));
}

uint64_t Sequences::last() const {
  if (empty()) return 0;
  return words_.back().base + (kWordBits - 1) -
         static_cast<uint64_t>(std::countl_zero(words_.back().bits));
}

uint64_t Sequences::BitsAt(uint64_t base) const {
  if (empty() || base < words_.front().base) return 0;
  // In a dense set, the position of a word follows from its base.
  const uint64_t guess = (base - words_.front().base) / kWordBits;
  if (guess < words_.size() && words_[guess].base == base) return words_[guess].bits;
  const auto found = std::ranges::lower_bound(words_, base, {}, &Word::base);
  return found != words_.end() && found->base == base ? found->bits : 0;
}

bool Sequences::Contains(uint64_t sequence) const {
  return (BitsAt(BaseOf(sequence)) >> sequence % kWordBits & 1) != 0;
}

Sequences Sequences::Within(const SequenceRange& range) const {
  Sequences part;
  auto at = std::ranges::lower_bound(words_, BaseOf(range.first), {}, &Word::base);
  for (; at != words_.end() && at->base <= range.last; ++at) {
    Word word = *at;
    if (range.first > word.base) word.bits &= UINT64_MAX << (range.first - word.base);
    if (range.last - word.base < kWordBits)
      word.bits &= UINT64_MAX >> (kWordBits - 1 - (range.last - word.base));
    part.AddWord(word);
  }
  return part;
}

Sequences Sequences::Without(const Sequences& other) const {
  Sequences rest;
  for (const Word& word : words_) rest.AddWord({word.base, word.bits & ~other.BitsAt(word.base)});
  return rest;
}

std::vector<SequenceRange> Sequences::Ranges() const {
  std::vector<SequenceRange> ranges;
  ForEach([&](uint64_t sequence) {
    if (ranges.empty() || ranges.back().last + 1 != sequence)
      ranges.push_back({sequence, sequence});
    ranges.back().last = sequence;
  });
  return ranges;
}

}  // namespace atrest::stores::jetstream
