// What every format of stores gives: the messages in it, one after the other, as they lie in the
// files, and the bytes that could not be read. Each format is a folder beside this file and a row
// of the table in formats/; `atrest inspect` and `atrest export` go by that.
// Errors: a Status of the tree or of the visitor; what is wrong with a file is an Unread.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/stores/file_tree.h"
#include "harness/stores/sealing.h"
#include "harness/stores/workers.h"
#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::stores {

// A key to try, and what people know it by: "key 1 (--key-file k), without its line end".
struct NamedKey {
  std::string name;
  Secret key;
  bool is_exact = true;  // as it was given; otherwise what it may stand for
};
using NamedKeys = std::vector<NamedKey>;

struct StoreToRead {
  Tree& tree;
  std::vector<TreeEntry> files;  // what TREE lists
  std::string place = {};  // the path of the folder, whose parts may be names; "" if it has none
  NamedKeys keys = {};     // tried in their order
  Workers workers = {};
};

enum class FoundKind {
  kMessage,
  kErased,     // its contents were written over
  kTombstone,  // says that the message of its sequence is deleted
};

struct FoundMessage {
  std::string stream;  // as people call it: a channel, or ACCOUNT/STREAM
  std::string file;    // relative to the store
  uint64_t offset = 0;
  FoundKind kind = FoundKind::kMessage;
  bool is_deleted = false;  // a tombstone of the store is for it
  bool is_right = false;    // its checksum is
  uint64_t sequence = 0;
  int64_t timestamp_ns = 0;
  std::string subject;
  ByteView header;  // valid during the call, as the payload is
  ByteView payload;
  const NamedKey* opened_by = nullptr;  // null where it is stored in clear
  // What people call the stream that STREAM is a node's replica of, where the store has several;
  // else "".
  std::string replica_of = {};
};

struct Unread {
  std::string stream;
  std::string file;
  uint64_t offset = 0;
  uint64_t bytes = 0;
  std::string why;
  bool is_locked = false;       // whole as far as anybody can tell, and opened by no given key
  std::string replica_of = {};  // as of a message
};

class MessageVisitor {
 public:
  virtual ~MessageVisitor() = default;
  virtual Status See(const FoundMessage& message) = 0;
  virtual Status See(const Unread& unread) = 0;
};

// Somebody who reads a stream, and how far.
struct FoundConsumer {
  std::string stream;
  std::string name;
  uint64_t acknowledged = 0;  // all up to this sequence
  uint64_t delivered = 0;
  uint64_t pending = 0;  // delivered and not acknowledged
  std::string remark;    // why the rest is not known; "" if it is
};

struct Format {
  const char* name;  // "jetstream"
  const char* what;  // "a JetStream store"
  // By the names of its files alone.
  bool (*is_one)(const std::vector<TreeEntry>& files);
  Status (*read)(const StoreToRead& store, MessageVisitor& visitor);
};

}  // namespace atrest::stores
