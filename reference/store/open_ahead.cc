#include "reference/store/open_ahead.h"

#include <algorithm>
#include <utility>

#include "reference/crypto/envelope.h"

namespace atrest::store {
namespace {

// Of a run: its plaintexts are to be in the processor's cache still when they are sent. It takes
// more to have a few of the largest.
constexpr size_t kRunBytesMax = 128 << 10;
constexpr size_t kLargestInRun = 4;
constexpr size_t kRuns = 2;

std::vector<ByteView> PayloadsOf(const std::vector<MessagePtr>& messages) {
  std::vector<ByteView> payloads;
  payloads.reserve(messages.size());
  for (const MessagePtr& message : messages) payloads.push_back(message->payload());
  return payloads;
}

}  // namespace

OpenAhead::Run::Run(env::Helper& helper, const Reader& reader, std::vector<MessagePtr> messages)
    : sealed(std::move(messages)),
      opening(helper, reader.ciphers, PayloadsOf(sealed), 0,
              [this](size_t i, crypto::KeyedCiphers& ciphers, Bytes memory) {
                auto opened = crypto::OpenWith(ciphers, sealed[i]->payload(), std::move(memory));
                return opened.ok() ? std::optional(std::move(opened).value()) : std::nullopt;
              }) {}

std::optional<Bytes> OpenAhead::PlaintextOf(Reader& reader, uint64_t sequence,
                                            const MessagePtr& sealed) {
  if (sealed == nullptr) return std::nullopt;
  const size_t size = sealed->payload().size();
  if (std::exchange(reader.last, sequence) + 1 != sequence) reader.in_order = reader.looked_to = 0;
  const size_t run_max = std::max(kRunBytesMax, kLargestInRun * size);
  reader.in_order = std::min(reader.in_order + size, kRuns * run_max);

  Run* const run = runs_.empty() ? nullptr : &runs_.front();
  const bool is_served = run != nullptr && run->sealed[run->opening.taken()] == sealed;
  const bool is_due = is_served
                          ? runs_.size() < kRuns && run->opening.taken() == 0
                          : sequence + 1 >= reader.looked_to && size >= CipherRun::kPayloadBytesMin;
  if (is_due && reader.in_order >= kRuns * CipherRun::kBytesMin && helper_.has_processor()) {
    if (!is_served) reader.looked_to = sequence + 1;
    std::vector<MessagePtr> next = WorthOpening(reader);
    if (!next.empty() && !is_served) Clear();
    if (!next.empty()) runs_.emplace_back(helper_, reader, std::move(next));
  }
  if (!is_served) return std::nullopt;
  std::optional<Bytes> plaintext = run->opening.TakeNext();
  if (run->opening.is_over()) runs_.pop_front();
  return plaintext;
}

// From where READER has looked to; none where they are too few.
std::vector<MessagePtr> OpenAhead::WorthOpening(Reader& reader) {
  std::vector<MessagePtr> run;
  const size_t most = reader.in_order / kRuns;
  size_t bytes = 0;
  for (; bytes < most && run.size() < most / CipherRun::kPayloadBytesMin; ++reader.looked_to) {
    MessagePtr next = reader.below.Cached(reader.looked_to);
    if (next == nullptr) break;
    bytes += next->payload().size();
    run.push_back(std::move(next));
  }
  if (!CipherRun::Pays(run.size(), bytes)) run.clear();
  return run;
}

}  // namespace atrest::store
