#include "harness/tools/rescue/stan/record_reader.h"

#include "harness/stores/stan/frames.h"
#include "reference/base/assign.h"

namespace atrest::rescue {

Status RecordReader::Changed() const {
  return {Code::kIo, "a file in " + folder_ +
                         " changed while it was being read; is a server using the store?"};
}

Result<ByteView> RecordReader::BytesAt(uint64_t offset, size_t size) {
  if (!file_ || offset + size > file_->size()) return Changed();
  const ByteView bytes = file_->At(offset, size);
  if (!file_->status().ok()) return file_->status().WithPrefix(folder_ + ": ");
  return bytes;
}

Status RecordReader::Read(const ChosenRun& part, const Visit& visit) {
  const MessageRun& run = *part.run;
  if (!file_ || slice_ != run.slice) {
    slice_ = run.slice;
    ATREST_TRY(
        file_.emplace(files_, stores::SliceName(folder_, slice_, stores::kDataSuffix)).status());
  }
  uint64_t offset = run.offset;
  for (uint64_t passed = 0; passed <= part.last - run.first; ++passed) {
    ATREST_ASSIGN(const ByteView header, BytesAt(offset, stores::kFrameHeaderBytes));
    const uint32_t size = LoadLe32(header.data());
    offset += stores::kFrameHeaderBytes + size;
    if (run.first + passed < part.first) continue;
    ATREST_ASSIGN(const ByteView record, BytesAt(offset - size, size));
    const auto message = stores::DecodeMessage(record);
    if (!message.ok() || message.value().sequence != run.first + passed) return Changed();
    ATREST_TRY(visit(message.value(), record));
  }
  return {};
}

}  // namespace atrest::rescue
