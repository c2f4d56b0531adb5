#include "harness/stores/formats/store_formats.h"

#include <utility>

#include "harness/stores/jetstream/store.h"
#include "harness/stores/probe.h"
#include "harness/stores/raftlog/node_store.h"
#include "harness/stores/sql/store.h"
#include "harness/stores/stan/store.h"
#include "reference/base/assign.h"

namespace atrest::stores {
namespace {

// Detection tries the formats in this order.
constexpr const Format* kFormats[] = {
    &kStanFileFormat,
    &kJetStreamFormat,
    &kSqlDumpFormat,
};

}  // namespace

const Format* DetectFormat(env::FileSystem& files, const std::string& address) {
  for (const Format* format : kFormats) {
    Probe probe(files);
    if (format->matches(probe, address)) return format;
  }
  return nullptr;
}

Result<std::unique_ptr<Store>> OpenStore(const Location& location, const OpenOptions& options) {
  const Format* format =
      location.format != nullptr ? location.format : DetectFormat(options.files, location.address);
  if (format == nullptr)
    return Status(Code::kUnsupported, location.address + " is not a store of a known format");
  ATREST_ASSIGN(auto store, format->open(location.address, options));
  if (location.raft_log.empty()) return store;
  return WithRaftLog(std::move(store), location.raft_log, options);
}

}  // namespace atrest::stores
