#include "harness/conformance/tasks/crash/exploration.h"

#include <algorithm>
#include <deque>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/oracles/crash/ledger.h"
#include "harness/conformance/oracles/crash/recorded_run.h"
#include "harness/conformance/tasks/crash/crash_text.h"
#include "harness/drivers/process/admission.h"
#include "harness/drivers/process/interruption.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/verdict/identity.h"
#include "harness/scenario/verdict/message_pattern.h"
#include "harness/scenario/verdict/weight.h"
#include "reference/base/assign.h"

namespace atrest::crash {
namespace {

constexpr size_t kCallsShown = 6;
constexpr size_t kWarningsShown = 8;
constexpr char kEvenWithoutCrash[] =
    "This happens even without a crash, so no crash is blamed for it: ";

std::string NamePatternOf(const std::string& path) {
  return Generalised(path.substr(path.rfind('/') + 1));
}

// The end of a warning often depends on the random bytes that the server has tried to parse.
std::string WithoutDetails(const std::string& warning) {
  const size_t first = warning.find(": ");
  const size_t second = first == std::string::npos ? first : warning.find(": ", first + 1);
  return warning.substr(0, std::min(second, warning.find(" '*'")));
}

// What distinguishes CRASH: the data that it loses, or else the last call that changed the store.
std::string TriggerOf(const Trace& trace, const Crash& crash) {
  if (crash.loss == Crash::Loss::kOne || crash.loss == Crash::Loss::kOneToZeros)
    return "unsynced " + NamePatternOf(crash.file) + " lost";
  if (crash.loss != Crash::Loss::kNone) return "several unsynced files lost";
  if (crash.model > CrashModel::kTorn) return "the latest changes lost";
  for (size_t i = crash.prefix; i > 0; --i) {
    const verdict::FileCall& call = trace.calls[i - 1];
    const std::string text = DescribeCall(call);
    if (text.empty() || call.kind == verdict::FileCall::Kind::kSync) continue;
    return (crash.torn_bytes != 0 ? "during " : "after ") + text.substr(0, text.find(' ') + 1) +
           NamePatternOf(call.to.empty() ? call.path : call.to);
  }
  return "before the first call";
}

// The server had made the calls from FIRST to END when it answered, but none reached the disk.
void AddLostCalls(const Trace& trace, size_t first, size_t end, verdict::CrashExample& example) {
  for (size_t i = first, shown = 0; i < end && shown < kCallsShown; ++i) {
    const std::string text = DescribeRelevantCall(trace.calls[i]);
    if (text.empty()) continue;
    example.dropped.push_back("the effect of the call: " + text);
    ++shown;
  }
}

// Says how the state came about. `dropped` are the files that have lost unsynced data.
void AddCrashFacts(const Crash& crash, const std::vector<std::string>& dropped,
                   verdict::Impact& impact) {
  impact.facts.insert("interrupted");
  if (crash.torn_bytes != 0) impact.facts.insert("torn");
  if (crash.model > CrashModel::kTorn) impact.facts.insert("power_loss");
  if (crash.model == CrashModel::kXfs) impact.facts.insert("xfs");
  for (const std::string& path : dropped) {
    if (scenario::IsFileOf(path, impact))
      impact.facts.insert("unsynced_" + scenario::RoleOfFile(path));
  }
}

class Explorer {
 public:
  Explorer(const scenario::Scenario& workload, const ExplorationOptions& options,
           RecordedWorkload recorded)
      : workload_(workload),
        options_(options),
        runs_(std::move(recorded.runs)),
        unseen_(options.sought) {
    result_.verdict = std::move(recorded.verdict);
  }

  Exploration Run() {
    for (size_t run = 0; run < runs_.size() && !HasSeenEnough(); ++run) {
      const Status explored = ExploreRun(run);
      if (explored.ok()) continue;
      result_.verdict.kind = explored.code() == Code::kUnsupported ? verdict::Kind::kUndecided
                                                                   : verdict::Kind::kHarnessError;
      result_.verdict.primary.message = explored.message();
      break;
    }
    const bool is_whole = result_.verdict.kind == verdict::Kind::kPass;
    if (is_whole && !runs_.empty() && result_.timeline.points.empty()) {
      result_.verdict.kind = verdict::Kind::kUndecided;
      result_.verdict.primary.message =
          "no crash was tested, because the server fails even without one";
    }
    Group();
    if (is_whole && !runs_.empty()) {
      result_.last_store = runs_.back().end;
      result_.last_plan = judges_.back().plan();
    }
    return std::move(result_);
  }

