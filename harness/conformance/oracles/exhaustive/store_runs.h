// Takes one store of short histories through the courses that its trials ask for, each only once.
// The histories are performed once for each encryption, and each course gets a copy of the files.
// If they cannot be copied, each course performs the histories itself.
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
  // REQUIRES: all trials have one ending.
  Result<const CourseRecord*> Twin(const Trial& trial);
  Result<const CourseRecord*> Changed(const Trial& trial);

  const StoreBench& store() const { return store_; }

  // Adds the trial's share of the work so far.
  void Charge(const Trial& trial, runner::Profile& time) const;

 private:
  struct Work {
    runner::Profile time;
    std::set<const Trial*> users;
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

  Result<const CourseRun*> Through(const Course& course, const Trial& trial);
  Result<std::unique_ptr<driver::Driver>> MakeServer(const Trial& trial) const;
  Status Perform(CourseRun& run, const Trial& trial);
  Status PerformWhole(CourseRun& run, const Trial& trial, driver::Driver& server,
                      runner::Stopwatch& stopwatch);
  Result<Original*> MakeOriginal(const Course& course, const Trial& trial, driver::Driver& server);
  Status Visit(CourseRun& run, const Trial& trial, driver::Driver& server,
               runner::Stopwatch& stopwatch);

  const StoreBench store_;
  std::list<Performance> performances_;
  std::list<Original> originals_;
  std::list<CourseRun> runs_;
};

}  // namespace atrest::enumeration
