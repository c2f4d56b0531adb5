#include "harness/drivers/jetstream/quota.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "harness/drivers/process/disk_watch.h"

namespace atrest::driver {
namespace {

// A store of the exhaustive tests reserves up to 1.8 GB.
constexpr uint64_t kLargeDiskBytes = uint64_t{4} << 30;

// A store may be copied to a server whose driver has not seen its steps, so this process remembers
// the most that any store has demanded of a derived quota.
std::atomic<uint64_t> largest_quota_demand = 0;

}  // namespace

bool NeedsExplicitQuota(const std::string& store) {
  return FreeBytesAt(store).value_or(UINT64_MAX) < kLargeDiskBytes;
}

DerivedQuota::DerivedQuota(std::string store)
    : store_(std::move(store)), free_bytes_(FreeBytesAt(store_).value_or(UINT64_MAX)) {}

void DerivedQuota::NoteStart() {
  free_bytes_ = std::min(free_bytes_, FreeBytesAt(store_).value_or(UINT64_MAX));
  Check(largest_quota_demand);
}

void DerivedQuota::Check(uint64_t demanded_bytes) const {
  if (demanded_bytes > largest_quota_demand) largest_quota_demand = demanded_bytes;
  const uint64_t quota = free_bytes_ / 4 * 3;
  if (demanded_bytes <= quota) return;
  NoteDiskShortage(store_, "has " + SizeOfSpace(free_bytes_) +
                               " free, from which JetStream derives a quota of " +
                               SizeOfSpace(quota) + ", but the streams of a test need at least " +
                               SizeOfSpace(demanded_bytes));
}

void QuotaDemand::Add(const scenario::JetstreamStep& step) {
  const auto* config = std::get_if<scenario::MakeStream>(&step);
  if (const auto* update = std::get_if<scenario::UpdateStream>(&step)) config = update;
  if (config == nullptr || config->memory) return;
  uint64_t& reserved = reserved_[config->stream];
  reserved = std::max(reserved, config->max_bytes);
}

void QuotaDemand::Add(const scenario::Publish& publish) {
  for (const std::string& payload : publish.payloads) published_ += payload.size();
}

// The server compares the reservations and the stored bytes with its quota separately.
uint64_t QuotaDemand::bytes() const {
  uint64_t reserved = 0;
  for (const auto& [stream, bytes] : reserved_) reserved += bytes;
  return std::max(reserved, published_);
}

}  // namespace atrest::driver
