// What a copying command has done with each intact message record that it read. The total is
// counted apart from the other members, so a record that a command has lost track of shows as a
// difference.
// move, reseal of NATS Streaming and the commands for SQL stores leave nothing out by inference, so
// they have no such account, and name everything that they could not copy.
// Threads: values and pure functions.
#pragma once

#include <array>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "harness/stores/proof.h"
#include "reference/base/status.h"

namespace atrest::rescue {

struct RecordAccount {
  uint64_t read = 0;
  uint64_t written = 0;
  uint64_t duplicates = 0;  // Further copies of a message that is counted elsewhere.
  std::array<uint64_t, stores::kProofNames.size()> removed_by = {};  // By Proof.
  uint64_t dropped = 0;    // The user's selection leaves these out.
  uint64_t set_aside = 0;  // All others that are not in the output. The report names each group.

  void Remove(stores::Proof proof, uint64_t count) {
    removed_by.at(static_cast<size_t>(proof)) += count;
  }
  uint64_t removed() const;
  RecordAccount& operator+=(const RecordAccount& other);
  // Fails with kCorrupt unless the members add up to `read`. STREAM names the stream in the error.
  Status Check(const std::string& stream) const;
  // "Read 120 message records: 20 written, 100 removed according to the store."
  std::string Text() const;
  // Sets the members "records" and "removed_by".
  void AddTo(nlohmann::ordered_json& report) const;
};

}  // namespace atrest::rescue
