// For tests: the stores on which store_test.cc checks each implementation of Store, together with
// what the real servers delivered from them. A new format adds a row to Implementations().
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "harness/stores/store.h"

namespace atrest::stores::samples {

using Payloads = std::map<uint64_t, std::string>;  // By sequence.
// By Consumer::id, as Position() writes it.
using Positions = std::map<std::string, std::string>;

inline std::string Position(uint64_t ack_floor, uint64_t last_sent, size_t unacknowledged) {
  return "acknowledged " + std::to_string(ack_floor) + ", sent " + std::to_string(last_sent) +
         ", pending " + std::to_string(unacknowledged);
}

struct Sample {
  std::string name;
  std::function<std::unique_ptr<Store>(const NamedKeys&)> open;
  NamedKeys keys = {};  // Empty for a plaintext store.
  // Both by StreamInfo::served_as. A stream without an entry in CONSUMERS is not checked for them.
  std::map<std::string, Payloads> messages = {};
  std::map<std::string, Positions> consumers = {};
};

struct Implementation {
  const char* name;
  std::vector<Sample> (*samples)();
  // Returns a sample in which exactly one message is corrupted. SCRATCH is an empty directory.
  Sample (*corrupted_sample)(const std::string& scratch);
};

inline void PrintTo(const Implementation& implementation, std::ostream* out) {
  *out << implementation.name;
}

std::vector<Implementation> Implementations();

}  // namespace atrest::stores::samples
