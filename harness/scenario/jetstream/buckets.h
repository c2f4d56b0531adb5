// Key-value buckets and object stores are conventions of clients on top of streams. These functions
// translate them to plain streams and messages, for the clients and for the oracles.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

inline constexpr char kBucketPrefix[] = "KV_";
inline constexpr char kObjectStorePrefix[] = "OBJ_";

// Returns `stream` with its default subjects and with the options that a bucket or an object store
// implies.
MakeStream Resolved(MakeStream stream);

// The subjects of an object's chunks and of the message that describes it.
std::string ChunkSubject(const std::string& stream, const std::string& object);
std::string MetaSubject(const std::string& stream, const std::string& object);

// What a client does to change an object: first the purge, then the publishes in order.
struct ObjectWrites {
  Purge purge;
  std::vector<Publish> publishes;
};
ObjectWrites WritesOf(const PutObject& put);
ObjectWrites WritesOf(const RemoveObject& removal);

}  // namespace atrest::scenario
