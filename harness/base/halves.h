// The search by halves with which every case is shrunk, whether it loses steps or whole streams.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <functional>

namespace atrest {

// Makes as many of the changes from `begin` to before `end` as it can: all at once, or else each
// half in the same way. `attempt` returns whether it has kept the changes of a range.
inline void TryInHalves(size_t begin, size_t end,
                        const std::function<bool(size_t begin, size_t end)>& attempt,
                        const std::function<bool()>& is_over) {
  if (begin == end || is_over() || attempt(begin, end) || end - begin == 1) return;
  const size_t middle = begin + (end - begin) / 2;
  TryInHalves(begin, middle, attempt, is_over);
  TryInHalves(middle, end, attempt, is_over);
}

}  // namespace atrest
