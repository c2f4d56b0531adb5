#include "harness/conformance/tasks/run/failure_recorder.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "harness/conformance/execute/condensed_file.h"
#include "harness/conformance/execute/key_mask.h"
#include "harness/conformance/execute/shell_text.h"
#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "harness/conformance/oracles/run/saved_secrets.h"
#include "harness/conformance/report/reproduction/inquiry.h"
#include "harness/conformance/report/reproduction/server_commands.h"
#include "harness/conformance/tasks/run/failure_text.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/own_cipher.h"
#include "reference/env/folders.h"

namespace atrest::runner {
namespace {

using verdict::Oracle;

constexpr char kCopyRoot[] = "/store";
constexpr char kFirstStoreFolder[] = "start-store";

Status CopyStoreOf(driver::Driver& driver, env::FileSystem& files, const std::string& to) {
  ATREST_TRY(files.MakeDirectories(to));
  const Status copied = judge::CopyStore(driver.files(), driver.directory(), files, to);
  // There may be no store yet, and a running server removes its temporary files.
  return copied.code() == Code::kNotFound ? Status() : copied;
}

// A driver has made its path absolute, and the user's may be relative or lead through a link.
bool IsSameFolder(const std::string& one, const std::string& other) {
  std::error_code error;
  return one == other || std::filesystem::equivalent(one, other, error);
}

// The payloads that were published only under encryption, cut to what a script can search for.
std::vector<std::string> SecretPayloadsOf(const scenario::Scenario& scenario) {
  constexpr size_t kSearchedMax = 60;
  std::vector<std::string> secrets;
  std::string allowed;
  bool encrypts = false;
  for (const scenario::Step& step : scenario.steps) {
    if (const auto* start = scenario::As<scenario::Start>(step.action)) {
      const scenario::Settings& settings = start->settings;
      encrypts = (settings.key_option || settings.key_variable) &&
                 settings.encrypt.value_or(scenario::IsOfJetstream(scenario));
    } else if (const auto* publish = scenario::As<scenario::Publish>(step.action)) {
      allowed += publish->channel;
      for (const std::string& payload : publish->payloads) {
        if (encrypts) secrets.push_back(payload.substr(0, kSearchedMax));
        if (!encrypts) allowed += payload;
      }
    }
  }
  std::erase_if(secrets, [&](const auto& text) { return allowed.contains(text); });
  return secrets;
}

// The first of `secrets` that is in `bytes`, and is too long to be there by chance.
std::optional<reproduction::Leak> FirstLeak(const std::vector<std::string>& secrets,
                                            std::string_view bytes, const std::string& path) {
  constexpr size_t kSearchedMin = 6;
  for (const std::string& text : secrets) {
    if (text.size() >= kSearchedMin && reproduction::IsPrintableAscii(text) && bytes.contains(text))
      return reproduction::Leak{text, path};
  }
  return std::nullopt;
}

bool IsSilentSinceStart(const reproduction::Transcript& transcript) {
  for (auto step = transcript.rbegin(); step != transcript.rend(); ++step) {
    if (step->has_warned || step->has_ended) return false;
    if (scenario::Is<scenario::Start>(step->action)) break;
  }
  return true;
}

}  // namespace

Status FailureRecorder::Before(size_t index, driver::Driver& driver) {
  // A survey begins with a start unless the server runs.
  const bool is_start = index >= scenario_.steps.size() ||
                        scenario::Is<scenario::Start>(scenario_.steps[index].action);
  if (!needs_copy_ || is_interrupt_armed_ || !running_.empty() || !is_start) return {};
  needs_copy_ = false;
  return CopyStoreOf(driver, copies_[transcript_.size()], kCopyRoot);
}

Status FailureRecorder::After(size_t index, const scenario::Step& step,
                              const std::vector<verdict::Observation>& seen,
                              driver::Driver& driver) {
  scenario::Action action = step.action;
  auto* start = std::get_if<scenario::Start>(&action);
  if (start != nullptr && start->settings.cipher)
    start->settings.cipher =
        scenario::WithOwnCipherNames(*start->settings.cipher, driver.Info().ciphers);
  transcript_.push_back(reproduction::ExchangeOf(action, seen));
  KeyMask mask(scenario_.keys, /*hides_short_keys=*/false);
  mask.Observe(seen);
  for (std::string& line : transcript_.back().answer) mask.Hide(line);
  // Findings number the steps of a survey from where the scenario has ended.
  const bool is_own = index < scenario_.steps.size();
  indices_.push_back(is_own || indices_.empty() ? index : indices_.back() + 1);
  if (is_own) {
    own_steps_ = transcript_.size();
    output_ += seen.front().output;
  }
  if (!reproduction::IsScriptable(step.action, launcher_)) needs_copy_ = true;
  if (scenario::Is<scenario::Interrupt>(step.action)) is_interrupt_armed_ = true;
  for (const verdict::Observation& one : seen) {
    const auto* started = std::get_if<verdict::Started>(&one.outcome);
    if (started == nullptr && !scenario::Is<scenario::Stop, scenario::Kill>(step.action)) continue;
    is_interrupt_armed_ = false;
    const bool is_for_all = one.node.empty() && scenario_.cluster;
    for (const std::string& node : is_for_all ? reproduction::NodeNamesOf(scenario_.cluster)
                                              : std::vector<std::string>{one.node}) {
      running_.erase(node);
      if (started != nullptr && started->ok) running_.insert(node);
    }
  }
  return {};
}

// Such a finding has not ended the scenario, or comes from the steps after it. Returns whether the
// transcript now ends with the request that shows it.
bool FailureRecorder::EndAtHeldFinding(const verdict::Finding& finding,
                                       reproduction::Transcript& transcript) const {
  const auto position =
      static_cast<size_t>(std::ranges::find(indices_, finding.step) - indices_.begin());
  if (finding.oracle != Oracle::kModel || position == indices_.size()) return false;
  if (finding.place == oracle::kReportedState)
    return reproduction::EndWithInquiry(position, finding.impacts.front(), finding.symptom,
                                        transcript);
  if (position < own_steps_) return false;
  transcript.resize(position + 1);
  transcript.back().shows_failure = true;
  return true;
}

// A script compares sequences, subjects, payloads and error codes, but no files and no wording.
bool FailureRecorder::ShowsInAnswer(const verdict::Finding& finding, size_t step) const {
  if (finding.step >= scenario_.steps.size() || finding.place == oracle::kReportedState)
    return false;
  const scenario::Step& failed = scenario_.steps[step];
  if (finding.oracle == Oracle::kNone) return true;  // The server has crashed or hangs.
  if (finding.oracle == Oracle::kDisk || finding.oracle == Oracle::kReference ||
      scenario::Is<scenario::Inspect>(failed.action))
    return false;
  return std::ranges::none_of(scenario_.expectations, [&](const scenario::Expectation& wanted) {
    return wanted.step == failed.label &&
           (wanted.errors || wanted.warnings || wanted.refusal || wanted.exit_code ||
            wanted.redelivered || !wanted.answer.value_or("").empty());
  });
}

// A saved store would hold its plaintext whichever server is tried, so it is not searched.
std::optional<reproduction::Leak> FailureRecorder::LeakOf(const verdict::Finding& finding,
                                                          bool is_from_empty,
                                                          driver::Driver& driver) const {
  constexpr uint64_t kSearchedFileMax = uint64_t{64} << 20;
  std::vector<std::string> secrets = SecretPayloadsOf(scenario_);
  for (const auto& [name, key] : scenario_.keys) secrets.push_back(key);
  if (finding.requirement == "H-secret-in-log") return FirstLeak(secrets, output_, "");
  const bool is_about_names = finding.requirement == "H-js-names";
  for (const scenario::Step& step : scenario_.steps) {
    const auto* publish = scenario::As<scenario::Publish>(step.action);
    if (is_about_names && publish != nullptr) secrets.push_back(publish->channel);
  }
  const auto paths = env::ListFiles(driver.files(), driver.directory());
  if (!is_from_empty || !paths.ok()) return std::nullopt;
  for (const std::string& path : paths.value()) {
    const bool is_meant =
        finding.file.empty() ? verdict::IsReadablePayload(finding) : finding.file.contains(path);
    if (!is_meant) continue;
    const auto bytes =
        judge::ReadCondensed(driver.files(), driver.directory() + "/" + path, kSearchedFileMax);
    if (!bytes.ok()) continue;
    auto leak = FirstLeak(secrets, bytes.value(), is_about_names ? "store/" + path : "store");
    if (leak) return leak;
  }
  return std::nullopt;
}

Status FailureRecorder::Save(const verdict::Verdict& verdict, size_t step, driver::Driver& driver,
                             env::FileSystem& files, const std::string& folder) {
  const std::vector<policy::Failure> blamed = BlamedFailures(verdict);
  if (blamed.empty() || transcript_.empty()) return {};
  const verdict::Finding& finding = blamed.front().finding();
  reproduction::Failure failure{
      .keys = scenario_.keys, .cluster = scenario_.cluster, .transcript = transcript_};
  const bool is_held = EndAtHeldFinding(finding, failure.transcript);
  if (!is_held) failure.transcript.resize(own_steps_);
  const bool shows = !is_held && blamed.front().is_primary() && ShowsInAnswer(finding, step);
  if (shows) {
    while (failure.transcript.size() > 1 && indices_[failure.transcript.size() - 1] > step)
      failure.transcript.pop_back();
    failure.transcript.back().shows_failure = true;
    failure.asks_for_start =
        reproduction::IsStartInQuestion(scenario_, scenario_.steps[step].label);
    failure.is_silent =
        (finding.oracle == Oracle::kIdeal || finding.oracle == Oracle::kTampering) &&
        !scenario_.cluster && IsSilentSinceStart(failure.transcript);
  }
  ATREST_TRY(files.RemoveAll(folder + "/" + kFirstStoreFolder));
  const SavedSecrets secrets(launcher_.secrets, scenario_);
  auto copy = copies_.lower_bound(failure.transcript.size());
  if (copy != copies_.begin()) {
    failure.first_step = (--copy)->first;
    failure.first_store = kFirstStoreFolder;
    ATREST_TRY(judge::CopyStore(copy->second, kCopyRoot, files, folder + "/" + kFirstStoreFolder));
    ATREST_TRY(secrets.HideInStore(files, folder + "/" + kFirstStoreFolder));
  }
  // Several oracles may report the same leak, and not all of them name the file.
  for (const policy::Failure& each : blamed) {
    if (!shows && !is_held && !failure.leak && each.finding().requirement == finding.requirement)
      failure.leak = LeakOf(each.finding(), failure.first_store.empty(), driver);
  }
  if (const std::string store = folder + "/store"; !IsSameFolder(driver.directory(), store)) {
    ATREST_TRY(files.RemoveAll(store));
    ATREST_TRY(CopyStoreOf(driver, files, store));
    ATREST_TRY(secrets.HideInStore(files, store));
  }
  failure.release = ReleaseOf(driver.Info());
  DescribeFailure(verdict, suite_.requirements(), failure);
  return reproduction::WriteFailure(failure, launcher_, files, folder);
}

}  // namespace atrest::runner
