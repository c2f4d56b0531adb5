// Writes the contents of stream.tar.s2: a tar archive in an S2 stream. Every release of nats-server
// restores this format, including those that write another one themselves.
// Errors: those of the output. Memory: the compressed form of one file.
// Threads: one caller; the workers compress.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "harness/stores/workers.h"
#include "harness/tools/common/file_sink.h"

namespace atrest::backup {

class ArchiveWriter : public rescue::FileSink {
 public:
  // Each call gets whole S2 chunks, so the output may add padding chunks between calls.
  using Output = std::function<Status(ByteView)>;

  ArchiveWriter(Output output, stores::Workers workers)
      : output_(std::move(output)), workers_(std::move(workers)) {}

  Status Put(const std::string& path, ByteView bytes) override;
  Status Finish();

 private:
  Status Write(ByteView bytes);
  Status Flush();

  const Output output_;
  const stores::Workers workers_;
  Bytes pending_;  // Headers and small files, which share a chunk.
  bool has_begun_ = false;
};

// Returns an S2 chunk that readers skip. It may follow any other chunk.
ByteView PaddingChunk();

}  // namespace atrest::backup
