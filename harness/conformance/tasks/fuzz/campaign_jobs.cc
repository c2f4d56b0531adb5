#include "harness/conformance/tasks/fuzz/campaign_jobs.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "harness/drivers/process/child_process.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "reference/base/sanitized.h"

namespace atrest::campaign {
namespace {

constexpr int64_t kNsPerMs = 1'000'000;
constexpr double kNsPerSecond = 1e9;
// What an answer begins with: the tally of a case follows, or why there is none.
constexpr char kRan = '+';
constexpr char kFailed = '-';

class Campaign {
 public:
  Campaign(const CaseSource& cases, const JobOptions& options)
      : cases_(cases), options_(options), outcome_(std::make_unique<JobsOutcome>()) {}

  std::unique_ptr<JobsOutcome> Run(env::Clock& clock, const Watch& watch) {
    const int64_t began = clock.NowNs();
    runner::Jobs jobs;
    jobs.jobs = options_.jobs;
    jobs.jobs_with_parts = options_.jobs_with_parts;
    jobs.pieces = CasesOfShard(options_);
    jobs.piece_ms = cases_.piece_ms();
    jobs.waiting = [&] {
      outcome_->seconds = static_cast<double>(clock.NowNs() - began) / kNsPerSecond;
      if (watch) watch(*outcome_);
    };
#ifndef ATREST_SANITIZED
    jobs.hired = [&] { driver::LimitOwnAddresses(options_.memory_max); };
#endif
    jobs.work = [&](size_t number) { return Work(SeedOf(options_, number)); };
    jobs.done = [&](size_t number, const std::optional<std::string>& answer,
                    const std::string& how) {
      if (answer) return Take(*answer);
      Lose(SeedOf(options_, number), how);
    };
    jobs.is_stopped = [&] { return runner::Interruption::Signal() != 0 || !outcome_->failed.ok(); };
    // What a case in its middle would show is not worth a wait: it comes again with its seed.
    jobs.is_urgent = [] { return true; };
    if (options_.time_ms > 0)
      jobs.is_over = [&] { return clock.NowNs() - began >= options_.time_ms * kNsPerMs; };
    const Status ran = runner::DoInJobs(jobs);
    if (outcome_->failed.ok()) outcome_->failed = ran;
    outcome_->tally.AddUpFlaky();
    outcome_->interrupted = runner::Interruption::Signal() != 0;
    jobs.waiting();
    return std::move(outcome_);
  }

 private:
  std::string Work(uint64_t seed) const {
    const auto tally = std::make_unique<Tally>();
    const Status ran = cases_.Run(seed, *tally);
    return ran.ok() ? kRan + tally->Packed() : kFailed + ran.message();
  }

  void Take(const std::string& answer) {
    if (answer.front() == kRan) return outcome_->tally.AddPacked(answer.substr(1));
    if (outcome_->failed.ok()) outcome_->failed = Status(Code::kIo, answer.substr(1));
  }

  void Lose(uint64_t seed, const std::string& how) {
    const Status noted = cases_.NoteLost(seed, how, outcome_->tally);
    if (outcome_->failed.ok()) outcome_->failed = noted;
    if (++lost_ >= kLostMax && outcome_->failed.ok())
      outcome_->failed = Status(Code::kIo, "too many jobs ended by themselves");
  }

  const CaseSource& cases_;
  const JobOptions& options_;
  std::unique_ptr<JobsOutcome> outcome_;
  uint64_t lost_ = 0;
};

}  // namespace

uint64_t CasesOfShard(const JobOptions& options) {
  if (options.shard >= options.cases) return 0;
  return (options.cases - options.shard - 1) / options.shards + 1;
}

std::unique_ptr<JobsOutcome> RunJobs(const CaseSource& cases, const JobOptions& options,
                                     env::Clock& clock, const Watch& watch) {
  return Campaign(cases, options).Run(clock, watch);
}

}  // namespace atrest::campaign
