#include "harness/conformance/oracles/crash/tool_checks.h"

#include <algorithm>
#include <memory>

#include "harness/conformance/cases/crash/states.h"
#include "harness/conformance/cases/crash/workloads.h"
#include "harness/conformance/oracles/crash/tool_worker.h"
#include "harness/drivers/process/call_log.h"
#include "harness/drivers/process/child_process.h"
#include "harness/stores/formats/store_formats.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::crash {
namespace {

constexpr size_t kToolStatesMax = 2'000;
constexpr char kOutputName[] = "result";

class HeldCollector : public stores::MessageVisitor {
 public:
  explicit HeldCollector(const std::vector<stores::StreamInfo>& streams) {
    for (const stores::StreamInfo& stream : streams) served_as_[stream.name] = stream.served_as;
  }

  Status See(const stores::FoundMessage& message) override {
    if (message.kind == stores::FoundKind::kMessage && message.is_right && !message.is_locked() &&
        !message.is_deleted && !message.is_superseded)
      held_[served_as_[message.stream]].insert(PayloadDigest(AsText(message.payload)));
    return Status();
  }
  Status See(const stores::Unread& /*unread*/) override { return Status(); }

  // The account of a target's own login stands for the global account.
  Held Take() const {
    Held held = held_;
    for (const auto& [stream, digests] : held_) {
      const size_t slash = stream.find('/');
      if (slash != std::string::npos) held.try_emplace("$G" + stream.substr(slash), digests);
    }
    return held;
  }

 private:
  std::map<std::string, std::string> served_as_;
  Held held_;
};

// Whether the program has exited by itself in time.
Result<bool> RunTool(const driver::ChildProcess::Command& command) {
  ATREST_ASSIGN(const auto child, driver::ChildProcess::Start(command));
  const auto end = child->WaitFor(kToolTimeMax);
  return end && end->code;
}

Image OutputIn(Image image) {
  std::erase_if(image.files,
                [](const auto& file) { return !IsAtOrBelow(file.first, kOutputName); });
  std::erase_if(image.directories,
                [](const auto& path) { return !IsAtOrBelow(path, kOutputName); });
  return image;
}

}  // namespace

Held HeldIn(const std::string& directory, const RecoveryPlan& plan, stores::ReadMode mode) {
  env::PosixFileSystem files;
  stores::OpenOptions options{files};
  for (const std::string& name : KeyNamesOf(plan.settings))
    options.keys.push_back({name, stores::Secret(AsBytes(plan.keys.at(name)))});
  options.crc_polynomial = plan.settings.crc_polynomial.value_or(options.crc_polynomial);
  const auto store = stores::OpenStore({directory}, options);
  if (!store.ok()) return {};
  const auto streams = store.value()->ListStreams();
  if (!streams.ok()) return {};
  stores::ReadRequest request{{}, mode};
  for (const stores::StreamInfo& stream : streams.value()) request.streams.insert(stream.name);
  HeldCollector collector(streams.value());
  // What was read before a failure is held all the same.
  (void)store.value()->ReadMessages(request, collector);
  return collector.Take();
}

void AddOwedAndHeld(const Owed& owed, const Held& held, Owed& both) {
  for (const auto& [key, stream] : owed) {
    const auto found = held.find(key);
    if (found == held.end()) continue;
    for (const auto& [sequence, digest] : stream.messages) {
      if (found->second.contains(digest)) both[key].messages[sequence] = digest;
    }
  }
}

Result<ToolBench> ToolBench::Make(const std::string& program, const Image& state,
                                  const RecoveryPlan& plan) {
  ATREST_ASSIGN(driver::TemporaryFolder folder, driver::TemporaryFolder::Make());
  ToolBench bench(program, std::move(folder));
  env::PosixFileSystem files;
  ATREST_TRY(WriteImage(state, files, bench.store()));
  ATREST_TRY(files.MakeDirectories(bench.folder_.path() + "/out"));
  for (const std::string& name : KeyNamesOf(plan.settings)) {
    const std::string path =
        bench.folder_.path() + "/key" + std::to_string(bench.key_arguments_.size());
    ATREST_TRY(env::WriteWhole(files, path, AsBytes(plan.keys.at(name))));
    bench.key_arguments_.insert(bench.key_arguments_.end(), {"--key-file", path});
  }
  if (const auto polynomial = plan.settings.crc_polynomial) {
    bench.key_arguments_.insert(bench.key_arguments_.end(),
                                {"--crc-poly", std::to_string(*polynomial)});
  }
  return bench;
}

std::vector<std::string> ToolBench::Arguments(const std::vector<std::string>& words) const {
  std::vector<std::string> arguments = words;
  arguments.push_back(store());
  arguments.insert(arguments.end(), key_arguments_.begin(), key_arguments_.end());
  return arguments;
}

Result<std::string> ToolBench::CrashOneTool(const std::vector<std::string>& words,
                                            verdict::CrashModel model) const {
  env::PosixFileSystem files;
  const std::string parent = folder_.path() + "/out";
  ATREST_TRY(files.RemoveAll(parent));
  ATREST_TRY(files.MakeDirectories(parent));
  driver::ChildProcess::Command command{program_, Arguments(words), driver::EnvironmentWithout({})};
  command.files = {parent, ""};
  command.calls = std::make_shared<driver::CallLog>(parent, folder_.path());
  ATREST_TRY(command.calls->RecordForCrashes());
  ATREST_ASSIGN(const bool has_exited, RunTool(command));
  if (!has_exited) return "`atrest " + words[0] + " " + words[1] + "` crashes or hangs";
  const auto recording = command.calls->Take();
  if (!recording->gaps.empty()) return Status(Code::kUnsupported, recording->gaps.front());
  Trace trace{{}, recording->calls};
  ATREST_ASSIGN(const Image end, ReadImage(files, parent));
  ATREST_TRY(CheckReplay(trace, end));
  const Image complete = OutputIn(end);
  ATREST_ASSIGN(const StateList list,
                ListStates(trace, {.model = model, .states_max = kToolStatesMax}));
  for (const State& state : list.states) {
    const Image output = OutputIn(BuildState(trace, state.front()).image);
    if (output == Image() || output == complete) continue;
    return std::string("under the model ") + NameOf(state.front().model) + ", a crash of `atrest " +
           words[0] + " " + words[1] + "` leaves " + FirstDifference(complete, output) +
           " incomplete";
  }
  return std::string();
}

Result<std::vector<std::string>> ToolBench::CrashTheTools(verdict::CrashModel model) const {
  const std::string new_key = folder_.path() + "/new-key";
  env::PosixFileSystem files;
  ATREST_TRY(env::WriteWhole(files, new_key, AsBytes("the new key of a crash test")));
  const std::vector<std::vector<std::string>> commands = {
      {"rescue", "--out", output()},
      {"reseal", "--out", output(), "--new-key-file", new_key},
      {"export", "--out", output()},
      {"export", "--files", output()}};
  std::vector<std::string> faults;
  for (const std::vector<std::string>& words : commands) {
    ATREST_ASSIGN(std::string fault, CrashOneTool(words, model));
    if (!fault.empty()) faults.push_back(std::move(fault));
  }
  return faults;
}

}  // namespace atrest::crash
