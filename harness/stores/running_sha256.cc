#include "harness/stores/running_sha256.h"

#include <openssl/evp.h>

#include "reference/base/check.h"

namespace atrest::stores {

RunningSha256::RunningSha256() : context_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  ATREST_CHECK(context_ != nullptr);
  ATREST_CHECK(EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr) == 1);
}

void RunningSha256::Add(ByteView bytes) {
  ATREST_CHECK(EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()) == 1);
}

Digest32 RunningSha256::Finish() {
  Digest32 digest{};
  ATREST_CHECK(EVP_DigestFinal_ex(context_.get(), digest.data(), nullptr) == 1);
  return digest;
}

}  // namespace atrest::stores
