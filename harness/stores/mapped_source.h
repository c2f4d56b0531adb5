// A file as readers of formats take it, mapped a window at a time: twice as fast as FileSource,
// which copies. Not for bytes that are passed on before status() was asked: where the file becomes
// shorter, those that were handed out already turn to zeros.
// Errors and threads: as harness/stores/source.h.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "harness/stores/file_source.h"

namespace atrest::inspect {

class MappedSource : public stores::Source {
 public:
  MappedSource(env::FileSystem& files, const std::string& path) : copied_(files, path) {}

  uint64_t size() const override { return copied_.size(); }
  ByteView At(uint64_t offset, size_t size) override;
  Status status() const;

 private:
  void MoveWindow(uint64_t offset, size_t size);

  FileSource copied_;  // for files that cannot be mapped
  bool can_map_ = true;
  bool has_failed_ = false;  // in an earlier window
  std::unique_ptr<env::Mapping> mapping_;
  ByteView window_;
  uint64_t window_at_ = 0;
};

}  // namespace atrest::inspect
