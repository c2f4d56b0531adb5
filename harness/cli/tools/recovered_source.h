// The input of backup and restore: one or several JetStream stores or backups, their keys, and the
// choice of streams and messages. It yields whatever rescue would recover from them.
// Errors: CommandError. Threads: one caller.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/progress_line.h"
#include "harness/cli/tools/selection_options.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/stores/keys/given_key.h"
#include "harness/tools/analysis/jetstream/config/account_names.h"
#include "harness/tools/rescue/jetstream/rescue.h"

namespace atrest::cli {

struct SourceArguments {
  std::vector<std::string> directories = {};
  std::vector<keys::GivenKey> keys = {};
  std::string account = {};
  std::string resolver = {};
  std::vector<std::string> streams = {};
  std::vector<std::string> configurations = {};
  std::optional<analysis::Releases> releases = {};
  SelectionArguments selection = {};
};

// ARGUMENTS must live until VERB is parsed.
void AddSourceOptions(options::Verb verb, SourceArguments& arguments);

// Reads the files of the option --stream-config.
std::vector<rescue::GivenConfiguration> ReadStreamConfigurations(
    const std::vector<std::string>& paths, const std::optional<analysis::Releases>& releases);

class RecoveredSource {
 public:
  // Checks ARGUMENTS, which are borrowed, without reading the stores.
  explicit RecoveredSource(const SourceArguments& arguments);

  // Examines the stores. Call this once, before the other functions.
  void Recover();
  // The chosen streams that can be recovered, and the report on all chosen streams.
  const std::vector<rescue::RecoveredStream>& streams() const { return streams_; }
  rescue::Report& report() { return report_; }
  const stores::Workers& workers() const { return request_.stores.front().workers; }
  const analysis::Question& question() const { return request_.question; }

 private:
  void ChooseStreams();
  bool IsChosen(const std::string& stream) const;
  void RefuseUnknownChoice() const;
  void KeepChosenStreams();

  const SourceArguments& arguments_;
  std::vector<std::string> directories_;
  analysis::AccountNames account_names_;
  std::string account_;  // The chosen account as the stores call it; "" for all.
  ProgressLine progress_;
  std::deque<stores::jetstream::StoreTree> trees_;
  rescue::JetstreamRequest request_;
  std::optional<rescue::JetstreamRescue> rescue_;
  std::vector<rescue::RecoveredStream> streams_;
  rescue::Report report_;
};

}  // namespace atrest::cli
