#include "harness/tools/inspect/jetstream/survey_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <ostream>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/stores/jetstream/surveyed.h"
#include "reference/base/assign.h"

namespace atrest::stores::jetstream {
namespace {

using Json = nlohmann::ordered_json;

// A few bytes of an index can stand for many.
constexpr size_t kSequencesMax = 10'000;

const char* KindText(FoundKind kind) {
  if (kind == FoundKind::kErased) return "erased";
  return kind == FoundKind::kTombstone ? "tombstone" : "message";
}

Json KeyJson(const KeyFile& key) {
  return Json{{"cipher", key.cipher ? Json(NameOf(*key.cipher)) : Json()},
              {"opened_by", key.opened ? Json(key.opened->by->name) : Json()}};
}

Json MetaJson(const Metafile& meta) {
  return Json{{"key", meta.key ? KeyJson(*meta.key) : Json()},
              {"config", meta.json.empty() ? Json() : Json::parse(meta.json)},
              {"config_of_other_key", meta.is_of_other_key}};
}

Json DeletedJson(const SequenceSet& deleted) {
  return Json{{"count", deleted.size()}, {"sequences", deleted.First(kSequencesMax)}};
}

Json BlockIndexJson(const BlockIndex& block) {
  return Json{{"block", block.number},
              {"messages", block.messages},
              {"bytes", block.bytes},
              {"first", block.first.sequence},
              {"first_ns", block.first.timestamp_ns},
              {"last", block.last.sequence},
              {"last_ns", block.last.timestamp_ns},
              {"with_ttl", block.with_ttl},
              {"scheduled", block.scheduled},
              {"deleted", DeletedJson(block.deleted)},
              {"last_hash", ToHex(block.last_hash)}};
}

Json IndexJson(const StreamIndex& index) {
  Json json{{"version", index.version},
            {"messages", index.messages},
            {"bytes", index.bytes},
            {"first", index.first.sequence},
            {"first_ns", index.first.timestamp_ns},
            {"last", index.last.sequence},
            {"last_ns", index.last.timestamp_ns},
            {"last_block", index.last_block},
            {"last_hash", ToHex(index.last_hash)},
            {"subject_count", index.subject_count},
            {"subjects", Json::array()},
            {"blocks", Json::array()}};
  for (const SubjectIndex& it : index.subjects) {
    json["subjects"].push_back({{"subject", it.subject},
                                {"messages", it.messages},
                                {"first_block", it.first_block},
                                {"last_block", it.last_block}});
  }
  for (const BlockIndex& block : index.blocks) json["blocks"].push_back(BlockIndexJson(block));
  return json;
}

Json StateJson(const ConsumerState& state) {
  Json json{{"acknowledged", {state.acknowledged.consumer, state.acknowledged.stream}},
            {"delivered", {state.delivered.consumer, state.delivered.stream}},
            {"pending", Json::array()},
            {"redelivered", Json::array()}};
  for (const auto& [sequence, pending] : state.pending) {
    json["pending"].push_back({{"sequence", sequence},
                               {"delivery", pending.consumer},
                               {"timestamp_s", pending.timestamp_s}});
  }
  for (const auto& [sequence, times] : state.redelivered) {
    json["redelivered"].push_back({{"sequence", sequence}, {"times", times}});
  }
  return json;
}

Json BlocksJson(const Surveyed& stream) {
  Json blocks = Json::array();
  for (const uint64_t number : stream.folder.blocks) {
    const auto key = stream.files.block_keys.find(number);
    const auto index = stream.files.block_indexes.find(number);
    const bool is_sealed = key != stream.files.block_keys.end();
    const bool is_opened = is_sealed && key->second.opened;
    blocks.push_back(
        {{"number", number},
         {"size", stream.folder.Find("msgs/" + std::to_string(number) + ".blk")->size},
         {"key", is_sealed ? KeyJson(key->second) : Json()},
         {"nonce", is_opened ? Json(ToHex(key->second.opened->seed.nonce)) : Json()},
         {"compressed", std::ranges::binary_search(stream.compressed, number)},
         {"index",
          index == stream.files.block_indexes.end() ? Json() : BlockIndexJson(index->second)}});
  }
  return blocks;
}

Json SideFilesJson(const StreamFiles& files) {
  Json json = Json::object();
  for (const auto& [name, entries] : files.side_files) {
    Json& rows = json[name] = Json::array();
    for (const SideEntry& it : entries) {
      rows.push_back({{"text", it.text},
                      {"sequence", it.sequence},
                      {"last", it.last},
                      {"messages", it.messages},
                      {"timestamp_ns", it.timestamp_ns}});
    }
  }
  return json;
}

Json SnapshotJson(const Snapshot& snapshot) {
  Json json{{"name", snapshot.name},        {"term", snapshot.term},
            {"index", snapshot.index},      {"peers", snapshot.peers.ids},
            {"size", snapshot.data.size()}, {"contents", Json()}};
  if (!snapshot.json.empty()) json["contents"] = Json::parse(snapshot.json);
  if (snapshot.consumer) json["contents"] = StateJson(*snapshot.consumer);
  if (const auto& stream = snapshot.stream) {
    json["contents"] = {{"messages", stream->messages},
                        {"bytes", stream->bytes},
                        {"first", stream->first},
                        {"last", stream->last},
                        {"failed", stream->failed},
                        {"deleted", DeletedJson(stream->deleted)},
                        {"deleted_runs", stream->deleted_runs}};
  }
  return json;
}

Json LogJson(const std::vector<LogRecord>& log) {
  Json records = Json::array();
  for (const LogRecord& it : log) {
    Json& record = records.emplace_back(Json{{"block", it.block},
                                             {"offset", it.offset},
                                             {"kind", KindText(it.kind)},
                                             {"index", it.sequence},
                                             {"timestamp_ns", it.timestamp_ns},
                                             {"size", it.size},
                                             {"entry", Json()}});
    if (!it.entry) continue;
    record["entry"] = {{"leader", it.entry->leader},
                       {"term", it.entry->term},
                       {"commit", it.entry->commit},
                       {"previous", {it.entry->previous_term, it.entry->previous_index}},
                       {"types", Json(it.entry->types)}};
  }
  return records;
}

void AddGroup(const Surveyed& group, Json& json) {
  const RaftGroup& raft = *group.raft;
  json["peers"] = raft.peers ? Json(raft.peers->ids) : Json();
  json["cluster_size"] = raft.peers ? Json(raft.peers->cluster_size) : Json();
  json["term"] = raft.term;
  json["vote"] = raft.vote;
  json["commit"] = raft.commit ? Json(*raft.commit) : Json();
  json["snapshots"] = Json::array();
  for (const Snapshot& snapshot : raft.snapshots)
    json["snapshots"].push_back(SnapshotJson(snapshot));
  json["log_count"] = group.log_count;
  json["log"] = LogJson(group.log);
}

Json StreamJson(const Surveyed& stream) {
  const StreamFiles& files = stream.files;
  Json json{{"stream", stream.folder.shown},
            {"folder", stream.folder.path},
            {"name", stream.folder.stream},
            {"meta", MetaJson(files.meta)},
            {"blocks", BlocksJson(stream)},
            {"index", files.index ? IndexJson(*files.index) : Json()},
            {"index_in_clear", files.is_index_clear},
            {"side_files", SideFilesJson(files)},
            {"consumers", Json::array()}};
  for (const ConsumerFiles& consumer : files.consumers) {
    json["consumers"].push_back({{"name", consumer.name},
                                 {"meta", MetaJson(consumer.meta)},
                                 {"state", consumer.state ? StateJson(*consumer.state) : Json()}});
  }
  if (stream.raft) AddGroup(stream, json);
  return json;
}

// Keeps only what WriterOf needs.
Surveyed Stripped(Surveyed stream) {
  Surveyed stripped;
  stripped.folder = std::move(stream.folder);
  if (stream.files.index) stripped.files.index.emplace().version = stream.files.index->version;
  return stripped;
}

}  // namespace

Result<std::vector<Unread>> PrintSurvey(const StoreToRead& store, std::ostream& out) {
  std::vector<Unread> damage;
  const std::vector<StreamFolder> folders = FoldersOf(store);
  SurveyedStore printed;
  Keyring keys(store.keys);
  for (const bool is_raft : {false, true}) {
    out << (is_raft ? "\"raft_groups\": [" : "\"streams\": [");
    const size_t before = printed.size();
    for (const StreamFolder& folder : folders) {
      if (folder.is_raft != is_raft) continue;
      ATREST_ASSIGN(Surveyed stream, SurveyFolder(store, folder, keys, damage));
      out << (printed.size() == before ? "\n  " : ",\n  ") << JsonText(StreamJson(stream));
      printed.push_back(Stripped(std::move(stream)));
    }
    out << (printed.size() == before ? "],\n " : "\n ],\n ");
  }
  out << "\"written_by\": " << JsonText(Json(WriterOf(printed).name));
  return damage;
}

}  // namespace atrest::stores::jetstream
