#include "harness/tools/audit/raftlog/fragments.h"

#include <algorithm>

#include "harness/stores/encode.h"
#include "harness/tools/audit/stan/plaintext.h"
#include "reference/base/utf8.h"

namespace atrest::audit::raftlog {
namespace {

constexpr size_t kEnvelopeHeadBytes = 1 + stores::kNonceBytes;
constexpr size_t kEnvelopeTagBytes = stores::kOverheadBytes - kEnvelopeHeadBytes;
// Bytes that cannot be verified must at least have no text of this length.
constexpr size_t kShortTextBytes = 12;
constexpr size_t kSeriesMax = 4096;
constexpr size_t kSeriesTriedMax = 3;
constexpr size_t kLostBytesMin = 1 << 20;
constexpr uint64_t kKeystreamBudgetMin = 256 << 20;
constexpr size_t kOperationVarintBytesMax = 9;

// A publish operation ends with the timestamp of its last message and, from 0.17.0 on, the ID of
// the channel.
constexpr uint8_t kChannelIdTag = 0x50;
constexpr size_t kPublishEndBytesMin = stan::kTimestampFieldBytes + 2;
constexpr size_t kPublishEndBytesMax = kPublishEndBytesMin + 4;
// A wrong keystream yields a bare timestamp far more often, so more text must come with that.
constexpr size_t kTextWithoutIdBytesMin = kPublishEndBytesMin + 16;

size_t VarintSizeAt(ByteView bytes, size_t at) {
  for (size_t size = 1; size <= kOperationVarintBytesMax && at + size <= bytes.size(); ++size) {
    if (bytes[at + size - 1] < 0x80) return size;
  }
  return 0;
}

// Returns the size of those fields, or 0 if BYTES do not end with them.
size_t PublishEndSize(ByteView bytes) {
  for (size_t size = kPublishEndBytesMin; size <= std::min(kPublishEndBytesMax, bytes.size());
       ++size) {
    const ByteView end = bytes.last(size);
    constexpr size_t kIdOffset = stan::kTimestampFieldBytes + 1;
    if (end[kIdOffset - 1] == kChannelIdTag && stan::LeadingTimestamp(end) != 0 &&
        kIdOffset + VarintSizeAt(end, kIdOffset) == size)
      return size;
  }
  const bool has_time = bytes.size() >= stan::kTimestampFieldBytes &&
                        stan::LeadingTimestamp(bytes.last(stan::kTimestampFieldBytes)) != 0;
  return has_time ? stan::kTimestampFieldBytes : 0;
}

// Whether BYTES consist of UTF-8 text, zeros, and the tags of a publish operation with their
// varints. Each random byte passes with a probability of less than one half.
bool IsTextWithFields(ByteView bytes) {
  constexpr std::string_view kTags = "\x08\x0A\x12\x1A\x22\x28\x50";
  // Some tags are also letters, so both readings are followed. Bit N says that an item can begin N
  // bytes ahead. The bytes may begin inside a varint or a character.
  uint32_t starts = 1U | 1U << VarintSizeAt(bytes, 0);
  for (size_t at = 0; at < 3 && at < bytes.size() && bytes[at] >= 0x80; ++at) starts |= 2U << at;
  for (size_t at = 0; at < bytes.size() && starts != 0; ++at, starts >>= 1) {
    if ((starts & 1) == 0) continue;
    const uint8_t byte = bytes[at];
    if (byte == 0 || stan::IsTextByte(byte)) starts |= 2;
    if (byte >= 0x80) starts |= 1U << Utf8Length(AsText(bytes.subspan(at)));
    if (kTags.contains(static_cast<char>(byte))) starts |= 2U << VarintSizeAt(bytes, at + 1);
  }
  return (starts & 1) != 0;
}

Bytes XorWithEndOf(ByteView keystream, ByteView bytes) {
  Bytes result(bytes.size());
  std::ranges::transform(bytes, keystream.last(bytes.size()), result.begin(),
                         std::bit_xor<uint8_t>());
  return result;
}

// A quick test of the tags, which rejects nearly all offsets. Both pointers are ends.
bool MayEndLikePublish(const uint8_t* keystream, const uint8_t* ciphertext, size_t size) {
  constexpr uint8_t kTimestampFieldTag = 0x28;
  for (size_t back = stan::kTimestampFieldBytes; back <= size; ++back) {
    const size_t id = back - stan::kTimestampFieldBytes;
    if ((*(keystream - back) ^ *(ciphertext - back)) == kTimestampFieldTag &&
        (id == 0 || (*(keystream - id) ^ *(ciphertext - id)) == kChannelIdTag))
      return true;
  }
  return false;
}

}  // namespace

Fragments::Fragments(stan::RecordAudit& audit, stan::MessageLookup& messages, uint64_t file_size)
    : audit_(audit), messages_(messages), keystream_budget_(kKeystreamBudgetMin + 4 * file_size) {}

void Fragments::NoteIntact(const stores::RaftEntry& entry, const stores::NamedKey* key) {
  if (pending_.empty()) return;
  const ByteView data = entry.data;
  const auto cipher = static_cast<stores::Cipher>(data[0]);
  for (auto [at, end] = pending_.equal_range(entry.index); at != end;) {
    const ByteView fragment = at->second;
    if (!AsText(data).ends_with(AsText(fragment))) {
      ++at;
      continue;
    }
    if (key != nullptr) {
      audit_.AddDecrypted(*key, cipher, {fragment.size()});
    } else {
      audit_.tally().Add(stan::kNames, {fragment.size()});
    }
    at = pending_.erase(at);
  }
  if (key == nullptr || series_.size() == kSeriesMax) return;
  largest_entry_ = std::max(largest_entry_, data.size());
  const Series series{key, cipher, LoadLe32(&data[1]), entry.index - LoadBe64(&data[5])};
  Indexes& indexes = series_.try_emplace(series, Indexes{entry.index, entry.index}).first->second;
  indexes = {std::min(indexes.first, entry.index), std::max(indexes.last, entry.index)};
}

std::vector<Fragments::Series> Fragments::SeriesNear(uint64_t index) const {
  std::multimap<uint64_t, Series> by_distance;
  for (const auto& [series, indexes] : series_) {
    const uint64_t nearest = std::clamp(index, indexes.first, indexes.last);
    by_distance.emplace(std::max(index, nearest) - std::min(index, nearest), series);
    if (by_distance.size() > kSeriesTriedMax) by_distance.erase(std::prev(by_distance.end()));
  }
  std::vector<Series> near;
  near.reserve(by_distance.size());
  for (const auto& [distance, series] : by_distance) near.push_back(series);
  return near;
}

bool Fragments::HasValidTag(const Series& series, uint64_t index, ByteView fragment) {
  Bytes head = {static_cast<uint8_t>(series.cipher)};
  Append(head, stores::Nonce(series.prefix, index - series.lag));
  for (size_t lost = 1; lost <= head.size(); ++lost) {
    if (!AsText(fragment).starts_with(AsText(head).substr(lost))) continue;
    Bytes envelope = ToBytes(AsText(head).substr(0, lost));
    Append(envelope, fragment);
    if (audit_.TryKeys("", envelope) == series.key) return true;
  }
  return false;
}

// REQUIRES: PLAINTEXT ends like a publish operation.
bool Fragments::EqualsStoredMessages(ByteView plaintext) {
  constexpr size_t kBatchHeadBytesMax = 5;  // A tag and a length.
  const ByteView end = plaintext.last(PublishEndSize(plaintext));
  for (stan::MessageLookup::Place place : messages_.Find(stan::LeadingTimestamp(end))) {
    ByteView rest = plaintext.first(plaintext.size() - end.size() + stan::kTimestampFieldBytes);
    for (; const auto message = messages_.Read(place); --place.sequence) {
      Bytes expected;
      stores::AppendBytesField(expected, 1, *message);
      const size_t size = std::min(expected.size(), rest.size());
      if (!Equal(ByteView(expected).last(size), rest.last(size))) break;
      rest = rest.first(rest.size() - size);
      if (rest.size() <= kBatchHeadBytesMax) return true;
    }
  }
  return false;
}

bool Fragments::DecryptsToMessages(const Series& series, uint64_t index, ByteView fragment) {
  if (fragment.size() < kEnvelopeTagBytes + kPublishEndBytesMin ||
      stan::HasTextRun(fragment.last(kEnvelopeTagBytes), kShortTextBytes))
    return false;
  const ByteView ciphertext = fragment.first(fragment.size() - kEnvelopeTagBytes);
  const ByteView last = ciphertext.last(std::min(ciphertext.size(), kPublishEndBytesMax));
  const auto key = stores::Derive(stores::Derivation::kPlain, AsText(series.key->key.view()), "");
  const size_t limit = ciphertext.size() + std::max(kLostBytesMin, 2 * largest_entry_);
  // The length of the entry is unknown, so ever longer keystreams are tried.
  for (size_t end = ciphertext.size(); end < limit && 2 * end <= keystream_budget_;) {
    const Bytes zeros(2 * end);
    keystream_budget_ -= zeros.size();
    const Bytes encrypted =
        stores::Sealed(series.cipher, key, stores::Nonce(series.prefix, index - series.lag), zeros);
    const ByteView keystream = ByteView(encrypted).subspan(kEnvelopeHeadBytes, zeros.size());
    for (; end < keystream.size(); ++end) {
      if (!MayEndLikePublish(keystream.data() + end, last.data() + last.size(), last.size()) ||
          PublishEndSize(XorWithEndOf(keystream.first(end), last)) == 0)
        continue;
      const Bytes plaintext = XorWithEndOf(keystream.first(end), ciphertext);
      const bool is_long_enough = PublishEndSize(plaintext) >= kPublishEndBytesMin ||
                                  plaintext.size() >= kTextWithoutIdBytesMin;
      if ((is_long_enough && IsTextWithFields(plaintext)) || EqualsStoredMessages(plaintext))
        return true;
    }
  }
  return false;
}

bool Fragments::AddIfProved(uint64_t index, ByteView fragment) {
  for (const Series& series : SeriesNear(index)) {
    if (!HasValidTag(series, index, fragment) && !DecryptsToMessages(series, index, fragment))
      continue;
    audit_.AddDecrypted(*series.key, series.cipher, {fragment.size()});
    return true;
  }
  return false;
}

void Fragments::Finish(const Cause& unproved) {
  for (const auto& [index, fragment] : pending_) {
    const size_t end = PublishEndSize(fragment);
    // The end of a ciphertext can look like a bare timestamp by chance.
    if (end == stan::kTimestampFieldBytes && AddIfProved(index, fragment)) continue;
    if (end > 0 && end < fragment.size()) {
      audit_.tally().Add(*audit_.causes().plaintext, {fragment.size(), 1});
    } else if (fragment.size() <= kEnvelopeTagBytes + kPublishEndBytesMin &&
               !stan::HasTextRun(fragment, kShortTextBytes)) {
      audit_.tally().Add(stan::kLogEntryEnd, {fragment.size()});
    } else if (!AddIfProved(index, fragment)) {
      audit_.AddUnframed(fragment, unproved);
    }
  }
}

}  // namespace atrest::audit::raftlog
