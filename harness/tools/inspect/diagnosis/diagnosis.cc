#include "harness/tools/inspect/diagnosis/diagnosis.h"

#include <algorithm>

#include "harness/tools/common/dry_run/server_choice.h"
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

}  // namespace

bool Diagnosis::no_key_fits() const {
  return !keys.empty() && summary.sealed() > 0 && summary.opened() == 0;
}

bool Diagnosis::may_be_in_clear() const {
  constexpr uint64_t kRare = 20;
  const uint64_t sealed = summary.sealed();
  const bool is_opened = used_key && keys[*used_key].best_opens() > 0;
  return !is_opened && sealed > 0 && sealed < (sealed + summary.in_clear()) / kRare;
}

uint64_t Diagnosis::stored() const {
  return std::max(summary.stored(), forecast.given() + forecast.failed());
}

bool Diagnosis::gives_all() const {
  const bool is_readable = forecast.given_sealed() == 0 || may_be_in_clear();
  return forecast.starts && forecast.failed() == 0 && is_readable &&
         forecast.given() >= summary.stored();
}

Result<Diagnosis> Diagnose(env::FileSystem& files, const Request& request) {
  Diagnosis diagnosis;
  diagnosis.directory = request.directory;
  std::vector<stores::Secret> keys;
  const std::vector<keys::GivenKey> given_keys = KeysOf(request);
  keys.reserve(given_keys.size());
  for (const keys::GivenKey& given : given_keys) keys.push_back(given.key);
  ATREST_ASSIGN(diagnosis.summary,
                Summarise(files, request.directory, keys, request.options, request.keep_messages));
  ATREST_ASSIGN(diagnosis.keys, CheckKeys(files, request.directory, given_keys, diagnosis.summary,
                                          request.options));

  forecast::Question question{request.directory, request.server, {}, true, request.now_ns};
  question.alike = AlikeChannels(diagnosis.summary);
  diagnosis.has_arguments = !request.server.arguments.empty();
  diagnosis.arguments = ArgumentsFor(request, diagnosis.summary);
  question.settings.arguments = diagnosis.arguments;
  if (const KeyFinding* best = BestOf(diagnosis.keys)) {
    diagnosis.used_key = static_cast<size_t>(best - diagnosis.keys.data());
    diagnosis.has_key_in_arguments = request.keys.empty();
    if (!diagnosis.has_key_in_arguments) question.settings.key = crypto::Secret(best->best.view());
  }
  ATREST_ASSIGN(diagnosis.forecast, forecast::Foretell(files, question));
  ATREST_ASSIGN(diagnosis.remedy,
                FindRemedy(files, question, diagnosis.forecast, diagnosis.summary));
  return diagnosis;
}

}  // namespace atrest::diagnosis
