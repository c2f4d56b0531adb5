#include "harness/tools/common/older_account.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/paragraphs.h"
#include "harness/base/shell_word.h"
#include "harness/base/text.h"
#include "harness/tools/common/message_selection.h"
#include "harness/tools/common/ranges_text.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using Fate = OlderAccount::Fate;
using Evidence = OlderAccount::Evidence;

constexpr char kLabel[] = "Merge";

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
    {"other_history", "no proof: both copies have continued from one state"},
    {"passed", "no proof: passed by the consumers"},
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

std::string RangesText(const OlderAccount::Ranges& ranges) {
  constexpr size_t kRangesShownMax = 8;
  return LostRangesText(ranges, kRangesShownMax) +
         (ranges.size() > kRangesShownMax ? " (see --json)" : "");
}

// Whether naming this stream may give its clients more. Even messages that are kept anyway may need
// room, or a consumer that is set back.
bool CanGainByName(const OlderAccount& account) {
  return !account.is_overruled &&
         (!account.groups.empty() || !account.changed_settings.empty() || account.has_passed_jobs ||
          account.deleted_keys + account.overwritten_keys > 0 || !account.intact.empty());
}

// Returns "" if no command gets more of this stream.
std::string CommandFor(const OlderAccount& account, const MergeAccount& merge) {
  if (merge.command.empty()) return "";
  if (account.is_overruled) return account.intact.empty() ? "" : merge.command + " --undelete";
  return CanGainByName(account)
             ? merge.command + " --keep-older-in " + report::ShellWord(account.stream)
             : "";
}

// Only the user knows which stream had an accident. So a name is filled in only if the copies of
// all other streams are alike.
std::string CommandToKeep(const MergeAccount& merge) {
  const auto first = std::ranges::find_if(merge.streams, CanGainByName);
  if (merge.command.empty() || first == merge.streams.end()) return "";
  return std::ranges::count_if(merge.streams, &OlderAccount::has_differences) == 1
             ? CommandFor(*first, merge)
             : merge.command + " --keep-older-in NAME";
}

// Each command undoes one further removal.
std::vector<ListedRemoval> RemovalsOf(const OlderAccount& account, const MergeAccount& merge) {
  std::vector<const Removal*> wanted;
  for (const Removal& it : account.removals) {
    if (it.is_undone) wanted.push_back(&it);
  }
  wanted.emplace_back();
  std::vector<ListedRemoval> listed;
  for (const Removal& it : account.removals) {
    wanted.back() = &it;
    listed.push_back(
        {account.stream, it,
         it.is_undone ? "" : merge.command + " " + RemovalOption(account.stream, wanted)});
  }
  return listed;
}

void AddCommands(const MergeAccount& merge, diagnosis::Paragraphs& text) {
  const auto add = [&](const std::string& introduction, const std::string& command) {
    text.Add(kLabel, introduction);
    text.AddCommand(kLabel, command);
  };
  const auto has_intact = [](const OlderAccount& it) { return !it.intact.empty(); };
  const auto named = std::ranges::find_if(
      merge.streams, [&](const OlderAccount& it) { return it.is_overruled && has_intact(it); });
  const bool may_undelete = !merge.command.empty() && named != merge.streams.end();
  if (may_undelete) add("To get the intact messages back as well, run:", CommandFor(*named, merge));
  const std::string keep = CommandToKeep(merge);
  if (!keep.empty()) {
    std::vector<std::string> names;
    bool is_any_intact = false;
    for (const OlderAccount& account : merge.streams) {
      if (!CanGainByName(account)) continue;
      names.push_back(report::ShellWord(account.stream));
      is_any_intact = is_any_intact || has_intact(account);
    }
    add("If a stream had an accident, name it to get back all that the older copies have. That can "
        "bring back what was removed on purpose, and make its consumers repeat finished jobs, so "
        "name no healthy stream. " +
            (keep.ends_with(" NAME") ? "Replace NAME by one of " + Join(names) + ":" : "Run:"),
        keep);
    if (is_any_intact && !may_undelete)
      text.Add(kLabel,
               "If it has removed messages that are intact, --undelete brings those back too.");
  }
  if ((may_undelete || !keep.empty()) && !merge.first_step.empty())
    text.Add(kLabel, merge.first_step);
}

void AddLaterChanges(const OlderAccount& account, diagnosis::Paragraphs& text) {
  if (account.undeleted > 0)
    text.Add(kLabel, "  " + std::to_string(account.undeleted) + " undeleted.");
  if (!account.missing.empty()) {
    text.Add(kLabel, "  Missing since that copy (acknowledged, expired or removed): " +
                         RangesText(account.missing) + ".");
  }
  if (!account.intact.empty())
    text.Add(kLabel, "  Removed, but intact in the files: " + RangesText(account.intact) + ".");
  if (account.deleted_keys > 0)
    text.Add(kLabel, "  " + Counted(account.deleted_keys, "key") + " deleted since that copy.");
  if (account.overwritten_keys > 0) {
    text.Add(kLabel,
             "  " + Counted(account.overwritten_keys, "key") + " overwritten since that copy.");
  }
}

// Whether the report says anything below the name of the stream.
bool HasLines(const OlderAccount& it) {
  return !it.groups.empty() || !it.changed_settings.empty() || !it.new_settings.empty() ||
         !it.missing.empty() || !it.intact.empty() ||
         it.undeleted + it.deleted_keys + it.overwritten_keys > 0;
}

