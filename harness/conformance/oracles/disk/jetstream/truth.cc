#include "harness/conformance/oracles/disk/jetstream/truth.h"

#include <algorithm>
#include <optional>
#include <set>

#include "harness/conformance/oracles/disk/jetstream/clear_check.h"
#include "harness/scenario/verdict/own_users.h"
#include "harness/stores/jetstream/streams.h"
#include "reference/base/assign.h"

namespace atrest::disktruth {
namespace {

using stores::jetstream::StreamFolder;

class RecordsOf : public stores::MessageVisitor {
 public:
  explicit RecordsOf(JetstreamRecords& records) : records_(records) {}
  Status See(const stores::FoundMessage& message) override {
    records_.See(message);
    return {};
  }
  Status See(const stores::Unread& unread) override {
    records_.See(unread);
    return {};
  }

 private:
  JetstreamRecords& records_;
};

// A tree of which only some entries are listed.
class ListedTree : public stores::Tree {
 public:
  ListedTree(stores::Tree& tree, const std::vector<stores::TreeEntry>& entries)
      : tree_(tree), entries_(entries) {}
  Result<std::vector<stores::TreeEntry>> List() override { return entries_; }
  Result<Bytes> Read(const stores::TreeEntry& entry, uint64_t from) override {
    return tree_.Read(entry, from);
  }

