#include "harness/tools/audit/jetstream/nonce_uses.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "harness/stores/tree_source.h"
#include "harness/tools/audit/jetstream/causes.h"

namespace atrest::audit::jetstream {
namespace {

bool IsBlockIndex(const NonceUses::Use& use) {
  return use.file.path.find(".idx", use.file.path.rfind('/') + 1) != std::string::npos;
}

bool BeginAlike(const NonceUses::Use& one, const NonceUses::Use& other) {
  constexpr uint64_t kComparedBytes = 64 << 10;
  stores::TreeSource first(one.directory->tree, one.file);
  stores::TreeSource second(other.directory->tree, other.file);
  const uint64_t end = std::min(first.size(), second.size());
  for (uint64_t at = 0; at < end; at += kComparedBytes) {
    const uint64_t size = std::min(kComparedBytes, end - at);
    if (!Equal(first.At(at, size), second.At(at, size))) return false;
  }
  return true;
}

}  // namespace

void NonceUses::Add(Use use) {
  const std::lock_guard lock(mutex_);
  uses_.push_back(std::move(use));
}

void NonceUses::Report(Ledger& ledger) {
  // Each file is compared with the longest one of its key and nonce, which comes first.
  std::ranges::sort(uses_, [](const Use& a, const Use& b) {
    return std::tie(a.key_and_nonce, b.file.size, a.directory->path, a.file.path) <
           std::tie(b.key_and_nonce, a.file.size, b.directory->path, b.file.path);
  });
  const Use* longest = nullptr;
  for (const Use& use : uses_) {
    if (longest == nullptr || longest->key_and_nonce != use.key_and_nonce) {
      longest = &use;
    } else if (!BeginAlike(*longest, use)) {
      ledger.NoteReusedNonces(
          use.part, use.directory->PathOf(use.file.path), 1,
          IsBlockIndex(use) || IsBlockIndex(*longest) ? kIndexNonce : kSharedKeystream);
    }
  }
}

}  // namespace atrest::audit::jetstream
