#include "harness/stores/stan/store.h"

#include <algorithm>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/stan/channel_reading.h"
#include "harness/stores/stan/consumers.h"
#include "reference/base/assign.h"

namespace atrest::stores {
namespace {

class StanFileStore : public Store {
 public:
  explicit StanFileStore(StanDirectory directory) : directory_(std::move(directory)) {
    const auto server = Server();
    directory_.may_be_of_node = !server || !server->node_id.empty();
  }

  Result<std::vector<StreamInfo>> ListStreams() override {
    std::vector<StreamInfo> streams;
    streams.reserve(directory_.layout.channels.size());
    for (const auto& [name, files] : directory_.layout.channels) streams.push_back({name, name});
    return streams;
  }

  Status ReadMessages(const ReadRequest& request, MessageVisitor& visitor) override {
    if (request.mode == ReadMode::kSalvage)
      return SalvageChannels(directory_, request.streams, visitor);
    for (const std::string& channel : request.streams)
      ATREST_TRY(ReadServedChannel(directory_, channel, request.first_sequence, visitor));
    return Status();
  }

  Status ListMessages(const std::string& stream, const EntryVisitor& visit) override {
    return ListServedChannel(directory_, stream, visit);
  }

  Result<ConsumerList> ListConsumers() override {
    ConsumerList list;
    for (const auto& [channel, files] : directory_.layout.channels) {
      const std::string name = channel + "/" + kSubscriptionsFile;
      inspect::FileSource file(directory_.options.files, directory_.path + "/" + name);
      DamageList damage;
      AppendDurables(channel, ReadSubscriptions(file, directory_.checksum, damage), list.consumers);
      for (const DamagedBytes& bytes : damage) {
        Unread& unread = list.damage.emplace_back(UnreadBytes(channel, name, bytes));
        unread.kind = UnreadKind::kMetadata;
        unread.is_tail = bytes.offset + bytes.bytes == file.size() && file.size() > kFirstOffset;
        unread.is_tolerated = !files.subscriptions;
      }
    }
    return list;
  }

  std::string ClusterNodeId() override { return Server().value_or(ServerInfo()).node_id; }

 private:
  std::optional<ServerInfo> Server() const {
    inspect::FileSource file(directory_.options.files, directory_.path + "/" + kServerFile);
    DamageList damage;
    return ReadServer(file, directory_.checksum, damage);
  }

  StanDirectory directory_;
};

bool IsStanFileStore(Probe& probe, const std::string& address) {
  const DirectoryEntries entries = probe.List(address);
  if (HasFileNamed(entries, "raft.log")) return false;
  if (HasFileNamed(entries, kServerFile) || HasFileNamed(entries, kClientsFile)) return true;
  if (IsChannelDirectory(entries)) return false;
  // A store that has lost its own files still has channels.
  return std::ranges::any_of(entries, [&](const env::DirectoryEntry& entry) {
    return entry.is_directory && IsChannelDirectory(probe.List(JoinPath(address, entry.name)));
  });
}

Result<std::unique_ptr<Store>> OpenStanFileStore(const std::string& address,
                                                 const OpenOptions& options) {
  ATREST_ASSIGN(auto layout, inspect::ReadLayout(options.files, address));
  // A store is often the root of an ext4 volume.
  std::erase_if(layout.channels, [](const auto& it) {
    return it.first == "lost+found" && !it.second.subscriptions && it.second.slices.empty();
  });
  return std::unique_ptr<Store>(std::make_unique<StanFileStore>(
      StanDirectory{address, options, Checksum(options.crc_polynomial), std::move(layout)}));
}

}  // namespace

const Format kStanFileFormat = {"stan", "a NATS Streaming file store",
                                ServerProduct::kNatsStreaming, IsStanFileStore, OpenStanFileStore};

bool IsChannelDirectory(const DirectoryEntries& entries) {
  return HasFileMatching(entries, [](const std::string& file) {
    const bool is_slice = file.starts_with(kSlicePrefix) &&
                          (file.ends_with(kDataSuffix) || file.ends_with(kIndexSuffix));
    return is_slice || file == kSubscriptionsFile;
  });
}

}  // namespace atrest::stores
