// The input of backup and restore: one or several JetStream stores or backups, their keys, and the
// choice of streams and messages. It yields whatever rescue would recover from them.
// Errors: a Status or an Ending. Threads: one caller.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/tools/analysis/jetstream/config/account_names.h"
#include "harness/tools/rescue/jetstream/rescue.h"
#include "harness/tools/source/source.h"
#include "harness/tools/tasks/task.h"

namespace atrest::tasks {

struct StreamChoice {
  source::Request source = {};
  std::string account = {};
  std::string resolver = {};  // The configuration or directory that has the names of accounts.
  std::vector<std::string> streams = {};
  std::vector<std::string> configurations = {};  // The files of --stream-config.
  selection::MessageSelection selection = {};
  rescue::Destination destination = rescue::Destination::kStream;
};

// Reads the files of the option --stream-config.
Result<std::vector<rescue::GivenConfiguration>> ReadStreamConfigurations(
    const std::vector<std::string>& paths, const std::optional<analysis::Releases>& releases);

class RecoveredSource {
 public:
  explicit RecoveredSource(StreamChoice choice) : choice_(std::move(choice)) {}

  // Checks the choice without reading the stores. Call this first.
  Status Open();
  // Makes Recover check the chosen streams against the accounts and limits of --config.
  void CheckLimits() {
    request_.is_backed_up = [this](const std::string& stream) { return IsChosen(stream); };
  }
  // Examines the stores. Call this once, before the functions below.
  Ending Recover();
  // The chosen streams that can be recovered, and the report on all chosen streams.
  const std::vector<rescue::RecoveredStream>& streams() const { return streams_; }
  rescue::Report& report() { return report_; }
  // Saves the messages of the chosen streams that no stream can hold beside the others.
  Status SaveSetAside(rescue::LostAndFound& lost) const {
    return rescue_->SaveSetAside(report_, lost);
  }
  const selection::MessageSelection& selection() const { return request_.selection; }
  const stores::Workers& workers() const { return request_.stores.front().workers; }
  const analysis::Question& question() const { return request_.question; }
  // The accounts of the chosen streams, each with its name if that is known.
  std::set<std::string> ShownAccounts() const;

 private:
  Status ChooseStreams();
  bool IsChosen(const std::string& stream) const;
  Status CheckChoice() const;
  void KeepChosenStreams();

  const StreamChoice choice_;
  analysis::AccountNames account_names_;
  std::string account_;  // The chosen account as the stores call it; "" for all.
  std::vector<source::Source> stores_;
  std::vector<std::string> notes_;  // About the stores without streams.
  std::deque<source::ListedStore> listed_;
  rescue::JetstreamRequest request_;
  std::optional<rescue::JetstreamRescue> rescue_;
  std::vector<rescue::RecoveredStream> streams_;
  rescue::Report report_;
};

}  // namespace atrest::tasks
