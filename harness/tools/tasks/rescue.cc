#include "harness/tools/tasks/rescue.h"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <utility>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/volume_files.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/rescue/jetstream/rescue.h"
#include "harness/tools/rescue/lost_and_found.h"
#include "harness/tools/rescue/stan/rescue.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/source/sql/input.h"
#include "harness/tools/source/store_access.h"
#include "harness/tools/source/store_in_use.h"
#include "harness/tools/tasks/recovered_source.h"
#include "harness/tools/tasks/sql/copy.h"
#include "harness/tools/tasks/store_in_use.h"
#include "reference/base/assign.h"

namespace atrest::tasks {
namespace {

using source::Kind;

Ending RescueSqlStore(const source::Source& sql, const RescueTask& task, const Console& console) {
  if (!task.configurations.empty() || !task.rewinds.empty())
    return Status(Code::kInvalid, "--stream-config and --rewind apply only to JetStream");
  if (task.selection.has_condition() || !task.selection.streams.empty() || task.for_single_server ||
      !task.source.raft_logs.empty() || !task.nodes.empty() || !task.cluster_id.empty()) {
    return Status(Code::kInvalid,
                  "selections and the options for clusters need a file store. Write one with "
                  "`atrest rescue --format files`, and then run this command on it");
  }
  return RescueSql(sql, task.source, task.output, console);
}

// Lets the current key of any configuration among KEYS encrypt the new store. The rescue takes the
// first of STANDING that decrypts its input, so a node keeps its own key.
void PreferKeyOfNode(const std::vector<keys::GivenKey>& keys, stores::NamedKeys& standing) {
  stores::NamedKeys configured;
  std::vector<stores::Secret> previous;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (!keys[i].source.starts_with("--config ")) continue;
    if (i + 1 < keys.size() && keys[i + 1].source == keys[i].source) {
      previous.push_back(keys[i].key);
    } else {
      configured.push_back(exporting::ReadingsOf(keys, i).front());
    }
  }
  // A node in a rotation has data under both of its keys.
  std::stable_partition(configured.begin(), configured.end(),
                        [&](const auto& it) { return !std::ranges::contains(previous, it.key); });
  if (!configured.empty()) standing = std::move(configured);
}

class FileRescue {
 public:
  FileRescue(const RescueTask& task, const Console& console) : task_(task), console_(console) {}

  Ending Run(const source::Sources& sources) {
    ATREST_TRY(ChooseStores(sources));
    const std::vector<std::string> empty = TakeOutEmptyStores(stores_);
    ATREST_TRY(CheckStores());
    ATREST_ASSIGN(const std::string path, WithoutLink(task_.output.path));
    ATREST_ASSIGN(const std::string lost_path, LostAndFoundPath(path));
    rescue::LostAndFound lost(files_, lost_path, task_.selection);
    ATREST_ASSIGN(const auto out, rescue::OutFolder::Make(files_, path, rescue::SyncFileSystemOf));
    console_.on_output(out->path());
    console_.on_output(files_.Exists(lost_path) ? lost_path + "/" + stores::kUnfinishedInVolume
                                                : lost.unfinished_path());
    Ending written = is_jetstream() ? RescueJetStream(*out, lost) : RescueStan(*out, lost);
    if (!written.is_complete()) return written;
    if (task_.output.key && task_.output.key->doubt)
      report_.to_check.push_back(*task_.output.key->doubt);
    report_.notes.insert(report_.notes.end(), empty.begin(), empty.end());
    WarnOfNewKey(task_.output, report_.notes);
    for (const source::Source& store : stores_)
      ATREST_TRY(AddSkippedLinks(store.name, report_.to_check));
    NoteUseOfSource(task_.source, report_);
    // The new store is meant to replace the old one, which would discard the later writes.
    if (task_.source.view && task_.source.view->has_changed()) {
      report_.judgement.carried_over.push_back(source::ChangedWhileRead(
          "The store is in use, and the new store lacks what its server has written meanwhile."));
    }
    const Status finished = report_.has_any() ? out->Finish() : Status();
    if (!finished.ok()) return Failed(finished.message());
    return PrintRescue(report_, task_.output, console_);
  }

 private:
  bool is_jetstream() const { return !stores_.empty() && stores_[0].kind == Kind::kJetStream; }