bool HasUnnamedWith(const MergeAccount& merge, Fate fate) {
  return std::ranges::any_of(merge.streams, [&](const OlderAccount& account) {
    return !account.is_overruled &&
           std::ranges::contains(account.groups, fate, &OlderAccount::Group::fate);
  });
}

}  // namespace

Status OlderChoice::AddRemovals(const std::string& text) {
  const size_t equals = text.rfind('=');
  if (equals == 0 || equals == std::string::npos)
    return {Code::kInvalid, "\"" + text + "\" does not have the form STREAM=SEQUENCES"};
  ATREST_ASSIGN(const auto ranges, selection::ParseSequences(text.substr(equals + 1)));
  auto& own = removals[kept_streams.emplace_back(text.substr(0, equals))];
  own.insert(own.end(), ranges.begin(), ranges.end());
  return {};
}

UndeleteWish OlderChoice::WishFor(const std::string& stream) const {
  UndeleteWish wish;
  for (const auto& [name, ranges] : removals) {
    if (NamesStream(name, stream))
      wish.removals.insert(wish.removals.end(), ranges.begin(), ranges.end());
  }
  wish.undeletes = !wish.removals.empty() || (undeletes && NamingOf(stream) == Naming::kNamed);
  return wish;
}

Naming OlderChoice::NamingOf(const std::string& stream) const {
  const auto names_it = [&](const std::string& name) { return NamesStream(name, stream); };
  if (keeps_all || std::ranges::any_of(kept_streams, names_it)) return Naming::kNamed;
  return kept_streams.empty() ? Naming::kNone : Naming::kSpared;
}

Status OlderChoice::CheckStreams(const std::vector<std::string>& streams) const {
  for (const std::string& name : kept_streams) {
    const auto count =
        std::ranges::count_if(streams, [&](const auto& it) { return NamesStream(name, it); });
    const std::string option = removals.contains(name) ? "--removal" : "--keep-older-in";
    if (count > 1) {
      return {Code::kUnsupported,
              option + ": several accounts have a stream " + name + "; name it as ACCOUNT/STREAM"};
    }
    if (count == 0)
      return {Code::kUnsupported,
              option + ": no input has a stream " + name +
                  (name == "NAME" ? "; replace NAME by the stream that had the accident" : "")};
  }
  return {};
}

Status OlderAccount::CheckRemovals(const UndeleteWish& wish) const {
  for (const stores::jetstream::SequenceRange& range : wish.removals) {
    const auto overlaps = [&](const Removal& it) { return !it.sequences().Within(range).empty(); };
    if (std::ranges::any_of(removals, overlaps)) continue;
    return {Code::kUnsupported,
            "--removal: " + stream + " has no removal that can be undone at sequence " +
                std::to_string(range.first) + "; `atrest inspect` lists those of a store"};
  }
  return {};
}

bool OlderAccount::has_differences() const {
  return HasLines(*this) || has_passed_jobs || !dropped_markers.empty() || !removals.empty();
}

bool MergeAccount::has_differences() const {
  return std::ranges::any_of(streams, &OlderAccount::has_differences);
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

std::string MergeAccount::Text(bool is_verbose) const {
  if (streams.empty()) return "";
  diagnosis::Paragraphs text;
  if (Summary().empty()) text.Add(kLabel, "No message is only in an older copy.");
  for (const OlderAccount& account : streams) {
    if (!HasLines(account)) continue;
    const std::string older =
        " " + Counted(MessagesIn(account), "message") + " only in an older copy.";
    text.Add(kLabel, account.stream + ":" + (account.groups.empty() ? "" : older));
    for (const OlderAccount::Group& group : account.groups) {
      text.Add(kLabel, "  " + std::to_string(group.messages) + " " + WordingOf(group.fate).text +
                           " (" + WordingOf(group.evidence).text + ").");
    }
    AddLaterChanges(account, text);
    if (!account.changed_settings.empty())
      text.Add(kLabel, "  The copies differ in " + Join(account.changed_settings) + ".");
    if (!account.new_settings.empty())
      text.Add(kLabel, "  Changed " + Join(account.new_settings) + ".");
  }
  if (HasUnnamedWith(*this, Fate::kSetAside)) {
    text.Add(kLabel,
             "No file shows an erasure among the messages that were set aside, but a purge or the "
             "deletion of a stream can hide one.");
  }
  if (HasUnnamedWith(*this, Fate::kKept)) {
    text.Add(kLabel,
             "Messages that a client has erased may be among those that were kept. To leave the "
             "kept messages out, add --set-aside-older.");
  }
  AddCommands(*this, text);
  std::vector<ListedRemoval> others;
  for (const OlderAccount& account : streams) {
    for (ListedRemoval& it : RemovalsOf(account, *this)) {
      if (!it.removal.is_undone) others.push_back(std::move(it));
    }
  }
  AddRemovals(others, is_verbose, text);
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
    const std::string own = CommandFor(account, *this);
    all.push_back({{"name", account.stream},
                   {"only_in_older", MessagesIn(account)},
                   {"groups", std::move(groups)},
                   {"changed_settings", account.changed_settings},
                   {"new_settings", account.new_settings},
                   {"missing", RangesJson(account.missing)},
                   {"intact", RangesJson(account.intact)},
                   {"undeleted", account.undeleted},
                   {"dropped_markers", RangesJson(account.dropped_markers)},
                   {"removals", RemovalsJson(RemovalsOf(account, *this))},
                   {"command", own.empty() ? Json() : Json(own)}});
  }
  const std::string keep = CommandToKeep(*this);
  report["merge"] = {{"streams", std::move(all)}, {"command", keep.empty() ? Json() : Json(keep)}};
}

}  // namespace atrest::rescue
