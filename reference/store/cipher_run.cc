#include "reference/store/cipher_run.h"

#include <utility>

namespace atrest::store {
namespace {

// Small payloads are handed over in jobs of this cost, lest the threads meet at each.
constexpr size_t kJobCost = 16 << 10;

}  // namespace

CipherRun::CipherRun(env::Helper& helper, std::shared_ptr<RunCiphers> ciphers,
                     std::vector<ByteView> payloads, size_t growth, Work work)
    : ciphers_(std::move(ciphers)),
      payloads_(std::move(payloads)),
      work_(std::move(work)),
      sizes_(payloads_.size()) {
  for (size_t end = 0; end < payloads_.size();) {
    const size_t begin = end;
    size_t cost = 0;
    size_t room = 0;
    do {
      cost += CostOf(payloads_[end]);
      room += payloads_[end].size() + growth;
    } while (++end < payloads_.size() && cost + CostOf(payloads_[end]) <= kJobCost);
    jobs_.emplace_back(Job{begin, end, {}}).results.reserve(room);
  }
  ahead_.emplace(helper, jobs_.size(), [this](size_t job, env::WorkAhead::Worker worker) {
    const bool is_caller = worker == env::WorkAhead::Worker::kCaller;
    Do(jobs_[job], is_caller ? ciphers_->of_caller : ciphers_->of_helper);
  });
}

// The only result of a job is made in its place.
void CipherRun::Do(Job& job, crypto::KeyedCiphers& ciphers) {
  const bool is_alone = job.end - job.begin == 1;
  Bytes results = std::move(job.results);
  Bytes memory;
  if (is_alone) memory.swap(results);
  for (size_t i = job.begin; i < job.end; ++i) {
    memory.clear();
    std::optional<Bytes> result = work_(i, payloads_[i], ciphers, std::move(memory));
    sizes_[i] = result ? result->size() : kNoResult;
    memory = std::move(result).value_or(Bytes());
    if (!is_alone) Append(results, memory);
  }
  job.results = is_alone ? std::move(memory) : std::move(results);
}

std::optional<Bytes> CipherRun::TakeNext() {
  if (taken_ == jobs_[job_].end) {
    ++job_;
    at_ = 0;
  }
  Job& job = jobs_[job_];
  if (ahead_ && taken_ == job.begin) ahead_->Await(job_);
  const size_t size = sizes_[taken_++];
  if (size == kNoResult) return std::nullopt;
  if (job.end - job.begin == 1) return std::move(job.results);
  const ByteView result = ByteView(job.results).subspan(at_, size);
  at_ += size;
  return Bytes(result.begin(), result.end());
}

}  // namespace atrest::store
