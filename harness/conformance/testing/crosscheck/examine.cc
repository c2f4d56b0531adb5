#include "harness/conformance/testing/crosscheck/examine.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <utility>

#include "harness/conformance/testing/crosscheck/audit_check.h"
#include "harness/conformance/testing/crosscheck/jetstream/backups.h"
#include "harness/conformance/testing/crosscheck/jetstream/deployment.h"
#include "harness/conformance/testing/crosscheck/jetstream/merges.h"
#include "harness/conformance/testing/crosscheck/plans.h"
#include "harness/conformance/testing/crosscheck/stan/deployment.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/drivers/jetstream/driver.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/tamper/tamper.h"
#include "harness/scenario/kinds.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

constexpr uint64_t kFetchAll = 100'000;

void Append(Words& words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
}

// Adds those of `more` whose kind is not in `found` yet.
Disagreements Joined(Disagreements found, const Disagreements& more) {
  for (const Disagreement& disagreement : more) {
    if (std::ranges::find(found, disagreement.kind, &Disagreement::kind) == found.end())
      found.push_back(disagreement);
  }
  return found;
}

// Reads a JetStream server as if it were the NATS Streaming server that it replaces.
Result<Served> ReadAsChannels(Deployment& target) {
  ATREST_ASSIGN(Served served, target.Read({}));
  Served channels;
  for (auto& [name, stream] : served.streams) {
    for (auto& [consumer, position] : stream.consumers) {
      const scenario::Fetch fetch{name.substr(name.find('/') + 1), consumer, kFetchAll};
      ATREST_ASSIGN(const verdict::Observation seen, target.driver().ActOnStream(fetch));
      const auto* read = std::get_if<verdict::Read>(&seen.outcome);
      if (read == nullptr) return Status(Code::kIo, "JetStream did not answer a fetch");
      position = PositionAfter(*read);
    }
    const std::string channel = stream.subject;
    channels.streams[channel] = std::move(stream);
  }
  return channels;
}

class Examiner {
 public:
  Examiner(const Trial& trial, const Servers& servers, const Tool& tool, std::string folder)
      : trial_(trial),
        servers_(servers),
        tool_(tool),
        folder_(std::move(folder)),
        setup_(trial.LastSetup(servers)),
        stores_(setup_.StoresIn(folder_ + "/store")),
        current_stores_(stores_),
        is_stan_(trial.family == Family::kStan) {
    std::erase(current_stores_, folder_ + "/store/" + trial.StaleNode());
  }

  Result<Examination> Run(const Served& before, const std::set<std::string>& verbs) {
    ATREST_ASSIGN(scratch_, driver::TemporaryFolder::Make());
    ATREST_TRY(WriteKeys());
    // No single store shows what a server has cut off, so only a merge can be held to it.
    if (verbs.size() > verbs.count("audit") + verbs.count("merge") && !trial_.HasRunOnDamage())
      ATREST_TRY(CompareWithServers(before, verbs));
    if (verbs.contains("merge") && trial_.KeepsOlderCopy()) Note("merge", Merge(before));
    if (verbs.contains("audit") && !trial_.HasRunOnDamage()) Note("audit", Audit(before));
    result_.log = driver::Replaced(std::move(result_.log), scratch_.path() + "/", "");
    result_.log = driver::Replaced(std::move(result_.log), folder_ + "/", "");
    return std::move(result_);
  }

