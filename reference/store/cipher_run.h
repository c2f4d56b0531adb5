// A run of payloads that a second processor seals or opens, while the caller does its own work with
// those before them. For seal_ahead.h and open_ahead.h, which say what is done to each.
// Ownership: borrows the helper. The memory of the results is the calling thread's.
// Threads: the caller's, and the helper's until the run ends.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/crypto/aead.h"
#include "reference/env/posix_threads.h"

namespace atrest::store {

// The key of a channel, ready for each of the two threads.
struct RunCiphers {
  explicit RunCiphers(const crypto::Secret& key) : of_caller(key), of_helper(key) {}

  crypto::KeyedCiphers of_caller;
  crypto::KeyedCiphers of_helper;
};

class CipherRun {
 public:
  // The result for payload INDEX, made in MEMORY; nothing where there is none.
  using Work =
      std::function<std::optional<Bytes>(size_t index, crypto::KeyedCiphers&, Bytes memory)>;

  // Whether COUNT payloads of BYTES in all are work to share. Smaller ones cost more to hand over
  // than to seal, and less is done before the helper is awake.
  static constexpr size_t kPayloadBytesMin = 512;
  static constexpr size_t kBytesMin = 32 << 10;
  static bool Pays(size_t count, size_t bytes) {
    return bytes >= kBytesMin && bytes >= count * kPayloadBytesMin;
  }

  // Of PAYLOADS only the sizes are read. A result has at most GROWTH bytes more.
  CipherRun(env::Helper& helper, std::shared_ptr<RunCiphers> ciphers,
            const std::vector<ByteView>& payloads, size_t growth, Work work);

  size_t taken() const { return taken_; }
  bool is_over() const { return taken_ == results_.size(); }
  // REQUIRES: !is_over().
  std::optional<Bytes> TakeNext();

 private:
  void DoJob(size_t job, env::WorkAhead::Worker worker);

  const std::shared_ptr<RunCiphers> ciphers_;
  const Work work_;
  std::vector<std::optional<Bytes>> results_;
  std::vector<size_t> bounds_ = {0};  // of the jobs, in results_
  size_t taken_ = 0;
  size_t awaited_ = 0;                   // jobs
  std::optional<env::WorkAhead> ahead_;  // the last member: it ends first
};

}  // namespace atrest::store
