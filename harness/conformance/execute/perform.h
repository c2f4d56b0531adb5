// Does the steps of one scenario on one driver: what is for the target goes to the driver, what is
// for the files to harness/drivers/tamper, what is for the disk to the inspector. Judges nothing.
// A server is a cluster of one node, "". What was seen does not depend on where the store is: its
// directory reads <store>.
// Ownership: everything given is borrowed.
// Errors: a Status where the harness could not act.
// Threads: none shared.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/suite.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::runner {

using suite::Suite;

class Performer {
 public:
  Performer(const scenario::Scenario& scenario, driver::Driver& driver, const Suite& suite,
            env::FileSystem& fixtures)
      : scenario_(scenario), driver_(driver), suite_(suite), fixtures_(fixtures) {}

  // What STEP shows on each node that it is done to, or on the target as a whole: one at least. An
  // inspection also searches for CANARIES.
  Result<std::vector<verdict::Observation>> Perform(const scenario::Step& step,
                                                    const std::vector<std::string>& canaries);

 private:
  using Nodes = std::vector<std::string>;

  Result<std::vector<verdict::Observation>> Act(const Nodes& nodes, const scenario::Action& action);
  // Replaces what a scenario names, which may be a block, with the path in the node's store.
  Status FindFile(const std::string& node, std::string& file);
  Result<std::vector<verdict::Observation>> InterruptAtBlock(const Nodes& nodes,
                                                             scenario::Interrupt interrupt);
  Status Apply(const std::string& node, scenario::Tamper tamper);
  bool HasSqlStore();
  Status ShowRowsAfter(const scenario::Step& step, const verdict::Observation& seen);
  // What is for the files is done node after node.
  Result<verdict::Observation> ActOnFiles(const std::string& node,
                                          const scenario::UseGolden& golden);
  Result<verdict::Observation> ActOnFiles(const std::string& node, const scenario::Tamper& tamper);
  Result<verdict::Observation> ActOnFiles(const std::string& node,
                                          const scenario::Inspect& inspect);

  const scenario::Scenario& scenario_;
  driver::Driver& driver_;
  const Suite& suite_;
  env::FileSystem& fixtures_;
  const std::vector<std::string>* canaries_ = nullptr;  // of the step that is being done
  std::optional<bool> has_sql_store_;                   // It is known from the first step on.
};

// Replaces the driver's directory, or that of its node, in all that SEEN shows by <store>.
void NameTheStore(const driver::Driver& driver, verdict::Observation& seen);

}  // namespace atrest::runner
