// What a stream holds between two steps of its history.
// Ownership: the server is borrowed.
// Errors: none; what cannot be read is unknown.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "harness/drivers/server/driver.h"

namespace atrest::enumeration {

struct Gauge {
  struct Blocks {
    size_t count = 0;
    uint64_t newest = 0;  // Its number.
    uint64_t newest_bytes = 0;
  };

  std::optional<uint64_t> messages = {};
  std::map<std::string, Blocks> blocks = {};  // By node. It is empty if the format is unknown.
};

class GaugeReader {
 public:
  explicit GaugeReader(driver::Driver& server) : server_(server) {}

  // `listing` is of the step that has listed the stream.
  Gauge Read(const std::string& stream, const verdict::Observation& listing);
  // The files are listed once for all streams, until this says that they may have changed.
  void Forget() { blocks_.reset(); }

 private:
  using BlocksByStream = std::map<std::string, std::map<std::string, Gauge::Blocks>>;

  BlocksByStream ListBlocks() const;

  driver::Driver& server_;
  std::optional<BlocksByStream> blocks_;
};

}  // namespace atrest::enumeration
