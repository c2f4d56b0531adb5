#include "harness/tools/rescue/jetstream/rescue.h"

#include <algorithm>
#include <set>
#include <span>

#include "harness/base/text.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/common/new_key.h"
#include "harness/tools/copies/jetstream/apply_selection.h"
#include "harness/tools/copies/jetstream/older_copies.h"
#include "harness/tools/copies/jetstream/output_check.h"
#include "harness/tools/rescue/jetstream/backup_copies.h"
#include "harness/tools/rescue/jetstream/raft_rescue.h"
#include "harness/tools/rescue/jetstream/unplaced_bytes.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using stores::NamedKey;
using stores::jetstream::KeyFile;

constexpr size_t kCausesShownMax = 10;
constexpr size_t kFilesShownMax = 10;

std::string AccountOf(const StreamCopy& copy) {
  return copy.folder.account.empty() ? "$G" : copy.folder.account;
}

}  // namespace

std::string FileList(const std::vector<std::string>& names) {
  const size_t shown = std::min(names.size(), kFilesShownMax);
  return Join(std::span(names).first(shown)) +
         (shown < names.size() ? " and " + std::to_string(names.size() - shown) + " more" : "");
}

Status JetstreamRescue::ReadAll() {
  ATREST_ASSIGN(auto all, ReadStores());
  for (ExaminedStore& examined : all) {
    analyses_.push_back(std::move(examined.analysis));
    for (auto& group : examined.metadata) metadata_.push_back(std::move(group));
    for (StreamCopy& copy : examined.copies) {
      CountKeys(copy);
      if (!copy.IsLeftover()) copies_.push_back(std::move(copy));
    }
  }
  ATREST_TRY(AssignAccountsToBackups(copies_));
  MarkWhatLaterStoresLack(copies_);
  std::set<Group> raft_names;
  std::map<Group, std::vector<StreamCopy*>> streams;
  for (StreamCopy& copy : copies_) {
    if (copy.folder.is_raft) {
      raft_names.emplace(copy.folder.account, copy.folder.name);
      raft_groups_.push_back(&copy);
    } else {
      streams[{AccountOf(copy), copy.folder.stream}].push_back(&copy);
    }
  }
  const bool has_several =
      std::ranges::any_of(streams, [](const auto& stream) { return stream.second.size() > 1; });
  is_merged_ = request_.for_single_server || request_.stores.size() > 1 || has_several ||
               raft_names.size() < raft_groups_.size();
  is_single_server_ = is_merged_ || raft_groups_.empty();
  ATREST_TRY(Merge(streams));
  ATREST_TRY(RewindConsumers(streams));
  return Select(streams);
}

// Leaves in STREAMS only the copies that go into the new store.
Status JetstreamRescue::Merge(std::map<Group, std::vector<StreamCopy*>>& streams) {
  const OlderChoice& older = request_.older;
  if (older.undeletes_any() && !is_single_server_) {
    return {Code::kUnsupported,
            "--undelete cannot repair one node, because its Raft log and the other nodes would "
            "remove the messages again. Name the stores of all nodes, or add --single-server"};
  }
  report_.merge.command = older.command;
  std::vector<std::string> names;
  names.reserve(streams.size());
  for (const auto& [group, copies] : streams) names.push_back(group.first + "/" + group.second);
  ATREST_TRY(older.CheckStreams(names));
  bool has_gained = false;
  for (auto& [group, copies] : streams) {
    const std::string name = group.first + "/" + group.second;
    const bool has_several = copies.size() > 1;
    PreferIntactConsumers(copies);
    MergedStream merged = MergeCopies(copies, metadata_, is_single_server_, older.NamingOf(name));
    for (const Rewind& rewind : request_.rewinds) {
      if (rewind.stream == group.second || rewind.stream == name)
        merged.rewound.insert(rewind.consumer);
    }
    const UndeleteWish wish = older.WishFor(name);
    SettledDoubts doubts =
        Conserve(merged, {older.sets_aside, out_ != nullptr, request_.destination, wish});
    copies = merged.copies;
    doubts.older.stream = name;
    ATREST_TRY(doubts.older.CheckRemovals(wish));
    has_gained = has_gained || (wish.undeletes && doubts.older.has_gained);
    if (wish.undeletes && !doubts.older.has_gained && !older.keeps_all)
      merged.remarks.to_check.emplace_back("nothing was undeleted");
    for (const std::string& doubt : merged.remarks.doubts)
      report_.doubts.push_back(name + ": " + doubt + ".");
    if (has_several || stores_.size() > 1 || doubts.older.has_differences())
      report_.merge.streams.push_back(doubts.older);
    if (!copies.empty()) {
      JoinedStream& joined = streams_[group] = {{copies.begin(), copies.end()},
                                                std::move(merged.remarks),
                                                std::move(doubts),
                                                {merged.earlier.begin(), merged.earlier.end()}};
      joined.unused.insert(joined.unused.end(), merged.deleted.begin(), merged.deleted.end());
      continue;
    }
    ATREST_ASSIGN(const auto account,
                  AccountFor({}, {merged.deleted.begin(), merged.deleted.end()}, {}));
    report_.deleted_streams[name] = account.records;
    for (const std::string& doubt : merged.remarks.to_check)
      report_.to_check.push_back(name + ": " + doubt + ".");
    for (const std::string& note : merged.remarks.notes)
      report_.notes.push_back(name + ": " + note + ".");
  }
  std::erase_if(streams, [](const auto& stream) { return stream.second.empty(); });
  report_.has_undeleted_nothing = older.undeletes_any() && !has_gained;
  return {};
}

