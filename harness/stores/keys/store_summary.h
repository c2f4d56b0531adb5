// An inspection added up for people: how many messages a store holds, how they are sealed, which
// key opens how many, what is missing. It goes by tallies, so the memory that it needs does not
// grow with the store.
// Not for what a server would do with it (harness/tools/common/dry_run).
// Errors: those of inspect::Inspect. Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/stan/inspect.h"

namespace atrest::diagnosis {

// Sequences from FROM to TO.
struct Range {
  uint64_t from = 0;
  uint64_t to = 0;
};

struct ChannelSummary {
  std::string name;
  uint64_t stored = 0;  // different sequences, those included that only an index still knows
  uint64_t lost = 0;    // of them: known by an index alone
  uint64_t first = 0;
  uint64_t last = 0;
  int64_t first_ns = 0;
  int64_t last_ns = 0;
  uint64_t sealed = 0;    // records, as they look
  uint64_t opened = 0;    // of them: by some given key
  uint64_t in_clear = 0;  // records with a payload that does not look sealed
  uint64_t subscriptions = 0;
  // Its sequences follow each other, each with its one index record, and all or none are sealed.
  bool is_uniform = false;
  bool has_one_key = false;  // a given one opens every message
  std::vector<Range> gaps;   // sequences of which nothing is known, the first ones
  // Indexes that a server would not get all messages by, and those that are missing, relative to
  // the store.
  std::vector<std::string> short_indexes;
  std::vector<std::string> missing_indexes;
  // The files of slices that hold something, but no message that can be read.
  std::vector<std::string> unread_slices;
};

struct StoreSummary {
  inspect::Inspection found;  // without messages, unless they were to be kept
  std::vector<ChannelSummary> channels;
  std::vector<uint64_t> opened_by;  // for each given key: sealed records that it opens
  // Relative to the store: data files of which only the index is there, and folders of channels
  // with nothing in them, which no server leaves.
  std::vector<std::string> missing_data;
  std::vector<std::string> empty_channels;

  uint64_t stored() const;
  uint64_t lost() const;
  uint64_t sealed() const;
  uint64_t opened() const;
  uint64_t in_clear() const;
  bool has_missing_files() const { return !missing_data.empty() || !empty_channels.empty(); }
};

Result<StoreSummary> Summarise(env::FileSystem& files, const std::string& directory,
                               const std::vector<stores::Secret>& keys,
                               const inspect::InspectOptions& options, bool keep_messages);

}  // namespace atrest::diagnosis
