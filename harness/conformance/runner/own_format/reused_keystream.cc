#include "harness/conformance/runner/own_format/reused_keystream.h"

#include <algorithm>
#include <ctime>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/judge/condensed_file.h"
#include "harness/conformance/judge/disk/keystream_reuse.h"
#include "harness/conformance/runner/own_format/equal_runs.h"
#include "harness/conformance/runner/own_format/trial_target.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/missing_controls.h"
#include "reference/base/assign.h"
#include "reference/base/random.h"

namespace atrest::runner {
namespace {

constexpr char kKeystream[] = "H-keystream";
// Deflate leaves about 50 bytes of such a run, which is what the search needs.
constexpr size_t kMaskedPayloadBytes = 48 << 10;
constexpr size_t kKeptVersionBytesMax = size_t{256} << 20;
// A busy machine gets further chances to start the store twice in one second.
constexpr int kClockTriesMax = 3;

enum class Filling { kRandom, kRun };

std::string MaskedPayload(Filling filling, size_t number) {
  Bytes bytes(kMaskedPayloadBytes);
  if (filling == Filling::kRandom) Random(1).Fill(bytes);
  for (uint8_t& byte : bytes) byte ^= static_cast<uint8_t>('A' + 37 * number);
  return std::string(AsText(bytes));
}

struct MaskedRun {
  std::set<std::pair<std::string, std::string>> versions;  // Each is a path with its contents.
  size_t version_bytes = 0;
  size_t payload_bytes = 0;
  size_t stored_bytes = 0;  // At the end, and without padding.
  // For each start, the seconds of the clock before it and after the first publish that follows.
  std::vector<std::pair<std::time_t, std::time_t>> starts;

