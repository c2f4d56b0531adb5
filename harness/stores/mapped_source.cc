#include "harness/stores/mapped_source.h"

#include <algorithm>

#include "reference/base/assign.h"

namespace atrest::inspect {

ByteView MappedSource::At(uint64_t offset, size_t size) {
  if (size == 0) return {};
  if (can_map_ && (offset < window_at_ || offset + size > window_at_ + window_.size()))
    MoveWindow(offset, size);
  return can_map_ ? window_.subspan(offset - window_at_, size) : copied_.At(offset, size);
}

void MappedSource::MoveWindow(uint64_t offset, size_t size) {
  // Windows begin and end where huge pages do, which the system maps in one go.
  constexpr uint64_t kHugePage = 2 << 20;
  has_failed_ |= mapping_ && mapping_->has_failed();
  mapping_.reset();
  window_at_ = offset - offset % kHugePage;
  const uint64_t end = std::min(this->size(), ((offset + size) / kHugePage + 4) * kHugePage);
  mapping_ = copied_.file().Map(window_at_, end - window_at_);
  can_map_ = mapping_ != nullptr;
  if (can_map_) window_ = mapping_->bytes();
}

// A file that is cut within its last page fails no mapping: only its size tells.
Status MappedSource::status() const {
  ATREST_TRY(copied_.status());
  ATREST_ASSIGN(const uint64_t size_now, copied_.file().Size());
  if (size_now < size()) return {Code::kIo, stores::kBecameShorter};
  if (has_failed_ || (mapping_ && mapping_->has_failed()))
    return {Code::kIo, std::string(stores::kBecameShorter) + ", or the disk has failed"};
  return {};
}

}  // namespace atrest::inspect
