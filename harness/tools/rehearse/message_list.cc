#include "harness/tools/rehearse/message_list.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <string>

#include "harness/drivers/process/temporary_folder.h"
#include "reference/base/utf8.h"

namespace atrest::rehearse {

uint64_t DigestOf(std::string_view subject, std::string_view header, std::string_view payload) {
  constexpr uint64_t kFactor = 0x9e3779b97f4a7c15;
  // The server's JSON answers replace the bytes of a subject that are not UTF-8.
  std::string replaced;
  if (std::ranges::any_of(subject, [](char byte) { return (byte & 0x80) != 0; })) {
    replaced = ReplaceBadUtf8(subject);
    subject = replaced;
  }
  const std::hash<std::string_view> hash;
  uint64_t digest = payload.size();
  for (const std::string_view part : {subject, header, payload})
    digest = (digest ^ hash(part)) * kFactor + (digest >> 29);
  return digest | 1;
}

uint32_t SubjectDigest(std::string_view subject) { return ShortDigest(DigestOf(subject, "", "")); }

Spool::~Spool() {
  if (file_ >= 0) ::close(file_);
}

void Spool::Fail() {
  const std::lock_guard lock(failure_mutex_);
  if (!status_.ok()) return;
  status_ =
      Status(Code::kIo, "cannot keep the digests of the messages in " + driver::TemporaryParent() +
                            ": " + std::strerror(errno == 0 ? ENOSPC : errno) +
                            "; set TMPDIR to a directory with more space");
}

uint64_t Spool::Write(std::span<const Message> messages) {
  if (file_ < 0 && status_.ok()) {
    std::string path = driver::TemporaryParent() + "/atrest-XXXXXX";
    file_ = ::mkostemp(path.data(), O_CLOEXEC);
    if (file_ < 0 || ::unlink(path.c_str()) != 0) Fail();
  }
  errno = 0;
  const size_t bytes = messages.size_bytes();
  if (::pwrite(file_, messages.data(), bytes, static_cast<off_t>(size_)) !=
      static_cast<ssize_t>(bytes))
    Fail();
  return std::exchange(size_, size_ + bytes);
}

void Spool::Read(uint64_t offset, std::span<Message> messages) {
  const size_t bytes = messages.size_bytes();
  if (::pread(file_, messages.data(), bytes, static_cast<off_t>(offset)) !=
      static_cast<ssize_t>(bytes))
    Fail();
}

void MessageList::Cursor::Load(size_t page_number) {
  page_number_ = page_number;
  at_ = 0;
  if (page_number == list_->pages_.size()) {
    page_ = list_->tail_;
    return;
  }
  page_.resize(kPageSize);
  list_->spool_->Read(list_->pages_[page_number].offset, page_);
}

void MessageList::Cursor::Next() {
  if (++at_ == kPageSize && page_number_ < list_->pages_.size()) Load(page_number_ + 1);
}

MessageList::Cursor MessageList::From(uint64_t sequence) const {
  const auto page = std::ranges::lower_bound(pages_, sequence, {}, &Page::last_sequence);
  Cursor cursor(*this, static_cast<size_t>(page - pages_.begin()));
  while (!cursor.done() && cursor->sequence < sequence) cursor.Next();
  return cursor;
}

uint64_t MessageList::CountWithin(uint64_t after, uint64_t last) const {
  if (after >= last) return 0;
  return (last >= last_sequence_ ? size() : From(last + 1).rank()) - From(after + 1).rank();
}

void MessageList::Append(const Message& message) {
  tail_.push_back(message);
  last_sequence_ = message.sequence;
  if (tail_.size() < kPageSize) return;
  pages_.push_back({spool_->Write(tail_), last_sequence_});
  tail_.clear();
}

void MessageListBuilder::Add(const Message& message) {
  if (runs_.empty() || message.sequence <= runs_.back().last_sequence()) {
    MessageList run;
    run.spool_ = spool_;
    Add(std::move(run));
  }
  runs_.back().Append(message);
}

void MessageListBuilder::Add(MessageList list) {
  while (runs_.size() > 1 && runs_[runs_.size() - 2].size() <= 2 * runs_.back().size())
    MergeLastRuns();
  if (!list.spool_) list.spool_ = spool_;
  runs_.push_back(std::move(list));
}

MessageList MessageListBuilder::Finish() {
  while (runs_.size() > 1) MergeLastRuns();
  return runs_.empty() ? MessageList() : std::move(std::exchange(runs_, {}).front());
}

void MessageListBuilder::MergeLastRuns() {
  const MessageList later = std::move(runs_.back());
  runs_.pop_back();
  if (!later.empty()) runs_.back() = Merge(runs_.back(), later);
}

MessageList MessageListBuilder::Merge(const MessageList& earlier, const MessageList& later) const {
  MessageList merged;
  merged.spool_ = spool_;
  auto old = earlier.From();
  for (auto recent = later.From(); !recent.done(); recent.Next()) {
    for (; !old.done() && old->sequence <= recent->sequence; old.Next()) {
      if (old->sequence < recent->sequence) merged.Append(*old);
    }
    merged.Append(*recent);
  }
  for (; !old.done(); old.Next()) merged.Append(*old);
  return merged;
}

}  // namespace atrest::rehearse
