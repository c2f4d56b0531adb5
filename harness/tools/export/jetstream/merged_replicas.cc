#include "harness/tools/export/jetstream/merged_replicas.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/tools/copies/jetstream/merge.h"
#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "reference/base/assign.h"

namespace atrest::exporting {
namespace {

using rescue::StreamCopy;
using stores::jetstream::Sequences;

// What one copy of a stream contributes to the export.
struct Share {
  std::string channel = {};  // Empty if the copy is not merged with another one.
  Sequences supplied = {};
  Sequences disputed = {};  // Those among them that MergedStream::disputed has.
  // Set in one copy. Of the other messages, it supplies those that it marks with a doubt.
  std::optional<Sequences> merged = {};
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

// Each message comes from the best copy that has it, because it gets the doubts of that copy.
void DealMessages(const rescue::MergedStream& merged, Shares& shares) {
  std::vector<const StreamCopy*> copies(merged.copies.begin(), merged.copies.end());
  std::stable_partition(copies.begin(), copies.end(), [](const StreamCopy* copy) {
    return copy->contents.damage.empty() &&
           std::ranges::none_of(copy->findings, [](const auto& it) {
             return it.consumer.empty() && !analysis::IsSafe(it.effect);
           });
  });
  Sequences dealt;
  for (const bool needs_certainty : {true, false}) {
    for (const StreamCopy* copy : copies) {
      Sequences more;
      const Sequences held = needs_certainty ? CertainIn(*copy) : copy->contents.held;
      held.Without(dealt).ForEach([&](uint64_t sequence) {
        if (merged.disputed.Contains(sequence) || !rescue::IsRemovedInAny(copies, sequence))
          more.Add(sequence);
      });
      Share& share = shares[copy->folder.shown];
      share.supplied = Sequences::UnionOf({&share.supplied, &more});
      share.disputed = merged.disputed;
      dealt = Sequences::UnionOf({&dealt, &more});
    }
  }
  const auto current = std::ranges::max_element(
      copies, [](const auto* a, const auto* b) { return rescue::IsLogBehind(*a, *b); });
  shares[(*current)->folder.shown].merged = std::move(dealt);
}

// REPLICAS are the streams that their configuration shows to be replicas, on a node or not.
Shares SharesOf(rescue::ExaminedStore& examined, const std::set<std::string>& replicas) {
  std::map<std::string, std::vector<StreamCopy*>> streams;
  // Without metadata, nothing shows that unreplicated streams of the same name belong together.
  const bool has_metadata = rescue::NewestOf(examined.metadata) != nullptr;
  for (StreamCopy& copy : examined.copies) {
    if (copy.folder.is_raft) continue;
    if (replicas.contains(copy.folder.shown) ||
        (has_metadata && copy.is_of_node && !copy.IsLeftover()))
      streams[copy.folder.called].push_back(&copy);
  }
  Shares shares;
  for (const auto& [name, copies] : streams) {
    const rescue::MergedStream merged = rescue::MergeCopies(copies, examined.metadata, true);
    for (const StreamCopy* copy : copies) {
      const bool is_used = std::ranges::count(merged.copies, copy) > 0;
      Share& share = shares[copy->folder.shown];
      share.is_deleted = !is_used || merged.may_be_deleted;
      if (is_used && copies.size() > 1) share.channel = name;
    }
    if (!merged.copies.empty() && copies.size() > 1) DealMessages(merged, shares);
  }
  return shares;
}

class ShareMarker : public stores::MessageVisitor {
 public:
  ShareMarker(const Shares& shares, stores::MessageVisitor& next) : shares_(shares), next_(next) {}

  Status See(const stores::FoundMessage& message) override {
    const auto found = shares_.find(message.stream);
    if (found == shares_.end()) return next_.See(message);
    const Share& share = found->second;
    marked_ = message;
    const bool has_only_doubt = share.merged && !message.why_not_served.empty() &&
                                !share.merged->Contains(message.sequence);
    const bool is_supplied =
        !message.is_right || has_only_doubt || share.supplied.Contains(message.sequence);
    marked_.replica_of = is_supplied ? share.channel : "";
    if (share.is_deleted) {
      marked_.why_not_served = "another node shows that the cluster has deleted its stream";
    } else if (share.disputed.Contains(message.sequence)) {
      marked_.why_not_served = "the replicas have diverged, and only some of them serve it";
    }
    return next_.See(marked_);
  }
  Status See(const stores::Unread& unread) override { return next_.See(unread); }

 private:
  const Shares& shares_;
  stores::MessageVisitor& next_;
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
    return store_->ReadMessages(request, marker);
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

Result<std::unique_ptr<stores::Store>> WithMergedReplicas(std::unique_ptr<stores::Store> store,
                                                          const std::string& address,
                                                          const stores::OpenOptions& options,
                                                          const analysis::Question& question) {
  ATREST_ASSIGN(const auto streams, store->ListStreams());
  std::set<std::string> replicas;
  for (const stores::StreamInfo& stream : streams) {
    if (!stream.replica_of.empty()) replicas.insert(stream.name);
  }
  stores::jetstream::StoreTree tree(address, {.follow_links = true});
  std::error_code error;
  const std::string place = std::filesystem::canonical(address, error).string();
  stores::StoreToRead files{tree, {}, error ? address : place, options.keys, options.workers};
  ATREST_ASSIGN(files.files, tree.List());
  if (replicas.empty() && !HasSeveralNodes(files)) return store;
  ATREST_ASSIGN(rescue::ExaminedStore examined, rescue::ExamineStore(files, address, question));
  return std::unique_ptr<stores::Store>(
      std::make_unique<MergedStore>(std::move(store), SharesOf(examined, replicas)));
}

}  // namespace atrest::exporting
