#include "harness/conformance/oracles/exhaustive/course_recorder.h"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "harness/conformance/cases/rounds/round.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"

namespace atrest::enumeration {
namespace {

bool EndsEveryHistory(const verdict::Outcome& outcome) {
  return std::holds_alternative<verdict::Crashed>(outcome) ||
         std::holds_alternative<verdict::TimedOut>(outcome) ||
         std::holds_alternative<verdict::Undecided>(outcome) ||
         std::holds_alternative<verdict::Violated>(outcome) ||
         std::holds_alternative<verdict::Unimplemented>(outcome);
}

std::set<std::string_view> WordsOfLine(std::string_view line) {
  std::set<std::string_view> words;
  for (size_t begin = 0, at = 0; at <= line.size(); ++at) {
    if (at < line.size() && std::isalnum(static_cast<unsigned char>(line[at])) != 0) continue;
    words.insert(line.substr(begin, at - begin));
    begin = at + 1;
  }
  return words;
}

}  // namespace

Performance::Performance(const ExhaustiveTest& test, const StoreBench& store, OwnedSteps planned,
                         size_t of_history)
    : scenario(test.head) {
  scenario.steps = std::move(planned.steps);
  const ShortHistory& first = store.histories.front();
  if (const FactorValue* way = store.words.ValueIn(first, Factor::kWay)) way->put_in_way(scenario);
  if (first.is_paired() && !scenario::IsOfJetstream(scenario)) AddKnownPlaintext(scenario);
  for (size_t i = 0; i < planned.owners.size(); ++i)
    steps.push_back({&scenario.steps[i], planned.owners[i], i < of_history});
}

CourseRecorder::CourseRecorder(const StoreBench& store, const Course& course,
                               Performance& performance, driver::Driver& server,
                               runner::Stopwatch& stopwatch)
    : store_(store),
      course_(course),
      steps_(performance.steps),
      server_(server),
      stopwatch_(stopwatch),
      performer_(performance.scenario, server, store.bench.suite, store.bench.fixtures),
      arguments_(performance.scenario, compare::Arguments::Numbers::kPositions),
      gauges_(server),
      leaks_(store.histories, course, performance.scenario, server) {}

// A new driver cannot acknowledge what another has fetched.
Status CourseRecorder::Resume(const CourseRecord& earlier) {
  for (const RecordedStep* step : earlier.steps) {
    if (!step->seen.empty() && !scenario::Is<scenario::Fetch>(step->step->action))
      arguments_.Learn(step->step->action, step->seen.front());
  }
  return leaks_.Adopt();
}

Status CourseRecorder::RecordUntil(size_t end, CourseRecord& record) {
  const bool is_side_by_side = store_.is_side_by_side && server_.CanActSideBySide();
  stopwatch_.Book(runner::Profile::kSetUp);
  while (next_ < end && !record.is_broken) {
    if (runner::Interruption::Signal() != 0) return {Code::kInvalid, "the run was ended early"};
    const bool is_of_one = steps_[next_].owner.history != StepOwner::kAll;
    ATREST_TRY(is_side_by_side && is_of_one ? RecordSideBySide(end, record) : RecordOne(record));
  }
  record.is_disturbed =
      record.is_disturbed || server_.LostLeaderUnasked() || !server_.Disturbance().empty();
  return {};
}

bool CourseRecorder::Prepare(size_t index) {
  const scenario::Action& action = steps_[index].step->action;
  if (is_refused_ && scenario::Is<scenario::Stop>(action)) return false;
  if (steps_[index].owner.is_mistaken && (is_refused_ || !course_.is_mistaken)) return false;
  // If nothing was fetched, no other step may replace the acknowledgement, as the control lacks it.
  const bool acknowledges = scenario::Is<scenario::AckFetched>(action);
  arguments_.Resolve(index, server_);
  return !acknowledges || scenario::Is<scenario::AckFetched>(action);
}

Status CourseRecorder::RecordOne(CourseRecord& record) {
  const size_t index = next_++;
  const RecordedStep& now = steps_[index];
  record.steps.push_back(&now);
  if (!Prepare(index)) return {};
  ATREST_ASSIGN(auto seen, performer_.Perform(*now.step, {}));
  stopwatch_.Book(runner::Profile::PhaseOf(now.step->action));
  record.suspect = now.owner.history;
  return Follow(index, std::move(seen), record);
}

// Takes the next steps as long as each is of another history.
Status CourseRecorder::RecordSideBySide(size_t end, CourseRecord& record) {
  const size_t first = next_;
  std::set<size_t> owners = {StepOwner::kAll};
  std::vector<size_t> indices;
  std::vector<driver::ClientAction> actions;
  for (; next_ < end && owners.insert(steps_[next_].owner.history).second; ++next_) {
    if (!Prepare(next_)) continue;
    indices.push_back(next_);
    actions.push_back({steps_[next_].owner.history, &steps_[next_].step->action});
  }
  std::vector<verdict::Observation> seen;
  if (!actions.empty()) {
    ATREST_ASSIGN(seen, server_.ActSideBySide(actions));
    seen.front().output = server_.TakeOutput();
    seen.back().recording = server_.TakeRecording();
  }
  stopwatch_.Book(runner::Profile::kClients);
  for (verdict::Observation& one : seen) runner::NameTheStore(server_, one);
  ShareLog(indices, seen);
  record.suspect = actions.size() == 1 ? actions.front().client : StepOwner::kAll;
  for (size_t index = first, at = 0; index < next_ && !record.is_broken; ++index) {
    record.steps.push_back(&steps_[index]);
    if (at == indices.size() || indices[at] != index) continue;
    ATREST_TRY(Follow(index, {std::move(seen.at(at++))}, record));
  }
  return {};
}

// The signature of a known defect may ask for a line of the log. A line that names some histories
// is for them alone, even if it comes while they take no step.
void CourseRecorder::ShareLog(std::span<const size_t> indices,
                              std::vector<verdict::Observation>& seen) {
  std::vector<verdict::LogLine> lines;
  for (verdict::Observation& one : seen)
    std::ranges::move(std::exchange(one.log, {}), std::back_inserter(lines));
  for (const verdict::LogLine& line : lines) {
    const std::set<std::string_view> words = WordsOfLine(line.text);
    bool is_for_all = true;
    for (size_t history = 0; history < store_.histories.size(); ++history) {
      if (!words.contains(store_.histories[history].name)) continue;
      is_for_all = false;
      named_lines_[history].push_back(line);
    }
    if (!is_for_all) continue;
    for (verdict::Observation& one : seen) one.log.push_back(line);
  }
  for (size_t at = 0; at < seen.size(); ++at) {
    const StepOwner& owner = steps_[indices[at]].owner;
    if (owner.is_gauge) continue;
    if (auto own = named_lines_.extract(owner.history)) seen[at].log.append_range(own.mapped());
  }
}

Status CourseRecorder::Follow(size_t index, std::vector<verdict::Observation> seen,
                              CourseRecord& record) {
  ATREST_TRY(driver::SetupError());
  RecordedStep& now = steps_[index];
  now.seen = std::move(seen);
  const verdict::Outcome& outcome = now.seen.front().outcome;
  // Without a key, a server may log and write what it likes.
  if (HasKeyAt(now)) {
    for (const verdict::Observation& one : now.seen) leaks_.AddOutput(one);
    for (Leak& leak : leaks_.FollowWrites(*now.step, now.seen.front(), record.unrecorded))
      NoteWritten(index, std::move(leak));
  }
  now.seen.front().recording.reset();
  if (now.owner.is_gauge && !EndsEveryHistory(outcome)) {
    now.gauge = gauges_.Read(compare::StreamOfStep(now.step->action), now.seen.front());
    record.steps.pop_back();
    record.gauges.push_back(&now);
    return {};
  }
  gauges_.Forget();
  if (!now.owner.is_mistaken) arguments_.Learn(now.step->action, now.seen.front());
  const auto* const answered = std::get_if<verdict::Answered>(&outcome);
  record.is_broken =
      EndsEveryHistory(outcome) ||
      (answered != nullptr && !answered->error.empty() && now.owner.history == StepOwner::kAll);
  if (const auto* started = std::get_if<verdict::Started>(&outcome)) {
    const bool is_read = now.is_of_history || ++later_starts_ > course_.unread.size();
    is_refused_ = !started->ok;
    record.is_broken = is_read && (is_refused_ || started->refused_switch);
  }
  // No stop follows a start that was allowed to refuse and has done so.
  const bool has_ended =
      scenario::Is<scenario::Stop, scenario::Kill>(now.step->action) ||
      (scenario::Is<scenario::Start>(now.step->action) && is_refused_ && !record.is_broken);
  return has_ended ? SearchForLeaks(index, record) : Status();
}

// The signature of a known defect may ask for the step that has written a payload.
void CourseRecorder::NoteWritten(size_t index, Leak leak) {
  for (RecordedStep& step : steps_ | std::views::take(index + 1) | std::views::reverse) {
    if (step.owner.history == StepOwner::kAll && scenario::Is<scenario::Start>(step.step->action))
      break;
    if (step.owner.history != StepOwner::kAll && !step.owner.is_gauge && !step.seen.empty() &&
        store_.histories[step.owner.history].name == leak.history)
      return step.leaks.push_back(std::move(leak));
  }
  written_.push_back(std::move(leak));
}

bool CourseRecorder::HasKeyAt(const RecordedStep& step) const {
  return HasKey(step.is_of_history ? course_.before : course_.read[0]);
}

Status CourseRecorder::SearchForLeaks(size_t index, CourseRecord& record) {
  RecordedStep& now = steps_[index];
  if (HasKeyAt(now)) {
    ATREST_ASSIGN(now.leaks, leaks_.Look());
    ATREST_ASSIGN(const std::vector<Leak> reuses, leaks_.LookForReuse());
    now.leaks.append_range(std::exchange(written_, {}));
    now.leaks.append_range(reuses);
  } else if (!now.is_of_history && index + 1 == steps_.size()) {
    ATREST_ASSIGN(const std::vector<Leak> control, leaks_.Look());
    record.shows_payloads = !control.empty();
  }
  stopwatch_.Book(runner::Profile::kFiles);
  return {};
}

}  // namespace atrest::enumeration
