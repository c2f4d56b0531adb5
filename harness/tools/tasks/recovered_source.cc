#include "harness/tools/tasks/recovered_source.h"

#include <algorithm>
#include <set>

#include "harness/base/input_file.h"
#include "harness/base/text.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/tasks/new_store.h"
#include "harness/tools/tasks/store_in_use.h"
#include "reference/base/assign.h"

namespace atrest::tasks {
namespace {

Status CheckIsOfJetStream(const source::Source& store) {
  ATREST_TRY(CheckIsReadableIfStore(store));
  if (store.kind == source::Kind::kJetStream) return Status();
  if (store.folder.format == nullptr && !store.rows) return store.Refusal();
  const std::string what =
      store.rows ? store.rows->tables().description : store.folder.format->description;
  return {Code::kInvalid, store.name + " is " + what +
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

Result<std::vector<rescue::GivenConfiguration>> ReadStreamConfigurations(
    const std::vector<std::string>& paths, const std::optional<analysis::Releases>& releases) {
  constexpr uint64_t kConfigurationMax = 16u << 20;
  std::vector<rescue::GivenConfiguration> configurations;
  // Later releases are stricter. Unless the user names one, only the analysis of the new store
  // applies their rules.
  const int minor = releases ? releases->last.minor : 10;
  for (const std::string& path : paths) {
    ATREST_ASSIGN(const Bytes text, input::ReadFile(path, kConfigurationMax));
    ATREST_ASSIGN(auto read,
                  rescue::ReadConfiguration("--stream-config " + path, AsText(text), minor));
    configurations.push_back(std::move(read));
  }
  return configurations;
}

Status RecoveredSource::Open() {
  const source::Request& given = choice_.source;
  request_.selection = choice_.selection;
  ATREST_ASSIGN(auto sources, source::Open(given, source::Reach::kStores));
  stores_ = std::move(sources.named);
  notes_ = TakeOutEmptyStores(stores_);
  for (const source::Source& store : stores_) ATREST_TRY(CheckIsOfJetStream(store));
  request_.question = QuestionAbout(stores_.front(), given);
  request_.for_single_server = true;
  request_.older = given.older;
  request_.destination = choice_.destination;
  request_.has_earlier_key = given.has_earlier_key();
  for (const source::Source& store : stores_) request_.names.push_back(store.name);
  ATREST_ASSIGN(request_.configurations,
                ReadStreamConfigurations(choice_.configurations, given.releases));
  return Status();
}

Ending RecoveredSource::Recover() {
  for (const source::Source& store : stores_) {
    ATREST_TRY(listed_.emplace_back(store, choice_.source, false).List());
    request_.stores.push_back(std::move(listed_.back().store()));
  }
  ATREST_TRY(ChooseStreams());
  auto report = rescue_.emplace(request_).Plan(streams_);
  if (report.status().code() == Code::kUnsupported) return report.status();
  if (!report.ok()) return Failed(report.status().message());
  report_ = std::move(report).value();
  report_.notes.insert(report_.notes.end(), notes_.begin(), notes_.end());
  for (const source::Source& store : stores_)
    ATREST_TRY(AddSkippedLinks(store.name, report_.to_check));
  ATREST_TRY(CheckChoice());
  KeepChosenStreams();
  NoteUseOfSource(choice_.source, report_);
  return {};
}

std::set<std::string> RecoveredSource::ShownAccounts() const {
  std::set<std::string> accounts;
  for (const rescue::RecoveredStream& stream : streams_)
    accounts.insert(analysis::AccountText(account_names_, stream.account));
  return accounts;
}

Status RecoveredSource::ChooseStreams() {
  ATREST_ASSIGN(account_names_, analysis::NamesOfAccounts(request_.stores, choice_.resolver));
  ATREST_ASSIGN(account_, analysis::KeyOfAccount(account_names_, choice_.account));
  for (const std::string& stream : choice_.streams) {
    const size_t slash = stream.rfind('/');
    const std::string given = slash == std::string::npos ? account_ : stream.substr(0, slash);
    ATREST_ASSIGN(const std::string account, analysis::KeyOfAccount(account_names_, given));
    request_.selection.streams.push_back(
        account.empty() ? stream : account + "/" + stream.substr(slash + 1));
  }
  return Status();
}

// STREAM is ACCOUNT/STREAM.
bool RecoveredSource::IsChosen(const std::string& stream) const {
  const std::vector<std::string>& wanted = request_.selection.streams;
  const auto names_it = [&](const std::string& name) { return IsCalled(stream, name); };
  return (wanted.empty() || std::ranges::any_of(wanted, names_it)) &&
         (account_.empty() || stream.starts_with(account_ + "/"));
}

Status RecoveredSource::CheckChoice() const {
  std::set<std::string> streams;
  std::set<std::string> accounts;
  for (const rescue::Rescued& stream : report_.streams) {
    streams.insert(stream.name);
    const std::string account = stream.name.substr(0, stream.name.rfind('/'));
    accounts.insert(analysis::AccountText(account_names_, account));
  }
  if (!account_.empty() && !accounts.contains(analysis::AccountText(account_names_, account_))) {
    return Status(Code::kInvalid, "the source has no account " + choice_.account + "; it has " +
                                      SomeNames(accounts) +
                                      ". On a server, the login decides the account");
  }
  for (const std::string& wanted : request_.selection.streams) {
    if (std::ranges::any_of(
            streams, [&](const std::string& it) { return IsChosen(it) && IsCalled(it, wanted); }))
      continue;
    return Status(Code::kInvalid,
                  "the source has no stream " + wanted + "; it has " + SomeNames(streams));
  }
  return Status();
}

void RecoveredSource::KeepChosenStreams() {
  std::erase_if(streams_, [&](const rescue::RecoveredStream& it) { return !IsChosen(it.shown()); });
  std::erase_if(report_.deleted_streams, [&](const auto& it) { return !IsChosen(it.first); });
  std::erase_if(report_.merge.streams, [&](const auto& it) { return !IsChosen(it.stream); });
  const uint64_t others =
      std::erase_if(report_.streams, [&](const rescue::Rescued& it) { return !IsChosen(it.name); });
  std::erase_if(report_.judgement.carried_over, [&](const analysis::Finding& finding) {
    return !finding.stream.empty() && !finding.folder.empty() &&
           !finding.folder.contains("_js_/") && !IsChosen(finding.stream);
  });
  if (others == 0) return;
  report_.notes.push_back("The source has " + Counted(others, "other stream") +
                          ", which --account or --stream left out.");
}

}  // namespace atrest::tasks
