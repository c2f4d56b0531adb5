// How a server would go on where it does not start, or does not give all that is stored: options
// and removed files that are tried one after the other, the mildest first, each on an overlay in
// memory. What is advised has worked there.
// Errors: a folder that cannot be read is a Status. Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/keys/store_summary.h"
#include "harness/tools/common/dry_run/forecast.h"

namespace atrest::diagnosis {

struct Remedy {
  std::vector<std::string> options;  // to be added to the server's
  std::vector<std::string> removed;  // files to take out of a copy first, relative to the store
  uint64_t given = 0;                // messages that come then
};

// QUESTION and FORECAST: what was asked before, and the answer. nullopt where nothing brings more.
Result<std::optional<Remedy>> FindRemedy(env::FileSystem& files, const forecast::Question& question,
                                         const forecast::Forecast& forecast,
                                         const StoreSummary& summary);

}  // namespace atrest::diagnosis
