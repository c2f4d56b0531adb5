// What a server serves of one stream or consumer, and how that falls short of what it owes. Crash
// recovery, the refusal trial and the other experiments all compare stores in this way.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/impact.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::runner {

uint64_t PayloadDigest(std::string_view payload);

struct ServedMessage {
  uint64_t digest = 0;
  std::string subject = {};
  uint64_t bytes = 0;  // Of the payload, the subject and the headers.
  uint64_t payload_bytes = 0;
};

// The answer to a read or a fetch.
struct Served {
  std::string error = {};
  std::map<uint64_t, ServedMessage> messages = {};
  std::vector<uint64_t> digests = {};  // Of all deliveries in order, whatever their sequences.
  uint64_t position = 0;  // The first message that is no redelivery; 0 if there is none.

  bool exists() const { return error.empty() || !messages.empty(); }
};

// Any other outcome than that of a read is an error.
Served ServedOf(const verdict::Outcome& outcome);

// What a server owes of one stream or consumer, or the part of that which it lacks.
struct Holding {
  bool exists = false;
  std::map<uint64_t, uint64_t> messages = {};  // The digest of each payload, by sequence.
  std::optional<uint64_t> position = {};       // Of a consumer, as in Served.

  bool empty() const { return !exists && messages.empty() && !position; }
};

// What a copy of the store that has served this owes.
Holding HoldingOf(const Served& served, bool is_consumer);

Holding Lacking(Holding owed, const Served& served);

// Describes what is lacking. `served` has the messages that remain, and may have the others too.
verdict::Impact ImpactOf(const Holding& lacking, const Served& served,
                         const scenario::Scenario& scenario, const std::string& stream,
                         const std::string& consumer = "");

}  // namespace atrest::runner
