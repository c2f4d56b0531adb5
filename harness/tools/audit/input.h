// What the auditor of a format is given. Everything is borrowed.
// Threads: the tree may be read by several threads at once.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/stores/checksum.h"
#include "harness/stores/file_tree.h"
#include "harness/stores/workers.h"
#include "harness/tools/audit/coverage.h"
#include "harness/tools/audit/ledger.h"

namespace atrest::audit {

enum class Depth {
  kEveryByte,
  // For a caller that has just read all messages, and found them intact and alike. The first
  // payload of each message file then stands for the file. Messages and nonces are not counted.
  kFirstMessage,
};

// Chooses files by Directory::PathOf. An empty filter chooses all.
using FileFilter = std::function<bool(const std::string& path)>;

struct Settings {
  const Keys& keys;
  Ledger& ledger;
  stores::Workers workers = {};
  uint32_t crc_polynomial = stores::Checksum::kIeee;
  Depth depth = Depth::kEveryByte;
  Coverage* coverage = nullptr;  // It is null if the caller does not report it.
  FileFilter only = {};
};

using Files = std::vector<stores::TreeEntry>;

// A directory that may hold any number of stores, at any depth.
struct Directory {
  stores::Tree& tree;
  std::string path;   // As the user knows it, and as stores::archive::SourceFileSystem reads it.
  std::string place;  // Without links and dots, because keys depend on the names of directories.
  std::vector<std::string> all_paths = {path};  // Of all directories of the audit.

  // INNER is a path of the tree, or empty for the directory itself.
  std::string PathOf(const std::string& inner) const {
    return inner.empty() || path.ends_with('/') ? path + inner : path + "/" + inner;
  }
};

}  // namespace atrest::audit
