// Searches bytes that no reader understands for plaintext, one piece at a time. A message that
// straddles two pieces may be missed, and then stays unknown.
// Errors: the caller checks the status of the file, which reads as zeros where it fails.
// Threads: a pure function.
#pragma once

#include <algorithm>
#include <functional>

#include "harness/stores/source.h"
#include "harness/tools/audit/ledger.h"

namespace atrest::audit {

inline constexpr uint64_t kSearchPieceBytes = 8 << 20;

using PlaintextSearch = std::function<Amount(ByteView)>;

// Adds what SEARCH finds from BEGIN up to END to TALLY, under CAUSE. Zeros are added as structure.
inline void SearchPieces(stores::Source& file, uint64_t begin, uint64_t end,
                         const PlaintextSearch& search, const Cause& cause, Tally& tally) {
  for (uint64_t at = begin; at < end; at += kSearchPieceBytes) {
    const ByteView piece = file.At(at, std::min(kSearchPieceBytes, end - at));
    if (AsText(piece).find_first_not_of('\0') == std::string_view::npos) {
      tally.AddStructure(piece.size());
    } else {
      tally.Add(cause, search(piece));
    }
  }
}

}  // namespace atrest::audit
