// An operation of the Raft log with the fields that docs/reference/json.md gives every operation,
// whatever its type: those that a type does not use are empty. For reports; ReadOperation
// (raft_records.h) gives the messages alone, as views.
// Errors: nullopt for what is no operation.
// Threads: a pure function.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reference/base/bytes.h"

namespace atrest::stores {

struct OperationDetails {
  std::string type;  // "Publish", ...; the number of an unknown one
  std::string channel;
  uint64_t channel_id = 0;
  std::string client_id;
  std::string inbox;
  std::string ack_inbox;
  std::string queue_group;
  std::string durable_name;
  uint64_t subscription_id = 0;
  std::vector<uint64_t> sequences;
  std::vector<uint64_t> payload_sizes;
  std::vector<uint64_t> sent;  // ascending
  std::vector<uint64_t> acked;
};

// PLAIN is the data of a command, opened if it was sealed.
std::optional<OperationDetails> DetailsOf(ByteView plain);

// Numbers that follow each other as varints, in the order in which they are stored.
std::optional<std::vector<uint64_t>> ReadPacked(ByteView packed);

}  // namespace atrest::stores
