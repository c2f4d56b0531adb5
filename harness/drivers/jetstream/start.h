// Starts a nats-server with JetStream, alone or as a node of a cluster, and performs the steps that
// concern a server process and not its streams: reloading and monitoring. The configuration
// (configuration.h) is written to the scratch folder, which only its owner can read.
// Errors: as in server_process.h. An option that the release lacks is kUnsupported.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "harness/drivers/jetstream/quota.h"
#include "harness/drivers/server/node.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/server/target_file.h"
#include "harness/scenario/scenario.h"

namespace atrest::driver {

// `more` returns text to append to the configuration; it is called for each attempt to start.
ServerStarter JetstreamStarter(std::function<std::string()> more);

// The next five functions require a node that uses a JetstreamStarter.

// Notes a shortage if the node runs with a quota that its disk makes too small for `demand`.
void CheckQuotaOf(const Node& node, const QuotaDemand& demand);

// Returns 0 if the node does not run or has no MQTT listener.
uint16_t MqttPortOf(const Node& node);

// Returns 0 if the node does not run, or if its settings lack `monitoring`.
uint16_t MonitoringPortOf(const Node& node);

// Rewrites the configuration, has the server reload it, and waits until it has logged the result.
// The outcome is the same whether the server accepts the new configuration or not. If it logs no
// result, that is noted as unchecked.
Result<verdict::Observation> ReloadServer(Node& node, const scenario::Reload& reload);

// Fetches all monitoring data (monitoring.h). The answers become part of the node's output.
Result<verdict::Observation> MonitorServer(Node& node);

// Replaces each key in `text` with <key NAME>, because servers log keys and reports must not.
std::string WithKeysHidden(const std::map<std::string, std::string>& keys, std::string text);

}  // namespace atrest::driver
