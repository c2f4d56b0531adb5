#include "harness/conformance/testing/crosscheck/jetstream/merges.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/conformance/testing/crosscheck/jetstream/accidents.h"
#include "harness/conformance/testing/crosscheck/jetstream/backups.h"
#include "harness/conformance/testing/crosscheck/jetstream/ending.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

uint64_t BytesOfEndingBlocks(const std::string& store) {
  uint64_t bytes = 0;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(store, ignored)) {
    const std::filesystem::path& path = entry.path();
    if (path.extension() == ".blk" && path.parent_path().parent_path().filename() == kEndingStream)
      bytes += entry.file_size(ignored);
  }
  return bytes;
}

class MergeCheck {
 public:
  MergeCheck(const MergeTrial& trial, const ToolCall& call)
      : trial_(trial), call_(call), single_(trial.setup) {
    single_.nodes = 0;
  }

  Result<Disagreements> Run() {
    Words inputs = trial_.setup.StoresIn(trial_.folder + "/store");
    const Words older = trial_.setup.StoresIn(trial_.folder + "/older");
    if (HasAccidents(trial_.steps)) {
      inputs.insert(inputs.end(), older.begin(), older.end());
      ATREST_TRY(CheckAccidents(inputs));
      return std::move(found_);
    }
    if (trial_.setup.nodes != 0) {
      ATREST_TRY(Inspect(inputs, older));
      ATREST_TRY(ExportNodes());
      ATREST_TRY(Write("rescue", "the nodes", inputs).status());
      ATREST_TRY(Write("backup", "the nodes", inputs).status());
    }
    if (trial_.has_accident) ATREST_TRY(ReadOlderCopy());
    inputs.insert(inputs.end(), older.begin(), older.end());
    ATREST_ASSIGN(const Served rescued, Write("rescue", "all and an older copy", inputs));
    std::ranges::reverse(inputs);
    for (const char* verb : {"rescue", "backup"}) {
      ATREST_ASSIGN(const Served other, Write(verb, "an older copy and all", inputs));
      Compare(verb, rescued, other);
    }
    ATREST_ASSIGN(const Served restored,
                  RestoreAndRead(Command({"restore"}, inputs), single_, NewPath(), call_));
    Compare("restore", rescued, restored);
    ATREST_ASSIGN(const Exported exported, Export(inputs));
    Compare("export", rescued, AsServed(exported, rescued));
    return std::move(found_);
  }

 private:
  Result<Served> StartOlderCopy() {
    env::PosixFileSystem files;
    const std::string copy = NewPath();
    ATREST_TRY(env::CopyFolder(files, trial_.folder + "/older", files, copy));
    return StartOnce(trial_.setup, copy);
  }

  Status CheckAccidents(Words inputs) {
    ATREST_ASSIGN(const Served older, StartOlderCopy());
    if (older.streams.empty()) return Status(Code::kIo, "the older copy is not served");
    const Served taken = TakenByAccidents(trial_.steps, older, trial_.wanted);
    const auto check_all = [&](const std::string& verb, const Served& served) {
      Note(verb + " --keep-older", JudgePresence(older, served));
      Note(verb + " --keep-older", JudgePresence(trial_.wanted, served));
    };
    for (const std::string verb : {"rescue", "backup"}) {
      Rewritten report;
      ATREST_ASSIGN(const Served served, Serve(verb, inputs, report));
      Note(verb, JudgeAccidents(taken, report, served));
      Note(verb, JudgePresence(trial_.wanted, served));
      std::ranges::reverse(inputs);
    }
    inputs.emplace_back("--keep-older");
    for (const std::string verb : {"rescue", "backup"}) {
      Rewritten report;
      ATREST_ASSIGN(const Served served, Serve(verb, inputs, report));
      check_all(verb, served);
    }
    ATREST_ASSIGN(const Served restored,
                  RestoreAndRead(Command({"restore"}, inputs), single_, NewPath(), call_));
    check_all("restore", restored);
    ATREST_ASSIGN(const Exported exported, Export(inputs));
    check_all("export", AsServed(exported, restored));
    return {};
  }

  Status ReadOlderCopy() {
    ATREST_ASSIGN(lost_, StartOlderCopy());
    std::erase_if(lost_.streams, [](const auto& it) { return !it.first.ends_with(kBusyStream); });
    return lost_.streams.empty() ? Status(Code::kIo, "the older copy is not served") : Status();
  }

  void Compare(const std::string& verb, const Served& rescued, const Served& other) {
    for (const Changes& changes :
         {ChangesBetween(rescued, other), ChangesBetween(other, rescued)}) {
      for (const Change& change : changes)
        Note(verb + " differs from the first rescue",
             {{Disagreement::Kind::kWrongMessage, change.Text()}});
    }
  }

  void Note(const std::string& what, const Disagreements& more) {
    for (const Disagreement& each : more) {
      if (std::ranges::count(found_, each.kind, &Disagreement::kind) == 0)
        found_.push_back({each.kind, what + ": " + each.what});
    }
  }

  void NoteAlarm(const std::string& what, const Answer& answer) {
    if (answer.exit_code != 0 && !trial_.is_damaged)
      Note(what, {{Disagreement::Kind::kFalseAlarm, answer.text}});
  }

