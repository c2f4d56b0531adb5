#include "harness/stores/jetstream/doubts.h"

#include <array>

namespace atrest::stores::jetstream {

bool IsProven(Doubt doubt) {
  return doubt == Doubt::kRemoved || doubt == Doubt::kRemovedInOtherCopy;
}

bool IsWeak(Doubt doubt) {
  return doubt == Doubt::kDiverged || doubt == Doubt::kPossiblyEvicted ||
         doubt == Doubt::kPossiblyAcknowledged || doubt == Doubt::kPossiblyCut ||
         doubt == Doubt::kOnlyInOlderCopy || doubt == Doubt::kRemovedInEarlierCopy;
}

const char* Explain(Doubt doubt) {
  switch (doubt) {
    case Doubt::kDiverged:
      return "the replicas have diverged, and only some of them serve it";
    case Doubt::kRemoved:
      return "the stream had removed it, but a server brings it back at its start";
    case Doubt::kRemovedInOtherCopy:
      return "a later copy of the stream has removed it";
    case Doubt::kLikelyEvicted:
      return "a limit of the stream seems to have removed it, but no file records that";
    case Doubt::kOnlyInOlderCopy:
      return "only an older copy has it. It may have been lost, or purged or erased on purpose";
    case Doubt::kRemovedInEarlierCopy:
      return "another copy of the stream has removed it, but that copy may be the older one";
    case Doubt::kPossiblyEvicted:
      return "a server serves it, but a limit of the stream may have removed it before";
    case Doubt::kOtherVersion:
      return "another message has the same sequence, or its sequence is out of order";
    case Doubt::kOtherStream:
      return "it belongs to an earlier stream of the same name";
    case Doubt::kTooLarge:
      return "its record exceeds 32 MiB, so no release of nats-server can load it";
    case Doubt::kAcknowledged:
      return "its consumers have acknowledged it, but a server brings it back at its start";
    case Doubt::kPossiblyAcknowledged:
      return "its consumers are past it, so they have acknowledged it, skipped it or given up on "
             "it";
    case Doubt::kPossiblyCut:
      return "another copy of the stream lacks it, but records no removal. Either a server has cut "
             "off a damaged block, or a client has purged it";
    case Doubt::kPassedWithoutProof:
      return "its consumers have passed it, but no file proves that they acknowledged it";
    case Doubt::kDroppedMarker:
      return "it marks a key or an object as deleted, and was dropped so that clients get that "
             "again";
  }
  return "";
}

void AddDoubt(Doubt doubt, const Sequences& messages, Doubts& doubts) {
  if (!messages.empty()) doubts[doubt] = doubts[doubt].With(messages);
}

std::optional<Doubt> DoubtAbout(uint64_t sequence, const Doubts& doubts) {
  for (const auto& [doubt, messages] : doubts) {
    if (messages.Contains(sequence)) return doubt;
  }
  return std::nullopt;
}

Sequences AllIn(const Doubts& doubts) {
  Sequences all;
  for (const auto& [doubt, messages] : doubts) all = all.With(messages);
  return all;
}

Doubts DoubtsAbout(const Sequences& messages, const Doubts& doubts) {
  Doubts found;
  for (const auto& [doubt, own] : doubts)
    AddDoubt(doubt, own.SharedWith(messages).Without(AllIn(found)), found);
  return found;
}

Digest32 ContentDigest(const FoundMessage& message) {
  std::array<uint8_t, 3 * sizeof(uint64_t)> numbers{};
  StoreLe64(numbers.data(), message.sequence);
  StoreLe64(&numbers[sizeof(uint64_t)], message.subject.size());
  StoreLe64(&numbers[2 * sizeof(uint64_t)], message.header.size());
  return Sha256({numbers, AsBytes(message.subject), message.header, message.payload});
}

}  // namespace atrest::stores::jetstream
