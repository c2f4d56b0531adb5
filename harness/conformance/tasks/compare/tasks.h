// The pieces of a comparison that are done in workers, and what they send back.
// Errors: a Status if a worker ends without an answer.
// Threads: as in drivers/process/jobs.h.
#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>

#include "harness/base/packed_json.h"
#include "harness/conformance/tasks/compare/suspects.h"
#include "harness/conformance/tasks/run/recurrence_json.h"

namespace atrest::policy {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Blame, finding, defects, is_on_record, has_new_harm, is_decided)
}  // namespace atrest::policy

namespace atrest::compare {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Mismatch, field, left, right)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Fault, kind, stream, size, is_harm, message, side, tolerated)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Difference, step, mismatch, kind, history, fault, blames,
                                   needs_read, values, part, has_records)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Suspect, case_text, difference, seed, is_dense, is_end,
                                   histories, step_in_round, gravity, rule, recurrence,
                                   has_recurred, has_same_blocks, doubt)

struct Task {
  std::function<Result<std::string>()> work;     // It is called in a fork of this process,
  std::function<void(const std::string&)> take;  // and this is then called here.
};

// `work` returns a Result of what `take` gets.
template <typename Work, typename Take>
Task TaskOf(Work work, Take take) {
  using Answer = std::remove_cvref_t<decltype(work().value())>;
  return {[work = std::move(work)]() -> Result<std::string> {
            const auto answer = work();
            if (!answer.ok()) return answer.status();
            return PackedJson(answer.value());
          },
          [take = std::move(take)](const std::string& answer) {
            take(UnpackedJson(answer).get<Answer>());
          }};
}

// `next` is asked whenever a job is free. Once `is_over` holds, what is under way is given up.
Status DoTasks(uint64_t jobs, const std::function<std::optional<Task>()>& next,
               const std::function<bool()>& is_over = {});

}  // namespace atrest::compare
