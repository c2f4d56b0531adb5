#include "harness/conformance/tasks/compare/tasks.h"

#include <map>
#include <stdexcept>

#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"

namespace atrest::compare {

Status DoTasks(uint64_t jobs, const std::function<std::optional<Task>()>& next,
               const std::function<bool()>& is_over) {
  std::map<size_t, Task> begun;
  size_t count = 0;
  Status lost;
  runner::Jobs pool;
  pool.jobs = jobs;
  pool.has_next = [&] {
    std::optional<Task> task = next();
    if (task) begun.emplace(count++, *task);
    return task.has_value();
  };
  pool.work = [&](size_t piece) {
    Result<std::string> answer = begun.at(piece).work();
    if (!answer.ok()) throw std::runtime_error(answer.status().message());  // The pool reports it.
    return std::move(answer).value();
  };
  pool.done = [&](size_t piece, const std::optional<std::string>& answer, const std::string& how) {
    if (answer) begun.at(piece).take(*answer);
    if (!answer && lost.ok()) lost = Status(Code::kIo, "a job of the comparison failed: " + how);
    begun.erase(piece);
  };
  pool.is_stopped = [&] {
    return runner::Interruption::Signal() != 0 || !lost.ok() || (is_over && is_over());
  };
  pool.is_urgent = [] { return true; };
  ATREST_TRY(runner::DoInJobs(pool));
  return lost;
}

}  // namespace atrest::compare
