#include "reference/store/open_ahead.h"

#include <algorithm>

#include "reference/crypto/envelope.h"
#include "reference/env/posix_threads.h"
#include "reference/store/seal_ahead.h"

namespace atrest::store {
namespace {

constexpr size_t kOpenAheadBytesMax = 2 << 20;

bool IsWorthHandingOver(const MessagePtr& message) {
  return message != nullptr && message->payload().size() >= kHelpedPayloadBytesMin;
}

}  // namespace

std::optional<Bytes> OpenAhead::PlaintextOf(uint64_t sequence, const MessagePtr& sealed) {
  if (std::exchange(last_, sequence) + 1 != sequence || !IsWorthHandingOver(sealed)) in_order_ = 0;
  if (!IsWorthHandingOver(sealed)) return std::nullopt;
  if (in_order_ >= kHelpedRunBytesMin && !opened_.Has(sealed)) OpenAll(WorthOpening(sequence));
  in_order_ = std::min(in_order_ + sealed->payload().size(), kOpenAheadBytesMax);
  return opened_.Take(sealed);
}

std::vector<MessagePtr> OpenAhead::WorthOpening(uint64_t sequence) {
  std::vector<MessagePtr> run;
  size_t bytes = 0;
  for (; bytes < in_order_; ++sequence) {
    MessagePtr next = below_.Cached(sequence);
    if (!IsWorthHandingOver(next) || opened_.Has(next)) break;
    bytes += next->payload().size();
    run.push_back(std::move(next));
  }
  const bool pays = run.size() > 1 && bytes >= kHelpedRunBytesMin && bytes <= opened_.room() &&
                    env::Processors() > 1;
  return pays ? run : std::vector<MessagePtr>();
}

void OpenAhead::OpenAll(const std::vector<MessagePtr>& sealed) {
  if (sealed.empty()) return;
  crypto::KeyedCiphers of_caller(key_);
  crypto::KeyedCiphers of_helper(key_);
  std::vector<std::optional<Bytes>> plaintexts(sealed.size());
  env::WorkAhead work(sealed.size(), [&](size_t index, env::WorkAhead::Worker worker) {
    auto& ciphers = worker == env::WorkAhead::Worker::kCaller ? of_caller : of_helper;
    Result<Bytes> opened = crypto::OpenWith(ciphers, sealed[index]->payload());
    if (opened.ok()) plaintexts[index] = std::move(opened).value();
  });
  for (size_t i = 0; i < sealed.size(); ++i) {
    work.Await(i);
    if (!plaintexts[i] || !opened_.Keep(sealed[i], *std::move(plaintexts[i]))) return;
  }
}

}  // namespace atrest::store
