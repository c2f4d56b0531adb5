#include "harness/tools/restore/replica_storage.h"

#include <algorithm>

#include "reference/base/assign.h"

namespace atrest::restore {

std::optional<StorageBalance> StorageBalanceOf(const nlohmann::json& account,
                                               const nlohmann::json& list) {
  using client::NumberOf;
  using client::PartOf;
  constexpr uint64_t kBytesMax = uint64_t{1} << 62;
  if (!account.contains("storage") || !list.contains("total") || !PartOf(list, "missing").empty())
    return std::nullopt;
  uint64_t needed = 0;
  for (const nlohmann::json& stream : PartOf(list, "streams")) {
    const nlohmann::json& config = PartOf(stream, "config");
    if (client::TextOf(config, "storage") != "file") continue;
    needed += NumberOf(PartOf(stream, "state"), "bytes") * NumberOf(config, "num_replicas");
  }
  const uint64_t stored = NumberOf(account, "storage");
  if (std::max(stored, needed) > kBytesMax) return std::nullopt;
  return StorageBalance{static_cast<int64_t>(stored), static_cast<int64_t>(needed)};
}

Result<std::optional<StorageBalance>> AskStorageBalance(client::Connection& connection) {
  ATREST_ASSIGN(const client::Answered list, client::ListAll(connection, "STREAM.LIST", "streams"));
  ATREST_ASSIGN(const client::Answered account, client::AskApi(connection, "INFO"));
  if (!list.ok() || !account.ok()) return std::optional<StorageBalance>();
  return StorageBalanceOf(account.body, list.body);
}

CatchUpWatch::CatchUpWatch(const std::optional<StorageBalance>& before, int64_t now_ns,
                           int64_t patience_ns)
    : missing_before_(before ? std::max<int64_t>(before->missing(), 0) : 0),
      began_ns_(now_ns),
      patience_ns_(patience_ns),
      progress_ns_(now_ns) {}

CatchUpWatch::State CatchUpWatch::Take(const std::optional<StorageBalance>& balance,
                                       int64_t now_ns) {
  constexpr int64_t kTwoRetriesNs = 12'000'000'000;
  if (balance) {
    if (balance->missing() == 0) return State::kComplete;
    if (previous_ && previous_->needed != balance->needed) is_in_use_ = true;
    if (previous_ && previous_->stored < balance->stored) progress_ns_ = now_ns;
    previous_ = balance;
  }
  if (now_ns - began_ns_ < kTwoRetriesNs) return State::kWaiting;
  if (is_in_use_ || !previous_ || previous_->missing() <= missing_before_)
    return State::kInconclusive;
  return now_ns - progress_ns_ < patience_ns_ ? State::kWaiting : State::kStalled;
}

}  // namespace atrest::restore
