// A file of the environment as readers of formats take it.
// Errors and threads: as harness/stores/source.h.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "harness/stores/source.h"
#include "reference/env/env.h"

namespace atrest::inspect {

class FileSource : public stores::PieceSource {
 public:
  FileSource(env::FileSystem& files, const std::string& path) {
    auto file = files.Open(path, env::FileSystem::Mode::kRead);
    if (file.ok()) file_ = std::move(file.value());
    Open(file.ok() ? file_->Size() : Result<uint64_t>(file.status()));
  }

  // REQUIRES: it could be opened.
  const env::File& file() const { return *file_; }

 private:
  Status Read(uint64_t offset, uint64_t size, Bytes& piece) override {
    piece.resize(static_cast<size_t>(size));
    const auto read = file_->ReadAt(offset, piece);
    if (!read.ok()) return read.status();
    piece.resize(read.value());
    return {};
  }

  std::unique_ptr<env::File> file_;
};

}  // namespace atrest::inspect
