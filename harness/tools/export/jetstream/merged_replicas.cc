#include "harness/tools/export/jetstream/merged_replicas.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/tools/copies/jetstream/doubtful_messages.h"
#include "harness/tools/copies/jetstream/merge.h"
#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "harness/tools/copies/jetstream/older_copies.h"
#include "harness/tools/copies/jetstream/settlement.h"
#include "reference/base/assign.h"

namespace atrest::exporting {
namespace {

using rescue::StreamCopy;
using stores::jetstream::Sequences;

// The result of merging the copies of one stream.
struct MergedMessages {
  Sequences all = {};
  stores::jetstream::Doubts doubts = {};
  Sequences contested = {};  // These may have several versions, each of which is exported.
};

// What one copy of a stream contributes to the export.
struct Share {
  std::string channel = {};  // Empty if the copy is not merged with another one.
  std::shared_ptr<const MergedMessages> merged = {};  // Null in that case.
  Sequences supplied = {};
  // Set in one copy. Of the messages that no copy holds, it supplies those that it marks with a
  // doubt.
  bool supplies_rest = false;
  bool is_deleted = false;
};
using Shares = std::map<std::string, Share>;  // By StreamInfo::name.

// Returns the messages that a server would serve from COPY alone without a doubt about the log or
// the consumers.
Sequences CertainIn(const StreamCopy& copy) {
  const rescue::StreamContents& contents = copy.contents;
  const uint64_t last = contents.tail ? contents.tail->committed_last : UINT64_MAX;
  return contents.held.Within({0, last}).Without(contents.acknowledged);
}

Result<MergedMessages> MergeMessages(const rescue::MergedStream& stream,
                                     rescue::SettledDoubts settled,
                                     const stores::Workers& workers) {
  MergedMessages merged{{}, std::move(settled.kept)};
  merged.doubts.merge(settled.set_aside);
  rescue::MergedCursor cursor({stream.copies.begin(), stream.copies.end()}, workers);
  while (cursor.Next()) merged.all.Add(cursor.message().sequence);
  ATREST_TRY(cursor.status());
  merged.contested = cursor.differing();
  AddDoubt(stores::jetstream::Doubt::kOtherVersion, cursor.differing(), merged.doubts);
  for (const StreamCopy* copy : stream.copies)
    merged.contested = merged.contested.With(copy->contents.repeated);
  return merged;
}

// Each message comes from the best copy that has it, because it gets the doubts of that copy.
void DealMessages(const rescue::MergedStream& stream,
                  const std::shared_ptr<const MergedMessages>& merged, Shares& shares) {
  std::vector<const StreamCopy*> copies(stream.copies.begin(), stream.copies.end());
  std::stable_partition(copies.begin(), copies.end(), [](const StreamCopy* copy) {
    return copy->contents.damage.empty() &&
           std::ranges::none_of(copy->findings, [](const auto& it) {
             return it.consumer.empty() && !analysis::IsSafe(it.effect);
           });
  });
  Sequences dealt;
  for (const bool needs_certainty : {true, false}) {
    for (const StreamCopy* copy : copies) {
      const Sequences held = needs_certainty ? CertainIn(*copy) : copy->contents.held;
      Share& share = shares[copy->folder.shown];
      share.merged = merged;
      share.supplied = share.supplied.With(held.Without(dealt));
      dealt = dealt.With(held);
    }
  }
  const auto current = std::ranges::max_element(
      copies, [](const auto* a, const auto* b) { return rescue::IsLogBehind(*a, *b); });
  shares[(*current)->folder.shown].supplies_rest = !stream.has_older_copies;
}

// REPLICAS are the streams that their configuration shows to be replicas, on a node or not.
Result<Shares> SharesOf(rescue::ExaminedStore& examined, const std::set<std::string>& replicas,
                        const rescue::OlderChoice& older, const stores::Workers& workers,
                        rescue::MergeAccount& account) {
  std::map<std::string, std::vector<StreamCopy*>> streams;
  rescue::MarkWhatLaterStoresLack(examined.copies);
  for (StreamCopy& copy : examined.copies) {
    if (!copy.folder.is_raft && (replicas.contains(copy.folder.shown) || !copy.IsLeftover()))
      streams[copy.folder.called].push_back(&copy);
  }
  Shares shares;
  for (const auto& [name, copies] : streams) {
    // An export harms no client, so it spares no stream.
    const bool is_named = older.NamingOf(name) == rescue::Naming::kNamed;
    rescue::MergedStream merged = rescue::MergeCopies(
        copies, examined.metadata, true, is_named ? rescue::Naming::kNamed : rescue::Naming::kNone);
    // Separate servers can have streams of the same name.
    if (!merged.earlier.empty() && examined.metadata.empty() &&
        !replicas.contains(copies.front()->folder.shown))
      continue;
    const bool is_merged = copies.size() > 1 || merged.is_only_in_older_copies;
    for (const StreamCopy* copy : copies) {
      const bool is_used = std::ranges::contains(merged.copies, copy);
      Share& share = shares[copy->folder.shown];
      share.is_deleted = !is_used || merged.may_be_deleted;
      if (is_used && is_merged) share.channel = name;
    }
    if (merged.copies.empty() || !is_merged) continue;
    rescue::SettledDoubts settled =
        Conserve(merged, {older.sets_aside, false, rescue::Destination::kAllVersions});
    account.streams.emplace_back(settled.older).stream = name;
    ATREST_ASSIGN(MergedMessages messages, MergeMessages(merged, std::move(settled), workers));
    DealMessages(merged, std::make_shared<const MergedMessages>(std::move(messages)), shares);
  }
  return shares;
}

// Only an index records what a limit has removed. A change of key and a copy also give meta.inf a
// new time, but an update leaves meta.key alone, and only a server stores messages after it.
std::pair<int64_t, int64_t> TimeBeforeLostUpdate(const stores::jetstream::StreamFolder& folder,
                                                 const stores::jetstream::StreamFiles& files,
                                                 const stores::jetstream::StreamScan& scan) {
  const stores::TreeEntry* meta = folder.Find("meta.inf");
  const stores::TreeEntry* index = folder.Find("msgs/index.db");
  const stores::TreeEntry* key = folder.Find("meta.key");
  if (meta == nullptr || scan.rules.is_replica || !files.block_indexes.empty() ||
      (index != nullptr && (!scan.has_grown || index->modified_ns >= meta->modified_ns)) ||
      (key == nullptr && meta->modified_ns > scan.last.timestamp_ns))
    return {};
  return {key != nullptr ? key->modified_ns : 0, meta->modified_ns};
}

class ShareMarker : public stores::MessageVisitor {
 public:
  ShareMarker(const Shares& shares, stores::MessageVisitor& next) : shares_(shares), next_(next) {}

