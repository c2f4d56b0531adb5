#include "harness/tools/inspect/raftlog/json.h"

#include "harness/tools/inspect/json_parts.h"
#include "harness/tools/inspect/json_stream.h"

namespace atrest::inspect {
namespace {

Json MetaJson(const stores::BoltMeta& meta) {
  if (!meta.is_whole) return nullptr;
  const bool has_freelist = meta.freelist != stores::kNoFreelist;
  return Json{{"page_size", meta.page_size},
              {"root", meta.root},
              {"freelist", has_freelist ? Json(meta.freelist) : Json(nullptr)},
              {"high_water", meta.high_water},
              {"transaction", meta.transaction}};
}

Json OperationJson(const stores::OperationDetails& view) {
  return Json{{"type", view.type},
              {"channel", TextJson(view.channel)},
              {"channel_id", view.channel_id},
              {"client_id", TextJson(view.client_id)},
              {"inbox", TextJson(view.inbox)},
              {"ack_inbox", TextJson(view.ack_inbox)},
              {"queue_group", TextJson(view.queue_group)},
              {"durable_name", TextJson(view.durable_name)},
              {"subscription_id", view.subscription_id},
              {"sequences", view.sequences},
              {"payload_sizes", view.payload_sizes},
              {"sent", view.sent},
              {"acked", view.acked}};
}

Json EntryJson(const StoredEntry& entry, bool with_plaintext) {
  Json json{{"index", entry.index},
            {"term", entry.term},
            {"type", stores::TypeName(entry.type)},
            {"appended_at", nullptr},
            {"data_size", entry.data.size()},
            {"cipher", entry.cipher ? Json(stores::NameOf(*entry.cipher)) : Json(nullptr)},
            {"nonce", entry.cipher ? Json(ToHex(entry.nonce)) : Json(nullptr)},
            {"opened_by", entry.opened_by},
            {"plaintext_size", nullptr},
            {"operation", entry.operation ? OperationJson(*entry.operation) : Json(nullptr)}};
  if (entry.appended_at) {
    json["appended_at"] = {entry.appended_at->seconds, entry.appended_at->nanoseconds};
  }
  if (entry.cipher && entry.plaintext) json["plaintext_size"] = entry.plaintext->size();
  if (with_plaintext) json["plaintext"] = entry.plaintext ? Json(ToHex(*entry.plaintext)) : Json();
  return json;
}

Json ReuseJson(const RaftNonceReuse& reuse) {
  return Json{{"cipher", stores::NameOf(reuse.cipher)},
              {"nonce", ToHex(reuse.nonce)},
              {"indexes", reuse.indexes}};
}

Json ChannelSnapshotJson(const stores::SnapshotChannel& channel) {
  return Json{{"name", TextJson(channel.name)},
              {"first", channel.first},
              {"last", channel.last},
              {"next_subscription_id", channel.next_subscription_id},
              {"channel_id", channel.id},
              {"subscriptions", ArrayJson(channel.subscriptions, SubscriptionJson)}};
}

Json ServerJson(const stores::SnapshotServer& server) {
  return Json{{"suffrage", server.suffrage},
              {"id", TextJson(server.id)},
              {"address", TextJson(server.address)}};
}

Json SnapshotJson(const StoredSnapshot& snapshot) {
  Json json{{"name", TextJson(snapshot.name)},
            {"id", TextJson(snapshot.meta.id)},
            {"index", snapshot.meta.index},
            {"term", snapshot.meta.term},
            {"servers", ArrayJson(snapshot.meta.servers, ServerJson)},
            {"configuration_index", snapshot.meta.configuration_index},
            {"size", snapshot.meta.size},
            {"crc_ok", snapshot.crc_ok},
            {"clients", nullptr},
            {"channels", nullptr}};
  if (snapshot.state) {
    json["clients"] = ArrayJson(snapshot.state->clients, ClientJson);
    json["channels"] = ArrayJson(snapshot.state->channels, ChannelSnapshotJson);
  }
  return json;
}

}  // namespace

void PrintRaftJson(RaftReader& log, std::ostream& out) {
  const RaftInspection& inspection = log.summary();
  const auto entry = [&](const StoredEntry& it) { return EntryJson(it, inspection.payloads_kept); };
  JsonStream json(out);
  json.BeginObject();
  json.Add("format", "atrest-inspect-raft-1");
  json.Add("metas", Json::array({MetaJson(inspection.metas[0]), MetaJson(inspection.metas[1])}));
  json.Add("conf", ArrayJson(inspection.conf, [](const RaftValue& it) {
             return Json{{"name", TextJson(it.name)}, {"value", ToHex(it.value)}};
           }));
  json.Add("channels", ArrayJson(inspection.channels, [](const RaftChannelId& it) {
             return Json{{"name", TextJson(it.name)}, {"id", it.id}};
           }));
  json.BeginArray("entries");
  log.ForEachEntry([&](const StoredEntry& it) { json.Add("", entry(it)); });
  json.End();
  json.BeginArray("free_pages");
  log.ForEachFreePage([&](const RaftFreePage& it) {
    json.Add("", Json{{"page", it.page}, {"entries", ArrayJson(it.entries, entry)}});
  });
  json.End();
  json.Add("nonce_reuse", ArrayJson(inspection.nonce_reuse, ReuseJson));
  json.Add("snapshots", ArrayJson(inspection.snapshots, SnapshotJson));
  json.Add("damage", ArrayJson(inspection.damage, [](const RaftDamage& it) {
             return Json{{"file", TextJson(it.file)}, {"page", OrNull(it.page)}, {"why", it.why}};
           }));
  json.End();
}

}  // namespace atrest::inspect
