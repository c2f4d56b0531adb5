#include "harness/tools/move/target_account.h"

#include <algorithm>
#include <map>

#include "harness/tools/move/client_names.h"

namespace atrest::moving {
namespace {

// A stream with max_bytes gets room to grow by its own size, but by at least this much.
constexpr uint64_t kGrowthBytesMin = uint64_t{16} << 20;

// An account has one set of limits, or one set (a tier) for each number of replicas. The limits of
// a tier count the bytes of one replica, and those of a whole account count all replicas.
struct Tier {
  const nlohmann::json* usage = nullptr;
  uint64_t used_per_counted = 1;  // The usage of a tier is reported for all replicas.
  uint64_t needed_bytes = 0;
  uint64_t new_streams = 0;
  uint64_t new_copies = 0;  // The new streams, weighted as their bytes are.

  // A server reports an absent limit as 0 or -1.
  uint64_t Limit(const char* name) const {
    const uint64_t limit = NumberOf(PartOf(*usage, "limits"), name);
    return limit == 0 ? UINT64_MAX : limit;
  }
  bool requires_max_bytes() const {
    return PartOf(PartOf(*usage, "limits"), "max_bytes_required") == true;
  }
  uint64_t FreeBytes(const char* taken) const {
    const uint64_t most = Limit("max_storage");
    return most - std::min(most, NumberOf(*usage, taken) / used_per_counted);
  }
};

Status CheckTier(const Tier& tier) {
  const uint64_t room = tier.FreeBytes("storage");
  if (tier.needed_bytes > room) {
    return Status(Code::kInvalid, "the account has room for " + std::to_string(room) +
                                      " more bytes, but the messages need about " +
                                      std::to_string(tier.needed_bytes) +
                                      "; raise the account's storage limit");
  }
  const uint64_t streams = NumberOf(*tier.usage, "streams") + tier.new_streams;
  if (tier.new_streams == 0 || streams <= tier.Limit("max_streams")) return Status();
  return Status(Code::kInvalid,
                "the account may have " + std::to_string(tier.Limit("max_streams")) +
                    " streams, but would need " + std::to_string(streams) +
                    "; raise the account's max_streams, or select fewer channels with --channel");
}

// The limit of a stream is reserved in the account, so the streams share what is not reserved.
uint64_t MaxBytesFor(const Demand& demand, const Tier& tier) {
  const uint64_t room = std::min(tier.FreeBytes("storage"), tier.FreeBytes("reserved_storage"));
  const uint64_t share = (room - std::min(room, tier.needed_bytes)) / tier.new_copies;
  const uint64_t growth = std::min(std::max(demand.bytes, kGrowthBytesMin), share);
  return std::clamp<uint64_t>(demand.bytes + growth, 1, tier.Limit("storage_max_stream_bytes"));
}

}  // namespace

uint64_t BytesInJetStream(const std::string& channel, uint64_t messages, uint64_t stored_bytes) {
  // The headers of a move, and what a JetStream record adds beyond one of NATS Streaming.
  constexpr uint64_t kMoreBytes = 140;
  return stored_bytes + messages * (kMoreBytes + channel.size());
}

Result<std::vector<uint64_t>> FitIntoAccount(const nlohmann::json& account,
                                             const std::vector<Demand>& demands) {
  const nlohmann::json& listed = PartOf(account, "tiers");
  const bool has_tiers = !listed.empty();
  std::map<uint64_t, Tier> tiers;  // By the number of replicas, or under 0.
  for (const Demand& demand : demands) {
    Tier& tier = tiers[has_tiers ? demand.replicas : 0];
    const std::string name = "R" + std::to_string(demand.replicas);
    tier.usage = has_tiers ? &PartOf(listed, name.c_str()) : &account;
    if (tier.usage->is_null()) {
      return Status(Code::kInvalid, "the account has no tier " + name +
                                        "; use --replicas with a number that it allows");
    }
    const uint64_t copies = has_tiers ? 1 : demand.replicas;
    tier.used_per_counted = has_tiers ? demand.replicas : 1;
    tier.needed_bytes += demand.bytes * copies;
    tier.new_streams += demand.is_new ? 1 : 0;
    tier.new_copies += demand.is_new ? copies : 0;
  }
  for (const auto& [replicas, tier] : tiers) ATREST_TRY(CheckTier(tier));
  std::vector<uint64_t> max_bytes;
  for (const Demand& demand : demands) {
    const Tier& tier = tiers[has_tiers ? demand.replicas : 0];
    const bool needs_limit = demand.is_new && tier.requires_max_bytes();
    max_bytes.push_back(needs_limit ? MaxBytesFor(demand, tier) : 0);
    if (needs_limit && max_bytes.back() < demand.bytes) {
      return Status(Code::kInvalid, "the account limits a stream to " +
                                        std::to_string(max_bytes.back()) + " bytes, but channel " +
                                        demand.channel + " needs about " +
                                        std::to_string(demand.bytes) + "; raise that limit");
    }
  }
  return max_bytes;
}

}  // namespace atrest::moving
