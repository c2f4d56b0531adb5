// Takes one store of short histories through the courses that its exhaustive tests ask for, each
// only once. The histories are performed once for each encryption, and each course gets a copy of
// the files. If they cannot be copied, each course performs the histories itself.
// Ownership: what the StoreBench refers to is borrowed.
// Errors: a Status is the harness's own failure.
// Threads: one, except within Prepare.
#pragma once

#include <list>
#include <memory>
#include <mutex>
#include <set>
#include <span>

#include "harness/conformance/oracles/exhaustive/course_recorder.h"
#include "reference/env/mem_file_system.h"

namespace atrest::enumeration {

class StoreRuns {
 public:
  explicit StoreRuns(const StoreBench& store) : store_(store) {}

  // Performs the courses of these tests side by side, before anybody asks for them.
  void Prepare(std::span<const ExhaustiveTest* const> tests);

  // If the starts that nobody reads have changed no byte and leaked nothing, these two give the
  // same record, which lacks those starts. It lasts as long as this object.
  // REQUIRES: all exhaustive tests have one ending.
  Result<const CourseRecord*> Control(const ExhaustiveTest& test);
  Result<const CourseRecord*> Changed(const ExhaustiveTest& test);

  const StoreBench& store() const { return store_; }

  // Adds the exhaustive test's share of the work so far.
  void Charge(const ExhaustiveTest& test, runner::Profile& time) const;

 private:
  struct Work {
    runner::Profile time;
    std::set<const ExhaustiveTest*> users;
    std::once_flag once;
    Status status;
  };
  struct Original : Work {
    scenario::Settings encryption;
    Visits visits;
    CourseRecord record;
    std::unique_ptr<env::MemFileSystem> files;  // Null if they could not be copied.
    std::mutex files_mutex;                     // Only one thread may read them at a time.
  };
  struct CourseRun : Work {
    Course course;
    Original* original = nullptr;  // Null if it has performed the histories itself.
    CourseRecord record;
    bool has_changed_nothing = false;  // It has therefore ended before the starts that are read.
  };

  Result<const CourseRun*> Through(const Course& course, const ExhaustiveTest& test);
  Result<std::unique_ptr<driver::Driver>> MakeServer(const ExhaustiveTest& test,
                                                     const Course& course) const;
  Status Perform(CourseRun& run, const ExhaustiveTest& test);
  Status PerformWhole(CourseRun& run, const ExhaustiveTest& test, driver::Driver& server,
                      runner::Stopwatch& stopwatch);
  Status MakeOriginal(Original& original, const Course& course, const ExhaustiveTest& test,
                      driver::Driver& server);
  Performance& AddPerformance(const ExhaustiveTest& test, OwnedSteps planned, size_t of_history);
  Status Visit(CourseRun& run, const ExhaustiveTest& test, driver::Driver& server,
               runner::Stopwatch& stopwatch);

  const StoreBench store_;
  std::mutex mutex_;  // It guards the three lists, and the users of their members.
  std::list<Performance> performances_;
  std::list<Original> originals_;
  std::list<CourseRun> runs_;
};

}  // namespace atrest::enumeration
