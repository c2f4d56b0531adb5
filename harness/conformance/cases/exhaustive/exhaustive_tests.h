// The changes of encryption that every short history meets. An exhaustive test is one of them after
// a stop or after a kill, and a run treats it as one scenario.
// Threads: values and pure functions.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/check.h"

namespace atrest::enumeration {

// The encryption of each start of one store.
struct Course {
  scenario::Settings before;                    // While the histories are performed.
  std::vector<scenario::Settings> unread = {};  // These starts are not compared.
  std::array<scenario::Settings, 2> read = {};
  bool is_mistaken = false;  // The unread start has a wrong key or none, and clients try it.

  bool operator==(const Course&) const = default;
};

// The tests that share a store also share a part of the pairs of values.
struct PairShare {
  size_t begin = 0;
  size_t end = 1;
  size_t parts = 1;

  bool Has(size_t number) const { return number % parts >= begin && number % parts < end; }
};

struct ExhaustiveTest {
  // It has all but the steps of each history. Exhaustive tests that can share a store have equal
  // steps.
  scenario::Scenario head;
  std::string control_requirement = {};  // It says what a plain restart must keep.
  bool is_after_kill = false;
  bool may_be_refused = false;  // An opaque format need not convert a store.
  // On an old series of nats-server, the widest pairs of this test reach defects that are not on
  // record.
  bool is_frail = false;
  Course control = {};
  Course changed = {};
  PairShare share = {};
};

// Those that the target can perform.
std::vector<ExhaustiveTest> ExhaustiveTestsFor(const driver::TargetInfo& target);
// Those of all targets.
std::vector<std::string> TrialIds();

// No client sees the start with the change, and the later starts have the old settings.
ExhaustiveTest WithChangeWithdrawn(ExhaustiveTest test);

bool HasKey(const scenario::Settings& settings);

}  // namespace atrest::enumeration
