// A buffered stream of the bytes of a dump, and the filters that undo compression and UTF-16.
// Errors: after a failure the stream appears to end, and status() says why.
// Ownership: a filter borrows its source. Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "reference/base/status.h"

namespace atrest::stores::sql {

// The text of one value may be this long: a payload of 64 MiB in hexadecimal, and a little more.
inline constexpr size_t kValueBytesMax = size_t{129} << 20;

class DumpInput {
 public:
  // Fills the beginning of a buffer and returns the number of bytes; 0 at the end.
  using Pull = std::function<Result<size_t>(std::span<char>)>;

  explicit DumpInput(Pull pull) : pull_(std::move(pull)) {}

  // Returns the buffered bytes without consuming them: at least COUNT, unless the input ends
  // sooner. They are valid until the next call of a function other than Skip.
  std::string_view Peek(size_t count = 1) {
    if (end_ - begin_ < count) Fill(count);
    return {buffer_.data() + begin_, end_ - begin_};
  }
  // REQUIRES: the bytes are buffered.
  void Skip(size_t count) {
    begin_ += count;
    offset_ += count;
  }
  bool SkipIf(std::string_view prefix);
  // Consumes COUNT bytes, and appends them to TO unless that is null. Returns false if the input
  // ends first.
  bool Take(uint64_t count, std::string* to);
  // Consumes a line, and sets LINE to at most LIMIT of its bytes, without LF or CRLF. Returns false
  // if the input ends before a line feed.
  bool TakeLine(std::string& line, size_t limit);
  // Consumes as much as is buffered and fits INTO.
  Result<size_t> Read(std::span<char> into);
  // Consumes the rest, and returns the number of its bytes that are not zero.
  uint64_t Drain();

  uint64_t offset() const { return offset_; }
  const Status& status() const { return status_; }
  // The error for an input that ends too early, WHERE being "in a row" or similar.
  Status Truncated(const std::string& where) const;

 private:
  void Fill(size_t count);

  Pull pull_;
  std::string buffer_;
  size_t begin_ = 0;
  size_t end_ = 0;
  uint64_t offset_ = 0;
  bool has_ended_ = false;
  Status status_;
};

// Applies the limit of archive/expansion.h to all that is decompressed for one dump.
class ExpansionBudget {
 public:
  // The first FREE_BYTES are not counted.
  explicit ExpansionBudget(uint64_t free_bytes = 0) : free_bytes_(free_bytes) {}

  // Counts bytes of the dump as it is stored. The default limit grows with them.
  void AddStored(uint64_t bytes) { stored_ += bytes; }
  // Fails with kInvalid if the limit is exceeded.
  Status AddExpanded(uint64_t bytes);
  // Counts the bytes that expanded bytes take the place of.
  void AddCompressed(uint64_t bytes) { compressed_ += bytes; }
  // Counts bytes that decompression ignores, such as comments and whatever follows the last member.
  void AddIgnored(uint64_t bytes) { ignored_ += bytes; }

  uint64_t decompressed_size() const { return stored_ + expanded_ - compressed_; }
  uint64_t ignored() const { return ignored_; }

 private:
  const uint64_t free_bytes_;
  uint64_t stored_ = 0;
  uint64_t expanded_ = 0;
  uint64_t compressed_ = 0;
  uint64_t ignored_ = 0;
};

enum class Compression {
  kNone,
  kDeflate,  // A zlib stream, or the members of a gzip file.
  kZstd,
};

// Returns how the file that begins with the next bytes of INPUT is compressed.
Compression CompressionOf(DumpInput& input);

// Decompresses SOURCE and verifies its checksums. BUDGET is borrowed too.
DumpInput::Pull Decompressed(DumpInput& source, Compression compression, ExpansionBudget& budget);
// Converts UTF-16 to UTF-8.
DumpInput::Pull FromUtf16(DumpInput& source, bool is_big_endian);
// The next COUNT bytes of SOURCE.
DumpInput::Pull PartOf(DumpInput& source, uint64_t count);
// TEXT is borrowed.
DumpInput::Pull FromText(std::string_view text);

}  // namespace atrest::stores::sql
