#include "harness/conformance/runner/kept_judge.h"

#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "harness/conformance/runner/observation_json.h"
#include "harness/conformance/runner/own_format/plaintext_copy.h"
#include "harness/conformance/runner/own_format/scrambled_scenario.h"
#include "harness/conformance/runner/recording_file.h"
#include "harness/conformance/runner/run.h"
#include "harness/conformance/runner/verdict_json.h"
#include "harness/conformance/suite/suite_version.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "reference/base/assign.h"
#include "reference/env/mem_file_system.h"

namespace atrest::runner {
namespace {

using Json = nlohmann::json;
using verdict::Observation;

constexpr uint64_t kFileMax = uint64_t{1} << 30;
constexpr char kStore[] = "/kept/store";

std::string PathFrom(const Json& value) {
  if (value.is_string()) return value;
  const auto bytes = FromHex(value.at("hex").get<std::string>());
  return bytes ? std::string(AsText(*bytes)) : "";
}

// The target of a kept scenario. It is told which step is next, since the steps that the harness
// does itself are not asked of it.
class KeptDriver : public driver::Driver {
 public:
  KeptDriver(env::FileSystem& kept_files, std::string folder, const Json& kept,
             const KeptHead& head)
      : kept_files_(kept_files), folder_(std::move(folder)), kept_(kept), head_(head) {}

  Status Open() {
    ATREST_TRY(files_.MakeDirectories(kStore));
    for (const Json& step : kept_.at("steps"))
      steps_[step.at("step").get<size_t>()].push_back(&step);
    if (!kept_.contains("trouble")) return {};
    ATREST_ASSIGN(trouble_, ObservationFrom(kept_.at("trouble")));
    return {};
  }

  // What an inspection finds is what was there when it looked, so its files are put back first.
  Status Next(size_t index, bool inspects) {
    now_ = index;
    ATREST_TRY(LoadRecording());
    return inspects ? PutBack() : Status();
  }

  bool Has(size_t step) const { return steps_.contains(step); }

  driver::TargetInfo Info() const override { return head_.info; }
  std::optional<Observation> Trouble() const override { return trouble_; }
  Result<Observation> Start(const scenario::Settings&,
                            const std::map<std::string, std::string>&) override {
    return Replay();
  }
  Result<Observation> Publish(const scenario::Publish&) override { return Replay(); }
  Result<Observation> Read(const scenario::Read&) override { return Replay(); }
  Result<Observation> Overlap(const scenario::Overlap&) override { return Replay(); }
  Result<Observation> Stop() override { return Replay(); }
  Result<Observation> Kill() override { return Replay(); }
  Result<Observation> Wait(const scenario::Wait&) override { return Replay(); }
  Result<Observation> Interrupt(const scenario::Interrupt&) override { return Replay(); }
  Result<Observation> Act(const scenario::ClientStep&) override { return Replay(); }
  Result<Observation> ActOnStream(const scenario::JetstreamStep&) override { return Replay(); }
  Result<Observation> CheckReplicas(const scenario::CheckReplicas&) override { return Replay(); }
  Result<Observation> ActOnDatabase(const scenario::Database&) override { return Replay(); }
  // What a change made of the rows is known only from the files that were saved after it.
  Status ChangeRows(const std::string& node, const scenario::Tamper&) override {
    if (scenario::DatabaseAmong(head_.info.capabilities).empty()) return {};
    ATREST_ASSIGN(const auto kept, Kept());
    // The other nodes of the step still have to undergo its operations.
    if (kept.back()->value("node", "") != node) return {};
    ATREST_TRY(RestoreSavedFiles());
    ATREST_ASSIGN(const auto seen, ObservationFrom(kept.back()->at("observation")));
    if (const auto* lacking = std::get_if<verdict::Unimplemented>(&seen.outcome))
      return {Code::kUnsupported, lacking->why};
    const auto* undecided = std::get_if<verdict::Undecided>(&seen.outcome);
    return undecided == nullptr ? Status() : Status(Code::kInvalid, undecided->why);
  }
  Status MakeNodes(const scenario::Cluster&) override { return {}; }
  Result<std::vector<std::string>> NodesOf(const std::string&) override {
    ATREST_ASSIGN(const auto kept, Kept());
    std::vector<std::string> nodes;
    for (const Json* one : kept) nodes.push_back(one->at("node"));
    return nodes;
  }
  Result<std::vector<Observation>> ActOn(const std::vector<std::string>&, const scenario::Action&,
                                         const std::map<std::string, std::string>&) override {
    ATREST_ASSIGN(const auto kept, Kept());
    ATREST_TRY(PutBack());
    std::vector<Observation> all;
    for (const Json* one : kept) {
      ATREST_ASSIGN(auto seen, ObservationFrom(one->at("observation")));
      all.push_back(std::move(seen));
    }
    return all;
  }
  env::FileSystem& files() override { return files_; }
  std::string directory() const override { return kStore; }
  // Of the step that was done just now.
  std::string TakeOutput() override {
    const auto kept = Kept();
    if (!kept.ok() || !kept.value().front()->contains("output")) return "";
    return PathFrom(kept.value().front()->at("output"));
  }
  std::shared_ptr<const verdict::Recording> TakeRecording() override { return recording_; }
  std::string barrier_channel() const override { return kept_.at("barrier_channel"); }

