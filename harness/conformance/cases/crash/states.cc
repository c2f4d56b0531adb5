#include "harness/conformance/cases/crash/states.h"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/cases/crash/disk_replay.h"
#include "harness/stores/content_digest.h"
#include "reference/base/assign.h"

namespace atrest::crash {
namespace {

using verdict::FileCall;
using Loss = Crash::Loss;

constexpr size_t kPageBytes = 4096;

bool IsTemporary(const std::string& path) {
  const std::string name = path.substr(path.rfind('/') + 1);
  return name.ends_with(".tmp") || name.starts_with("_test_");
}

// What a lost append may leave: the size has grown within the last safe page, but not the data.
std::string SafeWithZeros(const DiskReplay::File& file) {
  std::string bytes = file.safe.value_or(file.bytes);
  const size_t page_end = (bytes.size() + kPageBytes - 1) / kPageBytes * kPageBytes;
  bytes.resize(std::max(bytes.size(), std::min(page_end, file.bytes.size())));
  return bytes;
}

FileCall Torn(FileCall call, size_t bytes) {
  call.data.resize(bytes);
  call.is_synced = false;
  return call;
}

// The sizes to which CALL can be cut: at the first and at the last page boundary within it.
std::set<size_t> TornSizes(const FileCall& call) {
  if (call.kind != FileCall::Kind::kWrite || call.error != 0) return {};
  const size_t first = kPageBytes - call.offset % kPageBytes;
  if (first >= call.data.size()) return {};
  return {first, first + (call.data.size() - first - 1) / kPageBytes * kPageBytes};
}

// The digest of a state is the sum of those of its entries, so that the digest of each loss can be
// computed without building the state.
uint64_t EntryDigest(const std::string& path, uint64_t contents) {
  return disktruth::ContentDigest(AsBytes(path + '\0' + std::to_string(contents) + "padding."));
}

class StateLister {
 public:
  StateLister(const Trace& trace, const StateLimits& limits)
      : trace_(trace),
        limits_(limits),
        last_prefix_(std::min(trace.calls.size(), limits.first_prefix + limits.calls_max)) {}

  // Adds the crashes of MODEL. The pass for kKill also adds the torn writes.
  Status AddCrashes(CrashModel model) {
    DiskReplay replay(trace_.base, model);
    for (size_t prefix = 0; prefix <= last_prefix_; ++prefix) {
      if (prefix > 0) ATREST_TRY(replay.Apply(trace_.calls[prefix - 1]));
      if (prefix < limits_.first_prefix) continue;
      if (model == CrashModel::kKill) {
        AddKills(replay, prefix);
      } else {
        AddPowerLosses(replay, {.model = model, .prefix = prefix, .earliest = prefix});
      }
    }
    return Status();
  }

  StateList Take() {
    std::vector<State> all;
    for (auto& [digest, state] : states_) {
      std::ranges::stable_sort(state, IsSimpler);
      all.push_back(std::move(state));
    }
    std::ranges::stable_sort(
        all, [](const State& a, const State& b) { return IsSimpler(a.front(), b.front()); });
    const size_t kept = std::min(all.size(), limits_.states_max);
    StateList list{{}, all.size() - kept, trace_.calls.size() - last_prefix_};
    for (size_t i = 0; i < kept; ++i) list.states.push_back(std::move(all[i * all.size() / kept]));
    return list;
  }

 private:
  struct FileDigests {
    uint64_t changes = UINT64_MAX;
    uint64_t current = 0;
    uint64_t safe = 0;
    uint64_t zeros = 0;
  };

  const FileDigests& DigestsOf(const std::shared_ptr<DiskReplay::File>& file) {
    FileDigests& digests = digests_[file];
    if (digests.changes == file->changes) return digests;
    const uint64_t current = disktruth::ContentDigest(AsBytes(file->bytes));
    digests = {file->changes, current, current, current};
    if (file->safe) {
      digests.safe = disktruth::ContentDigest(AsBytes(file->safe.value_or("")));
      digests.zeros = disktruth::ContentDigest(AsBytes(SafeWithZeros(*file)));
    }
    return digests;
  }

  uint64_t DigestOf(const DiskReplay& replay) {
    uint64_t sum = 0;
    for (const std::string& path : replay.directories()) sum += EntryDigest(path + '/', 0);
    for (const auto& [path, file] : replay.files())
      sum += IsTemporary(path) ? 0 : EntryDigest(path, DigestsOf(file).current);
    return sum;
  }

  void AddKills(const DiskReplay& replay, size_t prefix) {
    const uint64_t digest = DigestOf(replay);
    states_[digest].push_back({.prefix = prefix, .earliest = prefix, .latest = prefix});
    if (limits_.model == CrashModel::kKill || prefix == last_prefix_) return;
    const FileCall& next = trace_.calls[prefix];
    const auto file = replay.files().find(next.path);
    if (file == replay.files().end() || next.is_unlinked || IsTemporary(next.path)) return;
    for (const size_t size : TornSizes(next)) {
      std::string bytes = file->second->bytes;
      bytes.resize(std::max<size_t>(bytes.size(), next.offset));
      bytes.replace(next.offset, size, next.data, 0, size);
      const uint64_t torn = digest - EntryDigest(next.path, DigestsOf(file->second).current) +
                            EntryDigest(next.path, disktruth::ContentDigest(AsBytes(bytes)));
      states_[torn].push_back(
          {CrashModel::kTorn, prefix + 1, size, Loss::kNone, "", prefix, prefix});
    }
  }

