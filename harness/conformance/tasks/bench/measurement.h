// One measurement of a server program on a new store: it is started, takes and gives messages
// (harness/conformance/tasks/bench/load/throughput.h), is stopped, and opens the store again.
// Errors: kInvalid where it refuses to start; kIo where it loses or changes a message; kCorrupt
// where its files show that the trial has not measured what it was meant to.
// Threads: one.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

#include "harness/drivers/database/instance.h"
#include "harness/drivers/server/target_file.h"

namespace atrest::bench {

enum Metric : size_t {
  kPublish,
  kReplay,
  kBoth,
  kLatency50,
  kLatency99,
  kLatency999,
  kProcessor,
  kMemory,
  kDisk,
  kStart,
  kOpen,
  kMetrics
};

struct MetricName {
  const char* member;  // in JSON
  const char* title;
};
inline constexpr std::array<MetricName, kMetrics> kMetricNames = {{
    {"publish_per_s", "publish /s"},
    {"replay_per_s", "replay /s"},
    {"both_per_s", "both /s"},
    {"ack_p50_ms", "ack p50, ms"},
    {"ack_p99_ms", "ack p99, ms"},
    {"ack_p999_ms", "ack p99.9, ms"},
    {"cpu_us_per_message", "CPU, us/msg"},
    {"peak_memory_mb", "memory, MB"},
    {"disk_bytes_per_message", "disk, B/msg"},
    {"start_ms", "start, ms"},
    {"open_ms", "open store, ms"},
}};

using Sample = std::array<double, kMetrics>;

inline constexpr char kNoCipher[] = "off";

struct Workload {
  std::string cipher;  // or kNoCipher
  uint32_t size = 0;   // of a payload
  uint64_t messages = 0;
};

// `database` is the target's SQL store, which is emptied first; null means a file store.
Result<Sample> RunTrial(const driver::TargetFile& target, const Workload& workload,
                        const driver::DatabaseInstance* database);

}  // namespace atrest::bench
