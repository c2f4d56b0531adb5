#include "harness/tools/tasks/move_source.h"

#include <algorithm>
#include <utility>

#include "harness/tools/source/analysis.h"
#include "harness/tools/source/store_access.h"
#include "reference/base/assign.h"

namespace atrest::tasks {
namespace {

Status CheckCanBeMoved(const source::Source& store) {
  const stores::Format* format = store.folder.format;
  if (format == nullptr) return store.Refusal();
  if (format->server != stores::ServerProduct::kNatsStreaming) {
    return {Code::kInvalid, store.name + " is " + format->description +
                                "; only NATS Streaming stores can be moved"};
  }
  ATREST_ASSIGN(const auto access, source::StoreAccess::Of(store.name));
  const std::vector<std::string> links = access.SkippedLinks();
  if (!links.empty()) return {Code::kInvalid, links.front()};
  if (store.raft_logs.empty()) return Status();
  const source::Source log = source::At(store.raft_logs.front());
  if (log.kind == source::Kind::kRaftLog) return Status();
  return {Code::kInvalid,
          log.Refusal().message() + (log.trouble.ok() ? "" : ".") +
              " If the Raft log is lost, use --without-raft-log to move the messages alone."};
}

}  // namespace

Result<source::Source> OpenMoveSource(const source::Request& request,
                                      moving::SourceOptions& options) {
  ATREST_ASSIGN(auto sources, source::Open(request, source::Reach::kStores));
  if (sources.named.size() > 1) {
    return Status(Code::kInvalid,
                  "specify only one store; for a cluster, use the node that is furthest ahead. "
                  "`atrest inspect` compares the nodes' Raft directories");
  }
  source::Source& store = sources.named.front();
  if (!request.server_options.empty()) {
    ATREST_ASSIGN(const auto limits,
                  forecast::LimitsOf(store.name, source::StartedHere(request.server_options)));
    options.limits = [limits](const std::string& channel) {
      const forecast::ServerLimits of = limits(channel);
      return moving::ChannelLimits{of.messages, of.bytes, of.age_ns};
    };
  }
  if (store.kind != source::Kind::kStanSql) ATREST_TRY(CheckCanBeMoved(store));
  if (store.kind != source::Kind::kStanSql && request.server_options.empty()) {
    return Status(
        Code::kInvalid,
        "the files keep messages that a channel limit has discarded, but do not record "
        "the limits. Give the server's configuration with --config, or its options after "
        "--. For a server with the default limits, end the command with `-- -store file`");
  }
  options.location = {store.name, store.folder.format,
                      store.raft_logs.empty() ? "" : store.raft_logs.front()};
  options.has_keys = !request.keys.empty();
  return std::move(store);
}

Result<analysis::Findings> UnnoticedLosses(const source::Source& store,
                                           const source::Request& request,
                                           const std::vector<std::string>& channels) {
  ATREST_ASSIGN(auto found, Analyze(store, request, source::Purpose::kUnnoticedLosses));
  std::erase_if(found.analysis.findings, [&](const analysis::Finding& finding) {
    return !channels.empty() && !finding.stream.empty() &&
           std::ranges::find(channels, finding.stream) == channels.end();
  });
  return std::move(found.analysis.findings);
}

}  // namespace atrest::tasks