  void AddPowerLosses(const DiskReplay& replay, Crash crash) {
    crash.latest = crash.prefix;
    while (crash.latest < trace_.calls.size() && !IsSync(trace_.calls[crash.latest]))
      ++crash.latest;
    const auto add = [&](uint64_t digest, Loss loss, const std::string& file) {
      crash.loss = loss;
      crash.file = file;
      states_[digest].push_back(crash);
    };
    const uint64_t whole = DigestOf(replay);
    add(whole, Loss::kNone, "");
    std::map<std::string, uint64_t> losses;  // What the loss of each file adds to the digest.
    uint64_t all_lost = whole;
    for (const auto& [path, file] : replay.files()) {
      const FileDigests& digests = DigestsOf(file);
      if (digests.safe == digests.current || IsTemporary(path)) continue;
      const uint64_t current = EntryDigest(path, digests.current);
      losses[path] = EntryDigest(path, digests.safe) - current;
      all_lost += losses[path];
      add(whole + losses[path], Loss::kOne, path);
      if (digests.zeros != digests.safe)
        add(whole - current + EntryDigest(path, digests.zeros), Loss::kOneToZeros, path);
    }
    if (losses.size() > 1) add(all_lost, Loss::kAll, "");
    if (losses.size() <= 2) return;
    for (const auto& [path, loss] : losses) add(all_lost - loss, Loss::kAllButOne, path);
  }

  const Trace& trace_;
  const StateLimits limits_;
  const size_t last_prefix_;
  std::map<std::shared_ptr<DiskReplay::File>, FileDigests> digests_;
  std::map<uint64_t, State> states_;
};

bool Loses(const Crash& crash, const std::string& path) {
  if (crash.loss == Loss::kNone || crash.loss == Loss::kAll) return crash.loss == Loss::kAll;
  return (path == crash.file) != (crash.loss == Loss::kAllButOne);
}

Result<Image> ReplayAll(const Trace& trace) {
  DiskReplay replay(trace.base, CrashModel::kKill);
  for (const FileCall& call : trace.calls) ATREST_TRY(replay.Apply(call));
  return replay.Current();
}

}  // namespace

bool IsSimpler(const Crash& a, const Crash& b) {
  return std::tie(a.model, a.loss, a.prefix, a.torn_bytes, a.file) <
         std::tie(b.model, b.loss, b.prefix, b.torn_bytes, b.file);
}

Result<StateList> ListStates(const Trace& trace, const StateLimits& limits) {
  StateLister lister(trace, limits);
  for (const CrashModel model : {CrashModel::kKill, CrashModel::kExt4, CrashModel::kXfs}) {
    if (model <= limits.model) ATREST_TRY(lister.AddCrashes(model));
  }
  return lister.Take();
}

Status CheckReplay(Trace& trace, const Image& real) {
  ATREST_ASSIGN(Image replayed, ReplayAll(trace));
  if (replayed != real && std::ranges::any_of(trace.calls, &FileCall::is_cut_off)) {
    for (FileCall& call : trace.calls) {
      if (call.is_cut_off) call.error = EINTR;
    }
    ATREST_ASSIGN(replayed, ReplayAll(trace));
  }
  const std::string path = FirstDifference(replayed, real);
  if (path.empty()) return Status();
  return Status(Code::kUnsupported,
                "replaying the recorded calls does not give the real store, because " + path +
                    " differs; a process that the target did not start may be writing there");
}

BuiltState BuildState(const Trace& trace, const Crash& crash) {
  DiskReplay replay(trace.base, crash.model);
  for (size_t i = 0; i < crash.prefix; ++i) {
    const bool is_torn = crash.torn_bytes != 0 && i + 1 == crash.prefix;
    ATREST_CHECK((is_torn ? replay.Apply(Torn(trace.calls[i], crash.torn_bytes))
                          : replay.Apply(trace.calls[i]))
                     .ok());
  }
  BuiltState built{replay.Current()};
  for (const auto& [path, file] : replay.files()) {
    if (!file->safe || file->safe == file->bytes || !Loses(crash, path)) continue;
    const bool has_zeros = crash.loss == Loss::kOneToZeros;
    std::string& bytes = built.image.files[path];
    bytes = has_zeros ? SafeWithZeros(*file) : file->safe.value_or("");
    built.dropped_files.push_back(path);
    built.dropped.push_back(path + " has " + Counted(bytes.size(), "byte") +
                            (has_zeros ? ", ending in zeros," : "") + " instead of the " +
                            std::to_string(file->bytes.size()) + " that were written");
  }
  return built;
}

}  // namespace atrest::crash
