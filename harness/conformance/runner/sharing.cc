#include "harness/conformance/runner/sharing.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "harness/conformance/policy/failure.h"
#include "harness/conformance/runner/summary.h"
#include "harness/conformance/suite/shared_cluster.h"
#include "harness/drivers/process/interruption.h"

namespace atrest::runner {
namespace {

using scenario::Scenario;
using verdict::Verdict;

bool HasNewViolation(const Verdict& verdict) {
  return std::ranges::any_of(policy::NewFailuresOf(verdict), &policy::Failure::is_violation);
}

// A known loss is not taken either, because a baseline may have to judge it.
bool IsCleanPass(const Verdict& verdict) {
  const auto is_loss = [](const auto& it) { return verdict::HarmOf(it) == verdict::Harm::kLoss; };
  return verdict.kind == verdict::Kind::kPass && policy::NewFailuresOf(verdict).empty() &&
         std::ranges::none_of(verdict.findings, is_loss);
}

class SharingRun {
 public:
  explicit SharingRun(const RunContext& context) : context_(context) {}

  // Runs the members in one cluster, and returns those that still have no verdict. They are fewer.
  std::vector<const Scenario*> Share(const std::vector<const Scenario*>& members) {
    const suite::SharedCluster shared(members);
    const Verdict whole = RunTogether(shared, members, nullptr);
    const auto culprit = shared.OwnerOf(whole.primary);
    std::vector<const Scenario*> left;
    const Scenario* unconfirmed = nullptr;
    bool is_confirmed = false;
    for (size_t i = 0; i < members.size(); ++i) {
      if (whole.kind != verdict::Kind::kPass && culprit.value_or(i) != i) {
        left.push_back(members[i]);
        continue;
      }
      Verdict& verdict = verdicts_[members[i]] = PartOf(whole, shared, members, i);
      if (IsCleanPass(verdict) && RemoveEarlierSave(*members[i])) continue;
      if (HasNewViolation(verdict)) unconfirmed = members[i];
      verdict = RunScenario(*members[i], context_);
      is_confirmed = is_confirmed || HasNewViolation(verdict);
    }
    // A race or the other histories have caused the failure, and the usual rules say if it counts.
    if (unconfirmed != nullptr && !is_confirmed) {
      const Verdict first = Settled(whole);
      Verdict again = RunTogether(shared, members, &first);
      if (HasNewViolation(again)) verdicts_[unconfirmed] = Renamed(std::move(again), *unconfirmed);
    }
    return left;
  }

  Verdict Take(const Scenario& member) {
    const auto found = verdicts_.find(&member);
    return found == verdicts_.end() ? RunScenario(member, context_) : std::move(found->second);
  }

 private:
  static Verdict Renamed(Verdict verdict, const Scenario& member) {
    verdict.scenario = member.id;
    verdict.title = member.title;
    verdict.level = member.level;
    verdict.requirements = member.requirements;
    verdict.trace.insert(verdict.trace.begin(), "the history shared its cluster with others");
    return verdict;
  }

  // What an earlier run has saved would pass for the evidence of this one.
  bool RemoveEarlierSave(const Scenario& member) const {
    const std::string& keep = context_.options.keep;
    return keep.empty() || context_.files.RemoveAll(keep + "/" + member.id).ok();
  }

  Verdict Settled(Verdict verdict) const {
    if (context_.options.settle) context_.options.settle(verdict);
    return verdict;
  }

  // Unless it confirms the verdict `doubtful`, the result is neither settled nor saved.
  Verdict RunTogether(const suite::SharedCluster& shared,
                      const std::vector<const Scenario*>& members, const Verdict* doubtful) const {
    RunOptions options = context_.options;
    options.command = "atrest run";
    for (const Scenario* member : members) options.command.append(" ").append(member->id);
    if (doubtful == nullptr) {
      options.keep.clear();
      options.baseline = nullptr;
      options.settle = nullptr;
    }
    Lessons lessons;
    return RunScenario(shared.scenario(),
                       {context_.suite, options, context_.files, context_.clock, lessons,
                        context_.mode, context_.patience, context_.record, doubtful});
  }

  Verdict PartOf(Verdict verdict, const suite::SharedCluster& shared,
                 const std::vector<const Scenario*>& members, size_t index) const {
    const auto is_foreign = [&](const auto& it) {
      return shared.OwnerOf(it).value_or(index) != index;
    };
    std::erase_if(verdict.findings, is_foreign);
    std::erase_if(verdict.survey, is_foreign);
    verdict.trace.clear();
    verdict.log.clear();
    verdict.seconds /= static_cast<double>(members.size());
    verdict.replay = "atrest run " + members[index]->id + TargetArguments(context_.options);
    return Settled(Renamed(std::move(verdict), *members[index]));
  }

  const RunContext& context_;
  std::map<const Scenario*, Verdict> verdicts_;
};

}  // namespace

std::vector<Verdict> RunGroup(const std::vector<Scenario>& scenarios,
                              const std::vector<size_t>& group, const RunContext& context) {
  std::vector<const Scenario*> left;
  left.reserve(group.size());
  for (const size_t index : group) left.push_back(&scenarios[index]);
  SharingRun run(context);
  while (left.size() > 1 && !context.lessons.FormsNoCluster() && Interruption::Signal() == 0)
    left = run.Share(left);
  std::vector<Verdict> verdicts;
  verdicts.reserve(group.size());
  for (const size_t index : group) verdicts.push_back(run.Take(scenarios[index]));
  return verdicts;
}

}  // namespace atrest::runner
