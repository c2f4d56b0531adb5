#include "harness/tools/common/older_account.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/paragraphs.h"
#include "harness/base/shell_word.h"
#include "harness/base/text.h"

namespace atrest::rescue {
namespace {

using Fate = OlderAccount::Fate;
using Evidence = OlderAccount::Evidence;

struct Wording {
  const char* json;
  const char* text;
};

constexpr auto kFates = std::to_array<Wording>(
    {{"kept", "kept"}, {"set_aside", "set aside"}, {"left_out", "left out"}});
constexpr auto kEvidence = std::to_array<Wording>({
    {"acknowledgement", "acknowledged by the consumers"},
    {"replacement", "replaced by a later message"},
    {"limit", "removed by a limit that both copies have"},
    {"replication", "removed by the cluster while a replica was behind"},
    {"deletion", "no proof: deleted, erased or purged"},
    {"changed_setting", "no proof: a setting or a consumer has changed"},
    {"other_stream", "no proof: of another stream with this name"},
    {"none", "no proof: purged, deleted or lost"},
});

const Wording& WordingOf(Fate fate) { return kFates.at(static_cast<size_t>(fate)); }
const Wording& WordingOf(Evidence evidence) { return kEvidence.at(static_cast<size_t>(evidence)); }

bool IsProof(Evidence evidence) { return evidence <= Evidence::kReplication; }

bool NamesStream(const std::string& name, const std::string& stream) {
  return stream == name || stream.ends_with("/" + name);
}

uint64_t MessagesIn(const OlderAccount& account) {
  uint64_t messages = 0;
  for (const OlderAccount::Group& group : account.groups) messages += group.messages;
  return messages;
}

// The command names only the streams that lack a proof, if there are any, so that it does not bring
// back the finished jobs of all others.
std::string CommandToKeep(const MergeAccount& merge) {
  std::string chosen;
  bool lacks_any = false;
  for (const OlderAccount& account : merge.streams) {
    if (account.is_overruled) continue;
    bool is_unproven = account.lacks_room;
    for (const OlderAccount::Group& group : account.groups) {
      lacks_any = lacks_any || group.fate != Fate::kKept;
      is_unproven = is_unproven || (group.fate != Fate::kKept && !IsProof(group.evidence));
    }
    if (is_unproven) chosen += " --keep-older-in " + report::ShellWord(account.stream);
  }
  if (merge.command.empty() || (chosen.empty() && !lacks_any)) return "";
  return merge.command + (chosen.empty() ? " --keep-older" : chosen);
}

bool MayHaveErased(const MergeAccount& merge, Fate fate) {
  return std::ranges::any_of(merge.streams, [&](const OlderAccount& account) {
    return std::ranges::any_of(account.groups, [&](const OlderAccount::Group& it) {
      return it.fate == fate && (fate == Fate::kKept || it.evidence != Evidence::kDeletion);
    });
  });
}

}  // namespace

bool OlderChoice::Keeps(const std::string& stream) const {
  return keeps_all || std::ranges::any_of(kept_streams, [&](const std::string& name) {
           return NamesStream(name, stream);
         });
}

Status OlderChoice::CheckStreams(const std::vector<std::string>& streams) const {
  for (const std::string& name : kept_streams) {
    if (std::ranges::none_of(streams, [&](const auto& it) { return NamesStream(name, it); }))
      return {Code::kUnsupported, "--keep-older-in: no input has a stream " + name};
  }
  return {};
}

void OlderAccount::Add(Fate fate, Evidence evidence, uint64_t messages) {
  if (messages == 0) return;
  const auto known = std::ranges::find_if(
      groups, [&](const Group& it) { return it.fate == fate && it.evidence == evidence; });
  (known != groups.end() ? *known : groups.emplace_back(Group{fate, evidence})).messages +=
      messages;
}

uint64_t MergeAccount::Count(Fate fate) const {
  uint64_t count = 0;
  for (const OlderAccount& account : streams) {
    for (const OlderAccount::Group& group : account.groups)
      count += group.fate == fate ? group.messages : 0;
  }
  return count;
}

bool MergeAccount::HasUnprovenLoss() const {
  return std::ranges::any_of(streams, &OlderAccount::has_unproven_loss);
}

std::string MergeAccount::Summary() const {
  uint64_t all = 0;
  std::vector<std::string> parts;
  for (const Fate fate : {Fate::kKept, Fate::kSetAside, Fate::kLeftOut}) {
    all += Count(fate);
    if (Count(fate) > 0) parts.push_back(std::to_string(Count(fate)) + " " + WordingOf(fate).text);
  }
  if (all == 0) return "";
  return "Only an older copy has " + Counted(all, "message") + ": " + Join(parts) + ".";
}

std::string MergeAccount::Text() const {
  constexpr char kLabel[] = "Merge";
  if (streams.empty()) return "";
  diagnosis::Paragraphs text;
  if (Summary().empty()) text.Add(kLabel, "No message is only in an older copy.");
  for (const OlderAccount& account : streams) {
    if (account.groups.empty() && account.changed_settings.empty() && account.new_settings.empty())
      continue;
    text.Add(kLabel, account.stream + ": " + Counted(MessagesIn(account), "message") +
                         " only in an older copy.");
    for (const OlderAccount::Group& group : account.groups) {
      text.Add(kLabel, "  " + std::to_string(group.messages) + " " + WordingOf(group.fate).text +
                           " (" + WordingOf(group.evidence).text + ").");
    }
    if (!account.changed_settings.empty())
      text.Add(kLabel, "  The copies differ in " + Join(account.changed_settings) + ".");
    if (!account.new_settings.empty())
      text.Add(kLabel, "  Changed " + Join(account.new_settings) + ".");
  }
  if (MayHaveErased(*this, Fate::kKept))
    text.Add(kLabel, "Messages that a client has erased may be among those that were kept.");
  if (MayHaveErased(*this, Fate::kSetAside)) {
    text.Add(kLabel,
             "No file shows an erasure among the messages that were set aside, but a purge or the "
             "deletion of a stream can hide one.");
  }
  const bool has_kept_unasked = std::ranges::any_of(streams, [](const OlderAccount& it) {
    return !it.is_overruled &&
           std::ranges::count(it.groups, Fate::kKept, &OlderAccount::Group::fate) > 0;
  });
  if (has_kept_unasked) text.Add(kLabel, "To leave the kept messages out, add --set-aside-older.");
  if (const std::string keep = CommandToKeep(*this); !keep.empty()) {
    text.Add(kLabel, "To get back what the older copies have, even erased messages, run:");
    text.AddCommand(kLabel, keep);
  }
  return text.text();
}

void MergeAccount::AddTo(nlohmann::ordered_json& report) const {
  using Json = nlohmann::ordered_json;
  if (streams.empty()) return;
  Json all = Json::array();
  for (const OlderAccount& account : streams) {
    Json groups = Json::array();
    for (const OlderAccount::Group& group : account.groups) {
      groups.push_back({{"messages", group.messages},
                        {"fate", WordingOf(group.fate).json},
                        {"evidence", WordingOf(group.evidence).json},
                        {"proven", IsProof(group.evidence)}});
    }
    all.push_back({{"name", account.stream},
                   {"only_in_older", MessagesIn(account)},
                   {"groups", std::move(groups)},
                   {"changed_settings", account.changed_settings},
                   {"new_settings", account.new_settings}});
  }
  const std::string keep = CommandToKeep(*this);
  report["merge"] = {{"streams", std::move(all)}, {"command", keep.empty() ? Json() : Json(keep)}};
}

}  // namespace atrest::rescue