Status JetstreamRescue::RewindConsumers(const std::map<Group, std::vector<StreamCopy*>>& streams) {
  for (const Rewind& rewind : request_.rewinds) {
    const auto is_named = [&](const auto& stream) {
      const Group& group = stream.first;
      return rewind.stream == group.second || rewind.stream == group.first + "/" + group.second;
    };
    const auto count = std::ranges::count_if(streams, is_named);
    if (count != 1) {
      return {Code::kUnsupported, count == 0 ? "the store has no stream " + rewind.stream
                                             : "several accounts have a stream " + rewind.stream +
                                                   "; name it as ACCOUNT/STREAM"};
    }
    const auto& [group, copies] = *std::ranges::find_if(streams, is_named);
    ATREST_TRY(ApplyRewind(rewind, copies, is_single_server_));
    streams_.at(group).remarks.mended.push_back("set consumer " + rewind.consumer +
                                                " to deliver every message from sequence " +
                                                std::to_string(rewind.sequence));
  }
  return {};
}

Status JetstreamRescue::Select(const std::map<Group, std::vector<StreamCopy*>>& streams) {
  const selection::MessageSelection& selection = request_.selection;
  if (!selection.is_active()) return {};
  std::vector<std::string> names;
  names.reserve(streams.size());
  for (const auto& [group, copies] : streams) names.push_back(group.first + "/" + group.second);
  if (const Status fits = CheckStreams(selection, names); !fits.ok())
    return {Code::kUnsupported, fits.message()};
  uint64_t total = 0;
  for (const auto& [group, copies] : streams) {
    const std::string name = group.first + "/" + group.second;
    if (!selection.AppliesTo(name)) continue;
    JoinedStream& joined = streams_.at(group);
    const StreamCopy& first = *copies.front();
    const bool is_replica =
        first.replayed || stores::jetstream::IsReplicated(first.files.meta.json);
    if (is_replica && !is_single_server_) {
      return {Code::kUnsupported,
              name +
                  " is replicated, so its Raft log and the other nodes would keep the messages. "
                  "Use the selection with `atrest backup` and restore the stream, add "
                  "--single-server, or name other streams with --in-stream"};
    }
    ATREST_ASSIGN(joined.dropped, ApplySelection(selection, copies));
    total += joined.dropped;
  }
  if (total == 0) report_.to_check.emplace_back(kNothingDropped);
  return {};
}

void JetstreamRescue::CountKeys(const StreamCopy& copy) {
  for (const KeyFile* key : copy.KeyFiles()) {
    if (key->opened) {
      ++opened_[key->opened->by->name];
    } else if (key->cipher) {
      ++report_.locked;
    }
  }
}

// Whether it opens something in the stores, under whatever name it was given.
bool JetstreamRescue::HasOpened(const NamedKey& key) const {
  return std::ranges::any_of(request_.stores.front().keys, [&](const NamedKey& other) {
    return opened_.contains(other.name) && other.key == key.key;
  });
}

