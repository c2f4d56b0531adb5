// What follows from the table of releases (stores/jetstream/releases.h), and the releases that can
// have written a store. Threads: values and pure functions.
#pragma once

#include <vector>

#include "harness/stores/jetstream/recovery.h"
#include "harness/tools/analysis/jetstream/stored_settings.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::analysis::jetstream {

// Whether RELEASE replaces the meta.key of a stream that has no intact index.db.
bool ReplacesStreamKey(const Release& release);
// Whether RELEASE drops a stream from the cluster metadata when it replays an update of the stream.
// IS_CREATED_IN_LOG tells that no snapshot has the stream yet.
bool ForgetsUpdatedStream(const Release& release, bool is_created_in_log);
// Why RELEASE keeps a stream or consumer with SETTINGS offline; empty if it does not.
std::string WhyOffline(const StoredSettings& settings, const Release& release);
int64_t ApiLevelOf(const Release& release);

// Splits RELEASES into ranges within which all releases treat every store alike.
std::vector<Releases> AlikeRanges(const Releases& releases);

// What the files of a store reveal about the last server that wrote to it.
struct WriterEvidence {
  Release at_least = release::kKnownReleases.first;
  int index_version = 0;           // The highest.
  bool has_block_indexes = false;  // Which every release since 2.10 removes.
  bool was_downgraded = false;     // A stream has both kinds of index.
  // A later release may have run too briefly to replace an index.
  bool lacks_index = false;

  void Add(const stores::jetstream::StreamFolder& folder,
           const stores::jetstream::StreamFiles& files, const StoredSettings& settings);
  Releases PossibleWriters() const;
};

}  // namespace atrest::analysis::jetstream
