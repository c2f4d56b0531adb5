#include "harness/conformance/testing/crosscheck/jetstream/backups.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <span>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/conformance/testing/crosscheck/jetstream/deployment.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/drivers/jetstream/driver.h"
#include "harness/drivers/jetstream/logins.h"
#include "harness/nats/json_members.h"
#include "harness/nats/release.h"
#include "reference/base/assign.h"

namespace atrest::crosscheck {
namespace {

constexpr client::Duration kSnapshotWaitMax(10'000 * kTimeoutFactor);

std::string UrlWithLogin(uint16_t port, const std::string& account) {
  const client::Login login = driver::LoginOf(account);
  return "nats://" + (login.user.empty() ? "" : login.user + ":" + login.password + "@") +
         "127.0.0.1:" + std::to_string(port);
}

// Adds the folder of each account's streams within the backup to `folders`.
Status AddAccountFolders(const Printed& printed, std::map<std::string, std::string>& folders) {
  const auto report = ParseJsonMessage(printed.out);
  if (!report.ok()) return {};  // AddRewrite judges that.
  for (const nlohmann::json& stream : client::PartOf(report.value(), "streams")) {
    const std::string name = client::TextOf(stream, "name");
    const std::filesystem::path folder = client::TextOf(stream, "folder");
    if (!folder.empty()) folders[name.substr(0, name.find('/'))] = folder.parent_path();
  }
  return {};
}

bool HasOnlyWarningsOfRepeats(const nlohmann::json& report) {
  std::vector<std::string> warnings;
  for (const nlohmann::json& stream : client::PartOf(report, "streams")) {
    for (const nlohmann::json& warning : client::PartOf(stream, "to_check"))
      warnings.push_back(JsonText(warning));
  }
  return client::PartOf(client::PartOf(report, "source"), "to_check").empty() &&
         !warnings.empty() && std::ranges::all_of(warnings, [](const std::string& warning) {
           return warning.contains("again from its beginning");
         });
}

// Adds what `restore` has reported about the streams of `account` to the report of `backup`.
Status AddRestore(const Printed& printed, const std::string& account, Rewritten& report) {
  const auto json = ParseJsonMessage(printed.out);
  if (!json.ok()) return {Code::kCorrupt, "restore printed no report: " + printed.err};
  std::string reasons =
      JsonText(client::PartOf(client::PartOf(json.value(), "source"), "to_check"));
  bool has_expired = false;
  bool has_other_warning = !nats::FlagOf(client::PartOf(json.value(), "source"), "complete");
  for (const nlohmann::json& stream : client::PartOf(json.value(), "streams")) {
    // Expired messages have one warning, which excuses no other difference.
    const bool expires = client::NumberOf(stream, "expired") > 0;
    has_expired = has_expired || expires;
    if (client::PartOf(stream, "to_check").size() == (expires ? 1 : 0)) continue;
    has_other_warning = true;
    const std::string name = account + "/" + client::TextOf(stream, "name");
    report.named_streams.insert(name);
    reasons += " " + name + JsonText(client::PartOf(stream, "to_check"));
  }
  if (has_expired && !has_other_warning && printed.exit_code == 1) return {};
  if (printed.exit_code != 0) {
    report.warns_only_of_repeats = (report.exit_code == 0 || report.warns_only_of_repeats) &&
                                   printed.exit_code == 1 && HasOnlyWarningsOfRepeats(json.value());
  }
  AddAnswer({printed.exit_code, "restore: " + reasons}, report);
  return {};
}

// Does what `nats stream backup` does.
Status SaveSnapshot(client::Connection& connection, const std::string& stream,
                    const std::string& folder) {
  ATREST_ASSIGN(const auto chunks, connection.Listen());
  ATREST_ASSIGN(const client::Answered answer,
                client::AskApi(connection, "STREAM.SNAPSHOT." + stream,
                               {{"deliver_subject", chunks->subject()}}));
  if (!answer.ok()) return answer.refusal("a snapshot of " + stream);
  std::filesystem::create_directories(folder);
  const nlohmann::json description = {{"config", client::PartOf(answer.body, "config")},
                                      {"state", client::PartOf(answer.body, "state")}};
  std::ofstream(folder + "/backup.json") << JsonText(description);
  std::ofstream archive(folder + "/stream.tar.s2", std::ios::binary);
  for (;;) {  // The stream is finite, and each wait is bounded.
    ATREST_ASSIGN(const client::Received chunk, chunks->Require(kSnapshotWaitMax));
    if (chunk.payload.empty()) break;
    archive << chunk.payload;
    if (!chunk.reply.empty()) ATREST_TRY(connection.Send(chunk.reply, "", {}, {}));
  }
  return archive.flush() ? Status() : Status(Code::kIo, "cannot write to " + folder);
}

}  // namespace

Setup PlanRestore(const Setup& source, const Trial& trial, const Servers& servers) {
  const size_t last = trial.LastRelease();
  const Servers::Release& release =
      servers.releases[last + trial.seed % (servers.releases.size() - last)];
  Setup target = source;
  target.target = driver::WithProgram(servers.jetstream, release.program);
  target.settings.previous_key = target.settings.previous_key_spelling = {};
  target.nodes = release.numbers() < nats::Release(2, 10, 0) ? 0 : 3;
  return target;
}

Result<Disagreements> CheckBackupAndRestore(const Truth& truth, Words backup, const Setup& target,
                                            const ToolCall& call, const std::string& scratch,
                                            UseCounts& counts) {
  std::filesystem::create_directories(scratch);
  const std::string out = scratch + "/backup";
  backup.insert(backup.end(), {"--json", "--out", out});
  Rewritten report;
  report.is_for_other_server = target.nodes != 0;
  std::map<std::string, std::string> folders;
  ATREST_TRY(call(backup, [&](const Printed& printed) {
    ATREST_TRY(AddRewrite(printed, report));
    return AddAccountFolders(printed, folders);
  }));
  // A backup keeps every message of an intact store.
  if (truth.is_damaged) ATREST_TRY(AddSavedMessages(out + ".lost+found", {}, call, report));
  report.is_written = !folders.empty();
  if (!report.is_written) return JudgeRewrite(truth, report, {});
  ATREST_ASSIGN(const auto servers, StartedOn(target, scratch + "/target"));
  for (const auto& folder : folders) {
    const Words restore = {"restore",    out + "/" + folder.second,
                           "--to",       UrlWithLogin(servers->port(), folder.first),
                           "--replicas", target.nodes == 0 ? "1" : "3",
                           "--json"};
    ATREST_TRY(call(restore, [&](const Printed& printed) {
      return AddRestore(printed, folder.first, report);
    }));
  }
  ATREST_ASSIGN(Served first, servers->Read(target.settings));
  // The replicas differ, and so does each release's description. The rules are still compared.
  for (auto& [name, stream] : first.streams) stream.config.clear();
  ATREST_ASSIGN(const Starts output, RestartTwice(*servers, target, std::move(first)));
  return JudgeRewrite(truth, report, output, &counts);
}

Status RestoreTo(JetstreamDeployment& server, const scenario::Settings& settings, Words restore,
                 const ToolCall& call) {
  const std::string account = driver::JetstreamAccountsOf(settings).front();
  restore.insert(restore.end(), {"--decrypt", "--to", UrlWithLogin(server.port(), account)});
  return call(restore, [](const Printed&) { return Status(); });
}

Result<Served> RestoreAndRead(Words restore, const Setup& target, const std::string& directory,
                              const ToolCall& call) {
  ATREST_ASSIGN(const auto server, StartedOn(target, directory));
  ATREST_TRY(RestoreTo(*server, target.settings, std::move(restore), call));
  return server->Read(target.settings);
}

Result<Disagreements> CheckExportOfServerBackup(const Truth& truth, const Setup& setup,
                                                const std::string& store, const ToolCall& call) {
  if (truth.source.first.streams.empty()) return Disagreements();
  ATREST_ASSIGN(const auto servers, StartedOn(setup, store));
  Truth own{.is_damaged = truth.is_damaged};
  ATREST_ASSIGN(own.before, servers->Read(setup.settings));
  const std::string out = store + "-backup/";
  for (const auto& [name, stream] : own.before.streams) {
    const size_t slash = name.find('/');
    ATREST_ASSIGN(const auto connection,
                  client::Connection::OpenLocal({servers->port()}, kSnapshotWaitMax,
                                                driver::LoginOf(name.substr(0, slash))));
    ATREST_TRY(SaveSnapshot(*connection, name.substr(slash + 1), out + name));
  }
  ATREST_ASSIGN(own.source.first, servers->Read(setup.settings));
  // It is not known what the backup of a stream holds that changed meanwhile, or that counts
  // messages which the server cannot read.
  Changes unclear = ChangesBetween(own.before, own.source.first);
  for (const auto& [name, stream] : own.before.streams) {
    if (stream.undelivered > 0) unclear.push_back({Change::Kind::kUnclear, name});
  }
  for (const Change& change : unclear) {
    std::filesystem::remove_all(out + change.stream);
    own.before.streams.erase(change.stream);
    own.source.first.streams.erase(change.stream);
  }
  if (own.before.streams.empty()) return Disagreements();
  // A backup does not name its account, so each account is exported by itself.
  Exported exported;
  exported.is_release_unknown = true;
  for (const auto& account : std::filesystem::directory_iterator(out)) {
    if (std::filesystem::is_empty(account)) continue;
    const size_t first = exported.lines.size();
    ATREST_TRY(call({"export", account.path()},
                    [&](const Printed& printed) { return AddExport(printed, exported); }));
    for (Exported::Line& line : std::span(exported.lines).subspan(first))
      line.stream = account.path().filename().string() + line.stream.substr(line.stream.find('/'));
  }
  own.returned_earlier = truth.Returned();
  // A server may fail to back up a damaged stream. The export must then say that it is incomplete.
  if (own.is_damaged && exported.exit_code != 0) own.before.streams.clear();
  own.source.first.read_at_s = NextSecond();
  return JudgeExport(own, exported);
}

}  // namespace atrest::crosscheck