 private:
  Status CompareWithServers(const Served& before, const std::set<std::string>& verbs) {
    truth_ = {before, {}, {}, trial_.IsKilled(), trial_.IsDamaged()};
    truth_.has_stale_node = !trial_.StaleNode().empty();
    if (trial_.family == Family::kSingle)
      truth_.proving = driver::JetstreamAccountsOf(setup_.settings).front() + "/" + kEndingStream;
    ATREST_ASSIGN(truth_.source, StartOnCopy(setup_, "source"));
    if (setup_.nodes != 0) ATREST_TRY(CompareReplicas());
    if (!is_stan_ && setup_.nodes == 0) ATREST_TRY(ReadWithoutFlippedBit());
    if (!is_stan_) truth_.unserved = UnservedFolders(setup_, current_stores_, truth_.source.first);
    ATREST_TRY(FindRepetitions());
    result_.is_served_in_full = truth_.IsServedInFull() && truth_.repeating.empty();
    result_.has_loss = !truth_.Loss().empty();
    Log("the store", truth_.source);
    for (const Change& change : truth_.unserved) result_.log += "  " + change.Text() + "\n";

    using Check = Result<Disagreements> (Examiner::*)();
    const std::pair<const char*, Check> checks[] = {
        {"inspect", &Examiner::Inspect},   {"export", &Examiner::Export},
        {"reseal", &Examiner::Reseal},     {"rescue", &Examiner::Rescue},
        {"rehearse", &Examiner::Rehearse}, {"move", &Examiner::Move}};
    for (const auto& [verb, check] : checks) {
      if (verbs.contains(verb) && (is_stan_ || check != &Examiner::Move))
        Note(verb, (this->*check)());
    }
    if (!is_stan_) ExamineBackups(verbs);
    return {};
  }

  // The other starts are too short for sources to resume, so they cannot show a repetition.
  Status FindRepetitions() {
    const auto has_sources = [](const auto& named) { return named.second.has_sources; };
    if (std::ranges::none_of(truth_.source.first.streams, has_sources)) return {};
    const std::string copy = scratch_.path() + "/sources";
    ATREST_TRY(env::CopyFolder(files_, folder_ + "/store", files_, copy));
    ATREST_ASSIGN(truth_.repeating, RepeatingStreams(setup_, copy, truth_.before));
    return {};
  }

  Result<Disagreements> Merge(const Served& before) {
    Words options = Command("rescue", {});
    options.erase(options.begin());
    const auto has = [&](const char* label) {
      return std::ranges::contains(trial_.scenario.steps, label, &scenario::Step::label);
    };
    return CheckMerges({setup_, folder_, scratch_.path(), options, before, trial_.HasRunOnDamage(),
                        has(kAccidentLabel), has(kPartialPurgeLabel), trial_.scenario.steps},
                       Caller());
  }

  void Note(const std::string& verb, Result<Disagreements> found) {
    if (!tool_failure_.ok())
      found = Disagreements{{Disagreement::Kind::kToolFailed, tool_failure_.message()}};
    tool_failure_ = {};
    if (!found.ok()) {
      result_.undecided[verb] = found.status().message();
      return;
    }
    result_.judged.push_back(verb);
    for (Disagreement& disagreement : found.value()) {
      disagreement.verb = verb;
      result_.disagreements.push_back(std::move(disagreement));
    }
  }

  void Log(const std::string& what, const Starts& starts) {
    constexpr size_t kChangesMax = 12;
    result_.log +=
        "What a server serves from " + what + ", compared with the end of the history:\n";
    int number = 0;
    for (const Changes& changes : {truth_.Since(starts.first), starts.at_second, starts.at_third}) {
      const std::string start = "  start " + std::to_string(++number) + ": ";
      for (size_t i = 0; i < changes.size() && i <= kChangesMax; ++i)
        result_.log += start + (i < kChangesMax ? changes[i].Text() : "and more") + "\n";
    }
  }

  Status WriteFile(const std::string& name, const std::string& text) {
    return env::WriteWhole(files_, folder_ + "/" + name, AsBytes(text));
  }

  Status WriteKeys() {
    for (const auto& key : {setup_.settings.previous_key, setup_.settings.key_option}) {
      if (!key) continue;
      ATREST_TRY(WriteFile(*key + ".key", setup_.keys.at(*key)));
      Append(key_options_, {"--key-file", folder_ + "/" + *key + ".key"});
    }
    return WriteFile("new.key", kNewKey);
  }

