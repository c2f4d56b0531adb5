#include "harness/conformance/tasks/run/sharing.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/conformance/cases/suite/shared_cluster.h"
#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/decide/policy/same_failure.h"
#include "harness/conformance/tasks/run/summary.h"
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

// A new violation in the shared cluster, as one of the members sees it.
struct SharedViolation {
  size_t member;
  verdict::Finding finding;
  bool is_of_bystander;  // Another member has ended the run.
};

bool LosesAsMuch(const Verdict& alone, verdict::Finding shared) {
  std::erase_if(shared.impacts, std::not_fn(verdict::IsLoss));
  // A history that runs alone has its streams in the global account.
  for (verdict::Impact& loss : shared.impacts) loss.stream.erase(0, loss.stream.find('/') + 1);
  const auto is_within = [](const verdict::Impact& loss, size_t size) {
    return size > 0 && loss.sequences.size() <= size;
  };
  return shared.impacts.empty() ||
         std::ranges::equal(shared.impacts, policy::SizesOfHarm(shared, alone), is_within);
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
    std::vector<SharedViolation> violations;
    for (size_t i = 0; i < members.size(); ++i) {
      const bool is_bystander = whole.kind != verdict::Kind::kPass && culprit.value_or(i) != i;
      Verdict part = PartOf(whole, shared, members, i);
      const size_t earlier = violations.size();
      for (const policy::Failure& failure : policy::NewFailuresOf(part)) {
        if (failure.is_violation() && (!is_bystander || IsHarmOf(i, shared, failure)))
          violations.push_back({i, failure.finding(), is_bystander});
      }
      if (is_bystander && violations.size() == earlier) {
        left.push_back(members[i]);
      } else {
        const bool is_taken = IsCleanPass(part) && RemoveEarlierSave(*members[i]);
        verdicts_[members[i]] = is_taken ? std::move(part) : RunAlone(*members[i], part);
      }
    }
    std::erase_if(violations, [&](const auto& it) { return IsReproduced(it, shared, members); });
    const bool has_failed = !violations.empty() && Confirm(whole, violations, shared, members);
    if (!has_failed && !context_.options.keep.empty())
      (void)context_.files.RemoveAll(EvidenceOf(members));
    return left;
  }

  Verdict Take(const Scenario& member) {
    const auto found = verdicts_.find(&member);
    return found == verdicts_.end() ? RunScenario(member, context_) : std::move(found->second);
  }

 private:
  static bool IsHarmOf(size_t member, const suite::SharedCluster& shared,
                       const policy::Failure& failure) {
    return shared.OwnerOf(failure.finding()) == member &&
           verdict::HarmOf(failure.finding()) != verdict::Harm::kNone;
  }

  Verdict RunAlone(const Scenario& member, const Verdict& part) const {
    Verdict alone = RunScenario(member, context_);
    if (part.kind == verdict::Kind::kTimeout && alone.kind != part.kind) {
      alone.unchecked.emplace_back(
          "A cluster that several histories shared has timed out, so they were judged apart.");
    }
    return alone;
  }

  // Any member can reproduce a violation that has no owner.
  bool IsReproduced(const SharedViolation& seen, const suite::SharedCluster& shared,
                    const std::vector<const Scenario*>& members) const {
    const auto reproduces = [&](const Scenario* member) {
      return verdicts_.contains(member) &&
             ReproducesAlone(verdicts_.at(member), seen.finding, seen.is_of_bystander);
    };
    return shared.OwnerOf(seen.finding) ? reproduces(members[seen.member])
                                        : std::ranges::any_of(members, reproduces);
  }

  // A race or the other histories have caused the violations, and the usual rules say which count.
  // Each goes to its owner, and one without an owner to the first member that has seen any.
  bool Confirm(const Verdict& whole, const std::vector<SharedViolation>& violations,
               const suite::SharedCluster& shared, const std::vector<const Scenario*>& members) {
    const Verdict first = Settled(whole);
    const Verdict again = RunTogether(shared, members, &first);
    bool counts = false;
    for (const policy::Failure& failure : policy::NewFailuresOf(again)) {
      const std::optional<size_t> owner = shared.OwnerOf(failure.finding());
      const auto seen = std::ranges::find_if(
          violations, [&](const auto& it) { return owner.value_or(it.member) == it.member; });
      if (!failure.is_violation() || seen == violations.end()) continue;
      Verdict& verdict = verdicts_.at(members[seen->member]);
      const bool has_failed = HasNewViolation(verdict);
      counts = true;
      if (failure.is_primary() && !has_failed) {
        verdict = Renamed(again, *members[seen->member]);
        std::erase_if(verdict.findings, [](const auto& it) { return it.known.empty(); });
        continue;
      }
      verdict.findings.emplace_back(failure.finding()).suite = failure.suite();
      if (!has_failed) verdict.replay = again.replay;
    }
    return counts;
  }

  // Where --keep saves a shared cluster that shows what none of its histories does alone.
  std::string EvidenceOf(const std::vector<const Scenario*>& members) const {
    std::string name = members.front()->id;
    std::ranges::replace(name, '/', '-');
    return context_.options.keep + "/shared-" + std::to_string(members.size()) + "-" + name;
  }

  static Verdict Renamed(Verdict verdict, const Scenario& member) {
    verdict.scenario = member.id;
    verdict.title = member.title;
    verdict.level = member.level;
    verdict.requirements = member.requirements;
    verdict::PrependRemark("the history shared its cluster with others", verdict);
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

  // Unless it confirms the verdict `doubtful`, the result is not settled.
  Verdict RunTogether(const suite::SharedCluster& shared,
                      const std::vector<const Scenario*>& members, const Verdict* doubtful) const {
    RunOptions options = context_.options;
    options.command = "atrest run";
    for (const Scenario* member : members) options.command.append(" ").append(member->id);
    if (!options.keep.empty()) options.keep = EvidenceOf(members);
    if (doubtful == nullptr) {
      options.baseline = nullptr;
      options.settle = nullptr;
      options.tries_controls = false;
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
    verdict.trace_steps.clear();
    verdict.log.clear();
    verdict.seconds /= static_cast<double>(members.size());
    verdict.replay = "atrest run " + members[index]->id + TargetArguments(context_.options);
    return Settled(Renamed(std::move(verdict), *members[index]));
  }

  const RunContext& context_;
  std::map<const Scenario*, Verdict> verdicts_;
};

}  // namespace

bool ReproducesAlone(const Verdict& alone, const verdict::Finding& shared, bool is_of_bystander) {
  const bool may_be_known = is_of_bystander && LosesAsMuch(alone, shared);
  return std::ranges::any_of(policy::FailuresOf(alone), [&](const policy::Failure& failure) {
    return failure.is_violation() && !failure.is_flaky() && (failure.is_new() || may_be_known) &&
           failure.finding().requirement == shared.requirement &&
           verdict::HarmOf(failure.finding()) == verdict::HarmOf(shared);
  });
}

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