  Words Command(Words words, const Words& inputs) const {
    words.insert(words.begin() + 1, inputs.begin(), inputs.end());
    words.insert(words.end(), trial_.options.begin(), trial_.options.end());
    return words;
  }

  // No message leaves the damaged stream, so blocks that have shrunk show a gap that is still open.
  Status Inspect(const Words& nodes, const Words& older) {
    Answer answer;
    ATREST_TRY(call_(Command({"inspect", "--check"}, {trial_.folder + "/store"}),
                     [&](const Printed& printed) {
                       AddAnswer(printed, answer);
                       return Status();
                     }));
    NoteAlarm("inspect", answer);
    for (size_t i = 0; i < nodes.size() && trial_.is_damaged && answer.exit_code == 0; ++i) {
      if (BytesOfEndingBlocks(nodes[i]) < BytesOfEndingBlocks(older[i]))
        Note("inspect",
             {{Disagreement::Kind::kFalseSafe, "a replica has lost a part of its blocks"}});
    }
    return {};
  }

  Result<Exported> Export(const Words& inputs) {
    Exported exported;
    ATREST_TRY(call_(Command({"export"}, inputs),
                     [&](const Printed& printed) { return AddExport(printed, exported); }));
    return exported;
  }

  // Lines with a doubt count only if `served` has their messages.
  static Served AsServed(const Exported& exported, const Served& served) {
    Served lines = served;
    for (auto& [name, stream] : lines.streams) stream.messages.clear();
    for (const Exported::Line& line : exported.lines) {
      if (!line.has_doubt || served.Find(line.stream, line.sequence) != nullptr)
        lines.streams[line.stream].messages[line.sequence] = line.message;
    }
    return lines;
  }

  Status ExportNodes() {
    ATREST_ASSIGN(const Exported exported, Export({trial_.folder + "/store"}));
    Note("export", JudgeMerge(trial_.wanted, {{exported.exit_code, exported.text}},
                              AsServed(exported, trial_.wanted)));
    NoteAlarm("export", exported);
    return {};
  }

  std::string NewPath() { return trial_.scratch + "/merge-" + std::to_string(++outputs_); }

  // Runs `rescue` or `backup`, and returns what a server makes of its output.
  Result<Served> Serve(const std::string& verb, const Words& inputs, Rewritten& report) {
    const std::string out = NewPath();
    ATREST_TRY(call_(Command({verb, "--json", "--out", out}, inputs),
                     [&](const Printed& printed) { return AddRewrite(printed, report); }));
    ATREST_TRY(AddSavedMessages(out + ".lost+found", report));
    return verb == "rescue" ? StartOnce(single_, out)
                            : RestoreAndRead({"restore", out}, single_, NewPath(), call_);
  }

  Result<Served> Write(const std::string& verb, const std::string& what, const Words& inputs) {
    Rewritten report;
    ATREST_ASSIGN(Served served, Serve(verb, inputs, report));
    Note(verb + " of " + what, JudgeMerge(trial_.wanted, report, served, lost_));
    const bool has_older = inputs.size() > trial_.setup.nodes;
    if (!has_older || !(trial_.has_accident || trial_.has_partial_purge))
      NoteAlarm(verb + " of " + what, report);
    if (has_older && trial_.has_partial_purge && report.exit_code == 0)
      Note(verb, {{Disagreement::Kind::kFalseSafe, "purged messages are dropped unannounced"}});
    return served;
  }

  const MergeTrial& trial_;
  const ToolCall& call_;
  Setup single_;
  // What the older copy serves of a stream that has had an accident since.
  Served lost_;
  int outputs_ = 0;
  Disagreements found_;
};

}  // namespace

Disagreements JudgeMerge(const Served& wanted, const Rewritten& report, const Served& merged,
                         const Served& lost) {
  Disagreements found;
  MessageIds saved;
  for (const Exported::Line& line : report.saved) saved.emplace(line.stream, line.sequence);
  for (const auto& [name, stream] : lost.streams) {
    for (const auto& [sequence, message] : stream.messages) {
      if (merged.Find(name, sequence) != nullptr || saved.contains({name, sequence})) continue;
      found.push_back(
          {Disagreement::Kind::kFalseSafe,
           name + ": the lost message " + std::to_string(sequence) + " is neither kept nor saved"});
    }
  }
  for (const Change& change : ChangesBetween(wanted, merged)) {
    const bool is_named = report.exit_code != 0 && report.named_streams.contains(change.stream);
    // A removed message may return with a warning. No warning excuses the lack of a live one.
    if (change.kind == Change::Kind::kAdded && is_named) continue;
    const bool is_silent_loss = change.kind == Change::Kind::kLost && report.exit_code == 0;
    found.push_back(
        {is_silent_loss ? Disagreement::Kind::kFalseSafe : Disagreement::Kind::kWrongMessage,
         "exit " + std::to_string(report.exit_code) + "; " + change.Text()});
  }
  return found;
}

Result<Disagreements> CheckMerges(const MergeTrial& trial, const ToolCall& call) {
  return MergeCheck(trial, call).Run();
}

}  // namespace atrest::crosscheck