 private:
  // The numbers of steps between which the store may be, and Moment::rests_on_acks.
  using Window = std::tuple<size_t, size_t, bool>;
  // One violation by one state.
  struct Sighting {
    size_t run = 0;
    Crash crash = {};
    Crash built = {};  // The state was built from this, which differs at most in temporary files.
    Window window = {};
    size_t point = 0;
    Violation violation = {};
    std::vector<std::string> served = {};
    std::vector<std::string> warnings = {};
    Owed held = {};
    reproduction::Transcript transcript = {};
    std::vector<Sighting> later = {};  // Of the same harm, if the state also arises in later steps.
  };

  struct TriedState {
    Image image = {};
    Result<StateJudge::Recovered> recovered = Status(Code::kUnsupported, "interrupted");
  };

  bool HasSeenEnough() const { return !options_.sought.empty() && unseen_.empty(); }

  void Note(const std::string& sentence) {
    std::vector<std::string>& notes = result_.verdict.unchecked;
    if (std::ranges::find(notes, sentence) == notes.end()) notes.push_back(sentence);
  }

  Status ExploreRun(size_t index) {
    const RecordedRun& run = runs_[index];
    RecoveryPlan plan{run.settings, workload_.keys, run.owed_before};
    for (const RecordedStep& step : run.steps) AddCandidates(step.owed, plan.candidates);
    StateJudge& judge =
        judges_.emplace_back(options_.judge, workload_, std::move(plan), StateJudge::Excused());
    ATREST_TRY(
        TryControl(judge, run.trace.base, run.OwedThroughout(0, 1), run.steps.front().index));
    if (run.is_stopped)
      ATREST_TRY(TryControl(judge, run.end, run.steps.back().owed, run.steps.back().index));
    if (judge.excused().everything) return Status();

    StateLimits limits{options_.model, run.first_prefix};
    const size_t room =
        options_.states_max - std::min<size_t>(options_.states_max, result_.timeline.states);
    limits.states_max = std::max<size_t>(room / (runs_.size() - index), 1);
    ATREST_ASSIGN(const StateList list, ListStates(run.trace, limits));
    result_.timeline.left_out += list.states_left_out;
    if (list.calls_left_out > 0)
      Note("Crashes were tested only during the first " + std::to_string(limits.calls_max) +
           " calls of each run of the server.");
    return JudgeStates(index, list.states, AddPoints(run));
  }

  // The servers of a batch run side by side. The states are judged in their order, so the result
  // does not depend on how many run at once.
  Status JudgeStates(size_t run, std::span<const State> states, const std::vector<size_t>& points) {
    const size_t batch_size = options_.sought.empty() ? runner::PiecesAtOnce() : 1;
    size_t left = states.size();
    while (left > 0) {
      const auto batch = states.last(left).first(std::min(left, batch_size));
      std::vector<TriedState> tried(batch.size());
      runner::DoSideBySide(batch.size(), batch.size(), [&](size_t index) {
        if (runner::Interruption::Signal() != 0) return;
        tried[index].image = BuildState(runs_[run].trace, batch[index].front()).image;
        tried[index].recovered = judges_[run].RecoverPatiently(tried[index].image);
      });
      for (auto [state, outcome] : std::views::zip(batch, tried)) {
        if (runner::Interruption::Signal() != 0) return Status(Code::kUnsupported, "interrupted");
        ATREST_TRY(JudgeState(run, state, std::move(outcome), points));
        --left;
        if (options_.progress) options_.progress(left);
        if (HasSeenEnough()) return Status();
      }
    }
    return Status();
  }

