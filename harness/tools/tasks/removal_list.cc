#include "harness/tools/tasks/removal_list.h"

#include <algorithm>
#include <utility>

#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/removals.h"

namespace atrest::tasks {

using rescue::Removal;
using stores::jetstream::StreamFolder;

void RemovalList::Observe(const stores::StoreToRead& store, const StreamFolder& folder,
                          const stores::jetstream::StreamFiles& files,
                          const stores::jetstream::StreamScan& scan) {
  if (folder.is_raft) return;
  rescue::StreamCopy copy = rescue::CopyOf(store, folder, files, scan, std::nullopt);
  if (copy.replayed) copy.contents = *copy.replayed;
  rescue::AddLogHistory({&copy});
  std::vector<Removal> removals = rescue::FindRemovals({&copy}).all;
  std::erase_if(removals, [&](const Removal& it) {
    return !lists_all_ && it.kind >= Removal::Kind::kAcknowledgement;
  });
  const std::lock_guard lock(mutex_);
  if (!removals.empty() && !has_raft_groups_) {
    has_raft_groups_ =
        std::ranges::any_of(stores::jetstream::LayoutOf(store).folders, &StreamFolder::is_raft);
  }
  const std::string account = folder.account.empty() ? "$G" : folder.account;
  streams_[account + "/" + folder.stream][folder.path] = std::move(removals);
}

std::vector<rescue::ListedRemoval> RemovalList::Take(const analysis::Commands& commands) {
  const auto messages_in = [](const auto& replica) {
    uint64_t messages = 0;
    for (const Removal& it : replica.second) messages += it.size();
    return messages;
  };
  const std::string more = has_raft_groups_.value_or(false) ? " --single-server" : "";
  std::vector<rescue::ListedRemoval> listed;
  for (auto& [stream, replicas] : streams_) {
    for (Removal& it : std::ranges::max_element(replicas, {}, messages_in)->second) {
      std::string command = commands.Rescue(rescue::RemovalOption(stream, {&it}) + more);
      listed.push_back({stream, std::move(it), std::move(command)});
    }
  }
  return listed;
}

}  // namespace atrest::tasks
