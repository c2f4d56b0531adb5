#include "harness/tools/common/stan/slice_writer.h"

#include <array>

#include "harness/stores/encode.h"
#include "harness/stores/stan/frames.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

constexpr size_t kSliceBytes = 64 << 20;  // as servers have it
constexpr size_t kSliceBufferBytes = 1 << 20;

}  // namespace

bool SliceCutter::Begins(uint64_t sequence, uint64_t size) {
  const bool begins = bytes_ == 0 || sequence != last_ + 1 || bytes_ >= kSliceBytes;
  bytes_ = (begins ? stores::kFirstOffset : bytes_) + stores::kFrameHeaderBytes + size;
  last_ = sequence;
  return begins;
}

SliceWriter::SliceWriter(const stores::Checksum& checksum, OutFolder& out,
                         const std::string& folder, uint64_t number)
    : checksum_(checksum), out_(out) {
  data_.entry.path = stores::SliceName(folder, number, stores::kDataSuffix);
  index_.entry.path = stores::SliceName(folder, number, stores::kIndexSuffix);
}

Status SliceWriter::Flush(Output& output) {
  if (output.file == nullptr) {
    ATREST_ASSIGN(output.file, out_.Create(output.entry.path));
  }
  ATREST_TRY(output.file->Append(output.buffer));
  output.entry.size += output.buffer.size();
  output.buffer.clear();
  return {};
}

void SliceWriter::Add(uint64_t sequence, int64_t timestamp_ns, ByteView record) {
  if (!status_.ok()) return;
  std::array<uint8_t, stores::kIndexRecordBytes> entry{};
  StoreLe64(entry.data(), sequence);
  StoreLe64(entry.data() + 8, data_.entry.size + data_.buffer.size());
  StoreLe64(entry.data() + 16, static_cast<uint64_t>(timestamp_ns));
  StoreLe32(entry.data() + 24, static_cast<uint32_t>(record.size()));
  StoreLe32(entry.data() + 28, checksum_(ByteView(entry).first(28)));
  Append(index_.buffer, entry);
  std::array<uint8_t, stores::kFrameHeaderBytes> header{};
  StoreLe32(header.data(), static_cast<uint32_t>(record.size()));
  StoreLe32(header.data() + 4, checksum_(record));
  Append(data_.buffer, header);
  Append(data_.buffer, record);
  for (Output* output : {&data_, &index_}) {
    if (status_.ok() && output->buffer.size() >= kSliceBufferBytes) status_ = Flush(*output);
  }
}

Bytes EmptyRecord(uint64_t sequence, int64_t timestamp_ns, const std::string& channel) {
  Bytes record;
  stores::AppendVarintField(record, 1, sequence);
  stores::AppendBytesField(record, 2, AsBytes(channel));
  if (timestamp_ns != 0) stores::AppendVarintField(record, 5, static_cast<uint64_t>(timestamp_ns));
  return record;
}

void SliceWriter::AddEmpty(uint64_t sequence, int64_t timestamp_ns, const std::string& channel) {
  Add(sequence, timestamp_ns, EmptyRecord(sequence, timestamp_ns, channel));
}

Result<SliceWriter::Files> SliceWriter::Finish() {
  ATREST_TRY(status_);
  for (Output* output : {&data_, &index_}) {
    ATREST_TRY(Flush(*output));
    ATREST_TRY(output->file->Sync());
  }
  return Files{data_.entry, index_.entry};
}

}  // namespace atrest::rescue
