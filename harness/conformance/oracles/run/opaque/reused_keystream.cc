#include "harness/conformance/oracles/run/opaque/reused_keystream.h"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/conformance/execute/condensed_file.h"
#include "harness/conformance/oracles/disk/keystream_reuse.h"
#include "harness/conformance/oracles/run/opaque/equal_runs.h"
#include "harness/conformance/oracles/run/opaque/trial_target.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/missing_controls.h"
#include "reference/base/assign.h"
#include "reference/base/random.h"
#include "reference/env/posix_env.h"

namespace atrest::runner {
namespace {

constexpr char kKeystream[] = "H-keystream";
// Deflate leaves about 50 bytes of such a run, which is what the search needs.
constexpr size_t kMaskedPayloadBytes = 48 << 10;
constexpr size_t kWrittenBytesMax = size_t{64} << 20;
constexpr char kTooMuchData[] = "the store writes too much other data";
// A busy machine gets further chances to start the store twice in one second.
constexpr int kClockTriesMax = 3;

enum class Filling { kRandom, kRun };

int64_t CurrentSecond() { return env::SystemClock().NowNs() / 1'000'000'000; }

std::string MaskedPayload(Filling filling, size_t number) {
  Bytes bytes(kMaskedPayloadBytes);
  if (filling == Filling::kRandom) Random(1).Fill(bytes);
  for (uint8_t& byte : bytes) byte ^= static_cast<uint8_t>('A' + 37 * number);
  return std::string(AsText(bytes));
}

// Bytes that a step has written.
struct WrittenPart {
  std::string path;
  uint64_t offset;
  std::string bytes;
};

// Large files change only in places. A part begins early enough not to split a run of base64.
void AddChangedParts(const std::string& path, std::string_view earlier, std::string_view now,
                     std::vector<WrittenPart>& parts) {
  constexpr size_t kChunkBytes = 4096;
  const auto is_changed = [&](size_t at) {
    return at >= earlier.size() || now.substr(at, kChunkBytes) != earlier.substr(at, kChunkBytes);
  };
  const auto is_digit = [](unsigned char byte) {
    return std::isalnum(byte) != 0 || byte == '+' || byte == '/' || byte == '-' || byte == '_';
  };
  for (size_t end = 0; end < now.size(); end += kChunkBytes) {
    size_t begin = end;
    while (end < now.size() && is_changed(end)) end += kChunkBytes;
    if (end == begin) continue;
    while (begin > 0 && is_digit(static_cast<unsigned char>(now[begin - 1]))) --begin;
    parts.push_back(
        {path, judge::FileOffsetOf(now, begin), std::string(now.substr(begin, end - begin))});
  }
}

// Padding does not count.
size_t DataBytesIn(const StoreImage& image) {
  RunWindows windows;
  windows.Add(image);
  return windows.digests().size() << windows.sample_shift();
}

struct MaskedRun {
  std::vector<WrittenPart> parts;  // Since the first start.
  size_t payload_bytes = 0;
  size_t grown_bytes = 0;
  // For each start, the seconds of the clock before it and after the first publish that follows.
  std::vector<std::pair<int64_t, int64_t>> starts;

  // If more starts than seconds lie in some span, two of them have read the same second.
  bool has_shared_second() const {
    for (size_t last = 1; last < starts.size(); ++last) {
      for (size_t first = 0; first < last; ++first) {
        if (starts[last].second - starts[first].first < static_cast<int64_t>(last - first))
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
  int64_t before_step = CurrentSecond();
  std::optional<int64_t> before_start;
  StoreImage first;
  StoreImage previous;
  const auto after_step = [&](size_t step) -> Status {
    const scenario::Action& action = plan.steps[step].action;
    if (scenario::Is<scenario::Start>(action)) before_start = before_step;
    if (scenario::Is<scenario::Publish>(action) && before_start)
      run.starts.emplace_back(*std::exchange(before_start, {}), CurrentSecond());
    ATREST_ASSIGN(StoreImage state, target.Files());
    if (step == 0) first = previous = state;
    for (const auto& [path, bytes] : state.files)
      AddChangedParts(path, previous.ContentsOf(path), bytes, run.parts);
    previous = std::move(state);
    size_t written = 0;
    for (const WrittenPart& part : run.parts) written += part.bytes.size();
    if (written > kWrittenBytesMax) return {Code::kUnsupported, kTooMuchData};
    before_step = CurrentSecond();
    return {};
  };
  ATREST_ASSIGN(const StoreImage last, target.Play(after_step));
  const size_t at_end = DataBytesIn(last);
  run.grown_bytes = at_end - std::min(at_end, DataBytesIn(first));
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

class KeystreamExperiment {
 public:
  using Findings = std::vector<verdict::Finding>;

  Result<Findings> Run(const ExperimentSetup& setup) {
    ATREST_ASSIGN(const MaskedRun random, Search(setup, Filling::kRandom));
    if (!found_.empty()) return found_;
    ATREST_ASSIGN(const MaskedRun runs, Search(setup, Filling::kRun));
    if (!found_.empty()) return found_;
    if (is_full_) return Status(Code::kUnsupported, kTooMuchData);
    if (random.grown_bytes < random.payload_bytes * 3 / 4)
      return Status(Code::kUnsupported, "the files in its directory do not grow by the payloads");
    const bool compresses = runs.grown_bytes + random.payload_bytes / 2 <= random.grown_bytes;
    if (compresses) ATREST_TRY(FindPayloadsInControl(setup));
    // A kill adds the start of a process, which need not fit into a second.
    const auto kills = [](const auto& step) { return scenario::Is<scenario::Kill>(step.action); };
    is_too_slow_ = !(compresses ? random : runs).has_shared_second() &&
                   std::ranges::none_of(setup.scenario.steps, kills);
    for (int i = 1; i < kClockTriesMax && is_too_slow_ && found_.empty(); ++i) {
      ATREST_ASSIGN(const MaskedRun again,
                    Search(setup, compresses ? Filling::kRandom : Filling::kRun));
      is_too_slow_ = !again.has_shared_second();
    }
    return found_;
  }

  bool is_too_slow() const { return is_too_slow_ && found_.empty(); }

 private:
  Result<MaskedRun> Search(const ExperimentSetup& setup, Filling filling) {
    ATREST_ASSIGN(MaskedRun run, RecordMaskedRun(setup, filling, /*has_key=*/true));
    for (disktruth::MaskSearch& search : SearchesFor(filling)) {
      for (const WrittenPart& part : run.parts) {
        const auto at = search.Search(AsBytes(part.bytes));
        if (!at) continue;
        found_ = {
            ForVerdict(disktruth::KeystreamFinding(kKeystream, part.path, part.offset + *at))};
        return run;
      }
      is_full_ = is_full_ || search.is_full();
    }
    return run;
  }

  static Status FindPayloadsInControl(const ExperimentSetup& setup) {
    const Result<MaskedRun> control = RecordMaskedRun(setup, Filling::kRandom, /*has_key=*/false);
    if (!control.ok() && control.status().code() != Code::kUnsupported) return control.status();
    disktruth::MaskSearch search = SearchesFor(Filling::kRandom).front();
    for (size_t i = 0; control.ok() && i < control.value().parts.size(); ++i) {
      (void)search.Search(AsBytes(control.value().parts[i].bytes));
      if (search.has_seen_plaintext()) return {};
    }
    return {Code::kUnsupported,
            "the store compresses, and no payload is known to reach its cipher unchanged, so its "
            "nonces were not checked"};
  }

  Findings found_;
  bool is_full_ = false;
  bool is_too_slow_ = false;
};

}  // namespace

Result<ExperimentResult> FindReusedKeystream(const ExperimentSetup& setup) {
  KeystreamExperiment experiment;
  ExperimentResult result = RunIfCited(
      kKeystream, setup, [&](const ExperimentSetup& given) { return experiment.Run(given); });
  if (experiment.is_too_slow()) result.unchecked.emplace_back(verdict::kTooSlowForClock);
  return result;
}

}  // namespace atrest::runner
