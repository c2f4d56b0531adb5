#include "harness/conformance/oracles/disk/jetstream/keystreams.h"

#include <algorithm>

#include "harness/stores/content_digest.h"

namespace atrest::disktruth {

std::optional<uint64_t> Keystreams::See(const stores::Digest32& id, stores::Source& file) {
  Seen& seen = seen_[id];
  if (by_use_.erase(seen.last_use) > 0) memory_ -= seen.size();
  seen.last_use = ++uses_;
  by_use_[uses_] = id;
  const auto differs = Compare(seen, file);
  memory_ += seen.size();
  MakeRoom();
  return differs;
}

// What stood behind the end of a file that is shorter now was encrypted all the same: it stays.
std::optional<uint64_t> Keystreams::Compare(Seen& seen, stores::Source& file) {
  std::optional<uint64_t> differs;
  const uint64_t size = file.size();
  const ByteView head = file.At(0, static_cast<size_t>(std::min<uint64_t>(size, kPartBytes)));
  const size_t common = std::min(head.size(), seen.head.size());
  const auto same = std::ranges::mismatch(head.first(common), ByteView(seen.head).first(common));
  const auto first = static_cast<size_t>(same.in1 - head.first(common).begin());
  if (first < common) differs = first;
  seen.head.resize(std::max(head.size(), seen.head.size()));
  std::ranges::copy(head, seen.head.begin());
  for (uint64_t at = kPartBytes; size >= at + kPartBytes; at += kPartBytes) {
    const size_t part = static_cast<size_t>(at / kPartBytes) - 1;
    const uint64_t digest = ContentDigest(file.At(at, kPartBytes));
    if (part == seen.parts.size()) seen.parts.push_back(digest);
    if (seen.parts[part] != digest && !differs) differs = at;
    seen.parts[part] = digest;
  }
  return differs;
}

void Keystreams::MakeRoom() {
  while (memory_ > memory_max_ && seen_.size() > 1) {
    const auto oldest = seen_.find(by_use_.begin()->second);
    memory_ -= oldest->second.size();
    seen_.erase(oldest);
    by_use_.erase(by_use_.begin());
  }
}

}  // namespace atrest::disktruth
