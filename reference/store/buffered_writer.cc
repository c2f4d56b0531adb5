#include "reference/store/buffered_writer.h"

#include <algorithm>
#include <utility>

namespace atrest::store {
namespace {

std::vector<ByteView> PiecesOf(ByteView buffer, const std::vector<BufferedWriter::Loan>& loans) {
  std::vector<ByteView> pieces;
  size_t from = 0;
  for (const BufferedWriter::Loan& loan : loans) {
    pieces.push_back(buffer.subspan(from, loan.at - from));
    pieces.push_back(loan.bytes);
    from = loan.at;
  }
  pieces.push_back(buffer.subspan(from));
  return pieces;
}

}  // namespace

BufferedWriter::BufferedWriter(size_t min_size, size_t max_size)
    : min_size_(min_size), max_size_(max_size), size_(std::min(min_size, max_size)) {}

void BufferedWriter::Attach(env::File* file) {
  file_ = file;
  Clear();
  failure_ = Status();
}

void BufferedWriter::Clear() {
  buffer_.clear();
  loans_.clear();
  lent_ = 0;
}

Status BufferedWriter::WriteOut() {
  ATREST_CHECK(file_ != nullptr);
  const Status written =
      loans_.empty() ? file_->Append(buffer_) : file_->AppendPieces(PiecesOf(buffer_, loans_));
  if (buffers()) failure_ = written;
  return written;
}

Status BufferedWriter::Write(ByteView record) {
  return Write(record.size(), [record](Bytes& to) { Append(to, record); });
}

Status BufferedWriter::Write(ByteView frame, Loan loan) {
  return Write(frame.size() + loan.bytes.size(), [&](Bytes& to) {
    loan.at += to.size();
    lent_ += loan.bytes.size();
    loans_.push_back(std::move(loan));
    Append(to, frame);
  });
}

Status BufferedWriter::Appended() {
  if (!buffers() || buffered() > size_) {
    const Status written = WriteOut();
    Clear();
    buffer_ = Bytes();
    return written;
  }
  if (shrink_next_ && !half_empty()) shrink_next_ = false;
  return Status();
}

Status BufferedWriter::Flush() {
  if (!failure_.ok()) return failure_;
  if (buffered() == 0) return Status();
  ATREST_TRY(WriteOut());
  Clear();
  return Status();
}

Status BufferedWriter::Grow(size_t required) {
  shrink_next_ = false;
  ATREST_TRY(Flush());
  size_ = std::min(std::max(size_ * 2, required), max_size_);
  return Status();
}

Status BufferedWriter::Shrink() {
  if (size_ <= min_size_) return Status();
  if (!shrink_next_) {
    shrink_next_ = half_empty();
    return Status();
  }
  ATREST_TRY(Flush());
  size_ = std::max(size_ / 2, min_size_);
  buffer_ = Bytes();
  return Status();
}

}  // namespace atrest::store
