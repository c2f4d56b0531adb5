// Takes one store of short histories through the courses that its trials ask for, and records what
// the server answers. The histories are performed once for each encryption, and each course gets a
// copy of the files. If they cannot be copied, each course performs the histories itself.
// Only one server runs at a time.
// Ownership: the bench, the vocabulary and the histories are borrowed.
// Errors: a Status is the harness's own failure.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/compare/short/store_plan.h"
#include "harness/conformance/fuzz/shrink/reproduce.h"
#include "reference/env/mem_file_system.h"

namespace atrest::compare {

// A payload that the files held in plaintext after a step that ended the server.
struct Leak {
  std::string history;  // Its name.
  bool is_from_before;  // It was published before the change.
  std::string file;
  uint64_t offset;
};

struct RecordedStep {
  const scenario::Step* step;
  StepOwner owner;
  bool is_of_history;                           // It comes before the change.
  std::vector<verdict::Observation> seen = {};  // Empty if it was not performed.
  std::vector<Leak> leaks = {};
};

struct CourseRecord {
  std::vector<const RecordedStep*> steps = {};
  // The last step has crashed the server, was not answered, or was one of all histories and
  // was refused.
  bool is_broken = false;
  bool is_disturbed = false;  // A busy machine may have changed the answers.
};

class StoreRuns {
 public:
  StoreRuns(const shrink::Bench& bench, const Vocabulary& words,
            std::span<const ShortHistory> histories, int patience = 1)
      : bench_(bench), words_(words), histories_(histories), patience_(patience) {}

  // The record lasts as long as this object. REQUIRES: all trials share their stores.
  Result<const CourseRecord*> Through(const Course& course, const Trial& trial);

 private:
  struct Performance {
    scenario::Scenario scenario;
    std::vector<RecordedStep> steps;
  };
  struct Original {
    scenario::Settings encryption;
    Visits visits;
    CourseRecord record = {};
    std::unique_ptr<env::MemFileSystem> files = {};  // Null if they could not be copied.
  };

  Result<std::unique_ptr<driver::Driver>> MakeServer(const Trial& trial) const;
  Result<const Original*> OriginalFor(const Course& course, const Trial& trial,
                                      driver::Driver& server);
  Status Perform(OwnedSteps steps, size_t of_history, const Course& course, const Trial& trial,
                 driver::Driver& server, CourseRecord& record);
  Result<CourseRecord> Record(const Course& course, const Trial& trial);

  const shrink::Bench& bench_;
  const Vocabulary& words_;
  const std::span<const ShortHistory> histories_;
  const int patience_;
  std::list<Performance> performances_;
  std::list<Original> originals_;
  std::list<std::pair<Course, CourseRecord>> records_;
};

}  // namespace atrest::compare