  Result<Starts> StartOnCopy(const Setup& setup, const std::string& name) {
    const std::string copy = scratch_.path() + "/" + name;
    ATREST_TRY(env::CopyFolder(files_, folder_ + "/store", files_, copy));
    return StartThreeTimes(setup, copy);
  }

  // A tool may correct a bit in the files of a consumer, where the server takes a wrong position.
  Status ReadWithoutFlippedBit() {
    if (!trial_.IsDamaged()) return {};
    const auto& damage =
        scenario::As<scenario::Tamper>(trial_.scenario.steps.back().action)->operations;
    const auto* flip = damage.size() == 1 ? std::get_if<scenario::FlipByte>(&damage[0]) : nullptr;
    if (flip == nullptr || !flip->file.contains("/obs/")) return {};
    const std::string copy = scratch_.path() + "/undamaged";
    ATREST_TRY(env::CopyFolder(files_, folder_ + "/store", files_, copy));
    ATREST_TRY(tamper::Apply(damage, copy, files_));
    ATREST_ASSIGN(Starts starts, StartThreeTimes(setup_, copy));
    truth_.undamaged = std::move(starts.first);
    truth_.undamaged_uses = std::move(starts.uses);
    return {};
  }

  Status CompareReplicas() {
    const std::string copy = scratch_.path() + "/replicas";
    ATREST_TRY(env::CopyFolder(files_, folder_ + "/store", files_, copy));
    ATREST_ASSIGN(std::vector<Served> replicas, ReadEachReplica(setup_, copy));
    // The files of a single node show deliberate damage, so it excuses nothing.
    for (Served& served : replicas)
      std::erase_if(served.streams, [&](const auto& named) { return trial_.Damages(named.first); });
    truth_.CompareReplicas(replicas);
    for (const auto& [name, has_loss] : truth_.divided)
      result_.log += "The messages of " + name + " depend on which node leads.\n";
    return {};
  }

  // The command line of `verb` up to its own options.
  Words Command(const std::string& verb, const Words& stores) const {
    Words words = {verb};
    Append(words, stores);
    AppendOptions(key_options_, words);
    const bool takes_release =
        verb == "inspect" || verb == "export" || verb == "reseal" || verb == "rescue";
    if (!is_stan_ && takes_release)
      Append(words, {"--server-version", servers_.releases[trial_.LastRelease()].name});
    return words;
  }

  // Runs the tool and passes its output to `read`. A failure of either is the tool's.
  Status Call(Words words, const Words& options,
              const std::function<Status(const Printed&)>& read) {
    Append(words, options);
    const auto printed = tool_.Run(words, result_.log);
    tool_failure_ = printed.ok() ? read(printed.value()) : printed.status();
    return tool_failure_;
  }

  ToolCall Caller() {
    return [this](const Words& words, const auto& read) { return Call(words, {}, read); };
  }

  Status CallForAnswer(Words words, const Words& options, Answer& answer) {
    return Call(std::move(words), options, [&](const Printed& printed) {
      AddAnswer(printed, answer);
      return Status();
    });
  }

  Result<Disagreements> Inspect() {
    Words options;
    // The options are those of the server's last start, which its files cannot show.
    if (is_stan_) options.emplace_back("--same-limits");
    if (is_stan_) Append(options, ServerOptionsOf(setup_));
    Answer answer;
    for (const std::string& store : stores_)
      ATREST_TRY(CallForAnswer(Command("inspect", {store}), options, answer));
    if (setup_.nodes == 0) return JudgeInspect(truth_, answer);
    ATREST_TRY(CallForAnswer(Command("inspect", {folder_ + "/store"}), options, answer));
    return Joined(JudgeInspect(truth_, answer), JudgeDivided(truth_, answer));
  }

