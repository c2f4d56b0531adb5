#include "harness/stores/jetstream/store.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/streams.h"
#include "harness/stores/probe.h"
#include "reference/base/assign.h"

namespace atrest::stores::jetstream {
namespace {

// The configuration in a meta.inf. Members that are missing or of another type read as empty.
class StoredConfiguration {
 public:
  explicit StoredConfiguration(const Metafile& meta) {
    if (meta.json.empty()) return;
    auto parsed = ParseJsonMessage(meta.json);
    if (parsed.ok() && parsed.value().is_object()) json_ = std::move(parsed).value();
  }

  bool empty() const { return json_.empty(); }
  int64_t Number(const char* member) const {
    const auto found = json_.find(member);
    return found != json_.end() && found->is_number_integer() ? found->get<int64_t>() : 0;
  }
  std::string Text(const char* member) const {
    const auto found = json_.find(member);
    return found != json_.end() && found->is_string() ? found->get<std::string>() : "";
  }

 private:
  nlohmann::json json_ = nlohmann::json::object();
};

// Tells when a stream's own rules remove a message: by its age, or once it is acknowledged.
class RetentionRules {
 public:
  explicit RetentionRules(const StreamFiles& files) : consumers_(files.consumers) {
    const StoredConfiguration configuration(files.meta);
    max_age_ns_ = configuration.Number("max_age");
    is_work_queue_ = configuration.Text("retention") == "workqueue";
    is_interest_ = configuration.Text("retention") == "interest";
    for (const auto& [path, entries] : files.side_files) {
      if (!path.ends_with("thw.db")) continue;
      for (const SideEntry& entry : entries) own_expiry_[entry.sequence] = entry.timestamp_ns;
    }
  }

  int64_t ExpiryOf(const FoundMessage& message) const {
    if (IsConsumed(message.sequence)) return 0;
    const bool ages = max_age_ns_ > 0 && message.timestamp_ns < kNeverExpires - max_age_ns_;
    const int64_t by_age = ages ? message.timestamp_ns + max_age_ns_ : kNeverExpires;
    const auto own = own_expiry_.find(message.sequence);
    return own == own_expiry_.end() ? by_age : std::min(by_age, own->second);
  }

 private:
  bool IsConsumed(uint64_t sequence) const {
    const auto has_acknowledged = [&](const ConsumerFiles& consumer) {
      if (!consumer.state) return false;
      const ConsumerState& state = *consumer.state;
      return sequence <= state.acknowledged.stream ||
             (sequence <= state.delivered.stream && !state.pending.contains(sequence));
    };
    return (is_work_queue_ && std::ranges::any_of(consumers_, has_acknowledged)) ||
           (is_interest_ && std::ranges::all_of(consumers_, has_acknowledged));
  }

  const std::vector<ConsumerFiles>& consumers_;
  int64_t max_age_ns_ = 0;
  bool is_work_queue_ = false;
  bool is_interest_ = false;
  std::map<uint64_t, int64_t> own_expiry_;  // Of messages that have their own time to live.
};

// Passes on every record, and adds the size of unread bytes to their description.
class SalvageFilter : public MessageVisitor {
 public:
  explicit SalvageFilter(MessageVisitor& next) : next_(next) {}

  Status See(const FoundMessage& message) override { return next_.See(message); }
  Status See(const Unread& unread) override {
    Unread described = unread;
    described.why = std::to_string(unread.bytes) + " bytes: " + unread.why;
    return next_.See(described);
  }

 private:
  MessageVisitor& next_;
};

// Passes on only the messages that a server would deliver.
class ServedFilter : public MessageVisitor {
 public:
  ServedFilter(const StreamFiles& files, const ListedStream& stream, uint64_t first_sequence,
               MessageVisitor& next)
      : rules_(files), stream_(stream), first_sequence_(first_sequence), next_(next) {}

  Status See(const FoundMessage& message) override {
    if (message.kind != FoundKind::kMessage || message.is_deleted) return Status();
    if (!message.is_right) {
      return See(Unread{message.stream, message.file, message.offset, 0, "a message is damaged"});
    }
    if (message.sequence < first_sequence_) return Status();
    served_ = message;
    served_.replica_of = stream_.replica_of;
    served_.expires_ns = rules_.ExpiryOf(message);
    return next_.See(served_);
  }
  Status See(const Unread& unread) override {
    Unread named = unread;
    named.replica_of = stream_.replica_of;
    return next_.See(named);
  }

