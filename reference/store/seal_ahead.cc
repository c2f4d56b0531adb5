#include "reference/store/seal_ahead.h"

#include <utility>

#include "reference/base/check.h"

namespace atrest::store {

bool SealAhead::Pays(const std::vector<ByteView>& payloads) {
  size_t bytes = 0;
  for (const ByteView payload : payloads) bytes += payload.size();
  return payloads.size() > 1 && bytes >= kHelpedRunBytesMin &&
         bytes >= payloads.size() * kHelpedPayloadBytesMin && env::Processors() > 1;
}

SealAhead::SealAhead(crypto::Envelope& envelope, const std::vector<ByteView>& payloads)
    : envelope_(envelope), of_caller_(envelope.key()), of_helper_(envelope.key()) {
  crypto::NonceSequence nonces = envelope.nonces();
  jobs_.reserve(payloads.size());
  for (const ByteView payload : payloads) jobs_.push_back({payload, nonces.Next(), {}});
  work_.emplace(jobs_.size(), [this](size_t index, env::WorkAhead::Worker worker) {
    auto& ciphers = worker == env::WorkAhead::Worker::kCaller ? of_caller_ : of_helper_;
    Job& job = jobs_[index];
    job.sealed = crypto::SealUnder(job.nonce, ciphers, envelope_.cipher(), job.payload);
  });
}

Bytes SealAhead::Seal(ByteView payload) {
  const bool is_next = next_ < jobs_.size() && jobs_[next_].payload.data() == payload.data() &&
                       jobs_[next_].payload.size() == payload.size();
  if (!is_next) work_.reset();
  if (!work_) return envelope_.Seal(payload);
  work_->Await(next_);
  Job& job = jobs_[next_++];
  ATREST_CHECK(envelope_.nonces().Next() == job.nonce);
  return std::move(job.sealed);
}

}  // namespace atrest::store