  // Only the logs of all nodes together can show that their last entry is committed.
  Status ExportAllNodes(Exported& exported) {
    Exported all;
    ATREST_TRY(Call(Command("export", {folder_ + "/store"}), {},
                    [&](const Printed& printed) { return AddExport(printed, all); }));
    if (truth_.has_stale_node) static_cast<Answer&>(exported) = Answer{all.exit_code, all.text};
    // Copies of a stream that cannot be merged are named after their directories.
    for (Exported::Line& line : all.lines) {
      if (!line.stream.contains("/streams/")) exported.lines.push_back(std::move(line));
    }
    return {};
  }

  Result<Disagreements> Export() {
    Exported exported;
    exported.is_of_cluster = setup_.nodes != 0;
    exported.has_outside_limits =
        is_stan_ && (setup_.settings.max_messages || setup_.settings.max_bytes);
    // A stale node cannot know what was removed, and the other nodes would hide what a merge lacks.
    for (const std::string& store : truth_.has_stale_node ? Words() : stores_) {
      ATREST_TRY(Call(Command("export", {store}), {},
                      [&](const Printed& printed) { return AddExport(printed, exported); }));
    }
    if (setup_.nodes != 0) ATREST_TRY(ExportAllNodes(exported));
    // More may have expired since the server was read.
    Truth later = truth_;
    later.source.first.read_at_s = NextSecond();
    return JudgeExport(later, exported);
  }

  // Runs `verb` once for each store of `setup`, or once for all stores if that has no nodes.
  Result<Disagreements> Rewrite(const std::string& verb, const Words& options, const Setup& setup) {
    const bool merges = setup.nodes != setup_.nodes;
    const std::string out = scratch_.path() + "/" + verb + (merges ? "-merged" : "");
    if (setup.nodes != 0) std::filesystem::create_directories(out);
    const Words outs = setup.StoresIn(out);
    Rewritten report;
    report.is_written = true;
    for (size_t node = 0; node < outs.size(); ++node) {
      Words words = Command(verb, merges ? stores_ : Words{stores_[node]});
      Append(words, {"--json", "--out", outs[node]});
      ATREST_TRY(Call(std::move(words), options,
                      [&](const Printed& printed) { return AddRewrite(printed, report); }));
      if (verb == "rescue")
        ATREST_TRY(AddSavedMessages(outs[node] + ".lost+found", key_options_, Caller(), report));
      // A node that holds nothing joins the cluster with an empty store.
      const bool is_needed = setup.nodes == 0 || report.exit_code > 1;
      if (is_needed && !std::filesystem::exists(outs[node])) report.is_written = false;
    }
    Starts output;
    if (report.is_written) {
      ATREST_ASSIGN(output, StartThreeTimes(setup, out));
      Log(out, output);
    }
    for (auto& [name, stream] : output.first.streams) {
      if (merges) stream.config.clear();  // The number of replicas differs.
    }
    if (!merges) truth_.SetDividedAside(output);
    return JudgeRewrite(truth_, report, output, &result_.uses);
  }

  Result<Disagreements> Reseal() {
    const Setup resealed = PlanReseal(setup_, trial_.seed);
    Words options = {"--decrypt"};
    if (resealed.settings.key_option) {
      options = {"--new-key-file", folder_ + "/new.key", "--cipher",
                 resealed.settings.cipher.value_or("")};
    }
    if (is_stan_) Append(options, ServerOptionsOf(resealed));
    return Rewrite("reseal", options, resealed);
  }

  Result<Disagreements> Rescue() {
    Setup rescued = setup_;
    rescued.settings.previous_key = rescued.settings.previous_key_spelling = {};
    ATREST_ASSIGN(Disagreements found, Rewrite("rescue", {}, rescued));
    if (rescued.nodes == 0) return found;
    rescued.nodes = 0;
    ATREST_ASSIGN(Disagreements merged, Rewrite("rescue", {}, rescued));
    for (Disagreement& disagreement : merged)
      disagreement.what = "with all nodes merged, " + disagreement.what;
    return Joined(std::move(found), merged);
  }