 private:
  const RetentionRules rules_;
  const ListedStream& stream_;
  const uint64_t first_sequence_;
  MessageVisitor& next_;
  FoundMessage served_;  // Reused for the memory of its strings.
};

int32_t ClampedToInt32(int64_t number) {
  return static_cast<int32_t>(std::clamp<int64_t>(number, 0, INT32_MAX));
}

Consumer ToConsumer(const std::string& stream, const ConsumerFiles& files) {
  constexpr int64_t kNsPerSecond = 1'000'000'000;
  const StoredConfiguration configuration(files.meta);
  Consumer consumer;
  consumer.stream = stream;
  consumer.id = consumer.name = files.name;
  consumer.is_temporary =
      !configuration.empty() && (configuration.Text("durable_name").empty() ||
                                 configuration.Number("inactive_threshold") > 0);
  consumer.max_in_flight = ClampedToInt32(configuration.Number("max_ack_pending"));
  consumer.ack_wait_s = ClampedToInt32(configuration.Number("ack_wait") / kNsPerSecond);
  if (!files.state) return consumer;
  consumer.has_position = true;
  consumer.ack_floor = files.state->acknowledged.stream;
  consumer.last_sent = files.state->delivered.stream;
  for (const auto& [sequence, delivery] : files.state->pending)
    consumer.unacknowledged.insert(sequence);
  return consumer;
}

// The directories above a store can name its account and stream, so links and dots are resolved.
std::string ResolvedPath(const std::string& directory) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(directory, error);
  return error ? directory : path.string();
}

class JetStreamStore : public Store {
 public:
  JetStreamStore(const std::string& directory, const OpenOptions& options)
      : tree_(directory, {.follow_links = true}),
        store_{tree_, {}, ResolvedPath(directory), options.keys, options.workers},
        keyring_(store_.keys) {}

  Status ListFiles() {
    ATREST_ASSIGN(store_.files, tree_.List());
    streams_ = ListedStreams(store_, keyring_);
    return Status();
  }

  Result<std::vector<StreamInfo>> ListStreams() override {
    std::vector<StreamInfo> streams;
    streams.reserve(streams_.size());
    for (const auto& [folder, replica_of] : streams_)
      streams.push_back({folder.shown, QualifiedName(folder.account, folder.stream), replica_of});
    return streams;
  }

  Status ReadMessages(const ReadRequest& request, MessageVisitor& visitor) override {
    for (const ListedStream& stream : streams_) {
      if (!request.streams.contains(stream.folder.shown)) continue;
      const StreamFiles files = ReadStreamFiles(tree_, stream.folder, keyring_);
      if (request.mode == ReadMode::kSalvage) {
        SalvageFilter filter(visitor);
        ATREST_TRY(ReadListedStream(store_, stream, files, filter));
      } else {
        ServedFilter filter(files, stream, request.first_sequence, visitor);
        ATREST_TRY(ReadFolder(store_, stream.folder, files, filter));
      }
    }
    return Status();
  }

  // Each consumer has its own directory, so damage never hides one: it only loses its position.
  Result<ConsumerList> ListConsumers() override {
    ConsumerList list;
    for (const ListedStream& stream : streams_) {
      for (const ConsumerFiles& files : ReadConsumerFiles(tree_, stream.folder, keyring_))
        list.consumers.push_back(ToConsumer(stream.folder.shown, files));
    }
    return list;
  }

 private:
  PosixTree tree_;
  StoreToRead store_;
  Keyring keyring_;
  std::vector<ListedStream> streams_;
};

// Searches breadth first, deep enough for a directory that holds the stores of a cluster's nodes.
bool IsJetStreamStore(Probe& probe, const std::string& address) {
  constexpr size_t kSearchDepth = 8;
  std::vector<std::string> level = {""};
  for (size_t depth = 0; depth < kSearchDepth; ++depth) {
    std::vector<TreeEntry> files;
    std::vector<std::string> next;
    for (const std::string& directory : level) {
      for (const env::DirectoryEntry& entry : probe.List(JoinPath(address, directory))) {
        std::error_code error;
        const std::string path = directory + entry.name;
        const bool is_linked = !entry.is_directory && !entry.is_regular &&
                               std::filesystem::is_directory(JoinPath(address, path), error);
        if (entry.is_directory || is_linked) {
          next.push_back(path + "/");
        } else {
          files.push_back({path});
        }
      }
    }
    if (IsStore(files)) return true;
    level = std::move(next);
  }
  return false;
}

Result<std::unique_ptr<Store>> OpenJetStreamStore(const std::string& address,
                                                  const OpenOptions& options) {
  auto store = std::make_unique<JetStreamStore>(address, options);
  ATREST_TRY(store->ListFiles());
  return std::unique_ptr<Store>(std::move(store));
}

}  // namespace
}  // namespace atrest::stores::jetstream

namespace atrest::stores {

const Format kJetStreamFormat = {"jetstream", "a JetStream store", ServerProduct::kJetStream,
                                 jetstream::IsJetStreamStore, jetstream::OpenJetStreamStore};

}  // namespace atrest::stores
