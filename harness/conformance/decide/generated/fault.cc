#include "harness/conformance/decide/generated/fault.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "harness/conformance/decide/generated/recognition.h"
#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/same_failure.h"
#include "harness/conformance/oracles/judge.h"
#include "harness/scenario/kinds.h"

namespace atrest::compare {
namespace {

using verdict::Effect;

// A lost stream is more than any number of its messages.
constexpr uint64_t kWholeStream = 1'000'000'000;

class FaultList {
 public:
  void Add(const policy::Failure& failure) {
    const verdict::Finding& finding = failure.finding();
    if (failure.kind() == verdict::Kind::kCrashed)
      return void(Note(verdict::IsPanic(finding) ? "panic" : "crash", "", finding));
    bool is_loss = false;
    for (const verdict::Impact& impact : finding.impacts) {
      if (!verdict::IsLoss(impact) || finding.harm == verdict::Harm::kNone) continue;
      is_loss = true;
      const bool is_consumer = impact.effect == Effect::kConsumerLost;
      Fault& fault = Note(is_consumer ? "lost consumer" : "loss", impact.stream, finding);
      fault.is_harm = true;
      if (is_consumer) continue;
      std::set<uint64_t>& lost = lost_[impact.stream];
      lost.insert(impact.sequences.begin(), impact.sequences.end());
      const bool is_whole =
          impact.effect == Effect::kStreamLost || impact.effect == Effect::kStreamUnavailable;
      fault.size = std::max<uint64_t>(fault.size, is_whole ? kWholeStream : lost.size());
    }
    if (is_loss) return;
    Note(finding.symptom.empty() ? NameOf(finding.check) : finding.symptom,
         finding.impacts.empty() ? "" : finding.impacts.front().stream, finding);
  }

  std::vector<Fault> faults;

 private:
  Fault& Note(const std::string& kind, const std::string& stream, const verdict::Finding& finding) {
    const auto known = std::ranges::find_if(
        faults, [&](const Fault& it) { return it.kind == kind && it.stream == stream; });
    if (known != faults.end()) return *known;
    return faults.emplace_back(
        Fault{kind, stream, 1, policy::CountsOnce(finding), finding.message});
  }

