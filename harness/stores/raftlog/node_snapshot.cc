#include "harness/stores/raftlog/node_snapshot.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/stores/base64.h"
#include "harness/stores/fields.h"
#include "harness/stores/raftlog/operation_details.h"

namespace atrest::stores {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kPolynomial = 0xC96C5795D7870F42;
constexpr size_t kLengthBytes = 4;

std::array<uint64_t, 256> MakeTable() {
  std::array<uint64_t, 256> table = {};
  for (uint64_t byte = 0; byte < table.size(); ++byte) {
    uint64_t value = byte;
    for (int bit = 0; bit < 8; ++bit) value = value >> 1 ^ ((value & 1) != 0 ? kPolynomial : 0);
    table[byte] = value;
  }
  return table;
}

// Reads members of JSON objects; one that is absent or null is 0 or "". Once one has another type,
// it has failed.
struct Members {
  bool failed = false;

  const Json* Find(const Json& object, const char* name) {
    const auto member = object.is_object() ? object.find(name) : object.end();
    failed = failed || !object.is_object();
    return failed || member == object.end() || member->is_null() ? nullptr : &*member;
  }
  uint64_t Number(const Json& object, const char* name) {
    const Json* member = Find(object, name);
    failed = failed || (member != nullptr && !member->is_number_unsigned());
    return failed || member == nullptr ? 0 : member->get<uint64_t>();
  }
  std::string Text(const Json& object, const char* name) {
    const Json* member = Find(object, name);
    failed = failed || (member != nullptr && !member->is_string());
    return failed || member == nullptr ? "" : member->get<std::string>();
  }
};

std::optional<SnapshotMetaLine> MetaOf(const Json& json) {
  Members members;
  SnapshotMetaLine meta;
  meta.version = members.Number(json, "Version");
  meta.id = members.Text(json, "ID");
  meta.index = members.Number(json, "Index");
  meta.term = members.Number(json, "Term");
  meta.configuration_index = members.Number(json, "ConfigurationIndex");
  meta.size = members.Number(json, "Size");
  const Json* configuration = members.Find(json, "Configuration");
  const Json* servers =
      configuration == nullptr ? nullptr : members.Find(*configuration, "Servers");
  if (servers != nullptr) {
    members.failed = members.failed || !servers->is_array();
    for (const Json& server : *servers) {
      meta.servers.push_back({members.Number(server, "Suffrage"), members.Text(server, "ID"),
                              members.Text(server, "Address")});
    }
  }
  const auto crc = FromBase64(members.Text(json, "CRC"));
  if (members.failed || !crc || !FromBase64(members.Text(json, "Peers"))) return std::nullopt;
  if (crc->size() == 8) meta.crc = LoadBe64(crc->data());
  return meta;
}

// The line that a server writes for META, whose old list of peers is PEERS.
std::string Written(const SnapshotMetaLine& meta, const Json& json) {
  Json servers = Json::array();
  for (const SnapshotServer& server : meta.servers) {
    servers.push_back(
        {{"Suffrage", server.suffrage}, {"ID", server.id}, {"Address", server.address}});
  }
  const Json line = {{"Version", meta.version},
                     {"ID", meta.id},
                     {"Index", meta.index},
                     {"Term", meta.term},
                     {"Peers", Members().Text(json, "Peers")},
                     {"Configuration", {{"Servers", servers}}},
                     {"ConfigurationIndex", meta.configuration_index},
                     {"Size", meta.size},
                     {"CRC", json.value("CRC", "")}};
  return JsonText(line) + "\n";
}

// Says of each field of MESSAGE that is no field of WHAT, which has LAST of them.
void NameOthers(ByteView message, uint64_t last, const char* what, SnapshotState& state) {
  FieldWalk walk(message);
  while (const auto field = walk.Next()) {
    if (field->number <= last) continue;
    state.oddities.push_back(std::string(what) + " with field " + std::to_string(field->number));
  }
}

struct SubscriptionPart {
  std::optional<ByteView> state;
  std::optional<ByteView> pending;
};
constexpr Slot<SubscriptionPart> kPartSlots[] = {{1, "State", &SubscriptionPart::state},
                                                 {2, "AcksPending", &SubscriptionPart::pending}};

constexpr Slot<SnapshotChannel> kChannelSlots[] = {
    {1, "Channel", &SnapshotChannel::name},
    {2, "First", &SnapshotChannel::first},
    {3, "Last", &SnapshotChannel::last},
    {5, "NextSubID", &SnapshotChannel::next_subscription_id},
    {6, "ChannelID", &SnapshotChannel::id}};

bool ReadSubscription(ByteView message, SnapshotChannel& channel, SnapshotState& state) {
  const auto part = Decode<SubscriptionPart>(message, kPartSlots);
  if (!part.ok()) return false;
  const ByteView inner = part.value().state.value_or(ByteView());
  auto subscription = DecodeSubscription(inner);
  const auto pending = ReadPacked(part.value().pending.value_or(ByteView()));
  if (!subscription.ok() || !pending) return false;
  channel.subscriptions.push_back(
      {std::move(subscription).value(), {pending->begin(), pending->end()}});
  NameOthers(message, 2, "a subscription", state);
  NameOthers(inner, 11, "a subscription's state", state);
  return true;
}

bool ReadChannel(ByteView message, SnapshotState& state) {
  auto channel = Decode<SnapshotChannel>(message, kChannelSlots);
  if (!channel.ok()) return false;
  FieldWalk walk(message);
  while (const auto field = walk.Next()) {
    if (field->number != 4) continue;
    if (!field->is_bytes()) return false;
    if (!ReadSubscription(field->In(message), channel.value(), state)) return false;
  }
  NameOthers(message, 6, "a channel", state);
  state.channels.push_back(std::move(channel).value());
  return true;
}

bool ReadPart(ByteView part, uint64_t number, SnapshotState& state) {
  if (number == 2) return ReadChannel(part, state);
  if (number == 1) {
    auto client = DecodeClient(part);
    if (!client.ok()) return false;
    state.clients.push_back(std::move(client).value());
    NameOthers(part, 6, "a client", state);
  } else if (number == 3) {
    state.padding += part.size();
    if (!std::ranges::all_of(part, [](uint8_t byte) { return byte == 0; })) {
      state.oddities.emplace_back("padding of other bytes than zeros");
    }
  }
  return true;
}

}  // namespace

