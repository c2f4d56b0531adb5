// The pieces of a comparison that are done in workers, and what they send back.
// Threads: as in drivers/process/jobs.h.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "harness/base/packed_json.h"
#include "harness/conformance/tasks/compare/isolation.h"

namespace atrest::policy {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Blame, finding, defects, is_on_record, has_new_harm, is_decided)
}  // namespace atrest::policy

namespace atrest::compare {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Mismatch, field, left, right)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Fault, kind, stream, size, is_harm, message, side, tolerated)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Difference, step, mismatch, kind, history, fault, blames,
                                   needs_read, values, part, has_records)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Shown, doubt, size, seen)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Divergence, case_text, difference, seed, is_dense, is_end,
                                   histories, step_in_round)

struct Task {
  std::function<std::string()> work;             // It is called in a fork of this process,
  std::function<void(const std::string&)> take;  // and this is then called here.
};

template <typename Work, typename Take>
Task TaskOf(Work work, Take take) {
  return {[work = std::move(work)] { return PackedJson(work()); },
          [take = std::move(take)](const std::string& answer) {
            take(UnpackedJson(answer).get<std::invoke_result_t<Work>>());
          }};
}

}  // namespace atrest::compare
