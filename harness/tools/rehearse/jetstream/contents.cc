#include "harness/tools/rehearse/jetstream/contents.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/streams.h"
#include "harness/stores/jetstream/surveyed.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

using Json = nlohmann::json;
using stores::FoundMessage;
using stores::Unread;
using stores::jetstream::ConsumerFiles;
using stores::jetstream::ConsumerState;
using stores::jetstream::KeyFile;
using stores::jetstream::StreamFiles;
using stores::jetstream::StreamFolder;

Json ObjectIn(const std::string& text) {
  if (text.empty()) return Json::object();
  auto json = ParseJsonMessage(text);
  return json.ok() && json.value().is_object() ? std::move(json).value() : Json::object();
}

int64_t NumberIn(const Json& object, const char* member) {
  const auto found = object.find(member);
  return found != object.end() && found->is_number_integer() ? found->get<int64_t>() : 0;
}

std::string TextIn(const Json& object, const char* member) {
  const auto found = object.find(member);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

// When a stream's own rules remove its messages: by their age, or when they are acknowledged.
class Rules {
 public:
  explicit Rules(const StreamFiles& files) : files_(files) {
    const Json config = ObjectIn(files.meta.json);
    max_age_ = NumberIn(config, "max_age");
    const std::string retention = TextIn(config, "retention");
    is_queue_ = retention == "workqueue";
    is_interest_ = retention == "interest";
    for (const auto& [path, entries] : files.side_files) {
      if (!path.ends_with("thw.db")) continue;
      for (const auto& entry : entries) ends_[entry.sequence] = entry.timestamp_ns;
    }
  }

  int64_t EndOf(const FoundMessage& message) const {
    int64_t end = max_age_ > 0 ? message.timestamp_ns + max_age_ : kNever;
    if (const auto own = ends_.find(message.sequence); own != ends_.end())
      end = std::min(end, own->second);
    return IsDone(message.sequence) ? 0 : end;
  }

 private:
  bool IsDone(uint64_t sequence) const {
    const auto has_acked = [&](const ConsumerFiles& consumer) {
      if (!consumer.state) return false;
      const ConsumerState& state = *consumer.state;
      return sequence <= state.acknowledged.stream ||
             (sequence <= state.delivered.stream && !state.pending.contains(sequence));
    };
    return (is_queue_ && std::ranges::any_of(files_.consumers, has_acked)) ||
           (is_interest_ && std::ranges::all_of(files_.consumers, has_acked));
  }

  const StreamFiles& files_;
  int64_t max_age_ = 0;
  bool is_queue_ = false;
  bool is_interest_ = false;
  std::map<uint64_t, int64_t> ends_;  // of single messages
};

class StreamTaker : public stores::MessageVisitor {
 public:
  StreamTaker(const StreamFiles& files, Stream& stream) : rules_(files), stream_(stream) {}

  Status See(const FoundMessage& message) override {
    if (message.kind != stores::FoundKind::kMessage || message.is_deleted) return Status();
    if (!message.is_right) return See(Unread{{}, message.file, message.offset, 0, "is damaged"});
    if (message.opened_by == nullptr) ++clear_;
    stream_.messages.push_back(
        {message.sequence, SumOf(message.subject, AsText(message.header), AsText(message.payload)),
         rules_.EndOf(message)});
    return Status();
  }
  Status See(const Unread& unread) override {
    if (stream_.unread++ == 0) stream_.unread_why = unread.file + ": " + unread.why;
    return Status();
  }

  uint64_t clear() const { return clear_; }

 private:
  const Rules rules_;
  Stream& stream_;
  uint64_t clear_ = 0;
};

Consumer ConsumerOf(const ConsumerFiles& files) {
  Consumer consumer;
  const Json config = ObjectIn(files.meta.json);
  consumer.is_passing = !config.empty() && (TextIn(config, "durable_name").empty() ||
                                            NumberIn(config, "inactive_threshold") > 0);
  if (!files.state) return consumer;
  consumer.is_known = true;
  consumer.acknowledged = files.state->acknowledged.stream;
  consumer.delivered = files.state->delivered.stream;
  consumer.pending = files.state->pending.size();
  return consumer;
}

class StoreTaker {
 public:
  StoreTaker(const stores::StoreToRead& store, JetstreamStored& stored)
      : store_(store), stored_(stored), keys_(store.keys) {}

  Status Take() {
    stores::jetstream::SurveyedStore all;
    for (StreamFolder& folder : stores::jetstream::FoldersOf(store_)) {
      auto& surveyed = all.emplace_back();
      surveyed.files = ReadStreamFiles(store_.tree, folder, keys_);
      surveyed.folder = std::move(folder);
      CountKeys(surveyed.files, surveyed.folder.is_raft);
      if (surveyed.folder.is_raft && surveyed.folder.name == "_meta_") TakePeers(surveyed.folder);
      if (!surveyed.folder.is_raft) ATREST_TRY(TakeStream(surveyed.folder, surveyed.files));
    }
    if (stored_.writer.empty()) stored_.writer = stores::jetstream::WriterOf(all).name;
    return Status();
  }

 private:
  void TakePeers(const StreamFolder& folder) {
    if (const auto peers = stores::jetstream::ReadRaftGroup(store_.tree, folder).peers)
      stored_.peers.insert(peers->ids.begin(), peers->ids.end());
  }

  Status TakeStream(const StreamFolder& folder, const StreamFiles& files) {
    const std::string name = StreamName(folder.account, folder.stream);
    stored_.accounts.insert(folder.account.empty() ? "$G" : folder.account);
    Stream& stream = stored_.contents[name];
    StreamTaker taker(files, stream);
    ATREST_TRY(ReadFolder(store_, folder, files, taker));
    Sort(stream.messages);
    for (const ConsumerFiles& consumer : files.consumers) {
      Consumer& known = stream.consumers[consumer.name];
      const Consumer own = ConsumerOf(consumer);
      if (!known.is_known || own.delivered > known.delivered) known = own;
    }
    if (files.meta.key || !files.block_keys.empty()) {
      SeeClear(name, files, taker.clear());
    } else {
      stored_.clear_streams.insert(name);
    }
    return Status();
  }

  void SeeClear(const std::string& name, const StreamFiles& files, uint64_t messages) {
    auto& in_clear = stored_.in_clear;
    if (messages > 0)
      in_clear[name] = std::to_string(messages) + (messages == 1 ? " message" : " messages");
    if (files.is_index_clear) in_clear[name + ", index.db"] = "the subjects of its messages";
    for (const auto& [path, entries] : files.side_files) {
      const bool has_text =
          std::ranges::any_of(entries, [](const auto& entry) { return !entry.text.empty(); });
      const std::string file = path.substr(path.rfind('/') + 1);
      if (has_text) {
        in_clear[name + ", " + file] =
            file == "sources.db" ? "the names of other streams" : "subjects of its messages";
      }
    }
  }

  void CountKeys(const StreamFiles& files, bool is_raft) {
    const auto count = [&](const KeyFile& key) {
      ++stored_.key_files;
      if (key.opened) ++stored_.opened[key.opened->by->name];
      // Those of Raft groups have one cipher, whatever is configured.
      if (!is_raft && key.cipher)
        stored_.ciphers.insert(*key.cipher == stores::Cipher::kAes ? "aes" : "chacha");
    };
    if (files.meta.key) count(*files.meta.key);
    for (const auto& [number, key] : files.block_keys) count(key);
    for (const ConsumerFiles& consumer : files.consumers) {
      if (consumer.meta.key) count(*consumer.meta.key);
    }
  }

  const stores::StoreToRead& store_;
  JetstreamStored& stored_;
  stores::jetstream::Keyring keys_;
};

}  // namespace

std::string JetstreamStored::MainKey() const {
  const auto most =
      std::ranges::max_element(opened, {}, [](const auto& key) { return key.second; });
  return most == opened.end() ? "" : most->first;
}

Result<JetstreamStored> ReadJetstream(const std::vector<std::string>& stores,
                                      const stores::NamedKeys& keys) {
  JetstreamStored stored;
  for (const std::string& directory : stores) {
    stores::PosixTree tree(directory);
    ATREST_ASSIGN(auto files, tree.List());
    const stores::StoreToRead store{tree, std::move(files), directory, keys};
    ATREST_TRY(StoreTaker(store, stored).Take());
  }
  return stored;
}

}  // namespace atrest::rehearse