  // If more starts than seconds lie in some span, two of them have read the same second.
  bool has_shared_second() const {
    for (size_t last = 1; last < starts.size(); ++last) {
      for (size_t first = 0; first < last; ++first) {
        if (starts[last].second - starts[first].first < static_cast<std::time_t>(last - first))
          return true;
      }
    }
    return false;
  }
};

Result<TrialPlan> PlanMaskedRun(const ExperimentSetup& setup, Filling filling, bool has_key) {
  ATREST_ASSIGN(TrialPlan plan, PlanTrial(setup.scenario, {}));
  size_t number = 0;
  for (scenario::Step& step : plan.steps) {
    if (auto* start = std::get_if<scenario::Start>(&step.action); start != nullptr && !has_key)
      start->settings = {};
    if (auto* publish = std::get_if<scenario::Publish>(&step.action)) {
      for (std::string& payload : publish->payloads) payload = MaskedPayload(filling, number++);
    }
  }
  return plan;
}

// The files are searched afterwards, so that the search does not delay the next start.
Result<MaskedRun> RecordMaskedRun(const ExperimentSetup& setup, Filling filling, bool has_key) {
  ATREST_ASSIGN(const TrialPlan plan, PlanMaskedRun(setup, filling, has_key));
  MaskedRun run;
  run.payload_bytes = plan.Payloads().size() * kMaskedPayloadBytes;
  TrialTarget target(setup, plan);
  std::time_t before_step = std::time(nullptr);
  std::optional<std::time_t> before_start;
  const auto after_step = [&](size_t step) -> Status {
    const scenario::Action& action = plan.steps[step].action;
    if (scenario::Is<scenario::Start>(action)) before_start = before_step;
    if (scenario::Is<scenario::Publish>(action) && before_start)
      run.starts.emplace_back(*std::exchange(before_start, {}), std::time(nullptr));
    ATREST_ASSIGN(StoreImage state, target.Files());
    for (auto& [path, bytes] : state.files) {
      const size_t size = bytes.size();
      if (run.versions.emplace(path, std::move(bytes)).second) run.version_bytes += size;
    }
    if (run.version_bytes > kKeptVersionBytesMax)
      return {Code::kUnsupported, "the store has too much other data"};
    before_step = std::time(nullptr);
    return {};
  };
  ATREST_ASSIGN(const StoreImage last, target.Play(after_step));
  RunWindows windows;
  windows.Add(last);
  run.stored_bytes = windows.digests().size() << windows.sample_shift();
  return run;
}

// A payload may be encoded in base64 or as escapes before it is encrypted. The code of deflate for
// a run repeats after at most 14 bytes.
std::vector<disktruth::MaskSearch> SearchesFor(Filling filling) {
  const std::string known = MaskedPayload(filling, 0);
  std::vector<disktruth::MaskSearch> searches = {{12, known}};
  if (filling == Filling::kRandom) return searches;
  for (const size_t period : {9U, 10U, 11U, 13U, 14U}) searches.emplace_back(period, known);
  return searches;
}

std::vector<verdict::Finding> ReuseIn(const MaskedRun& run,
                                      std::vector<disktruth::MaskSearch>& searches) {
  for (disktruth::MaskSearch& search : searches) {
    for (const auto& [path, bytes] : run.versions) {
      if (const auto at = search.Search(AsBytes(bytes)))
        return {ForVerdict(
            disktruth::KeystreamFinding(kKeystream, path, judge::FileOffsetOf(bytes, *at)))};
    }
  }
  return {};
}

Status CheckControl(const ExperimentSetup& setup, const MaskedRun& random, const MaskedRun& runs) {
  if (random.stored_bytes < random.payload_bytes * 3 / 4)
    return {Code::kUnsupported, "the payloads are not in the directory that the target was given"};
  if (runs.stored_bytes + random.payload_bytes / 2 > random.stored_bytes) return {};
  const Result<MaskedRun> twin = RecordMaskedRun(setup, Filling::kRandom, /*has_key=*/false);
  if (!twin.ok() && twin.status().code() != Code::kUnsupported) return twin.status();
  std::vector<disktruth::MaskSearch> searches = SearchesFor(Filling::kRandom);
  if (twin.ok() && ReuseIn(twin.value(), searches).empty() && searches[0].has_seen_plaintext())
    return {};
  return {Code::kUnsupported,
          "the store compresses, and no payload is known to reach its cipher unchanged, so its "
          "nonces were not checked"};
}

}  // namespace

Result<ExperimentResult> FindReusedKeystream(const ExperimentSetup& setup) {
  bool has_tried_clock = false;
  const auto find = [&](const ExperimentSetup& given) -> Result<std::vector<verdict::Finding>> {
    std::vector<MaskedRun> runs;
    // A kill adds the start of a process, which need not fit into a second.
    has_tried_clock = std::ranges::any_of(given.scenario.steps, [](const scenario::Step& step) {
      return scenario::Is<scenario::Kill>(step.action);
    });
    for (int i = 0; i < 2 || (!has_tried_clock && i < kClockTriesMax); ++i) {
      const Filling filling = i == 0 ? Filling::kRandom : Filling::kRun;
      ATREST_ASSIGN(MaskedRun run, RecordMaskedRun(given, filling, /*has_key=*/true));
      std::vector<disktruth::MaskSearch> searches = SearchesFor(filling);
      if (auto findings = ReuseIn(run, searches); !findings.empty()) return findings;
      has_tried_clock = has_tried_clock || run.has_shared_second();
      run.versions.clear();
      runs.push_back(std::move(run));
    }
    ATREST_TRY(CheckControl(given, runs[0], runs[1]));
    return std::vector<verdict::Finding>();
  };
  ExperimentResult result = RunIfCited(kKeystream, setup, find);
  const bool has_passed = result.findings.empty() && !result.is_inconclusive &&
                          std::ranges::count(setup.scenario.requirements, kKeystream) > 0;
  if (has_passed && !has_tried_clock) result.unchecked.emplace_back(verdict::kTooSlowForClock);
  return result;
}

}  // namespace atrest::runner
