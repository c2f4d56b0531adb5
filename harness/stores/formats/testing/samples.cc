#include "harness/stores/formats/testing/samples.h"

#include <filesystem>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/stores/base64.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/stores/formats/testing/memory_store.h"
#include "harness/stores/stan/consumers.h"
#include "reference/env/posix_env.h"

namespace atrest::stores::samples {
namespace {

using nlohmann::json;

constexpr uint64_t kFixtureBytesMax = 1 << 24;

env::FileSystem& Disk() {
  static env::PosixFileSystem disk;
  return disk;
}

json ExpectationsIn(const std::string& fixture) {
  const Bytes text = env::ReadWhole(Disk(), fixture + "/expect.json", kFixtureBytesMax).value();
  return json::parse(AsText(text));
}

NamedKey KeyFrom(const json& text) {
  return {"a right key", Secret(AsBytes(text.get<std::string>())), true};
}

// The format is left to detection, so that every sample tests that, too.
Sample SampleAt(const Location& location) {
  return {location.address, [location](const NamedKeys& keys) {
            return OpenStore(location, {Disk(), keys}).value();
          }};
}

// Copies the store of SAMPLE to SCRATCH and inverts the middle byte of FILE there.
Sample WithInvertedByte(Sample sample, const std::string& file, const std::string& scratch,
                        const std::string& raft_log = "") {
  std::filesystem::copy(sample.name, scratch, std::filesystem::copy_options::recursive);
  const std::string path = scratch + "/" + file;
  Bytes bytes = env::ReadWhole(Disk(), path, kFixtureBytesMax).value();
  bytes[bytes.size() / 2] ^= 0xFF;
  std::filesystem::remove(path);
  ATREST_CHECK(env::WriteWhole(Disk(), path, bytes).ok());
  sample.open = SampleAt({scratch, nullptr, raft_log}).open;
  return sample;
}

// Adds what a subscriber received in one opening of a store in fixtures/stores.
void AddDelivered(const json& opening, std::map<std::string, Payloads>& messages) {
  for (const auto& [channel, read] : opening.at("read").items()) {
    for (const auto& [sequence, hex] : read.items()) {
      if (!hex.is_string()) continue;
      messages[channel][std::stoull(sequence)] = AsText(FromHex(hex.get<std::string>()).value());
    }
  }
}

Sample StanSample(const std::string& name) {
  const std::string fixture = "fixtures/stores/" + name;
  Sample sample = SampleAt({fixture + "/store"});
  const json openings = ExpectationsIn(fixture).at("opens");
  for (const json& opening : openings) {
    if (!opening.contains("key") || opening.at("key") == "not the key") continue;
    sample.keys.push_back(KeyFrom(opening.at("key")));
    AddDelivered(opening, sample.messages);
  }
  // The first opening is the one without encryption.
  if (sample.keys.empty()) AddDelivered(openings.at(0), sample.messages);
  return sample;
}

std::vector<Sample> StanSamples() {
  std::vector<Sample> samples;
  for (const char* name : {"plaintext", "aes", "chacha", "mixed-ciphers", "two-keys", "killed",
                           "slices-and-limits", "subscriptions"})
    samples.push_back(StanSample(name));
  // What the clients did is recorded in fixtures/stores/plans.json.
  samples.back().consumers["s"] = {{"sub-client/dur-acked", Position(4, 4, 0)},
                                   {"sub-client/dur-pending", Position(0, 4, 4)},
                                   {"dur-queue:group", Position(4, 4, 0)}};
  return samples;
}

Sample CorruptedStanSample(const std::string& scratch) {
  return WithInvertedByte(StanSample("aes"), "foo/msgs.1.dat", scratch);
}

Sample NodeSample(const std::string& cluster, const std::string& node) {
  const std::string fixture = "fixtures/cluster/" + cluster;
  const std::string directory = fixture + "/" + node;
  Sample sample = SampleAt({directory + "/store", nullptr, directory + "/raft/gold"});
  const json expected = ExpectationsIn(fixture);
  sample.keys = {KeyFrom(expected.at("keys").at(node))};
  for (const auto& [channel, payloads] : expected.at("messages").items()) {
    uint64_t sequence = 0;
    for (const json& payload : payloads) sample.messages[channel][++sequence] = payload;
  }
  return sample;
}

std::vector<Sample> NodeSamples() {
  // The fixture's note says that one durable subscriber acknowledged everything.
  Sample with_durable = NodeSample("three-nodes-aes", "a");
  with_durable.consumers = {{"foo", {{"reader/dur", Position(4, 4, 0)}}}, {"orders.eu", {}}};
  return {with_durable, NodeSample("three-nodes-own-keys", "b"),
          NodeSample("three-nodes-snapshot", "c")};
}

Sample CorruptedNodeSample(const std::string& scratch) {
  return WithInvertedByte(NodeSample("three-nodes-own-keys", "a"), "foo/msgs.1.dat", scratch,
                          "fixtures/cluster/three-nodes-own-keys/a/raft/gold");
}

Positions PositionsIn(const json& consumers) {
  Positions positions;
  for (const auto& [name, info] : consumers.items()) {
    positions[name] = Position(info.at("ack_floor").at("stream_seq"),
                               info.at("delivered").at("stream_seq"), info.at("num_ack_pending"));
  }
  return positions;
}

Sample JetStreamSample(const std::string& name) {
  const std::string fixture = "fixtures/jetstream/" + name;
  Sample sample = SampleAt({fixture + "/store"});
  const json expected = ExpectationsIn(fixture);
  const json& setting = expected.at("setting");
  if (setting.contains("key")) sample.keys = {KeyFrom(setting.at("key"))};
  for (const auto& [account, streams] : expected.at("accounts").items()) {
    for (const auto& [stream, served] : streams.items()) {
      const std::string qualified = account + "/" + stream;
      for (const json& message : served.at("messages")) {
        sample.messages[qualified][message.at("seq")] =
            AsText(FromBase64(message.at("data").get<std::string>()).value());
      }
      // In a cluster, each replica has its own idea of a consumer's position.
      if (!expected.contains("nodes"))
        sample.consumers[qualified] = PositionsIn(served.at("consumers"));
    }
  }
  return sample;
}

std::vector<Sample> JetStreamSamples() {
  std::vector<Sample> samples;
  for (const char* name : {"2.9.10/plain", "2.9.10/chacha", "2.10.27/aes", "2.10.27/accounts-aes",
                           "2.10.27/kv-aes", "2.15.1/aes", "2.15.1/s2-aes", "2.15.1/cluster-aes"})
    samples.push_back(JetStreamSample(name));
  return samples;
}

Sample CorruptedJetStreamSample(const std::string& scratch) {
  return WithInvertedByte(JetStreamSample("2.10.27/aes"), "jetstream/$G/streams/ORDERS/msgs/1.blk",
                          scratch);
}

Sample SqlSample(const std::string& name) {
  const std::string fixture = "fixtures/sql/" + name;
  const json expected = ExpectationsIn(fixture);
  Sample sample = SampleAt({fixture + "/" + expected.at("dump").at("file").get<std::string>()});
  for (const json& key : expected.at("keys")) sample.keys.push_back(KeyFrom(key));
  // The first opening is the one without encryption, and the second has the first key.
  AddDelivered(expected.at("opens").at(sample.keys.empty() ? 0 : 1), sample.messages);
  return sample;
}

std::vector<Sample> SqlSamples() {
  std::vector<Sample> samples;
  for (const char* name : {"pg-clear-copy", "pg-aes-inserts", "mariadb-clear-raw",
                           "mariadb-aes-hex", "pg-subscriptions-inserts"})
    samples.push_back(SqlSample(name));
  // The fixture's note says which messages of "partly" are truly pending.
  samples.back().consumers["jobs"] = {{"alice/partly", Position(2, 6, 3)},
                                      {"bob/online", Position(0, 2, 2)},
                                      {"early/done", Position(6, 6, 0)},
                                      {"dq:pool", Position(1, 4, 3)}};
  return samples;
}

// The length of the subject of foo's second message is made to exceed its blob.
Sample CorruptedSqlSample(const std::string& scratch) {
  Sample sample = SqlSample("pg-aes-inserts");
  std::string text(AsText(env::ReadWhole(Disk(), sample.name, kFixtureBytesMax).value()));
  text.replace(text.find("x08021203"), 9, "x080212ff");
  ATREST_CHECK(env::WriteWhole(Disk(), scratch + "/dump.sql", AsBytes(text)).ok());
  sample.open = SampleAt({scratch + "/dump.sql"}).open;
  return sample;
}

// The rows are the ciphertexts that the real server delivered when it was started without a key.
Sample MemorySample(bool is_corrupted) {
  std::map<std::string, Payloads> stored;
  AddDelivered(ExpectationsIn("fixtures/stores/chacha").at("opens").at(0), stored);
  MemoryTables tables;
  for (const auto& [channel, payloads] : stored) {
    for (const auto& [sequence, data] : payloads)
      tables.messages[channel][sequence].data = ToBytes(data);
  }
  tables.messages.at("foo").at(2).is_damaged = is_corrupted;
  Sample sample = StanSample("chacha");
  sample.name = "rows in memory";

  Subscription reader;
  reader.state.client_id = "client";
  reader.state.durable_name = "durable";
  reader.state.is_durable = true;
  reader.state.last_sent = 5;
  reader.pending = {3, 5};
  AppendDurables("foo", {reader}, tables.consumers.consumers);
  sample.consumers["foo"] = {{"client/durable", Position(2, 5, 2)}};

  sample.open = [tables](const NamedKeys& keys) {
    return std::make_unique<MemoryStore>(tables, keys);
  };
  return sample;
}

}  // namespace

std::vector<Implementation> Implementations() {
  return {
      {"StanFiles", StanSamples, CorruptedStanSample},
      {"ClusterNode", NodeSamples, CorruptedNodeSample},
      {"JetStream", JetStreamSamples, CorruptedJetStreamSample},
      {"SqlDump", SqlSamples, CorruptedSqlSample},
      {"Memory", [] { return std::vector<Sample>{MemorySample(false)}; },
       [](const std::string&) { return MemorySample(true); }},
  };
}

}  // namespace atrest::stores::samples
