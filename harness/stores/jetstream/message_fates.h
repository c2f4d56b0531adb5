// Keeps track of which messages of a scanned stream are still served while a server starts, and
// applies the stream's limits to them.
// Memory: one byte for each message, and at most 100 MB to count the messages of each subject.
// Ownership: the scan is borrowed. Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/stores/jetstream/recovery.h"

namespace atrest::stores::jetstream {

struct HeldMessage {
  const BlockScan& block;
  size_t position = 0;  // Among the messages of the block.
  uint64_t sequence = 0;

  MessageMarks marks() const { return block.marks[position]; }
};

// All functions visit the messages in the order of their sequences.
class MessageFates {
 public:
  // At first, every message of the blocks is served, and those of the Raft log count as deleted.
  explicit MessageFates(const StreamScan& scan);

  const StreamRules& rules() const { return scan_->rules; }
  uint64_t served() const { return served_; }
  // Returns 0 if no message is served.
  uint64_t FirstServed() const;

  // Calls VISIT with every message and its removal, if any.
  template <typename Visit>
  void ForEach(Visit visit) const {
    const uint8_t* fate = fates_.data();
    for (size_t i = 0; i <= scan_->blocks.size(); ++i) {
      const BlockScan& block = i < scan_->blocks.size() ? scan_->blocks[i] : scan_->log.block;
      size_t position = 0;
      block.messages.ForEach([&](uint64_t sequence) {
        const uint8_t own = *fate++;
        visit(HeldMessage{block, position++, sequence},
              own == kServed ? std::nullopt : std::optional(static_cast<Removal>(own)));
      });
    }
  }
  // Calls DECIDE with every message that is served, and removes it if that returns a removal.
  template <typename Decide>
  void Update(Decide decide) {
    uint8_t* fate = fates_.data();
    ForEach([&](const HeldMessage& message, std::optional<Removal> removal) {
      if (!removal && (removal = decide(message))) {
        *fate = static_cast<uint8_t>(*removal);
        --served_;
      }
      ++fate;
    });
  }
  template <typename Test>
  void RemoveIf(Removal removal, Test test) {
    Update([&](const HeldMessage& it) { return test(it) ? std::optional(removal) : std::nullopt; });
  }
  template <typename Test>
  void RelabelIf(Removal from, Removal to, Test test) {
    uint8_t* fate = fates_.data();
    ForEach([&](const HeldMessage& message, std::optional<Removal> removal) {
      if (removal == from && test(message)) *fate = static_cast<uint8_t>(to);
      ++fate;
    });
  }
  // Serves the messages of the Raft log up to SEQUENCE that no earlier call has served.
  void AdmitLogged(uint64_t sequence);
  // Changes the removal FROM to TO for the messages that OTHER still serves.
  void Relabel(Removal from, Removal to, const MessageFates& other);

 private:
  static constexpr uint8_t kServed = UINT8_MAX;

  const StreamScan* scan_;
  std::vector<uint8_t> fates_;
  uint64_t served_ = 0;
  uint64_t admitted_ = 0;
};

// These remove the oldest messages until the stream keeps max_msgs and max_bytes, or its
// max_msgs_per_subject, which it must have.
void ApplyTotalLimits(MessageFates& fates, Removal removal);
// The messages up to `last_in_doubt` may have been deleted, so they evict no others.
void ApplyLimitPerSubject(MessageFates& fates, Removal removal, uint64_t last_in_doubt = 0);

}  // namespace atrest::stores::jetstream
