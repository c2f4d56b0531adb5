#include "harness/conformance/testing/crosscheck/jetstream/merges.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/conformance/testing/crosscheck/jetstream/accidents.h"
#include "harness/conformance/testing/crosscheck/jetstream/application.h"
#include "harness/conformance/testing/crosscheck/jetstream/backups.h"
#include "harness/conformance/testing/crosscheck/jetstream/ending.h"
#include "harness/conformance/testing/crosscheck/jetstream/recovery.h"
#include "harness/conformance/testing/crosscheck/plans.h"
#include "harness/drivers/server/fill_in.h"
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

// What the two checks below have in common.
class MergeCommands {
 public:
  MergeCommands(const MergeTrial& trial, const ToolCall& call)
      : trial_(trial), call_(call), single_(trial.setup) {
    single_.nodes = 0;
  }

 protected:
  Words Command(Words words, const Words& inputs) const {
    words.insert(words.begin() + 1, inputs.begin(), inputs.end());
    AppendOptions(trial_.options, words);
    return words;
  }

  std::string NewPath() { return trial_.scratch + "/merge-" + std::to_string(++outputs_); }

  // Returns the path of a new copy of "store" or "older".
  Result<std::string> CopyOf(const std::string& name) {
    env::PosixFileSystem files;
    std::string copy = NewPath();
    ATREST_TRY(env::CopyFolder(files, trial_.folder + "/" + name, files, copy));
    return copy;
  }

  // Runs `rescue` or `backup`.
  Status WriteTo(const std::string& out, const std::string& verb, const Words& inputs,
                 Rewritten& report) {
    ATREST_TRY(call_(Command({verb, "--json", "--out", out}, inputs),
                     [&](const Printed& printed) { return AddRewrite(printed, report); }));
    return AddSavedMessages(out + ".lost+found", trial_.options, call_, report);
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

  const MergeTrial& trial_;
  const ToolCall& call_;
  Setup single_;
  Disagreements found_;

 private:
  int outputs_ = 0;
};

class MergeCheck : MergeCommands {
 public:
  using MergeCommands::MergeCommands;

  Result<Disagreements> Run() {
    Words inputs = trial_.setup.StoresIn(trial_.folder + "/store");
    const Words older = trial_.setup.StoresIn(trial_.folder + "/older");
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
  Status ReadOlderCopy() {
    ATREST_ASSIGN(const std::string copy, CopyOf("older"));
    ATREST_ASSIGN(lost_, StartOnce(trial_.setup, copy));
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
      if (!std::ranges::contains(found_, each.kind, &Disagreement::kind))
        found_.push_back({each.kind, what + ": " + each.what});
    }
  }

  void NoteAlarm(const std::string& what, const Answer& answer) {
    if (answer.exit_code != 0 && !trial_.is_damaged)
      Note(what, {{Disagreement::Kind::kFalseAlarm, answer.text}});
  }

