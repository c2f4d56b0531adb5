// The bytes of one record of a store, cut into the parts that the format gives them, for reports
// that show what a failure is about.
// Threads: values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace atrest::verdict {

struct RecordPart {
  // "length", "checksum", "header" (fields in clear), "code", "nonce", "ciphertext", "tag", "clear"
  // (data that is not sealed), "key" (bytes that are a key: left out), "rest".
  std::string kind;
  std::string bytes;      // the first of them
  uint64_t left_out = 0;  // how many more there are
};

struct ShownRecord {
  std::string name;  // "foo:3"
  std::string file;  // relative to the store
  uint64_t offset = 0;
  std::vector<RecordPart> parts;  // in the order of the file
};

}  // namespace atrest::verdict
