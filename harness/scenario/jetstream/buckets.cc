#include "harness/scenario/jetstream/buckets.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "harness/base/print_json.h"
#include "reference/base/bytes.h"

namespace atrest::scenario {
namespace {

std::string NameAfter(std::string_view prefix, const std::string& stream) {
  return stream.substr(std::min(prefix.size(), stream.size()));
}

std::string ObjectSubject(const std::string& stream, const char* kind, const std::string& object) {
  return "$O." + NameAfter(kObjectStorePrefix, stream) + kind + ToHex(AsBytes(object));
}

// The new description of an object replaces the old one by a rollup.
Publish MetaMessage(const std::string& stream, const std::string& object, nlohmann::json meta) {
  meta["name"] = object;
  meta["bucket"] = NameAfter(kObjectStorePrefix, stream);
  meta["nuid"] = ToHex(AsBytes(object));
  Publish publish{MetaSubject(stream, object), {JsonText(meta)}};
  publish.headers = {{"Nats-Rollup", "sub"}};
  return publish;
}

}  // namespace

MakeStream Resolved(MakeStream stream) {
  if (stream.bucket || stream.object_store) {
    stream.discard = MakeStream::Discard::kNew;
    stream.allow_rollup = stream.allow_direct = true;
  }
  if (stream.bucket) {
    stream.subjects = {"$KV." + NameAfter(kBucketPrefix, stream.stream) + ".>"};
    stream.max_messages_per_subject = std::max<uint64_t>(stream.max_messages_per_subject, 1);
    stream.deny_delete = true;
  } else if (stream.object_store) {
    const std::string prefix = "$O." + NameAfter(kObjectStorePrefix, stream.stream);
    stream.subjects = {prefix + ".C.>", prefix + ".M.>"};
  } else if (stream.subjects.empty() && !stream.mirror && stream.sources.empty()) {
    stream.subjects = {stream.stream};
  }
  return stream;
}

std::string ChunkSubject(const std::string& stream, const std::string& object) {
  return ObjectSubject(stream, ".C.", object);
}

std::string MetaSubject(const std::string& stream, const std::string& object) {
  return ObjectSubject(stream, ".M.", object);
}

ObjectWrites WritesOf(const PutObject& put) {
  Publish chunks{ChunkSubject(put.stream, put.object), {}};
  const uint64_t chunk_size = std::max<uint64_t>(put.chunk_size, 1);
  for (size_t at = 0; at < put.data.size(); at += chunk_size)
    chunks.payloads.push_back(put.data.substr(at, chunk_size));
  nlohmann::json meta = {{"size", put.data.size()}, {"chunks", chunks.payloads.size()}};
  if (!put.description.empty()) meta["description"] = put.description;
  ObjectWrites writes{{put.stream, chunks.channel}, {}};
  if (!chunks.payloads.empty()) writes.publishes.push_back(std::move(chunks));
  writes.publishes.push_back(MetaMessage(put.stream, put.object, std::move(meta)));
  return writes;
}

ObjectWrites WritesOf(const RemoveObject& removal) {
  return {{removal.stream, ChunkSubject(removal.stream, removal.object)},
          {MetaMessage(removal.stream, removal.object,
                       {{"size", 0}, {"chunks", 0}, {"deleted", true}})}};
}

}  // namespace atrest::scenario
