// What a store format provides: a way to recognise its stores, and a way to open one as a Store.
// Each format is a folder beside this file and a row in the table of formats/store_formats.cc.
// Threads: values.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/stores/checksum.h"
#include "harness/stores/file_tree.h"
#include "harness/stores/store.h"
#include "harness/stores/workers.h"

namespace atrest::env {
class FileSystem;
}  // namespace atrest::env

namespace atrest::stores {

class Probe;
struct Format;

struct Location {
  // Whatever the format accepts as the address of a store, such as the path of a directory.
  std::string address;
  const Format* format = nullptr;  // Null if the format is to be detected.
  // For a node of a NATS Streaming cluster, the directory with its raft.log. If it is set,
  // consumers are read from there.
  std::string raft_log = {};
};

struct OpenOptions {
  env::FileSystem& files;  // Must outlive the store.
  NamedKeys keys = {};     // Tried in this order.
  Workers workers = {};
  uint32_t crc_polynomial = Checksum::kIeee;  // For formats that let the server choose it.
};

enum class ServerProduct { kNatsStreaming, kJetStream };

struct Format {
  const char* name;         // "jetstream"
  const char* description;  // "a JetStream store"
  ServerProduct server;     // The server that writes such stores.
  // Decides quickly whether ADDRESS is a store of this format. It must accept damaged stores.
  bool (*matches)(Probe& probe, const std::string& address);
  Result<std::unique_ptr<Store>> (*open)(const std::string& address, const OpenOptions& options);
};

// The input of code that reads the files of a store directly, below the Store interface.
struct StoreToRead {
  Tree& tree;
  std::vector<TreeEntry> files;  // what TREE lists
  std::string place = {};  // the path of the folder, whose parts may be names; "" if it has none
  NamedKeys keys = {};     // tried in their order
  Workers workers = {};
};

// The position of a consumer, as the reports of inspect and rescue show it.
struct FoundConsumer {
  std::string stream;
  std::string name;
  uint64_t acknowledged = 0;  // all up to this sequence
  uint64_t delivered = 0;
  uint64_t pending = 0;  // delivered and not acknowledged
  std::string remark;    // why the rest is not known; "" if it is
};

}  // namespace atrest::stores
