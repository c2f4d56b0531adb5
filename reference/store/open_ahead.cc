#include "reference/store/open_ahead.h"

#include <algorithm>
#include <utility>

#include "reference/crypto/envelope.h"

namespace atrest::store {
namespace {

// Of a run: its plaintexts are to be in the processor's cache still when they are sent. It takes
// more to have a few of the largest.
constexpr size_t kRunCostMax = 192 << 10;
constexpr size_t kLargestInRun = 4;
constexpr size_t kRuns = 2;

std::vector<ByteView> PayloadsOf(const std::vector<MessagePtr>& messages) {
  std::vector<ByteView> payloads;
  payloads.reserve(messages.size());
  for (const MessagePtr& message : messages) payloads.push_back(message->payload());
  return payloads;
}

void CountRead(OpenAhead::Reader& reader, uint64_t sequence, ByteView payload) {
  if (std::exchange(reader.last, sequence) + 1 != sequence) reader.in_order = reader.looked_to = 0;
  const size_t cost = CipherRun::CostOf(payload);
  const size_t run_max = std::max(kRunCostMax, kLargestInRun * cost);
  reader.in_order = std::min(reader.in_order + cost, kRuns * run_max);
}

}  // namespace

OpenAhead::Run::Run(env::Helper& helper, const Reader& reader, std::vector<MessagePtr> messages)
    : sealed(std::move(messages)),
      opening(helper, reader.ciphers, PayloadsOf(sealed), 0,
              [](size_t, ByteView payload, crypto::KeyedCiphers& ciphers, Bytes memory) {
                auto opened = crypto::OpenWith(ciphers, payload, std::move(memory));
                return opened.ok() ? std::optional(std::move(opened).value()) : std::nullopt;
              }) {}

std::optional<Bytes> OpenAhead::PlaintextOf(Reader& reader, uint64_t sequence,
                                            const MessagePtr& sealed) {
  if (sealed == nullptr) return std::nullopt;
  CountRead(reader, sequence, sealed->payload());
  if (IsNext(sealed)) return TakeNext(reader);
  if (sequence + 1 >= reader.looked_to) BeginAnew(reader);
  return std::nullopt;
}

bool OpenAhead::IsNext(const MessagePtr& sealed) const {
  return !runs_.empty() && runs_.front().sealed[runs_.front().opening.taken()] == sealed;
}

// Behind what READER has just read, in place of what another reader may have.
void OpenAhead::BeginAnew(Reader& reader) {
  reader.looked_to = reader.last + 1;
  std::vector<MessagePtr> first = WorthOpening(reader);
  if (first.empty()) return;
  Clear();
  runs_.emplace_back(helper_, reader, std::move(first));
}

// With the first message of a run the next run begins.
std::optional<Bytes> OpenAhead::TakeNext(Reader& reader) {
  CipherRun& opening = runs_.front().opening;
  if (runs_.size() < kRuns && opening.taken() == 0) {
    std::vector<MessagePtr> next = WorthOpening(reader);
    if (!next.empty()) runs_.emplace_back(helper_, reader, std::move(next));
  }
  std::optional<Bytes> plaintext = opening.TakeNext();
  if (opening.is_over()) runs_.pop_front();
  return plaintext;
}

// From where READER has looked to; none where they are too few.
std::vector<MessagePtr> OpenAhead::WorthOpening(Reader& reader) const {
  const size_t most = reader.in_order / kRuns;
  if (most < CipherRun::kCostMin || !helper_.has_processor()) return {};
  std::vector<MessagePtr> run;
  size_t cost = 0;
  for (; cost < most; ++reader.looked_to) {
    MessagePtr next = reader.below.Cached(reader.looked_to);
    if (next == nullptr) break;
    cost += CipherRun::CostOf(next->payload());
    run.push_back(std::move(next));
  }
  if (cost < CipherRun::kCostMin) run.clear();
  return run;
}

}  // namespace atrest::store
