#include "harness/conformance/oracles/exhaustive/store_runs.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <ranges>
#include <system_error>
#include <utility>

#include "harness/drivers/process/admission.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::enumeration {
namespace {

constexpr char kCopiedStore[] = "/store";

// Those of the directory and of all that is in it. The files of a target inside atrest have none.
std::map<std::string, std::filesystem::perms> PermissionsIn(driver::Driver& server) {
  std::map<std::string, std::filesystem::perms> permissions;
  auto contents = env::ContentsOf(server.files(), server.directory());
  if (!contents.ok()) return permissions;
  contents.value().directories.emplace_back(".");
  for (const auto* paths : {&contents.value().files, &contents.value().directories}) {
    for (const std::string& path : *paths) {
      std::error_code missing;
      permissions[path] =
          std::filesystem::status(server.directory() + "/" + path, missing).permissions();
    }
  }
  return permissions;
}

// What cannot be read counts as changed, and so does a link or a socket, which may be a lock.
bool HasSameBytes(driver::Driver& server, env::FileSystem& copy) {
  constexpr uint64_t kComparedFileMax = uint64_t{1} << 30;
  const auto now = env::ContentsOf(server.files(), server.directory());
  const auto before = env::ContentsOf(copy, kCopiedStore);
  if (!now.ok() || !before.ok() || now.value().files != before.value().files ||
      now.value().directories != before.value().directories || now.value().has_others)
    return false;
  return std::ranges::all_of(now.value().files, [&](const std::string& path) {
    const auto one =
        env::ReadWhole(server.files(), server.directory() + "/" + path, kComparedFileMax);
    const auto other = env::ReadWhole(copy, kCopiedStore + ("/" + path), kComparedFileMax);
    return one.ok() && other.ok() && AsText(one.value()) == AsText(other.value());
  });
}

// A message that was acknowledged must be somewhere.
bool NeedsFollowUp(const RecordedStep& step) {
  const auto* const published =
      step.seen.empty() ? nullptr : std::get_if<verdict::Published>(&step.seen.front().outcome);
  return !step.leaks.empty() || (published != nullptr && published->acked > 0);
}

}  // namespace

// An error is kept, and is returned to whoever asks for that course.
void StoreRuns::Prepare(std::span<const ExhaustiveTest* const> tests) {
  std::vector<std::pair<Course, const ExhaustiveTest*>> pieces;
  const auto add = [&](const Course& course, const ExhaustiveTest* test) {
    if (!std::ranges::contains(pieces | std::views::keys, course))
      pieces.emplace_back(course, test);
  };
  for (const ExhaustiveTest* test : tests) {
    // A control with unread starts is needed only if those of the change have altered the store.
    if (test->control.unread.empty()) add(test->control, test);
    add(test->changed, test);
  }
  runner::DoSideBySide(pieces.size(), pieces.size(), [&](size_t index) {
    const auto& [course, test] = pieces[index];
    (void)Through(course, *test);
    if (!test->control.unread.empty()) (void)Control(*test);
  });
}

Result<const CourseRecord*> StoreRuns::Control(const ExhaustiveTest& test) {
  Course course = test.control;
  if (!course.unread.empty()) {
    ATREST_ASSIGN(const CourseRun* const changed, Through(test.changed, test));
    if (changed->has_changed_nothing) course.unread.clear();
  }
  ATREST_ASSIGN(const CourseRun* const control, Through(course, test));
  return &control->record;
}

Result<const CourseRecord*> StoreRuns::Changed(const ExhaustiveTest& test) {
  ATREST_ASSIGN(const CourseRun* const changed, Through(test.changed, test));
  return changed->has_changed_nothing ? Control(test) : &changed->record;
}

void StoreRuns::Charge(const ExhaustiveTest& test, runner::Profile& time) const {
  const auto charge = [&](const Work& work) {
    if (work.users.contains(&test)) time.Add(work.time, work.users.size());
  };
  std::ranges::for_each(originals_, charge);
  std::ranges::for_each(runs_, charge);
}

Result<const StoreRuns::CourseRun*> StoreRuns::Through(const Course& course,
                                                       const ExhaustiveTest& test) {
  std::unique_lock lock(mutex_);
  const auto known = std::ranges::find(runs_, course, &CourseRun::course);
  CourseRun& run = known != runs_.end() ? *known : runs_.emplace_back();
  if (known == runs_.end()) run.course = course;
  lock.unlock();
  std::call_once(run.once, [&] { run.status = Perform(run, test); });
  ATREST_TRY(run.status);
  lock.lock();
  run.users.insert(&test);
  if (run.original != nullptr) run.original->users.insert(&test);
  return &run;
}

