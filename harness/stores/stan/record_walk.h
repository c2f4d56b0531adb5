// The records of one file, one after the other, and the bytes between them: damage of the kinds
// that docs/reference/json.md lists, or padding. What a payload means is not looked at here.
//
// Behind a bad record of a message file the next one is expected after the size in its header, if
// that fits the file; else at the smallest offset behind it that an index record with a right
// checksum names, where the damage then ends; without one the rest of the file is damage. Other
// files have no index: a record that does not fit ends the reading.
//
// A header of zeros is padding if all behind it are zeros, too, else a record that does not fit.
// So is an index record of 32 zeros, but where something follows it is a wrong checksum like any
// other, and reading goes on. Fewer zeros than a header at the end are damage. In server.dat,
// clients.dat and subs.dat padding is passed over without a trace.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/stan/frames.h"

namespace atrest::stores {

enum class DamageKind { kVersion, kTruncated, kCrc, kUndecodable, kType, kIndex, kTrailing };

// Damage within one file.
struct DamagedBytes {
  uint64_t offset = 0;
  uint64_t bytes = 0;
  DamageKind kind = DamageKind::kTruncated;
  std::string why;  // for people; its words may change
};
using DamageList = std::vector<DamagedBytes>;

DamagedBytes DamageOf(const Frame& record, DamageKind kind, std::string why);

class RecordWalk {
 public:
  // Adds to DAMAGE. RESUME_AT, ascending: offsets at which to go on behind a record that does not
  // fit the file, or that begins at none of them, has a wrong checksum and would reach over one.
  RecordWalk(Source& file, Framing framing, const Checksum& checksum, DamageList& damage,
             std::vector<uint64_t> resume_at = {});

  // The next record whose header and payload fit the file; one with a wrong checksum is damage.
  std::optional<Frame> Next();
  uint64_t padding() const { return padding_; }  // zero bytes at the end, once that is reached

 private:
  bool RunsOver(const Frame& record) const;
  void SkipCut(const std::string& why);

  Source& file_;
  const Framing framing_;
  const Checksum& checksum_;
  DamageList& damage_;
  const std::vector<uint64_t> resume_at_;
  uint64_t at_ = 0;
  uint64_t zeros_ = 0;
  uint64_t padding_ = 0;
};

}  // namespace atrest::stores