  // Separates the Raft directories of NATS Streaming from the stores.
  Status ChooseStores(const source::Sources& sources) {
    const bool is_asked = !task_.nodes.empty() || !task_.cluster_id.empty() ||
                          (task_.for_single_server && sources.others.empty());
    stores_ = sources.named;
    if (!sources.is_of_cluster && !is_asked) return Status();
    if (!sources.others.empty()) {
      const source::Source& other = sources.others.front();
      ATREST_TRY(other.trouble);
      return other.Refusal().WithPrefix(
          "expected the stores and Raft directories of NATS Streaming, but ");
    }
    stores_ = sources.nodes;
    rescue::StanClusterRequest& cluster = cluster_.emplace();
    cluster.raft_logs = sources.raft_logs;
    cluster.nodes = task_.nodes;
    cluster.cluster_id = task_.cluster_id;
    cluster.for_single_server = task_.for_single_server;
    cluster.now_ns = env::SystemClock().NowNs();
    for (const std::string& directory : sources.raft_logs) {
      ATREST_TRY(CheckIsOutside(task_.output.path, directory));
      ATREST_ASSIGN(const auto access, source::StoreAccess::Of(directory));
      ATREST_TRY(access.CheckIsReadable());
    }
    return Status();
  }

  Status CheckStores() const {
    for (const source::Source& store : stores_) {
      ATREST_TRY(CheckIsOutside(task_.output.path, store.name));
      ATREST_TRY(CheckIsReadableIfStore(store));
      if (store.kind != Kind::kJetStream && store.kind != Kind::kStanFiles) return store.Refusal();
    }
    const auto is_alike = [&](const source::Source& it) { return it.kind == stores_[0].kind; };
    if (std::ranges::all_of(stores_, is_alike)) return Status();
    return {Code::kInvalid,
            "JetStream and NATS Streaming stores cannot be merged; rescue each kind separately"};
  }

  Result<std::string> LostAndFoundPath(const std::string& out) {
    const std::string& path = task_.lost_and_found;
    if (path.empty()) return rescue::LostAndFoundBeside(files_, out);
    for (const source::Source& store : stores_) ATREST_TRY(CheckIsOutside(path, store.name));
    const auto full = [](const std::string& it) {
      return std::filesystem::weakly_canonical(std::filesystem::absolute(it)).string() + "/";
    };
    const bool is_free = !files_.Exists(path) || stores::IsEmptyVolume(files_, path);
    if (is_free && !full(path).starts_with(full(out))) return path;
    return Status(Code::kInvalid,
                  "--lost-and-found must name a new or empty directory outside the new store");
  }

  Ending TakeReport(Result<rescue::Report> report) {
    if (report.status().code() == Code::kUnsupported) return report.status();
    if (!report.ok()) return NotWritten(report.status());
    report_ = std::move(report).value();
    return {};
  }

  Ending RescueJetStream(rescue::OutFolder& out, rescue::LostAndFound& lost) {
    source::Request given = task_.source;
    rescue::JetstreamRequest request;
    request.question = QuestionAbout(stores_.front(), given);
    request.cipher = task_.output.cipher ? task_.output.cipher : given.jetstream_cipher;
    request.for_single_server = task_.for_single_server;
    request.older = given.older;
    request.selection = task_.selection;
    for (const std::string& text : task_.rewinds) {
      ATREST_ASSIGN(auto rewind, rescue::ParseRewind(text));
      request.rewinds.push_back(std::move(rewind));
    }
    request.has_earlier_key = given.has_earlier_key();
    if (task_.output.key) given.keys.push_back(task_.output.key->given);
    if (!given.keys.empty()) ATREST_TRY(CheckIsNotBlank(given.keys.back()));
    std::deque<source::ListedStore> listed;
    for (const source::Source& store : stores_) {
      ATREST_TRY(listed.emplace_back(store, given, false).List());
      request.names.push_back(store.name);
      request.stores.push_back(std::move(listed.back().store()));
    }
    ATREST_ASSIGN(request.configurations,
                  ReadStreamConfigurations(task_.configurations, given.releases));
    // A single key also stands for that of a configuration whose variable is not set here.
    const auto is_own = [](const keys::GivenKey& it) {
      return !it.source.starts_with("--config ");
    };
    if (task_.output.key || given.has_configured_key ||
        std::ranges::count_if(given.keys, is_own) == 1)
      request.standing = exporting::ReadingsOf(given.keys, given.keys.size() - 1);
    if (given.has_configured_key && !task_.output.key)
      std::erase_if(request.standing, [](const stores::NamedKey& key) { return !key.is_exact; });
    if (!given.node_configs.empty() && !task_.output.key)
      PreferKeyOfNode(given.keys, request.standing);
    env::SystemEntropy entropy;
    rescue::JetstreamRescue work(request, out, entropy);
    Ending ending = TakeReport(work.Run());
    if (!ending.is_complete() || !report_.has_any()) return ending;
    lost.EncryptWith(work.output_key());
    lost.Finish(work.SaveUnplaced(report_, lost), report_);
    return ending;
  }

