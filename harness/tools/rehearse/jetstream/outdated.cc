#include "harness/tools/rehearse/jetstream/outdated.h"

#include <algorithm>
#include <deque>

#include "harness/tools/copies/jetstream/merge.h"
#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/settlement.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

using stores::jetstream::ConsumerFiles;

// HELD are the messages that COPY had before it was merged with the other REPLICAS.
void NoteRemoved(const rescue::StreamCopy& copy, const stores::jetstream::Sequences& held,
                 const std::vector<const rescue::StreamCopy*>& replicas, Outdated& outdated) {
  const bool is_behind = std::ranges::any_of(
      replicas, [&](const auto* other) { return rescue::IsLogBehind(copy, *other); });
  const bool is_queue = stores::jetstream::RulesOf(copy.files.meta.json).retention !=
                        stores::jetstream::Retention::kLimits;
  stores::jetstream::Sequences removed = held;
  for (const rescue::StreamCopy* replica : replicas)
    removed = removed.Without(replica->contents.held);
  if (is_queue) {
    outdated.acknowledged[copy.folder.shown] = removed;
  } else if (is_behind) {
    outdated.messages[copy.folder.shown] = removed;
  }
}

// COPIES are those of one stream. Adds to the entry of each copy's store in ALL.
void NoteOutdated(const std::vector<rescue::StreamCopy*>& copies, const rescue::NodeMetadata& nodes,
                  std::map<std::string, Outdated>& all) {
  std::map<const rescue::StreamCopy*, stores::jetstream::Sequences> held;
  for (const rescue::StreamCopy* copy : copies) {
    held[copy] = copy->contents.held;
    if (copy->replayed)
      held[copy] = stores::jetstream::Sequences::UnionOf({&held[copy], &copy->replayed->held});
    for (const ConsumerFiles& consumer : copy->files.consumers)
      all[copy->store_name].consumers.emplace(copy->folder.shown, consumer.name);
  }
  rescue::MergedStream merged = rescue::MergeCopies(copies, nodes, true);
  Conserve(merged, {.destination = rescue::Destination::kAllVersions});
  // If the merge is in doubt, everything that any node has must be served.
  const bool is_certain = merged.remarks.to_check.empty();
  for (const rescue::StreamCopy* copy : copies) {
    Outdated& outdated = all[copy->store_name];
    const std::string& name = copy->folder.shown;
    for (const ConsumerFiles& consumer : copy->files.consumers)
      outdated.consumers.erase({name, consumer.name});
    if (!is_certain) {
      std::erase_if(outdated.consumers, [&](const auto& it) { return it.first == name; });
    } else if (!std::ranges::contains(merged.copies, copy)) {
      outdated.streams.insert(name);
    } else {
      NoteRemoved(*copy, held[copy], {merged.copies.begin(), merged.copies.end()}, outdated);
    }
  }
}

class CurrentStore : public stores::Store, private stores::MessageVisitor {
 public:
  CurrentStore(stores::Store& store, const Outdated& outdated)
      : store_(store), outdated_(outdated) {}

  Result<std::vector<stores::StreamInfo>> ListStreams() override {
    ATREST_ASSIGN(auto streams, store_.ListStreams());
    std::erase_if(streams, [&](const auto& it) { return outdated_.streams.contains(it.name); });
    return streams;
  }
  Status ReadMessages(const stores::ReadRequest& request,
                      stores::MessageVisitor& visitor) override {
    visitor_ = &visitor;
    return store_.ReadMessages(request, *this);
  }
  Result<stores::ConsumerList> ListConsumers() override {
    ATREST_ASSIGN(stores::ConsumerList list, store_.ListConsumers());
    std::erase_if(list.consumers, [&](const stores::Consumer& it) {
      return outdated_.streams.contains(it.stream) ||
             outdated_.consumers.contains({it.stream, it.name});
    });
    return list;
  }

 private:
  Status See(const stores::FoundMessage& message) override {
    const auto is_in = [&](const auto& streams) {
      const auto own = streams.find(message.stream);
      return own != streams.end() && own->second.Contains(message.sequence);
    };
    if (is_in(outdated_.messages)) return {};
    if (!is_in(outdated_.acknowledged)) return visitor_->See(message);
    stores::FoundMessage expired = message;
    expired.expires_ns = 0;
    return visitor_->See(expired);
  }
  Status See(const stores::Unread& unread) override { return visitor_->See(unread); }

  stores::Store& store_;
  const Outdated& outdated_;
  stores::MessageVisitor* visitor_ = nullptr;
};

}  // namespace

Result<std::map<std::string, Outdated>> FindOutdated(const std::vector<std::string>& stores,
                                                     const stores::NamedKeys& keys,
                                                     const stores::Workers& workers) {
  std::map<std::string, Outdated> all;
  if (stores.size() < 2) return all;
  std::deque<stores::PosixTree> trees;
  std::deque<stores::StoreToRead> listed;
  std::deque<rescue::ExaminedStore> examined;
  rescue::NodeMetadata nodes;
  std::map<std::string, std::vector<rescue::StreamCopy*>> streams;
  for (const std::string& directory : stores) {
    stores::PosixTree& tree =
        trees.emplace_back(directory, stores::PosixTree::Options{.follow_links = true});
    ATREST_ASSIGN(auto files, tree.List());
    listed.push_back({tree, std::move(files), directory, keys, workers});
    ATREST_ASSIGN(examined.emplace_back(), rescue::ExamineStore(listed.back(), directory, {}));
    nodes.insert(nodes.end(), examined.back().metadata.begin(), examined.back().metadata.end());
    for (rescue::StreamCopy& copy : examined.back().copies) {
      if (copy.is_of_node && !copy.IsLeftover())
        streams[stores::jetstream::QualifiedName(copy.folder.account, copy.folder.stream)]
            .push_back(&copy);
    }
  }
  for (const auto& [name, copies] : streams) NoteOutdated(copies, nodes, all);
  return all;
}

std::unique_ptr<stores::Store> WithoutOutdated(stores::Store& store, const Outdated& outdated) {
  return std::make_unique<CurrentStore>(store, outdated);
}

}  // namespace atrest::rehearse
