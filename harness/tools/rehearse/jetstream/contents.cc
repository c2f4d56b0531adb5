#include "harness/tools/rehearse/jetstream/contents.h"

#include <algorithm>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/settings.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/stores/jetstream/store.h"
#include "harness/stores/jetstream/surveyed.h"
#include "harness/tools/rehearse/jetstream/outdated.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

using stores::jetstream::ConsumerFiles;
using stores::jetstream::KeyFile;
using stores::jetstream::StreamFiles;
using stores::jetstream::StreamFolder;

Status AddJetstreamContents(const std::string& directory, const stores::NamedKeys& keys,
                            const stores::Workers& workers, const Outdated& outdated,
                            JetstreamStored& stored) {
  env::PosixFileSystem files;
  ATREST_ASSIGN(const auto store,
                stores::OpenStore({directory, &stores::kJetStreamFormat}, {files, keys, workers}));
  ContentsOptions options;
  options.on_message = [&](const stores::FoundMessage& message) {
    stored.has_headers = stored.has_headers || !message.header.empty();
    stored.largest_message =
        std::max<uint64_t>(stored.largest_message, message.header.size() + message.payload.size());
  };
  return AddContents(*WithoutOutdated(*store, outdated), options, stored.contents);
}

// A durable consumer without an inactive_threshold stays for ever.
int64_t IdleLimitOf(const ConsumerFiles& consumer) {
  constexpr int64_t kEphemeralDefaultNs = 5'000'000'000;
  const nats::ConsumerSettings settings(consumer.meta.json);
  if (settings.inactive_threshold_ns() > 0) return settings.inactive_threshold_ns();
  return !settings.is_readable() || settings.is_durable() ? stores::kNeverExpires
                                                          : kEphemeralDefaultNs;
}

// Collects what only JetStream's own files tell: accounts, peers, key files and ciphers.
class StoreTaker {
 public:
  StoreTaker(const stores::StoreToRead& store, const Outdated& outdated, JetstreamStored& stored)
      : store_(store), outdated_(outdated), stored_(stored) {}

  void Take() {
    stores::jetstream::SurveyedStore all;
    for (StreamFolder& folder : stores::jetstream::FoldersOf(store_))
      all.emplace_back().folder = std::move(folder);
    store_.workers.ForEach(all.size(), [&](size_t i) {
      stores::jetstream::Keyring keys(store_.keys);
      all[i].files = ReadStreamFiles(store_.tree, all[i].folder, keys);
    });
    for (const auto& surveyed : all) {
      CountKeys(surveyed.files, surveyed.folder.is_raft);
      if (surveyed.folder.is_raft && surveyed.folder.name == "_meta_") TakePeers(surveyed.folder);
      if (!surveyed.folder.is_raft) TakeStream(surveyed.folder, surveyed.files);
    }
    if (stored_.writer.empty()) stored_.writer = stores::jetstream::WriterOf(all).name;
  }

 private:
  void TakePeers(const StreamFolder& folder) {
    if (const auto peers = stores::jetstream::ReadRaftGroup(store_.tree, folder).peers)
      stored_.peers.insert(peers->ids.begin(), peers->ids.end());
  }

  void TakeStream(const StreamFolder& folder, const StreamFiles& files) {
    const std::string name = StreamName(folder.account, folder.stream);
    const auto stream = stored_.contents.find(name);
    if (stream == stored_.contents.end() || outdated_.streams.contains(folder.shown)) return;
    for (const ConsumerFiles& consumer : files.consumers) {
      const auto known = stream->second.consumers.find(consumer.name);
      if (known == stream->second.consumers.end() ||
          outdated_.consumers.contains({folder.shown, consumer.name}))
        continue;
      known->second.idle_limit_ns = IdleLimitOf(consumer);
      if (!consumer.state) continue;
      known->second.deliveries =
          std::max(known->second.deliveries, consumer.state->delivered.consumer);
    }
    stored_.accounts.insert(folder.account.empty() ? "$G" : folder.account);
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
  const Outdated& outdated_;
  JetstreamStored& stored_;
};

}  // namespace

std::string JetstreamStored::MainKey() const {
  const auto most =
      std::ranges::max_element(opened, {}, [](const auto& key) { return key.second; });
  return most == opened.end() ? "" : most->first;
}

Result<JetstreamStored> ReadJetstream(const std::vector<std::string>& stores,
                                      const stores::NamedKeys& keys,
                                      const stores::Workers& workers) {
  JetstreamStored stored;
  ATREST_ASSIGN(auto outdated, FindOutdated(stores, keys, workers));
  for (const std::string& directory : stores) {
    ATREST_TRY(AddJetstreamContents(directory, keys, workers, outdated[directory], stored));
    stores::PosixTree tree(directory, {.follow_links = true});
    ATREST_ASSIGN(auto files, tree.List());
    const stores::StoreToRead store{tree, std::move(files), directory, keys, workers};
    StoreTaker(store, outdated[directory], stored).Take();
  }
  return stored;
}

Result<Contents> ReadJetstreamContents(const std::string& store, const stores::NamedKeys& keys,
                                       const stores::Workers& workers) {
  JetstreamStored stored;
  ATREST_TRY(AddJetstreamContents(store, keys, workers, {}, stored));
  return std::move(stored.contents);
}

}  // namespace atrest::rehearse