// The reading of the given key that a server has used; of a key that is new to the store, the text
// alone: no server's configuration has a byte order mark or a line end in it.
// Of several given keys, only one that alone decrypts anything is taken without the user's choice.
Status JetstreamRescue::ChooseStanding() {
  const auto has_opened = [&](const NamedKey& key) { return HasOpened(key); };
  const stores::NamedKeys& given = request_.stores.front().keys;
  const stores::NamedKeys& candidates = request_.standing.empty() ? given : request_.standing;
  const auto used = std::ranges::find_if(candidates, has_opened);
  if (used != candidates.end()) {
    standing_ = &*used;
  } else if (!request_.standing.empty()) {
    standing_ = &AsTyped(request_.standing);
  } else if (!given.empty() && std::ranges::any_of(copies_, &StreamCopy::backup)) {
    return KeyMustBeChosen("several keys were given, and none decrypts");
  }
  if (standing_ == nullptr) return {};
  const auto is_other = [&](const NamedKey& it) {
    return HasOpened(it) && it.key != standing_->key;
  };
  if (std::ranges::any_of(given, is_other)) {
    if (request_.standing.empty()) return KeyMustBeChosen("several keys decrypt");
    ATREST_TRY(CheckNewKey(*standing_));
  }
  sealer_.emplace(standing_->key, *entropy_);
  return {};
}

// The whole store gets one key and one cipher, so that the server has nothing to convert: an
// interrupted conversion destroys data, and so do some that finish. A server converts the streams
// in order, so the first key file has the cipher that it was last configured with.
void JetstreamRescue::ChooseCipher() {
  std::optional<stores::Cipher> cipher = request_.cipher;
  for (const auto& [group, joined] : streams_) {
    for (const KeyFile* key : joined.copies.front()->KeyFiles()) {
      if (!cipher && stores_.size() > 1) cipher = key->cipher;
    }
  }
  bool is_encrypted = false;
  for (const StreamCopy& copy : copies_) {
    // A backup is plaintext even if its stream was not, so a given key is meant to be used.
    is_encrypted = is_encrypted || copy.backup != nullptr;
    for (const KeyFile* key : copy.KeyFiles()) {
      is_encrypted = true;
      if (!cipher && !copy.folder.is_raft) cipher = key->cipher;
    }
  }
  // Without a key, only what is in plaintext can be written, and it stays so.
  JetstreamSealer* const sealer = is_encrypted && sealer_ ? &*sealer_ : nullptr;
  analysis::Releases releases = analyses_.front().releases;
  for (const analysis::Analysis& other : analyses_) {
    if (other.releases.first > releases.first) releases = other.releases;
    if (other.releases.first == releases.first)
      releases.last = std::min(releases.last, other.releases.last);
  }
  settings_.emplace(
      OutputSettings{out_, sealer, cipher.value_or(stores::Cipher::kChaCha), true, releases});
}

Status JetstreamRescue::WriteStreams() {
  std::map<std::string, const GivenConfiguration*> given;
  for (const GivenConfiguration& one : request_.configurations) given[one.stream] = &one;
  std::vector<uint64_t> sizes;
  for (const auto& [group, joined] : streams_) {
    const StreamRescue::Options options{is_single_server_, given[group.second]};
    sizes.push_back(rescues_.emplace_back(*settings_, joined.copies, options).SizeOnDisk());
  }
  ATREST_TRY(ForEachStream(
      request_.stores.front().workers, sizes,
      [&](size_t i, const stores::Workers& workers) { return rescues_[i].Write(workers); }));
  ATREST_TRY(GuessLostConfigurations());
  auto next = streams_.begin();
  for (StreamRescue& stream : rescues_) {
    const JoinedStream& joined = (next++)->second;
    Rescued& outcome = report_.streams.emplace_back(stream.outcome());
    AddRemarks(joined, outcome);
    if (outcome.is_written) ATREST_TRY(AddAccount(joined, stream.written(), outcome));
  }
  if (is_single_server_) CompareWithMetadata(metadata_, report_);
  return {};
}

