// The files in a tar archive of a volume, read in place. Paths begin at the top of the archive
// and are normal (tar.h); the top directory is "".
// Errors: as tar.h. Threads: once it is opened, a Volume may be shared.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/stores/archive/tar.h"

namespace atrest::stores::archive {

class Volume {
 public:
  using Entries = std::map<std::string, TarEntry>;

  // CONTENTS is a tar archive. FILE_SIZE is its size before it was decompressed.
  static Result<Volume> Open(std::unique_ptr<Expansion> contents, uint64_t file_size);
  // A volume whose only file, called NAME, has all of CONTENTS.
  static Result<Volume> OfOneFile(std::unique_ptr<Expansion> contents, const std::string& name);

  // A link to a file appears as that file. Every directory has an entry.
  const Entries& entries() const { return entries_; }
  const TarEntry* Find(const std::string& path) const;
  // Returns the entries in DIRECTORY, with or without those further below, by their paths from it.
  std::map<std::string, const TarEntry*> Below(const std::string& directory, bool is_deep) const;
  Result<Bytes> Read(const TarEntry& file, uint64_t offset, uint64_t size) const;

  // Returns a sentence for each reason why DIRECTORY may not be what was archived. A link that
  // cannot be followed is such a reason, unless it lies beside a JetStream store.
  std::vector<std::string> Problems(const std::string& directory) const;

  // The size of the files that later entries of the same paths replace.
  uint64_t replaced_bytes() const { return replaced_bytes_; }

 private:
  explicit Volume(std::unique_ptr<Expansion> contents);
  Status Add(TarEntry entry);
  Status ResolveLinks(uint64_t file_size);
  bool HasStoreDir(const std::string& directory) const;

  std::unique_ptr<Expansion> contents_;
  Entries entries_;
  std::vector<std::string> damage_;
  uint64_t replaced_bytes_ = 0;
};

}  // namespace atrest::stores::archive
