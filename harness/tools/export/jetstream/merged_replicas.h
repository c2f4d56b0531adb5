// Applies the merge of `rescue` (copies/jetstream/merge.h) to a directory that holds several
// nodes or copies. The store still passes on every record, but FoundMessage::replica_of is set
// only in those that make up the merged stream. Messages of a stream that the cluster has deleted
// are marked as not served. Where the replicas conflict, every version is passed on with a doubt.
// Memory: a few bits for each message of each replica.
// Errors and threads: as harness/stores/store.h.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/format.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/analysis/jetstream/stream_contents.h"
#include "harness/tools/common/older_account.h"

namespace atrest::exporting {

// The proofs by which the other copying commands leave records out, for ExportOptions::proof_of.
class ProofLedger {
 public:
  // Takes those of a stream by itself. Several threads may call this at once.
  void Observe(const stores::jetstream::StreamFolder& folder,
               const stores::jetstream::StreamFiles& files,
               const stores::jetstream::StreamScan& scan);
  // STREAM is a StreamInfo::name.
  void Add(const std::string& stream, const analysis::jetstream::StreamContents& merged);
  void SetMerge(rescue::MergeAccount merge) { merge_ = std::move(merge); }
  // Returns the account of the merged streams among CHANNELS, or of all if there are none.
  rescue::MergeAccount MergeOf(const std::vector<std::string>& channels) const;
  bool IsSetAside(const stores::FoundMessage& message) const;
  // Whether it was stored before an update of its stream, whose effect a kill has undone.
  bool PrecedesLostUpdate(const stores::FoundMessage& message) const;
  std::optional<stores::Proof> Of(const stores::FoundMessage& message) const;
  // Fails if an export of CHANNELS, or of all STREAMS if there are none, has accounted for fewer
  // records than Observe has counted in their blocks.
  Status CheckCount(const std::vector<stores::StreamInfo>& streams,
                    const std::vector<std::string>& channels, uint64_t accounted) const;

 private:
  std::mutex mutex_;
  std::map<std::string, analysis::jetstream::Proofs> streams_;
  std::map<std::string, stores::jetstream::Doubts> set_aside_;
  std::map<std::string, uint64_t> records_;
  std::map<std::string, std::pair<int64_t, int64_t>> before_updates_;  // Spans of time.
  rescue::MergeAccount merge_;
};

// STORE was opened from ADDRESS with OPTIONS. It is returned as it is if it has nothing to merge.
// LEDGER gets the proofs and the account of the merge.
Result<std::unique_ptr<stores::Store>> WithMergedReplicas(std::unique_ptr<stores::Store> store,
                                                          const std::string& address,
                                                          const stores::OpenOptions& options,
                                                          const analysis::Question& question,
                                                          const rescue::OlderChoice& older,
                                                          ProofLedger& ledger);

}  // namespace atrest::exporting
