// How a scenario speaks of the blocks of a stream without knowing their paths and sizes; see
// docs/reference/jetstream-scenarios.md.
// A named block is kept as a path whose number is a placeholder, such as "msgs/<last>.blk", so that
// whoever asks which stream a file belongs to need not know the difference.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

struct NamedBlock {
  enum class Choice { kFirst, kLast, kHolding };
  std::string directory;  // It holds the blocks of the stream.
  Choice choice = Choice::kFirst;
  uint64_t sequence = 0;  // For kHolding.
  bool is_key = false;    // The block's key file is meant.

  std::string Placeholder() const;
  std::string PathOf(uint64_t number) const;
};

// It is empty for an ordinary path.
std::optional<NamedBlock> NamedBlockIn(const std::string& path);

// "close 2 blocks of ORDERS".
std::string Describe(const BlockEffect& effect);

}  // namespace atrest::scenario
