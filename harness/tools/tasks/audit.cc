#include "harness/tools/tasks/audit.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

#include "harness/base/shell_word.h"
#include "harness/stores/archive/mounts.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/jetstream/config/server_config.h"
#include "harness/tools/audit/directories.h"
#include "harness/tools/audit/report/formats.h"
#include "harness/tools/audit/sql/audit.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/tasks/audit_stan_advice.h"
#include "harness/tools/tasks/new_store.h"
#include "reference/base/assign.h"

namespace atrest::tasks {
namespace {

using source::Kind;
using source::Source;

constexpr audit::Cause kMissingRaftLog{"raft-log-not-given", audit::ByteClass::kUnknown,
                                       audit::Remedy::kReread,
                                       "A node of a NATS Streaming cluster also keeps messages in "
                                       "its Raft log. Name the Raft directory "
                                       "(-cluster_log_path) of each node as a further source."};

constexpr char kConfiguredKey[] = "key of the configuration";
constexpr char kConfiguredPreviousKey[] = "prev_key of the configuration";

// A server that has no streams yet has only created directories.
bool IsOfJetStream(const Source& store) {
  return store.kind == Kind::kJetStream || stores::IsJetStreamStoreDir(store.name);
}

Status AddConfiguredKeys(const Source& store, const std::vector<std::string>& options,
                         std::vector<keys::GivenKey>& current,
                         std::vector<keys::GivenKey>& retired) {
  if (options.empty()) return Status();
  if (!IsOfJetStream(store)) {
    const forecast::Choice server =
        forecast::ChooseServer(store.name, source::StartedHere(options));
    if (!server.refusal.empty()) return {Code::kInvalid, server.refusal};
    const stores::Secret key(
        AsBytes(server.options.config_key.value_or(server.options.command_line_key)));
    if (!key.empty()) current.push_back({key, kConfiguredKey});
    return Status();
  }
  ATREST_ASSIGN(const analysis::ServerConfig config, analysis::ReadServerConfig(options));
  if (!config.refusal.empty()) return {Code::kInvalid, config.refusal};
  const analysis::EncryptionConfig& it = config.encryption;
  for (const analysis::UnsetVariable& unset : config.unset_variables) {
    if (it.key == unset.placeholder || it.previous_key == unset.placeholder)
      return {Code::kInvalid,
              "the configuration takes a key from $" + unset.name + ", which is not set"};
  }
  if (it.has_key()) current.push_back({stores::Secret(AsBytes(*it.key)), kConfiguredKey});
  if (it.previous_key && !it.previous_key->empty() && it.previous_key != it.key)
    retired.push_back({stores::Secret(AsBytes(*it.previous_key)), kConfiguredPreviousKey});
  return Status();
}

// An archive is audited as a whole, and not only the store in it.
std::vector<std::string> DirectoriesToAudit(const source::Sources& sources,
                                            const source::Request& request) {
  std::vector<std::string> directories = request.raft_logs;
  for (size_t i = 0; i < sources.named.size(); ++i) {
    const Source& named = sources.named[i];
    if (named.kind == Kind::kStanSql) continue;
    const bool is_archive = stores::archive::ArchiveOrPath(named.name) == request.paths[i];
    directories.push_back(is_archive ? request.paths[i] : named.name);
  }
  return directories;
}

Status FillLedger(const Source& first, const std::vector<std::string>& directories,
                  const source::Request& request, audit::Settings settings) {
  settings.crc_polynomial = request.crc_polynomial;
  if (first.kind == Kind::kStanSql) {
    settings.workers = source::RowWorkers(request);
    ATREST_TRY(
        audit::sql::AuditRows(first.name, *first.rows, settings).WithPrefix(first.name + ": "));
  }
  settings.workers = source::FileWorkers(request);
  return audit::AuditDirectories(directories, settings);
}

void EnterMissingRaftLogs(std::vector<Source> nodes, const source::Request& request,
                          audit::Ledger& ledger) {
  stores::archive::SourceFileSystem files;
  for (Source& node : nodes) node.raft_logs.clear();
  std::erase_if(nodes, [&](const Source& node) {
    const auto store =
        OpenMessages(node, {.files = files, .crc_polynomial = request.crc_polynomial});
    return !store.ok() || store.value()->ClusterNodeId().empty();
  });
  std::set<audit::Part> logs;
  for (const auto& [part, account] : ledger.parts()) {
    if (part.kind == audit::Part::Kind::kRaftLog) logs.insert(part);
  }
  if (logs.size() >= nodes.size()) return;
  for (const Source& node : nodes) ledger.EnterUnread({node.name}, node.name, 0, kMissingRaftLog);
}

// The other commands take all keys through the same options.
keys::GivenKey AsKeyOption(keys::GivenKey key, const char* placeholder) {
  constexpr std::string_view kRetired = "--retired-";
  if (key.source.starts_with(kRetired)) key.source.replace(0, kRetired.size(), "--");
  if (!key.source.starts_with("--")) key.source = std::string("--key-file ") + placeholder;
  return key;
}

audit::RewriteCommand RewriteCommandOf(const AuditTask& task, const Source& first,
                                       const audit::Ledger& ledger) {
  constexpr std::string_view kFromFile = "--key-file ";
  std::vector<keys::GivenKey> keys;
  keys.reserve(task.retired_keys.size() + 1);
  for (const keys::GivenKey& key : task.retired_keys)
    keys.push_back(AsKeyOption(key, "OLD_KEY_FILE"));
  std::string file = "KEY_FILE";
  if (!task.source.keys.empty()) {
    const std::string& from =
        keys.emplace_back(AsKeyOption(task.source.keys.front(), "KEY_FILE")).source;
    std::error_code error;
    if (from.starts_with(kFromFile) &&
        std::filesystem::is_regular_file(from.substr(kFromFile.size()), error))
      file = report::ShellWord(from.substr(kFromFile.size()));
  }
  std::string options = "--seal-with " + file;
  if (task.policy.cipher)
    options += std::string(" --cipher ") + stores::NameOf(*task.policy.cipher);
  std::string reading;
  if (task.source.crc_polynomial != stores::Checksum::kIeee)
    reading += " --crc-poly " + std::to_string(task.source.crc_polynomial);
  if (!task.source.schema.empty()) reading += " --schema " + report::ShellWord(task.source.schema);
  return [keys, options, reading, &first, &ledger](const std::string& store, bool needs_rescue) {
    const bool is_sql = first.kind == Kind::kStanSql && store == first.name;
    const std::string path = is_sql && first.is_live() ? "DATA_SOURCE" : store;
    if (auto command =
            StanRewriteCommand(ledger, {store, path, is_sql, needs_rescue, keys, options, reading}))
      return *std::move(command);
    const analysis::Commands commands(path, keys);
    // reseal does not read archives.
    std::error_code error;
    const bool is_archived = !is_sql && !std::filesystem::is_directory(store, error);
    return needs_rescue || is_archived ? commands.Rescue(options + reading)
                                       : commands.Reseal(options + reading);
  };
}

Outcome OutcomeOfAudit(audit::Answer answer) {
  return answer == audit::Answer::kUnknown ? Outcome::kUndecided
                                           : CompleteIf(answer == audit::Answer::kPass);
}

// The page must not replace an input, or become a stray file of the next audit.
Status OpenPage(const AuditTask& task, const std::vector<std::string>& sources,
                std::ofstream& page) {
  if (task.html_file.empty()) return Status();
  for (const std::string& source : sources)
    ATREST_TRY(CheckIsOutside(task.html_file, stores::archive::ArchiveOrPath(source)));
  for (const auto* keys : {&task.source.keys, &task.retired_keys}) {
    for (const keys::GivenKey& key : *keys) {
      std::error_code error;
      if (std::filesystem::equivalent(key.source.substr(key.source.find(' ') + 1), task.html_file,
                                      error))
        return {Code::kInvalid, "--html names a key file, which must not be overwritten"};
    }
  }
  page.open(task.html_file, std::ios::binary);
  return page ? Status() : Status(Code::kInvalid, "cannot write " + task.html_file);
}

// Whether FINDING leaves room for bytes in a JetStream block that the analysis has not decoded.
bool MayHideBytes(const analysis::Finding& finding) {
  if (Has(finding, analysis::kAsksForInput) || Has(finding, analysis::kUselessKey)) return false;
  return finding.effect != analysis::Effect::kHarmless || finding.file.ends_with(".blk");
}

bool HasAlikeMessages(const Source& store, const source::Analyzed& found) {
  if (store.kind == Kind::kStanSql || AnyHas(found.analysis.findings, analysis::kDamage))
    return false;
  if (!found.diagnosis) return std::ranges::none_of(found.analysis.findings, MayHideBytes);
  const diagnosis::StoreSummary& it = found.diagnosis->summary;
  const diagnosis::KeyFinding* best = BestOf(found.diagnosis->keys);
  const uint64_t opened = std::max(it.opened(), best == nullptr ? 0 : best->best_opens());
  return !found.diagnosis->is_damaged() && (it.sealed() == 0 || it.in_clear() == 0) &&
         (opened == 0 || opened == it.sealed());
}

}  // namespace

Ending Audit(AuditTask task, const Console& console) {
  const source::Request& request = task.source;
  ATREST_ASSIGN(const source::Sources sources, Open(request, source::Reach::kNodes));
  for (const Source& other : sources.others) {
    if (!IsOfJetStream(other)) return other.Refusal();
  }
  const Source& first = sources.named.front();
  const bool is_sql = first.kind == Kind::kStanSql;
  ATREST_TRY(AddConfiguredKeys(first, request.server_options, task.source.keys, task.retired_keys));
  ATREST_ASSIGN(const audit::Keys keys, audit::Keys::Of(request.keys, task.retired_keys));
  const std::vector<std::string> directories = DirectoriesToAudit(sources, request);
  std::vector<std::string> names = directories;
  if (is_sql) names.insert(names.begin(), first.name);
  std::ofstream page;
  ATREST_TRY(OpenPage(task, names, page));

  audit::Ledger ledger;
  ATREST_TRY(FillLedger(first, directories, request, {keys, ledger}));
  EnterMissingRaftLogs(is_sql ? sources.named : sources.nodes, request, ledger);
  audit::Report report = Conclude(ledger, keys, task.policy, RewriteCommandOf(task, first, ledger));
  report.sources = std::move(names);
  report.time_ns = env::SystemClock().NowNs();

  console.out << (task.json ? AsJson(report) : AsConsoleText(report));
  if (page.is_open() && !(page << AsHtml(report) << std::flush))
    return {Outcome::kFailed, "cannot write " + task.html_file};
  return OutcomeOfAudit(report.answer);
}

std::string EncryptionStatement(const Source& store, const source::Request& request,
                                const source::Analyzed& found) {
  std::vector<keys::GivenKey> given = request.keys;
  // The analysis has already reported a configuration that cannot be read.
  if (!AddConfiguredKeys(store, request.server_options, given, given).ok()) given = request.keys;
  const audit::Keys keys(exporting::AllReadings(given));
  std::vector<std::string> directories;
  if (store.kind != Kind::kStanSql) directories.push_back(store.name);
  if (!store.raft_logs.empty() &&
      stores::archive::SourceFileSystem().Exists(store.raft_logs.front()))
    directories.push_back(store.raft_logs.front());
  audit::Ledger ledger;
  audit::Settings settings{keys, ledger};
  if (HasAlikeMessages(store, found)) settings.depth = audit::Depth::kFirstMessage;
  const Status status = FillLedger(store, directories, request, settings);
  if (!status.ok()) return "Whether the store is encrypted is unknown: " + status.message() + ".";
  return Statement(ledger, keys);
}

}  // namespace atrest::tasks
