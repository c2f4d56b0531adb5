#include "harness/cli/tools/recovered_source.h"

#include <algorithm>
#include <set>

#include "harness/base/input_file.h"
#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/tools/analysis_options.h"
#include "harness/cli/tools/place.h"
#include "harness/cli/tools/source_options.h"
#include "harness/cli/tools/store_access.h"
#include "harness/tools/common/folder.h"
#include "harness/tools/common/opener.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

void RequireJetstreamSource(const std::string& directory) {
  stores::archive::SourceFileSystem files;
  const auto folder = ValueOr(diagnosis::Recognise(files, directory));
  if (folder.format != nullptr || stores::IsJetStreamStoreDir(directory)) {
    const StoreAccess access(directory);
    access.RefuseLinks();
    access.RefuseUnreadableFiles();
  }
  if (folder.kind == diagnosis::FolderKind::kJetStreamStore) return;
  if (folder.format == nullptr)
    throw CommandError{ExitCode::kUsage, diagnosis::WhatIs(directory, folder)};
  throw CommandError{ExitCode::kUsage,
                     directory + " is " + folder.format->description +
                         ", and this command is for JetStream; `atrest move` migrates a NATS "
                         "Streaming store to a JetStream server"};
}

// STREAM is ACCOUNT/STREAM, and WANTED may lack the account.
bool IsCalled(const std::string& stream, const std::string& wanted) {
  return stream == wanted || stream.ends_with("/" + wanted);
}

std::string SomeNames(const std::set<std::string>& names) {
  constexpr size_t kNamesShownMax = 20;
  std::vector<std::string> shown(names.begin(), names.end());
  shown.resize(std::min(shown.size(), kNamesShownMax));
  return Join(shown) + (shown.size() < names.size() ? " and more" : "");
}

}  // namespace

void AddSourceOptions(options::Verb verb, SourceArguments& arguments) {
  verb.Take("directory", arguments.directories,
            "A JetStream store (the server's store_dir), a .tar or .tar.gz that contains one, or a "
            "backup. If you have several copies, such as the nodes of a cluster, list them all, "
            "beginning with the most reliable one")
      .Required();
  AddKeyOptions(verb, arguments.keys);
  verb.Take("--account", arguments.account,
            "Use only the source's streams that belong to this account");
  verb.Take("--stream", arguments.streams,
            "Use only this stream ([ACCOUNT/]STREAM). May be repeated")
      .OneEach();
  AddSelectionOptions(verb, arguments.selection);
  verb.Take("--stream-config", arguments.configurations,
            "Replace a lost stream configuration with the one in this file, as `atrest rescue` "
            "does. May be repeated")
      .OneEach();
  AddServerVersionOption(verb, arguments.releases);
  AddArchiveOptions(verb);
}

std::vector<rescue::GivenConfiguration> ReadStreamConfigurations(
    const std::vector<std::string>& paths, const std::optional<analysis::Releases>& releases) {
  constexpr uint64_t kConfigurationMax = 16u << 20;
  std::vector<rescue::GivenConfiguration> configurations;
  // Later releases are stricter. Unless the user names one, only the analysis of the new store
  // applies their rules.
  const int minor = releases ? releases->last.minor : 10;
  for (const std::string& path : paths) {
    const Bytes text = ValueOr(input::ReadFile(path, kConfigurationMax));
    configurations.push_back(
        ValueOr(rescue::ReadConfiguration("--stream-config " + path, AsText(text), minor)));
  }
  return configurations;
}

RecoveredSource::RecoveredSource(const SourceArguments& arguments)
    : arguments_(arguments), directories_(arguments.directories) {
  request_.selection = SelectionToWrite(arguments.selection);
  for (const std::string& stream : arguments.streams) {
    const bool needs_account = !arguments.account.empty() && stream.find('/') == std::string::npos;
    request_.selection.streams.push_back(needs_account ? arguments.account + "/" + stream : stream);
  }
  for (std::string& directory : directories_) {
    ResolveSource(directory);
    RequireJetstreamSource(directory);
  }
  request_.question = QuestionAbout(directories_.front(), arguments.keys, arguments.releases);
  request_.for_single_server = true;
  request_.has_earlier_key = arguments.keys.size() > 1;
  request_.names = arguments.directories;
  request_.configurations = ReadStreamConfigurations(arguments.configurations, arguments.releases);
}

void RecoveredSource::Recover() {
  const stores::NamedKeys keys = exporting::AllReadings(arguments_.keys);
  for (const std::string& directory : directories_) {
    stores::jetstream::StoreTree& tree = trees_.emplace_back(directory);
    request_.stores.push_back(
        {tree, ValueOr(tree.List()), PlaceOf(directory), keys, AllProcessors(progress_)});
  }
  auto report = rescue_.emplace(request_).Plan(streams_);
  const bool is_usage = report.status().code() == Code::kUnsupported;
  report_ = ValueOr(std::move(report), is_usage ? ExitCode::kUsage : ExitCode::kHarnessFailed);
  for (const std::string& directory : directories_) {
    for (const std::string& link : StoreAccess(directory).SkippedLinks(false))
      report_.to_check.push_back(link + ".");
  }
  RefuseUnknownChoice();
  KeepChosenStreams();
}

// STREAM is ACCOUNT/STREAM.
bool RecoveredSource::IsChosen(const std::string& stream) const {
  const std::vector<std::string>& wanted = request_.selection.streams;
  const auto names_it = [&](const std::string& name) { return IsCalled(stream, name); };
  return (wanted.empty() || std::ranges::any_of(wanted, names_it)) &&
         (arguments_.account.empty() || stream.starts_with(arguments_.account + "/"));
}

void RecoveredSource::RefuseUnknownChoice() const {
  std::set<std::string> streams;
  std::set<std::string> accounts;
  for (const rescue::Rescued& stream : report_.streams) {
    streams.insert(stream.name);
    accounts.insert(stream.name.substr(0, stream.name.rfind('/')));
  }
  if (!arguments_.account.empty() && !accounts.contains(arguments_.account)) {
    throw CommandError{ExitCode::kUsage, "the source has no account " + arguments_.account +
                                             "; it has " + SomeNames(accounts) +
                                             ". On a server, the login decides the account"};
  }
  for (const std::string& wanted : request_.selection.streams) {
    if (std::ranges::any_of(
            streams, [&](const std::string& it) { return IsChosen(it) && IsCalled(it, wanted); }))
      continue;
    throw CommandError{ExitCode::kUsage,
                       "the source has no stream " + wanted + "; it has " + SomeNames(streams)};
  }
}

void RecoveredSource::KeepChosenStreams() {
  std::erase_if(streams_, [&](const rescue::RecoveredStream& it) { return !IsChosen(it.shown()); });
  const uint64_t others =
      std::erase_if(report_.streams, [&](const rescue::Rescued& it) { return !IsChosen(it.name); });
  std::erase_if(report_.judgement.carried_over, [&](const analysis::Finding& finding) {
    return !finding.stream.empty() && !finding.folder.empty() &&
           finding.folder.find("_js_/") == std::string::npos && !IsChosen(finding.stream);
  });
  if (others == 0) return;
  report_.notes.push_back("The source has " + Counted(others, "other stream") +
                          ", which --account or --stream left out.");
}

}  // namespace atrest::cli
