#include "harness/stores/jetstream/meta_group.h"

#include <algorithm>
#include <array>
#include <utility>

#include "harness/nats/json_members.h"
#include "harness/stores/jetstream/s2.h"

namespace atrest::stores::jetstream {
namespace {

constexpr uint64_t kMetadataBytesMax = 256 << 20;

// The first byte of a normal entry. JSON follows it.
constexpr uint8_t kAssignStream = 0;
constexpr uint8_t kAssignConsumer = 1;
constexpr uint8_t kRemoveStream = 2;
constexpr uint8_t kRemoveConsumer = 3;
constexpr uint8_t kAssignCompressedConsumer = 9;
constexpr uint8_t kUpdateStream = 11;

// Servers use both the block format and the stream format of S2.
nlohmann::json ParseCompressed(ByteView bytes) {
  if (BeginsS2Stream(bytes))
    return nats::JsonOf(AsText(ReadS2Stream(bytes, kMetadataBytesMax).bytes));
  const auto block = ReadS2Block(bytes, kMetadataBytesMax);
  return block ? nats::JsonOf(AsText(*block)) : nlohmann::json();
}

// The assignment of a stream holds its configuration, and that of a consumer only its name.
std::string AssignedStream(const nlohmann::json& assignment) {
  const nlohmann::json& client = nats::PartOf(assignment, "client");
  const std::string service = nats::TextOf(client, "svc");
  const nlohmann::json& stream = nats::PartOf(assignment, "stream");
  return (service.empty() ? nats::TextOf(client, "acc") : service) + "/" +
         (stream.is_string() ? stream.get<std::string>() : nats::TextOf(stream, "name"));
}

// KIND is "stream" or "consumer".
Assignment ReadAssignment(const nlohmann::json& json, const char* kind) {
  const nlohmann::json& group = nats::PartOf(json, "group");
  Assignment assignment;
  assignment.configuration = nats::PartOf(json, kind).dump();
  assignment.created = nats::TextOf(json, "created");
  assignment.group = nats::TextOf(group, "name");
  assignment.is_in_memory = nats::TextOf(group, "store") == "memory";
  for (const nlohmann::json& peer : nats::PartOf(group, "peers")) {
    if (peer.is_string()) assignment.peers.insert(peer.get<std::string>());
  }
  return assignment;
}

bool Locks(const nlohmann::json& configuration, const Assignment& before) {
  const nlohmann::json old = nats::JsonOf(before.configuration);
  return std::ranges::any_of(std::array{"sealed", "deny_delete", "deny_purge"},
                             [&](const char* flag) {
                               return nats::FlagOf(configuration, flag) && !nats::FlagOf(old, flag);
                             });
}

void UpdateStream(const std::string& name, const nlohmann::json& json, MetaGroup& meta) {
  Assignment& assigned = meta.assignments.at(name).stream;
  Assignment updated = ReadAssignment(json, "stream");
  meta.updated.insert(name);
  meta.first_configurations.try_emplace(name, assigned.configuration);
  if (Locks(nats::PartOf(json, "stream"), assigned)) meta.locked.insert(name);
  if (!std::ranges::includes(assigned.peers, updated.peers)) meta.spread.insert(name);
  assigned = std::move(updated);
}

bool ApplyMetaSnapshot(ByteView data, Assignments& assignments) {
  assignments.clear();
  if (data.empty()) return true;
  const nlohmann::json streams = ParseCompressed(data);
  if (!streams.is_array()) return false;
  for (const nlohmann::json& stream : streams) {
    StreamAssignment& assigned = assignments[AssignedStream(stream)];
    assigned.stream = ReadAssignment(stream, "stream");
    for (const nlohmann::json& consumer : nats::PartOf(stream, "Consumers"))
      assigned.consumers[nats::TextOf(consumer, "name")] = ReadAssignment(consumer, "consumer");
  }
  return true;
}

bool ApplyMetaEntry(uint8_t type, ByteView data, MetaGroup& meta) {
  if (type == kNormalEntry) return ApplyMetaOperation(data, meta);
  if (type == kSnapshotEntry || type == kOldSnapshotEntry)
    return ApplyMetaSnapshot(data, meta.assignments);
  if (type != kPeerStateEntry) return true;
  if (auto peers = ReadPeers(data)) meta.peers = std::move(peers);
  return true;
}

}  // namespace

bool ApplyMetaOperation(ByteView operation, MetaGroup& meta) {
  if (operation.empty()) return false;
  const uint8_t code = operation[0];
  const ByteView body = operation.subspan(1);
  const nlohmann::json json =
      code == kAssignCompressedConsumer ? ParseCompressed(body) : nats::JsonOf(AsText(body));
  if (!json.is_object()) return false;
  const std::string stream = AssignedStream(json);
  const std::string consumer = nats::TextOf(json, "name");
  const auto assigned = meta.assignments.find(stream);
  const bool is_assigned = assigned != meta.assignments.end();
  switch (code) {
    case kAssignStream:
      meta.assignments[stream].stream = ReadAssignment(json, "stream");
      meta.created.insert(stream);
      meta.updated.erase(stream);
      return true;
    case kUpdateStream:
      if (is_assigned) UpdateStream(stream, json, meta);
      return true;
    case kRemoveStream:
      meta.assignments.erase(stream);
      meta.first_configurations.erase(stream);
      meta.deleted.insert(stream);
      return true;
    case kAssignConsumer:
    case kAssignCompressedConsumer:
      if (is_assigned) assigned->second.consumers[consumer] = ReadAssignment(json, "consumer");
      return true;
    case kRemoveConsumer:
      if (is_assigned) assigned->second.consumers.erase(consumer);
      meta.deleted.insert(stream + "/" + consumer);
      return true;
    default:
      return false;
  }
}

MetaGroup ReadMetaGroup(const RaftFolder& group) {
  MetaGroup meta;
  RaftLog log(group);
  if (const auto& snapshot = log.snapshot()) {
    meta.peers = snapshot->peers;
    if (!ApplyMetaSnapshot(snapshot->data, meta.assignments)) log.NoteUnknownSnapshot();
  }
  while (log.Next()) {
    if (log.entry().follows_gap) continue;
    const AppendEntry& parts = log.entry().parts;
    for (size_t i = 0; i < parts.types.size(); ++i) {
      if (!ApplyMetaEntry(parts.types[i], parts.data[i], meta)) log.NoteUnknownEntry();
    }
  }
  meta.log = log.state();
  return meta;
}

}  // namespace atrest::stores::jetstream