  // No message leaves the damaged stream, so blocks that have shrunk show a gap that is still open.
  Status Inspect(const Words& nodes, const Words& older) {
    Answer answer;
    ATREST_TRY(call_(Command({"inspect"}, {trial_.folder + "/store"}), [&](const Printed& printed) {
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

  Status ExportNodes() {
    ATREST_ASSIGN(const Exported exported, Export({trial_.folder + "/store"}));
    Note("export", JudgeMerge(trial_.wanted, {{exported.exit_code, exported.text}},
                              AsServed(exported, trial_.wanted)));
    NoteAlarm("export", exported);
    return {};
  }

  Result<Served> Write(const std::string& verb, const std::string& what, const Words& inputs) {
    Rewritten report;
    const std::string out = NewPath();
    ATREST_TRY(WriteTo(out, verb, inputs, report));
    ATREST_ASSIGN(Served served, verb == "rescue"
                                     ? StartOnce(single_, out)
                                     : RestoreAndRead({"restore", out}, single_, NewPath(), call_));
    Note(verb + " of " + what, JudgeMerge(trial_.wanted, report, served, lost_));
    const bool has_older = inputs.size() > trial_.setup.nodes;
    if (!has_older || !(trial_.has_accident || trial_.has_partial_purge))
      NoteAlarm(verb + " of " + what, report);
    if (has_older && trial_.has_partial_purge && report.exit_code == 0)
      Note(verb, {{Disagreement::Kind::kFalseSafe, "purged messages are dropped unannounced"}});
    return served;
  }

  // What the older copy serves of a stream that has had an accident since.
  Served lost_;
};

// Moves the whole configuration of `setup` into the setting `config`, because no other setting can
// give limits to an account.
Result<Setup> WithAccountLimits(Setup setup) {
  ATREST_ASSIGN(std::string text, ConfigFileOf(setup, "STORE"));
  text = driver::Replaced(std::move(text), "\"STORE\"", "{store}");
  if (std::ranges::contains(setup.settings.accounts, kStrictAccount))
    text = driver::Replaced(text, "jetstream: enabled", "jetstream: {max_bytes_required: true}");
  setup.settings = {};
  setup.settings.config = std::move(text);
  return setup;
}

// Checks the merges of a store that has had accidents, on a server with the configuration that
// the commands are given.
class RecoveryCheck : MergeCommands {
 public:
  using MergeCommands::MergeCommands;

  Result<Disagreements> Run() {
    ATREST_TRY(Prepare());
    const Words today = trial_.setup.StoresIn(trial_.folder + "/store");
    Words inputs = trial_.setup.StoresIn(trial_.folder + "/older");
    inputs.insert(inputs.begin(), today.begin(), today.end());
    for (const char* verb : {"rescue", "backup"}) {
      Rewritten report;
      ATREST_ASSIGN(const ApplicationView view, Recover(verb, inputs, {}, report));
      Note(verb, JudgeAnnouncements(truth_, report, view.served));
      std::ranges::reverse(inputs);
    }
    ATREST_TRY(RecoverWithEachCommand(inputs, StreamsWithAccidents(trial_.steps)));
    ATREST_TRY(Undelete("rescue", inputs));
    ATREST_TRY(Undelete("backup", today));
    return std::move(found_);
  }

 private:
  Status Prepare() {
    ATREST_ASSIGN(configured_, WithAccountLimits(single_));
    ATREST_ASSIGN(const std::string text, ConfigFileOf(configured_, trial_.folder + "/store"));
    env::PosixFileSystem files;
    ATREST_TRY(env::WriteWhole(files, config_file_, AsBytes(text)));
    ATREST_ASSIGN(truth_.older, ViewCopyOf("older"));
    ATREST_ASSIGN(truth_.today, ViewCopyOf("store"));
    if (truth_.older.streams.empty()) return {Code::kIo, "the older copy is not served"};
    return {};
  }

  Result<ApplicationView> ViewCopyOf(const std::string& name) {
    ATREST_ASSIGN(const std::string copy, CopyOf(name));
    return View(trial_.setup.nodes == 0 ? configured_ : trial_.setup, copy);
  }

  // If `restore` is not empty, that command fills the server first.
  Result<ApplicationView> View(const Setup& setup, const std::string& directory,
                               const Words& restore = {}) {
    ATREST_ASSIGN(const auto servers, StartedOn(setup, directory));
    if (!restore.empty()) ATREST_TRY(RestoreTo(*servers, single_.settings, restore, call_));
    return ViewAsApplication(*servers, single_.settings);
  }

  Words WithOptions(Words inputs, const Words& named) const {
    inputs.insert(inputs.end(), {"--config", config_file_});
    for (const std::string& name : named) inputs.insert(inputs.end(), {"--keep-older-in", name});
    for (const std::string& removal : RemovalsToName(truth_, named))
      inputs.insert(inputs.end(), {"--removal", removal});
    return inputs;
  }

  // Runs `verb` for the streams that are `named`, and judges what an application gets afterwards.
  Result<ApplicationView> Recover(const std::string& verb, const Words& inputs, const Words& named,
                                  Rewritten& report) {
    const Words arguments = WithOptions(inputs, named);
    const std::string out = NewPath();
    if (verb != "restore") ATREST_TRY(WriteTo(out, verb, arguments, report));
    const Words restore = verb == "restore" ? Command({verb}, arguments) : Words{"restore", out};
    ATREST_ASSIGN(ApplicationView view, verb == "rescue" ? View(configured_, out)
                                                         : View(configured_, NewPath(), restore));
    const std::string what = named.empty() ? verb : verb + " --keep-older-in";
    Note(what, JudgeRecovery(truth_, named, view));
    Note(what, JudgePresence(truth_, named, view.served));
    return view;
  }

  Status RecoverWithEachCommand(const Words& inputs, const Words& named) {
    ApplicationView view;
    for (const char* verb : {"rescue", "backup", "restore"}) {
      Rewritten report;
      ATREST_ASSIGN(view, Recover(verb, inputs, named, report));
    }
    ATREST_ASSIGN(const Exported exported, Export(WithOptions(inputs, named)));
    Note("export --keep-older-in", JudgePresence(truth_, named, AsServed(exported, view.served)));
    return {};
  }

  Status Undelete(const std::string& verb, Words inputs) {
    inputs.emplace_back("--undelete");
    Rewritten report;
    ATREST_ASSIGN(const ApplicationView view, Recover(verb, inputs, {kFreshStream}, report));
    Note(verb + " --undelete", JudgeUndeletion(truth_, view));
    return {};
  }

  // The streams fail for different reasons, so the disagreement of a kind lists each fault once.
  void Note(const std::string& what, const Disagreements& more) {
    for (const Disagreement& each : more) {
      const auto same = std::ranges::find(found_, each.kind, &Disagreement::kind);
      if (same == found_.end()) {
        found_.push_back({each.kind, what + ": " + each.what});
      } else if (!same->what.contains(each.what)) {
        same->what += "; " + what + ": " + each.what;
      }
    }
  }

  const std::string config_file_ = trial_.folder + "/server.conf";
  Setup configured_;
  AccidentTruth truth_{trial_.steps, {}, {}};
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
  if (StreamsWithAccidents(trial.steps).empty()) return MergeCheck(trial, call).Run();
  return RecoveryCheck(trial, call).Run();
}

}  // namespace atrest::crosscheck
