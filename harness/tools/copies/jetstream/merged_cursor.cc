#include "harness/tools/copies/jetstream/merged_cursor.h"

#include <algorithm>
#include <utility>

namespace atrest::rescue {

Status ChangedMeanwhile(const StreamCopy& copy) {
  return {Code::kIo, copy.folder.shown + " changed while it was being read; is a server using it?"};
}

MergedCursor::MergedCursor(std::vector<const StreamCopy*> copies, const stores::Workers& workers)
    : copies_(std::move(copies)) {
  cursors_.reserve(copies_.size());
  for (const StreamCopy* copy : copies_) {
    CopyCursor& cursor = cursors_.emplace_back(*copy, cursors_.empty() ? workers : alone_);
    if (cursor.Next()) open_.push_back(&cursor);
  }
}

void MergedCursor::Pass(uint64_t sequence) {
  for (CopyCursor*& cursor : open_) {
    if (cursor->message().sequence == sequence && !cursor->Next()) cursor = nullptr;
  }
  std::erase(open_, nullptr);
}

bool MergedCursor::Next() {
  const auto sequence_of = [](const CopyCursor* cursor) { return cursor->message().sequence; };
  const auto differs = [&](const CopyCursor* cursor) {
    const stores::FoundMessage& other = cursor->message();
    return &other != message_ && other.sequence == message_->sequence &&
           !(other.subject == message_->subject && Equal(other.header, message_->header) &&
             Equal(other.payload, message_->payload));
  };
  if (message_ != nullptr) Pass(std::exchange(message_, nullptr)->sequence);
  if (open_.empty()) return false;
  message_ = &std::ranges::min(open_, {}, sequence_of)->message();
  if (std::ranges::any_of(open_, differs)) differing_.Add(message_->sequence);
  return true;
}

Status MergedCursor::status() const {
  for (size_t i = 0; i < copies_.size(); ++i) {
    if (!cursors_[i].is_complete()) return ChangedMeanwhile(*copies_[i]);
  }
  return {};
}

}  // namespace atrest::rescue
