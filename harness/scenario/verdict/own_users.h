// What changes for scenarios on a JetStream target that defines its own users. They cannot set
// accounts, and the account of the target's login takes the place of the global account.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace atrest::verdict {

// The name in TargetInfo::lacks of such a target, and the reason for a skipped scenario.
inline constexpr char kOwnAccounts[] = "accounts";
inline constexpr char kWhyNoAccounts[] =
    "the scenario must set its own accounts, which would replace the target's login";
// The same for a target whose login MQTT cannot express.
inline constexpr char kMqttLogin[] = "mqtt";
inline constexpr char kWhyNoMqtt[] = "an MQTT client needs a login with a password or a token";

// Returns a path within a store as it would be with the default accounts, $G and $SYS. Scenarios
// and lists of known failures name files that way.
inline std::string WithDefaultAccounts(std::string path) {
  constexpr std::string_view kRoot = "jetstream/";
  const size_t root = path.find(kRoot);
  if (root == std::string::npos) return path;
  const size_t begin = root + kRoot.size();
  const size_t end = path.find('/', begin);
  if (end == std::string::npos) return path;
  const std::string rest = path.substr(end);
  if (rest.starts_with("/_js_")) return path.substr(0, begin) + "$SYS" + rest;
  const bool is_of_streams = rest.starts_with("/streams") || rest.starts_with("/__snapshots__");
  return is_of_streams ? path.substr(0, begin) + "$G" + rest : path;
}

}  // namespace atrest::verdict