uint64_t Crc64(ByteView bytes) {
  static const std::array<uint64_t, 256> kTable = MakeTable();
  uint64_t value = UINT64_MAX;
  for (const uint8_t byte : bytes) value = value >> 8 ^ kTable[(value ^ byte) & 0xFF];
  return ~value;
}

std::optional<SnapshotMetaLine> ReadAnySnapshotMeta(ByteView json) {
  const Json parsed = ParseOrderedJson(AsText(json));
  return parsed.is_discarded() ? std::nullopt : MetaOf(parsed);
}

std::optional<SnapshotMetaLine> ReadSnapshotMeta(ByteView json) {
  auto meta = ReadAnySnapshotMeta(json);
  if (!meta || !meta->crc || Written(*meta, ParseOrderedJson(AsText(json))) != AsText(json))
    return std::nullopt;
  return meta;
}

std::optional<SnapshotState> ReadSnapshotState(ByteView file) {
  if (file.size() < kLengthBytes) return std::nullopt;
  const size_t size = LoadLe32(file.data());
  if (size == 0 || size > file.size() - kLengthBytes) return std::nullopt;
  const ByteView message = file.subspan(kLengthBytes, size);
  SnapshotState state;
  if (size < file.size() - kLengthBytes) state.oddities.emplace_back("bytes behind its message");
  NameOthers(message, 3, "a snapshot", state);
  FieldWalk walk(message);
  while (const auto field = walk.Next()) {
    if (field->number > 3) continue;
    if (!field->is_bytes() || !ReadPart(field->In(message), field->number, state)) {
      return std::nullopt;
    }
  }
  if (walk.failed()) return std::nullopt;
  return state;
}

}  // namespace atrest::stores
