// Recognizes the errors by which the NATS clients report that no answer came in time.
// Threads: pure functions.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"

namespace atrest::driver {

// `trouble` is a failure of a client, not an error that the server has sent.
inline bool IsSlowAnswer(const Status& trouble) {
  const std::string_view text = trouble.message();
  return !trouble.ok() && (text.ends_with("Timeout") || text.ends_with(" in time") ||
                           text.find(" timeout") != std::string_view::npos);
}

inline verdict::TimedOut NoAnswerWithin(std::chrono::milliseconds limit) {
  return {"the server did not answer within " + std::to_string(limit.count()) + " ms"};
}

}  // namespace atrest::driver