 private:
  stores::Tree& tree_;
  const std::vector<stores::TreeEntry>& entries_;
};

// Raft groups are named anew in each run: "S-R3F-gsJEuFEP" is shown as "S-R3F-*".
std::string WithoutChance(std::string path) {
  constexpr std::string_view kGroups = "/_js_/";
  const size_t groups = path.find(kGroups);
  if (groups == std::string::npos) return path;
  const size_t name = groups + kGroups.size();
  const size_t end = std::min(path.find('/', name), path.size());
  const size_t dash = path.rfind('-', end);
  if (dash != std::string::npos && dash > name) path.replace(dash + 1, end - dash - 1, "*");
  return path;
}

// A server with its own format may keep some files of nats-server. They get their usual messages,
// so that an inherited list of known defects applies.
void ReportSubjectsIn(const std::string& path, Findings& findings) {
  const FileKind kind = ClassifyFile(path).kind;
  if (kind == FileKind::kRaftSnapshot) {
    SayNames(path.substr(0, path.rfind('/')), "configurations in clear", findings);
  } else if (kind == FileKind::kIndex) {
    SayNames(path, "an index in clear, with subjects", findings);
  } else {
    SayNames(path, kind == FileKind::kNameList ? "names in clear" : "a subject in clear", findings);
  }
}

// The streams whose newest block, on any node, has no key file or holds plaintext.
std::set<std::string> WithExposedEnd(const std::vector<StreamFolder>& folders,
                                     const Findings& findings) {
  std::set<std::string> streams;
  for (const StreamFolder& folder : folders) {
    if (folder.blocks.empty()) continue;
    const std::string block = "msgs/" + std::to_string(std::ranges::max(folder.blocks));
    const StoreFile file = ClassifyFile(folder.path + block + ".blk");
    if (folder.Find(block + ".key") == nullptr ||
        std::ranges::count(findings, folder.path + block + ".blk", &Finding::file) > 0)
      streams.insert(file.account + "/" + file.name);
  }
  return streams;
}

}  // namespace

void NoteClosedBlocks(const std::vector<StreamFolder>& folders, Findings& findings) {
  const auto is_in_block = [](const Finding& finding) {
    return finding.check == Check::kCanary && finding.requirement == "J-encrypted" &&
           finding.file.ends_with(".blk");
  };
  if (folders.empty() || std::ranges::none_of(findings, is_in_block)) return;
  const std::set<std::string> exposed = WithExposedEnd(folders, findings);
  for (Finding& finding : findings) {
    if (!is_in_block(finding)) continue;
    const StoreFile file = ClassifyFile(finding.file);
    const std::string stream = file.account + "/" + file.name;
    if (file.group != StoreFile::Group::kStream || exposed.contains(stream)) continue;
    finding.impact = {.stream = file.account == "$G" ? file.name : stream,
                      .facts = {"closed_blocks"}};
  }
}

JetstreamTruth::JetstreamTruth(const std::map<std::string, std::string>& keys)
    : keys_(NamedKeysOf(keys)),
      watch_(keys),
      search_(watch_.canaries(), keys),
      audit_(keys_, search_),
      key_files_(keys_) {}

void JetstreamTruth::AssumeOwnFormat() {
  has_own_format_ = true;
  audit_.AssumeOwnFormat();
}

bool JetstreamTruth::IsSealing() const { return mode_.is_judged && !mode_.key.empty(); }

void JetstreamTruth::Start(const JetstreamMode& mode, bool succeeded) {
  mode_ = mode;
  Mode clear;
  clear.is_judged = mode.is_judged;
  clear.encrypt = !mode.key.empty();
  watch_.Start(clear);
  audit_.Start(mode, succeeded);
  // With a wrong previous key, the server can convert nothing.
  const bool could_convert = mode.had_another && audit_.store_key() == mode.key;
  if (IsSealing()) modes_.push_back(mode);
  has_changed_key_ = succeeded && IsSealing() && could_convert;
}

void JetstreamTruth::Publish(const std::string& subject, std::string_view payload) {
  AddContent("", std::string(payload));
  if (mode_.is_judged && mode_.key.empty()) watch_.AddUnconverted(std::string(payload));
  AddName("a subject", subject);
  const bool is_first = subjects_.insert(subject).second;
  if (is_first && IsSealing() && subject.size() >= TextSearch::kPatternMin) names_.Add(subject, 0);
}

void JetstreamTruth::AddContent(const std::string& what, const std::string& text) {
  watch_.Publish(text, what);
  if (!IsSealing()) return search_.Allow(text);
  search_.AddContent(what.empty() ? "a payload" : what, text);
}

void JetstreamTruth::AddName(const std::string& what, const std::string& text) {
  if (!IsSealing()) return search_.Allow(text);
  search_.AddName(what, text);
}

// A data key can be logged before its key file is written, so the output of a whole run is searched
// once more when the server has stopped.
Status JetstreamTruth::CheckOutput(stores::Tree& tree, const stores::TreeEntry& entry,
                                   Target target, Findings& findings) {
  const uint64_t from = target == Target::kStopped ? output_at_stop_ : output_searched_;
  ATREST_ASSIGN(const Bytes output, tree.Read(entry, from));
  search_.SearchOutput(AsText(output), logs_payloads_, findings);
  const size_t last_newline = AsText(output).rfind('\n');
  if (last_newline != std::string_view::npos) output_searched_ = from + last_newline + 1;
  if (target == Target::kStopped) output_at_stop_ = output_searched_;
  return {};
}

Result<Findings> JetstreamTruth::Look(stores::Tree& tree, const std::string& step, Target target,
                                      const verdict::Recording* recording) {
  using Kind = stores::TreeEntry::Kind;
  ATREST_ASSIGN(auto listed, tree.List());
  const auto log = std::ranges::find(listed, Kind::kLog, &stores::TreeEntry::kind);
  const auto output = log == listed.end() ? std::nullopt : std::optional(*log);
  if (output) listed.erase(log);
  ListedTree files(tree, listed);
  ATREST_ASSIGN(Findings findings, watch_.Look(files, step));
  for (Finding& finding : findings) {
    if (finding.requirement == "D-01") finding.requirement = "J-encrypted";
  }
  std::erase_if(listed, [](const auto& it) { return it.kind != Kind::kStored; });
  Findings audited;
  ATREST_TRY(audit_.Look(tree, listed, recording, target, audited));
  if (audit_.is_conversion_due()) ATREST_TRY(CheckUnconverted(files, step, audited));
  if (output) ATREST_TRY(CheckOutput(tree, *output, target, findings));
  // The server may be stopped while it deletes or replaces files. Only the audit can judge those.
  std::erase_if(listed, [](const stores::TreeEntry& entry) {
    const StoreFile file = ClassifyFile(entry.path);
    return file.kind != FileKind::kUnknown && !file.IsPermanent();
  });
  const stores::StoreToRead store{tree, std::move(listed), "", keys_};
  const Folders folders = has_own_format_ ? Folders() : stores::jetstream::FoldersOf(store);
  for (const StreamFolder& folder : folders) must_seal_.try_emplace(folder.path, IsSealing());
  ATREST_TRY(key_files_.Read(tree, folders));
  ATREST_TRY(keystreams_.Look(tree, folders, key_files_, findings));
  if (target == Target::kStopped) {
    ATREST_TRY(CheckStopped(store, folders, findings));
    modes_.clear();
    has_changed_key_ = false;
  }
  findings.insert(findings.end(), audited.begin(), audited.end());
  NoteClosedBlocks(folders, findings);
  KeepUnsaid(step, findings);
  return findings;
}

// Blocks that nobody has read yet are in most stores. They are the subject of the scenarios about
// conversions, and the audit reports them itself wherever it can parse them.
Status JetstreamTruth::CheckUnconverted(stores::Tree& tree, const std::string& step,
                                        Findings& findings) {
  const bool replaces_audit = asks_about_conversion_ && has_own_format_;
  ATREST_ASSIGN(Findings found, watch_.LookForUnconverted(tree, step));
  for (Finding& finding : found) {
    if (replaces_audit) finding.reported_as = verdict::Check::kFiles;
    if (replaces_audit || !ClassifyFile(finding.file).IsBlockInPlace(is_cluster_))
      findings.push_back(std::move(finding));
  }
  return {};
}

Status JetstreamTruth::Adopt(stores::Tree& tree) {
  keystreams_.Forget();
  audit_.Adopt();
  ATREST_TRY(Look(tree, "", Target::kRunning).status());  // nothing of it is the server's doing
  key_files_.Adopt();
  return {};
}

Status JetstreamTruth::CheckStopped(const stores::StoreToRead& store, const Folders& folders,
                                    Findings& findings) {
  key_files_.Judge(modes_, has_changed_key_, findings);
  stores::jetstream::Keyring keyring(keys_);
  std::map<std::string, std::vector<JetstreamRecords>> copies;
  for (const StreamFolder& folder : folders) {
    const auto files = stores::jetstream::ReadStreamFiles(store.tree, folder, keyring);
    CheckClearFiles(folder, files, must_seal_[folder.path], findings);
    if (folder.is_raft) {
      CheckClearSnapshots(folder, stores::jetstream::ReadRaftGroup(store.tree, folder), findings);
      continue;
    }
    const std::string account = has_one_account_ ? "" : folder.account;
    Decrypted& last = decrypted_[folder.path];
    Stamps stamps;
    for (const auto& [path, entry] : folder.files) stamps.emplace(path, entry.stamp);
    const auto is_unknown = [](const auto& stamp) { return stamp.second == 0; };
    if (stamps != last.stamps || std::ranges::any_of(stamps, is_unknown)) {
      last = {std::move(stamps), {}};
      RecordsOf visitor(last.records);
      ATREST_TRY(stores::jetstream::ReadFolder(store, folder, files, visitor));
    }
    copies[JetstreamHistory::NameOf(account, folder.stream)].push_back(last.records);
  }
  for (const std::string& stream : history_.Streams()) {
    history_.Judge(stream, copies[stream], findings);
  }
  const auto is_foreign = [](const stores::TreeEntry& entry) {
    return ClassifyFile(entry.path).kind == FileKind::kUnknown;
  };
  for (Finding& finding : findings) {
    if (finding.is_layout && std::ranges::any_of(store.files, is_foreign))
      finding.unparsed = verdict::Unparsed::kFile;
  }
  return CheckUnknownFiles(store, folders, findings);
}

// What other files, as of a later version, hold is not known, so names are searched for.
Status JetstreamTruth::CheckUnknownFiles(const stores::StoreToRead& store, const Folders& folders,
                                         Findings& findings) const {
  constexpr uint64_t kSearchedMax = 16 << 20;
  std::set<std::string> known;
  for (const StreamFolder& folder : folders) {
    for (const auto& [path, entry] : folder.files) known.insert(entry.path);
  }
  for (stores::TreeEntry entry : store.files) {
    if (known.contains(entry.path)) continue;
    entry.size = std::min(entry.size, kSearchedMax);
    ATREST_ASSIGN(const auto bytes, store.tree.Read(entry, 0));
    bool has_names = false;
    names_.Find(bytes, 0, [&](size_t, size_t) { has_names = true; });
    if (has_names) ReportSubjectsIn(entry.path, findings);
  }
  return {};
}

void JetstreamTruth::KeepUnsaid(const std::string& step, Findings& findings) {
  std::erase_if(findings, [&](Finding& finding) {
    finding.file = WithoutChance(finding.file);
    if (has_one_account_) finding.file = verdict::WithDefaultAccounts(finding.file);
    // Which nodes show these known weaknesses differs from run to run.
    const size_t node_end = finding.file.find("/jetstream/");
    if (is_cluster_ && finding.requirement.starts_with("H-js-") && node_end != std::string::npos) {
      finding.file.erase(0, node_end + 1);
    }
    finding.step = step;
    // A file that is written anew has the same flaw at another place.
    return !said_.insert(finding.requirement + finding.file + '\n' + finding.seen).second;
  });
}

}  // namespace atrest::disktruth
