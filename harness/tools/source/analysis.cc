#include "harness/tools/source/analysis.h"

#include <algorithm>
#include <utility>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/sql/channels.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/analysis/jetstream/config/key_variables.h"
#include "harness/tools/analysis/sql/analyze.h"
#include "harness/tools/analysis/stan/access/access.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/source/configuration.h"
#include "harness/tools/source/known_keys.h"
#include "harness/tools/source/stan/analysis.h"
#include "harness/tools/source/store_access.h"
#include "harness/tools/source/store_in_use.h"
#include "reference/base/assign.h"

namespace atrest::source {
namespace {

using analysis::Analysis;
using analysis::Effect;
using analysis::Finding;

Result<Analysis> AnalyzeJetStream(const Source& source, const Request& request, Purpose purpose,
                                  const StoreObserver& observe) {
  analysis::jetstream::Request asked{QuestionAbout(source, request)};
  if (purpose == Purpose::kServer) {
    ATREST_ASSIGN(const StoreAccess access, StoreAccess::Of(source.name));
    ATREST_TRY(access.CheckIsReadable());
  }
  ListedStore listed(source, request, true);
  ATREST_TRY(listed.List());
  if (observe) asked.observe = [&](const auto&... stream) { observe(listed.store(), stream...); };
  if (purpose == Purpose::kServer)
    ATREST_TRY(ConfigureJetStream(source, listed.store(), request, asked));
  ATREST_ASSIGN(Analysis found, analysis::jetstream::Analyze(listed.store(), asked));
  // The server that made a backup served its messages, whatever older releases would do to them.
  if (purpose == Purpose::kMessages && listed.is_backup() && !request.releases)
    found.releases.first = found.releases.last;
  const bool lacks_data = std::ranges::contains(found.findings, Effect::kMissing, &Finding::effect);
  for (Finding& finding : found.findings) {
    if (lacks_data) finding.command = analysis::WithRescueForReseal(std::move(finding.command));
    // The tools use the form of a key that works, but a server does not.
    if (purpose == Purpose::kServer && finding.id == analysis::ids::kOnlyKeyForm)
      finding.effect = Effect::kUnpredictable;
  }
  if (purpose == Purpose::kServer) AddKnownKeyFindings(source, request, found);
  return found;
}

Result<Analysis> AnalyzeSql(const Source& source, const Request& request, Purpose purpose) {
  analysis::sql::Request asked;
  asked.question = QuestionAbout(source, request);
  asked.keys = exporting::AllReadings(request.keys);
  const bool has_server = purpose == Purpose::kServer || purpose == Purpose::kMessages;
  if (has_server && !request.server_options.empty()) {
    ATREST_ASSIGN(auto server, forecast::SqlServerOf(StartedHere(request.server_options)));
    if (const auto own = ConfiguredStanKey(request)) server.key = AsText(own->key.view());
    asked.server = std::move(server);
  }
  asked.has_same_limits = purpose == Purpose::kServer && request.has_same_limits;
  asked.predicts_delivery = purpose == Purpose::kServer || purpose == Purpose::kStoreAlone;
  if (purpose != Purpose::kStoreAlone) asked.raft_logs = source.raft_logs;
  asked.limits = request.limits;
  asked.workers = RowWorkers(request);
  stores::archive::SourceFileSystem files;
  auto found = analysis::sql::Analyze(*source.rows, files, asked);
  if (!found.ok()) return found.status().WithPrefix(source.name + ": ");
  if (purpose == Purpose::kServer) {
    analysis::AddStanAccess(StartedHere(request.server_options),
                            stores::sql::ServerInfoOf(source.rows->tables()), found.value());
    AddKnownKeyFindings(source, request, found.value());
  }
  if (purpose != Purpose::kUnnoticedLosses) return found;
  std::erase_if(found.value().findings, [](const Finding& finding) {
    // Such a dump may also lack some of the subscriptions.
    return !analysis::IsAboutFiles(finding.effect) && finding.id != analysis::ids::kDumpMayLackRows;
  });
  return found;
}

Result<Analysis> AnalyzeRaftLogs(const Source& source, const Request& request) {
  stores::archive::SourceFileSystem files;
  ATREST_ASSIGN(auto findings,
                analysis::RaftDirectoryFindings(files, source.raft_logs, ExactKeys(request.keys),
                                                request.releases));
  return Analysis{.server = analysis::kStanServer, .findings = std::move(findings)};
}

Result<Analyzed> WithoutDiagnosis(Result<Analysis> found) {
  if (!found.ok()) return found.status();
  return Analyzed{std::move(found).value()};
}

Result<Analyzed> AnalyzeByKind(const Source& source, const Request& request, Purpose purpose,
                               const StoreObserver& observe) {
  switch (source.kind) {
    case Kind::kJetStream:
      return WithoutDiagnosis(AnalyzeJetStream(source, request, purpose, observe));
    case Kind::kStanSql:
      return WithoutDiagnosis(AnalyzeSql(source, request, purpose));
    case Kind::kRaftLog:
      return WithoutDiagnosis(AnalyzeRaftLogs(source, request));
    case Kind::kOtherStore:
      return Analyzed();
    default:
      // NATS Streaming starts on any directory, and takes it for its store.
      return AnalyzeStanFiles(source, request, purpose);
  }
}

void AdviseQuotes(const std::string& config, Analysis& result) {
  const bool is_recent = result.releases.first >= release::kReadsUnitAndDigitAsText;
  const auto key = analysis::UnparsableKeyOf(
      config, is_recent ? analysis::ConfigSyntax::kNewest : analysis::ConfigSyntax::kOldest);
  if (!key) return;
  for (Finding& finding : result.findings) {
    if (finding.id != analysis::ids::kConfigurationRefused &&
        finding.id != analysis::ids::kStartRefused)
      continue;
    finding.advice = key->advice;
    finding.command.clear();
    result.next = {key->advice};
  }
}

Result<Analyzed> AnalyzeOnce(const Source& source, const Request& request, Purpose purpose,
                             const StoreObserver& observe) {
  auto analyzed = AnalyzeByKind(source, request, purpose, observe);
  // NATS Streaming takes a key that begins with a dollar sign for a variable that is not set.
  if (purpose == Purpose::kServer && analyzed.status().code() == Code::kInvalid)
    return RefusedConfiguration(ConfigFilesOf(request), analyzed.status().message());
  ATREST_ASSIGN(Analyzed found, std::move(analyzed));
  if (purpose != Purpose::kServer || !analysis::PreventsStart(found.analysis.findings))
    return found;
  for (const std::string& config : ConfigFilesOf(request)) AdviseQuotes(config, found.analysis);
  if (found.diagnosis) found.diagnosis->analysis = found.analysis;
  return found;
}

bool IsViewed(const Source& source, const Request& request) {
  const auto is_covered = [&](const std::string& path) { return request.view->Covers(path); };
  return request.view && ((!source.rows && is_covered(source.name)) ||
                          std::ranges::any_of(source.raft_logs, is_covered));
}

}  // namespace

analysis::Question QuestionAbout(const Source& source, const Request& request) {
  // The suggested commands get their keys from where this one did.
  std::vector<keys::GivenKey> keys = request.keys;
  if (!request.config_file.empty() && !request.node_configs.empty()) {
    for (const std::string& file : request.node_configs)
      keys.push_back({stores::Secret(), "--config " + file});
  } else if (!request.config_file.empty()) {
    Request configured = request;
    if (ApplyConfiguration(request.config_file, configured).ok()) keys = std::move(configured.keys);
  }
  const std::vector<std::string>& options = request.server_options;
  if (keys.empty() && options.size() >= 2 && options[0] == "-c")
    keys.push_back({stores::Secret(), "--config " + options[1]});
  return {request.releases, env::SystemClock().NowNs(),
          analysis::Commands(source.is_live() ? "DATA_SOURCE" : source.name, keys),
          request.syncs_always, request.jetstream_config};
}

Result<Analyzed> Analyze(const Source& source, const Request& request, Purpose purpose) {
  return Analyze(source, request, purpose, {});
}

Result<Analyzed> Analyze(const Source& source, const Request& request, Purpose purpose,
                         const StoreObserver& observe) {
  constexpr int kAttemptsMax = 3;
  constexpr int64_t kPatienceNs = 10'000'000'000;
  if (!IsViewed(source, request)) return AnalyzeOnce(source, request, purpose, observe);
  stores::live::View& view = *request.view;
  const int64_t end_ns = env::SystemClock().NowNs() + kPatienceNs;
  for (int attempt = 1;; ++attempt) {
    auto found = AnalyzeOnce(source, request, purpose, observe);
    view.Compare(!found.ok() || found.value().analysis.answer() == analysis::Answer::kNotSafe);
    if (found.ok() && view.is_in_use()) {
      Analyzed& analyzed = found.value();
      NoteUse(view, analyzed.analysis);
      if (analyzed.diagnosis) analyzed.diagnosis->analysis = analyzed.analysis;
    }
    const bool is_open = !found.ok() || HasChangedWhileRead(found.value().analysis.findings);
    // A caller that has already read the messages needs the findings about that same view.
    const bool may_repeat = purpose != Purpose::kUnnoticedLosses && attempt < kAttemptsMax &&
                            env::SystemClock().NowNs() < end_ns;
    if (!is_open || !view.has_changed() || !may_repeat) return found;
    view.TakeAgain();
  }
}

}  // namespace atrest::source
