// The digests of a stream's messages, in the order of their sequences. Long lists are kept in a
// temporary file, so that memory does not grow with the size of a store.
// Ownership: lists are values that share their Spool. Its file has no name, and ends with it.
// Errors: a failure of the file is kept in the Spool; check status() after using a list.
// Threads: one, but several may read finished lists.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/stores/store.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

struct Message {
  uint64_t sequence = 0;
  uint64_t digest = 0;  // DigestOf the message, or kUnknownDigest if no key decrypted it.
  // From this time on, the stream's own rules may remove the message.
  int64_t expires_ns = stores::kNeverExpires;
  // ShortDigest of the bytes on disk, if the message is encrypted on its own; otherwise 0.
  uint32_t ciphertext_digest = 0;
  uint32_t subject_digest = 0;
};

inline constexpr uint64_t kUnknownDigest = 0;
// Never returns kUnknownDigest.
uint64_t DigestOf(std::string_view subject, std::string_view header, std::string_view payload);
// Never returns 0.
inline uint32_t ShortDigest(uint64_t digest) { return static_cast<uint32_t>(digest >> 32) | 1; }
uint32_t SubjectDigest(std::string_view subject);

class Spool {
 public:
  Spool() = default;
  Spool(const Spool&) = delete;
  Spool& operator=(const Spool&) = delete;
  ~Spool();

  // Returns the offset at which Read finds the messages.
  uint64_t Write(std::span<const Message> messages);
  void Read(uint64_t offset, std::span<Message> messages);
  const Status& status() const { return status_; }

 private:
  void Fail();

  int file_ = -1;
  uint64_t size_ = 0;
  std::mutex failure_mutex_;
  Status status_;
};

class MessageList {
 public:
  class Cursor {
   public:
    bool done() const { return at_ == page_.size(); }
    const Message& operator*() const { return page_[at_]; }
    const Message* operator->() const { return &page_[at_]; }
    void Next();
    // The number of messages before this one.
    uint64_t rank() const { return page_number_ * kPageSize + at_; }

   private:
    friend class MessageList;
    Cursor(const MessageList& list, size_t page_number) : list_(&list) { Load(page_number); }
    void Load(size_t page_number);

    const MessageList* list_;
    size_t page_number_ = 0;
    std::vector<Message> page_;
    size_t at_ = 0;
  };

  uint64_t size() const { return pages_.size() * kPageSize + tail_.size(); }
  bool empty() const { return size() == 0; }
  uint64_t last_sequence() const { return last_sequence_; }  // 0 if the list is empty.
  // The cursor borrows the list, and begins at the first message from SEQUENCE on.
  Cursor From(uint64_t sequence = 0) const;
  // The number of messages with a sequence above AFTER, up to and including LAST.
  uint64_t CountWithin(uint64_t after, uint64_t last) const;
  Status status() const { return spool_ ? spool_->status() : Status(); }

 private:
  friend class MessageListBuilder;
  static constexpr size_t kPageSize = 128;
  struct Page {
    uint64_t offset = 0;
    uint64_t last_sequence = 0;
  };

  void Append(const Message& message);

  std::shared_ptr<Spool> spool_;
  std::vector<Page> pages_;
  std::vector<Message> tail_;  // The messages after the last full page.
  uint64_t last_sequence_ = 0;
};

// Takes messages in any order, fastest if it is ascending. Of several messages with one sequence,
// the one that was added last is kept.
class MessageListBuilder {
 public:
  explicit MessageListBuilder(std::shared_ptr<Spool> spool) : spool_(std::move(spool)) {}

  void Add(const Message& message);
  void Add(MessageList list);
  // Leaves the builder empty.
  MessageList Finish();

 private:
  MessageList Merge(const MessageList& earlier, const MessageList& later) const;
  void MergeLastRuns();

  std::shared_ptr<Spool> spool_;
  // Apart from the last two, each run is less than half as long as the one before it.
  std::vector<MessageList> runs_;
};

}  // namespace atrest::rehearse
