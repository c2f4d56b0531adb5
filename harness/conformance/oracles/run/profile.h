// Where the time of a run's scenarios goes, added up over all jobs.
// Threads: a Profile may lie in memory that processes share (jobs.h); a Stopwatch belongs to one.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/conformance/oracles/run/execute.h"

namespace atrest::runner {

struct Profile {
  enum Phase : size_t { kSetUp, kStarts, kEnds, kClients, kWaits, kFiles, kJudging, kPhases };
  static Phase PhaseOf(const scenario::Action& action);
  std::array<std::atomic<int64_t>, kPhases> ns{};

  // Adds one of `shares` equal parts of `other`.
  void Add(const Profile& other, size_t shares = 1);
  // By the names that the phases have in JSON.
  std::map<std::string, double> Seconds() const;
  // A line for each phase.
  std::string Text() const;
};

// A line for each exhaustive test, with its phases. It is empty if there is no exhaustive test.
std::string ProfileOfTrials(const std::vector<verdict::Verdict>& verdicts);

// Books the time of its own life, that of one scenario, to PROFILE. It borrows both.
class Stopwatch : public StepObserver {
 public:
  Stopwatch(Profile& profile, env::Clock& clock)
      : profile_(profile), clock_(clock), last_ns_(clock.NowNs()) {}
  ~Stopwatch() override { Book(Profile::kSetUp); }

  Status Before(size_t index, driver::Driver&) override;
  Status After(size_t, const scenario::Step& step, const std::vector<verdict::Observation>&,
               driver::Driver&) override;
  // The time since the last booking was of PHASE.
  void Book(Profile::Phase phase);
  // The time since the last booking was booked elsewhere.
  void Skip() { last_ns_ = clock_.NowNs(); }

 private:
  Profile& profile_;
  env::Clock& clock_;
  int64_t last_ns_;
};

}  // namespace atrest::runner
