#include "harness/conformance/crosscheck/jetstream/merges.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/conformance/crosscheck/jetstream/backups.h"
#include "harness/conformance/crosscheck/jetstream/ending.h"
#include "reference/base/assign.h"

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
  MergeCheck(const MergeTrial& trial, const ToolCall& call) : trial_(trial), call_(call) {}

  Result<Disagreements> Run() {
    Words inputs = trial_.setup.StoresIn(trial_.folder + "/store");
    const Words older = trial_.setup.StoresIn(trial_.folder + "/older");
    if (trial_.setup.nodes != 0) {
      ATREST_TRY(Inspect(inputs, older));
      ATREST_TRY(Export());
      ATREST_TRY(Rescue("the nodes", inputs, true).status());
      ATREST_TRY(BackUp("the nodes", inputs, true));
    }
    inputs.push_back(older.back());
    ATREST_TRY(BackUp("all and an older copy", inputs, false));
    ATREST_ASSIGN(const Served one, Rescue("all and an older copy", inputs, false));
    std::ranges::reverse(inputs);
    ATREST_ASSIGN(const Served other, Rescue("an older copy and all", inputs, false));
    for (const Changes& changes : {ChangesBetween(one, other), ChangesBetween(other, one)}) {
      for (const Change& change : changes)
        Note("in another order", {{Disagreement::Kind::kWrongMessage, change.Text()}});
    }
    return std::move(found_);
  }

 private:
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

  Status Export() {
    Exported exported;
    ATREST_TRY(call_(Command({"export"}, {trial_.folder + "/store"}),
                     [&](const Printed& printed) { return AddExport(printed, exported); }));
    Served lines = trial_.wanted;
    for (auto& [name, stream] : lines.streams) stream.messages.clear();
    for (const Exported::Line& line : exported.lines) {
      if (!line.has_doubt || trial_.wanted.Find(line.stream, line.sequence) != nullptr)
        lines.streams[line.stream].messages[line.sequence] = line.message;
    }
    Note("export", JudgeMerge(trial_.wanted, {{exported.exit_code, exported.text}}, lines));
    NoteAlarm("export", exported);
    return {};
  }

  // Returns the path of the output.
  Result<std::string> Write(const std::string& verb, const Words& inputs, Rewritten& report) {
    const std::string out = trial_.scratch + "/merge-" + std::to_string(++outputs_);
    ATREST_TRY(call_(Command({verb, "--json", "--out", out}, inputs),
                     [&](const Printed& printed) { return AddRewrite(printed, report); }));
    ATREST_TRY(AddSavedMessages(out + ".lost+found", report));
    return out;
  }

  Result<Served> Rescue(const std::string& what, const Words& inputs, bool must_be_quiet) {
    Rewritten report;
    ATREST_ASSIGN(const std::string out, Write("rescue", inputs, report));
    Setup single = trial_.setup;
    single.nodes = 0;
    ATREST_ASSIGN(Served served, StartOnce(single, out));
    Note("rescue of " + what, JudgeMerge(trial_.wanted, report, served));
    if (must_be_quiet) NoteAlarm("rescue", report);
    return served;
  }

  Status BackUp(const std::string& what, const Words& inputs, bool must_be_quiet) {
    Rewritten report;
    ATREST_ASSIGN(const std::string out, Write("backup", inputs, report));
    Setup single = trial_.setup;
    single.nodes = 0;
    ATREST_ASSIGN(const Served served, RestoreAndRead(out, single, call_));
    Note("backup of " + what, JudgeMerge(trial_.wanted, report, served));
    if (must_be_quiet) NoteAlarm("backup", report);
    return {};
  }

  const MergeTrial& trial_;
  const ToolCall& call_;
  int outputs_ = 0;
  Disagreements found_;
};

}  // namespace

Disagreements JudgeMerge(const Served& wanted, const Rewritten& report, const Served& merged) {
  Disagreements found;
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
