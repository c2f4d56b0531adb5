// Durable subscriptions as consumers of a stream. A reader of one gets first what its durable had
// not acknowledged, then what it was never sent; nothing that was acknowledged.
// The server's description of a consumer says how far its durable was, so that another run does
// anew what has changed, and leaves alone what readers have begun to use.
// Errors: as client/jetstream/api.h.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/tools/move/client_names.h"
#include "harness/tools/move/durables.h"
#include "harness/tools/move/sequence_ranges.h"

namespace atrest::moving {

struct MovedDurable {
  std::string channel;
  Durable durable;
  std::string stream;
  std::string consumer;
  uint64_t owed = 0;       // messages of the stream that were not acknowledged
  bool is_in_use = false;  // its consumer is left as it is
  // The server's limit for max_ack_pending, if it is below the durable's MaxInFlight; otherwise 0.
  uint64_t ack_pending_limit = 0;
};

// Returns the last sequence that must be delivered to give a consumer the position of DURABLE,
// with at most PENDING_MAX messages unacknowledged at any time. Returns nullopt if that cannot be
// done. PRESENT has the stream's sequences, among them all that DURABLE has not acknowledged.
std::optional<uint64_t> LastToDeliver(const Durable& durable, const SequenceRanges& present,
                                      uint64_t pending_max);

class ConsumerMove {
 public:
  // PRESENT: the sequences that STREAM has.
  static Result<ConsumerMove> Open(Connection& connection, const std::string& stream,
                                   const SequenceRanges& present);

  // ALL: the durables of the channel, DURABLE among them.
  Result<MovedDurable> Move(const Durable& durable, const std::vector<Durable>& all);

 private:
  struct Known {
    std::string description;
    uint64_t deliveries = 0;
  };
  ConsumerMove(Connection& connection, std::string stream, const SequenceRanges& present)
      : connection_(connection), stream_(std::move(stream)), present_(present) {}
  std::string NameFor(const Durable& durable, const std::vector<Durable>& all) const;
  Status Make(const Durable& durable, const std::string& name);
  // Creates or updates a consumer, within the server's limit for max_ack_pending. Returns the
  // configuration that the server has accepted.
  Result<nlohmann::json> Create(const std::string& name, nlohmann::json configuration);
  // Returns the number of deliveries that it took.
  Result<uint64_t> PassAcknowledged(const Durable& durable, const std::string& name,
                                    const nlohmann::json& configuration);
  Status WaitForPending(const std::string& name, uint64_t pending);

  Connection& connection_;
  const std::string stream_;
  const SequenceRanges& present_;
  std::map<std::string, Known> known_;       // by name
  uint64_t ack_pending_limit_ = UINT64_MAX;  // Learnt from a refusal.
};

}  // namespace atrest::moving
