#include "harness/tools/analysis/sql/analyze.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/text.h"
#include "harness/stores/sql/schema.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/next_step.h"
#include "harness/tools/analysis/sql/channel_findings.h"
#include "harness/tools/analysis/sql/table_findings.h"
#include "harness/tools/analysis/stan/assumptions.h"
#include "harness/tools/analysis/stan/node_findings.h"
#include "reference/base/assign.h"

namespace atrest::analysis::sql {
namespace {

constexpr uint64_t kRowsPerProgressStep = 1024;

struct KeyTotals {
  uint64_t encrypted = 0;
  uint64_t under_other_name = 0;
  std::map<const stores::NamedKey*, uint64_t> decrypted;
};

// The key in the server's options comes first.
stores::NamedKeys KeysToTry(const Request& request) {
  if (!request.predicts_delivery) return {};
  stores::NamedKeys keys = request.keys;
  if (!request.server || request.server->key.empty()) return keys;
  const stores::Secret own(AsBytes(request.server->key));
  std::erase_if(keys, [&](const stores::NamedKey& it) { return it.key == own; });
  keys.insert(keys.begin(), {"the key in the server's options", own, true});
  return keys;
}

ServerKey ServerKeyOf(const stores::NamedKeys& keys, KeyTotals& totals, const Request& request) {
  ServerKey server{request.server ? request.server->encrypts : !keys.empty()};
  if (keys.empty()) return server;
  server.key = &keys.front();
  if (request.server && !request.server->key.empty()) return server;
  for (const stores::NamedKey& key : keys) {
    if (totals.decrypted[&key] > totals.decrypted[server.key]) server.key = &key;
  }
  return server;
}

void AddKeyResults(const stores::NamedKeys& keys, KeyTotals& totals, const ServerKey& server,
                   Analysis& result) {
  const std::string all = Counted(totals.encrypted, "encrypted message");
  uint64_t decrypted = totals.under_other_name;
  for (const stores::NamedKey& key : keys) {
    const uint64_t count = totals.decrypted[&key];
    decrypted += count;
    if (totals.encrypted == 0 || (count == 0 && !key.is_exact)) continue;
    result.remarks.push_back(
        {"Keys", key.name + " decrypts " + std::to_string(count) + " of " + all + "."});
  }
  if (totals.under_other_name > 0) {
    result.remarks.push_back({"Keys", "The keys decrypt " +
                                          std::to_string(totals.under_other_name) +
                                          " more under the original name of their channel."});
  }
  if (totals.encrypted == 0) return;
  if (keys.empty()) {
    result.remarks.push_back({"Keys", "No key was given for " + all + ". Use --key-file FILE."});
  } else if (decrypted == 0) {
    result.findings.push_back({.id = ids::kNoKeyFits,
                               .effect = Effect::kUnpredictable,
                               .cause = "No given key decrypts any message.",
                               .advice = "Find the key that the server used when it wrote this "
                                         "store, and run this command again with it."});
  } else if (server.encrypts && !server.key->is_exact) {
    result.findings.push_back(
        {.id = ids::kOnlyKeyForm,
         .effect = Effect::kUnpredictable,
         .cause = "The key decrypts the messages only in another form than it was given in.",
         .advice = "Run this command again with the exact key that the server has."});
  }
}

void AddStoreRemarks(const stores::sql::Tables& tables, Analysis& result) {
  const auto server = stores::sql::ServerInfoOf(tables);
  std::string text = server ? "Its cluster ID is " + server->cluster_id + ". " : "";
  const uint64_t capacity = stores::sql::BlobCapacity(tables, stores::sql::Table::kMessages);
  if (capacity <= stores::sql::kMysqlBlobBytes) {
    text += "Its column Messages.data holds " + std::to_string(capacity) +
            " bytes, and a larger message ends the server or is cut. ";
  }
  if (std::ranges::any_of(tables.locks, [](const auto& lock) { return !lock.owner.empty(); }))
    text += "A server of a fault-tolerance group holds the lock, or was killed with it. ";
  if (!text.empty()) result.remarks.push_back({"Store", text.substr(0, text.size() - 1)});
}

// Compares the store of a cluster node with its Raft log, and that with the logs of other nodes.
Status AddNodeFindings(const stores::sql::Tables& tables, env::FileSystem& files,
                       const ServerKey& server_key, const Request& request, Analysis& result) {
  NodeRequest node{request.raft_logs, true};
  const auto& server = request.server;
  if (node.raft_logs.empty() && server && server->is_clustered && request.predicts_delivery &&
      !server->cluster_log_path.empty())
    node.raft_logs = {server->cluster_log_path + "/" + server->cluster_id};
  diagnosis::StoreSummary summary;
  summary.found.server = stores::sql::ServerInfoOf(tables);
  result.assumptions =
      StanAssumptions({.encrypts = server_key.encrypts,
                       .key = server_key.key != nullptr ? server_key.key->name : "",
                       .node_id = summary.found.server ? summary.found.server->node_id : "",
                       .raft_logs = node.raft_logs.size(),
                       .has_options = server.has_value(),
                       .default_limits = "the limits of its latest start"});
  if (node.raft_logs.empty()) {
    if (!summary.found.server || summary.found.server->node_id.empty()) return Status();
    result.findings.push_back(
        {.id = "cluster-node",
         .effect = Effect::kUnpredictable,
         .cause = "The store belongs to a cluster node. Its subscriptions, and possibly its newest "
                  "messages, are in its Raft log, which was not compared with the rows.",
         .advice = "Name the directory that contains the node's raft.log:",
         .command = request.question.commands.Of("inspect", "--raft-log DIRECTORY")});
    return Status();
  }
  node.proceeds_on_restore_failure = server && server->proceeds_on_restore_failure;
  node.releases = request.question.releases;
  node.predicts_server = request.predicts_delivery;
  if (server_key.encrypts && server_key.key != nullptr) node.server_key = server_key.key->key;
  for (const stores::NamedKey& key : request.keys) node.all_keys.push_back(key.key);
  for (const StreamOutcome& stream : result.streams) {
    diagnosis::ChannelSummary& channel = summary.channels.emplace_back();
    channel.name = stream.name;
    channel.last = stream.last_sequence;
  }
  return AddStanNodeFindings(files, node, summary, request.question.commands, result);
}

}  // namespace

Result<Analysis> Analyze(stores::sql::Rows& rows, env::FileSystem& files, const Request& request) {
  const stores::sql::Tables& tables = rows.tables();
  ATREST_ASSIGN(const auto channels, stores::sql::ListChannels(rows));
  const stores::NamedKeys keys = KeysToTry(request);
  uint64_t done = 0;
  const std::function<void()> on_row = [&] {
    if (done++ % kRowsPerProgressStep == 0)
      request.workers.on_progress(done - 1, tables.message_count, 0);
  };
  std::vector<ChannelTally> tallies;
  KeyTotals totals;
  for (const stores::sql::Channel& channel : channels) {
    ATREST_ASSIGN(ChannelTally tally, TallyChannel(rows, channel, keys, request, on_row));
    totals.encrypted += tally.encrypted;
    totals.under_other_name += tally.under_other_name;
    for (const auto& [key, count] : tally.decrypted) totals.decrypted[key] += count;
    tallies.push_back(std::move(tally));
  }
  request.workers.on_progress(done, done, 0);

  Analysis result{"nats-streaming-server"};
  result.findings = TableFindings(tables, channels, request);
  AddStoreRemarks(tables, result);
  const ServerKey server_key = ServerKeyOf(keys, totals, request);
  for (size_t i = 0; i < channels.size(); ++i)
    AddChannel(channels[i], tallies[i], server_key, request, result);
  // A message whose timestamp is restored no longer fits its column.
  if (std::ranges::any_of(tallies, [](const ChannelTally& it) { return it.timestamps_cut > 0; })) {
    for (Finding& finding : result.findings) {
      if (finding.command == RescueCommand(request)) finding.command += " --widen";
    }
  }
  ATREST_TRY(AddNodeFindings(tables, files, server_key, request, result));
  if (!request.predicts_delivery) return result;
  AddKeyResults(keys, totals, server_key, result);
  if (totals.encrypted > 0 && server_key.key != nullptr && !request.server &&
      result.answer() == Answer::kSafe)
    result.next = ConfirmKey(server_key.key->name, request.question.commands);
  if (!PreventsStart(result.findings)) return result;
  for (StreamOutcome& stream : result.streams)
    stream.served_at_first_start = stream.served_at_second_start = 0;
  return result;
}

}  // namespace atrest::analysis::sql
