#include "harness/conformance/decide/shrink/minimise.h"

#include <string>

#include "harness/conformance/decide/shrink/canonical.h"
#include "harness/conformance/decide/shrink/jetstream/history_drops.h"
#include "harness/conformance/decide/shrink/jetstream/simpler_options.h"
#include "harness/conformance/decide/shrink/node_faults.h"
#include "harness/conformance/decide/shrink/overlaps.h"
#include "harness/conformance/decide/shrink/reduce.h"
#include "harness/conformance/decide/shrink/search.h"
#include "harness/conformance/decide/shrink/setting_changes.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "harness/scenario/verdict/weight.h"

namespace atrest::shrink {
namespace {

using scenario::Scenario;

void TryEach(Search& search, const std::vector<Change>& changes) {
  for (const Change& change : changes) search.Try(change);
}

// The scenario is about its failure and nothing else.
void NameAfter(Scenario& scenario, const Fingerprint& failure) {
  scenario.suite = failure.suite;
  // A scenario cites requirements of its own suite alone.
  const bool is_foreign = failure.oracle == verdict::Oracle::kDisk &&
                          verdict::SuiteOf(failure.requirement) != failure.suite;
  if (!failure.requirement.empty() && !is_foreign) scenario.requirements = {failure.requirement};
  for (scenario::Expectation& expectation : scenario.expectations)
    expectation.requirement = scenario.requirements.front();
}

}  // namespace

Minimum Minimise(const Scenario& scenario, const Fingerprint& failure, const Run& run,
                 const Limits& limits, const std::function<void(const Minimum&)>& on_better) {
  Search search(failure, run, limits, on_better);
  Scenario original = scenario;
  scenario::ForgetEffects(original);
  if (!search.Begin(original)) return search.Finish();
  search.Try([&](Scenario& changed) { NameAfter(changed, failure); });
  if (limits.adds_nothing) search.Try(SimplifyEncryption().front());
  if (scenario::HasOnlyAbsences(scenario)) SimplifyAbsences(search);
  const bool is_jetstream = scenario::IsOfJetstream(scenario);
  std::string before;
  do {
    before = scenario::PrintScenario(search.best());
    if (scenario::HasNeeded(search.best(), scenario::kNeedsNodeFaults)) DropNodeFaults(search);
    if (is_jetstream) DropGroupsOfSteps(search);
    DropSteps(search);
    SimplifyOverlaps(search);
    if (search.best().cluster) search.TryMost(NodeChanges());
    if (is_jetstream) search.TryMost(OptionResets(search.best()));
    search.TryMost(BoldChanges());
    if (search.IsOver()) break;
    DropParts(search);
    TryEach(search, JointChanges());
    DropSteps(search);
    if (search.IsOver()) break;
    TryEach(search, SingleChanges(search.best()));
    LowerNumbers(search);
    PutInOrder(search);
  } while (!search.IsOver() && scenario::PrintScenario(search.best()) != before);
  return search.Finish();
}

}  // namespace atrest::shrink
