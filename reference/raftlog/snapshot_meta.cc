#include "reference/raftlog/snapshot_meta.h"

#include <charconv>
#include <optional>

#include "reference/base/json.h"
#include "reference/crypto/base64.h"
#include "reference/wire/json_text.h"

namespace atrest::raftlog {
namespace {

using Kind = Json::Kind;

std::string BytesJson(ByteView bytes) {
  return bytes.empty() ? "null" : '"' + crypto::ToBase64(bytes) + '"';
}

std::string ServersJson(const std::vector<RaftServer>& servers) {
  std::string json;
  for (const RaftServer& server : servers) {
    json += (json.empty() ? "" : ",") + ("{\"Suffrage\":" + std::to_string(server.suffrage)) +
            ",\"ID\":" + wire::JsonString(server.id) +
            ",\"Address\":" + wire::JsonString(server.address) + "}";
  }
  return servers.empty() ? "null" : "[" + json + "]";
}

Status WrongType(std::string_view name) {
  return Status(Code::kCorrupt, "json: cannot unmarshal the field " + std::string(name));
}

// Each reads a member of OBJECT; one that is absent or null leaves TO as it is.
const Json* Present(const Json& object, std::string_view name) {
  const Json* member = object.Find(name);
  return member == nullptr || member->kind == Kind::kNull ? nullptr : member;
}

template <typename T>
Status ReadNumber(const Json& object, std::string_view name, T& to) {
  const Json* member = Present(object, name);
  if (member == nullptr) return Status();
  const char* const end = member->text.data() + member->text.size();
  const auto parsed = std::from_chars(member->text.data(), end, to);
  const bool is_whole = parsed.ec == std::errc() && parsed.ptr == end;
  return member->kind == Kind::kNumber && is_whole ? Status() : WrongType(name);
}

Status ReadString(const Json& object, std::string_view name, std::string& to) {
  const Json* member = Present(object, name);
  if (member == nullptr) return Status();
  if (member->kind != Kind::kString) return WrongType(name);
  to = member->text;
  return Status();
}

Status ReadBytes(const Json& object, std::string_view name, Bytes& to) {
  std::string text;
  ATREST_TRY(ReadString(object, name, text));
  auto bytes = crypto::FromBase64(text);
  if (!bytes) return WrongType(name);
  to = std::move(*bytes);
  return Status();
}

Status ReadServers(const Json& meta, std::vector<RaftServer>& to) {
  const Json* configuration = Present(meta, "Configuration");
  if (configuration == nullptr) return Status();
  if (configuration->kind != Kind::kObject) return WrongType("Configuration");
  const Json* servers = Present(*configuration, "Servers");
  if (servers == nullptr) return Status();
  if (servers->kind != Kind::kArray) return WrongType("Servers");
  for (const Json& item : servers->items) {
    if (item.kind != Kind::kObject) return WrongType("Servers");
    RaftServer& server = to.emplace_back();
    ATREST_TRY(ReadNumber(item, "Suffrage", server.suffrage));
    ATREST_TRY(ReadString(item, "ID", server.id));
    ATREST_TRY(ReadString(item, "Address", server.address));
  }
  return Status();
}

}  // namespace

std::string EncodeSnapshotMeta(const SnapshotMeta& meta) {
  return "{\"Version\":" + std::to_string(meta.version) + ",\"ID\":" + wire::JsonString(meta.id) +
         ",\"Index\":" + std::to_string(meta.index) + ",\"Term\":" + std::to_string(meta.term) +
         ",\"Peers\":" + BytesJson(meta.peers) +
         ",\"Configuration\":{\"Servers\":" + ServersJson(meta.servers) +
         "},\"ConfigurationIndex\":" + std::to_string(meta.configuration_index) +
         ",\"Size\":" + std::to_string(meta.size) + ",\"CRC\":" + BytesJson(meta.crc) + "}\n";
}

Result<SnapshotMeta> DecodeSnapshotMeta(std::string_view json) {
  const Result<Json> tree = ReadFirstJson(json);
  if (!tree.ok()) return Status(Code::kCorrupt, tree.status().message());
  const Json& object = tree.value();
  SnapshotMeta meta;
  meta.version = 0;
  if (object.kind == Kind::kNull) return meta;
  if (object.kind != Kind::kObject) return WrongType("");
  ATREST_TRY(ReadNumber(object, "Version", meta.version));
  ATREST_TRY(ReadString(object, "ID", meta.id));
  ATREST_TRY(ReadNumber(object, "Index", meta.index));
  ATREST_TRY(ReadNumber(object, "Term", meta.term));
  ATREST_TRY(ReadBytes(object, "Peers", meta.peers));
  ATREST_TRY(ReadServers(object, meta.servers));
  ATREST_TRY(ReadNumber(object, "ConfigurationIndex", meta.configuration_index));
  ATREST_TRY(ReadNumber(object, "Size", meta.size));
  ATREST_TRY(ReadBytes(object, "CRC", meta.crc));
  return meta;
}

}  // namespace atrest::raftlog
