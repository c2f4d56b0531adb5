// What a target must be able to do for a step, by the names that scenarios and drivers use
// (driver/driver.h). The loader refuses a scenario that does not say so; whoever makes scenarios
// asks here.
// Threads: pure functions.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

// A store with its own format has no plaintext mode.
inline constexpr char kAlwaysEncrypts[] = "always_encrypts";
// An adapter names at least two ciphers of its own.
inline constexpr char kNeedsCipherSwitch[] = "cipher_switch";
inline constexpr char kNeedsJetstream[] = "jetstream";
// A target that is no JetStream server takes the setting `previous_key`.
inline constexpr char kNeedsKeyRotation[] = "key_rotation";
// A NATS Streaming program can be asked to run in other ways, which it may still turn down.
inline constexpr char kNeedsModes[] = "modes";
inline constexpr char kNeedsNodeFaults[] = "node_faults";
inline constexpr char kNeedsStanFiles[] = "format:stan-file-1";
inline constexpr char kOwnFormat[] = "format:own";

// All names that a scenario can need and a target can declare.
const std::vector<std::string>& Capabilities();

// Whether a target with these capabilities writes files in a format that atrest does not know.
bool HasOwnFormat(const std::vector<std::string>& capabilities);

// Adds kOwnFormat for a NATS Streaming server or an adapter that writes files and names no format.
void AddImpliedFormat(std::vector<std::string>& capabilities);

// Whether SCENARIO is for a JetStream server, and for no other.
bool IsOfJetstream(const Scenario& scenario);

// Whether a scenario is meant for a target with these capabilities: JetStream or NATS Streaming,
// with which database, if it asks for one, and with key rotation, which NATS Streaming lacks.
bool IsForKindOfServer(const Scenario& scenario, const std::vector<std::string>& capabilities);

// Whether `setting` is part of a JetStream server's configuration file, so that `reload` takes it.
struct Setting;
bool IsReloadable(const Setting& setting);

// The first member of SETTINGS that a JetStream server has no option for; "" where it has all.
std::string UnknownToJetstream(const Settings& settings);

// Whether SCENARIO says that it needs CAPABILITY, or need not say it.
bool HasNeeded(const Scenario& scenario, const std::string& capability);

// Beside what every target can.
std::vector<std::string> NeedsOf(const Action& action);

// Of all STEPS.
std::set<std::string> NeedsOf(const std::vector<Step>& steps);

}  // namespace atrest::scenario
