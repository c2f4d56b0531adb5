#include "harness/stores/jetstream/message_fates.h"

#include <algorithm>

namespace atrest::stores::jetstream {
namespace {

// Counts by the hash of a subject. Ten million subjects have about one chance in 200,000 that two
// of them share a hash.
class SubjectCounts {
 public:
  uint64_t& operator[](uint64_t hash) {
    if (2 * used_ >= slots_.size()) Grow();
    Slot& slot = Find(hash | 1);
    if (slot.hash == 0) ++used_;
    slot.hash = hash | 1;
    return slot.count;
  }

 private:
  struct Slot {
    uint64_t hash = 0;  // 0 in a free slot.
    uint64_t count = 0;
  };

  Slot& Find(uint64_t hash) {
    const size_t mask = slots_.size() - 1;
    size_t at = hash >> 1 & mask;
    while (slots_[at].hash != 0 && slots_[at].hash != hash) at = (at + 1) & mask;
    return slots_[at];
  }

  void Grow() {
    std::vector<Slot> old(std::max<size_t>(16, 2 * slots_.size()));
    old.swap(slots_);
    for (const Slot& slot : old) {
      if (slot.hash != 0) Find(slot.hash) = slot;
    }
  }

  std::vector<Slot> slots_;
  size_t used_ = 0;
};

}  // namespace

MessageFates::MessageFates(const StreamScan& scan) : scan_(&scan) {
  for (const BlockScan& block : scan.blocks) served_ += block.marks.size();
  fates_.assign(served_, kServed);
  fates_.resize(served_ + scan.log.block.marks.size(), static_cast<uint8_t>(Removal::kDeleted));
}

void MessageFates::AdmitLogged(uint64_t sequence) {
  const BlockScan& logged = scan_->log.block;
  const size_t first = fates_.size() - logged.marks.size();
  for (const uint64_t count = logged.messages.Within({0, sequence}).size(); admitted_ < count;) {
    fates_[first + admitted_++] = kServed;
    ++served_;
  }
}

uint64_t MessageFates::FirstServed() const {
  uint64_t first = 0;
  ForEach([&](const HeldMessage& message, std::optional<Removal> removal) {
    if (first == 0 && !removal) first = message.sequence;
  });
  return first;
}

void MessageFates::Relabel(Removal from, Removal to, const MessageFates& other) {
  for (size_t i = 0; i < fates_.size(); ++i) {
    if (fates_[i] == static_cast<uint8_t>(from) && other.fates_[i] == kServed)
      fates_[i] = static_cast<uint8_t>(to);
  }
}

void ApplyTotalLimits(MessageFates& fates, Removal removal) {
  const StreamRules& rules = fates.rules();
  if (rules.max_messages > 0 && fates.served() > rules.max_messages)
    fates.RemoveIf(removal,
                   [&](const HeldMessage&) { return fates.served() > rules.max_messages; });
  if (rules.max_bytes == 0) return;
  uint64_t bytes = 0;
  fates.ForEach([&](const HeldMessage& it, std::optional<Removal> gone) {
    if (!gone) bytes += it.block.sizes[it.position];
  });
  if (bytes <= rules.max_bytes) return;
  fates.RemoveIf(removal, [&](const HeldMessage& it) {
    if (bytes <= rules.max_bytes) return false;
    bytes -= it.block.sizes[it.position];
    return true;
  });
}

void ApplyLimitPerSubject(MessageFates& fates, Removal removal, uint64_t last_in_doubt) {
  // The subjects of a large stream are counted in a few parts, one after the other.
  constexpr uint64_t kMessagesPerPart = 2'000'000;
  constexpr uint64_t kPartsMax = 16;
  constexpr int kPartShift = 48;
  const uint64_t limit = fates.rules().max_messages_per_subject;
  const uint64_t parts = std::min(kPartsMax, fates.served() / kMessagesPerPart + 1);
  for (uint64_t part = 0; part < parts; ++part) {
    SubjectCounts counts;
    bool is_over = last_in_doubt > 0;
    fates.ForEach([&](const HeldMessage& it, std::optional<Removal> gone) {
      const uint64_t hash = it.block.subject_hashes[it.position];
      if (!gone && it.sequence > last_in_doubt && (hash >> kPartShift) % parts == part)
        is_over |= ++counts[hash] > limit;
    });
    if (!is_over) continue;
    fates.RemoveIf(removal, [&](const HeldMessage& it) {
      const uint64_t hash = it.block.subject_hashes[it.position];
      if ((hash >> kPartShift) % parts != part) return false;
      return it.sequence <= last_in_doubt ? counts[hash] >= limit : counts[hash]-- > limit;
    });
  }
}

}  // namespace atrest::stores::jetstream
