#include "harness/conformance/fuzz/campaign/tally.h"

#include <cstring>
#include <memory>
#include <type_traits>

#include "reference/base/check.h"

namespace atrest::campaign {

static_assert(std::is_trivially_copyable_v<Tally>);

Failure* Tally::Find(const shrink::Fingerprint& fingerprint, bool disputed) {
  for (size_t i = 0; i < failure_count_; ++i) {
    if (failures_[i].disputed == disputed && failures_[i].Is(fingerprint)) return &failures_[i];
  }
  return nullptr;
}

void Tally::Note(const shrink::Fingerprint& fingerprint, bool disputed, const std::string& message,
                 uint64_t seed, size_t property, size_t step) {
  Failure* failure = Find(fingerprint, disputed);
  if (failure == nullptr) {
    if (failure_count_ == kFailuresMax) {
      ++dropped;
      return;
    }
    failure = &failures_[failure_count_];
    failure->suite = fingerprint.suite;
    failure->kind = fingerprint.kind;
    failure->oracle = fingerprint.oracle;
    failure->requirement = fingerprint.requirement;
    failure->about = fingerprint.about;
    failure->message = message;
    failure->seed = seed;
    failure->property = property;
    failure->step = step;
    failure->disputed = disputed;
    ++failure_count_;
  }
  ++failure->count;
}

void Tally::Add(const Tally& other) {
  for (size_t i = 0; i < other.failure_count_; ++i) {
    const Failure& theirs = other.failures_[i];
    Failure* ours = Find(theirs.fingerprint(), theirs.disputed);
    if (ours == nullptr && failure_count_ < kFailuresMax) {
      failures_[failure_count_++] = theirs;
    } else if (ours == nullptr) {
      dropped += theirs.count;
    } else {
      const uint64_t count = ours->count + theirs.count;
      if (theirs.seed < ours->seed) *ours = theirs;
      ours->count = count;
    }
  }
  dropped += other.dropped;
  cases += other.cases;
  steps += other.steps;
  if (other.undecided > 0) undecided_why = other.undecided_why.str();
  undecided += other.undecided;
  skipped += other.skipped;
  harness_errors += other.harness_errors;
  for (size_t i = 0; i < kPropertiesMax; ++i) {
    properties[i].cases += other.properties[i].cases;
    properties[i].broken += other.properties[i].broken;
  }
  coverage.Add(other.coverage);
}

std::string Tally::Packed() const {
  const auto* begin = reinterpret_cast<const char*>(this);
  return {begin, reinterpret_cast<const char*>(failures_.data() + failure_count_)};
}

void Tally::AddPacked(const std::string& packed) {
  const auto other = std::make_unique<Tally>();
  ATREST_CHECK(packed.size() <= sizeof(Tally));
  std::memcpy(static_cast<void*>(other.get()), packed.data(), packed.size());
  Add(*other);
}

}  // namespace atrest::campaign
