// Performs steps of short histories on one server, and records what it answers.
// Ownership: all that is given is borrowed.
// Errors: a Status is the harness's own failure.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/conformance/cases/exhaustive/store_plan.h"
#include "harness/conformance/cases/rounds/arguments.h"
#include "harness/conformance/execute/perform.h"
#include "harness/conformance/oracles/exhaustive/gauge.h"
#include "harness/conformance/oracles/exhaustive/leak_watch.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/oracles/run/profile.h"

namespace atrest::enumeration {

struct RecordedStep {
  const scenario::Step* step;
  StepOwner owner;
  bool is_of_history;                           // It comes before the change.
  std::vector<verdict::Observation> seen = {};  // Empty if it was not performed.
  std::vector<Leak> leaks = {};  // It has written them, or has ended the run that has.
  std::optional<Gauge> gauge = {};
};

struct CourseRecord {
  std::vector<const RecordedStep*> steps = {};
  std::vector<const RecordedStep*> gauges = {};  // One is among the steps only if it has no answer.
  bool shows_payloads = false;  // It has never had a key, and the search has found its payloads.
  // The last step has crashed the server, was not answered, or was one of all histories and
  // was refused.
  bool is_broken = false;
  // The history that has broken it. It is that of no single one if several had a step under way.
  size_t suspect = StepOwner::kAll;
  bool is_disturbed = false;              // A busy machine may have changed the answers.
  std::set<std::string> unrecorded = {};  // Sentences about the writes that were not searched.
};

struct StoreBench;

// Steps that one server is to perform. A CourseRecord points into this.
struct Performance {
  // The first `of_history` steps come before the change.
  Performance(const ExhaustiveTest& test, const StoreBench& store, OwnedSteps planned,
              size_t of_history);
  Performance(const Performance&) = delete;
  Performance& operator=(const Performance&) = delete;

  scenario::Scenario scenario;
  std::vector<RecordedStep> steps;
};

// How the histories of one store are performed.
struct StoreBench {
  const runner::Bench& bench;
  env::Clock& clock;
  const Vocabulary& words;
  std::span<const ShortHistory> histories;
  int patience = 1;
  bool is_side_by_side = false;  // If the target can, it takes steps of several histories at once.
  bool records_writes = true;
};

class CourseRecorder {
 public:
  CourseRecorder(const StoreBench& store, const Course& course, Performance& performance,
                 driver::Driver& server, runner::Stopwatch& stopwatch);

  // The server has a copy of the files that these steps have left.
  Status Resume(const CourseRecord& earlier);
  // Performs the next steps, up to the index `end` or until the record is broken.
  Status RecordUntil(size_t end, CourseRecord& record);

 private:
  // Whether the step is to be performed.
  bool Prepare(size_t index);
  Status RecordOne(CourseRecord& record);
  Status RecordSideBySide(size_t end, CourseRecord& record);
  void ShareLog(std::span<const size_t> indices, std::vector<verdict::Observation>& seen);
  Status Follow(size_t index, std::vector<verdict::Observation> seen, CourseRecord& record);
  void NoteWritten(size_t index, Leak leak);
  bool HasKeyAt(const RecordedStep& step) const;
  Status SearchForLeaks(size_t index, CourseRecord& record);

  const StoreBench& store_;
  const Course& course_;
  std::vector<RecordedStep>& steps_;
  driver::Driver& server_;
  runner::Stopwatch& stopwatch_;
  runner::Performer performer_;
  compare::Arguments arguments_;
  GaugeReader gauges_;
  LeakWatch leaks_;
  std::vector<Leak> written_;  // No step of their history has written them.
  // The lines of the log that wait for the next step of the history that they name.
  std::map<size_t, std::vector<verdict::LogLine>> named_lines_;
  size_t next_ = 0;
  size_t later_starts_ = 0;  // Since the histories have ended.
  bool is_refused_ = false;
};

}  // namespace atrest::enumeration