  Status TryControl(StateJudge& judge, const Image& store, const Owed& owed, size_t step) {
    ATREST_ASSIGN(const auto control, judge.TryControl(store, owed));
    const auto add = [&](const char* requirement, const std::string& text, bool is_steady,
                         std::vector<verdict::Impact> impacts) {
      verdict::Finding finding = FindingOf(
          requirement, "without a crash, " + text,
          (is_steady ? "" : "in one of two starts ") + ("without a crash, " + text), std::nullopt);
      finding.check = is_steady ? verdict::Check::kWithoutCrash : verdict::Check::kHiddenHarm;
      finding.impacts = std::move(impacts);
      finding.step = step;
      Note(kEvenWithoutCrash + text + ".");
      std::vector<verdict::Finding>& findings = result_.verdict.findings;
      const bool is_loss = std::ranges::any_of(finding.impacts, verdict::IsLoss);
      const bool counts = is_steady || is_loss || verdict::IsPanic(finding);
      const auto is_same = [&](const auto& other) { return IsSameKind(other, finding); };
      if (counts && std::ranges::none_of(findings, is_same)) findings.push_back(std::move(finding));
    };
    if (control.has_readable_payload) {
      add(kNoPlaintext, "the store holds a payload in plaintext", true, {});
    } else if (control.has_plaintext) {
      Note(std::string(kEvenWithoutCrash) + "the store holds plaintext.");
    }
    for (const bool is_steady : {true, false}) {
      for (const Symptom& symptom : is_steady ? control.steady : control.sporadic)
        add(RequirementOf(symptom, /*rests_on_acks=*/false), symptom.text, is_steady,
            {symptom.impact});
    }
    return Status();
  }

  // Adds the calls of RUN to the timeline. Returns the point of each prefix.
  std::vector<size_t> AddPoints(const RecordedRun& run) {
    std::vector<verdict::CrashPoint>& points = result_.timeline.points;
    const auto step_of = [&](size_t prefix) -> const RecordedStep& {
      return run.steps[run.BegunAt(prefix) - 1];
    };
    const auto add = [&](const RecordedStep& step, std::string call) {
      points.push_back({std::to_string(step.index + 1) + ". " +
                            scenario::Describe(workload_.steps[step.index].action),
                        std::move(call)});
    };
    add(step_of(run.first_prefix == 0 ? 0 : run.first_prefix + 1), "(no call yet)");
    std::vector<size_t> by_prefix(run.first_prefix + 1, points.size() - 1);
    for (size_t prefix = run.first_prefix + 1; prefix <= run.trace.calls.size(); ++prefix) {
      const verdict::FileCall& call = run.trace.calls[prefix - 1];
      const RecordedStep& step = step_of(prefix);
      const bool is_answer = call.kind == verdict::FileCall::Kind::kSend && step.answered == prefix;
      std::string text = is_answer ? "answer the client" : DescribeCall(call);
      if (!text.empty()) add(step, std::move(text));
      by_prefix.push_back(points.size() - 1);
    }
    return by_prefix;
  }

  // After a power loss, a server that does not sync before it acknowledges owes only what was safe
  // when the run began, or when it last had ample time to sync, and was not removed since.
  std::vector<Window> WindowsOf(const RecordedRun& run, const Crash& crash) const {
    const size_t begun = run.BegunAt(crash.prefix);
    const bool are_acks_safe =
        crash.model <= CrashModel::kTorn ||
        (!options_.has_unsynced_acks && SyncsBeforeAcks(workload_, run.settings));
    const size_t first = run.AnsweredAt(crash.earliest);
    std::vector<Window> windows;
    if (!are_acks_safe) {
      windows.emplace_back(0, std::max(begun, first), false);
      const size_t last = options_.has_unsynced_acks ? 0 : run.AnsweredAt(crash.latest);
      for (size_t step = 1; step < last; ++step) {
        if (OutlastsSyncInterval(workload_.steps[run.steps[step].index].action, run.settings))
          windows.emplace_back(step, std::max(begun, step + 1), true);
      }
      return windows;
    }
    for (size_t answered = first; answered <= run.AnsweredAt(crash.latest); ++answered)
      windows.emplace_back(answered, std::max(begun, answered), answered > 0);
    return windows;
  }

  const Moment& MomentOf(size_t run, const Window& window) {
    const auto [entry, is_new] = moments_.try_emplace({run, window});
    const auto& [first, last, rests_on_acks] = window;
    if (is_new) entry->second = {runs_[run].OwedThroughout(first, last), rests_on_acks};
    return entry->second;
  }