  Ending RescueStan(rescue::OutFolder& out, rescue::LostAndFound& lost) {
    if (!task_.configurations.empty() || task_.output.cipher) {
      return Status(Code::kInvalid,
                    "--cipher and --stream-config apply only to JetStream; use `atrest reseal` to "
                    "change the cipher of a NATS Streaming store");
    }
    if (!task_.rewinds.empty()) return Status(Code::kInvalid, "--rewind applies only to JetStream");
    source::Request given = task_.source;
    if (task_.output.key) {
      ATREST_ASSIGN(const stores::NamedKey typed, KeyToEncryptWith(*task_.output.key));
      given.keys.push_back({typed.key, task_.output.key->given.source});
    }
    rescue::StanRequest request{
        {}, exporting::AllReadings(given.keys), given.crc_polynomial, source::FileWorkers(given)};
    for (const source::Source& store : stores_) request.directories.push_back(store.name);
    if (task_.output.key || (given.has_configured_key && given.node_configs.empty())) {
      const auto own = std::ranges::find_if(
          request.keys, [&](const auto& it) { return it.key == given.keys.back().key; });
      request.configured_key = static_cast<stores::KeyNumber>(own - request.keys.begin() + 1);
    }
    request.cluster = cluster_;
    request.selection = task_.selection;
    rescue::StanRescue work(request, files_, out);
    Ending ending = TakeReport(work.Run());
    if (!ending.is_complete() || !report_.has_any()) return ending;
    if (task_.output.key && work.output_key() == nullptr) {
      report_.to_check.emplace_back(
          "The new key was not used, because the given keys decrypt no message. To encrypt a "
          "plaintext store, run `atrest reseal` on the new store.");
    }
    lost.EncryptWith(work.output_key());
    lost.Finish(work.SaveUnplaced(lost), report_);
    for (const source::Source& store : stores_) {
      for (const std::string& problem : stores::archive::ArchiveProblems(store.name))
        report_.to_check.push_back(store.name + ": " + problem + ".");
    }
    return AnalyzeStanOutput(out.path(), work.nodes(), given);
  }

  // Of the NODES of a cluster, the report has the first that is not safe.
  Status AnalyzeStanOutput(const std::string& out, const std::vector<std::string>& nodes,
                           const source::Request& given) {
    std::vector<source::Source> written;
    if (nodes.empty()) written.push_back({out, Kind::kStanFiles});
    for (const std::string& node : nodes) {
      written.push_back({out + "/" + rescue::StoreOfNode(node),
                         Kind::kStanFiles,
                         {out + "/" + rescue::RaftOfNode(node)}});
    }
    for (const source::Source& store : written) {
      ATREST_ASSIGN(auto found, Analyze(store, given, source::Purpose::kStoreAlone));
      const analysis::Analysis& output =
          report_.judgement.output.emplace(std::move(found.analysis));
      if (output.answer() != analysis::Answer::kSafe) break;
    }
    return Status();
  }

  const RescueTask& task_;
  const Console& console_;
  stores::archive::SourceFileSystem files_;
  std::vector<source::Source> stores_;
  std::optional<rescue::StanClusterRequest> cluster_;
  rescue::Report report_;
};

}  // namespace

Ending Rescue(const RescueTask& task, const Console& console) {
  ATREST_TRY(source::CheckIsNoDataSource(task.output.path));
  ATREST_ASSIGN(const auto sources, source::Open(task.source, source::Reach::kNodes));
  if (sources.named.front().kind == Kind::kStanSql)
    return RescueSqlStore(sources.named.front(), task, console);
  ATREST_TRY(CheckHasNoSqlSettings(task.output));
  if (!task.selection.is_active() && !task.selection.streams.empty()) {
    return Status(
        Code::kInvalid,
        "--in-stream only limits a selection, such as --sequence 17 --drop. Every stream is "
        "rescued");
  }
  return FileRescue(task, console).Run(sources);
}

}  // namespace atrest::tasks
