// The part of JetstreamRescue that checks its result against the accounts and limits of --config.
// docs/reference/store-commands.md says which outcomes change the exit code.
#include <algorithm>

#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/copies/jetstream/output_check.h"
#include "harness/tools/rescue/jetstream/rescue.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

std::string NameOf(const StreamRescue& stream) {
  return stream.place().account + "/" + stream.place().stream;
}

// The limits of an account are unpredictable if its JWT is on another server.
bool IsAboutLimit(const analysis::Finding& finding) {
  return finding.id == analysis::ids::kOverConfiguredLimit ||
         finding.id == analysis::ids::kAccountOverServerLimit ||
         finding.effect == analysis::Effect::kUnpredictable;
}

}  // namespace

bool JetstreamRescue::IsInOutput(const std::string& stream) const {
  return !request_.is_backed_up || request_.is_backed_up(stream);
}

// Whether the accounts and limits of a server can treat the output otherwise than the input.
bool JetstreamRescue::HasChangedStreams() const {
  const auto has_differences = [&](const OlderAccount& it) {
    return it.has_differences() && IsInOutput(it.stream);
  };
  const auto has_other_settings = [&](const StreamRescue& it) {
    return (it.uses_given() || it.unconfigured()) && IsInOutput(NameOf(it));
  };
  return std::ranges::any_of(report_.merge.streams, has_differences) ||
         std::ranges::any_of(rescues_, has_other_settings);
}

// Even a repair can make a server load more than before. Only a backup of unchanged streams needs
// no check, because it may be meant for another server.
void JetstreamRescue::SayDoubtAboutConfiguration() {
  const auto doubt = DoubtAboutConfiguration(request_.question);
  if (!doubt) return;
  if (request_.is_backed_up && !HasChangedStreams()) {
    report_.notes.push_back(doubt->text);
  } else {
    (doubt->prevents_start ? report_.to_check : report_.doubts).push_back(doubt->text);
  }
}

// For streams that are to be restored. A backup may be on its way to another account or server.
Status JetstreamRescue::CheckSettings(const analysis::Releases& releases) {
  if (!request_.question.output_config) return {};
  std::map<Group, std::string> settings;
  for (StreamRescue& stream : rescues_) {
    if (stream.outcome().is_written && IsInOutput(NameOf(stream)))
      settings[{stream.place().account, stream.place().stream}] = stream.written().configuration;
  }
  analysis::Question question = request_.question;
  question.releases = releases;
  ATREST_ASSIGN(const analysis::Findings refused, RefusedSettings(settings, question));
  // Unless a backup names the account of its stream, the login of the restore chooses it.
  const bool has_accounts = std::ranges::any_of(copies_, [](const StreamCopy& copy) {
    return copy.backup == nullptr || copy.backup->has_account;
  });
  const bool has_changes = HasChangedStreams();
  for (const analysis::Finding& finding : refused) {
    if (!has_accounts && finding.id == analysis::ids::kAccountGone) continue;
    if (!request_.is_backed_up || (has_changes && IsAboutLimit(finding))) {
      report_.judgement.carried_over.push_back(finding);
    } else {
      report_.notes.push_back(finding.stream + ": " + finding.cause);
    }
  }
  SayDoubtAboutConfiguration();
  return {};
}

}  // namespace atrest::rescue
