// Takes one store of short histories through the courses that its exhaustive tests ask for, each
// only once. The histories are performed once for each encryption, and each course gets a copy of
// the files. If they cannot be copied, each course performs the histories itself.
// Only one server runs at a time.
// Ownership: what the StoreBench refers to is borrowed.
// Errors: a Status is the harness's own failure.
// Threads: one.
#pragma once

#include <list>
#include <memory>
#include <set>

#include "harness/conformance/oracles/exhaustive/course_recorder.h"
#include "reference/env/mem_file_system.h"

namespace atrest::enumeration {

class StoreRuns {
 public:
  explicit StoreRuns(const StoreBench& store) : store_(store) {}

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
  };
  struct Original : Work {
    scenario::Settings encryption;
    Visits visits;
    CourseRecord record;
    std::unique_ptr<env::MemFileSystem> files;  // Null if they could not be copied.
  };
  struct CourseRun : Work {
    Course course;
    Original* original = nullptr;  // Null if it has performed the histories itself.
    CourseRecord record;
    bool has_changed_nothing = false;  // It has therefore ended before the starts that are read.
  };

  Result<const CourseRun*> Through(const Course& course, const ExhaustiveTest& test);
  Result<std::unique_ptr<driver::Driver>> MakeServer(const ExhaustiveTest& test) const;
  Status Perform(CourseRun& run, const ExhaustiveTest& test);
  Status PerformWhole(CourseRun& run, const ExhaustiveTest& test, driver::Driver& server,
                      runner::Stopwatch& stopwatch);
  Result<Original*> MakeOriginal(const Course& course, const ExhaustiveTest& test,
                                 driver::Driver& server);
  Status Visit(CourseRun& run, const ExhaustiveTest& test, driver::Driver& server,
               runner::Stopwatch& stopwatch);

  const StoreBench store_;
  std::list<Performance> performances_;
  std::list<Original> originals_;
  std::list<CourseRun> runs_;
};

}  // namespace atrest::enumeration
