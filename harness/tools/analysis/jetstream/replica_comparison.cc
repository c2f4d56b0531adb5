#include "harness/tools/analysis/jetstream/replica_comparison.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/keyring.h"
#include "harness/tools/analysis/jetstream/cluster_findings.h"
#include "harness/tools/analysis/jetstream/conservation.h"

namespace atrest::analysis::jetstream {

namespace js = stores::jetstream;

namespace {

// Returns those of MESSAGES, which both copies hold, that differ between them. A stream that has
// begun again has other messages under the same sequences.
js::Sequences DifferingMessages(const CopyView& a, const CopyView& b,
                                const js::Sequences& messages) {
  if (messages.empty()) return {};
  const auto digests_in = [&](const CopyView& copy, const auto& take) {
    copy.read([&](const stores::FoundMessage& message) {
      if (messages.Contains(message.sequence))
        take(message.sequence, static_cast<uint32_t>(js::QuickDigest(message)));
    });
  };
  std::vector<uint32_t> digests;
  digests_in(a, [&](uint64_t, uint32_t digest) { digests.push_back(digest); });
  js::Sequences differing;
  size_t next = 0;
  digests_in(b, [&](uint64_t sequence, uint32_t digest) {
    if (next >= digests.size() || digests[next++] != digest) differing.Add(sequence);
  });
  return differing;
}

js::Sequences SameMessages(const CopyView& a, const CopyView& b) {
  const js::Sequences shared = a.contents->held.SharedWith(b.contents->held);
  return shared.Without(DifferingMessages(a, b, shared));
}

// A new leader replaces the entries of a log that were never committed.
js::Sequences CommittedIn(const CopyView& copy) {
  if (copy.log == nullptr) return copy.contents->held;
  return copy.contents->held.Within(
      {0, std::max(copy.log->stored_last.sequence, copy.log->committed_last)});
}

// DIGESTS has an element for each of COPIES. A copy that has lost its place to other peers has a
// finding of its own.
js::Sequences ConflictsAmong(const std::vector<CopyView>& copies,
                             const std::vector<uint64_t>& digests) {
  js::Sequences conflicts;
  std::vector<size_t> distinct;
  for (size_t i = 0; i < copies.size(); ++i) {
    const CopyView& copy = copies[i];
    if (std::ranges::any_of(distinct, [&](size_t it) { return digests[it] == digests[i]; }))
      continue;
    for (const size_t earlier : distinct) {
      const CopyView& other = copies[earlier];
      if (copy.assignment != nullptr && other.assignment != nullptr &&
          ShareNoPeer(*copy.assignment, *other.assignment))
        continue;
      conflicts = conflicts.With(
          DifferingMessages(copy, other, CommittedIn(copy).SharedWith(CommittedIn(other))));
    }
    distinct.push_back(i);
  }
  return conflicts;
}

// Judges COPY, one of COPIES, by the peers that the newest metadata gives its stream. No file has
// the ID of its own node, so the node is known to be removed only if all earlier peers are.
std::optional<Finding> CheckPeers(const CopyView& copy, const std::vector<CopyView>& copies,
                                  const js::Assignment& current,
                                  const CopyDifferences& differences) {
  const auto may_be_removed = [&](const CopyView& it) {
    return it.assignment != nullptr && !std::ranges::includes(current.peers, it.assignment->peers);
  };
  // A node that has learnt of its removal keeps the files for a while.
  const bool may_be_surplus =
      copies.size() > current.peers.size() && std::ranges::none_of(copies, may_be_removed);
  if (!may_be_removed(copy) && !may_be_surplus) return std::nullopt;
  const js::Sequences live =
      copy.contents->held.Without(copy.contents->expiring).Without(differences.removed.All());
  js::Sequences only = live;
  uint64_t successors = 0;
  for (const CopyView& other : copies) {
    if (&other == &copy || may_be_removed(other)) continue;
    ++successors;
    only = only.Without(SameMessages(copy, other));
  }
  if (only.empty() || (may_be_surplus && only != live)) return std::nullopt;
  const bool is_certain =
      ShareNoPeer(*copy.assignment, current) && successors >= current.peers.size();
  Finding finding{"cluster-moved-stream", is_certain ? Effect::kDeleted : Effect::kUnpredictable};
  finding.messages = only.size();
  finding.cause =
      "The newest cluster metadata has taken the stream from a node, as after the removal of a "
      "peer. Such a node DELETES its copy after its start, and none of the stream's present nodes "
      "that were given has these messages.";
  return finding;
}

// Nodes that have lost their metadata can outvote the one that still lists a stream.
std::optional<Finding> CheckListing(const std::string& name, const CopyView& copy,
                                    const std::vector<const js::ClusterNode::Metadata*>& nodes) {
  const js::ClusterNode::Metadata& newest = *nodes.front();
  if (copy.contents->held.empty() || ProvesDeletion(newest.group, *copy.metadata, name))
    return std::nullopt;
  const auto others = std::ranges::count_if(nodes, [&](const auto* it) {
    return LacksStream(it->group, name, *copy.assignment) &&
           !ProvesDeletion(*copy.metadata, it->group, name);
  });
  const uint64_t size = std::max<uint64_t>(newest.ClusterSize(), nodes.size());
  if (!LacksStream(newest.group, name, *copy.assignment) &&
      2 * static_cast<uint64_t>(others) <= size)
    return std::nullopt;
  Finding finding{"cluster-lacks-stream", Effect::kUnpredictable};
  finding.messages = copy.contents->held.size();
  finding.cause =
      "The cluster metadata of other nodes does not list this stream, and does not show that a "
      "client deleted it. If one of them leads, this node DELETES its copy after its start.";
  return finding;
}

Finding DividedReplicas(const std::string& name, const js::Sequences& messages) {
  Finding finding{"replicas-differ", Effect::kUnpredictable, name};
  finding.messages = messages.size();
  finding.cause = "Only some replicas have the messages from sequence " +
                  std::to_string(messages.first()) + " to " + std::to_string(messages.last()) +
                  ", and nothing proves that the cluster removed them. A cluster does not repair "
                  "that, so what clients get depends on which node leads. " +
                  kGapSpreads;
  return finding;
}

Finding ConflictingReplicas(const std::string& name, const js::Sequences& messages) {
  Finding finding{"replicas-conflict", Effect::kServedWrongly, name};
  finding.messages = messages.size();
  finding.cause = "The replicas have different messages under the sequences from " +
                  std::to_string(messages.first()) + " to " + std::to_string(messages.last()) +
                  ", as when a node has missed that the stream was deleted and created again. A "
                  "cluster does not repair that, so what clients get depends on which node leads.";
  return finding;
}

void NoteDeletedCopy(const js::StreamFolder& folder, Finding finding, Analysis& analysis) {
  finding.stream = folder.shown;
  finding.folder = folder.path;
  const auto outcome = std::ranges::find(analysis.streams, folder.shown, &StreamOutcome::name);
  if (outcome != analysis.streams.end()) {
    outcome->served_at_first_start = outcome->served_at_second_start =
        finding.effect == Effect::kDeleted ? std::optional<uint64_t>(0) : std::nullopt;
  }
  analysis.findings.push_back(std::move(finding));
}

}  // namespace

void ReplicaComparison::AddNodes(const js::ClusterNodes& nodes) {
  for (const auto& [directory, node] : nodes.nodes()) {
    if (!node.metadata.empty()) metadata_.push_back(&node.metadata.front());
  }
  std::ranges::stable_sort(
      metadata_, [](const auto* a, const auto* b) { return a->group.log.IsAheadOf(b->group.log); });
}

void ReplicaComparison::Add(const stores::StoreToRead& store, const js::ClusterNodes& nodes,
                            const js::StreamFolder& folder, const js::StreamFiles& files,
                            const js::StreamScan& scan) {
  if (nodes.NodeOf(folder) == nullptr) return;
  Copy copy{
      &store, nodes.NodeOf(folder), folder, {}, ExamineContents(folder, files, scan, std::nullopt)};
  if (scan.log.tail.group != nullptr)
    copy.contents = WithLogApplied(std::move(copy.contents), files, scan);
  copy.digest = scan.log.block.digest;
  for (const js::BlockScan& block : scan.blocks) copy.digest += block.digest;
  copy.files.meta = files.meta;
  copy.files.consumers = files.consumers;
  const std::lock_guard lock(mutex_);
  streams_[js::QualifiedName(folder.account, folder.stream)][store.place + "/" + folder.path] =
      std::move(copy);
}

void ReplicaComparison::Read(const Copy& copy, const CopyView::Visitor& visit) {
  uint64_t last = 0;
  const auto see = [&](const stores::FoundMessage& message) {
    if (!message.is_right || message.kind != stores::FoundKind::kMessage) return;
    if (message.sequence > last && copy.contents.held.Contains(message.sequence)) visit(message);
    last = std::max(last, message.sequence);
  };
  js::Keyring keys(copy.store->keys);
  const js::StreamFiles files = js::ReadStreamFiles(copy.store->tree, copy.folder, keys);
  for (const uint64_t number : copy.folder.blocks) {
    const js::KeyFile* key = files.KeyOfBlock(number);
    if (key != nullptr && !key->opened) continue;
    js::BlockFile file(copy.store->tree, copy.folder, files, number);
    js::BlockWalk walk(file.records(), copy.folder.stream, number);
    std::optional<stores::FoundMessage> message;
    std::optional<stores::Unread> unread;
    while (walk.Next(message, unread) && file.status().ok()) {
      if (message) see(*message);
    }
  }
  if (copy.contents.tail == nullptr) return;
  for (js::LogCursor cursor(*copy.contents.tail); cursor.Next();) see(cursor.message());
}

CopyView ReplicaComparison::ViewOf(const std::string& name, const Copy& copy) {
  CopyView view{&copy.contents, &copy.files,
                [&copy](const CopyView::Visitor& visit) { Read(copy, visit); },
                copy.contents.tail.get()};
  if (const js::StreamAssignment* assigned = copy.node->FindAssignment(name)) {
    view.assignment = &assigned->stream;
    view.metadata = &copy.node->metadata.front().group;
  }
  return view;
}

void ReplicaComparison::Report(const Commands& commands, Analysis& analysis) const {
  const size_t known = analysis.findings.size();
  const js::ClusterNode::Metadata* newest = metadata_.empty() ? nullptr : metadata_.front();
  for (const auto& [name, copies] : streams_) {
    std::vector<CopyView> listed;
    std::vector<const js::StreamFolder*> folders;
    std::vector<uint64_t> digests;
    for (const auto& [path, copy] : copies) {
      CopyView view = ViewOf(name, copy);
      if (newest != nullptr && view.assignment != nullptr) {
        if (auto finding = CheckListing(name, view, metadata_))
          NoteDeletedCopy(copy.folder, *std::move(finding), analysis);
        if (LacksStream(newest->group, name, *view.assignment)) continue;
      }
      listed.push_back(std::move(view));
      folders.push_back(&copy.folder);
      digests.push_back(copy.digest);
    }
    if (const js::Sequences conflicts = ConflictsAmong(listed, digests); !conflicts.empty())
      analysis.findings.push_back(ConflictingReplicas(name, conflicts));
    const CopyDifferences differences = CompareCopies(listed);
    if (!differences.divided.empty())
      analysis.findings.push_back(DividedReplicas(name, differences.divided));
    for (size_t i = 0; newest != nullptr && i < listed.size(); ++i) {
      if (listed[i].assignment == nullptr || !newest->group.assignments.contains(name)) continue;
      const js::Assignment& current = newest->group.assignments.at(name).stream;
      if (auto finding = CheckPeers(listed[i], listed, current, differences))
        NoteDeletedCopy(*folders[i], *std::move(finding), analysis);
    }
  }
  for (size_t i = known; i < analysis.findings.size(); ++i)
    RecommendSingleServer(commands, analysis.findings[i]);
}

}  // namespace atrest::analysis::jetstream
