#include "harness/tools/inspect/stan/json.h"

#include "harness/stores/stan/kind_names.h"
#include "harness/tools/inspect/json_parts.h"
#include "harness/tools/inspect/json_stream.h"

namespace atrest::inspect {
namespace {

Json Server(const stores::ServerInfo& server) {
  return Json{
      {"cluster_id", TextJson(server.cluster_id)},   {"discovery", TextJson(server.discovery)},
      {"publish", TextJson(server.publish)},         {"subscribe", TextJson(server.subscribe)},
      {"unsubscribe", TextJson(server.unsubscribe)}, {"close", TextJson(server.close)},
      {"sub_close", TextJson(server.sub_close)},     {"acks_subs", TextJson(server.acks_subs)},
      {"node_id", TextJson(server.node_id)}};
}

Json SliceJson(const Slice& slice) {
  return Json{{"number", slice.number},
              {"data_size", slice.data_size},
              {"index_size", OrNull(slice.index_size)},
              {"records", slice.records},
              {"index_records", slice.index_records},
              {"data_padding", slice.data_padding},
              {"index_padding", slice.index_padding}};
}

Json MessageJson(const StoredMessage& message, bool with_payload) {
  const bool sealed = message.cipher.has_value();
  Json json{{"slice", message.place.slice},
            {"offset", message.place.offset},
            {"record_size", message.record_size},
            {"sequence", message.place.sequence},
            {"subject", TextJson(message.subject)},
            {"reply", TextJson(message.reply)},
            {"timestamp_ns", message.timestamp_ns},
            {"data_size", OrNull(message.data_size)},
            {"crc_ok", message.crc_ok},
            {"index", NameOf(message.index)},
            {"cipher", sealed ? Json(stores::NameOf(*message.cipher)) : Json(nullptr)},
            {"nonce", sealed ? Json(ToHex(message.nonce)) : Json(nullptr)},
            {"opened_by", Json::array()},
            {"plaintext_size", OrNull(message.plaintext_size)}};
  for (const KeyNumber key : message.opened_by) json["opened_by"].push_back(key);
  if (with_payload) json["payload"] = message.payload ? Json(ToHex(*message.payload)) : Json();
  return json;
}

Status PrintChannelJson(const Channel& channel, const MessageLister& list, bool with_payloads,
                        JsonStream& json) {
  json.BeginObject();
  json.Add("name", TextJson(channel.name));
  json.Add("slices", ArrayJson(channel.slices, SliceJson));
  json.BeginArray("messages");
  ATREST_TRY(list(channel, [&](const StoredMessage& message) {
    json.Add("", MessageJson(message, with_payloads));
  }));
  json.End();
  json.Add("subscriptions", ArrayJson(channel.subscriptions, SubscriptionJson));
  json.End();
  return Status();
}

Json PlaceJson(const Place& place) {
  return Json{{"slice", place.slice}, {"offset", place.offset}, {"sequence", place.sequence}};
}

Json ReuseJson(const NonceReuse& reuse) {
  return Json{{"channel", TextJson(reuse.channel)},   {"cipher", stores::NameOf(reuse.cipher)},
              {"nonce", ToHex(reuse.nonce)},          {"key", OrNull(reuse.key)},
              {"at", ArrayJson(reuse.at, PlaceJson)}, {"same_bytes", reuse.same_bytes}};
}

Json DamageJson(const Damage& damage) {
  return Json{{"file", TextJson(damage.file)},
              {"offset", damage.offset},
              {"bytes", damage.bytes},
              {"kind", NameOf(damage.kind)},
              {"why", damage.why}};
}

}  // namespace

Status PrintJson(const Inspection& inspection, const MessageLister& list, std::ostream& out,
                 const Json* analysis) {
  JsonStream json(out);
  json.BeginObject();
  json.Add("format", "atrest-inspect-1");
  json.Add("server", inspection.server ? Server(*inspection.server) : Json(nullptr));
  json.Add("clients", ArrayJson(inspection.clients, ClientJson));
  json.BeginArray("channels");
  for (const Channel& channel : inspection.channels)
    ATREST_TRY(PrintChannelJson(channel, list, inspection.payloads_kept, json));
  json.End();
  json.Add("nonce_reuse", ArrayJson(inspection.nonce_reuse, ReuseJson));
  json.BeginArray("damage");
  for (const Damage& damage : inspection.damage) json.Add("", DamageJson(damage));
  json.End();
  json.Add("other_files", ArrayJson(inspection.other_files, TextJson));
  if (analysis != nullptr) json.Add("analysis", *analysis);
  json.End();
  return Status();
}

}  // namespace atrest::inspect