  Status JudgeState(size_t run, const State& state, TriedState tried,
                    const std::vector<size_t>& points) {
    std::vector<Window> windows;
    std::vector<Moment> moments;
    std::vector<const Crash*> crashes;
    for (const Crash& crash : state) {
      for (const Window& window : WindowsOf(runs_[run], crash)) {
        if (std::ranges::find(windows, window) != windows.end()) continue;
        windows.push_back(window);
        moments.push_back(MomentOf(run, window));
        crashes.push_back(&crash);
      }
    }
    Crash killed = state.front();
    killed.model = CrashModel::kKill;
    const Owed& live = MomentOf(run, WindowsOf(runs_[run], killed).front()).owed;
    ATREST_ASSIGN(const StateVerdict judged,
                  judges_[run].Judge(tried.image, std::move(tried.recovered), moments, live));
    if (!judged.recovery.inconclusive.empty()) {
      result_.verdict.kind = verdict::Kind::kUndecided;
      result_.verdict.primary.message =
          "a crash state could not be judged: " + judged.recovery.inconclusive;
      return Status();
    }
    const Crash& shown = *crashes[judged.violations.empty() ? 0 : judged.violations[0].moment];
    verdict::CrashPoint& point = result_.timeline.points[points[shown.prefix]];
    ++point.states;
    ++result_.timeline.states;
    if (judged.violations.empty()) {
      NoteHarmlessWarnings(judged.recovery);
      return Status();
    }
    for (const Crash& crash : state) {
      if (crash.model == CrashModel::kKill) bad_kills_.emplace(run, crash.prefix);
    }
    ++point.bad;
    ++result_.timeline.bad;
    point.weakest = std::min(point.weakest, shown.model);
    const auto sighting_of = [&](const Violation& violation) -> Sighting {
      const Crash& crash = *crashes[violation.moment];
      return {run,
              crash,
              state.front(),
              windows[violation.moment],
              points[crash.prefix],
              violation,
              judged.recovery.trace,
              judged.recovery.warnings,
              judged.held,
              judged.recovery.transcript};
    };
    const size_t first = sightings_.size();
    for (const Violation& violation : judged.violations) {
      const CrashModel model = sightings_.emplace_back(sighting_of(violation)).crash.model;
      const auto sought = unseen_.find(Generalised(violation.text));
      if (sought != unseen_.end() && model <= sought->second) unseen_.erase(sought);
    }
    for (const Violation& violation : judged.later) {
      // Many states do the same harm at a moment, and one of them stands for all.
      const Crash& crash = *crashes[violation.moment];
      std::vector<std::vector<verdict::Impact>>& seen =
          later_harm_[{run, windows[violation.moment], crash.model,
                       TriggerOf(runs_[run].trace, crash) + violation.text}];
      if (std::ranges::contains(seen, violation.impacts)) continue;
      seen.push_back(violation.impacts);
      sightings_[first].later.push_back(sighting_of(violation));
    }
    return Status();
  }

  // A state may be good only because a stream or a consumer that the server drops was not yet owed.
  void NoteHarmlessWarnings(const Recovery& good) {
    const auto has_error = [](const auto& answers) {
      return std::ranges::any_of(answers,
                                 [](const auto& one) { return !one.second.error.empty(); });
    };
    if (has_error(good.second) ||
        std::ranges::any_of(good.fetched, [&](const auto& one) { return has_error(one.second); }))
      return;
    for (const std::string& line : good.warnings) harmless_.insert(Generalised(line));
  }

  // The last warning that the server never logs for a good state.
  std::string WarningOf(const Sighting& sighting) const {
    if (sighting.violation.mark != Violation::Mark::kWarning) return "";
    for (auto line = sighting.warnings.rbegin(); line != sighting.warnings.rend(); ++line) {
      if (!harmless_.contains(Generalised(*line))) return WithoutDetails(Generalised(*line));
    }
    return "";
  }

  // A server that fails to start may say the same about two defects: a file that a kill leaves
  // incomplete for an instant, and one that is never synced.
  bool IsRefusedForLostData(const Sighting& sighting) const {
    return sighting.violation.requirement == kRecovers &&
           sighting.violation.mark == Violation::Mark::kNone &&
           sighting.crash.loss != Crash::Loss::kNone &&
           !bad_kills_.contains({sighting.run, sighting.crash.prefix});
  }

