// The copy of one slice of a NATS Streaming channel: one slice again, or several where it has gaps
// or is very large. Each is read back once it is written.
// Errors: as reseal.h. Ownership: all is borrowed. Threads: an object for each.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/stores/stan/served_messages.h"
#include "harness/stores/stan/store_files.h"
#include "harness/stores/tree_source.h"
#include "harness/tools/reseal/envelopes.h"
#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {

struct SliceEntries {
  const stores::TreeEntry* data = nullptr;
  const stores::TreeEntry* index = nullptr;
};

// How far the slices of a channel have come.
struct ChannelEnd {
  uint64_t sequence = 0;
  uint64_t slice = 0;  // of the copy
};

class SliceReseal {
 public:
  // FOLDER: the channel's. REQUIRES: FILES has data.
  SliceReseal(const Work& work, std::string folder, SliceEntries files,
              const stores::Checksum& checksum);

  // First, and for the slices of a channel in their order: takes its place behind END.
  Status Follow(ChannelEnd& end);
  Status Write();
  void AddTo(Summary& summary) const;
  // The bytes that Write needs for the places of the old and the new slice, and for one index.
  uint64_t memory() const {
    return messages_ * (2 * sizeof(stores::ServedMessage) + sizeof(stores::IndexEntry));
  }

 private:
  using Places = std::span<const stores::ServedMessage>;

  Result<std::vector<stores::ServedMessage>> PlacesIn(stores::Tree& tree, SliceEntries files) const;
  Status WritePart(stores::TreeSource& data, Places places, uint64_t number, Envelopes& envelopes);
  Result<Digest> ReadBack(SliceEntries files, Envelopes& envelopes) const;

  Work work_;  // with a summary of this slice alone
  std::string folder_;
  SliceEntries files_;
  const stores::Checksum& checksum_;
  uint64_t slices_before_ = 0;
  uint64_t messages_ = 0;
};

}  // namespace atrest::reseal
