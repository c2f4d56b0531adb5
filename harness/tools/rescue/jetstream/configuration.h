// Stream configurations that rescue writes: one that the user gives for a lost one, or a stored one
// adapted to a single server. configuration_guess.h makes one where the user has none.
// Errors: kInvalid for a file whose configuration a server would refuse.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/status.h"

namespace atrest::rescue {

struct GivenConfiguration {
  std::string source;   // "--stream-config orders.json"
  std::string stream;   // its name
  std::string created;  // "" where it does not say
  std::string config;   // JSON
};
// TEXT is what `nats stream info --json` prints, or the configuration alone. It must be acceptable
// to nats-server 2.MINOR, and describe a stream that is stored in files.
Result<GivenConfiguration> ReadConfiguration(const std::string& source, std::string_view text,
                                             int minor);

// "Created" has up to nine decimal places, and Go drops the zeros at their end.
inline constexpr uint64_t kCreatedZerosMax = 3;

struct NewConfiguration {
  std::string json;       // as servers store it
  std::string remark;     // what it was made from, and whether its length fits
  bool is_guess = false;  // not all of it is known to be right
};
// LOST_LENGTH is the length of the lost JSON, or 0 if that is unknown. FIRST_NS is the time of the
// stream's first message.
NewConfiguration RestoreConfiguration(const GivenConfiguration& given, uint64_t lost_length,
                                      int64_t first_ns);

// JSON of a configuration for a server without a cluster; the same text if nothing has to change.
// The replicas and the placement that it had are remembered in its metadata, as `atrest.cluster`.
std::string ForSingleServer(const std::string& json);
// Undoes ForSingleServer. Any other configuration is returned as it is.
std::string ForCluster(const std::string& json);
// The subjects on which a stream with this configuration listens.
std::vector<std::string> SubjectsOf(const std::string& json);

// JSON and a time in the forms that Go writes.
std::string AsServersWrite(const nlohmann::ordered_json& json);
std::string TimeText(int64_t time_ns);

}  // namespace atrest::rescue