  std::map<std::string, std::set<uint64_t>> lost_;
};

policy::Blame BlameOf(const verdict::Verdict& own, const verdict::Verdict& other,
                      const policy::DefectRecord& record, bool is_on_disk) {
  const auto all = record.Match(own);
  std::map<const verdict::Finding*, policy::DefectMatch> matches(all.begin(), all.end());
  const policy::FailureComparison comparison(own, other);
  using enum verdict::Kind;
  policy::Blame blame{.is_decided = own.kind != kUndecided && own.kind != kHarnessError &&
                                    own.kind != kSkipped};
  for (const policy::Failure& failure : policy::FailuresOf(own)) {
    const verdict::Finding& finding = failure.finding();
    const bool is_relevant = finding.oracle != verdict::Oracle::kDisk ||
                             (is_on_disk && verdict::IsReadablePayload(finding));
    const bool is_fault = failure.is_violation() || failure.kind() == kTimeout;
    if (!is_relevant || !is_fault || comparison.Recurs(failure)) continue;
    if (blame.finding.empty()) blame.finding = finding.message;
    const suite::Defect* const defect = matches[&finding].defect;
    if (defect != nullptr) blame.defects.insert(defect->id + ": " + defect->summary);
    if (defect == nullptr) blame.is_on_record = false;
    if (defect == nullptr && (failure.is_primary() || policy::CountsOnce(finding)))
      blame.has_new_harm = true;
  }
  return blame;
}

const verdict::Crashed* CrashIn(const Transcript::Seen& seen) {
  return seen.empty() ? nullptr : std::get_if<verdict::Crashed>(&seen.front().outcome);
}

}  // namespace

std::vector<Fault> FaultsIn(const verdict::Verdict& verdict) {
  FaultList list;
  for (const policy::Failure& failure : policy::FailuresOf(verdict)) {
    if (failure.is_violation()) list.Add(failure);
  }
  return std::move(list.faults);
}

Fault GravestExcess(const std::array<std::vector<Fault>, 2>& faults) {
  const auto gravity = [](const Fault& it) {
    return std::tuple(!it.kind.empty(), it.is_harm, it.side, it.kind == "panic");
  };
  Fault gravest;
  for (size_t side = 0; side < faults.size(); ++side) {
    for (Fault fault : faults[side]) {
      fault.side = side;
      for (const Fault& other : faults[1 - side]) {
        if (other.kind == fault.kind && other.stream == fault.stream) fault.tolerated = other.size;
      }
      if (fault.size > fault.tolerated && gravity(fault) > gravity(gravest)) gravest = fault;
    }
  }
  return gravest;
}

policy::Blames BlamesOf(const std::array<verdict::Verdict, 2>& verdicts, const Records& records,
                        bool is_on_disk) {
  return {BlameOf(verdicts[0], verdicts[1], records[0], is_on_disk),
          BlameOf(verdicts[1], verdicts[0], records[1], is_on_disk)};
}

void Transcript::Add(std::string history, scenario::Step step, std::array<Seen, 2> seen) {
  entries_.push_back({std::move(history), std::move(step), std::move(seen)});
}

Fault Transcript::MissingIn(size_t count, bool is_turned) const {
  const Entry& entry = entries_[count - 1];
  const auto* step = scenario::As<scenario::Read>(entry.step.action);
  // Which write a fault hits is chance, and so is what remains of the step that meets it.
  for (size_t i = 1; i < count; ++i) {
    if (entries_[i].history == entry.history &&
        scenario::Is<scenario::Interrupt>(entries_[i - 1].step.action))
      return {};
  }
  std::array<std::set<uint64_t>, 2> sequences;
  for (size_t side = 0; side < sequences.size(); ++side) {
    const auto* read = std::get_if<verdict::Read>(&entry.seen[side].front().outcome);
    if (step == nullptr || read == nullptr) return {};
    for (const verdict::Delivery& delivery : read->deliveries)
      sequences[is_turned ? 1 - side : side].insert(delivery.sequence);
  }
  const size_t side = sequences[0].size() < sequences[1].size() ? 0 : 1;
  if (sequences[0] == sequences[1] || !std::ranges::includes(sequences[1 - side], sequences[side]))
    return {};
  return {.kind = kMissingMessages, .stream = step->channel, .size = 1, .side = side};
}

verdict::Verdict Transcript::Judged(const scenario::Scenario& whole, const std::string& history,
                                    size_t count, size_t side, driver::Driver& server) const {
  const Seen done = {{verdict::Done{}, {}}};
  scenario::Scenario part;
  part.requirements = whole.requirements;
  part.needs = whole.needs;
  part.keys = whole.keys;
  part.cluster = whole.cluster;
  std::vector<const Seen*> answers;
  for (size_t i = 0; i < count; ++i) {
    const Entry& entry = entries_[i];
    // For the histories that go on, a crash of both servers is a kill.
    if (i + 1 < count && CrashIn(entry.seen[side]) != nullptr) {
      part.steps.push_back({"", scenario::Kill{}});
      answers.push_back(&done);
    } else if (history.empty() || entry.history.empty() || entry.history == history) {
      part.steps.push_back(entry.step);
      answers.push_back(&entry.seen[side]);
    }
  }
  return VerdictOfAnswers(part, answers, server, /*has_trace=*/false);
}

verdict::Verdict VerdictOfAnswers(const scenario::Scenario& scenario,
                                  const std::vector<const Transcript::Seen*>& answers,
                                  driver::Driver& server, bool has_trace) {
  const judge::Options options{
      .oracles = judge::Options::Oracles::kAll, .disk = false, .trace = has_trace};
  judge::Judge judge(scenario, server, options, {});
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!judge.CanDo(i, scenario.steps[i]) || answers[i]->empty()) continue;
    const auto is_over = judge.Observe(scenario.steps[i], *answers[i]);
    if (is_over.ok() ? is_over.value() : judge.BreakOff(is_over.status().message())) break;
  }
  // A crash needs no model, which may have given up before it.
  if (const auto* crashed = answers.empty() ? nullptr : CrashIn(*answers.back()))
    judge.End(verdict::Kind::kCrashed, "the target ended by itself: " + crashed->how, crashed->how);
  verdict::Verdict verdict = campaign::VerdictOfCase(judge.Conclude());
  if (!verdict.history) verdict.history = std::make_shared<const verdict::History>(judge.History());
  return verdict;
}

}  // namespace atrest::compare