  Status See(const stores::FoundMessage& message) override {
    const auto found = shares_.find(message.stream);
    if (found == shares_.end()) return next_.See(message);
    const Share& share = found->second;
    marked_ = message;
    marked_.replica_of = share.merged && IsSupplied(share, message) ? share.channel : "";
    if (share.merged) {
      Sequences& seen = seen_[message.stream];
      if (message.is_right && message.sequence > seen.last() &&
          message.kind == stores::FoundKind::kMessage)
        seen.Add(message.sequence);
      marked_.is_outdated = !share.merged->all.Contains(message.sequence);
      if (share.supplied.Contains(message.sequence)) marked_.is_deleted = false;
      if (const auto doubt = DoubtAbout(message.sequence, share.merged->doubts))
        marked_.why_not_served = Explain(*doubt);
    }
    if (share.is_deleted)
      marked_.why_not_served = "another node shows that the cluster has deleted its stream";
    return next_.See(marked_);
  }
  Status See(const stores::Unread& unread) override { return next_.See(unread); }

  // Reports the messages that STREAM was to supply, but no longer had when it was read.
  Status CheckSupply(const std::string& stream) {
    const auto share = shares_.find(stream);
    if (share == shares_.end()) return {};
    const Sequences lacking = share->second.supplied.Without(seen_[stream]);
    if (lacking.empty()) return {};
    return next_.See(stores::Unread{stream, "", 0, 0,
                                    "the store changed while it was being read, and now lacks " +
                                        rescue::LostRangesText(lacking.Ranges())});
  }

