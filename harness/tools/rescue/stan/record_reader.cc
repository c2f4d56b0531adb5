#include "harness/tools/rescue/stan/record_reader.h"

#include "harness/stores/stan/frames.h"

namespace atrest::rescue {

Result<ByteView> RecordReader::Read(const inspect::StoredMessage& message) {
  if (!file_ || slice_ != message.place.slice) {
    slice_ = message.place.slice;
    file_.emplace(files_, stores::SliceName(folder_, slice_, stores::kDataSuffix));
    ATREST_TRY(file_->status());
  }
  const uint64_t offset = message.place.offset + stores::kFrameHeaderBytes;
  if (offset + message.record_size > file_->size()) {
    return Status(Code::kIo, "a file in " + folder_ +
                                 " shrank while it was being read; is a server using the store?");
  }
  const ByteView record = file_->At(offset, message.record_size);
  if (!file_->status().ok()) return file_->status().WithPrefix(folder_ + ": ");
  return record;
}

}  // namespace atrest::rescue
