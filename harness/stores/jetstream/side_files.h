// The small files beside a stream's messages that are always in clear: which subjects a block has
// (N.fss, before 2.10), which messages end when (thw.db), which are sent later (sched.db), how far
// other streams were copied (sources.db).
// Errors: nullopt for what is none. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/source.h"

namespace atrest::stores::jetstream {

struct SideEntry {
  std::string text;          // a subject; in sources.db the stream, its filter and more
  uint64_t sequence = 0;     // in N.fss the first
  uint64_t last = 0;         // of N.fss
  uint64_t messages = 0;     // of N.fss
  int64_t timestamp_ns = 0;  // of thw.db and sched.db
};

// NAME: of the file, without its folder.
bool IsSideFile(std::string_view name);
// Checks the whole file, which has no limit of size, and returns its first MAX entries.
std::optional<std::vector<SideEntry>> ReadSideFile(std::string_view name, Source& file, size_t max);

}  // namespace atrest::stores::jetstream
