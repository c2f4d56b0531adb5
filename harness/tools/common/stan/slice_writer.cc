#include "harness/tools/common/stan/slice_writer.h"

#include <algorithm>
#include <array>

#include "harness/stores/encode.h"
#include "harness/stores/stan/frames.h"

namespace atrest::rescue {
namespace {

constexpr size_t kSliceBytes = 64 << 20;  // as servers have it

}  // namespace

bool SliceCutter::Begins(uint64_t sequence, uint64_t size) {
  const bool begins = bytes_ == 0 || sequence != last_ + 1 || bytes_ >= kSliceBytes;
  bytes_ = (begins ? stores::kFirstOffset : bytes_) + stores::kFrameHeaderBytes + size;
  last_ = sequence;
  return begins;
}

SliceWriter::SliceWriter(const stores::Checksum& checksum, uint64_t bytes) : checksum_(checksum) {
  // Sizes may be those of a damaged index.
  data_.reserve(std::min<uint64_t>(data_.size() + bytes, 2 * kSliceBytes));
}

void SliceWriter::Add(uint64_t sequence, int64_t timestamp_ns, ByteView record) {
  std::array<uint8_t, stores::kIndexRecordBytes> entry{};
  StoreLe64(entry.data(), sequence);
  StoreLe64(entry.data() + 8, data_.size());
  StoreLe64(entry.data() + 16, static_cast<uint64_t>(timestamp_ns));
  StoreLe32(entry.data() + 24, static_cast<uint32_t>(record.size()));
  StoreLe32(entry.data() + 28, checksum_(ByteView(entry).first(28)));
  Append(index_, entry);
  Append(data_, stores::Framed(record, 0, checksum_));
}

void SliceWriter::AddEmpty(uint64_t sequence, int64_t timestamp_ns, const std::string& channel) {
  Bytes record;
  stores::AppendVarintField(record, 1, sequence);
  stores::AppendBytesField(record, 2, AsBytes(channel));
  if (timestamp_ns != 0) stores::AppendVarintField(record, 5, static_cast<uint64_t>(timestamp_ns));
  Add(sequence, timestamp_ns, record);
}

Result<SliceWriter::Files> SliceWriter::Put(OutFolder& out, const std::string& folder,
                                            uint64_t number) const {
  constexpr auto kStored = stores::TreeEntry::Kind::kStored;
  Files files;
  files.data = {stores::SliceName(folder, number, stores::kDataSuffix), kStored, data_.size(), 0};
  files.index = {stores::SliceName(folder, number, stores::kIndexSuffix), kStored, index_.size(),
                 0};
  ATREST_TRY(out.Put(files.data.path, data_));
  ATREST_TRY(out.Put(files.index.path, index_));
  return files;
}

}  // namespace atrest::rescue
