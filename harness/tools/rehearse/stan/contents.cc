#include "harness/tools/rehearse/stan/contents.h"

#include <algorithm>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/stores/stan/store.h"
#include "harness/tools/rehearse/sql/database_copy.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

// COPY is a directory, or the data source of a private database.
Result<std::unique_ptr<stores::Store>> OpenStanCopy(const std::string& copy,
                                                    const stores::OpenOptions& options) {
  if (!options.files.Exists(copy)) return OpenDatabaseCopy(copy, options);
  return stores::OpenStore({copy, &stores::kStanFileFormat}, options);
}

Status AddStore(const std::string& directory, const stores::NamedKeys& keys,
                const stores::Workers& workers, StanStored& stored) {
  env::PosixFileSystem files;
  ATREST_ASSIGN(const auto store, OpenStanCopy(directory, {files, keys, workers}));
  ContentsOptions options;
  // Damaged records count too, so that those which a server does not deliver are reported as lost.
  options.mode = stores::ReadMode::kSalvage;
  options.compares_subjects = false;  // The subject is the name of the channel.
  options.on_message = [&](const stores::FoundMessage& message) {
    if (!message.ciphertext.empty()) {
      ++stored.sealed;
    } else if (!message.payload.empty()) {
      ++stored.in_clear;
    }
    stored.largest_message = std::max<uint64_t>(stored.largest_message, message.payload.size());
    if (message.opened_by != nullptr) ++stored.opened[message.opened_by->name];
  };
  ATREST_TRY(AddContents(*store, options, stored.contents));
  stored.nodes.push_back(store->ClusterNodeId());
  return {};
}

}  // namespace

std::string StanStored::MainKey() const {
  const auto most =
      std::ranges::max_element(opened, {}, [](const auto& key) { return key.second; });
  return most == opened.end() ? "" : most->first;
}

Result<StanStored> ReadStan(const std::vector<std::string>& stores, const stores::NamedKeys& keys,
                            const stores::Workers& workers) {
  StanStored stored;
  std::map<std::string, uint64_t> opened;
  for (const std::string& store : stores) {
    ATREST_TRY(AddStore(store, keys, workers, stored));
    stored.main_keys.push_back(stored.MainKey());
    for (const auto& [key, count] : std::exchange(stored.opened, {})) opened[key] += count;
  }
  stored.opened = std::move(opened);
  return stored;
}

std::optional<stores::ServerInfo> ServerInfoIn(const std::string& directory) {
  env::PosixFileSystem files;
  inspect::FileSource file(files, directory + "/" + stores::kServerFile);
  stores::DamageList damage;
  return stores::ReadServer(file, stores::Checksum(stores::Checksum::kIeee), damage);
}

void AddDurables(const std::string& directory, Contents& seen) {
  // If the store cannot be read, its durable subscriptions are reported as lost.
  env::PosixFileSystem files;
  const auto store = OpenStanCopy(directory, {files});
  if (!store.ok()) return;
  const auto list = store.value()->ListConsumers();
  if (!list.ok()) return;
  for (const stores::Consumer& consumer : list.value().consumers) {
    const auto stream = seen.find(consumer.stream);
    if (stream != seen.end()) AddConsumer(consumer, stream->second);
  }
}

}  // namespace atrest::rehearse