Status JetstreamRescue::GuessLostConfigurations() {
  std::map<std::string, std::vector<StreamRescue*>> accounts;
  for (StreamRescue& stream : rescues_) {
    if (stream.outcome().is_written) accounts[stream.place().account].push_back(&stream);
  }
  for (const auto& [account, streams] : accounts) {
    std::vector<StreamRescue*> lost;
    std::vector<KnownOfStream> known;
    for (StreamRescue* stream : streams) {
      if (!stream->unconfigured()) continue;
      lost.push_back(stream);
      known.push_back(*stream->unconfigured());
    }
    if (lost.empty()) continue;
    stores::jetstream::SubjectClaims claims;
    for (const StreamRescue* stream : streams) {
      for (const std::string& subject : SubjectsOf(stream->written().configuration))
        claims.Claim(subject, stream->place().stream);
    }
    const std::vector<NewConfiguration> guesses = GuessConfigurations(known, std::move(claims));
    for (size_t i = 0; i < lost.size(); ++i) ATREST_TRY(lost[i]->Configure(guesses[i]));
  }
  return {};
}

Status JetstreamRescue::WriteRaftGroups() {
  RaftRescue raft(*out_, sealer_ ? &*sealer_ : nullptr, standing_, report_.cluster);
  for (const StreamCopy* group : raft_groups_) ATREST_TRY(raft.Write(*group));
  if (raft.reencrypted() > 0) {
    report_.cluster.repaired.push_back(
        "re-encrypted " + std::to_string(raft.reencrypted()) +
        " of the Raft groups' key files with the key of the new store");
  }
  return Status();
}

// The new store no longer shows that damaged metadata was once longer, so the input decides.
void JetstreamRescue::CheckCluster() {
  report_.cluster.to_check = MetadataProblems(analyses_.front().findings);
  is_metadata_unsafe_ = !report_.cluster.to_check.empty();
}

Status JetstreamRescue::HandleOtherFiles() {
  for (size_t i = 0; i < stores_.size(); ++i) {
    ATREST_ASSIGN(const FilesBeside beside, CopyFilesBeside(stores_[i], i == 0 ? out_ : nullptr));
    const std::string of = stores_.size() > 1 ? " of " + request_.names[i] : "";
    if (!beside.copied.empty())
      report_.notes.push_back("Copied the account resolver's files" + of + ": " +
                              FileList(beside.copied) + ".");
    if (!beside.left_out.empty()) {
      report_.notes.push_back(
          "These files" + of +
          " are not part of JetStream and were not copied: " + FileList(beside.left_out) + ".");
    }
  }
  return {};
}

Status JetstreamRescue::SaveSetAside(const Report& report, LostAndFound& lost) const {
  std::set<std::string> names;
  for (const Rescued& stream : report.streams) {
    if (stream.records && stream.records->set_aside > 0) names.insert(stream.name);
  }
  auto stream = rescues_.begin();
  for (const auto& [group, joined] : streams_) {
    const std::string name = group.first + "/" + group.second;
    if (names.contains(name))
      ATREST_TRY(SaveSetAsideMessages(joined, stream->written(), name, lost));
    ++stream;
  }
  return {};
}

Status JetstreamRescue::SaveUnplaced(const Report& report, LostAndFound& lost) const {
  ATREST_TRY(SaveSetAside(report, lost));
  for (const auto& [group, joined] : streams_) {
    for (const StreamCopy* copy : joined.copies)
      ATREST_TRY(SaveUnplacedBytes(*copy, group.first + "/" + group.second, lost));
  }
  for (size_t i = 0; i < stores_.size(); ++i)
    ATREST_TRY(SaveUnknownFiles(stores_[i], request_.names[i], lost));
  return {};
}

// Examines the new store with the one key that the server will have.
Status JetstreamRescue::Verify() {
  analysis::Question question = request_.question;
  question.releases = settings_->releases;
  // A cluster gets the streams of a store for a single server only by `restore`.
  const bool is_for_restore = is_single_server_ && IsForCluster(question);
  if (is_for_restore) question.output_config.reset();
  ATREST_ASSIGN(ExaminedStore examined,
                ExamineOutput(*out_, output_key(), request_.stores.front().workers, question));
  std::map<std::string, const StreamCopy*> copies;
  for (const StreamCopy& copy : examined.copies) copies[copy.folder.path] = &copy;
  std::map<std::string, const analysis::StreamOutcome*> outcomes;
  for (const auto& outcome : examined.analysis.streams) outcomes[outcome.name] = &outcome;
  for (size_t i = 0; i < rescues_.size(); ++i) {
    Rescued& stream = report_.streams[i];
    if (!stream.is_written) continue;
    const StreamCopy* copy = copies[rescues_[i].place().folder];
    const std::string difference =
        copy == nullptr ? "it is missing" : DifferenceFrom(rescues_[i].written(), *copy);
    if (!difference.empty()) {
      return {Code::kCorrupt,
              "verification of the new copy of " + stream.name + " failed (" + difference + ")"};
    }
    const analysis::StreamOutcome* outcome = outcomes[copy->folder.shown];
    if (outcome == nullptr || !rescues_[i].uses_given()) continue;
    const uint64_t served =
        outcome->served_at_first_start.value_or(outcome->held - outcome->expired);
    if (served >= stream.messages) continue;
    stream.to_check.push_back("by the limits in the given configuration, a server removes " +
                              Counted(stream.messages - served, "message") +
                              " at its first start. Raise the limits if you need them");
  }
  report_.judgement.output = std::move(examined.analysis);
  if (is_for_restore) return CheckSettings(settings_->releases);
  SayDoubtAboutConfiguration();
  return {};
}