Result<std::unique_ptr<driver::Driver>> StoreRuns::MakeServer(const ExhaustiveTest& test,
                                                              const Course& course) const {
  driver::DriverOptions options;
  options.seed = store_.bench.seed;
  options.patience = store_.patience;
  ATREST_ASSIGN(auto server, store_.bench.make_driver(options));
  if (test.head.cluster) ATREST_TRY(server->MakeNodes(*test.head.cluster));
  if (store_.records_writes && HasKey(course.read[0])) server->StartRecording();
  return server;
}

// The server that has made an original goes on with the first course, which so needs no copy.
Status StoreRuns::Perform(CourseRun& run, const ExhaustiveTest& test) {
  runner::Stopwatch stopwatch(run.time, store_.clock);
  ATREST_ASSIGN(const auto server, MakeServer(test, run.course));
  if (!server->Info().observables().can_copy_store)
    return PerformWhole(run, test, *server, stopwatch);
  std::unique_lock lock(mutex_);
  const auto known = std::ranges::find(originals_, run.course.before, &Original::encryption);
  Original& original = known != originals_.end() ? *known : originals_.emplace_back();
  if (known == originals_.end()) original.encryption = run.course.before;
  lock.unlock();
  stopwatch.Book(runner::Profile::kSetUp);
  bool is_first = false;
  std::call_once(original.once, [&] {
    is_first = true;
    original.status = MakeOriginal(original, run.course, test, *server);
  });
  stopwatch.Skip();
  ATREST_TRY(original.status);
  if (!is_first && !original.files) return PerformWhole(run, test, *server, stopwatch);
  run.original = &original;
  if (!is_first) {
    const std::scoped_lock reading(original.files_mutex);
    ATREST_TRY(
        env::CopyFolder(*original.files, kCopiedStore, server->files(), server->directory()));
    stopwatch.Book(runner::Profile::kFiles);
  }
  return Visit(run, test, *server, stopwatch);
}

Performance& StoreRuns::AddPerformance(const ExhaustiveTest& test, OwnedSteps planned,
                                       size_t of_history) {
  const std::scoped_lock lock(mutex_);
  return performances_.emplace_back(test, store_, std::move(planned), of_history);
}

Status StoreRuns::PerformWhole(CourseRun& run, const ExhaustiveTest& test, driver::Driver& server,
                               runner::Stopwatch& stopwatch) {
  StorePlan plan = PlanStore(store_.histories, store_.words, run.course.before, test.is_after_kill);
  const size_t of_history = plan.histories.steps.size();
  plan.histories.Append(plan.visits.Through(run.course));
  Performance& all = AddPerformance(test, std::move(plan.histories), of_history);
  return CourseRecorder(store_, run.course, all, server, stopwatch)
      .RecordUntil(all.steps.size(), run.record);
}

Status StoreRuns::MakeOriginal(Original& original, const Course& course, const ExhaustiveTest& test,
                               driver::Driver& server) {
  runner::Stopwatch stopwatch(original.time, store_.clock);
  StorePlan plan = PlanStore(store_.histories, store_.words, course.before, test.is_after_kill);
  original.visits = std::move(plan.visits);
  const size_t count = plan.histories.steps.size();
  Performance& histories = AddPerformance(test, std::move(plan.histories), count);
  ATREST_TRY(CourseRecorder(store_, course, histories, server, stopwatch)
                 .RecordUntil(count, original.record));
  auto files = std::make_unique<env::MemFileSystem>();
  if (env::CopyFolder(server.files(), server.directory(), *files, kCopiedStore).ok())
    original.files = std::move(files);
  stopwatch.Book(runner::Profile::kFiles);
  return {};
}

Status StoreRuns::Visit(CourseRun& run, const ExhaustiveTest& test, driver::Driver& server,
                        runner::Stopwatch& stopwatch) {
  Original& original = *run.original;
  run.record = original.record;
  Performance& visits = AddPerformance(test, original.visits.Through(run.course), 0);
  CourseRecorder recorder(store_, run.course, visits, server, stopwatch);
  ATREST_TRY(recorder.Resume(original.record));
  if (run.course != test.control && !run.course.unread.empty() && original.files) {
    const auto permissions = PermissionsIn(server);
    ATREST_TRY(recorder.RecordUntil(original.visits.UnreadSteps(run.course), run.record));
    const std::scoped_lock reading(original.files_mutex);
    run.has_changed_nothing =
        !run.record.is_broken && std::ranges::none_of(visits.steps, NeedsFollowUp) &&
        HasSameBytes(server, *original.files) && PermissionsIn(server) == permissions;
    stopwatch.Book(runner::Profile::kFiles);
  }
  return run.has_changed_nothing ? Status() : recorder.RecordUntil(visits.steps.size(), run.record);
}

}  // namespace atrest::enumeration
