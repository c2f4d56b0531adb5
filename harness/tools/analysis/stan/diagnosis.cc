#include "harness/tools/analysis/stan/diagnosis.h"

#include <algorithm>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/keys/key_readings.h"
#include "harness/tools/analysis/source_findings.h"
#include "harness/tools/analysis/stan/assumptions.h"
#include "harness/tools/analysis/stan/file_findings.h"
#include "harness/tools/analysis/stan/server_findings.h"
#include "harness/tools/common/dry_run/server_choice.h"
#include "harness/tools/common/dry_run/server_limits.h"
#include "reference/base/assign.h"

namespace atrest::diagnosis {
namespace {

constexpr char kDefaultClusterId[] = "test-cluster";

std::vector<std::string> ArgumentsFor(const Request& request, const StoreSummary& summary) {
  if (!request.server.arguments.empty()) return request.server.arguments;
  std::vector<std::string> arguments;
  const auto& server = summary.found.server;
  if (server && server->cluster_id != kDefaultClusterId) {
    arguments = {"-cid", server->cluster_id};
  }
  if (!request.keys.empty()) arguments.push_back("-encrypt");
  if (request.options.crc_polynomial != stores::Checksum::kIeee) {
    arguments.insert(arguments.end(),
                     {"-file_crc_poly", std::to_string(request.options.crc_polynomial)});
  }
  return arguments;
}

std::map<std::string, forecast::Alike> AlikeChannels(const StoreSummary& summary) {
  std::map<std::string, forecast::Alike> alike;
  for (const ChannelSummary& channel : summary.channels) {
    if (channel.is_uniform) alike[channel.name] = {channel.last, channel.has_one_key};
  }
  for (const inspect::Damage& damage : summary.found.damage)
    alike.erase(damage.file.substr(0, damage.file.find('/')));
  return alike;
}

// The keys that were given, or the one in the options of the server.
std::vector<keys::GivenKey> KeysOf(const Request& request) {
  if (!request.keys.empty() || request.server.arguments.empty()) return request.keys;
  const server::Options options = forecast::ChooseServer(request.directory, request.server).options;
  const std::string& key = options.config_key ? *options.config_key : options.command_line_key;
  if (key.empty()) return {};
  return {{stores::Secret(AsBytes(key)), "from the server's options"}};
}

// A variable that is not set here may well be set for the server, so its lack proves nothing.
Status RequireVariables(const Request& request) {
  if (!request.server.environment) return Status();
  std::string unset;
  forecast::Settings settings = request.server;
  settings.environment = [&](const std::string& name) {
    auto value = request.server.environment(name);
    if (!value) unset = name;
    return value;
  };
  forecast::ChooseServer(request.directory, settings);
  // A name with a dot is a subject that lacks its quotes, which a server refuses too.
  if (unset.empty() || unset.find('.') != std::string::npos) return Status();
  return Status(Code::kInvalid, "the configuration uses the environment variable " + unset +
                                    ", which is not set here; set it as for the server");
}

// A server counts its nonces upwards, which binary plaintext is unlikely to imitate.
bool HasConsecutiveNonces(const StoreSummary& summary) {
  for (const inspect::Channel& channel : summary.found.channels) {
    for (const inspect::Tally& tally : channel.tallies) {
      if (std::ranges::any_of(tally.nonces, [](const auto& run) { return run.last > run.first; }))
        return true;
    }
  }
  return false;
}

std::vector<stores::Secret> AllFormsOf(const std::vector<keys::GivenKey>& given_keys) {
  std::vector<stores::Secret> forms;
  for (const keys::GivenKey& given : given_keys) {
    forms.push_back(given.key);
    for (const keys::KeyReading& reading : keys::OtherReadings(given.key))
      forms.push_back(reading.key);
  }
  return forms;
}

// The messages that a server knows of without its limits, but not with them, are beyond the limits.
Status FindLimited(env::FileSystem& files, forecast::Question question, Diagnosis& diagnosis) {
  const forecast::Forecast& limited = diagnosis.forecast;
  if (!limited.starts || question.ignores_limits ||
      limited.given() + limited.failed() >= diagnosis.summary.stored()) {
    return Status();
  }
  question.ignores_limits = true;
  ATREST_ASSIGN(const auto all, forecast::Foretell(files, question));
  if (all.channels.size() != limited.channels.size()) return Status();
  for (size_t i = 0; i < all.channels.size(); ++i) {
    const uint64_t known = all.channels[i].given + all.channels[i].failed;
    const uint64_t kept = limited.channels[i].given + limited.channels[i].failed;
    if (known > kept) diagnosis.beyond_limits[all.channels[i].name] = known - kept;
  }
  return Status();
}

// A limit on age proves nothing, because messages also expire while no server runs.
void FindLoweredLimits(const forecast::Question& question, Diagnosis& diagnosis) {
  if (diagnosis.beyond_limits.empty()) return;
  const auto limits = forecast::LimitsOf(question.directory, question.settings);
  if (!limits.ok()) return;
  std::map<std::string, uint64_t> first_kept;
  for (const forecast::ChannelForecast& channel : diagnosis.forecast.channels)
    first_kept[channel.name] = channel.first;
  for (const inspect::Channel& channel : diagnosis.summary.found.channels) {
    if (!diagnosis.beyond_limits.contains(channel.name) || limits.value()(channel.name).age_ns != 0)
      continue;
    const auto is_removed = [&](const inspect::Tally& slice) {
      return !slice.sequences.empty() && slice.sequences.back().last < first_kept[channel.name];
    };
    if (std::ranges::any_of(channel.tallies, is_removed))
      diagnosis.lowered_limits.insert(channel.name);
  }
}

// The second start can differ only if the first one has changed the store.
Status PredictSecondStart(env::FileSystem& files, forecast::Question question, bool truncates,
                          Diagnosis& diagnosis) {
  const auto is_regular = [](const ChannelSummary& channel) {
    return channel.missing_indexes.empty() && (channel.is_uniform || channel.stored == 0);
  };
  const bool is_untouched = !truncates && !diagnosis.is_damaged() &&
                            std::ranges::all_of(diagnosis.summary.channels, is_regular);
  if (!diagnosis.forecast.starts || is_untouched) return Status();
  question.is_second_start = true;
  ATREST_ASSIGN(diagnosis.second_start, forecast::Foretell(files, question));
  return Status();
}

// Finds the node's Raft directory as the server would, unless the request names it.
analysis::NodeRequest NodeRequestFor(env::FileSystem& files, const Request& request,
                                     const forecast::Choice& choice, const Diagnosis& diagnosis) {
  analysis::NodeRequest node;
  node.raft_logs = request.raft_logs;
  node.is_clustered = choice.is_clustered || !request.raft_logs.empty();
  node.releases = request.releases;
  node.needs_log = !request.is_store_alone;
  node.proceeds_on_restore_failure = choice.proceeds_on_restore_failure;
  node.all_keys = AllFormsOf(KeysOf(request));
  if (diagnosis.used_key && (diagnosis.forecast.decrypts || !diagnosis.forecast.starts)) {
    const size_t used = *diagnosis.used_key;
    node.server_key = request.server_key ? request.keys[used].key : diagnosis.keys[used].best;
  }
  if (!node.raft_logs.empty() || !choice.is_clustered) return node;
  const std::string& cluster = choice.options.cluster_id;
  const auto& server = diagnosis.summary.found.server;
  if (!choice.cluster_log_path.empty()) {
    node.raft_logs = {choice.cluster_log_path + "/" + cluster};
  } else if (server && files.Exists(cluster + "/" + server->node_id + "/" + cluster)) {
    node.raft_logs = {cluster + "/" + server->node_id + "/" + cluster};
  }
  return node;
}

analysis::Assumptions AssumptionsOf(const Request& request, const forecast::Choice& choice,
                                    const analysis::NodeRequest& node, const Diagnosis& diagnosis) {
  analysis::StanPremises premises{choice.options.encrypt, diagnosis.NameOfUsedKey()};
  if (diagnosis.summary.found.server) premises.node_id = diagnosis.summary.found.server->node_id;
  premises.raft_logs = node.raft_logs.size();
  premises.has_options = diagnosis.has_arguments;
  for (const std::string& name : diagnosis.forecast.left_out) {
    if (!node.is_clustered || name.find("cluster") == std::string::npos)
      premises.left_out.push_back(name);
  }
  premises.default_limits = request.is_store_alone ? "no limits" : "the default limits";
  return analysis::StanAssumptions(premises);
}

Status AddFindings(env::FileSystem& files, const Request& request, const forecast::Choice& choice,
                   Diagnosis& diagnosis) {
  diagnosis.commands = analysis::Commands(request.directory, request.keys);
  const analysis::Commands& commands = diagnosis.commands;
  analysis::Analysis& result = diagnosis.analysis;
  result.server = analysis::kStanServer;
  ATREST_ASSIGN(result.findings,
                analysis::StanFileFindings(files, request.directory, diagnosis.summary,
                                           request.options, commands));
  analysis::AddArchiveFindings(stores::archive::ArchiveProblems(request.directory),
                               result.findings);
  analysis::AddStanServerFindings(diagnosis, commands, result);
  if (const auto limits = forecast::LimitsOf(request.directory, request.server); limits.ok()) {
    for (const analysis::StreamOutcome& stream : result.streams) {
      analysis::AddInactivityFinding(stream.name, stream.held, limits.value()(stream.name),
                                     request.has_same_limits, result.findings);
    }
  }
  const analysis::NodeRequest node = NodeRequestFor(files, request, choice, diagnosis);
  diagnosis.is_cluster_node = node.is_clustered;
  result.assumptions = AssumptionsOf(request, choice, node, diagnosis);
  return analysis::AddStanNodeFindings(files, node, diagnosis.summary, commands, result);
}

}  // namespace

std::string Diagnosis::NameOfUsedKey() const {
  if (!used_key) return "";
  const KeyFinding& key = keys[*used_key];
  return (keys.size() > 1 ? "key " + std::to_string(*used_key + 1) : "the key") + " (" +
         key.source + ")" + (key.reading.empty() || has_key_in_arguments ? "" : " " + key.reading);
}

bool Diagnosis::no_key_fits() const {
  return !keys.empty() && summary.sealed() > 0 && summary.opened() == 0;
}

bool Diagnosis::may_be_in_clear() const {
  constexpr uint64_t kRare = 20;
  const uint64_t sealed = summary.sealed();
  const bool is_opened = used_key && keys[*used_key].best_opens() > 0;
  return !is_opened && sealed > 0 && sealed < (sealed + summary.in_clear()) / kRare &&
         !HasConsecutiveNonces(summary);
}

uint64_t Diagnosis::stored() const {
  return std::max(summary.stored(), forecast.given() + forecast.failed());
}

uint64_t Diagnosis::removed_by_limits() const {
  uint64_t removed = 0;
  for (const auto& [channel, count] : beyond_limits) removed += count;
  return removed;
}

bool Diagnosis::gives_all() const {
  const bool is_readable = forecast.given_sealed() == 0 || may_be_in_clear();
  return forecast.starts && forecast.failed() == 0 && is_readable &&
         forecast.given() + removed_by_limits() >= summary.stored();
}

Result<Diagnosis> Diagnose(env::FileSystem& files, const Request& request) {
  ATREST_TRY(RequireVariables(request));
  Diagnosis diagnosis;
  diagnosis.directory = request.directory;
  std::vector<stores::Secret> keys;
  const std::vector<keys::GivenKey> given_keys = KeysOf(request);
  keys.reserve(given_keys.size());
  for (const keys::GivenKey& given : given_keys) keys.push_back(given.key);
  ATREST_ASSIGN(diagnosis.summary, Summarise(files, request.directory, keys, request.options,
                                             /*keep_messages=*/false));
  ATREST_ASSIGN(diagnosis.keys, CheckKeys(files, request.directory, given_keys, diagnosis.summary,
                                          request.options));

  forecast::Question question{request.directory, request.server, {}, true, request.now_ns};
  question.ignores_limits = request.is_store_alone;
  question.alike = AlikeChannels(diagnosis.summary);
  diagnosis.has_arguments = !request.server.arguments.empty();
  diagnosis.arguments = ArgumentsFor(request, diagnosis.summary);
  question.settings.arguments = diagnosis.arguments;
  if (request.server_key) {
    diagnosis.used_key = request.server_key;
    diagnosis.has_key_in_arguments = true;
    question.settings.key = crypto::Secret(keys[*request.server_key].view());
  } else if (const KeyFinding* best = BestOf(diagnosis.keys)) {
    diagnosis.used_key = static_cast<size_t>(best - diagnosis.keys.data());
    diagnosis.has_key_in_arguments = request.keys.empty();
    if (!diagnosis.has_key_in_arguments) question.settings.key = crypto::Secret(best->best.view());
  }
  ATREST_ASSIGN(diagnosis.forecast, forecast::Foretell(files, question));
  ATREST_TRY(FindLimited(files, question, diagnosis));
  FindLoweredLimits(question, diagnosis);
  diagnosis.has_same_limits = request.has_same_limits;
  if (!diagnosis.gives_all() && !request.is_store_alone) {
    ATREST_ASSIGN(diagnosis.remedy,
                  FindRemedy(files, question, diagnosis.forecast, diagnosis.summary));
  }
  const forecast::Choice choice = forecast::ChooseServer(request.directory, question.settings);
  ATREST_TRY(PredictSecondStart(files, question, choice.options.file_truncate_bad_eof, diagnosis));
  ATREST_TRY(AddFindings(files, request, choice, diagnosis));
  return diagnosis;
}

Result<analysis::Findings> CompareLimits(env::FileSystem& files, Request request,
                                         const std::string& copy) {
  ATREST_ASSIGN(Diagnosis before, Diagnose(files, request));
  request.directory = copy;
  ATREST_ASSIGN(Diagnosis after, Diagnose(files, request));
  for (const Diagnosis* it : {&before, &after}) {
    if (!it->forecast.starts) return Status(Code::kInvalid, it->forecast.refusal);
  }
  analysis::Findings findings;
  for (const ChannelSummary& channel : after.summary.channels) {
    const uint64_t old_count = before.beyond_limits[channel.name];
    const uint64_t new_count = after.beyond_limits[channel.name];
    if (old_count == new_count) continue;
    const bool is_loss = new_count > old_count;
    findings.push_back(
        {.id = is_loss ? "discarded-after-encryption" : "returned-after-decryption",
         .effect = is_loss ? analysis::Effect::kNotServed : analysis::Effect::kServedWrongly,
         .stream = channel.name,
         .cause = is_loss ? "Encrypted messages are larger, so max_bytes discards the oldest ones."
                          : "Plaintext messages are smaller, so messages that max_bytes had "
                            "discarded are delivered again.",
         .advice = std::string(is_loss ? "Raise" : "Lower") +
                   " max_bytes by 29 bytes for each message of the channel.",
         .messages = is_loss ? new_count - old_count : old_count - new_count});
  }
  return findings;
}

Result<analysis::Findings> AnalyzeFiles(env::FileSystem& files, const Request& request) {
  const analysis::Commands commands(request.directory, request.keys);
  ATREST_ASSIGN(const auto summary,
                Summarise(files, request.directory, {}, request.options, /*keep_messages=*/false));
  analysis::Analysis result;
  ATREST_ASSIGN(result.findings, analysis::StanFileFindings(files, request.directory, summary,
                                                            request.options, commands));
  analysis::AddArchiveFindings(stores::archive::ArchiveProblems(request.directory),
                               result.findings);
  analysis::NodeRequest node;
  node.raft_logs = request.raft_logs;
  node.is_clustered = !request.raft_logs.empty();
  node.predicts_server = false;
  node.all_keys = AllFormsOf(request.keys);
  ATREST_TRY(analysis::AddStanNodeFindings(files, node, summary, commands, result));
  std::erase_if(result.findings, [](const analysis::Finding& finding) {
    return !analysis::IsAboutFiles(finding.effect);
  });
  return std::move(result.findings);
}

}  // namespace atrest::diagnosis
