#include "harness/conformance/oracles/model/jetstream/definitions.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace atrest::oracle {
namespace {

// At each start, a consumer takes these values from the tuning "limits" or from the neutral option
// "consumer_limits" of its stream, unless it has its own.
constexpr std::pair<std::string_view, std::string_view> kInheritedSettings[] = {
    {"max_batch", "1000000000"},
    {"inactive_threshold", "86400000000000"},
    {"max_ack_pending", "1000"}};

bool IsUpToServer(const std::string& owner, const SettingChange& change) {
  // A mirror follows the "allow_direct" of its origin, and a consumer the replicas of its stream.
  if (owner.empty()) return change.name == "mirror_direct";
  if (change.name == "num_replicas" || change.name == "name") return true;
  return (change.from.empty() || change.to.empty()) &&
         std::ranges::any_of(kInheritedSettings, [&](const auto& inherited) {
           return change.name == inherited.first && change.from + change.to == inherited.second;
         });
}

}  // namespace

std::optional<SettingChange> ChangeBetween(const std::string& owner,
                                           const verdict::ReportedSettings& before,
                                           const verdict::ReportedSettings& after) {
  if (before.empty() || after.empty()) return std::nullopt;
  const bool is_mirror = std::ranges::any_of(after, [](const auto& setting) {
    return setting.first.starts_with("mirror") && setting.first != "mirror_direct";
  });
  for (const verdict::ReportedSettings* side : {&after, &before}) {
    for (const auto& [name, value] : *side) {
      SettingChange change{name, before.contains(name) ? before.at(name) : "",
                           after.contains(name) ? after.at(name) : ""};
      // A start clears the duplicate window of a mirror, to which no client publishes.
      if (is_mirror && name == "duplicate_window" && change.to.empty()) continue;
      if (change.from != change.to && !IsUpToServer(owner, change)) return change;
    }
  }
  return std::nullopt;
}

std::optional<SettingChange> Definitions::Adopt(const std::string& owner,
                                                const verdict::ReportedSettings& seen) {
  missing_.erase(owner);
  return ChangeBetween(owner, std::exchange(settings_[owner], seen), seen);
}

}  // namespace atrest::oracle