  Result<Disagreements> Rehearse() {
    const Setup planned = PlanChange(trial_, servers_);
    Words options = {"--json", "--server", planned.target.program};
    // No planned change concerns the limits.
    if (is_stan_) options.emplace_back("--same-limits");
    if (is_stan_) Append(options, ServerOptionsOf(planned));
    for (size_t node = 0; !is_stan_ && node < stores_.size(); ++node) {
      const std::string file = "planned-" + std::to_string(node + 1) + ".conf";
      ATREST_ASSIGN(const std::string text, ConfigFileOf(planned, stores_[node]));
      ATREST_TRY(WriteFile(file, text));
      Append(options, {"--config", folder_ + "/" + file});
    }
    Rehearsed report;
    ATREST_TRY(Call(Command("rehearse", stores_), options,
                    [&](const Printed& printed) { return AddRehearsal(printed, report); }));
    if (planned.settings == setup_.settings && planned.target.program == setup_.target.program)
      return Joined(JudgeRehearse(truth_, report, truth_.source), JudgeDivided(truth_, report));
    ATREST_ASSIGN(Starts changed, StartOnCopy(planned, "changed"));
    Log("the store after the real change", changed);
    // Each release describes a configuration in its own way.
    for (auto& [name, stream] : changed.first.streams) stream.config.clear();
    truth_.SetDividedAside(changed);
    return JudgeRehearse(truth_, report, changed);
  }

  void ExamineBackups(const std::set<std::string>& verbs) {
    const ToolCall call = Caller();
    if (verbs.contains("restore")) {
      Note("restore", CheckBackupAndRestore(truth_, Command("backup", stores_),
                                            PlanRestore(setup_, trial_, servers_), call,
                                            scratch_.path() + "/restore", result_.uses));
    }
    if (!verbs.contains("export-backup")) return;
    const std::string copy = scratch_.path() + "/backed-up";
    const Status copied = env::CopyFolder(files_, folder_ + "/store", files_, copy);
    Note("export-backup", copied.ok() ? CheckExportOfServerBackup(truth_, setup_, copy, call)
                                      : Result<Disagreements>(copied));
  }

  Result<Disagreements> Audit(const Served& before) {
    ATREST_ASSIGN(Audits audits, CheckAudit(trial_, before, servers_, Caller(), folder_));
    result_.audits = std::move(audits.exit_codes);
    return std::move(audits.disagreements);
  }

  Result<Disagreements> Move() {
    const std::string& program = servers_.releases[trial_.release].program;
    const Setup setup{driver::WithProgram(servers_.jetstream, program)};
    ATREST_ASSIGN(const auto target, DeployJetstream(setup, scratch_.path() + "/moved", ""));
    ATREST_TRY(target->driver().Start({}, {}).status());
    if (target->port() == 0) return Status(Code::kIo, "the JetStream server did not start");
    Words options = {"--decrypt", "--to", "nats://127.0.0.1:" + std::to_string(target->port())};
    Append(options, ServerOptionsOf(setup_));
    Answer answer;
    ATREST_TRY(CallForAnswer(Command("move", stores_), options, answer));
    ATREST_ASSIGN(const Served moved, ReadAsChannels(*target));
    return JudgeMove(truth_, answer, moved);
  }

  const Trial& trial_;
  const Servers& servers_;
  const Tool& tool_;
  const std::string folder_;
  const Setup setup_;
  const Words stores_;
  Words current_stores_;  // Without that of a stale node.
  const bool is_stan_;
  env::PosixFileSystem files_;
  driver::TemporaryFolder scratch_;
  Words key_options_;
  Truth truth_;
  Status tool_failure_;
  Examination result_;
};

}  // namespace

Result<Examination> Examine(const Trial& trial, const Served& before, const Servers& servers,
                            const Tool& tool, const std::set<std::string>& verbs,
                            const std::string& folder) {
  return Examiner(trial, servers, tool, folder).Run(before, verbs);
}

}  // namespace atrest::crosscheck