// The new store repairs what a server would have done wrong with the input, and the streams have
// reported their own losses. That leaves what nobody has understood.
void JetstreamRescue::ReportFindingsOfInput() {
  std::set<std::string> causes;
  for (size_t i = 0; i < analyses_.size(); ++i) {
    for (const analysis::Finding& finding : analyses_[i].findings) {
      if (analysis::IsSafe(finding.effect)) continue;
      // The stream reports the messages of such a block as lost unless another copy has them.
      // It also reports the messages with a reused sequence, which the new store does not have.
      const bool is_accounted_for =
          (finding.id == analysis::ids::kLockedBlock && finding.messages > 0) ||
          finding.id == analysis::ids::kReusedSequences;
      const bool is_open =
          (finding.effect == analysis::Effect::kNotUnderstood && !is_accounted_for) ||
          (finding.effect == analysis::Effect::kMissing && finding.folder.empty() &&
           finding.stream.empty());
      report_.judgement.NoteKeptMessages(finding);
      if (is_open) {
        report_.judgement.carried_over.push_back(finding);
      } else if (causes.size() < kCausesShownMax && causes.insert(finding.id).second) {
        report_.causes.push_back(finding.cause);
      }
    }
  }
}

Status JetstreamRescue::Recover() {
  report_.what = "a JetStream store";
  if (request_.stores.size() > 1) {
    report_.what = std::to_string(request_.stores.size()) + " JetStream stores";
  }
  report_.opened = "key file";
  ATREST_TRY(ReadAll());
  if (out_ != nullptr) ATREST_TRY(ChooseStanding());
  ChooseCipher();
  report_.keys = UsesOf(request_.stores.front().keys, opened_);
  return WriteStreams();
}

Result<Report> JetstreamRescue::Plan(std::vector<RecoveredStream>& streams) {
  ATREST_TRY(Recover());
  // A backup is often restored into a later release than the one that wrote the store.
  const analysis::Releases releases =
      request_.question.releases.value_or(analysis::Releases{settings_->releases.first});
  auto joined = streams_.begin();
  for (StreamRescue& stream : rescues_) {
    const JoinedStream& own = (joined++)->second;
    if (!stream.outcome().is_written) continue;
    streams.push_back({stream.place().account, stream.place().stream, own.copies, stream.written(),
                       releases, own.doubts.kept});
  }
  if (request_.is_backed_up) ATREST_TRY(CheckSettings(releases));
  WarnOfDeletedConsumers();
  ReportFindingsOfInput();
  SayUnused();
  return std::move(report_);
}

Result<Report> JetstreamRescue::Run() {
  ATREST_TRY(Recover());
  // Nodes that start without their metadata can outvote those that have the streams.
  report_.is_node_without_streams =
      !is_single_server_ && report_.streams.empty() && report_.locked == 0 && !raft_groups_.empty();
  if (!is_merged_ && report_.has_any()) CheckCluster();
  if (!is_single_server_) ATREST_TRY(WriteRaftGroups());
  if (report_.has_any()) {
    ATREST_TRY(HandleOtherFiles());
    ATREST_TRY(Verify());
    if (!request_.stores.front().keys.empty() && settings_->sealer == nullptr) {
      report_.notes.emplace_back(
          "The new store is NOT encrypted, although a key was given, because the input is not "
          "encrypted. To encrypt it, run `atrest reseal` on it with --new-key-file.");
    }
    WarnOfDeletedConsumers();
  }
  ReportFindingsOfInput();
  SayNext();
  return std::move(report_);
}

}  // namespace atrest::rescue
