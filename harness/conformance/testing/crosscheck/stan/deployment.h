// A Deployment of one NATS Streaming server. The position of a durable subscription is the list of
// sequences that it delivers when it is resumed; nothing is acknowledged, so the list stays valid.
// Errors and threads: as in ../deployment.h.
#pragma once

#include <memory>
#include <string>

#include "harness/conformance/testing/crosscheck/deployment.h"

namespace atrest::crosscheck {

Result<std::unique_ptr<Deployment>> DeployStan(const Setup& setup, const std::string& directory);

// The position of a subscription or a consumer that has delivered `read`.
std::string PositionAfter(const verdict::Read& read);

}  // namespace atrest::crosscheck
