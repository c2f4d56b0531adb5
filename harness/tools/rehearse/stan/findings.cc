#include "harness/tools/rehearse/stan/findings.h"

#include <cstdint>
#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>

#include "harness/base/text.h"
#include "harness/tools/analysis/stan/diagnosis.h"
#include "harness/tools/analysis/stan/server_findings.h"
#include "harness/tools/rehearse/plan_findings.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {

bool ExceedsMaxPayload(const StanConfig& config, const StanStored& stored) {
  constexpr uint64_t kEnvelopeMax = 1024;
  return stored.largest_message + kEnvelopeMax > static_cast<uint64_t>(config.max_payload);
}

analysis::Findings UntestedSettings(const StanConfig& config, const StanStored& stored,
                                    const std::string& original) {
  analysis::Findings findings;
  std::error_code error;
  if (!config.directory.empty() && !std::filesystem::equivalent(config.directory, original, error))
    findings.push_back(OtherDirectoryFinding(config.directory, original, "-dir"));
  // The default is a store in memory. A plan that names no store at all is taken to mean this one.
  const bool names_store = !config.store_type.empty() || !config.directory.empty();
  if (names_store && config.store_type != "file") {
    const bool is_default = config.store_type.empty();
    analysis::Finding finding{"store-type-replaced", is_default ? analysis::Effect::kUnpredictable
                                                                : analysis::Effect::kNotServed};
    finding.cause = "The planned store type is " +
                    (is_default ? "memory, the default" : config.store_type) +
                    ", so the server would not open these files. The rehearsal used a file store.";
    finding.advice = "Start the server with `-store file`.";
    findings.push_back(finding);
  }
  if (!config.nats_url.empty() && ExceedsMaxPayload(StanConfig(), stored)) {
    findings.push_back(UntestedFinding(
        "nats-server-replaced",
        "The largest message has " + Counted(stored.largest_message, "byte") +
            ". It is delivered only if the max_payload of the external NATS server is higher than "
            "its default, and the rehearsal used a NATS server of its own.",
        "Check the max_payload of the NATS server."));
  }
  return findings;
}

analysis::Findings UntestedSqlSettings(StanConfig config, const StanStored& stored) {
  const std::string type = std::exchange(config.store_type, "");
  config.directory.clear();
  analysis::Findings findings = UntestedSettings(config, stored, "");
  if (!type.empty() && type != "sql") {
    findings.push_back(UntestedFinding(
        "store-type-replaced",
        "The planned store type is " + type + ", but the rehearsal used an SQL store.",
        "Start the server with `-store SQL`."));
  }
  return findings;
}

analysis::Findings InactivityFindings(const std::vector<StanConfig>& configs,
                                      const Contents& contents, bool has_same_limits) {
  analysis::Findings findings;
  for (const auto& [channel, stream] : contents) {
    forecast::ServerLimits shortest;
    for (const StanConfig& config : configs) {
      const int64_t limit_ns = config.limits ? config.limits(channel).inactivity_ns : 0;
      if (limit_ns > 0 && (shortest.inactivity_ns == 0 || limit_ns < shortest.inactivity_ns))
        shortest.inactivity_ns = limit_ns;
    }
    analysis::AddInactivityFinding(channel, stream.messages.size(), shortest, has_same_limits,
                                   findings);
  }
  return findings;
}

Result<analysis::Findings> AnalyzeStanFiles(const std::string& original, const Setup& setup) {
  diagnosis::Request request;
  request.directory = original;
  request.keys = setup.given_keys;
  request.options.workers = setup.workers;
  request.is_store_alone = true;
  env::PosixFileSystem files;
  return diagnosis::AnalyzeFiles(files, request);
}

Status ExpireBeyondLimits(const std::string& directory, const forecast::Settings& server,
                          const Setup& setup, Contents& contents) {
  diagnosis::Request request;
  request.directory = directory;
  request.keys = setup.given_keys;
  request.options.workers = setup.workers;
  request.server = server;
  request.now_ns = env::SystemClock().NowNs();
  env::PosixFileSystem files;
  ATREST_ASSIGN(const diagnosis::Diagnosis found, diagnosis::Diagnose(files, request));
  const auto spool = std::make_shared<Spool>();
  for (const auto& [channel, count] : found.beyond_limits) {
    if (found.lowered_limits.contains(channel)) continue;
    MessageList& messages = contents[channel].messages;
    MessageListBuilder marked(spool);
    uint64_t position = 0;
    for (auto at = messages.From(); !at.done(); at.Next()) {
      Message message = *at;
      if (position++ < count) message.expires_ns = 0;
      marked.Add(message);
    }
    ATREST_TRY(messages.status());
    messages = marked.Finish();
  }
  return spool->status();
}

}  // namespace atrest::rehearse
