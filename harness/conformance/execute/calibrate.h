// How long a target is waited for: measured on it at the start of a run. A machine or a target that
// is slow gets more time, in proportion; none gets less than the option --answer-ms says.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/drivers/server/driver.h"
#include "reference/env/env.h"

namespace atrest::runner {

struct Calibration {
  int64_t slowest_ns = 0;  // of the steps that were measured
  int rounds = 0;          // starts and stops that were measured; 0: it could not be started
  int patience = 1;        // the factor on all bounds of the driver
  bool has_failed_to_start = false;  // The first start was tried, and was not accepted.
};

// Starts and stops a fresh target a few times. ANSWER_MS: the least bound.
Calibration Calibrate(driver::Driver& driver, int64_t answer_ms, env::Clock& clock);

// "a step takes up to 45 ms, 10000 ms are waited".
std::string Describe(const Calibration& calibration, int64_t answer_ms);

// Why the target starts neither with a key nor without one, in its own words. The result is empty
// if it does start, or if the trial shows nothing. `has_tried_plain` says that a plaintext start
// has already failed, so that a target that hangs is not waited for again.
std::optional<std::string> WhyItNeverStarts(const driver::DriverFactory& make,
                                            bool has_tried_plain);

// Whether the second target refuses to start only while the first runs, as it does if both want
// the same port.
bool ExcludeEachOther(const driver::DriverFactory& first, const driver::DriverFactory& second);

// Whether the target says or shows that it cannot run twice at once.
bool RunsOnlyOnce(const driver::DriverFactory& make);

// The reason in the outcome of a step that was not done, with the target's last lines.
std::string WhyNotDone(const verdict::Observation& seen);

}  // namespace atrest::runner
