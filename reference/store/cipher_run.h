// A run of payloads that a second processor seals or opens, while the caller does its own work with
// those before them. For seal_ahead.h and open_ahead.h, which say what is done to each.
// Ownership: borrows the helper. The memory of the results is the calling thread's.
// Threads: the caller's, and the helper's until the run ends.
#pragma once

#include <cstddef>
#include <cstdint>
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
  // The result for PAYLOAD, which has INDEX, made in MEMORY, which is empty; nothing where there is
  // none.
  using Work = std::function<std::optional<Bytes>(size_t index, ByteView payload,
                                                  crypto::KeyedCiphers&, Bytes memory)>;

  // What a payload costs the cipher, in bytes: to begin and to end is like 256 more.
  static size_t CostOf(ByteView payload) { return payload.size() + 256; }
  // A run that costs less is done before the helper is awake.
  static constexpr size_t kCostMin = 32 << 10;

  // Borrows each of PAYLOADS until its result is taken. A result has at most GROWTH bytes more.
  CipherRun(env::Helper& helper, std::shared_ptr<RunCiphers> ciphers,
            std::vector<ByteView> payloads, size_t growth, Work work);

  size_t taken() const { return taken_; }
  bool is_over() const { return taken_ == payloads_.size(); }
  // REQUIRES, of both: !is_over().
  ByteView next_payload() const { return payloads_[taken_]; }
  std::optional<Bytes> TakeNext();

 private:
  // Small results lie one behind the other. Memory of its own for each would pass from one
  // processor's cache to the other's with every allocation.
  struct Job {
    size_t begin;  // in payloads_
    size_t end;
    Bytes results;
  };
  static constexpr size_t kNoResult = SIZE_MAX;

  void Do(Job& job, crypto::KeyedCiphers& ciphers);

  const std::shared_ptr<RunCiphers> ciphers_;
  const std::vector<ByteView> payloads_;
  const Work work_;
  std::vector<Job> jobs_;
  std::vector<size_t> sizes_;  // of the results
  size_t taken_ = 0;
  size_t job_ = 0;                       // that has the next result
  size_t at_ = 0;                        // there
  std::optional<env::WorkAhead> ahead_;  // the last member: it ends first
};

}  // namespace atrest::store
