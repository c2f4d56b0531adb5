#include "harness/tools/rehearse/jetstream/sources.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/stores/file_tree.h"
#include "harness/tools/rehearse/jetstream/contents.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

using stores::jetstream::Origin;
using stores::jetstream::StreamBlocks;

// Sets the position of each origin from its last copied record, even if that is removed.
void FindLastCopied(const StreamBlocks& blocks, const stores::jetstream::StreamScan& scan,
                    CopyingStream& stream) {
  stores::jetstream::Sequences recorded;
  for (const stores::jetstream::BlockScan& block : scan.blocks)
    recorded = stores::jetstream::Sequences::UnionOf({&recorded, &block.messages});
  FindPositions(blocks, &scan.log.tail, recorded, stream.last, stream.origins);
}

// Returns the highest sequence that was stored no later than TIME_NS, or 0.
uint64_t LastStoredBy(const StreamBlocks& blocks, int64_t time_ns) {
  uint64_t last = 0;
  const auto& numbers = blocks.folder.blocks;
  for (auto number = numbers.rbegin(); number != numbers.rend() && last == 0; ++number) {
    blocks.Read(*number, [&](const stores::FoundMessage& message) {
      if (message.timestamp_ns <= time_ns) last = std::max(last, message.sequence);
    });
  }
  return last;
}

class SourceWatch {
 public:
  SourceWatch(uint16_t port, const Logins& logins, client::Duration answer_max)
      : port_(port), logins_(logins), answer_max_(answer_max) {}

  // Whether all STREAMS were in contact at this call and at the one before, and have not grown.
  bool IsSettled(const CopyingStreams& streams) {
    std::map<std::string, uint64_t> lasts;
    waiting_.clear();
    for (const auto& [name, stream] : streams) {
      const auto info = Describe(name);
      if (!info.ok() && info.status().code() != Code::kInvalid) waiting_[name] = true;
      if (!info.ok()) continue;
      NoteLink(name, client::PartOf(info.value(), "mirror"));
      for (const nlohmann::json& source : client::PartOf(info.value(), "sources"))
        NoteLink(name, source);
      if (!waiting_.contains(name)) lasts[name] = client::StateIn(info.value()).last;
    }
    return std::exchange(lasts_, lasts) == lasts && waiting_.empty();
  }

  std::set<std::string> Unexplained() const {
    std::set<std::string> names;
    for (const auto& [name, is_unexplained] : waiting_) {
      if (is_unexplained) names.insert(name);
    }
    return names;
  }

 private:
  // Returns kInvalid if the server does not offer the stream.
  Result<nlohmann::json> Describe(const std::string& name) {
    const std::string account = name.substr(0, name.find('/'));
    const Status missing(Code::kInvalid, "no such stream");
    if (!logins_.contains(account)) return missing;
    std::unique_ptr<client::Connection>& connection = connections_[account];
    if (!connection) {
      auto opened = LogIn(port_, answer_max_, logins_.at(account));
      if (opened.status().code() == Code::kRefused) return missing;
      ATREST_ASSIGN(connection, std::move(opened));
    }
    auto info = client::AskApi(*connection, "STREAM.INFO." + name.substr(account.size() + 1));
    if (info.status().code() == Code::kNotFound) return missing;
    ATREST_TRY(info.status());
    ATREST_TRY(info.value().status());
    return std::move(info.value().body);
  }

  void NoteLink(const std::string& name, const nlohmann::json& link) {
    if (!link.is_object() || link.contains("external") || nats::IntegerOf(link, "active") >= 0)
      return;
    const std::string origin = NameOfOrigin(name, {client::TextOf(link, "name")});
    if (Describe(origin).status().code() != Code::kInvalid)
      waiting_[name] |= !link.contains("error");
  }

  const uint16_t port_;
  const Logins& logins_;
  const client::Duration answer_max_;
  std::map<std::string, std::unique_ptr<client::Connection>> connections_;  // By account.
  std::map<std::string, uint64_t> lasts_;
  std::map<std::string, bool> waiting_;  // True if the server gives no reason.
};

}  // namespace

std::string NameOfOrigin(const std::string& stream, const Origin& origin) {
  return stream.substr(0, stream.find('/') + 1) + origin.stream;
}

void SourceFinder::Add(const StreamBlocks& blocks, const stores::jetstream::StreamScan& scan) {
  if (blocks.folder.is_raft) return;
  const stores::jetstream::Place& logged = scan.log.tail.last;
  CopyingStream stream{logged.sequence > scan.last.sequence ? logged : scan.last,
                       stores::jetstream::OriginsOf(blocks.files.meta.json)};
  std::erase_if(stream.origins, [](const Origin& origin) { return !origin.api.empty(); });
  if (stream.origins.empty()) return;
  FindLastCopied(blocks, scan, stream);
  const std::lock_guard lock(mutex_);
  CopyingStream& known = streams_[StreamName(blocks.folder.account, blocks.folder.stream)];
  if (stream.last.sequence >= known.last.sequence) known = std::move(stream);
}

// A stream cannot have had a message that is younger than its own last one. If it keeps no record
// from an origin, as an emptied queue does, it is taken to have had all older ones.
Result<CopyingStreams> SourceFinder::Finish(const Folders& copies, const stores::NamedKeys& keys) {
  struct Link {
    Origin* origin;
    int64_t last_ns;
    uint64_t older = 0;
  };
  std::multimap<std::string, Link> links;  // By the name of the origin.
  for (auto& [name, stream] : streams_) {
    for (Origin& origin : stream.origins) {
      if (!origin.is_mirrored && stream.last.timestamp_ns > 0)
        links.emplace(NameOfOrigin(name, origin), Link{&origin, stream.last.timestamp_ns});
    }
  }
  for (size_t i = 0; i < copies.size() && !links.empty(); ++i) {
    stores::PosixTree tree(copies[i], {.follow_links = true});
    ATREST_ASSIGN(auto entries, tree.List());
    const stores::StoreToRead store{tree, std::move(entries), copies[i], keys, {}};
    for (const auto& folder : stores::jetstream::FoldersOf(store)) {
      auto [link, end] = links.equal_range(StreamName(folder.account, folder.stream));
      if (folder.is_raft || link == end) continue;
      stores::jetstream::Keyring keyring(keys);
      const auto files = ReadStreamFiles(tree, folder, keyring);
      for (; link != end; ++link) {
        Link& it = link->second;
        it.older = std::max(it.older, LastStoredBy({tree, folder, files}, it.last_ns));
      }
    }
  }
  for (const auto& [name, link] : links) {
    uint64_t& position = link.origin->position;
    position = position == 0 ? link.older : std::min(position, link.older);
  }
  return std::move(streams_);
}

std::set<std::string> AwaitSources(NodeGroup& nodes, const Logins& logins,
                                   const CopyingStreams& streams, NodeGroup::Duration limit) {
  if (streams.empty() || !nodes.Refusal().empty()) return {};
  SourceWatch watch(nodes.port(), logins, limit);
  nodes.Await(limit, [&] { return watch.IsSettled(streams); });
  return watch.Unexplained();
}

}  // namespace atrest::rehearse
