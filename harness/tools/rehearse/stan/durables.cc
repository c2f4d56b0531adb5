#include "harness/tools/rehearse/stan/durables.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/server/raft_progress.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/stores/stan/consumers.h"
#include "harness/stores/stan/store.h"
#include "harness/tools/rehearse/stan/cluster.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {

Status AddLoggedDurables(const std::string& directory, const std::vector<std::string>& copies,
                         const stores::NamedKeys& keys, Contents& stored) {
  env::PosixFileSystem files;
  const std::string furthest = std::ranges::max(copies, {}, [&](const std::string& copy) {
    return driver::ReadRaftProgress(files, copy + "/" + kCopiedLog).last;
  });
  const stores::Location node{directory, &stores::kStanFileFormat, furthest + "/" + kCopiedLog};
  ATREST_ASSIGN(const auto store, stores::OpenStore(node, {files, keys}));
  ATREST_ASSIGN(const stores::ConsumerList list, store->ListConsumers());
  for (const stores::Consumer& consumer : list.consumers)
    stored[consumer.stream].consumers.try_emplace(consumer.id);
  return {};
}

Status AddMonitoredDurables(uint16_t port, int patience, Contents& seen) {
  using nlohmann::json;
  constexpr std::chrono::milliseconds kPageMax(10'000);
  constexpr char kAllChannels[] = "/streaming/channelsz?subs=1&limit=1000000000";
  ATREST_ASSIGN(const auto text,
                driver::RawNats::Monitored(port, kAllChannels, kPageMax * patience));
  ATREST_ASSIGN(const json page, ParseJsonMessage(text));
  try {
    for (const json& channel : page.value("channels", json())) {
      const auto stream = seen.find(channel.value("name", ""));
      for (const json& it : channel.value("subscriptions", json())) {
        if (stream == seen.end() || !it.value("is_durable", false)) continue;
        stream->second.consumers.try_emplace(stores::DurableId(
            it.value("client_id", ""), it.value("durable_name", ""), it.value("queue_name", "")));
      }
    }
  } catch (const json::exception& error) {
    return {Code::kIo,
            std::string("the server's monitoring has no list of channels: ") + error.what()};
  }
  return {};
}

}  // namespace atrest::rehearse
