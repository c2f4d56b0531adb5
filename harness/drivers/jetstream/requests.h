// The configurations that steps send to the JetStream API, and the releases that introduced their
// options.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/jetstream/steps.h"

namespace atrest::driver {

nlohmann::json StreamConfig(const scenario::MakeStream& step);
nlohmann::json ConsumerConfig(const scenario::MakeConsumer& step);
nlohmann::json WithOptions(nlohmann::json request, const scenario::ServerOptions& options);

// The request that moves a replica away from `peer`, removes it there, or (without `stream`)
// removes the node. The first member is its endpoint.
std::pair<std::string, nlohmann::json> PeerRequest(const std::string& account,
                                                   const std::string& stream,
                                                   const std::string& peer, bool is_move);

// Something that not every supported release of the server has.
struct JetstreamFeature {
  const char* name;         // For example "atomic batches".
  int since;                // The minor version of the first release 2.x that has it.
  const char* member = "";  // The member of a configuration that asks for it.

  // `version` is that of a server, such as "2.10.29". One that cannot be parsed lacks nothing.
  bool IsMissingFrom(const std::string& version) const;
  // A development build of the feature's first release has it from some commit on.
  bool MayBeMissingFrom(const std::string& version) const;
};

// Returns the features that the configuration of a stream or a consumer uses.
std::vector<JetstreamFeature> FeaturesIn(const nlohmann::json& config);

// The filter of a mirror or a source. Steps give it at most one transform.
std::string FilterOfOrigin(const nlohmann::json& origin);

// Whether `actual` has all that `wanted` has. Its objects may have further members.
bool HasAllOf(const nlohmann::json& actual, const nlohmann::json& wanted);

inline constexpr uint64_t kLookUpBytesMax = uint64_t{24} << 20;
inline constexpr uint64_t kLookUpMessagesMax = 1'000'000;
// `time` counts only for a lookup by time.
nlohmann::json LookUpRequest(const scenario::LookUp& step, const std::string& time);

}  // namespace atrest::driver
