#include "harness/tools/copies/jetstream/older_copies.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/nats/settings.h"
#include "harness/stores/jetstream/cluster_nodes.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::ConsumerFiles;
using StreamsOfStore = std::map<std::string, StreamCopy*>;

const ConsumerFiles* ConsumerCalled(const std::string& name, const StreamCopy& copy) {
  const auto found = std::ranges::find(copy.files.consumers, name, &ConsumerFiles::name);
  return found == copy.files.consumers.end() ? nullptr : &*found;
}

// Counts the messages and deliveries of the streams and consumers that OTHER has too.
std::optional<uint64_t> ProgressOf(const StreamsOfStore& store, const StreamsOfStore& other) {
  std::optional<uint64_t> progress;
  for (const auto& [name, copy] : store) {
    if (!other.contains(name)) continue;
    progress = progress.value_or(0) + copy->contents.last.sequence;
    for (const ConsumerFiles& consumer : copy->files.consumers) {
      if (consumer.state && ConsumerCalled(consumer.name, *other.at(name)) != nullptr)
        *progress += consumer.state->delivered.consumer;
    }
  }
  return progress;
}

void MarkWhatIsLacking(const StreamsOfStore& store, const StreamsOfStore& later) {
  const StreamCopy& own = *store.begin()->second;
  const StreamCopy& other = *later.begin()->second;
  // The metadata decides between nodes, and a backup need not have every stream or consumer.
  if ((own.metadata && other.metadata) || (own.backup == nullptr && other.backup != nullptr))
    return;
  const std::optional<uint64_t> progress = ProgressOf(store, later);
  const bool is_backup_of_store = own.backup != nullptr && other.backup == nullptr;
  if (!is_backup_of_store && (!progress || progress > ProgressOf(later, store))) return;
  for (const auto& [name, copy] : store) {
    const auto found = later.find(name);
    copy->is_gone_later = copy->is_gone_later || found == later.end();
    if (found == later.end() ||
        (found->second->backup != nullptr && found->second->backup->is_incomplete))
      continue;
    for (const ConsumerFiles& consumer : copy->files.consumers) {
      if (ConsumerCalled(consumer.name, *found->second) == nullptr)
        copy->consumers_gone_later.insert(consumer.name);
    }
  }
}

}  // namespace

bool MayIncludeOlderCopies(const std::vector<StreamCopy*>& copies, const NodeMetadata& nodes) {
  uint64_t replicas = 1;
  uint64_t commit = 0;
  for (const StreamCopy* copy : copies) {
    replicas = std::max(replicas, nats::StreamSettings(copy->files.meta.json).replicas());
    if (copy->replayed) commit = std::max(commit, copy->replayed->tail->log.commit);
  }
  // At any one time, most replicas have every committed entry.
  const auto current = std::ranges::count_if(copies, [&](const StreamCopy* copy) {
    return !copy->replayed || copy->replayed->tail->log.last_index >= commit;
  });
  const auto is_too_small = [&](const auto& node) {
    return node->peers && node->peers->cluster_size < nodes.size();
  };
  return copies.size() > 1 &&
         (copies.size() != replicas || 2 * static_cast<uint64_t>(current) <= replicas ||
          !std::ranges::all_of(copies, &StreamCopy::is_of_node) ||
          (!nodes.empty() && std::ranges::all_of(nodes, is_too_small)));
}

void MarkWhatLaterStoresLack(std::vector<StreamCopy>& copies) {
  // One input may be a directory with several stores.
  std::map<std::pair<std::string, std::string>, StreamsOfStore> by_store;
  for (StreamCopy& copy : copies) {
    const stores::jetstream::StreamFolder& folder = copy.folder;
    if (folder.is_raft) continue;
    const size_t end = folder.path.rfind(folder.account + "/streams/");
    by_store[{copy.store_name, end == std::string::npos ? "" : folder.path.substr(0, end)}]
            [stores::jetstream::QualifiedName(folder.account, folder.stream)] = &copy;
  }
  for (const auto& [place, store] : by_store) {
    for (const auto& [other_place, other] : by_store) {
      if (place != other_place) MarkWhatIsLacking(store, other);
    }
  }
}

uint64_t EndOfCommonHistory(const StreamCopy& a, const StreamCopy& b) {
  const stores::Workers alone;
  CopyCursor left(a, alone);
  CopyCursor right(b, alone);
  uint64_t common = 0;
  for (bool has_more = left.NextRecord() && right.NextRecord(); has_more;) {
    const stores::FoundMessage& one = left.message();
    const stores::FoundMessage& other = right.message();
    if (one.sequence == other.sequence) {
      if (one.subject != other.subject || AsText(one.header) != AsText(other.header) ||
          AsText(one.payload) != AsText(other.payload))
        return common;
      common = one.sequence;
    }
    has_more = (one.sequence < other.sequence ? left : right).NextRecord();
  }
  return UINT64_MAX;
}

}  // namespace atrest::rescue
