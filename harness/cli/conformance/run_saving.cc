#include "harness/cli/conformance/run_saving.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/process/child_process.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

// It is empty for anything but a readable file.
std::string HashOfFile(const std::string& path) {
  constexpr uint64_t kProgramMax = uint64_t{1} << 30;
  env::PosixFileSystem files;
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return "";
  const auto bytes = env::ReadWhole(files, path, kProgramMax);
  return bytes.ok() ? suite::HashOf(AsText(bytes.value())) : "";
}

// A word of a command stands for the file that it names, if there is one.
std::string FingerprintOfWord(std::string word) {
  std::erase_if(word, [](char c) { return c == '\'' || c == '"'; });
  std::string hash = HashOfFile(word);
  if (hash.empty() && !word.empty()) hash = HashOfFile(driver::FileOf(word));
  return hash.empty() ? word : hash;
}

std::string FingerprintOfSuite(const suite::Suite& suite,
                               const std::vector<scenario::Scenario>& scenarios) {
  std::set<std::string> hashes;
  for (const char* name : {"requirements", "scorecard", "defects", "disputes", "gate"})
    hashes.insert(HashOfFile(suite.root() + "/scenarios/" + name + ".json"));
  for (const scenario::Scenario& each : scenarios) {
    const auto text = suite.TextOf(suite::LineageOf(each.id).back());
    hashes.insert(suite::HashOf(text.ok() ? text.value() : scenario::PrintScenario(each)));
  }
  return suite::HashOf(Join(hashes));
}

std::string SettingsOf(const runner::RunOptions& options) {
  std::string text = std::to_string(options.seed) + " " + std::to_string(options.attempts) +
                     (options.strict ? " strict" : "");
  for (const auto& [name, value] : options.configuration)
    text.append(", ").append(name).append(": ").append(value);
  return text;
}

}  // namespace

void AddSavingOptions(options::Verb verb, SavingArguments& arguments) {
  verb.Take("--shard", arguments.shard,
            "Split the run into N shards and run only shard I, counting from 0. Save each with "
            "--results or --keep, and join them with `atrest judge`");
  verb.Take("--results", arguments.results,
            "Save the results in FILE, without the stores. `atrest judge` can join such files, and "
            "update a list of known defects from them");
}

std::string FingerprintOfBuild(const Target& target) {
  std::vector<std::string> words = {target.older_server, target.fault, target.store};
  if (target.program) {
    words.push_back(target.program->program);
    if (driver::IsTargetFile(target.name)) words.push_back(target.name);
  } else if (!target.adapter.empty()) {
    std::istringstream command(target.adapter);
    for (std::string word; command >> word;) words.push_back(word);
  } else if (target.is_in_process) {
    words.insert(words.end(), {target.name, "/proc/self/exe"});
  }
  std::ranges::transform(words, words.begin(), FingerprintOfWord);
  return suite::HashOf(Join(words));
}

void SaveResults(const std::string& keep, const verdict::RunSummary& summary) {
  env::PosixFileSystem files;
  if (keep.empty() || summary.interrupted != 0) return;
  const auto head = ValueOr(runner::ReadHead(files, keep), ExitCode::kHarnessFailed);
  const std::string text = runner::PrintResults(runner::ResultsOfWholeRun(head, summary));
  Must(env::ReplaceWhole(files, runner::ResultsIn(keep), AsBytes(text)), ExitCode::kHarnessFailed);
}

RunSaving::RunSaving(const SavingArguments& arguments)
    : is_shard_(!arguments.shard.empty()),
      results_{.shard = is_shard_ ? ValueOr(suite::Shard::Parse(arguments.shard)) : suite::Shard()},
      file_(arguments.results),
      location_(arguments.results) {}

void RunSaving::TakePart(const suite::Suite& suite, const driver::TargetInfo& target, size_t depth,
                         std::vector<scenario::Scenario>& scenarios, runner::RunOptions& options) {
  keep_ = options.keep;
  if (location_.empty()) location_ = keep_;
  options.keeps_surveys = options.keeps_surveys || !location_.empty();
  results_.head = runner::HeadOf(options, target);
  const suite::Shard& shard = results_.shard;
  const std::vector<uint64_t> shards =
      is_shard_ ? suite::DivideAmongShards(scenarios, target.capabilities, depth, shard.count)
                : std::vector<uint64_t>(scenarios.size());
  if (is_shard_) {
    results_.identity["suite"] = FingerprintOfSuite(suite, scenarios);
    results_.identity["options"] = SettingsOf(options);
    options.configuration["shard"] =
        std::to_string(shard.index) + "/" + std::to_string(shard.count);
  }
  std::vector<scenario::Scenario> own;
  for (size_t i = 0; i < scenarios.size(); ++i) {
    results_.pieces.push_back({scenarios[i].id, shards[i], scenarios[i].requirements,
                               !scenario::IsForKindOfServer(scenarios[i], target.capabilities)});
    if (shards[i] == shard.index) own.push_back(std::move(scenarios[i]));
  }
  scenarios = std::move(own);
}

void RunSaving::Save(verdict::RunSummary& summary, size_t own_notices) {
  if (location_.empty()) return;
  results_.summary = summary;
  std::vector<std::string>& notices = results_.summary.notices;
  results_.list_notices.assign(notices.begin() + static_cast<std::ptrdiff_t>(own_notices),
                               notices.end());
  notices.resize(own_notices);
  const std::string text = runner::PrintResults(results_);
  try {
    file_.Finish(text);
    env::PosixFileSystem files;
    if (!keep_.empty()) Must(env::ReplaceWhole(files, runner::ResultsIn(keep_), AsBytes(text)));
  } catch (const CommandError& error) {
    if (summary.late_error.empty()) summary.late_error = error.message;
  }
}

}  // namespace atrest::cli
