#include "harness/conformance/tasks/bench/measurement.h"

#include <algorithm>

#include "harness/conformance/tasks/bench/load/jetstream/client.h"
#include "harness/conformance/tasks/bench/load/payload.h"
#include "harness/conformance/tasks/bench/load/throughput.h"
#include "harness/conformance/tasks/bench/sql/tables.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/start.h"
#include "harness/drivers/process/process_usage.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/server_process.h"
#include "harness/stores/file_tree.h"
#include "reference/base/assign.h"

namespace atrest::bench {
namespace {

// Below what a NATS server holds for one client before it drops it.
constexpr uint32_t kInFlightBytes = 16u << 20;
constexpr client::Duration kAnswerMax(30'000);
constexpr double kPhases = 3;
constexpr double kStoringPhases = 2;

double InMs(int64_t ns) { return static_cast<double>(ns) / 1e6; }

scenario::Settings SettingsFor(const driver::TargetFile& target, const Workload& workload) {
  scenario::Settings settings;
  if (target.options.contains("max_messages")) settings.max_messages = 0;
  if (target.options.contains("max_bytes")) settings.max_bytes = 0;
  if (workload.cipher == kNoCipher) return settings;
  settings.cipher = workload.cipher;
  if (driver::IsJetstream(target)) {
    settings.key_option = "key";
    return settings;
  }
  settings.encrypt = true;
  (target.key_variable.empty() ? settings.key_option : settings.key_variable) = "key";
  return settings;
}

// READY_MS: how long it took.
Result<std::unique_ptr<driver::Server>> StartTimed(const driver::TargetFile& target,
                                                   const driver::Place& place,
                                                   const Workload& workload, double& ready_ms) {
  const driver::ServerStarter start = driver::IsJetstream(target)
                                          ? driver::JetstreamStarter([] { return std::string(); })
                                          : driver::ServerProcess::Start;
  const int64_t began = load::MonotonicNs();
  ATREST_ASSIGN(auto server, start(target, place, SettingsFor(target, workload),
                                   {{"key", "the key of a benchmark"}}));
  ready_ms = InMs(load::MonotonicNs() - began);
  if (server->refusal())
    return Status(Code::kNotFound, "it does not start: " + server->RefusalText());
  return server;
}

// JetStream starts even if it cannot open a stream, which would look like a fast recovery.
Status CheckStreamsRecovered(const driver::Server& server, const Workload& workload) {
  ATREST_ASSIGN(const auto connection,
                client::Connection::OpenLocal(server.endpoint(), kAnswerMax));
  for (const std::string& subject : load::ChannelsOf({})) {
    const auto state = client::StateOf(*connection, load::StreamOf(subject));
    if (!state.ok()) return Status(Code::kIo, "after a restart: " + state.status().message());
    if (state.value().messages == workload.messages) continue;
    return Status(Code::kIo, "after a restart, a stream has " +
                                 std::to_string(state.value().messages) + " of its " +
                                 std::to_string(workload.messages) + " messages");
  }
  return {};
}

Status PutUnderLoad(const driver::TargetFile& target, driver::Server& server,
                    const Workload& workload, Sample& sample) {
  load::ThroughputOptions options;
  options.is_jetstream = driver::IsJetstream(target);
  options.target.server = server.endpoint();
  options.messages = workload.messages;
  options.size = workload.size;
  options.window = std::clamp(kInFlightBytes / workload.size, 1u, options.window);
  const driver::ProcessUsage before = driver::UsageOfGroup(*server.process());
  ATREST_ASSIGN(const load::Throughput seen, load::MeasureThroughput(options));
  const driver::ProcessUsage after = driver::UsageOfGroup(*server.process());
  sample[kPublish] = seen.pub;
  sample[kReplay] = seen.sub;
  sample[kBoth] = seen.pubsub;
  sample[kLatency50] = InMs(seen.acks.Percentile(0.5));
  sample[kLatency99] = InMs(seen.acks.Percentile(0.99));
  sample[kLatency999] = InMs(seen.acks.Percentile(0.999));
  sample[kProcessor] = InMs(after.processor_ns - before.processor_ns) * 1e3 / kPhases /
                       static_cast<double>(workload.messages);
  sample[kMemory] = static_cast<double>(after.peak_bytes) / 1e6;
  return {};
}

Result<uint64_t> BytesOfFiles(const std::string& directory) {
  ATREST_ASSIGN(const auto files, stores::PosixTree(directory).List());
  uint64_t bytes = 0;
  for (const stores::TreeEntry& file : files) bytes += file.size;
  return bytes;
}

// A server that ignores its store or its key would seem to get encryption for free. A store has the
// first message of a channel near the beginning of a file.
Status CheckFiles(const std::string& directory, const Workload& workload) {
  constexpr uint64_t kHeadBytes = 64 << 10;
  load::PayloadMaker maker(workload.size);
  const std::string_view first = AsText(maker.Make({0, 1, 0}).first(load::PayloadMaker::kSizeMin));
  stores::PosixTree tree(directory);
  ATREST_ASSIGN(auto files, tree.List());
  uint64_t bytes = 0;
  for (stores::TreeEntry& file : files) {
    bytes += file.size;
    if (file.kind != stores::TreeEntry::Kind::kStored || workload.cipher == kNoCipher) continue;
    file.size = std::min(file.size, kHeadBytes);
    ATREST_ASSIGN(const Bytes head, tree.Read(file, 0));
    if (AsText(head).contains(first)) {
      return {Code::kCorrupt,
              "encryption was not measured, because " + file.path + " has a message in plaintext"};
    }
  }
  if (bytes >= workload.messages) return {};
  return {Code::kNotFound, "no store was measured, because the messages are not in its directory"};
}

}  // namespace

Result<Sample> RunTrial(const driver::TargetFile& target, const Workload& workload,
                        const driver::DatabaseInstance* database) {
  Sample sample{};
  ATREST_ASSIGN(const auto folder, driver::TemporaryFolder::Make());
  driver::Place place{folder.path() + "/store", folder.path()};
  if (database != nullptr) {
    ATREST_TRY(EmptyTables(*database, workload.size));
    place.data_source = database->Source();
  }
  ATREST_ASSIGN(auto server, StartTimed(target, place, workload, sample[kStart]));
  ATREST_TRY(PutUnderLoad(target, *server, workload, sample));
  server->Stop();
  if (database == nullptr) ATREST_TRY(CheckFiles(place.store, workload));
  ATREST_ASSIGN(const uint64_t bytes,
                database ? BytesOfTables(*database) : BytesOfFiles(place.store));
  sample[kDisk] =
      static_cast<double>(bytes) / (kStoringPhases * static_cast<double>(workload.messages));
  server.reset();
  ATREST_ASSIGN(server, StartTimed(target, place, workload, sample[kOpen]));
  if (driver::IsJetstream(target)) ATREST_TRY(CheckStreamsRecovered(*server, workload));
  return sample;
}

}  // namespace atrest::bench
