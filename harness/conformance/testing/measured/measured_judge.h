// What a measured case (measured.h) asks beside its expectations: the log of a whole run of the
// server, where it matters which lines came and not how often or in which step, the exit code where
// a target has one, all files that are left, and of what is sealed to its reader only that it came.
// Ownership: the measurement is borrowed.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/tasks/run/run.h"

namespace atrest::runner {

using Sizes = std::map<std::string, uint64_t>;  // by path in the store

// Of one run of the server, from a start to its end.
struct MeasuredRun {
  enum class Lines {
    kErrors,      // those that begin with "Error", each once, in any order
    kAll,         // warnings and worse without dumps, each once; else what it said as it refused
    kComplaints,  // no lines, but what they complain of, each once
  };
  Lines lines = Lines::kAll;
  std::vector<std::string> log;
  std::optional<int> exit_code = {};
  std::optional<Sizes> sizes = {};  // of all files that are left
};

struct Measurement {
  std::vector<MeasuredRun> runs;
  // By the index of a read: the sequences that came, and whether they had a payload.
  std::map<size_t, std::vector<std::pair<uint64_t, bool>>> opaque = {};
};

class MeasuredJudge : public AnotherJudge {
 public:
  explicit MeasuredJudge(const Measurement& measured) : measured_(measured) {}

  Status After(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen, driver::Driver& driver) override;
  std::string Difference() const override { return difference_; }

 private:
  void EndRun(const verdict::Started* refused, driver::Driver& driver);
  std::vector<std::string> LinesOf(MeasuredRun::Lines lines, const verdict::Started* refused) const;
  void CompareSizes(const Sizes& measured, bool is_refused, driver::Driver& driver);
  void Differ(const std::string& what, const std::string& measured, const std::string& seen);

  const Measurement& measured_;
  size_t run_ = 0;
  std::vector<verdict::LogLine> log_;  // of this run
  std::string difference_;             // the first
};

}  // namespace atrest::runner
