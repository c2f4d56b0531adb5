// Uses a stream of a real server as its clients would, to see whether a copy goes on working.
// Errors: a Status if the server does not answer. Threads: one.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "harness/conformance/testing/crosscheck/served.h"
#include "harness/drivers/client/connection.h"

namespace atrest::crosscheck {

// Publishes a message that matches `filter`. Returns its sequence, or 0 if it is refused, as by a
// stream that is sealed or full.
Result<uint64_t> PublishMatching(client::Connection& connection, std::string filter);

// Publishes to the stream's subject and to each filter of its `consumers`, which are the entries of
// CONSUMER.LIST. It then fetches with each of them, and acknowledges nothing.
Result<Use> UseStream(client::Connection& connection, const std::string& name, const Stream& stream,
                      const nlohmann::json& consumers);

// Whether a search by subject misses the first or the last message that `stream` has for it.
Result<bool> HidesSubject(client::Connection& connection, const std::string& name,
                          const Stream& stream);

}  // namespace atrest::crosscheck
