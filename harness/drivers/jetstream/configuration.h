// Translates the settings of a scenario into the configuration of a nats-server. Keys appear only
// in what is returned here, never on a command line. All listeners are on the loopback interface.
// Errors: kInvalid for settings that contradict each other or cannot be written down.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reference/base/status.h"

namespace atrest::driver {

// What the harness chooses for a server, as opposed to the scenario.
struct ServerResources {
  std::string store = {};  // It is empty if an option names the store.
  std::string log_file = {};
  std::string key_variable = {};  // The environment variable that supplies the key.
  uint16_t mqtt_port = 0;
  uint16_t monitoring_port = 0;
  bool sets_quota = false;  // See quota.h.
};

struct Configuration {
  std::string text = {};
  // The files that the text includes, by name. They belong in the same directory.
  std::map<std::string, std::string> included = {};
  std::map<std::string, std::string> environment = {};
  bool has_quota = false;  // Otherwise the server derives it from the free space.
};

// Returns any bytes as a string of the configuration language.
std::string QuotedForNats(std::string_view bytes);

// The setting `config` is appended. It may have the whole section "jetstream" itself, with {store}
// for the store's directory.
Result<Configuration> ConfigurationOf(const scenario::Settings& settings,
                                      const std::map<std::string, std::string>& keys,
                                      const ServerResources& resources);

// The system account, which has a login if the settings name it or enable monitoring.
std::string SystemAccountOf(const scenario::Settings& settings);

// The accounts that have JetStream. The global account has it only if there is no other.
std::vector<std::string> JetstreamAccountsOf(const scenario::Settings& settings);

// Returns the option that a server rejected in `refusal` because it is older than that option, or
// "" if the refusal has another reason. `version` is what the program prints, such as
// "nats-server: v2.9.10". A server that tells no version counts as old, and so does a development
// build of 2.10.0. A later server that rejects one of these options has lost a part of encryption.
std::string OptionTooNewFor(const std::string& version, const std::string& refusal);

// Returns the option of this one of scenario::kTunings that a server has said it does not know, or
// "" if the refusal has another reason. Any build may lack such an option.
std::string UnknownOptionOfTuning(const std::string& tuning, const std::string& refusal);

}  // namespace atrest::driver