 private:
  // What was kept of the step: an entry of each node that it was done to, the first with the files.
  Result<std::vector<const Json*>> Kept() const {
    const auto found = steps_.find(now_);
    if (found != steps_.end()) return found->second;
    return Status(Code::kInvalid,
                  folder_ + "/kept.json: nothing was kept of step " + std::to_string(now_ + 1));
  }

  Result<Observation> Replay() {
    ATREST_ASSIGN(const auto seen, ActOn({}, {}, {}));
    return seen.front();
  }

  Status RestoreSavedFiles() {
    ATREST_TRY(files_.RemoveAll(kStore));
    ATREST_TRY(files_.MakeDirectories(kStore));
    const size_t last = now_;
    for (const auto& [index, unused] : steps_) {
      if (index > last) break;
      now_ = index;
      ATREST_TRY(PutBack());
    }
    return {};
  }

  Status PutBack() {
    ATREST_ASSIGN(const auto found, Kept());
    const Json& step = *found.front();
    for (const Json& path : step.value("removed", Json::array()))
      ATREST_TRY(files_.RemoveAll(std::string(kStore) + "/" + PathFrom(path)));
    for (const Json& path : step.value("made", Json::array()))
      ATREST_TRY(files_.MakeDirectories(std::string(kStore) + "/" + PathFrom(path)));
    for (const Json& change : step.at("changed"))
      ATREST_TRY(PutBack(PathFrom(change.at("path")), change.at("sha256")));
    return {};
  }

  Status PutBack(const std::string& path, const std::string& hash) {
    ATREST_ASSIGN(const auto bytes,
                  ReadChecked(folder_ + "/files/" + std::to_string(now_) + "/" + path, hash));
    return env::WriteWhole(files_, std::string(kStore) + "/" + path, bytes);
  }

  // A step without the member "calls" was not recorded. If it is empty, there were no calls.
  Status LoadRecording() {
    recording_.reset();
    const auto kept = Kept();
    if (!kept.ok() || !kept.value().front()->contains("calls")) return {};
    const std::string hash = kept.value().front()->at("calls");
    recording_ = std::make_shared<verdict::Recording>();
    if (hash.empty()) return {};
    const std::string from = folder_ + "/calls/" + std::to_string(now_);
    ATREST_ASSIGN(const auto bytes, ReadChecked(from, hash));
    auto decoded = DecodeRecording(AsText(bytes));
    if (!decoded.ok()) return {Code::kInvalid, from + ": " + decoded.status().message()};
    *recording_ = std::move(decoded).value();
    return {};
  }

  Result<Bytes> ReadChecked(const std::string& from, const std::string& hash) {
    auto bytes = env::ReadWhole(kept_files_, from, kFileMax);
    if (!bytes.ok())
      return Status(Code::kInvalid, "the kept run is not whole: " + bytes.status().message());
    if (suite::HashOf(AsText(bytes.value())) != hash)
      return Status(Code::kInvalid, from + ": is not as it was kept");
    return bytes;
  }

  env::FileSystem& kept_files_;
  std::string folder_;
  const Json& kept_;
  const KeptHead& head_;
  env::MemFileSystem files_;
  std::map<size_t, std::vector<const Json*>> steps_;  // at least one of each
  std::optional<Observation> trouble_;
  std::shared_ptr<verdict::Recording> recording_;  // That of the current step.
  size_t now_ = 0;
};

// Tells the stand-in what each step is before it is done.
class Prompter : public StepObserver {
 public:
  Prompter(const scenario::Scenario& scenario, KeptDriver& driver)
      : scenario_(scenario), driver_(driver) {}
  Status Before(size_t index, driver::Driver&) override {
    const bool inspects = index < scenario_.steps.size() &&
                          std::holds_alternative<scenario::Inspect>(scenario_.steps[index].action);
    return driver_.Next(index, inspects);
  }