 private:
  bool IsSupplied(const Share& share, const stores::FoundMessage& message) {
    if (!message.is_right) return true;
    const bool is_merged = share.merged->all.Contains(message.sequence);
    const bool has_doubt = !message.why_not_served.empty();
    const bool is_live = message.kind == stores::FoundKind::kMessage && !message.is_deleted;
    if (is_live && (is_merged || has_doubt) && share.merged->contested.Contains(message.sequence))
      return versions_.emplace(share.channel, stores::jetstream::ContentDigest(message)).second;
    return share.supplied.Contains(message.sequence) ||
           (share.supplies_rest && has_doubt && !is_merged);
  }

  const Shares& shares_;
  stores::MessageVisitor& next_;
  std::set<std::pair<std::string, stores::Digest32>> versions_;  // Of contested messages.
  std::map<std::string, Sequences> seen_;                        // By StreamInfo::name.
  stores::FoundMessage marked_;  // Reused for the memory of its strings.
};

class MergedStore : public stores::Store {
 public:
  MergedStore(std::unique_ptr<stores::Store> store, Shares shares)
      : store_(std::move(store)), shares_(std::move(shares)) {}

  Result<std::vector<stores::StreamInfo>> ListStreams() override {
    ATREST_ASSIGN(auto streams, store_->ListStreams());
    for (stores::StreamInfo& stream : streams) {
      const auto share = shares_.find(stream.name);
      if (share != shares_.end()) stream.replica_of = share->second.channel;
    }
    return streams;
  }
  Status ReadMessages(const stores::ReadRequest& request,
                      stores::MessageVisitor& visitor) override {
    ShareMarker marker(shares_, visitor);
    ATREST_TRY(store_->ReadMessages(request, marker));
    for (const std::string& stream : request.streams) ATREST_TRY(marker.CheckSupply(stream));
    return {};
  }
  Result<stores::ConsumerList> ListConsumers() override { return store_->ListConsumers(); }

