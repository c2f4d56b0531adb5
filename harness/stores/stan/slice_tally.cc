#include "harness/stores/stan/slice_tally.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace atrest::inspect {
namespace {

std::pair<uint64_t, uint64_t> BeginOf(const NumberRun& run) { return {run.series, run.first}; }

// 0 is no time.
int64_t Earlier(int64_t a, int64_t b) { return a == 0 || b == 0 ? a + b : std::min(a, b); }

// The union. OVERLAPS gets what a run shares with those before it.
NumberRuns Sweep(NumberRuns runs, NumberRuns& overlaps) {
  std::ranges::sort(runs, {}, BeginOf);
  NumberRuns all;
  for (const NumberRun& run : runs) {
    if (all.empty() || all.back().series != run.series || all.back().last < run.first) {
      AppendRun(all, run);
      continue;
    }
    overlaps.push_back({run.series, run.first, std::min(run.last, all.back().last)});
    all.back().last = std::max(run.last, all.back().last);
  }
  return all;
}

}  // namespace

void AppendRun(NumberRuns& runs, const NumberRun& run) {
  const bool follows = !runs.empty() && runs.back().series == run.series && run.first > 0 &&
                       runs.back().last == run.first - 1;
  if (follows) {
    runs.back().last = run.last;
  } else {
    runs.push_back(run);
  }
}

NumberRuns UnionOf(NumberRuns runs) {
  NumberRuns overlaps;
  return Sweep(std::move(runs), overlaps);
}

NumberRuns OverlapsOf(NumberRuns runs) {
  NumberRuns overlaps;
  Sweep(std::move(runs), overlaps);
  return UnionOf(std::move(overlaps));
}

uint64_t CountOf(const NumberRuns& sorted) {
  uint64_t count = 0;
  for (const NumberRun& run : sorted) count += run.last - run.first + 1;
  return count;
}

NumberRun NonceRun(stores::Cipher cipher, const stores::NonceBytes& nonce) {
  const uint64_t counter = LoadBe64(nonce.data() + 4);
  return {static_cast<uint64_t>(cipher) << 32 | LoadLe32(nonce.data()), counter, counter};
}

bool ContainsFirstOf(const NumberRuns& sorted, const NumberRun& run) {
  const auto behind = std::ranges::upper_bound(sorted, BeginOf(run), {}, BeginOf);
  return behind != sorted.begin() && std::prev(behind)->series == run.series &&
         std::prev(behind)->last >= run.first;
}

bool HasNonceOf(const NumberRuns& sorted, const stores::StoredMessage& message) {
  return message.cipher && ContainsFirstOf(sorted, NonceRun(*message.cipher, message.nonce));
}

NumberRuns DifferenceOf(const NumberRuns& runs, const NumberRuns& removed) {
  NumberRuns left;
  for (NumberRun run : runs) {
    bool has_rest = true;
    auto cut = std::ranges::lower_bound(removed, run.first, {}, &NumberRun::last);
    for (; has_rest && cut != removed.end() && cut->first <= run.last; ++cut) {
      if (cut->first > run.first) left.push_back({0, run.first, cut->first - 1});
      has_rest = cut->last < run.last;
      run.first = cut->last + 1;
    }
    if (has_rest) left.push_back(run);
  }
  return left;
}

void Tally::Add(const stores::StoredMessage& message) {
  ++messages;
  AppendRun(sequences, {0, message.place.sequence, message.place.sequence});
  if (message.index != stores::IndexState::kAgrees) ++unindexed;
  if (message.cipher) {
    ++sealed;
    if (message.inner_layer == stores::InnerLayer::kDecrypted) ++inner_decrypted;
    if (message.inner_layer == stores::InnerLayer::kLocked) ++inner_locked;
    AppendRun(nonces, NonceRun(*message.cipher, message.nonce));
    if (!message.opened_by.empty()) ++opened;
    for (const stores::KeyNumber key : message.opened_by) ++opened_by[key - 1];
  } else if (message.data_size.value_or(0) > 0) {
    ++in_clear;
  }
  if (!message.crc_ok) return;  // its time may be what is damaged
  first_ns = Earlier(first_ns, message.timestamp_ns);
  last_ns = std::max(last_ns, message.timestamp_ns);
}

void Tally::Add(const Tally& next) {
  messages += next.messages;
  sealed += next.sealed;
  opened += next.opened;
  inner_decrypted += next.inner_decrypted;
  inner_locked += next.inner_locked;
  in_clear += next.in_clear;
  unindexed += next.unindexed;
  for (size_t i = 0; i < opened_by.size(); ++i) opened_by[i] += next.opened_by[i];
  first_ns = Earlier(first_ns, next.first_ns);
  last_ns = std::max(last_ns, next.last_ns);
  for (const NumberRun& run : next.sequences) AppendRun(sequences, run);
  for (const NumberRun& run : next.nonces) AppendRun(nonces, run);
}

}  // namespace atrest::inspect