 private:
  const scenario::Scenario& scenario_;
  KeptDriver& driver_;
};

// Earlier releases saved only the message, "CHECK (ID) PLACE: expected EXPECTED, seen SEEN".
void RestoreMembers(verdict::Finding& finding) {
  const auto between = [&](std::string_view before, std::string_view after) {
    const std::string& text = finding.message;
    const size_t found = text.find(before);
    if (found == std::string::npos) return std::string();
    const size_t begin = found + before.size();
    return text.substr(begin, after.empty() ? std::string::npos : text.find(after, begin) - begin);
  };
  finding.place = between(") ", ": expected ");
  finding.expected = between(": expected ", ", seen ");
  finding.seen = between(", seen ", "");
}

}  // namespace

Result<KeptScenario> KeptScenario::Read(env::FileSystem& files, const std::string& directory,
                                        const std::string& id, const Suite& suite) {
  KeptScenario kept(files, directory + "/" + id);
  const std::string path = kept.folder_ + "/scenario.json";
  const auto json = env::ReadWhole(files, path, kFileMax);
  if (!json.ok())
    return Status(Code::kInvalid, "the kept run is not whole: " + json.status().message());
  ATREST_ASSIGN(kept.scenario_,
                scenario::LoadScenario(path, id, AsText(json.value()), suite.requirements()));
  ATREST_ASSIGN(kept.kept_, ReadKept(files, kept.folder_ + "/kept.json"));
  const auto verdict = VerdictFrom(kept.kept_.value("verdict", Json()));
  if (!verdict.ok())
    return Status(Code::kInvalid, kept.folder_ + "/kept.json: " + verdict.status().message());
  kept.verdict_ = verdict.value();
  return kept;
}

// Version 0.1.0 kept nothing of the steps that it did to nodes.
bool KeptScenario::LacksNodes() const {
  return scenario_.cluster &&
         std::ranges::any_of(scenario_.steps,
                             [](const scenario::Step& step) { return !step.node.empty(); }) &&
         std::ranges::none_of(kept_.at("steps"),
                              [](const Json& step) { return step.contains("node"); });
}

// Release 0.5 had one experiment, and kept its findings only in the verdict.
Result<ExperimentResult> KeptScenario::SavedExperiments() const {
  if (kept_.contains("experiments")) return ExperimentsFrom(kept_.at("experiments"));
  ExperimentResult result;
  for (verdict::Finding finding : verdict_.findings) {
    if (finding.requirement != kPlaintextCopy) continue;
    finding.known.clear();
    RestoreMembers(finding);
    result.findings.push_back(std::move(finding));
  }
  return result;
}

Result<verdict::Verdict> KeptScenario::Judge(const KeptHead& head, const Suite& suite,
                                             env::FileSystem& fixtures,
                                             ExecuteOptions options) const {
  const bool is_of_another_judge = verdict_.primary.oracle == verdict::Oracle::kMeasured;
  if (verdict_.kind == verdict::Kind::kHarnessError || is_of_another_judge) return verdict_;
  try {
    KeptDriver driver(*files_, folder_, kept_, head);
    ATREST_TRY(driver.Open());
    // The releases without experiments sent the texts as they are written.
    const ScrambledScenario scrambled(
        scenario_, kept_.contains("experiments") &&
                       NeedsScrambling(scenario_, head.info, suite, options.profile));
    Prompter prompter(scrambled.scenario(), driver);
    options.observer = options.survey_keeper = &prompter;
    options.is_users_file = head.is_users_file;
    // An earlier release surveyed only JetStream. One that breaks off at once is undecided.
    options.surveys = scenario::IsOfJetstream(scenario_) || driver.Has(scenario_.steps.size()) ||
                      verdict_.kind == verdict::Kind::kUndecided;
    options.checks_finally = driver.Has(scenario_.steps.size());
    options.ends_at_loss = std::ranges::count(verdict_.unchecked, judge::kEndedAtLoss) > 0;
    auto verdict = ExecuteWith(scrambled.scenario(), driver, suite, fixtures, options).verdict;
    scrambled.RestoreMessages(verdict);
    // The releases without experiments made no survey.
    if (!kept_.contains("experiments")) verdict.unobserved.reset();
    ATREST_ASSIGN(ExperimentResult experiments, SavedExperiments());
    std::erase_if(experiments.findings, [&](const verdict::Finding& finding) {
      return !options.profile.Has(finding.check) &&
             IsOlder(verdict::Check::kPlaintextCopy, finding.check);
    });
    ApplyExperiments(experiments, verdict);
    verdict::LimitSurvey(options.profile, verdict);
    verdict.has_recording_gaps = verdict.has_recording_gaps || verdict_.has_recording_gaps;
    if (verdict.kind != verdict::Kind::kHarnessError) return verdict;
    // Only what was kept can fail the harness here.
    if (!LacksNodes()) return Status(Code::kInvalid, verdict.primary.message);
    verdict = verdict_;
    verdict.kind = verdict::Kind::kUndecided;
    verdict.primary.message = "what was kept of a cluster is not judged again";
    return verdict;
  } catch (const Json::exception& error) {
    return Status(Code::kInvalid, folder_ + "/kept.json: " + error.what());
  }
}

}  // namespace atrest::runner
