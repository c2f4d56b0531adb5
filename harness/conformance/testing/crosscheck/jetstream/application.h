// What an application gets from a real server: its messages, every key, every object, and all that
// each consumer delivers until it is drained.
// Errors: a Status if the server could not be run or did not answer in time. Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/conformance/testing/crosscheck/jetstream/deployment.h"
#include "harness/conformance/testing/crosscheck/served.h"

namespace atrest::crosscheck {

struct ConsumerView {
  struct Delivery {
    std::string payload;   // A Digest.
    uint64_t attempt = 0;  // 1, unless the message was delivered before the server's start.

    bool operator==(const Delivery&) const = default;
  };
  std::string settings = {};
  std::map<uint64_t, Delivery> deliveries = {};  // By sequence.
};

struct StreamView {
  std::string settings = {};  // Without those that depend on the number of nodes.
  std::map<std::string, ConsumerView> consumers = {};
  // The remaining members are for buckets and object stores, and are indexed by subject.
  // The Digest of each key's value or of each object's data. Deleted ones are absent.
  std::map<std::string, std::string> values = {};
  // The sequence of the newest value in the history of each key, even below a delete marker.
  std::map<std::string, uint64_t> newest_values = {};
  std::set<uint64_t> markers = {};  // The sequences of the delete markers.
};

struct ApplicationView {
  Served served = {};                              // Before any consumer was drained.
  std::map<std::string, StreamView> streams = {};  // By the names of Served::streams.
};

// Reads the first account of running servers that have `settings`. It acknowledges every delivery.
Result<ApplicationView> ViewAsApplication(JetstreamDeployment& servers,
                                          const scenario::Settings& settings);

}  // namespace atrest::crosscheck
