// The SHA-256 of bytes that arrive in pieces.
// Threads: none shared.
#pragma once

#include <memory>

#include "harness/stores/sealing.h"

struct evp_md_ctx_st;

namespace atrest::stores {

class RunningSha256 {
 public:
  RunningSha256();

  void Add(ByteView bytes);
  // Call this once.
  Digest32 Finish();

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

}  // namespace atrest::stores
