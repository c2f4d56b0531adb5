#include "harness/tools/analysis/stan/access/access.h"

#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/drivers/client/nkey.h"
#include "harness/tools/analysis/stan/access/plan.h"

namespace atrest::analysis {
namespace {

std::string UncheckedAccess(const AccessPlan& plan) {
  const server::Options& it = plan.options;
  std::vector<std::string> sentences;
  if (plan.is_external()) {
    sentences.emplace_back(
        "The external NATS server was not contacted, so its certificate, the login to it and the "
        "permissions there were not checked.");
  } else if (plan.is_operator_mode || !it.users.empty() || server::ServerTlsOf(it)) {
    sentences.emplace_back(
        "The certificates, logins, accounts and permissions of your clients were not checked.");
  }
  if (!plan.is_external() && it.cluster_tls)
    sentences.emplace_back("The certificates of the other NATS servers were not checked.");
  if (it.partitioning)
    sentences.emplace_back("Conflicts with the channels of other partitions were not checked.");
  return Join(sentences, " ");
}

// An error about a file quotes its path, for which the user may have pasted the file's contents.
void HidePastedSecrets(AccessPlan& plan) {
  const server::Options& it = plan.options;
  for (const std::string& path :
       {it.nkey_seed_file, it.credentials_file, it.client_key, it.tls_key}) {
    const bool is_secret = path.contains("-----") || path.starts_with("eyJ") ||
                           (path.starts_with('S') && client::IsBase32(path));
    for (Finding& finding : plan.findings) {
      const size_t at = is_secret ? finding.cause.find(path) : std::string::npos;
      if (at != std::string::npos) finding.cause.replace(at, path.size(), "<a secret, not a path>");
    }
  }
}

}  // namespace

StanAccess CheckStanAccess(const forecast::Settings& server,
                           const std::optional<stores::ServerInfo>& stored,
                           const std::vector<StreamOutcome>& channels) {
  std::optional<AccessPlan> plan = ReadAccessPlan(server);
  if (!plan) {
    return {{}, "TLS, logins and partitioning were not checked, because of an unknown option."};
  }
  // A setting that was not understood may be the very one that lets the streaming part in.
  const bool is_understood = plan->findings.empty();
  if (!PreventsStart(plan->findings)) CheckPartition(channels, *plan);
  if (is_understood) {
    if (const auto permissions = CheckLogin(*plan)) {
      CheckLimits(channels, *plan);
      CheckRoutePermissions(*plan);
      CheckPermissions(*permissions, stored, channels, *plan);
    }
  }
  HidePastedSecrets(*plan);
  return {plan->findings, UncheckedAccess(*plan)};
}

void AddStanAccess(const forecast::Settings& server,
                   const std::optional<stores::ServerInfo>& stored, Analysis& result) {
  // The dry run has already reported options that a server refuses.
  if (server.arguments.empty() || !forecast::ChooseServer("store", server).refusal.empty()) return;
  StanAccess access = CheckStanAccess(server, stored, result.streams);
  if (!access.unchecked.empty()) result.assumptions.settings += " " + access.unchecked;
  std::set<std::string> unreachable;  // An empty name stands for all channels.
  for (Finding& finding : access.findings) {
    if (finding.effect == Effect::kNoStart || (!IsSafe(finding.effect) && finding.messages > 0))
      unreachable.insert(finding.stream);
    result.findings.push_back(std::move(finding));
  }
  for (StreamOutcome& stream : result.streams) {
    if (unreachable.contains("") || unreachable.contains(stream.name))
      stream.served_at_first_start = stream.served_at_second_start = 0;
  }
  if (result.answer() != Answer::kSafe) result.next.reset();
}

}  // namespace atrest::analysis
