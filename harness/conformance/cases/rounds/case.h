// A case of the differential program: a scenario that is performed on two targets side by side,
// which may exchange their stores before a start. It is stored as a scenario file with one more
// member, "compare":
//   {"seed": 7, "exchange": [4]}    before step 4 (from 0), a start, the stores are exchanged
// A dense history also has "dense": true there, and "shows" says what one server does wrong.
// Errors: kInvalid with file and JSON pointer.
// Threads: values and pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/cases/random/properties.h"
#include "harness/scenario/requirements.h"
#include "harness/scenario/scenario.h"
#include "reference/base/status.h"

namespace atrest::compare {

// How a single server shows the difference for which a case was saved. Both names may be empty.
struct Symptom {
  std::string fault = {};  // The kind of a Fault (fault.h),
  std::string stream = {};
  uint64_t tolerated = 0;  // of which the other server has no more than this.

  std::string field = {};  // Or else the field of an answer,
  std::string value = {};  // which the other server gives thus,
  size_t step = 0;
  size_t part = 0;           // in this one of the comparisons that follow the step.
  bool has_records = false;  // Both servers have the files of NATS Streaming.

  bool needs_both = false;  // No server shows it alone, as after an exchange of stores.

  bool is_known() const { return !fault.empty() || !field.empty(); }
};

struct Case {
  scenario::Scenario scenario;
  uint64_t seed = 0;
  std::set<size_t> exchanges;  // before these steps, which are starts
  bool is_dense = false;       // It is a round (round.h), or a part of one.
  Symptom shows = {};
};

// The case of SEED, the same on every machine, in which two correct targets do the same
// (settling.h). It has the steps of `property`, or without one, steps of every kind.
Case MakeCase(uint64_t seed, const generate::GenerateOptions& options,
              const generate::Property* property = nullptr);

// Whether two correct targets do the same in the cases of the property.
bool IsComparable(const generate::Property& property);

// All starts but the first: before them there are stores to exchange.
std::set<size_t> LaterStartsOf(const scenario::Scenario& scenario);

// All polynomials that a start of SCENARIO uses, the default first.
std::vector<uint32_t> PolynomialsOf(const scenario::Scenario& scenario);

std::string PrintCase(const Case& one);

// What PrintCase wrote, or any scenario file.
Result<Case> LoadCase(const std::string& file, std::string_view json,
                      const scenario::Requirements& requirements);

}  // namespace atrest::compare