  void Group();
  SymptomGroup GroupOf(const Sighting& sighting) const;

  const scenario::Scenario& workload_;
  const ExplorationOptions& options_;
  const std::vector<RecordedRun> runs_;
  std::map<std::string, CrashModel> unseen_;  // Of the symptoms that are sought.
  std::deque<StateJudge> judges_;             // One for each run that has been explored.
  std::map<std::pair<size_t, Window>, Moment> moments_;
  std::vector<Sighting> sightings_;
  // By run, moment, model, and trigger with symptom.
  std::map<std::tuple<size_t, Window, CrashModel, std::string>,
           std::vector<std::vector<verdict::Impact>>>
      later_harm_;
  std::set<std::pair<size_t, size_t>> bad_kills_;  // By run and prefix.
  std::set<std::string> harmless_;
  Exploration result_;
};

void Explorer::Group() {
  std::ranges::stable_sort(sightings_, [](const Sighting& x, const Sighting& y) {
    return std::tie(x.crash.model, x.crash.loss, x.point) <
           std::tie(y.crash.model, y.crash.loss, y.point);
  });
  std::set<size_t> with_unexplained;
  std::map<std::string, size_t> by_symptom;
  for (const Sighting& sighting : sightings_) {
    const Violation& violation = sighting.violation;
    const std::string key = Generalised(violation.text) + violation.fate + WarningOf(sighting) +
                            (IsRefusedForLostData(sighting) ? "+" : "");
    const auto [entry, is_new] = by_symptom.emplace(key, result_.groups.size());
    const auto add = [&](const Sighting& seen, bool is_example) {
      SymptomGroup own = GroupOf(seen);
      own.simplest.example.group = key;
      own.state = result_.states.size();
      if (is_example) result_.groups.push_back(own);
      own.simplest.example.states = 1;
      own.simplest.example.points = {seen.point};
      result_.states.push_back(FindingOf(own));
      if (options_.is_explained && !options_.is_explained(result_.states.back()) &&
          with_unexplained.insert(entry->second).second && !is_example)
        result_.unexplained.push_back(std::move(own));
    };
    add(sighting, is_new);
    for (const Sighting& later : sighting.later) add(later, /*is_example=*/false);
    verdict::CrashExample& example = result_.groups[entry->second].simplest.example;
    ++example.states;
    if (std::ranges::find(example.points, sighting.point) == example.points.end())
      example.points.push_back(sighting.point);
  }
}

SymptomGroup Explorer::GroupOf(const Sighting& sighting) const {
  const Moment& moment = moments_.at({sighting.run, sighting.window});
  const RecordedRun& run = runs_[sighting.run];
  const Crash& crash = sighting.crash;
  const StateJudge& judge = judges_[sighting.run];
  SymptomGroup group{
      sighting.violation,
      "",
      {workload_, run.steps.front().index, BuildState(run.trace, sighting.built).image, moment,
       judge.plan().candidates, sighting.held, judge.excused()},
      sighting.transcript};
  const std::string warning = WarningOf(sighting);
  const std::string trigger = TriggerOf(run.trace, crash);
  const std::string circumstances = std::string(NameOf(crash.model)) + ", " + trigger + ": ";
  const std::string logged = warning.empty() ? "" : "; the log has " + warning;
  std::string symptom = Generalised(sighting.violation.text);
  verdict::CrashExample& example = group.simplest.example;
  example.bare_message = circumstances + symptom + logged;
  if (!sighting.violation.fate.empty()) symptom += ", and " + sighting.violation.fate;
  symptom += logged;
  group.message = circumstances + symptom;
  group.trigger = trigger;
  group.warning = warning;

  const bool names_cause = !warning.empty() || sighting.violation.mark == Violation::Mark::kNone;
  example.cause = names_cause ? symptom : trigger + ": " + symptom;
  if (IsRefusedForLostData(sighting)) example.cause.insert(0, "unsynced data lost: ");
  example.model = crash.model;
  group.simplest.crash = DescribeCrash(run.trace, crash, group.simplest.image);
  example.summary = SummaryOf(group.simplest.crash, sighting.violation);
  const size_t steps = run.steps[std::get<1>(sighting.window) - 1].index + 1;
  for (size_t i = 0; i < steps; ++i)
    example.workload.push_back(scenario::Describe(workload_.steps[i].action));
  for (size_t i = crash.prefix; i > 0 && example.calls.size() < kCallsShown; --i) {
    std::string text = DescribeRelevantCall(run.trace.calls[i - 1]);
    if (i == crash.prefix && crash.torn_bytes != 0)
      text += ", torn after " + Counted(crash.torn_bytes, "byte");
    if (!text.empty()) example.calls.insert(example.calls.begin(), std::move(text));
  }
  const BuiltState built = BuildState(run.trace, crash);
  example.dropped = built.dropped;
  for (verdict::Impact& impact : group.violation.impacts) {
    AddCrashFacts(crash, built.dropped_files, impact);
    impact.facts_from = run.steps.front().index;
    impact.warnings = sighting.warnings;
  }
  const size_t answered = std::get<0>(sighting.window);
  if (answered > 0)
    AddLostCalls(run.trace, crash.prefix, run.steps[answered - 1].answered, example);
  example.acknowledged = DescribeOwed(moment.owed);
  example.served = sighting.served;
  for (const std::string& line : sighting.warnings) {
    if (example.log.size() < kWarningsShown && !std::ranges::contains(example.log, line))
      example.log.push_back(line);
  }
  return group;
}

}  // namespace

verdict::Finding FindingOf(const std::string& requirement, const std::string& text,
                           const std::string& message,
                           std::optional<verdict::CrashExample> example) {
  const size_t colon = text.find(": ");
  const verdict::Suite suite = verdict::SuiteOf(requirement);
  return {.oracle = verdict::Oracle::kCrash,
          .check = verdict::Check::kCrashStates,
          .requirement = requirement,
          .message = message,
          .symptom = Generalised(text.substr(0, colon)),
          .evidence = colon == std::string::npos ? "" : text.substr(colon + 2),
          .crash = example ? std::make_shared<const verdict::CrashExample>(*std::move(example))
                           : nullptr,
          .suite = suite};
}

verdict::Finding FindingOf(const SymptomGroup& group) {
  const verdict::CrashExample& example = group.simplest.example;
  verdict::Finding finding =
      FindingOf(group.violation.requirement, group.violation.text, group.message, example);
  if (!group.warning.empty()) finding.evidence = group.warning;
  finding.trigger = group.trigger;
  finding.impacts = group.violation.impacts;
  finding.check = group.violation.check;
  finding.step = example.workload.size() - 1;
  return finding;
}

std::string Generalised(const std::string& text) {
  std::string general;
  for (size_t at = 0; at < text.size();) {
    // Servers also put names in single quotes and in brackets.
    const bool is_bracket = text[at] == '[' && at > 0;
    const bool is_quote = text[at] == '\'' && (at == 0 || text[at - 1] == ' ');
    const size_t close =
        is_bracket || is_quote ? text.find(is_bracket ? ']' : '\'', at + 1) : std::string::npos;
    if (close != std::string::npos) {
      general += {text[at], '*', text[close]};
      at = close + 1;
    } else if (text[at] == ' ' && general.ends_with(' ')) {
      ++at;
    } else {
      general += text[at++];
    }
  }
  return verdict::MessagePattern(general);
}

Exploration Explore(const scenario::Scenario& workload, const ExplorationOptions& options,
                    const suite::Suite& suite, env::FileSystem& fixtures) {
  driver::DriverOptions made;
  made.seed = options.judge.seed;
  auto driver = options.judge.make_driver(made);
  RecordedWorkload recorded;
  if (driver.ok()) {
    recorded = RecordWorkload(workload, *std::move(driver).value(), suite, fixtures);
  } else {
    recorded.verdict.kind = verdict::Kind::kHarnessError;
    recorded.verdict.primary.message = driver.status().message();
  }
  const std::string refusal = recorded.refusal;
  Exploration explored = Explorer(workload, options, std::move(recorded)).Run();
  // What the remaining states show still counts, but their silence does not.
  if (explored.verdict.kind == verdict::Kind::kPass && !refusal.empty()) {
    explored.verdict.kind = verdict::Kind::kUndecided;
    explored.verdict.primary.message = refusal;
  }
  return explored;
}

}  // namespace atrest::crash