 private:
  const std::unique_ptr<stores::Store> store_;
  const Shares shares_;
};

bool HasSeveralNodes(const stores::StoreToRead& store) {
  std::set<std::optional<std::string>> nodes;
  for (const stores::jetstream::StreamFolder& folder : stores::jetstream::FoldersOf(store)) {
    if (folder.is_raft) nodes.insert(stores::jetstream::NodeDirectoryOf(folder));
  }
  return nodes.size() > 1;
}

}  // namespace

void ProofLedger::Observe(const stores::jetstream::StreamFolder& folder,
                          const stores::jetstream::StreamFiles& files,
                          const stores::jetstream::StreamScan& scan) {
  auto contents = analysis::jetstream::ExamineContents(folder, files, scan, std::nullopt);
  const uint64_t records = contents.recorded.size() + contents.repeats;
  if (scan.log.tail.group != nullptr) contents = WithLogApplied(std::move(contents), files, scan);
  // Only some releases bring these back, and none does from a damaged backup.
  contents.proofs.Add(stores::Proof::kIndex, contents.doubts[stores::jetstream::Doubt::kRemoved]);
  const std::lock_guard lock(mutex_);
  streams_[folder.shown] = std::move(contents.proofs);
  records_[folder.shown] = records;
  before_updates_[folder.shown] = TimeBeforeLostUpdate(folder, files, scan);
}

bool ProofLedger::PrecedesLostUpdate(const stores::FoundMessage& message) const {
  const auto span = before_updates_.find(message.stream);
  return span != before_updates_.end() && span->second.first <= message.timestamp_ns &&
         message.timestamp_ns < span->second.second;
}

Status ProofLedger::CheckCount(const std::vector<stores::StreamInfo>& streams,
                               const std::vector<std::string>& channels, uint64_t accounted) const {
  uint64_t counted = 0;
  for (const stores::StreamInfo& stream : streams) {
    const auto is_named = [&](const std::string& it) {
      return it == stream.name || it == stream.replica_of;
    };
    if (records_.contains(stream.name) &&
        (channels.empty() || std::ranges::any_of(channels, is_named)))
      counted += records_.at(stream.name);
  }
  if (accounted >= counted) return {};
  return {Code::kCorrupt, "the export accounts for only " + std::to_string(accounted) + " of the " +
                              std::to_string(counted) + " message records that the analysis found"};
}

void ProofLedger::Add(const std::string& stream, const rescue::StreamContents& merged) {
  for (const auto& [proof, messages] : merged.proofs) streams_[stream].Add(proof, messages);
  set_aside_[stream] = merged.set_aside;
}

rescue::MergeAccount ProofLedger::MergeOf(const std::vector<std::string>& channels) const {
  rescue::MergeAccount chosen = merge_;
  std::erase_if(chosen.streams, [&](const rescue::OlderAccount& it) {
    return !channels.empty() && !std::ranges::contains(channels, it.stream);
  });
  return chosen;
}

// Unlike a stream, an export has room for the messages on which copies contradict each other.
bool ProofLedger::IsSetAside(const stores::FoundMessage& message) const {
  using stores::jetstream::Doubt;
  if (!set_aside_.contains(message.stream)) return false;
  const auto doubt = DoubtAbout(message.sequence, set_aside_.at(message.stream));
  return doubt == Doubt::kRemovedInOtherCopy || doubt == Doubt::kOnlyInOlderCopy;
}

std::optional<stores::Proof> ProofLedger::Of(const stores::FoundMessage& message) const {
  const auto found = streams_.find(message.stream);
  return found == streams_.end() ? std::nullopt : found->second.Of(message.sequence);
}

Result<std::unique_ptr<stores::Store>> WithMergedReplicas(std::unique_ptr<stores::Store> store,
                                                          const std::string& address,
                                                          const stores::OpenOptions& options,
                                                          const analysis::Question& question,
                                                          const rescue::OlderChoice& older,
                                                          ProofLedger& ledger) {
  ATREST_ASSIGN(const auto streams, store->ListStreams());
  std::set<std::string> replicas;
  std::set<std::string> names;
  for (const stores::StreamInfo& stream : streams) {
    names.insert(stream.served_as);
    if (!stream.replica_of.empty()) replicas.insert(stream.name);
  }
  ATREST_TRY(older.CheckStreams({names.begin(), names.end()}));
  stores::jetstream::StoreTree tree(address, {.follow_links = true});
  std::error_code error;
  const std::string place = std::filesystem::canonical(address, error).string();
  stores::StoreToRead files{tree, {}, error ? address : place, options.keys, options.workers};
  ATREST_ASSIGN(files.files, tree.List());
  if (replicas.empty() && names.size() == streams.size() && !HasSeveralNodes(files)) return store;
  ATREST_ASSIGN(rescue::ExaminedStore examined, rescue::ExamineStore(files, address, {question}));
  rescue::MergeAccount account{{}, older.command};
  ATREST_ASSIGN(Shares shares, SharesOf(examined, replicas, older, options.workers, account));
  ledger.SetMerge(std::move(account));
  for (const StreamCopy& copy : examined.copies) {
    if (!copy.folder.is_raft) ledger.Add(copy.folder.shown, copy.contents);
  }
  return std::unique_ptr<stores::Store>(
      std::make_unique<MergedStore>(std::move(store), std::move(shares)));
}

}  // namespace atrest::exporting
