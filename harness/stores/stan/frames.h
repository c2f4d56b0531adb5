// The framing of a file store's files (standalone.md 1.2 and 1.6): a version, then records, each
// behind its size and the checksum of its payload; and the names that files have. Where reading
// goes on behind bytes that are no record is for who reads: RecordWalk (record_walk.h) as
// docs/reference/json.md has it, ReadRecords (store_files.h) for files that grow.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/stores/checksum.h"
#include "harness/stores/source.h"

namespace atrest::stores {

inline constexpr uint64_t kFirstOffset = 4;  // behind the version
inline constexpr size_t kFrameHeaderBytes = 8;
inline constexpr size_t kIndexRecordBytes = 32;

inline constexpr char kServerFile[] = "server.dat";
inline constexpr char kClientsFile[] = "clients.dat";
inline constexpr char kSubscriptionsFile[] = "subs.dat";
inline constexpr char kTruncateLock[] = ".truncate.lck";
inline constexpr char kSlicePrefix[] = "msgs.";
inline constexpr char kDataSuffix[] = ".dat";
inline constexpr char kIndexSuffix[] = ".idx";

struct SliceFile {
  uint64_t number = 0;
  bool is_index = false;
};
// What a channel's file called NAME is: "msgs.NUMBER.dat" or ".idx"; nullopt for another name.
std::optional<SliceFile> SliceFileOf(std::string_view name);
// "CHANNEL/msgs.NUMBERSUFFIX", relative to the store.
std::string SliceName(const std::string& channel, uint64_t number, const char* suffix);

// "" if FILE begins with the one version that there is, else what it begins with.
std::string WrongVersion(Source& file);
std::string WrongChecksum(uint32_t stored, uint32_t computed);

enum class Framing { kUntyped, kTyped };  // the latter in clients.dat and subs.dat

struct Frame {
  uint64_t offset = 0;
  uint8_t type = 0;  // 0 in untyped files
  uint32_t stored = 0;
  uint32_t computed = 0;
  ByteView payload;  // valid as Source has it

  bool is_right() const { return stored == computed; }
  uint64_t end() const { return offset + kFrameHeaderBytes + payload.size(); }
};

// The record at OFFSET, whatever its checksum. nullopt if none fits in the file; WHY, unless null,
// says so then.
std::optional<Frame> FrameAt(Source& file, uint64_t offset, Framing framing,
                             const Checksum& checksum, std::string* why = nullptr);

}  // namespace atrest::stores
