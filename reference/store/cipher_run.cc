#include "reference/store/cipher_run.h"

#include <utility>

namespace atrest::store {
namespace {

// Small payloads are handed over in jobs of so much, lest the threads meet at each.
constexpr size_t kJobBytes = 8 << 10;

}  // namespace

CipherRun::CipherRun(env::Helper& helper, std::shared_ptr<RunCiphers> ciphers,
                     const std::vector<ByteView>& payloads, size_t growth, Work work)
    : ciphers_(std::move(ciphers)), work_(std::move(work)) {
  results_.reserve(payloads.size());
  size_t bytes = 0;
  for (const ByteView payload : payloads) {
    results_.emplace_back(std::in_place)->reserve(payload.size() + growth);
    bytes += payload.size();
    if (bytes < kJobBytes && results_.size() < payloads.size()) continue;
    bounds_.push_back(results_.size());
    bytes = 0;
  }
  ahead_.emplace(helper, bounds_.size() - 1,
                 [this](size_t job, env::WorkAhead::Worker worker) { DoJob(job, worker); });
}

void CipherRun::DoJob(size_t job, env::WorkAhead::Worker worker) {
  const bool is_caller = worker == env::WorkAhead::Worker::kCaller;
  crypto::KeyedCiphers& ciphers = is_caller ? ciphers_->of_caller : ciphers_->of_helper;
  for (size_t i = bounds_[job]; i < bounds_[job + 1]; ++i)
    results_[i] = work_(i, ciphers, std::move(results_[i]).value_or(Bytes()));
}

std::optional<Bytes> CipherRun::TakeNext() {
  if (ahead_ && taken_ == bounds_[awaited_]) ahead_->Await(awaited_++);
  return std::move(results_[taken_++]);
}

}  // namespace atrest::store
