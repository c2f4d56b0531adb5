#include "harness/tools/audit/stan/nonces.h"

#include <algorithm>
#include <tuple>

namespace atrest::audit::stan {
namespace {

constexpr size_t kPrefixesPerFileMax = 1024;
constexpr uint64_t kUsesPerRound = 2 << 20;

uint64_t PrefixOf(ByteView envelope) {
  return uint64_t{envelope[0]} << 32 | LoadLe32(envelope.data() + 1);
}
uint64_t CounterOf(ByteView envelope) { return LoadBe64(envelope.data() + 5); }

}  // namespace

struct NonceLog::Round {
  struct Use {
    uint64_t series;
    uint64_t counter;
    const stores::NamedKey* key;  // All keys are elements of one array.
    uint64_t tag;
    size_t file;

    auto nonce() const { return std::tie(series, counter, key); }
    auto operator<=>(const Use&) const = default;
  };

  bool Includes(ByteView envelope) const {
    constexpr uint64_t kGoldenRatio = 0x9E3779B97F4A7C15;
    return ((PrefixOf(envelope) + CounterOf(envelope)) * kGoldenRatio >> 32) % count == number;
  }

  uint64_t count = 0;
  uint64_t number = 0;
  size_t file = 0;
  std::vector<Use> uses = {};
};

void NonceLog::Add(uint64_t scope, const stores::NamedKey* key, ByteView envelope) {
  const uint64_t series = scope ^ PrefixOf(envelope);
  const uint64_t counter = CounterOf(envelope);
  if (is_rereading()) {
    // Only millions of uses of one nonce can exceed this limit.
    if (key != nullptr && round_->uses.size() < 2 * kUsesPerRound)
      round_->uses.push_back(
          {series, counter, key, LoadLe64(envelope.last(8).data()), round_->file});
    return;
  }
  only_key_ = count_++ == 0 || (key == only_key_ && scope == only_scope_) ? key : nullptr;
  only_scope_ = scope;
  if (key == nullptr || has_too_many_prefixes_) return;
  const auto [found, is_new] = ranges_.try_emplace(series, Range{counter, counter});
  Range& range = found->second;
  range = {std::min(range.first, counter), std::max(range.last, counter),
           is_new || (range.is_ascending && counter > range.last)};
  has_too_many_prefixes_ = ranges_.size() > kPrefixesPerFileMax;
  if (has_too_many_prefixes_) ranges_.clear();
}

bool NonceLog::TakeWithoutDecrypting(ByteView envelope) {
  if (!is_rereading()) return false;
  if (!round_->Includes(envelope)) return true;
  if (only_key_ != nullptr) Add(only_scope_, only_key_, envelope);
  return only_key_ != nullptr;
}

std::vector<size_t> NonceLog::FindSuspects(const std::vector<NonceLog>& logs) {
  std::vector<bool> is_suspect(logs.size(),
                               std::ranges::any_of(logs, &NonceLog::has_too_many_prefixes_));
  struct FileRange {
    uint64_t series;
    uint64_t first;
    uint64_t last;
    size_t file;

    auto operator<=>(const FileRange&) const = default;
  };
  std::vector<FileRange> ranges;
  for (size_t file = 0; file < logs.size(); ++file) {
    for (const auto& [series, range] : logs[file].ranges_) {
      ranges.push_back({series, range.first, range.last, file});
      if (!range.is_ascending) is_suspect[file] = true;
    }
  }
  std::ranges::sort(ranges);
  const FileRange* furthest = nullptr;
  for (const FileRange& range : ranges) {
    const bool overlaps =
        furthest != nullptr && furthest->series == range.series && range.first <= furthest->last;
    if (overlaps) is_suspect[range.file] = is_suspect[furthest->file] = true;
    if (!overlaps || range.last > furthest->last) furthest = &range;
  }
  std::vector<size_t> suspects;
  for (size_t file = 0; file < logs.size(); ++file) {
    if (is_suspect[file] && logs[file].count_ > 0) suspects.push_back(file);
  }
  return suspects;
}

std::vector<uint64_t> NonceLog::CountReuse(std::vector<NonceLog>& logs,
                                           const std::function<void(size_t)>& reread) {
  const std::vector<size_t> suspects = FindSuspects(logs);
  uint64_t uses = 0;
  for (const size_t file : suspects) uses += logs[file].count_;
  std::vector<uint64_t> repeated(logs.size());
  Round round{(uses + kUsesPerRound - 1) / kUsesPerRound};
  round.uses.reserve(std::min(uses, 2 * kUsesPerRound));
  for (; round.number < round.count; ++round.number) {
    round.uses.clear();
    for (const size_t file : suspects) {
      round.file = file;
      logs[file].round_ = &round;
      reread(file);
      logs[file].round_ = nullptr;
    }
    std::ranges::sort(round.uses);
    for (size_t i = 1; i < round.uses.size(); ++i) {
      const Round::Use& before = round.uses[i - 1];
      const Round::Use& use = round.uses[i];
      if (before.nonce() == use.nonce() && before.tag != use.tag) ++repeated[use.file];
    }
  }
  return repeated;
}

}  // namespace atrest::audit::stan
